import { sameItems, sum } from "../../base/collections.ts";
import type { Digest } from "../../base/ids.ts";

/**
 * A persistent radix tree over strings. Its shape depends only on its contents, so equal contents have equal Merkle
 * roots. A change copies the path to the root and shares the rest, so every old root remains a snapshot. Nodes that no
 * snapshot contains yet are changed in place, because copies would take most of the time.
 *
 * A key consists of nibbles: four per UTF-16 code unit, the most significant first.
 * Up to LEAF_ENTRIES_MAX keys form a leaf.
 * More keys form a branch at the first nibble in which they differ. Slot 0 of a branch is for the key that ends there.
 * Slot 1 + d is for nibble d.
 */
export type TrieNode = Leaf | Branch;

/** The root of a tree at one moment; null if the tree is empty. */
export type Snapshot = TrieNode | null;

export interface Leaf {
  readonly kind: "leaf";
  readonly size: number;
  readonly sample: string;
  readonly keys: readonly string[];
  /** Keys and values have separate lists, because an object for each entry would burden the garbage collector. */
  readonly values: readonly string[];
  readonly entryDigests: (Digest | null)[];
  /** Null if not computed yet, or after a change in place. */
  digest: Digest | null;
  readonly owner: Owner;
  /** The encoded entries of a `StoredLeaf`, until they are decoded. */
  readonly encoded?: Uint8Array | null;
}

export interface Branch {
  readonly kind: "branch";
  /** Every key below starts with the first `depth` nibbles of `sample`. */
  readonly depth: number;
  readonly sample: string;
  readonly slots: readonly Snapshot[];
  readonly size: number;
  digest: Digest | null;
  readonly owner: Owner;
}

/**
 * A caller that passes a node's owner to `triePut` may change that node in place.
 * A node whose owner is null never changes.
 */
export type Owner = object | null;
type Mutable<T> = { -readonly [K in keyof T]: T[K] extends readonly (infer E)[] ? E[] : T[K] };

export type Entry = readonly [key: string, value: string];

export const LEAF_ENTRIES_MAX = 16;
export const SLOTS = 17;

export function sizeOf(node: Snapshot): number {
  return node?.size ?? 0;
}

/** `keys` must be in ascending order, without duplicates. */
export function leaf(
  keys: readonly string[],
  values: readonly string[],
  entryDigests: (Digest | null)[] = keys.map(() => null),
  owner: Owner = null,
): Leaf {
  return { kind: "leaf", size: keys.length, sample: keys[0] ?? "", keys, values, entryDigests, digest: null, owner };
}

export function branch(
  depth: number,
  sample: string,
  slots: readonly Snapshot[],
  size = sum(slots, sizeOf),
  owner: Owner = null,
): Branch {
  return { kind: "branch", depth, sample, slots, size, digest: null, owner };
}

export function trieGet(node: Snapshot, key: string): string | undefined {
  let at = node;
  while (at !== null && at.kind === "branch") at = at.slots[slotOf(key, at.depth)] ?? null;
  if (at === null) return undefined;
  const index = position(at.keys, key);
  return at.keys[index] === key ? at.values[index] : undefined;
}

/** `key` shares at least its first `known` nibbles with all keys below `node`, so these nibbles need no comparison. */
export function triePut(node: Snapshot, key: string, value: string, owner: Owner = null, known = 0): TrieNode {
  if (node === null) return leaf([key], [value], [null], owner);
  if (node.kind === "leaf") return withEntry(node, key, value, owner);
  const { depth, sample, size } = node;
  const common = commonNibbles(sample, key, depth, known);
  if (common < depth) {
    const slots = slotsAt(node, common).with(slotOf(key, common), leaf([key], [value], [null], owner));
    return branch(common, key, slots, size + 1, owner);
  }
  const slot = slotOf(key, depth);
  const before = node.slots[slot] ?? null;
  const sizeBefore = sizeOf(before);
  const after = triePut(before, key, value, owner, depth);
  const grown = size - sizeBefore + after.size;
  if (owner === null || node.owner !== owner) return branch(depth, sample, node.slots.with(slot, after), grown, owner);
  const own = node as Mutable<Branch>;
  own.slots[slot] = after;
  own.size = grown;
  own.digest = null;
  return node;
}

