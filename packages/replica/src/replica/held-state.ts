import { rmSync } from "node:fs";
import { HeldStates, type Machine, rootDigest } from "@bft/core";
import { sha256 } from "@bft/net";
import type { AdminHandlers } from "../admin/protocol.ts";
import { writeState } from "../disk/state-file.ts";

/** A state is held for at least this long, and at most twice as long. */
const HELD_MS = 60_000;

/** Hands out the states that the machine holds for backups (core/src/runtime/replication/held-states.ts). */
export interface HeldState {
  readonly handlers: Pick<AdminHandlers, "state" | "forget-state">;
  close(): void;
}

export function heldState(machine: Machine, file: string): HeldState {
  const { held = new HeldStates() } = machine;
  const aging = setInterval(() => held.age(), HELD_MS).unref();
  const removeFile = () => rmSync(file, { force: true });

  const state: AdminHandlers["state"] = async ({ seq, save }, { socket }) => {
    if (!save && held.after(seq) === null && machine.inspect().lastExecuted === seq) held.hold("operator", seq, machine.state());
    const found = held.after(seq);
    if (save) {
      if (found === null) throw new RangeError(`this replica does not have the state after ${seq} any more`);
      await writeState(file, found);
      // A caller that has disconnected can no longer ask us to delete the file.
      if (socket.destroyed) removeFile();
    }
    return { digest: found && rootDigest(found.root, sha256) };
  };

  return { handlers: { state, "forget-state": removeFile }, close: () => clearInterval(aging) };
}
