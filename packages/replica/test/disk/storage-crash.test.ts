import { copyFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { systemCode } from "@bft/basics/errors";
import type { LogEntry } from "@bft/core";
import type { DurableLog } from "@bft/net";
import { expect } from "chai";
import { Outbox } from "../../../net/src/outbox.ts";
import { createLog } from "../../src/disk/segmented-log.ts";
import { checkpoint, counted, openStorage, recounted } from "../support/counting.ts";
import { Folders } from "../support/folders.ts";

/** Copies a folder. Files can disappear in the meantime, because another thread deletes old segments. */
function copyFolder(from: string, to: string): void {
  for (const name of readdirSync(from))
    try {
      copyFileSync(join(from, name), join(to, name));
    } catch (error) {
      if (systemCode(error) !== "ENOENT") throw error;
    }
}

function endTurn(outbox: Outbox<number>, entries: readonly LogEntry[], out: number): void {
  for (const entry of entries) outbox.write(entry);
  outbox.send(out);
  outbox.flush();
}

describe("storage after a crash", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  const open = (folder: string) => openStorage(folder, "buffered");

  /** Simulates a crash at this moment, and returns how far the replica has counted according to its files. */
  async function afterCrash(folder: string): Promise<number> {
    const left = folders.make();
    copyFolder(folder, left);
    const { storage, saved } = open(left);
    try {
      return recounted(saved);
    } finally {
      await storage.close();
    }
  }

  it("keeps everything written before and after a checkpoint", async () => {
    const folder = folders.make();
    createLog(folder);
    const { storage } = open(folder);
    await storage.append([counted(1)]);
    /** Each of these functions ends one append. */
    const ends: (() => void)[] = [];
    const slow: DurableLog = {
      append: async (entries) => {
        await storage.append(entries);
        await new Promise<void>((resolve) => ends.push(resolve));
      },
    };
    const outbox = new Outbox<number>(
      slow,
      () => {},
      (error) => {
        throw error;
      },
    );
    const appended = async (count: number) => {
      while (ends.length < count) await setImmediate();
    };
    endTurn(outbox, [counted(2)], 2);
    endTurn(outbox, [counted(3), counted(4), checkpoint(4), counted(5)], 5);
    endTurn(outbox, [counted(6), checkpoint(6), counted(7)], 7);
    await appended(1);
    expect(await afterCrash(folder)).to.equal(2);
    ends[0]?.();
    await appended(2);
    expect(await afterCrash(folder)).to.equal(7);
    ends[1]?.();
    await outbox.close();
    await storage.close();
    expect(await afterCrash(folder)).to.equal(7);
  });

  it("keeps everything that a sent message depends on", async () => {
    const folder = folders.make();
    createLog(folder);
    const { storage } = open(folder);
    await storage.append([counted(1)]);
    let said = 1;
    const outbox = new Outbox<number>(
      storage,
      (outs) => {
        said = Math.max(said, ...outs);
      },
      (error) => {
        throw error;
      },
    );
    let n = 1;
    for (let turn = 0; turn < 60; turn++) {
      const entries: LogEntry[] = [];
      for (let left = turn % 4; left > 0; left--) {
        n += 1;
        entries.push(counted(n));
        if (n % 5 === 0) entries.push(checkpoint(n));
      }
      if (turn % 15 === 14) {
        // The replica fetches a later state, so no records lead to it.
        n += 10;
        entries.push(checkpoint(n, true));
      }
      endTurn(outbox, entries, n);
      if (turn % 3 === 0) await setImmediate();
      const saidBefore = said;
      expect(await afterCrash(folder), `after turn ${turn}`).to.be.at.least(saidBefore);
    }
    while (said < n) await setImmediate();
    await outbox.close();
    await storage.close();
    expect(readdirSync(folder), "a state was saved, and the records before it deleted").to.not.include("protocol-0.log");
    expect(await afterCrash(folder)).to.equal(n);
  });
});
