import { type Finding, programSearchFor } from "@bft/search";
import { type Program, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { ask, at } from "../../../sim/src/plan/actions.ts";
import { ProgramError } from "../../../sim/src/program/program.ts";
import { liesIn } from "../../../sim/src/program-runs/judge.ts";
import { drawPlan } from "../../../sim/src/random-plans/draw.ts";
import { SmallTendermint } from "../../../sim/test/program/small-tendermint.ts";
import { protocolOf } from "../../../sim/test/program/support.ts";
import { explainPlan } from "../../src/index.ts";

describe("the lies in a world", () => {
  it("are named once each, also those that begin later", () => {
    const plan = drawPlan(1, { protocol: "pbft", liars: 0 });
    const behave = (behaviour: string | null) => ({ at: 5, kind: "behave", replica: 2, behaviour, accomplices: [] }) as const;
    expect(liesIn(plan)).to.deep.equal([]);
    const lies = liesIn({
      ...plan,
      liars: [{ replica: 0, behaviour: "equivocate" }],
      actions: [behave("equivocate"), behave(null), behave("equivocate")],
    });
    expect(lies.map((sentence) => sentence.slice(0, 25))).to.deep.equal([
      "Replica 0 is a liar that ",
      "Replica 2 is a liar that ",
    ]);
  });
});

/** As in IBFT, a leader sends no first vote, and all count its proposal instead. */
function withoutLeadersVote(engine: Program): Program {
  let cluster = { id: 0, n: 1 };
  const isLeadersVote = (action: { body?: { type: string; height: number; round: number } }) =>
    action.body?.type === "prevote" && (action.body.height + action.body.round) % cluster.n === cluster.id;
  return {
    ask(text) {
      const line = JSON.parse(text);
      if (line.type === "init") cluster = line;
      const isProposal = line.type === "message" && line.body.type === "proposal";
      const lines = isProposal ? [line, { ...line, body: { ...line.body, type: "prevote" } }] : [line];
      const actions = lines.flatMap((each) => JSON.parse(engine.ask(JSON.stringify(each))));
      return JSON.stringify(actions.filter((action) => !isLeadersVote(action)));
    },
    end() {},
  };
}

describe("the story of an engine's fork", () => {
  it("doesn't blame the quorum if a proposal counts as the leader's vote", () => {
    const program = protocolOf("silent leader", () => withoutLeadersVote(new SmallTendermint("believes the valid round")));
    const search = programSearchFor(program, { without: ["liveness"] }, { seed: 1 });
    let found: Finding | null = null;
    while (found === null && search.target.runs < 1_000) found = search.next();
    const report = JSON.stringify(explainPlan((found as Finding).plan));
    expect(report)
      .to.include("a proposal counts as a vote")
      .and.not.match(/too (small|few)/);
  }).timeout(600_000);
});

describe("the story of an engine's crash", () => {
  it("has the lie, the field that it has changed, and the panic", () => {
    const fragile = (engine: Program): Program => ({
      ask(text) {
        const { type, to, body } = JSON.parse(text);
        if (type === "lie") return JSON.stringify([{ do: "send", to, body: { ...body, index: -1 } }]);
        if (body?.index === -1) throw new ProgramError("ended instead of answering\npanic: index out of range [-1]");
        return engine.ask(text);
      },
      end() {},
    });
    const { core } = protocolOf("fragile", () => fragile(new SmallTendermint()));
    const cue = { kind: "cue", replica: 3, behaviour: "false-round", message: "prevote", height: 1, round: 0 } as const;
    const plan = worldOf(core.name, 1, { happens: [...at(0, cue), ...at(100, ask(0, "set x 1"))] });
    const storyWith = (delayMsMax: number) =>
      explainPlan({
        ...plan,
        network: { ...plan.network, delayMsMin: 1, delayMsMax },
        liars: [{ replica: 3, behaviour: "on-cue" }],
      });
    expect(JSON.stringify(storyWith(5)))
      .to.include("This lie is only a suspect")
      .and.not.match(/Without this|\^ the cause/);
    const report = storyWith(1);
    const cause = report?.scenes.find(({ kind }) => kind === "cause")?.beats.map(({ text }) => text);
    expect(cause).to.include.members([
      'It is the lie "false-round".',
      "- index is -1; in the true message, it is missing.",
      "Without this lie, the run has no crash.",
    ]);
    expect(cause?.at(-1)).to.match(/^The last input of replica \d is prevote for height 1, round 0, from liar 3\.$/);
    expect(report?.verdict).to.include("panic: index out of range");
  });
});

describe("the story of an engine's stall", () => {
  it("is about the height of those that are behind, if the others need them", () => {
    const withoutSync = (engine: Program): Program => ({
      ask: (line) => (JSON.parse(line).type === "block" ? "[]" : engine.ask(line)),
      end() {},
    });
    const { core } = protocolOf("no sync", () => withoutSync(new SmallTendermint()));
    const about = { message: "precommit", height: 1, round: 0 };
    const happens = [{ at: 0, kind: "miss", ...about, from: [0, 1, 2, 3], to: [2, 3] }] as const;
    const report = explainPlan(worldOf(core.name, 1, { happens: [...happens, ...at(100, ask(0, "set x 1"))] }));
    expect(report?.headline).to.match(/^A stall at height 1/);
    expect(JSON.stringify(report)).to.include("Replica 0 has moved on").and.include("Replicas 2 and 3 send nothing new");
  });
});
