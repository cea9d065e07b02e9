import { judgeNodes } from "@bft/cluster/check/nodes/check";
import { byzantineQuorums, range } from "@bft/core";
import { SOUND_LINK } from "@bft/net";
import type { NodesReading } from "@bft/nodes";
import { expect } from "chai";
import { cutsBetween, DOWN, EVIDENCE, FORK, HALTED, viewOf } from "../../../cluster/test/support/node-views.ts";
import { nodesCheckLines } from "../../src/check/lines.ts";
import { lineText } from "../../src/terminal/line.ts";

const readUpTo = (to: number) => range(4).map(() => ({ from: 1, to, wanted: 12 }));
const WELL: NodesReading = {
  view: viewOf(),
  failures: [],
  readsLogs: true,
  compared: readUpTo(12),
  requests: [],
  olderRequests: 0,
  haveFaultsChanged: false,
  progress: { before: [10, 10, 10, 10], goal: 12, withinMs: 10_000 },
};
const STUCK = { height: 10 };
const ALL_STUCK = [STUCK, STUCK, STUCK, STUCK];
const SLOW = [{ ...SOUND_LINK, delayMs: 9000, from: 0, to: 1 }];

const seen = (...view: Parameters<typeof viewOf>) => ({ view: viewOf(...view) });
const request = (...found: NodesReading["requests"][number]["found"]) => ({
  requests: [{ kind: "acknowledged", replica: 0, height: 5, operation: "x=1", digest: "", found } as const],
});

const probed = (changes: Partial<NonNullable<NodesReading["probe"]>> = {}) => ({
  ...seen([], { quietMs: 0 }),
  probe: { isServed: false, refusal: null, blocks: 10, hasOperations: false, ...changes },
});
const OVERDUE = { overdue: { kind: "overdue", operation: "x=2", digest: "" } } as const;
const SERVED = request("present", "present", "present", "present");
const staked = (stakes: number[], faults: number, quorum: number) => ({
  quorums: { replicas: 4, stakes, faults, quorum, weakQuorum: faults + 1 },
});

const lostUpTo = (upTo: number) => ({ excess: { kind: "amnesia", replica: 1, upTo, isTooMuch: true } as const });
const LOST = request("absent", "absent", "absent", "absent");

const behindAfterRestartOf = (...formerHolders: number[]) => ({
  ...seen([DOWN]),
  requests: request("unread", "behind", "behind", "refused").requests.map((each) => ({ ...each, formerHolders })),
});

