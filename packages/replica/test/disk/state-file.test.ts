import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { leavesOf, MerkleStore, rootDigest, type Snapshot, sameEntries, treeOf } from "@bft/core";
import { sha256 } from "@bft/net";
import { expect } from "chai";
import { encodeGroup } from "../../src/disk/group-file.ts";
import { readOwnState, readState, writeState } from "../../src/disk/state-file.ts";
import { Folders } from "../support/folders.ts";

const digests = (root: Snapshot) => [...leavesOf(root)].map(({ digest }) => digest);

describe("the file of a state", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("is read in pieces, and only its own replica trusts the digests in it", async () => {
    const path = join(folders.make(), "state");
    const root = treeOf(Array.from({ length: 3000 }, (_, i) => [`s/${i}`, `${i} é`.padEnd(i === 7 ? 60_000 : 1000)]));
    const digest = rootDigest(root, sha256);
    expect(await writeState(path, { seq: 7, root })).to.be.greaterThan(2 << 20);
    const own = readOwnState(path);
    expect(own?.seq).to.equal(7);
    expect(digests(own?.root ?? null)).to.deep.equal(digests(root));
    expect(rootDigest(own?.root ?? null, sha256)).to.equal(digest);
    const foreign = readState(path)?.root ?? null;
    expect(new Set(digests(foreign))).to.deep.equal(new Set([null]));
    expect(sameEntries(foreign, root)).to.equal(true);
  });

  it("is read entry by entry only when somebody needs them, and can be saved again before that", async () => {
    const folder = folders.make();
    const root = treeOf(Array.from({ length: 5000 }, (_, i) => [`s/${(i * 7919) % 5000}`, `${i}`]));
    const digest = rootDigest(root, sha256);
    await writeState(join(folder, "1"), { seq: 7, root });
    const own = readOwnState(join(folder, "1"))?.root ?? null;
    const store = new MerkleStore(own);
    store.put("s/17", "new");
    await writeState(join(folder, "2"), { seq: 8, root: own });
    const unread = [...leavesOf(own)].filter(({ encoded }) => encoded);
    expect(unread).to.have.lengthOf([...leavesOf(own)].length - 1);
    expect(sameEntries(own, root)).to.equal(true);
    expect(rootDigest(readState(join(folder, "2"))?.root ?? null, sha256)).to.equal(digest);
    store.put("s/17", new MerkleStore(root).get("s/17") ?? "");
    expect(store.digest(sha256)).to.equal(digest);
  });

  it("can also be read in the format of earlier releases", () => {
    const path = join(folders.make(), "state");
    const entries = Array.from({ length: 100 }, (_, i) => [`s/${i + 100}`, `${i}`] as const);
    const records = [entries.slice(0, 60).flat(), entries.slice(60).flat(), { seq: 7, entries: 100 }];
    writeFileSync(path, Buffer.concat(records.map((record) => encodeGroup([Buffer.from(JSON.stringify(record))], 0))));
    for (const state of [readOwnState(path), readState(path)]) {
      expect(state?.seq).to.equal(7);
      expect(sameEntries(state?.root ?? null, treeOf(entries))).to.equal(true);
    }
  });

  it("is read without digests if it was written without them", async () => {
    const path = join(folders.make(), "state");
    const root = treeOf(Array.from({ length: 100 }, (_, i) => [`s/${i}`, ""]));
    await writeState(path, { seq: 7, root });
    expect(new Set(digests(readOwnState(path)?.root ?? null))).to.deep.equal(new Set([null]));
  });
});
