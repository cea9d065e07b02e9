import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Entry, NEEDED_RELEASE, sameEntries, treeOf } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { DEFAULT_LIMITS, DEFAULT_TIMEOUTS } from "../../src/cluster/config.ts";
import { initialState } from "../../src/cluster/service.ts";
import { readState, writeState } from "../../src/disk/state-file.ts";
import { type Backup, readBackup, restoreBackup, writeBackup } from "../../src/reconfiguration/backup.ts";
import { Folders } from "../support/folders.ts";

const SETTINGS: Backup["settings"] = {
  protocol: "pbft",
  service: "kv",
  module: null,
  faults: 1,
  clients: 40,
  reads: "ordered",
  durability: "fsync",
  trace: "full",
  auth: "signatures",
  crypto: "native",
  timeouts: DEFAULT_TIMEOUTS,
  limits: DEFAULT_LIMITS,
};

function backupWith(entries: readonly Entry[], settings: object = {}): Backup {
  return { settings: { ...SETTINGS, ...settings }, serviceCode: null, protocolCode: null, state: treeOf(entries) };
}

describe("a backup file", () => {
  const folders = new Folders();
  let file: string;

  beforeEach(() => {
    file = join(folders.make(), "a.backup");
  });
  afterEach(() => folders.remove());

  async function whyNotRestored(backup: Backup): Promise<string> {
    await writeBackup(file, backup);
    const dir = join(folders.make(), ".bft");
    try {
      await restoreBackup(readBackup(file), { dir, basePort: null });
    } catch (error) {
      expect(existsSync(dir), "nothing is created").to.equal(false);
      return (error as Error).message;
    }
    return "";
  }

  it("starts a cluster with the same state and settings", async () => {
    const entries = Array.from({ length: 3000 }, (_, i): Entry => [`s/k${String(i).padStart(5, "0")}`, `${i} ä€`]);
    await writeBackup(file, backupWith(entries, { timeouts: { ...DEFAULT_TIMEOUTS, viewChangeMs: 999 } }));
    const dir = join(folders.make(), ".bft");
    const config = await restoreBackup(readBackup(file), { dir, basePort: null });
    expect(config.timeouts.viewChangeMs).to.equal(999);
    expect(config.clients).to.have.length(40);
    expect(sameEntries(initialState(dir, config), treeOf(entries))).to.equal(true);
    writeFileSync(join(dir, "initial-state"), readFileSync(join(dir, "initial-state")).subarray(0, -5));
    expect(() => initialState(dir, config)).to.throw(/initial-state is damaged; .* save their data with: bft backup/);
  });

  it("names the release that it needs, and is refused if that is a later one", async () => {
    await writeBackup(file, backupWith([["s/x", "1"]]));
    const { head: [first, ...code] = [], root = null } = readState(file, 3) ?? {};
    const settings = JSON.parse(String(first));
    expect(settings.needs).to.equal(NEEDED_RELEASE);
    await writeState(file, { head: [Buffer.from(JSON.stringify({ ...settings, needs: "7.0.0" })), ...code], seq: 0, root });
    expect(() => readBackup(file)).to.throw("a.backup needs bft 7.0.0 or later");
  });

  it("is refused in one sentence if any part of it is damaged", async () => {
    await writeBackup(file, backupWith([["s/x", "1"]]));
    const whole = readFileSync(file);
    await fc.assert(
      fc.property(fc.nat(whole.length - 1), fc.integer({ min: 1, max: 255 }), fc.boolean(), (at, change, isCut) => {
        const damaged = Buffer.from(isCut ? whole.subarray(0, at) : whole);
        if (!isCut) damaged[at] = (damaged[at] as number) ^ change;
        writeFileSync(file, damaged);
        expect(() => readBackup(file)).to.throw(/^[^\n]*a\.backup (cannot be restored|is not a backup)[^\n]*$/);
      }),
    );
  });

  it("is refused if no replica could use its content", async () => {
    expect(await whyNotRestored(backupWith([["c/0", "no JSON"]]))).to.match(/contains a state that replicas cannot use$/);
    expect(await whyNotRestored(backupWith([[`s/${"k".repeat(300)}`, "1"]]))).to.match(/state that replicas cannot use$/);
    expect(await whyNotRestored(backupWith([["s/x", "1".repeat(100_000)]]))).to.match(/state that replicas cannot use$/);
    expect(await whyNotRestored(backupWith([], { faults: 1e9 }))).to.match(/^these settings do not work: replicas must be/);
    expect(await whyNotRestored(backupWith([], { protocol: "raft", reads: "fast" }))).to.match(/only PBFT has fast reads/);
    expect(await whyNotRestored(backupWith([], { protocol: "nothing" }))).to.match(/uses the protocol nothing, which is/);
    expect(await whyNotRestored(backupWith([], { protocol: "./mine.js" })), "no code of the user runs").to.match(/which is/);
    expect(await whyNotRestored(backupWith([], { service: "nothing" }))).to.match(/unknown service nothing/);
    await writeState(file, { seq: 1, root: null });
    expect(() => readBackup(file), "the state of a replica").to.throw(/not a backup/);
    expect(() => readBackup(join(file, "missing"))).to.throw(/does not exist/);
  });
});
