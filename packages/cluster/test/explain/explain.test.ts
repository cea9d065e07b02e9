import { expect } from "chai";
import { KINDS } from "../../src/explain/situation.ts";
import { CRASH } from "./cases/crash.ts";
import { EXECUTED } from "./cases/executed.ts";
import { IN_FLIGHT } from "./cases/in-flight.ts";
import { NOT_PROPOSED } from "./cases/not-proposed.ts";
import { NUMBERS } from "./cases/numbers.ts";
import { REQUESTS } from "./cases/requests.ts";
import { allFour, at, explained, REQUEST, SEQ, waits } from "./support.ts";

const CASES = [...EXECUTED, ...IN_FLIGHT, ...NOT_PROPOSED, ...NUMBERS, ...REQUESTS, ...CRASH];

describe("bft explain", () => {
  for (const each of CASES)
    it(`explains ${each.title}`, () => {
      const explanation = explained(each.subject, each);
      expect(explanation.verdict).to.deep.equal({ text: each.verdict, section: each.section });
      expect(explanation.kind).to.equal(each.kind);
      if (each.cause !== undefined) expect(explanation.causes.map(({ text }) => text)).to.include(each.cause);
      if (each.next !== undefined) expect(explanation.next.map(({ text }) => text)).to.include(each.next);
      if (each.advice !== undefined) expect(explanation.advice).to.equal(each.advice);
      expect(explanation.known).to.equal(each.kind !== "unknown");
    });

  it("says what is missing from the traces", () => {
    const { notes } = explained(REQUEST, { replicas: allFour(at(11)), trace: { gap: "the traces do not reach back" } });
    expect(notes).to.deep.equal(["the traces do not reach back"]);
  });

  it("advises bft run, not bft restart, for a replica that is down in the folder of its host", () => {
    expect(explained(SEQ, { replicas: ["elsewhere", "down", "elsewhere", "elsewhere"] }).advice).to.equal("bft run");
    expect(explained(SEQ, { replicas: [waits, "down", "down", waits] }).advice).to.equal("bft restart 1");
  });

  it("blames no fault for a number that is merely far ahead", () => {
    const { kind, causes, advice, faults } = explained({ kind: "seq", seq: 5000 }, { replicas: [at(8), at(8), at(8), "down"] });
    expect({ kind, causes, advice }).to.deep.equal({ kind: "beyond-window", causes: [], advice: null });
    expect(faults).to.have.length(1);
  });

  it("has a test case for every verdict", () => {
    expect(Object.keys(KINDS)).to.have.members([...new Set(CASES.map(({ kind }) => kind))]);
  });
});
