import { appendFileSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Folders } from "../support/folders.ts";
import { executed, inShort, readAll, started, writerIn } from "./support.ts";

/** Writes the trace of one process: its start, and then the executions from `from` to `to`. */
async function process(folder: string, from: number, to: number, boot = "boot-1"): Promise<void> {
  const writer = writerIn(folder, { boot });
  writer.add(started(from - 1));
  for (let seq = from; seq <= to; seq++) writer.add(executed(seq));
  await writer.close();
}

describe("the trace reader", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("skips the unfinished line of a killed process", async () => {
    const folder = folders.make();
    await process(folder, 1, 3);
    const file = join(folder, "000000.jsonl");
    truncateSync(file, readFileSync(file).length - 20);
    await process(folder, 3, 4);
    const { events, summary } = readAll(folder);
    expect(inShort(events)).to.deep.equal([
      "started 0",
      "executed 1",
      "executed 2",
      "crashed",
      "started 2",
      "executed 3",
      "executed 4",
    ]);
    expect(summary).to.deep.include({ damage: null, fromTheBeginning: true });
  });

  it("stops at a line that is not an event, and reports the line number", async () => {
    const folder = folders.make();
    await process(folder, 1, 2);
    appendFileSync(join(folder, "000000.jsonl"), '{"at":1,"kind":"executed","replica":1}\n');
    await process(folder, 3, 4);
    const { events, summary } = readAll(folder);
    expect(inShort(events)).to.deep.equal(["started 0", "executed 1", "executed 2"]);
    expect(summary.damage).to.equal("line 5 of 000000.jsonl cannot be read");
  });

  for (const [title, line] of [
    ["an event of another replica", { at: 1, kind: "crashed", replica: 2 }],
    ["an event without a time", { kind: "crashed", replica: 1 }],
    ["an event of an unknown kind", { at: 1, kind: "rested", replica: 1 }],
    ["an event with a field of the wrong type", { at: 1, kind: "votes-again", replica: 1, seq: "7" }],
    ["a list instead of an event", []],
  ] as const)
    it(`rejects ${title}`, async () => {
      const folder = folders.make();
      await process(folder, 1, 1);
      appendFileSync(join(folder, "000000.jsonl"), `${JSON.stringify(line)}\n`);
      expect(readAll(folder).summary.damage).to.equal("line 4 of 000000.jsonl cannot be read");
    });

  it("omits events after the requested time", async () => {
    const folder = folders.make();
    await process(folder, 1, 3);
    const { events } = readAll(folder);
    const { at } = events[1] ?? { at: 0 };
    expect(inShort(readAll(folder, at).events)).to.include.members(["started 0", "executed 1"]);
    expect(inShort(readAll(folder, (events[0]?.at ?? 0) - 1).events)).to.deep.equal([]);
  });

  it("omits events from before the last reboot", async () => {
    const folder = folders.make();
    await process(folder, 1, 3, "boot-0");
    await process(folder, 4, 5);
    const { events, summary } = readAll(folder);
    expect(inShort(events)).to.deep.equal(["started 3", "executed 4", "executed 5"]);
    expect(summary).to.deep.include({ fromTheBeginning: false, firstSeq: 4 });
  });

  it("reports a gap if one process was not traced", async () => {
    const folder = folders.make();
    const untraced = writerIn(folder, { traced: false });
    untraced.add(started());
    await untraced.close();
    expect(readAll(folder).summary).to.deep.include({ traced: false, fromTheBeginning: false });
    await process(folder, 7, 8);
    expect(readAll(folder).summary).to.deep.include({ traced: false, fromTheBeginning: false, firstSeq: 7 });
  });

  it("ignores segments from another cluster and segments without a header", async () => {
    const folder = folders.make();
    await process(folder, 1, 1);
    const text = readFileSync(join(folder, "000000.jsonl"), "utf8");
    writeFileSync(join(folder, "000001.jsonl"), text.replace("c0c0", "c1c1"));
    writeFileSync(join(folder, "000002.jsonl"), "");
    expect(inShort(readAll(folder).events)).to.deep.equal(["started 0", "executed 1"]);
  });

  it("skips the numbers of dropped messages", async () => {
    const folder = folders.make();
    const writer = writerIn(folder);
    writer.add(started());
    writer.writeLine({ dropped: { old: 1 } });
    writer.add(executed(1));
    await writer.close();
    const { events, summary } = readAll(folder);
    expect(inShort(events)).to.deep.equal(["started 0", "executed 1"]);
    expect(summary.damage).to.equal(null);
  });

  it("treats a missing folder as an empty trace", () => {
    const folder = join(folders.make(), "none");
    expect(readAll(folder).summary).to.deep.include({ events: 0, lastExecuted: 0, damage: null, lied: false });
    mkdirSync(folder);
    expect(readAll(folder).events).to.deep.equal([]);
  });
});
