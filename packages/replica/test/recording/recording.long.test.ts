import { appendFileSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Input, type MessageBase, type SeqNum, sameEntries, treeOf } from "@bft/core";
import { expect } from "chai";
import { readRecording, recordedMessages } from "../../src/recording/recording.ts";
import { Folders } from "../support/folders.ts";
import { CLUSTER, config, read, recordRun, request } from "./support.ts";

const timer: Input<MessageBase> = { kind: "timer-fired", timer: "status" };
const small = { segmentBytesMax: 4_096, totalBytesMax: 16_384, segmentsMax: 256 };

function requests(from: number, to: number): Input<MessageBase>[] {
  return Array.from({ length: to - from + 1 }, (_, index) => request(from + index));
}

describe("a recording", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("contains every input, exactly as the replica received it", async () => {
    const folder = folders.make();
    const inputs = [request(1), timer, request(2)];
    const { effects } = await recordRun(folder, inputs);
    const { lives, inputs: taken, numbers, tornBytes } = read(folder);
    expect(lives).to.have.lengthOf(1);
    expect(lives[0]?.base).to.deep.equal({ config, saved: { state: null, records: [], lost: false, powerFailed: false } });
    expect(numbers).to.deep.equal(["0:1", "0:2", "0:3", "0:4"]);
    expect(tornBytes).to.equal(0);
    expect(taken.map(({ input }) => input.kind)).to.deep.equal(["start", "message", "timer-fired", "message"]);
    expect(taken.reduce((sum, { marks }) => sum + marks.length, 0)).to.equal(effects.length);
    const [first] = [...recordedMessages({ folder, clusterId: CLUSTER, replica: 0 })];
    const [sent] = inputs;
    if (sent?.kind !== "message") throw new Error("a request is a message");
    expect(first?.payload).to.deep.equal(Buffer.from(sent.signed.payload));
    expect(first?.signature).to.deep.equal(Buffer.from(sent.signed.signature));
    expect([first?.signer, first?.via]).to.deep.equal([sent.via, sent.via]);
    expect(taken.every(({ at }, index) => at >= (taken[index - 1]?.at ?? 0))).to.equal(true);
  });

  it("begins each run with the state that the replica read from disk", async () => {
    const folder = folders.make();
    await recordRun(folder, [request(1)]);
    const entries = Array.from({ length: 2_500 }, (_, key) => [`s/key-${String(key).padStart(5, "0")}`, `value ${key}`] as const);
    const saved = { state: { seq: 0 as SeqNum, root: treeOf(entries) }, records: [], lost: false };
    await recordRun(folder, [request(9)], { saved });
    const { lives, numbers } = read(folder);
    expect(lives.map(({ life }) => life)).to.deep.equal([0, 1]);
    expect(numbers).to.deep.equal(["0:1", "0:2", "1:1", "1:2"]);
    const { base } = lives[1] ?? {};
    const state = typeof base === "object" ? base.saved.state : null;
    expect(state?.seq).to.equal(0);
    expect(sameEntries(saved.state.root, state?.root ?? null)).to.equal(true);
  });

  it("can be read up to an incomplete write at its end", async () => {
    const folder = folders.make();
    await recordRun(folder, [request(1), timer]);
    const file = join(folder, "000000.rec");
    const whole = readFileSync(file);
    let most = 3;
    for (let length = whole.length - 1; length >= 0; length--) {
      truncateSync(file, length);
      const { inputs } = read(folder);
      expect(inputs.length, `${length} bytes`).to.be.at.most(most);
      most = inputs.length;
    }
    expect(most).to.equal(0);
    writeFileSync(file, whole);
    appendFileSync(file, Buffer.from([0, 0, 0, 9, 1, 2, 3]));
    expect(read(folder)).to.deep.include({ tornBytes: 7, numbers: ["0:1", "0:2", "0:3"] });
  });

  it("keeps its later runs if an earlier run is damaged", async () => {
    const folder = folders.make();
    await recordRun(folder, [request(1), timer]);
    await recordRun(folder, [timer]);
    const file = join(folder, "000000.rec");
    const whole = readFileSync(file);
    for (let at = 0; at < whole.length; at += 3) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] ?? 0) ^ 0xff;
      writeFileSync(file, damaged);
      const { numbers } = read(folder);
      expect(numbers.slice(-2), `byte ${at}`).to.deep.equal(["1:1", "1:2"]);
      expect(numbers.filter((each) => each.startsWith("0:")).length).to.be.below(3);
    }
  });

  it("does not renumber its inputs when old segments are deleted", async () => {
    const folder = folders.make();
    await recordRun(folder, requests(1, 300), { bounds: small });
    const { lives, numbers } = read(folder);
    const bytes = readdirSync(folder).reduce((sum, name) => sum + readFileSync(join(folder, name)).length, 0);
    expect(bytes).to.be.at.most(small.totalBytesMax);
    expect(lives.map(({ base }) => base)).to.deep.equal(["beginning-gone"]);
    expect(numbers.at(-1)).to.equal("0:301");
    const first = Number(numbers[0]?.slice(2));
    expect(first).to.be.above(1);
    expect(numbers).to.have.lengthOf(301 - first + 1);
  });

  it("omits an initial state that would leave too little room for inputs", async () => {
    const folder = folders.make();
    const entries = Array.from({ length: 1_000 }, (_, key) => [`s/key-${String(key).padStart(5, "0")}`, "v".repeat(20)] as const);
    const saved = { state: { seq: 0 as SeqNum, root: treeOf(entries) }, records: [], lost: false };
    await recordRun(folder, [timer], { bounds: small, saved });
    const { lives, numbers } = read(folder);
    expect(lives.map(({ base }) => base)).to.deep.equal(["base-too-large"]);
    expect(numbers).to.deep.equal(["0:1", "0:2"]);
    const long = folders.make();
    await recordRun(long, requests(1, 300), { bounds: small, saved });
    expect(read(long).numbers[0], "the first input that was kept").to.not.equal("0:1");
    expect(read(long).lives.map(({ base }) => base)).to.deep.equal(["base-too-large"]);
  });

  it("can contain an initial state that is larger than the write buffer", async () => {
    const folder = folders.make();
    const value = "v".repeat(100_000);
    const entries = Array.from({ length: 200 }, (_, key) => [`s/key-${String(key).padStart(5, "0")}`, value] as const);
    await recordRun(folder, [timer], { saved: { state: { seq: 0 as SeqNum, root: treeOf(entries) }, records: [], lost: false } });
    const { lives, numbers } = read(folder);
    expect(lives.map(({ base }) => typeof base)).to.deep.equal(["object"]);
    expect(numbers).to.deep.equal(["0:1", "0:2"]);
  });

  it("stays readable if one of its files is not a segment", async () => {
    const folder = folders.make();
    await recordRun(folder, [timer]);
    writeFileSync(join(folder, "000001.rec"), "");
    writeFileSync(join(folder, "000002.rec"), "nothing of ours");
    const unreadable = [...readRecording({ folder, clusterId: CLUSTER, replica: 0 })].filter(({ kind }) => kind === "unreadable");
    expect(unreadable).to.deep.equal([{ kind: "unreadable" }]);
    expect(read(folder).numbers).to.deep.equal(["0:1", "0:2"]);
  });

  it("is ignored if it belongs to another cluster or replica", async () => {
    const folder = folders.make();
    await recordRun(folder, [timer]);
    for (const other of [{ clusterId: "other" }, { replica: 1 }])
      expect([...recordedMessages({ folder, clusterId: CLUSTER, replica: 0, ...other })]).to.deep.equal([]);
  });

  it("can fail without stopping the replica", async () => {
    const folder = folders.make();
    writeFileSync(join(folder, "file"), "");
    const reasons: unknown[] = [];
    const { effects } = await recordRun(join(folder, "file"), [request(1)], { onStopped: (error) => void reasons.push(error) });
    expect(reasons).to.have.lengthOf(1);
    expect(effects.some(({ kind }) => kind === "executed")).to.equal(true);
  });
});