/** A history, and the checks that must not hold for it. */
const CASES: readonly (readonly [string, Partial<NodesReading>, string])[] = [
  ["a healthy cluster", request("present", "present", "behind", "present"), ""],
  ["a request that a dead replica cannot show", { ...request("unread", "present", "present", "present"), ...seen([DOWN]) }, ""],
  ["a request that a running replica does not show", request("unread", "present", "present", "present"), "durability unknown"],
  ["evidence from before the twin", seen([], { evidence: [{ ...EVIDENCE, hadNoTwin: true }], liars: [1] }), "evidence violated"],
  ["a stall after a denied call", { ...seen(ALL_STUCK), denied: [{ replica: 0, call: "io_setup" }] }, "liveness unknown"],
  ["a fork", seen([], { fork: FORK }), "agreement violated"],
  ["blocks that could not be read", { compared: readUpTo(3) }, "agreement unknown"],
  ["a single honest replica", seen([], { liars: [0, 1, 2] }), "agreement unknown"],
  ["a request that one replica lacks", request("present", "absent", "present", "present"), "durability violated"],
  [
    "a request that only a liar lacks",
    { ...request("present", "absent", "present", "present"), ...seen([], { liars: [1] }) },
    "",
  ],
  ["a request whose block nobody delivers", request("unread", "behind", "behind", "behind"), "durability unknown"],
  ["a request whose block all have lost", request("behind", "behind", "behind", "behind"), "durability violated"],
  ["a request that only a dead replica has had", behindAfterRestartOf(), "durability unknown"],
  ["a request that a quorum has lost in a restart", behindAfterRestartOf(1, 2, 3), "durability violated"],
  ["a panic of a node that goes on", { failures: [{ kind: "failure", replica: 2, why: "panic" }] }, "broke violated"],
  ["a halt without faults", seen(ALL_STUCK), "liveness violated"],
  ["a halt that was healed late", { ...seen(ALL_STUCK), haveFaultsChanged: true }, "liveness unknown"],
  ["a halt behind overloaded relays", { ...seen(ALL_STUCK), wasOverloaded: true }, "liveness unknown"],
  [
    "failures of all behind overloaded relays",
    { ...seen(ALL_STUCK.map((each) => ({ ...each, hasHalted: true, failure: "panic" }))), wasOverloaded: true },
    "liveness violated",
  ],
  ["new blocks while the faults change", { haveFaultsChanged: true }, ""],
  ["a node that could not start", seen([{ ...DOWN, whyDown: "its port is busy" }]), "broke unknown"],
  [
    "pruned chains that share no height",
    { compared: range(4, 1).map((to) => ({ from: to, to, wanted: to })) },
    "agreement unknown",
  ],
  ["a halt with f faults", seen([DOWN, STUCK, STUCK, STUCK]), "liveness violated"],
  ["a halt after one liar", seen(ALL_STUCK, { liars: [1] }), "liveness violated"],
  ["a halt because all have crashed", seen(range(4).map(() => ({ ...DOWN, ...HALTED }))), "liveness violated"],
  ["one replica that stays behind", seen([STUCK]), "liveness violated"],
  ["one replica that is cut off", seen([STUCK], { links: cutsBetween([0], [1, 2, 3]) }), ""],
  ["one replica that is catching up", seen([{ height: 11 }]), "liveness unknown"],
  ["a halt with f+1 faults", seen([DOWN, DOWN, STUCK, STUCK]), "liveness unknown"],
  ["a halt in two halves", seen(ALL_STUCK, { links: cutsBetween([0, 1], [2, 3]) }), "liveness unknown"],
  ["a halt with a slow link", seen(ALL_STUCK, { links: SLOW }), "liveness unknown"],
  ["a halt with one down and one perhaps jailed", seen([DOWN, STUCK, STUCK, STUCK], { liars: [1] }), "liveness unknown"],
  ["an idle system that takes no requests", { progress: null }, "liveness unknown"],
  ["a block that one replica has pruned or lost", request("dropped", "present", "present", "present"), "durability unknown"],
  ["a request that some have pruned unread", request("pruned", "present", "pruned", "behind"), ""],
  [
    "a request that a dead replica lacked",
    { ...request("absent", "pruned", "pruned", "pruned"), ...seen([DOWN]) },
    "durability violated",
  ],
  ["a chain that includes nothing", probed(), "liveness violated"],
  ["a chain that has stopped including", { ...probed(), ...SERVED, ...OVERDUE }, "liveness violated"],
  ["a chain that might leave out only the sample", { ...probed(), ...SERVED }, "liveness unknown"],
  ["a chain that might rewrite the sample", probed({ hasOperations: true }), "liveness unknown"],
  ["a sample that has waited for few blocks", probed({ blocks: 3 }), "liveness unknown"],
  ["a refused sample", probed({ refusal: "code 1" }), ""],
  ["a refused sample after an ignored request", { ...probed({ refusal: "code 1" }), ...OVERDUE }, "liveness unknown"],
  ["an idle system that refuses the sample", { ...probed({ refusal: "no space" }), ...seen(ALL_STUCK) }, "liveness unknown"],
  ["a halt with one down and one removed", seen([DOWN, STUCK, STUCK, STUCK], staked([1, 1, 1, 0], 0, 3)), "liveness unknown"],
  ["a halt with only a removed one down", seen([STUCK, STUCK, STUCK, DOWN], staked([1, 1, 1, 0], 0, 3)), "liveness violated"],
  ["a halt after adding a validator that has no node", seen(ALL_STUCK, staked([1, 1, 1, 1, 2], 1, 5)), "liveness unknown"],
  ["evidence against a replica that has lost its votes", seen([], { evidence: [{ ...EVIDENCE, hadForgotten: true }] }), ""],
  ["a halt with one wiped replica", seen(ALL_STUCK, { wiped: [1] }), "liveness violated"],
  ["a halt with one wiped replica, and one down", seen([DOWN, STUCK, STUCK, STUCK], { wiped: [1] }), "liveness unknown"],
  ["a wiped replica that stays behind", seen([STUCK], { wiped: [0] }), "liveness violated"],
  ["a replica whose next block is pruned", { ...seen([STUCK]), stranded: [0] }, "liveness unknown"],
  ["a halt beside a replica whose next block is pruned", { ...seen(ALL_STUCK), stranded: [0] }, "liveness violated"],
  ["a replica that stays behind with a slow disk", seen([{ ...STUCK, slowDiskMs: 900 }]), "liveness unknown"],
  ["a fork with one wiped replica", seen([], { fork: FORK, wiped: [2] }), "agreement violated"],
  ["a fork at a height that too many have forgotten", { ...seen([], { fork: FORK }), ...lostUpTo(9) }, "agreement unknown"],
  ["a fork above all that was forgotten", { ...seen([], { fork: FORK }), ...lostUpTo(8) }, "agreement violated"],
  ["a request that too many have forgotten", { ...LOST, ...lostUpTo(5) }, "durability unknown"],
  ["a lost request above all that was forgotten", { ...LOST, ...lostUpTo(4) }, "durability violated"],
  ["evidence against a liar", seen([], { evidence: [EVIDENCE], liars: [1] }), ""],
  ["evidence against an honest replica", seen([], { evidence: [EVIDENCE] }), "evidence violated"],
];

