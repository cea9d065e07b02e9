import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Folders } from "../support/folders.ts";
import { executed, inShort, readAll, started, textIn, writerIn } from "./support.ts";

/** Enough for about ten events per segment, and for three segments. */
const SMALL = { segmentBytesMax: 2_000, totalBytesMax: 6_000, segmentsMax: 100 };

describe("the trace writer", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("writes events in chronological order", async () => {
    const folder = folders.make();
    const writer = writerIn(folder);
    writer.add(started());
    for (let seq = 1; seq <= 5; seq++) writer.add(executed(seq));
    await writer.close();
    const { events, summary } = readAll(folder);
    expect(inShort(events)).to.deep.equal(["started 0", ...[1, 2, 3, 4, 5].map((seq) => `executed ${seq}`)]);
    const times = events.map(({ at }) => at);
    expect(times).to.deep.equal(times.toSorted((a, b) => a - b));
    expect(summary).to.deep.include({ events: 6, fromTheBeginning: true, lastExecuted: 5, lied: false, damage: null });
  });

  it("delays an event until the replica's earlier records are durable", async () => {
    const folder = folders.make();
    const writer = writerIn(folder);
    writer.add(started());
    writer.recordsSeen += 1;
    writer.add(executed(1));
    writer.recordsSeen += 1;
    writer.add(executed(2));
    await writer.flush();
    expect(inShort(readAll(folder).events)).to.deep.equal(["started 0"]);
    writer.recordsDurable += 1;
    await writer.flush();
    expect(inShort(readAll(folder).events)).to.deep.equal(["started 0", "executed 1"]);
    await writer.close();
    expect(inShort(readAll(folder).events)).to.deep.equal(["started 0", "executed 1"]);
  });

  it("writes the events of `addLater` in order, once all earlier records of the log are on disk", async () => {
    const folder = folders.make();
    const writer = writerIn(folder);
    writer.addLater(0, () => started());
    writer.add(executed(1));
    writer.addLater(0, () => executed(2));
    writer.addLater(0, () => null);
    writer.recordsSeen += 1;
    writer.addLater(0, () => executed(3));
    await writer.flush();
    expect(inShort(readAll(folder).events)).to.deep.equal(["started 0", "executed 1", "executed 2"]);
    writer.recordsDurable += 1;
    await writer.close();
    expect(inShort(readAll(folder).events)).to.deep.equal(["started 0", "executed 1", "executed 2", "executed 3"]);
  });

  it("deletes the oldest segments to stay within the size limit", async () => {
    const folder = folders.make();
    const writer = writerIn(folder, { bounds: SMALL });
    writer.add(started());
    for (let seq = 1; seq <= 100; seq++) {
      writer.add(executed(seq));
      await writer.flush();
      const sizes = readdirSync(folder).map((name) => statSync(join(folder, name)).size);
      expect(Math.max(...sizes)).to.be.at.most(SMALL.segmentBytesMax);
      expect(sizes.reduce((sum, size) => sum + size, 0)).to.be.at.most(SMALL.totalBytesMax);
    }
    await writer.close();
    const { events, summary } = readAll(folder);
    const first = summary.firstSeq ?? 0;
    expect(first, "some were deleted").to.be.greaterThan(50);
    expect(inShort(events).slice(0, 2)).to.deep.equal([`started ${first - 1}`, `executed ${first}`]);
    expect(summary).to.deep.include({ fromTheBeginning: false, lastExecuted: 100, damage: null });
    expect(events, "no other start in between").to.have.length(100 - first + 2);
  });

  it("limits the number of segments if the replica keeps restarting", async () => {
    const folder = folders.make();
    for (let i = 0; i < 9; i++) {
      const writer = writerIn(folder, { bounds: { ...SMALL, totalBytesMax: 1 << 20, segmentsMax: 4 } });
      writer.add(started());
      await writer.close();
    }
    expect(readdirSync(folder)).to.deep.equal(["000005.jsonl", "000006.jsonl", "000007.jsonl", "000008.jsonl"]);
  });

  it("deletes old segments without losing the fact that the replica has lied", async () => {
    const folder = folders.make();
    const liar = writerIn(folder, { bounds: SMALL });
    liar.add({ kind: "behaves", replica: 1, behaviour: "silent" });
    await liar.close();
    const later = writerIn(folder, { bounds: SMALL });
    later.add(started());
    for (let seq = 1; seq <= 100; seq++) later.add(executed(seq));
    await later.close();
    expect(textIn(folder)).to.not.match(/"behaves"/);
    expect(readAll(folder).summary.lied).to.equal(true);
  });

  it("does not count a return to honest behaviour as a lie", async () => {
    const folder = folders.make();
    const writer = writerIn(folder);
    writer.add({ kind: "behaves", replica: 1, behaviour: null });
    await writer.close();
    expect(readAll(folder).summary.lied).to.equal(false);
  });

  it("reports a write error only once", async () => {
    const folder = join(folders.make(), "file");
    writeFileSync(folder, "");
    const errors: unknown[] = [];
    const writer = writerIn(folder, { onStopped: (error) => errors.push(error) });
    writer.add(started());
    await writer.flush();
    writer.add(executed(1));
    await writer.close();
    expect(errors).to.have.length(1);
    expect(errors[0]).to.match(/EEXIST|ENOTDIR/);
  });

  it("stops if the disk is too slow", () => {
    const errors: unknown[] = [];
    const writer = writerIn(folders.make(), { onStopped: (error) => errors.push(error) });
    // No record becomes durable, so no event can be written.
    writer.recordsSeen += 1;
    const broke = { kind: "broke", replica: 1, error: "x".repeat(1 << 20) } as const;
    for (let i = 0; i < 60; i++) writer.add(broke);
    expect(errors).to.have.length(1);
    expect(errors[0]).to.match(/the disk is too slow: \d+ bytes/);
  });
});
