import type { Entry, Outcome } from "@bft/sim/scenario";
import { expect } from "chai";
import { compareJson, compareLines, shortCompareLines } from "../../src/scenario/compare-lines.ts";
import { type Line, lineText, lineWidth } from "../../src/terminal/line.ts";
import { OUTCOME } from "./outcome.ts";

const PBFT: Outcome = {
  ...OUTCOME,
  requests: [request(1, 8), request(2, 6)],
  liars: [0],
  cost: { messages: 57, operations: 2, lies: 6 },
};

const WHY =
  "replica 2 executed bbbb at sequence number 2, where replica 1 had executed aaaa. The majorities meet only in the liar 0.";

const RAFT: Outcome = {
  ...PBFT,
  protocol: "raft",
  system: { replicas: 3, faults: 1, quorum: 2, weakQuorum: 1 },
  requests: [request(1, 5), request(2, null)],
  violations: [
    { checker: "agreement", at: 1, what: WHY, replicas: [1, 2], seq: 2 },
    { checker: "linearizability", at: 2, what: "no order explains it:\nget x -> 0", replicas: [], seq: null },
  ],
  why: WHY,
  agreement: "broken",
  divergence: {
    seq: 2,
    sides: [
      { replica: 2, view: 1, operations: [] },
      { replica: 1, view: 1, operations: ["set x 1"] },
    ],
  },
  linearizable: false,
  cost: { messages: 12, operations: 1, lies: 1 },
};

function request(
  step: number,
  latencyMs: number | null,
  client: string | null = null,
  value = "ok",
): Outcome["requests"][number] {
  const answer = latencyMs === null ? null : { results: [{ ok: true, value }], seq: 1, latencyMs };
  return { step, name: null, client, operations: ["set x 1"], submittedAt: 0, answer };
}

const texts = (lines: readonly Line[]) => lines.map((line) => lineText(line).trimEnd());
const rows = (outcomes: readonly Outcome[], columns = 80, seed: number | null = null) =>
  texts(compareLines(outcomes, seed, columns));

