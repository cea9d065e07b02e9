import { range } from "@bft/core";
import { expect } from "chai";
import { type CheckLine, line, orUnknown, violated } from "../../src/check/report.ts";
import { type Look, patienceOf, rulingOn } from "../../src/loop/judge.ts";
import { type Ballot, ballotOf } from "../../src/loop/non-voters.ts";
import { partingOf, symptomOf } from "../../src/loop/symptom.ts";

const PATIENCE_MS = 40_000;
const live = line("liveness", "");
const stuck = violated(live, "no block", { replicas: [1] });
const slow = orUnknown(live, "late, but might only be slow; allow more time with --within");
const lost = violated(line("durability", ""), "x=1 is missing", { mightRecover: true });
const overwritten = violated(line("durability", ""), "another block has its place");

/** A look of ten seconds, in which replica 1 has this height. */
function look(checks: readonly CheckLine[], height: number | null = 5, { isServed = true, isDown = false } = {}): Look {
  const replicas = [
    { id: 0, height: 100, isDown: false },
    { id: 1, height, isDown },
  ];
  return { checks, replicas, isServed, tookMs: 10_000 };
}

/** The first ruling, and how many looks it has needed. */
function ruled(lookAt: (index: number) => Look): string {
  for (const count of range(50, 1)) {
    const ruling = rulingOn(range(count).map(lookAt), PATIENCE_MS);
    if (ruling !== null) return `${ruling.kind === "violated" ? ruling.violation.checker : ruling.kind} after ${count}`;
  }
  return "none";
}

describe("a refusal of an honest proposal", () => {
  it("says whether the chain has halted", () => {
    const refusal = violated(line("honest-proposals", ""), "refused");
    const rulings = [live, violated(live, "no block", { replicas: [0, 1] })].map((each) => rulingOn([look([refusal, each])], 1));
    expect(rulings.map((each) => each?.kind === "violated" && each.violation.what)).to.deep.equal([
      "refused",
      "refused; also, the chain seems to have halted: no block",
    ]);
  });
});

describe("a stall of all replicas", () => {
  /** What the finding says after its duration. Replicas 0 and 1 run, and replica 2 is down. */
  function namedWith(...ballots: readonly Ballot[]): string {
    const looks = range(4).map((index) => ({ ...look([stuck], 5, { isServed: false }), ballot: ballots[index] ?? [] }));
    const ruling = rulingOn(looks, PATIENCE_MS);
    return ruling?.kind === "violated" ? ruling.violation.what.split("; ").slice(2).join("; ") : "no stall";
  }

  it("names a replica that runs but never votes, or only for no block", () => {
    expect(namedWith(["a", null, null], ["nil", null, null])).to.equal("replica 1 runs without voting");
    expect(namedWith(["a", "nil", null], ["nil", "nil", null], ["b", null, null])).to.contain("replica 1 runs, but votes for no");
  });

  it("names no replica that has voted once, was looked at once, or votes like the others", () => {
    expect(namedWith(["a", null, null], ["a", "a", null], ["b", "nil", null])).to.equal("");
    expect(namedWith(["a", null, null])).to.equal("");
    expect(namedWith(["nil", "nil", null], ["nil", "nil", null])).to.equal("");
  });

  it("counts the first phase of the latest round, as any node has received it", () => {
    const node = (round: number, prevotes: (string | null)[]) => ({
      isTwin: false,
      position: { height: 5, round, step: "prevote", leader: 0, votes: { prevotes, previous: ["x", "x", "x"] } },
    });
    expect(ballotOf([node(0, ["a", "a", "a"]), node(1, ["b", null, null]), node(1, [null, "nil", null])])).to.eql([
      "b",
      "nil",
      null,
    ]);
  });
});

describe("the ruling on an episode", () => {
  const cases: Readonly<Record<string, readonly [(index: number) => Look, string]>> = {
    "a working cluster": [() => look([live]), "holds after 1"],
    "a panic that has caused a stall": [() => look([stuck, violated(line("broke", ""), "panic")]), "broke after 1"],
    "a standstill that lasts": [() => look([stuck]), "liveness after 4"],
    "a standstill that ends in time": [(index) => look([index < 3 ? stuck : live]), "holds after 4"],
    "a replica that starts for ever": [() => look([slow], null), "liveness after 4"],
    "a replica that creeps on between two looks": [(index) => look([stuck], index >> 1), "unknown after 12"],
    "blocks without any request": [(index) => look([stuck], index, { isServed: false }), "liveness after 4"],
    "a standstill that faults explain": [() => look([orUnknown(live, "more than f faults")]), "unknown after 3"],
    "a replica that somebody else has killed": [() => look([live], null, { isDown: true }), "unknown after 3"],
    "checks that hold while no request gets through": [() => look([live], 5, { isServed: false }), "unknown after 4"],
    "a loss that has caused a stall": [() => look([stuck, lost], 5, { isServed: false }), "durability after 4"],
    "a loss after which requests are refused": [() => look([orUnknown(live, "refused"), lost]), "durability after 4"],
    "a loss beside a panic": [() => look([violated(line("broke", ""), "panic"), overwritten]), "durability after 1"],
    "a request that stays missing": [() => look([live, lost]), "durability after 2"],
    "a request that a slow replica executes again": [(index) => look(index < 1 ? [live, lost] : [live]), "holds after 2"],
  };
  for (const [title, [lookAt, expected]] of Object.entries(cases))
    it(`is "${expected}" for ${title}`, () => {
      expect(ruled(lookAt)).to.equal(expected);
    });

  it("waits longer on a busy machine, after long faults, and for nodes that start slowly", () => {
    const calm = { startMs: 1_000, faultMs: 5_000, loadPerCore: 1 };
    const changes = [{}, { loadPerCore: 9 }, { faultMs: 30_000 }, { startMs: 20_000 }];
    expect(changes.map((change) => patienceOf({ ...calm, ...change }))).to.eql([40_000, 120_000, 90_000, 100_000]);
  });
});

describe("a finding on real processes", () => {
  const crash = (what: string) => ({ checker: "broke", what, replicas: [2], height: null });

  it("keeps its symptom with other replicas, hashes and folders, but not with another error", () => {
    const first = symptomOf(crash("replica 2 has failed: wrong hash 0A1B2C3D… at 7; see /a/node.log"));
    expect(symptomOf(crash("replica 0 has failed: wrong hash FFEE0011… at 19; see /b/node.log"))).to.equal(first);
    expect(symptomOf(crash("replica 2 has failed: nil map; see /a/node.log"))).to.not.equal(first);
  });

  it("is the same whatever garbage a liar has given to one parser", () => {
    const of = (error: string) => symptomOf({ ...crash(error), cause: { error, calls: ["JSON.parse", "prepare"] } }, true);
    const errors = ["SyntaxError: Unexpected token 'Г', \"Г(\" is not valid JSON", "SyntaxError: Unterminated string in JSON"];
    expect(errors.map(of)).to.deep.equal(Array(2).fill("SyntaxError, in JSON.parse, called by prepare"));
    expect(of('panic: bad price "\\x8f\\x01"')).to.equal(of('panic: bad price "\\xee"'));
    expect(of('panic: no key "a"')).not.to.equal(of('panic: no key "b"'));
  });

  it("parts at the height of a fork, or at the first one that a failed replica lacks", () => {
    expect(partingOf({ ...crash(""), height: 4 }, [9, 9, 7])?.height).to.equal(4);
    expect(partingOf(crash(""), [9, 3, 7])?.height).to.equal(8);
  });
});
