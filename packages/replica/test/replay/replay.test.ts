import { readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { type Effect, type Input, InvariantError, type Machine, type MessageBase, type Protocol } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { checksum } from "../../src/recording/format.ts";
import { type RecordingPart, readRecording } from "../../src/recording/recording.ts";
import { type ReplayedLife, replayOf } from "../../src/replay/replay.ts";
import { CLUSTER, kv, PBFT, recordRun, replicaPorts, request } from "../recording/support.ts";
import { Folders } from "../support/folders.ts";

const inputs: Input<MessageBase>[] = [
  request(1),
  { kind: "timer-fired", timer: "status" },
  ...Array.from({ length: 9 }, (_, index) => request(index + 2)),
];

/** Returns PBFT with a change to the effects of its machine. */
function changed(
  change: (effects: readonly Effect<MessageBase>[], input: Input<MessageBase>) => readonly Effect<MessageBase>[],
): Protocol {
  return {
    ...PBFT,
    replica: (...parts) => {
      const machine: Machine<MessageBase> = PBFT.replica(...parts);
      return {
        reasonToDrop: (from, message) => machine.reasonToDrop(from, message),
        step: (input) => change(machine.step(input), input),
        inspect: () => machine.inspect(),
        state: () => machine.state(),
      };
    },
  };
}

function partsIn(folder: string): RecordingPart[] {
  return [...readRecording({ folder, clusterId: CLUSTER, replica: 0 })];
}

function reportOf(parts: readonly RecordingPart[], protocol = PBFT) {
  return replayOf(parts, { ports: replicaPorts, service: kv, protocolOf: () => protocol });
}

/** Replays the first run in the folder. */
function replayed(folder: string, protocolOf: (name: string) => Protocol = () => PBFT): Partial<ReplayedLife> {
  return replayOf(partsIn(folder), { ports: replicaPorts, service: kv, protocolOf }).lives[0] ?? {};
}

describe("replay", () => {
  const folders = new Folders();
  let folder = "";
  before(async () => {
    folder = folders.make();
    await recordRun(folder, inputs);
  });
  after(() => folders.remove());

  it("repeats every effect of a replica and reaches the same state", async () => {
    const other = folders.make();
    const { machine, effects } = await recordRun(other, inputs);
    const { reached, ...life } = replayed(other);
    expect(life).to.deep.include({ notDone: null, inputsDone: inputs.length + 1, effects: effects.length });
    expect(reached).to.deep.equal(machine.inspect());
    expect(reached?.lastExecuted).to.equal(10);
    expect(reached?.lowWaterMark, "there were checkpoints").to.equal(8);
  });

  it("summarizes each run separately", async () => {
    const other = folders.make();
    await recordRun(other, [request(1), request(2)]);
    await recordRun(other, [request(1)]);
    const begun: number[] = [];
    const parts = partsIn(other);
    const onLife = (life: number) => void begun.push(life);
    const { lives, unreadable } = replayOf(parts, { ports: replicaPorts, service: kv, onLife });
    const times = parts.flatMap((part) => (part.kind === "input" ? part.recorded.at : []));
    expect([begun, unreadable]).to.deep.equal([[0, 1], 0]);
    expect(lives[0]).to.deep.include({ life: 0, inputs: 3, inputsDone: 3, until: times[2], notDone: null });
    expect(lives[1]).to.deep.include({ life: 1, inputs: 2, inputsDone: 2, until: times[4], notDone: null });
    expect(lives.map(({ reached }) => reached?.lastExecuted)).to.deep.equal([2, 1]);
  });

  it("counts the views that the replica has entered", () => {
    const entered = { kind: "view-entered", view: 1, primary: 0 } as Effect<MessageBase>;
    const marks = [{ code: 12, sum: checksum(entered) }];
    const input = { kind: "input", life: 0, number: 1, recorded: { at: 1, input: { kind: "start" }, marks } } as const;
    const enters = changed(() => [entered]);
    const [life] = reportOf([...partsIn(folder).slice(0, 1), input], enters).lives;
    expect(life).to.deep.include({ viewsEntered: 1, statesInstalled: 0, effects: 1, notDone: null });
  });

  for (const base of ["beginning-gone", "base-too-large", "damaged"] as const)
    it(`explains why a run cannot be replayed: ${base}`, () => {
      const parts = partsIn(folder).map((part) =>
        part.kind === "life" ? { ...part, base, header: { ...part.header, inputsBefore: 9 } } : part,
      );
      const [life] = reportOf(parts).lives;
      expect(life).to.deep.include({ inputsGone: 9, inputs: inputs.length + 1, inputsDone: 0, reached: null });
      expect(life?.notDone).to.deep.equal({ kind: base, detail: null });
    });

  it("treats a run as damaged if the machine refuses its settings", () => {
    const replica = () => {
      throw new RangeError("clients must be at least 0");
    };
    const { notDone } = replayed(folder, () => ({ ...PBFT, replica }));
    expect(notDone).to.deep.equal({ kind: "damaged", detail: "clients must be at least 0" });
  });

  it("treats a run as damaged if it contains more than one incomplete record", () => {
    const torn = { kind: "torn", life: 0, bytes: 7 } as const;
    expect(reportOf([...partsIn(folder), torn]).lives[0]).to.deep.include({ notDone: null, tornBytes: 7 });
    expect(reportOf([...partsIn(folder), torn, torn]).lives[0]?.notDone?.kind).to.equal("damaged");
  });

  it("counts unreadable files", () => {
    expect(reportOf([{ kind: "unreadable" }])).to.deep.equal({ lives: [], unreadable: 1 });
  });

  it("uses the protocol named in the recording", () => {
    expect(replayed(folder, protocolNamed).notDone).to.equal(null);
    const unknown = replayed(folder, () => {
      throw new RangeError("there is no such protocol");
    });
    expect(unknown).to.deep.include({ notDone: { kind: "unknown-protocol", detail: null }, inputsDone: 0 });
  });

  for (const [title, change, recorded, now] of [
    ["does not write a record", (effects) => effects.filter(({ kind }) => kind !== "persist"), "persist", "broadcast"],
    ["adds an effect", (effects) => [...effects, { kind: "cancel-timer", timer: "x" } as const], null, "cancel-timer"],
    [
      "starts a timer with a different delay",
      (effects) => effects.map((effect) => (effect.kind === "start-timer" ? { ...effect, delayMs: effect.delayMs + 1 } : effect)),
      "start-timer",
      "start-timer",
    ],
    [
      "executes a batch with a different digest",
      (effects) => effects.map((effect) => (effect.kind === "executed" ? { ...effect, digest: "00" as never } : effect)),
      "executed",
      "executed",
    ],
    [
      "creates a different signature",
      (effects) =>
        effects.map((effect) =>
          effect.kind === "broadcast" ? { ...effect, signed: { ...effect.signed, signature: new Uint8Array(64) } } : effect,
        ),
      "broadcast",
      "broadcast",
    ],
  ] as readonly (readonly [string, Parameters<typeof changed>[0], string | null, string | null])[])
    it(`detects a protocol core that ${title}`, () => {
      const { lastDone, ...life } = replayed(folder, () => changed(change));
      expect(lastDone?.divergence).to.deep.include({ recorded, now, thrown: null });
      expect(life).to.deep.include({ notDone: { kind: "diverged", detail: null }, reached: null });
      // The rest is skipped, because it would run on a different machine state.
      expect(life).to.deep.include({ inputs: inputs.length + 1, inputsDone: lastDone?.number });
      // The effects before the first difference count as matching.
      const earlier = reportOf(partsIn(folder).slice(0, lastDone?.number)).lives[0]?.effects ?? 0;
      expect(life.effects).to.equal(earlier + (lastDone?.divergence?.index ?? 0));
    });

  it("reports a violated invariant", () => {
    const throws = changed((effects, input) => {
      if (input.kind === "timer-fired") throw new InvariantError("a slot without a batch");
      return effects;
    });
    expect(replayed(folder, () => throws).lastDone?.divergence?.thrown).to.include("a slot without a batch");
  });

  it("reports an unexpected exception", () => {
    const throws = changed(() => {
      throw new TypeError("nothing there");
    });
    expect(replayed(folder, () => throws).lastDone?.divergence?.thrown).to.equal("nothing there");
  });

  it("reports the kinds of recorded effects", () => {
    const { recorded, effects = [] } = replayed(folder).lastDone ?? {};
    expect(recorded).to.include("executed");
    expect(recorded).to.deep.equal(effects.map(({ kind }) => kind));
  });

  it("repeats everything before an incomplete write at the end of the recording", async () => {
    const other = folders.make();
    await recordRun(other, [request(1), request(2)]);
    const file = join(other, "000000.rec");
    let before = 4;
    for (let { length } = readFileSync(file); length > 0; length--) {
      truncateSync(file, length);
      const { inputsDone = 0, notDone } = replayed(other);
      expect(notDone?.kind, `${length} bytes`).to.not.equal("diverged");
      expect(inputsDone).to.be.at.most(before);
      before = inputsDone;
    }
    expect(before).to.equal(0);
  });

  it("stops at an input that cannot be decoded", async () => {
    const other = folders.make();
    const strange = request(2);
    if (strange.kind !== "message") throw new Error("a request is a message");
    const [first, last] = [request(1), request(3)];
    await recordRun(other, [first, { ...strange, signed: { ...strange.signed, payload: new Uint8Array([0xff]) } }, last]);
    const life = replayed(other);
    expect(life).to.deep.include({ inputs: 4, inputsDone: 2, reached: null });
    expect(life.notDone?.kind).to.equal("damaged");
    expect(life.notDone?.detail).to.match(/^payload-/);
  });
});
