import { linkSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { orNull } from "@bft/basics/errors";
import { namesIn, numbersIn } from "@bft/basics/files";
import { type Snapshot, sum } from "@bft/core";
import { ringSegments } from "../disk/ring.ts";
import { isLonger, readState, writeState } from "../disk/state-file.ts";
import { UNJUDGED } from "./format.ts";
import { isPacked, pack, removeUnfinished } from "./packing.ts";

const UNPACKED_BYTES_MAX = 24 << 20;
/** To save processor time, the packer rests this many times as long as it has worked. */
const REST = 10;
/** If the kept states together exceed this limit, every second state is deleted. */
export const STATES_BYTES_MAX = 32 << 20;
const BETWEEN_STATES_MS = 300_000;

export type KeptState = Readonly<{ seq: number; root: Snapshot }>;

/** Packed segments lose the events that no checker needs, and shrink to a tenth. Never fails. */
export async function packSegments(folder: string, signal?: AbortSignal, unpackedBytesMax = UNPACKED_BYTES_MAX): Promise<void> {
  try {
    await removeUnfinished(folder);
    removeUnfinishedStates(folder);
    const unpacked = ringSegments(folder).filter(({ path }) => !isPacked(path));
    let bytes = sum(unpacked, ({ path }) => statSync(path).size);
    for (const { path } of unpacked) {
      if (bytes <= unpackedBytesMax || signal?.aborted) return;
      bytes -= statSync(path).size;
      const began = performance.now();
      await pack(path, UNJUDGED);
      await setTimeout(REST * (performance.now() - began), null, { ref: false });
    }
  } catch {
    // The disk might be full, or the segment has just been deleted to make room.
  }
}

/**
 * When old segments are gone, `bft check` needs a state from which to judge answers.
 * The name of the kept state has the number of the segment that begins now.
 */
export function keepState(folder: string, path: string): void {
  const segments = ringSegments(folder);
  const first = segments[0]?.number ?? 0;
  for (const old of statesIn(folder)) if (old.number < first) rmSync(old.path);
  const saved = statSync(path, { throwIfNoEntry: false });
  if (saved === undefined || saved.size > STATES_BYTES_MAX / 4) return;
  const before = statesIn(folder).map((state) => ({ ...state, ...statSync(state.path) }));
  // The files outlast a boot, so only the wall clock can compare them. If it has been set back, keep a state, too.
  if (Math.abs(saved.mtimeMs - (before.at(-1)?.mtimeMs ?? 0)) < BETWEEN_STATES_MS) return;
  const bytes = saved.size + sum(before, ({ size }) => size);
  if (bytes > STATES_BYTES_MAX) for (const [i, state] of before.entries()) if (i % 2 === 1) rmSync(state.path);
  linkSync(path, nextState(folder));
}

/** The folders in which this process is writing a state. Only the replica writes states into its folder. */
const writing = new Set<string>();

function removeUnfinishedStates(folder: string): void {
  if (writing.has(folder)) return;
  for (const name of namesIn(folder)) if (/^state-\d+\.new$/.test(name)) rmSync(join(folder, name), { force: true });
}

export async function keepBeginning(folder: string, state: KeptState): Promise<void> {
  if (isLonger(state.root, STATES_BYTES_MAX / 4) || keptState(folder, state.seq)?.seq === state.seq) return;
  writing.add(folder);
  await writeState(nextState(folder), state).finally(() => writing.delete(folder));
}

function nextState(folder: string): string {
  const numbers = [ringSegments(folder).at(-1)?.number ?? -1, statesIn(folder).at(-1)?.number ?? -1];
  return join(folder, `state-${Math.max(...numbers) + 1}`);
}

export function keptState(folder: string, seq: number): KeptState | null {
  for (const { path } of statesIn(folder)) {
    const state = orNull(() => readState(path));
    if (state !== null && state.seq >= seq) return state;
  }
  return null;
}

/** Oldest first. */
function statesIn(folder: string) {
  const numbers = numbersIn(namesIn(folder), /^state-(\d+)$/);
  return numbers.map((number) => ({ number, path: join(folder, `state-${number}`) }));
}
