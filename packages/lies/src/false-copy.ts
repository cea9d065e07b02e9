import type { Random } from "@bft/basics/random";
import { MerkleStore, type ReplicaConfig, type SavedState, type SeqNum, type Snapshot } from "@bft/core";

/** A liar changes the service's data (`s/`), or less often the client table (`c/`). */
const FALSIFIED = ["s/", "s/", "c/"];

/**
 * When the members change, each new replica gets a copy of the state from one old replica.
 * A liar can write anything into that copy, and can give it a sequence number from after the change of the members.
 */
export function falseCopy(truth: Snapshot, start: NonNullable<ReplicaConfig["start"]>, random: Random): SavedState["state"] {
  const tree = new MerkleStore(truth);
  const prefix = random.pick(FALSIFIED);
  const entries = tree.scan(prefix, `${prefix.slice(0, -1)}0`, Number.POSITIVE_INFINITY);
  if (entries.length > 0) {
    const [key] = random.pick(entries);
    const [, value] = random.pick(entries);
    if (prefix === "s/" && random.chance(0.5)) tree.put(key, value);
    else tree.delete(key);
  }
  const seq = Math.max(0, start.seq + random.pick([0, 0, -1, 1, 8]));
  return { seq: seq as SeqNum, root: tree.snapshot() };
}
