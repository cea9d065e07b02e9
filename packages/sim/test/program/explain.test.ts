import { planOf, STAGES, type StageTest } from "@bft/grader";
import { judge, type Program } from "@bft/sim/program";
import { expect } from "chai";
import type { RequestLine } from "../../src/program/lines.ts";
import { protocolOf } from "./support.ts";

/** Executes what `isNew` allows, as soon as it arrives. */
function replica(isNew: (id: string, done: Set<string>) => boolean, request = (line: RequestLine): object => line): Program {
  const done = new Set<string>();
  const ask = (text: string) => {
    const line = JSON.parse(text);
    if (line.type !== "request" || !isNew(line.id, done)) return "[]";
    done.add(line.id);
    return JSON.stringify([{ do: "execute", request: request(line) }]);
  };
  return { ask, end() {} };
}

describe("what a student reads about a mistake", () => {
  const because = (name: string, start: () => Program, [stage, test, world]: readonly [number, number, number]) => {
    const protocol = protocolOf(name, start);
    const about = STAGES[stage - 1]?.tests[test - 1] as StageTest;
    return judge(planOf(protocol, about, world - 1, 1), about).failure?.what;
  };

  it("names both numbers of a request that was executed again after a crash", () => {
    expect(because("forgetful", () => replica((id, done) => !done.has(id)), [1, 3, 3])).to.match(
      /^replica 0 executed c\d\.\d "[^"]+" twice, as its numbers 2 and 3\. It was killed in between\.$/,
    );
  });

  it("says what is missing in a request", () => {
    const start = () =>
      replica(
        () => true,
        ({ id }) => ({ id }),
      );
    expect(because("careless", start, [1, 1, 1])).to.include('"request" must be a request, but its "op" is missing or wrong');
  });
});
