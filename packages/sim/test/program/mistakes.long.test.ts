import { planOf, STAGES } from "@bft/grader";
import { judge, type Program } from "@bft/sim/program";
import { expect } from "chai";
import { PbftProgram, protocolOf } from "./support.ts";

type Action = Readonly<{ do: string; body?: { readonly type: string } }>;

/** What a program with this mistake reads, or does, instead of what the built-in PBFT does. */
interface Mistake {
  /** The stage that teaches the matter. */
  readonly stage: number;
  /** By default, any world of the stage can find it. */
  readonly rule?: RegExp;
  readonly reads?: (line: object) => object;
  readonly does?: (actions: readonly Action[]) => readonly Action[];
}

const MISTAKES: Readonly<Record<string, Mistake>> = {
  "executes again after a restart": { stage: 1, reads: (line) => ("executed" in line ? { ...line, executed: [] } : line) },
  "does not vote": { stage: 2, does: (actions) => actions.filter(({ body }) => body?.type !== "prepare") },
  "never suspects the primary": { stage: 5, does: (actions) => actions.filter((action) => action.do !== "timer") },
  "tells nobody what it has missed": {
    stage: 5,
    rule: /missed the beginning of a view/,
    does: (actions) => actions.filter(({ body }) => body?.type !== "status"),
  },
  "saves nothing": { stage: 6, does: (actions) => actions.filter((action) => action.do !== "save") },
  "never asks for another primary": { stage: 7, does: (actions) => actions.filter(({ body }) => body?.type !== "view-change") },
};

function withMistake({ reads = (line) => line, does = (actions) => actions }: Mistake): Program {
  const program = new PbftProgram();
  const ask = (line: string) => JSON.stringify(does(JSON.parse(program.ask(JSON.stringify(reads(JSON.parse(line)))))));
  return { ask, end() {} };
}

describe("a mistake costs points in the stage that teaches the matter", () => {
  for (const [name, mistake] of Object.entries(MISTAKES))
    it(`stage ${mistake.stage}: it ${name}`, () => {
      const protocol = protocolOf(name, () => withMistake(mistake));
      const tests = STAGES[mistake.stage - 1]?.tests ?? [];
      const hasFailed = tests.some((test) =>
        test.worlds.some(
          ({ rule }, world) =>
            (mistake.rule?.test(rule) ?? true) && judge(planOf(protocol, test, world, 1), test).failure !== null,
        ),
      );
      expect(hasFailed).to.equal(true);
    });
});
