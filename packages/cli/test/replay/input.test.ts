import type { Effect, MachineStatus, MessageBase } from "@bft/core";
import { expect } from "chai";
import { inputLines, listLines, machineStateLines } from "../../src/replay/input.ts";
import { effectText, inputText } from "../../src/replay/replay.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

const identity = { protocol: "pbft", replica: 1, replicas: 4 } as const;
const status: MachineStatus = {
  view: 1,
  primary: 1,
  isPrimary: true,
  viewChange: { view: 2, votes: [0, 3] },
  lastExecuted: 12,
  lowWaterMark: 8,
  highWaterMark: 16,
  queued: 2,
  waiting: [{ client: 0, timestamp: 17 }],
  wants: [{ replica: 3, view: 2 }],
  checkpointVotes: [{ seq: 12, replicas: [0, 1] }],
  checkpoint: { seq: 12, stateDigest: "ab".repeat(32) },
  abstaining: { until: null },
  transfer: { seq: 16, fetched: 3, missing: 1 },
  slots: Array.from({ length: 14 }, (_, index) => ({
    seq: index + 1,
    view: 1,
    digest: index === 13 ? null : "cd".repeat(32),
    requests: 1,
    operations: 1,
    contains: [{ client: 0, timestamp: index + 1 }],
    prePrepared: index < 13,
    prepares: [0, 1, 2],
    prepared: true,
    commits: [1],
    committed: false,
    executed: index < 12,
    contrary: index === 12 ? [3] : [],
  })),
  quorum: 3,
  retained: { slots: 14, votes: 3, requests: 2, batches: 1, viewChanges: 1, checkpointVotes: 2, snapshots: 1 },
};
const effects = [
  { kind: "persist", record: new Uint8Array(120) },
  { kind: "view-entered", view: 1, primary: 1 },
] as Effect<MessageBase>[];
const seen: Parameters<typeof inputLines>[0] = {
  ...identity,
  life: 2,
  number: 17,
  sinceStartMs: 1_234.567,
  input: { kind: "timer-fired", text: inputText({ kind: "timer-fired", timer: "status" }, identity) },
  effects: effects.map((effect) => ({ kind: effect.kind, text: effectText(effect, identity) })),
  divergence: null,
  status,
};

describe("the report on replayed inputs", () => {
  it("shows each input's effects and the resulting state", () => {
    const lines = inputLines(seen, 100).map(lineText);
    expect(lines.slice(0, 6)).to.deep.equal([
      "run 2, input 17, +1.235 s after the start",
      "the status timer fires",
      "",
      "2 effects, in order",
      "   1  writes 120 bytes",
      "   2  enters view 1 with primary 1",
    ]);
    expect(lines).to.include("state after this input");
    expect(inputLines({ ...seen, effects: [] }, 100).map(lineText)).to.include("no effects");
  });

  it("omits the state if the effects differ from the recorded ones", () => {
    const divergence = { index: 0, recorded: "persist", now: null, thrown: "no \u001b batch", recordedKinds: ["persist"] };
    const lines = inputLines({ ...seen, effects: [], divergence, status: null }, 100).map(lineText);
    expect(lines).to.include("the recorded effects are different: persist");
    expect(lines).to.include("it throws: no \\u001b batch");
    expect(lines).to.include("for details: bft replay 1 --run 2");
    expect(lines).to.not.include("state after this input");
  });

  it("lists each input on a separate row", () => {
    const text = inputText({ kind: "start" }, identity);
    const list: Parameters<typeof listLines>[0] = {
      ...identity,
      life: 2,
      recorded: { first: 1, last: 40 },
      inputs: [
        { number: 9, sinceStartMs: 0, kind: "start", text, effects: ["start-timer", "broadcast", "broadcast"] },
        { number: 10, sinceStartMs: 10.5, kind: "damaged", text: null, effects: [] },
      ],
    };
    const lines = listLines(list, 60);
    expect(lines.map(lineText).map((line) => line.trimEnd())).to.deep.equal([
      "run 2: inputs 1 to 40 are recorded",
      " 9  +0.000 s  starts   start-timer, broadcast x 2",
      "10  +0.011 s  damaged  nothing",
    ]);
    for (const line of lines) expect(lineWidth(line)).to.be.at.most(60);
    expect(lineText(listLines({ ...list, recorded: null, inputs: [] }, 60)[0] ?? [])).to.contain("no recorded inputs");
  });
});

describe("the report on a machine's state", () => {
  it("shows each part of the state on a separate row", () => {
    const lines = machineStateLines(status, "pbft", 200).map(lineText);
    for (const expected of [
      "view          1, primary 1 (itself); quorum 3",
      "view change   to 2, votes: 0 3",
      "wanted        replica 3: 2",
      "executed      12; log from 8 to 16",
      "checkpoint    12, state abababababab",
      "votes         for checkpoint 12: 0 1",
      "requests      2 not executed yet (0:17)",
      "abstains      until it has joined again",
      "fetches       the state at 16: 3 parts received, 1 missing",
      "the last 12 of 14 slots",
    ])
      expect(lines).to.include(expected);
    expect(lines.at(-1)).to.match(/^ {2}14 view 1 nothing yet /);
    expect(lines.at(-2)).to.match(
      /^ {2}13 view 1 cdcdcdcdcdcd 1 request \(0:13\) .*prepare 0 1 2 \(enough\), commit 1, another batch: 3$/,
    );
  });

  it("omits empty parts of the state", () => {
    const calm = { ...status, viewChange: null, wants: [], checkpointVotes: [], abstaining: null, transfer: null, slots: [] };
    const lines = machineStateLines({ ...calm, primary: null, isPrimary: false }, "raft", 60);
    expect(lines.map(lineText)[0]).to.equal("term          1, leader unknown; quorum 3");
    expect(lines.map(lineText).join("\n")).to.not.match(/wanted|abstains|fetches|slots$/m);
    for (const line of machineStateLines(status, "pbft", 60)) expect(lineWidth(line), lineText(line)).to.be.at.most(60);
  });
});
