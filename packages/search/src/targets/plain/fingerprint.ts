import { Batch } from "@bft/core/pbft";
import { leaderIn, type Snapshot } from "./cluster.js";
import { Certificate, type Fields } from "./envelopes.js";
import type { NodeState } from "./node-state.js";

/** Of a longer list, only the last items count. */
const ITEMS_MAX = 3;
/** Views that are further apart count as this far apart. */
const GAP_MAX = 2;

/**
 * What the correct replicas remember. `shape` has everything but the numbers that might be views. It names batches and
 * other digests by the order in which they appear, and replicas by their distance from the leader.
 */
export type Fingerprint = Readonly<{ shape: number; views: readonly number[] }>;

/** A shorter string names a step, and no batch or block. */
export const DIGEST_LENGTH_MIN = 32;

/** Adds a number to a hash. */
export const mix = (hash: number, value: number) =>
  (Math.imul(Math.imul(hash ^ (hash >>> 15), 31) + value, 0x2c1b3c6d) + 0x297a2d39) | 0;

export function fingerprintOf(snapshot: Snapshot): Fingerprint {
  const { roles, nodes, synchrony } = snapshot;
  const { correct, setting } = roles;
  const { replicas } = setting.plan;
  const names: unknown[] = [];
  const views: number[] = [];
  let shape = replicas;

  function add(field: string, value: unknown): void {
    if (typeof value === "number" && field !== setting.seqField) views.push(value);
    if (typeof value === "number") shape = mix(shape, field === setting.seqField ? value : 1);
    else if (typeof value === "string" || value instanceof Batch) {
      const name = value instanceof Batch ? value.digest : value;
      if (!names.includes(name)) names.push(name);
      // Short texts name steps, and so are not interchangeable.
      shape = mix(
        shape,
        name.length < DIGEST_LENGTH_MIN ? name.length * 256 + name.charCodeAt(name.length >> 1) : 16 + names.indexOf(name),
      );
    } else if (Array.isArray(value)) {
      shape = mix(shape, 2);
      for (const item of value.slice(-ITEMS_MAX)) add(field, item);
    } else if (typeof value === "object" && value !== null) {
      shape = mix(shape, 3);
      for (const part in value) if (part !== "votes" || !(value instanceof Certificate)) add(part, (value as Fields)[part]);
    } else shape = mix(shape, value ? 4 : 5);
  }

  const leader = leaderIn(snapshot);
  for (let distance = 0; distance < replicas; distance++) {
    const id = (leader + distance) % replicas;
    const { memory, executed, view, first } = nodes[id] as NodeState;
    if (!correct.includes(id) || synchrony?.down.includes(id)) add("", !correct.includes(id));
    else {
      add("", executed);
      add("", view);
      // What the next leaders would propose.
      if (distance < 2) add("", first === null ? null : setting.batches[first * (setting.requests.length - 1)]);
      for (const fields of memory.values()) add("", fields);
    }
  }
  return { shape, views };
}

/** The same number for snapshots that differ only in how far their views have come. */
export function cellOf({ shape, views }: Fingerprint): number {
  const sorted = [...new Set(views)].sort((a, b) => a - b);
  const ranks = [0];
  for (let i = 1; i < sorted.length; i++)
    ranks.push((ranks[i - 1] as number) + Math.min(GAP_MAX, (sorted[i] as number) - (sorted[i - 1] as number)));
  return views.reduce((hash, view) => mix(hash, ranks[sorted.indexOf(view)] as number), shape);
}