function withEntry(node: Leaf, key: string, value: string, owner: Owner): TrieNode {
  const { keys, values, entryDigests } = node;
  const index = position(keys, key);
  if (keys[index] !== key) {
    const digests = entryDigests.toSpliced(index, 0, null);
    return split(leaf(keys.toSpliced(index, 0, key), values.toSpliced(index, 0, value), digests, owner));
  }
  if (owner === null || node.owner !== owner) return leaf(keys, values.with(index, value), entryDigests.with(index, null), owner);
  const own = node as Mutable<Leaf>;
  own.values[index] = value;
  own.entryDigests[index] = null;
  own.digest = null;
  return node;
}

export function trieDelete(node: Snapshot, key: string): Snapshot {
  if (node === null) return null;
  if (node.kind === "leaf") {
    const index = position(node.keys, key);
    if (node.keys[index] !== key) return node;
    if (node.keys.length === 1) return null;
    return leaf(node.keys.toSpliced(index, 1), node.values.toSpliced(index, 1), node.entryDigests.toSpliced(index, 1));
  }
  const slot = slotOf(key, node.depth);
  const before = node.slots[slot] ?? null;
  const after = trieDelete(before, key);
  if (after === before) return node;
  const slots = node.slots.with(slot, after);
  if (node.size - 1 <= LEAF_ENTRIES_MAX) return oneLeaf(slots);
  const filled = slots.filter((child) => child !== null);
  return filled.length === 1 ? (filled[0] as TrieNode) : branch(node.depth, node.sample, slots, node.size - 1);
}

export function trieScan(root: Snapshot, from: string, to: string | null, limit: number): readonly Entry[] {
  const found: Entry[] = [];

  /** Returns true once the scan is complete. */
  function visit(node: Snapshot): boolean {
    if (node === null) return false;
    if (node.kind === "leaf") {
      for (const [i, key] of node.keys.entries()) {
        if (found.length >= limit || (to !== null && key >= to)) return true;
        if (key >= from) found.push([key, node.values[i] as string]);
      }
      return found.length >= limit;
    }
    const common = commonNibbles(node.sample, from, node.depth);
    if (common === node.depth) return node.slots.slice(slotOf(from, common)).some(visit);
    // `from` doesn't begin with this node's prefix, so the keys below are either all before `from` or all after it.
    return slotOf(node.sample, common) > slotOf(from, common) && node.slots.some(visit);
  }

  visit(root);
  return found;
}