describe("the comparison of protocols", () => {
  it("is short unless more is asked for, and tells a fork once, by its operations", () => {
    expect(texts(shortCompareLines([PBFT, RAFT], 80, "bft compare mine --all"))).to.deep.equal([
      "",
      "                     PBFT                          Raft",
      'The client submits "set x 1"',
      '  answer             "ok"                          none',
      "requests answered    2 of 2                        1 of 2",
      "agreement            held                          BROKEN",
      "linearizable         yes                           NO",
      "",
      "Raft: agreement broken: at sequence number 2, replica 2 executed nothing and",
      '      replica 1 executed "set x 1"',
      "for the steps, the causes and the costs: bft compare mine --all",
      "the scenario went as expected on every protocol",
    ]);
  });

  it("shows one column per protocol", () => {
    expect(rows([PBFT, RAFT])).to.deep.equal([
      "",
      "  PBFT held, as expected",
      "    agreement  held: no two correct replicas executed different operations at",
      "               the same sequence number",
      "    clients    their answers are linearizable",
      "    liars      replica 0, with 6 lies",
      "    cost       57 messages for 2 answered operations",
      "",
      "  Raft broke, as expected",
      "    agreement  broken: at sequence number 2, replica 2 executed nothing and",
      '               replica 1 executed "set x 1"',
      "    why        replica 2 executed bbbb at sequence number 2, where replica 1 had",
      "               executed aaaa. The majorities meet only in the liar 0.",
      "    clients    their answers are not linearizable, so no order of the operations",
      "               explains them",
      "    liars      replica 0, with 1 lie",
      "    cost       12 messages for 1 answered operation",
      "",
      "Comparison  2 protocols, on real processes",
      "",
      "                     PBFT                          Raft",
      'The client submits "set x 1"',
      '  answer             "ok"                          none',
      "",
      "replicas             4, f = 1                      3, f = 1",
      "quorum               3                             2",
      "liars                replica 0: 6 lies             replica 0: 1 lie",
      "requests answered    2 of 2                        1 of 2",
      "messages/operation   28.5                          12.0",
      "median latency       7 ms                          5 ms",
      "agreement            held                          BROKEN",
      "  where they differ  –                             at sequence number 2",
      '                                                   replica 1: "set x 1"',
      "                                                   replica 2: nothing",
      "linearizable         yes                           NO",
      "checkers found       nothing                       agreement",
      "                                                   linearizability",
      "as expected          yes                           yes",
      "The messages include everything that replicas sent during the scenario.",
      "the scenario went as expected on every protocol",
    ]);
  });

  it("omits an unnamed client's request if it gets the same answer on every protocol", () => {
    const seat = (bob: string) => [request(1, 5), request(2, 5, "Alice", "yes"), request(3, 5, "Bob", bob)];
    const lines = rows([
      { ...PBFT, requests: seat("no") },
      { ...RAFT, requests: seat("yes") },
    ]);
    const table = lines.slice(lines.findIndex((line) => line.endsWith("Raft")) + 1);
    expect(table.slice(0, 6)).to.deep.equal([
      'Alice submits "set x 1"',
      '  answer             "yes"                         "yes"',
      'Bob submits "set x 1"',
      '  answer             "no"                          "yes"',
      "",
      "replicas             4, f = 1                      3, f = 1",
    ]);
  });

  it("always fits three protocols into 80 columns", () => {
    const long = "set a-key-that-is-very-long a-value-that-is-longer-still-and-does-not-end-soon";
    const hostile = "set x \u001b[2J";
    const sides = [long, hostile].map((operation, replica) => ({ replica, view: 1, operations: [operation] }));
    const wide = { ...RAFT, divergence: { seq: 123_456, sides } };
    const lines = compareLines([PBFT, { ...wide, protocol: "multipaxos" }, wide], null, 80);
    const table = lines.slice(lines.findIndex((line) => lineText(line).startsWith("Comparison")));
    for (const line of table) expect(lineWidth(line), lineText(line)).to.be.at.most(80);
    const all = texts(lines).join("\n");
    expect(all).to.include("Multi-Paxos");
    expect(all, "the account has all of it").to.include(long.split(" ").at(-1));
    expect(all).to.include("\\u001b[2J").and.not.include("\u001b");
  });

  it("says so if no replica lied", () => {
    const honest = { ...PBFT, liars: [], cost: { ...PBFT.cost, lies: 0 }, withoutLies: true };
    const lines = rows([honest], 80, 7);
    expect(lines).to.include("Comparison  1 protocol, in the simulator, seed 7, without lies");
    expect(lines).to.include("liars                –");
    expect(lines.join(" ")).to.include("The latency is in virtual time.");
    const silent = rows([{ ...PBFT, cost: { ...PBFT.cost, lies: 0 } }]);
    expect(silent).to.include("liars                replica 0: no lies");
  });

  it("names each protocol with an unexpected outcome", () => {
    const entry: Entry = {
      at: 1,
      step: 4,
      kind: "expect",
      say: null,
      did: "agreement held",
      verdict: "failed",
      why: "expected agreement broken",
    };
    const failed = rows([PBFT, { ...PBFT, protocol: "raft", verdict: "failed", entries: [entry] }]);
    expect(failed)
      .to.include("  4   0.00 s  NOT AS EXPECTED  agreement held")
      .and.include("              expected agreement broken");
    expect(failed.at(-1)).to.equal("Raft did NOT behave as expected");
    const unmet = [{ requirement: "lie" as const, text: "replica 0 told no lie" }];
    const unknown = rows([PBFT, { ...PBFT, protocol: "raft", verdict: "unknown", unmet }]);
    expect(unknown).to.include("as expected          yes                           UNKNOWN: no lie told");
    expect(unknown.at(-1)).to.equal("Raft gave no result");
    const notRun = rows([PBFT, { ...PBFT, protocol: "multipaxos", verdict: "not-run" }]);
    expect(notRun).to.include("as expected          yes                           NOT FINISHED");
    expect(notRun.at(-1)).to.equal("Multi-Paxos could not finish the scenario");
  });

  it("shows a dash if a measurement is unavailable", () => {
    const stuck = { ...PBFT, requests: [request(1, null)], linearizable: null, cost: { messages: 9, operations: 0, lies: 0 } };
    const lines = rows([stuck]);
    for (const row of [
      "requests answered    0 of 1",
      "messages/operation   –",
      "median latency       –",
      "linearizable         unknown",
    ])
      expect(lines).to.include(row);
  });

  it("is also available as JSON, with every measurement and verdict", () => {
    const json = compareJson([PBFT, RAFT], "real");
    expect(json).to.deep.include({ scenario: "mine", withoutLies: false, place: "real" });
    expect(json.compared.map(({ protocol, agreement, quorum }) => [protocol, agreement, quorum])).to.deep.equal([
      ["pbft", "held", 3],
      ["raft", "broken", 2],
    ]);
    expect(json.compared[1]).to.deep.include({ lies: 1, liars: [0], linearizable: false, messagesPerOperation: 12, answered: 1 });
    expect(json.compared[1]?.divergence?.seq).to.equal(2);
    expect(json.compared[1]?.told).to.deep.equal([
      { step: 1, client: null, operations: ["set x 1"], results: [{ ok: true, value: "ok" }] },
      { step: 2, client: null, operations: ["set x 1"], results: null },
    ]);
    expect(json.compared[1]?.found.map(({ checker }) => checker)).to.deep.equal(["agreement", "linearizability"]);
  });
});
