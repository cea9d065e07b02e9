import { byzantineQuorums, range } from "@bft/core";
import type { NodesReading } from "@bft/nodes";
import { expect } from "chai";
import { judgeNodes } from "../../src/check/nodes/check.ts";
import { judgeInvariant } from "../../src/check/nodes/invariant.ts";
import { wordFor } from "../../src/check/report.ts";
import { DOWN, viewOf } from "../support/node-views.ts";

const WELL: NodesReading = {
  ...{ view: viewOf(), failures: [], readsLogs: true, requests: [], olderRequests: 0, haveFaultsChanged: false },
  compared: range(4).map(() => ({ from: 1, to: 12, wanted: 12 })),
  progress: { before: [10, 10, 10, 10], goal: 12, withinMs: 10_000 },
};
const REFUSAL = { kind: "refusal", replica: 0, proposer: 2, height: 7, round: 0 } as const;
const UNREFUSED = { kind: "unrefused", replica: 1, lie: "./mine.ts", height: 7, what: "it was decided", isExact: true } as const;
const LYING = { arePossible: true, lying: [{ replica: 1, lie: "tx-omit", count: 1, latest: null, whyNot: null }], hurt: [] };
const HURT = { arePossible: true, lying: [], hurt: [{ replica: 1, why: "panic" }] };
const STUCK = { height: 10 };

describe("the verdict on lies to the application", () => {
  const CASES: readonly (readonly [string, Partial<NodesReading>, string, string | undefined])[] = [
    ["logs without a refusal", { proposals: { count: 9, refusal: null } }, "honest-proposals", "holds"],
    ["logs without proposals", { proposals: { count: 0, refusal: null } }, "honest-proposals", "not tested"],
    ["a refused honest proposal", { proposals: { count: 9, refusal: REFUSAL } }, "honest-proposals", "violated"],
    ["no lie that must be refused", { challenges: { lies: [], unrefused: null } }, "must-be-refused", undefined],
    ["such a lie that was refused", { challenges: { lies: ["./mine.ts"], unrefused: null } }, "must-be-refused", "holds"],
    ["such a lie that was decided", { challenges: { lies: [], unrefused: UNREFUSED } }, "must-be-refused", "violated"],
    [
      "a commit that the liar's application might have repaired",
      { challenges: { lies: [], unrefused: { ...UNREFUSED, isExact: false } } },
      "must-be-refused",
      "unknown",
    ],
    ["a liar that has failed", { view: viewOf([], { liars: [1], appLies: HURT }) }, "broke", "unknown"],
    [
      "a halt with one liar",
      { view: viewOf([STUCK, STUCK, STUCK, STUCK], { liars: [1], appLies: LYING }) },
      "liveness",
      "violated",
    ],
    [
      "a halt with a liar and a kill",
      { view: viewOf([STUCK, STUCK, STUCK, DOWN], { liars: [1], appLies: LYING }) },
      "liveness",
      "unknown",
    ],
  ];

  for (const [title, changes, name, word] of CASES)
    it(`for ${title}, ${name} is ${word ?? "absent"}`, () => {
      const check = judgeNodes({ ...WELL, ...changes }, byzantineQuorums(4, 1)).checks.find((each) => each.name === name);
      expect(check && wordFor(check)).to.equal(word);
    });
});

describe("the verdict of --invariant", () => {
  const judged = (...endings: readonly (readonly (number | string)[])[]) =>
    judgeInvariant(endings.map((runs, replica) => ({ replica, runs: runs.map((ending) => ({ ending, output: "5 ≠ 6" })) })));

  it("is violated by exit code 1 twice in a row, with the output as the reason", () => {
    expect(judged([0], [2], [1, 1])).to.deep.include({ verdict: "violated", why: "at replica 2: 5 ≠ 6", replicas: [2] });
  });

  it("holds if the second run succeeds, and says so", () => {
    expect(judged([0], [1, 0]))
      .to.include({ verdict: "holds" })
      .and.have.property("looked")
      .that.contains("second attempt");
  });

  it("is unknown after any other failure, or without a replica", () => {
    for (const check of [judged([2]), judged([1, 127]), judged([0], ["SIGKILL"]), judged()])
      expect(check.verdict).to.equal("unknown");
  });
});
