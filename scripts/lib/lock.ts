import { randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { codeOf, say } from "./say.ts";

const POLL_MS = 100;
/** The holder touches its file this often. Otherwise, a lock would last forever once another process has the same id. */
const TOUCH_MS = 5_000;
const ABANDONED_MS = 120_000;

/**
 * Runs `work` while no other process does so with the same `folder`.
 * The lock is a folder with one file, which is named after its holder. A folder can be renamed to it only if it is empty.
 */
export async function exclusively(folder: string, work: () => Promise<void>) {
  const name = `${process.pid}-${randomUUID()}`;
  let hasWaited = false;
  while (!take(folder, name)) {
    if (removeAbandoned(folder)) continue;
    if (!hasWaited) say("waiting for another command, which is building bft ...");
    hasWaited = true;
    await setTimeout(POLL_MS);
  }
  const file = path.join(folder, name);
  const touching = setInterval(() => unlessGone(() => utimesSync(file, new Date(), new Date())), TOUCH_MS).unref();
  try {
    await work();
  } finally {
    clearInterval(touching);
    rmSync(file, { force: true });
  }
}

function take(folder: string, name: string) {
  const own = `${folder}-${name}`;
  mkdirSync(own, { recursive: true });
  writeFileSync(path.join(own, name), "");
  try {
    renameSync(own, folder);
    return true;
  } catch (error) {
    rmSync(own, { recursive: true });
    if (["ENOTEMPTY", "EEXIST"].includes(codeOf(error))) return false;
    throw error;
  }
}

function removeAbandoned(folder: string) {
  const abandoned = readdirSync(folder).filter((name) => {
    const touchedMs = statSync(path.join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    return Date.now() - touchedMs > ABANDONED_MS || unlessGone(() => process.kill(Number.parseInt(name, 10), 0)) === null;
  });
  for (const name of abandoned) rmSync(path.join(folder, name), { force: true });
  return abandoned.length > 0;
}

/** Returns null if the file or the process no longer exists. */
function unlessGone(act: () => unknown) {
  try {
    return act();
  } catch (error) {
    return ["ENOENT", "ESRCH"].includes(codeOf(error)) ? null : error;
  }
}