describe("the verdict on nodes", () => {
  const judge = (reading: Partial<NodesReading>) => judgeNodes({ ...WELL, ...reading }, byzantineQuorums(4, 1));

  for (const [history, reading, wanted] of CASES)
    it(`is "${wanted || "holds"}" for ${history}`, () => {
      const others = judge(reading).checks.filter(({ verdict }) => verdict !== "holds");
      expect(others.map(({ name, verdict }) => `${name} ${verdict}`).join()).to.equal(wanted);
    });

  it("claims no blocks that a halted chain lacks", () => {
    const textOf = (reading: Partial<NodesReading>) => nodesCheckLines(judge(reading), 100).map(lineText).join("\n");
    expect(textOf({})).to.contain("new blocks up to height 12");
    expect(textOf(seen([DOWN, DOWN, STUCK, STUCK]))).to.match(/^liveness +unknown +whether height 12 is reached/m);
  });

  it("says what it has compared if a single replica has replaced its block", () => {
    const side = (hash: string) => ({ replica: 2, hash });
    const view = viewOf([], { fork: { kind: "conflict", height: 7, sides: [side("old"), side("new")] } });
    expect(judge({ view, compared: readUpTo(0) }).checks[0]?.looked).to.equal("the hashes of replica 2, at height 7");
  });

  it("quotes a panic of Go without its escapes, and keeps the line itself for the symptom", () => {
    const why = String.raw`recovered from panic: no\n\tmoney\ngoroutine 7 [running]:\nmain.pay()\n\t/src/app.go:12`;
    const broke = judge({ failures: [{ kind: "failure", replica: 1, why }] }).checks.find(({ name }) => name === "broke");
    expect(broke?.why).to.contain("has failed: recovered from panic: no money; see");
    expect(broke?.verbatim).to.contain(why);
  });

  it("does not count a check that had nothing to judge", () => {
    expect(nodesCheckLines(judge({}), 100).map(lineText).join("\n"))
      .to.match(/^durability +not tested/m)
      .and.contain("holds: 3 of 5 checks; not tested: durability, evidence");
    expect(judge({ progress: null }).summary).to.equal("unknown: liveness; nothing is violated, 2 of 5 checks hold");
  });

  it("doesn't count a request whose block was pruned before it was read", () => {
    const { summary, unseen } = judge(request("pruned", "pruned", "pruned", "pruned"));
    expect(summary).to.contain("not tested: durability");
    expect(unseen).to.include("1 request in blocks that were pruned before bft read them");
  });

  it("counts faults by stake", () => {
    const reading = { ...WELL, ...seen([DOWN, STUCK, STUCK, STUCK]) };
    expect(judgeNodes(reading, byzantineQuorums(4, 3, [4, 3, 2, 1])).verdict).to.equal("unknown");
  });

  it("says what it has not seen", () => {
    const { unseen } = judge({ ...seen([DOWN]), ...request("unread", "unlisted"), readsLogs: false });
    expect(unseen).to.include.members([
      "the present blocks of replica 0",
      "which operations a block contains",
      "panics in the logs (set `failure` in the node's file)",
    ]);
  });
});
