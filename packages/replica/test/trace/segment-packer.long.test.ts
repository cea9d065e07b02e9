import { mkdirSync, readdirSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Entry, treeOf } from "@bft/core";
import { expect } from "chai";
import { writeState } from "../../src/disk/state-file.ts";
import { UNJUDGED } from "../../src/trace/format.ts";
import { pack, textOf } from "../../src/trace/packing.ts";
import { keptState, packSegments } from "../../src/trace/segment-packer.ts";
import { type TraceWindow, traceSegments } from "../../src/trace/segments.ts";
import { TraceReader } from "../../src/trace/trace-reader.ts";
import { Folders } from "../support/folders.ts";
import { CLUSTER, executed, inShort, started, writerIn } from "./support.ts";

const BOUNDS = { segmentBytesMax: 1500, totalBytesMax: 1 << 20, segmentsMax: 64 };
const UNPACKED_BYTES_MAX = 3200;
const SEQS = Array.from({ length: 30 }, (_, i) => i + 1);

describe("the old segments of a trace", () => {
  const folders = new Folders();
  after(() => folders.remove());

  /** Writes segments that each contain a few executions and timers, and packs all but the last two or three. */
  async function packed(): Promise<string> {
    const folder = join(folders.make(), "trace");
    const writer = writerIn(folder, { bounds: BOUNDS });
    writer.add(started());
    for (const seq of SEQS) {
      writer.add({ kind: "timer-fired", replica: 1, timer: "checkpoint" });
      writer.add(executed(seq));
    }
    await writer.close();
    await packSegments(folder, undefined, UNPACKED_BYTES_MAX);
    return folder;
  }

  function read(folder: string, window: TraceWindow) {
    const options = { folder, clusterId: CLUSTER, replica: 1, boot: "boot-1", until: Number.POSITIVE_INFINITY };
    const reader = new TraceReader(options, window);
    return { events: inShort([...reader.events()]), summary: reader.summary };
  }

  it("are packed, and rules still see all that they are about", async () => {
    const folder = await packed();
    const names = readdirSync(folder).sort();
    expect(names.slice(0, 2)).to.deep.equal(["000000.jsonl.gz", "000001.jsonl.gz"]);
    expect(names.filter((name) => name.endsWith(".jsonl"))).to.have.lengthOf.within(2, 3);
    const { events, summary } = read(folder, { kind: "judged", from: Number.NEGATIVE_INFINITY });
    expect(events).to.deep.equal(["started 0", ...SEQS.map((seq) => `executed ${seq}`)]);
    expect(summary).to.deep.include({ fromTheBeginning: true, damage: null, lastExecuted: 30 });
  });

  it("keep lines of any length", async () => {
    const path = join(folders.make(), "000000.jsonl");
    const lines = Array.from(
      { length: 40 },
      (_, i) => `{"at":${i},"kind":"executed","text":"${String(i).repeat(20_000 * (i % 9))}"}\n`,
    );
    const took = '{"at":1.5,"kind":"took"}\n';
    writeFileSync(path, `${lines.join(took.repeat(500))}an unfinished line`);
    await pack(path, UNJUDGED);
    expect(textOf(path)).to.equal(lines.join(""));
  });

  it("are invisible to others, which would miss the messages that replicas received", async () => {
    const { events, summary } = read(await packed(), { kind: "all" });
    expect(events).to.include.members(["timer-fired", "executed 30"]).and.not.include("executed 10");
    expect(summary.fromTheBeginning).to.equal(false);
  });

  it("can be left out up to a certain time", async () => {
    const folder = await packed();
    const from = traceSegments(folder, true)[3]?.beginsAt ?? 0;
    const { events, summary } = read(folder, { kind: "judged", from });
    expect(events[0]).to.match(/^started \d+$/);
    expect(events).to.include("executed 30").and.not.include("executed 1");
    expect(summary).to.deep.include({ fromTheBeginning: false, since: from });
  });

  it("count once if a process was killed between packing a segment and deleting the original", async () => {
    const folder = await packed();
    writeFileSync(join(folder, "000000.jsonl"), "");
    expect(read(folder, { kind: "judged", from: Number.NEGATIVE_INFINITY }).events).to.have.length(31);
  });

  it("do not stop the reader if they are damaged, but are reported", async () => {
    const folder = await packed();
    const damaged = join(folder, "000001.jsonl.gz");
    truncateSync(damaged, statSync(damaged).size - 10);
    const { summary } = read(folder, { kind: "judged", from: Number.NEGATIVE_INFINITY });
    expect(summary.damage).to.match(/^000001\.jsonl\.gz cannot be read/);
  });

  it("come with a state of the replica, from which later answers can be judged", async () => {
    const folder = join(folders.make(), "trace");
    mkdirSync(folder);
    const entries: Entry[] = [["s/x", "1"]];
    const saved = join(folder, "..", "state");
    await writeState(saved, { seq: 128, root: treeOf(entries) });
    const writer = writerIn(folder, { bounds: BOUNDS });
    for (const seq of SEQS) writer.add(executed(seq));
    await writer.close();
    await writeState(saved, { seq: 256, root: null });
    expect(keptState(folder, 100)?.seq).to.equal(128);
    expect(keptState(folder, 128)?.seq).to.equal(128);
    expect(keptState(folder, 129)).to.equal(null);
  });
});
