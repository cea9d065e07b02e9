import { linkSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type SavedState, type Snapshot, sum } from "@bft/core";
import { ringSegments } from "../disk/ring.js";
import { isLonger, readState, writeState } from "../disk/state-file.js";
import { orNull } from "../errors.js";
import { namesIn, numbersIn } from "../text.js";
import { UNJUDGED } from "./format.js";
import { isPacked, pack, removeUnfinished } from "./packing.js";

/** After each segment, the packer rests this many times as long as it has worked. This saves processor time. */
const REST = 10;
/** If the kept states together exceed this limit, every second state is deleted. */
export const STATES_BYTES_MAX = 32 << 20;
const BETWEEN_STATES_MS = 300_000;

/**
 * Packs old segments in the background. They lose the events that no checker needs, and shrink to a tenth.
 * Also keeps the replica's state every few minutes. When old segments are gone, `bft check` needs a state from which to judge answers.
 */
export class SegmentPacker {
  readonly #folder: string;
  readonly #unpackedBytesMax: number;
  readonly #state: string;
  #isBusy = false;
  #isClosed = false;

  /** `state` is the file with the replica's latest saved state. */
  constructor(folder: string, unpackedBytesMax: number, state = join(dirname(folder), "state")) {
    this.#state = state;
    this.#folder = folder;
    this.#unpackedBytesMax = unpackedBytesMax;
  }

  /** Call this whenever a segment begins. Never fails. */
  async run(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    // Ignore errors, because some file systems have no hard links.
    orNull(() => keepState(this.#folder, this.#state));
    try {
      await removeUnfinished(this.#folder);
      for (const path of this.#old()) {
        if (this.#isClosed) return;
        const began = performance.now();
        await pack(path, UNJUDGED);
        await setTimeout(REST * (performance.now() - began), null, { ref: false });
      }
    } catch {
      // The disk might be full, or the segment has just been deleted to make room.
    } finally {
      this.#isBusy = false;
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  #old(): readonly string[] {
    const unpacked = ringSegments(this.#folder).filter(({ path }) => !isPacked(path));
    let bytes = 0;
    const newest = unpacked.findLastIndex(({ path }) => {
      bytes += statSync(path).size;
      return bytes > this.#unpackedBytesMax;
    });
    return unpacked.slice(0, newest + 1).map(({ path }) => path);
  }
}

/** Keeps the state at `path` as a hard link. The link's name has the number of the segment that begins now. */
function keepState(folder: string, path: string): void {
  const segments = ringSegments(folder);
  const first = segments[0]?.number ?? 0;
  for (const old of statesIn(folder)) if (old.number < first) rmSync(old.path);
  const saved = statSync(path, { throwIfNoEntry: false });
  if (saved === undefined || saved.size > STATES_BYTES_MAX / 4) return;
  const before = statesIn(folder).map((state) => ({ ...state, ...statSync(state.path) }));
  if (saved.mtimeMs < (before.at(-1)?.mtimeMs ?? 0) + BETWEEN_STATES_MS) return;
  const bytes = saved.size + sum(before, ({ size }) => size);
  if (bytes > STATES_BYTES_MAX) for (const [i, state] of before.entries()) if (i % 2 === 1) rmSync(state.path);
  linkSync(path, nextState(folder));
}

/** Keeps the state with which the cluster began, unless it is large. */
export async function keepBeginning(folder: string, state: NonNullable<SavedState["state"]>): Promise<void> {
  if (isLonger(state.root, STATES_BYTES_MAX / 4) || keptState(folder, state.seq)?.seq === state.seq) return;
  await writeState(nextState(folder), state);
}

function nextState(folder: string): string {
  const numbers = [ringSegments(folder).at(-1)?.number ?? -1, statesIn(folder).at(-1)?.number ?? -1];
  return join(folder, `state-${Math.max(...numbers) + 1}`);
}

/** Returns the oldest undamaged state that includes everything up to `seq`. */
export function keptState(folder: string, seq: number): { readonly seq: number; readonly root: Snapshot } | null {
  for (const { path } of statesIn(folder)) {
    const state = orNull(() => readState(path));
    if (state !== null && state.seq >= seq) return state;
  }
  return null;
}

/** Oldest first. */
function statesIn(folder: string): readonly { readonly number: number; readonly path: string }[] {
  const numbers = numbersIn(namesIn(folder), /^state-(\d+)$/);
  return numbers.map((number) => ({ number, path: join(folder, `state-${number}`) }));
}