export function treeOf(entries: readonly Entry[]): Snapshot {
  if (entries.length === 0) return null;
  const sorted = [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
  const keys = sorted.map(([key]) => key);
  const values = sorted.map(([, value]) => value);
  return split(leaf(keys, values));
}

/**
 * Adds one or more keys, much faster than `triePut`.
 * Returns null unless they ascend, and are greater than all keys in `root`.
 */
export function trieAppend(root: Snapshot, keys: readonly string[], values: readonly string[]): TrieNode | null {
  const ascends = keys.every((key, i) => i === 0 || (keys[i - 1] as string) < key);
  if (!ascends || trieScan(root, keys[0] as string, null, 1).length > 0) return null;
  return joined(root, split(leaf(keys, values)));
}

/** All keys of `a` must be smaller than those of `b`. */
function joined(a: Snapshot, b: TrieNode): TrieNode {
  if (a === null) return b;
  const size = a.size + b.size;
  if (size <= LEAF_ENTRIES_MAX) return oneLeaf([a, b]);
  // All keys lie between the first key of `a` and the last key of `b`, so every key has the prefix that those two
  // share.
  const last = b.kind === "leaf" ? (b.keys.at(-1) as string) : b.sample;
  const depthMax = (node: TrieNode) => (node.kind === "leaf" ? Number.POSITIVE_INFINITY : node.depth);
  const depth = Math.min(commonNibbles(a.sample, last), depthMax(a), depthMax(b));
  const after = slotsAt(b, depth);
  const slots = slotsAt(a, depth).map((child, slot) => {
    const next = after[slot] ?? null;
    return next === null ? child : joined(child, next);
  });
  return branch(depth, a.sample, slots, size);
}

/** `leaves` must be all leaves of one tree, from left to right; this is not checked. */
export function treeOfLeaves(leaves: readonly Leaf[]): Snapshot {
  const first = leaves[0];
  if (first === undefined || leaves.length === 1) return first ?? null;
  const last = leaves.at(-1) as Leaf;
  // One key of each leaf is enough: whichever keys you take from two leaves, they first differ at the same position.
  const depth = commonNibbles(first.sample, last.sample);
  const samples = leaves.map(({ sample }) => sample);
  const slots = slotsFor(samples, depth, (start, end) => treeOfLeaves(leaves.slice(start, end)));
  return branch(depth, first.sample, slots);
}

/**
 * Returns the slots that `node` would have as a branch at `depth`.
 * All of its keys must share the first `depth` nibbles.
 */
function slotsAt(node: TrieNode, depth: number): readonly Snapshot[] {
  if (node.kind === "leaf") {
    const { keys, values, entryDigests } = node;
    return slotsFor(keys, depth, (start, end) =>
      split(leaf(keys.slice(start, end), values.slice(start, end), entryDigests.slice(start, end))),
    );
  }
  if (node.depth === depth) return node.slots;
  return new Array<Snapshot>(SLOTS).fill(null).with(slotOf(node.sample, depth), node);
}

function split(node: Leaf): TrieNode {
  if (node.size <= LEAF_ENTRIES_MAX) return node;
  // The keys are sorted, so every key has the prefix that the first and last keys share.
  const depth = commonNibbles(node.sample, node.keys.at(-1) as string);
  return branch(depth, node.sample, slotsAt(node, depth));
}

/** Divides sorted keys among the slots of a branch at `depth`. */
function slotsFor(keys: readonly string[], depth: number, nodeOf: (start: number, end: number) => Snapshot): Snapshot[] {
  const slots: Snapshot[] = new Array(SLOTS).fill(null);
  let start = 0;
  while (start < keys.length) {
    const slot = slotOf(keys[start] as string, depth);
    let end = start + 1;
    while (end < keys.length && slotOf(keys[end] as string, depth) === slot) end += 1;
    slots[slot] = nodeOf(start, end);
    start = end;
  }
  return slots;
}

function oneLeaf(nodes: readonly Snapshot[]): Leaf {
  const leaves = nodes.filter((node) => node !== null).map((node) => (node.kind === "leaf" ? node : oneLeaf(node.slots)));
  return leaf(
    leaves.flatMap(({ keys }) => keys),
    leaves.flatMap(({ values }) => values),
    leaves.flatMap(({ entryDigests }) => entryDigests),
  );
}

/** The index of the first key >= `key`. */
function position(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keys[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

function slotOf(key: string, depth: number): number {
  const unit = depth >> 2;
  if (unit >= key.length) return 0;
  return 1 + ((key.charCodeAt(unit) >> (12 - 4 * (depth & 3))) & 15);
}

/** The first `known` nibbles must be equal. */
function commonNibbles(a: string, b: string, max = 4 * a.length, known = 0): number {
  const units = Math.min(a.length, b.length, (max + 3) >> 2);
  for (let i = known >> 2; i < units; i++) {
    const difference = a.charCodeAt(i) ^ b.charCodeAt(i);
    if (difference !== 0) return Math.min(max, 4 * i + ((Math.clz32(difference) - 16) >> 2));
  }
  return Math.min(max, 4 * units);
}

/** Compares node by node, which works because trees with equal entries have the same shape. */
export function sameEntries(a: Snapshot, b: Snapshot): boolean {
  if (a === b) return true;
  if (a?.kind === "leaf" && b?.kind === "leaf") return sameItems(a.keys, b.keys) && sameItems(a.values, b.values);
  if (a?.kind !== "branch" || b?.kind !== "branch") return false;
  return a.depth === b.depth && a.slots.every((child, slot) => sameEntries(child, b.slots[slot] ?? null));
}
