import { readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { type Effect, type Input, InvariantError, type Machine, type MessageBase, type Protocol } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { readRecording } from "../../src/recording/recording-reader.js";
import { type ReplayEvent, replayOf } from "../../src/recording/replay.js";
import { Folders } from "../support/folders.js";
import { CLUSTER, kv, PBFT, recordRun, replicaPorts, request } from "./support.js";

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

function replayed(folder: string, protocolOf: (name: string) => Protocol = () => PBFT) {
  const recording = readRecording({ folder, clusterId: CLUSTER, replica: 0 });
  const replay = replayOf(recording, { ports: replicaPorts, service: kv, protocolOf });
  const events: ReplayEvent[] = [...replay.events()];
  const done = events.flatMap((event) => (event.kind === "input" ? [event] : []));
  return { events, done, divergences: done.flatMap(({ divergence }) => divergence ?? []), status: replay.status() };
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
    const { done, divergences, status } = replayed(other);
    expect(divergences).to.deep.equal([]);
    expect(done.flatMap((event) => event.effects)).to.have.lengthOf(effects.length);
    expect(status).to.deep.equal(machine.inspect());
    expect(status?.lastExecuted).to.equal(10);
    expect(status?.lowWaterMark, "there were checkpoints").to.equal(8);
  });

  it("uses the protocol named in the recording", () => {
    expect(replayed(folder, protocolNamed).divergences).to.deep.equal([]);
    const unknown = replayed(folder, () => {
      throw new RangeError("there is no such protocol");
    });
    expect(unknown.events[0]).to.deep.include({ kind: "life", notDone: { kind: "unknown-protocol", detail: null } });
    expect(unknown.done).to.deep.equal([]);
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
      const { divergences, done, events } = replayed(folder, () => changed(change));
      expect(divergences).to.have.lengthOf(1);
      expect(divergences[0]).to.deep.include({ recorded, now, thrown: null });
      // The rest is skipped, because it would run on a different machine state.
      expect(done.length + events.filter(({ kind }) => kind === "skipped").length).to.equal(inputs.length + 1);
      expect(done.at(-1)?.divergence).to.not.equal(null);
    });

  it("reports a violated invariant", () => {
    const throws = changed((effects, input) => {
      if (input.kind === "timer-fired") throw new InvariantError("a slot without a batch");
      return effects;
    });
    const { divergences } = replayed(folder, () => throws);
    expect(divergences[0]?.thrown).to.include("a slot without a batch");
  });

  it("reports an unexpected exception", () => {
    const throws = changed(() => {
      throw new TypeError("nothing there");
    });
    expect(replayed(folder, () => throws).divergences.map(({ thrown }) => thrown)).to.deep.equal(["nothing there"]);
  });

  it("reports the kinds of recorded effects and the final status", () => {
    const { events, done, status } = replayed(folder);
    for (const { recorded, effects } of done) expect(recorded).to.deep.equal(effects.map(({ kind }) => kind));
    expect(events.at(-1)).to.deep.equal({ kind: "ended", life: 0, status });
  });

  it("repeats everything before an incomplete write at the end of the recording", async () => {
    const other = folders.make();
    await recordRun(other, [request(1), request(2)]);
    const file = join(other, "000000.rec");
    let before = 4;
    for (let { length } = readFileSync(file); length > 0; length--) {
      truncateSync(file, length);
      const { done, divergences } = replayed(other);
      expect(divergences, `${length} bytes`).to.deep.equal([]);
      expect(done.length).to.be.at.most(before);
      before = done.length;
    }
    expect(before).to.equal(0);
  });

  it("stops at an input that cannot be decoded", async () => {
    const other = folders.make();
    const strange = request(2);
    if (strange.kind !== "message") throw new Error("a request is a message");
    const [first, last] = [request(1), request(3)];
    await recordRun(other, [first, { ...strange, signed: { ...strange.signed, payload: new Uint8Array([0xff]) } }, last]);
    const { done, events } = replayed(other);
    expect(done.map(({ number }) => number)).to.deep.equal([1, 2]);
    const skipped = events.flatMap((event) => (event.kind === "skipped" ? [event] : []));
    expect(skipped.map(({ number }) => number)).to.deep.equal([3, 4]);
    expect(skipped[0]?.because).to.match(/^payload-/);
    expect(skipped[1]?.because).to.equal(null);
  });
});
