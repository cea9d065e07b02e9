import { randomBytes, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { bootId } from "../../src/disk/host-clock.ts";
import { makesRoom } from "../../src/disk/ring.ts";
import { lineOf, TRACE_VERSION } from "../../src/trace/format.ts";
import { dateAsLatest, pack, packParts, removeUnfinished } from "../../src/trace/packing.ts";
import { keepState } from "../../src/trace/segment-packer.ts";
import { Folders } from "../support/folders.ts";
import { CLUSTER } from "./support.ts";

const folders = new Folders();

/** Writes a file as if the wall clock were this many hours ahead. */
function written(path: string, text = "x", hoursAhead = 0): string {
  writeFileSync(path, text);
  const seconds = Date.now() / 1000 + 3600 * hoursAhead;
  if (hoursAhead !== 0) utimesSync(path, seconds, seconds);
  return path;
}

function writtenPart(folder: string, client: number, text: string, hoursAhead = 0): string {
  const header = lineOf({ version: TRACE_VERSION, clusterId: CLUSTER, boot: bootId(), client, part: 0 });
  return written(join(folder, `client-${client}.0.jsonl`), `${header}${text}\n`, hoursAhead);
}

describe("the deletion of old records", () => {
  after(() => folders.remove());

  it("keeps the packed parts while other clients begin parts that are not packed yet", async () => {
    const folder = folders.make();
    const bytesMax = 100_000;
    writtenPart(folder, 0, "v".repeat(bytesMax));
    const packing = packParts(folder, bytesMax);
    // Wait until the packer has listed the parts, and works on the first one.
    while (readdirSync(folder).length === 1 && existsSync(join(folder, "client-0.0.jsonl"))) await new Promise(setImmediate);
    writtenPart(folder, 1, "v".repeat(2 * bytesMax));
    await packing;
    await packParts(folder, bytesMax);
    expect(readdirSync(folder).sort()).to.deep.equal(["client-0.0.jsonl.gz", "client-1.0.jsonl.gz"]);
  });

  it("keeps a link that is named like a part, even if its target is missing", async () => {
    const folder = folders.make();
    symlinkSync(join(folder, "unmounted"), join(folder, "client-9.0.jsonl.gz"));
    writtenPart(folder, 0, randomBytes(5_000).toString("hex"), 1);
    await packParts(folder, 100);
    expect(readdirSync(folder)).to.deep.equal(["client-9.0.jsonl.gz"]);
  });

  it("begins with the oldest part of the histories, although the wall clock was set back since", async () => {
    const folder = folders.make();
    const noise = () => randomBytes(10_000).toString("base64");
    await pack(writtenPart(folder, 0, noise(), 1));
    dateAsLatest(writtenPart(folder, 1, noise()), written(join(folder, "client-1.jsonl")));
    await packParts(folder, 15_000);
    expect(readdirSync(folder).sort()).to.deep.equal(["client-1.0.jsonl.gz", "client-1.jsonl"]);
  });

  it("begins with the lowest segment on a full disk, although the wall clock was set back since", () => {
    const folder = folders.make();
    const trace = join(folder, "trace");
    mkdirSync(trace);
    for (const [number, hoursAhead] of [1, 0, 0].entries()) written(join(trace, `00000${number}.jsonl`), "x", hoursAhead);
    makesRoom(folder, Object.assign(new Error("full"), { code: "ENOSPC" }));
    expect(readdirSync(trace).sort()).to.deep.equal(["000001.jsonl", "000002.jsonl"]);
  });

  it("removes an unfinished file only when its original is gone, whatever its age", async () => {
    const folder = folders.make();
    written(join(folder, "000001.jsonl"));
    const needed = written(join(folder, `000001.jsonl.${randomUUID()}.new`), "x", -1);
    const abandoned = written(join(folder, `000000.jsonl.${randomUUID()}.new`), "x", 1);
    await removeUnfinished(folder);
    expect([needed, abandoned].map(existsSync)).to.deep.equal([true, false]);
  });

  it("goes on keeping states after the wall clock was set back", () => {
    const folder = folders.make();
    written(join(folder, "state-0"), "x", 1);
    for (const name of ["saved", "saved-just-after"]) keepState(folder, written(join(folder, name)));
    expect(readdirSync(folder).filter((name) => name.startsWith("state-"))).to.have.members(["state-0", "state-1"]);
  });
});
