import { rmSync } from "node:fs";
import { type Effect, type Machine, NO_OPERATION, rootDigest, type Snapshot } from "@bft/core";
import { sha256 } from "@bft/net";
import type { AdminHandlers } from "../admin/protocol.js";
import { writeState } from "../disk/state-file.js";

/** A snapshot keeps old values in memory, so it must not be held for long. */
const HELD_MS = 60_000;

/**
 * `bft backup` submits a no-op.
 * Each correct replica holds the state after that no-op for a while, so they all save the same state.
 */
export function heldState(machine: Machine, file: string) {
  let held: { readonly seq: number; readonly root: Snapshot } | null = null;
  let timer: NodeJS.Timeout | undefined;
  const removeFile = () => rmSync(file, { force: true });

  function holdIfCurrent(seq: number): void {
    if (machine.inspect().lastExecuted !== seq) return;
    held = { seq, root: machine.state() };
    clearTimeout(timer);
    timer = setTimeout(() => {
      held = null;
    }, HELD_MS).unref();
  }

  /** Call this before the machine's next step. */
  function note(effect: Effect): void {
    if (effect.kind !== "executed" || !effect.requests.some(({ operations }) => operations[0] === NO_OPERATION)) return;
    // A replica that catches up can execute several batches in one step. Its state is then already past the no-op.
    holdIfCurrent(effect.seq);
  }

  const state: AdminHandlers["state"] = async ({ seq, save }, { socket }) => {
    if (save) {
      if (held?.seq !== seq) throw new RangeError(`this replica does not have the state after ${seq} any more`);
      await writeState(file, held);
      // A caller that has disconnected can no longer ask us to delete the file.
      if (socket.destroyed) removeFile();
    }
    if (held?.seq !== seq) holdIfCurrent(seq);
    return { digest: held?.seq === seq ? rootDigest(held.root, sha256) : null };
  };

  return { note, handlers: { state, "forget-state": removeFile } };
}
