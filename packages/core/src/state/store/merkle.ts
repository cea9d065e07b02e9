import { toHex, writeHex } from "../../base/bytes.ts";
import type { Digest } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { Decoded } from "../../base/messages.ts";
import { encodeWire, encodeWireBriefly } from "../../base/wire/cbor.ts";
import { BadShape, bytes, decodeBytes, integer, list, struct, text } from "../../base/wire/schema.ts";
import { type Branch, LEAF_ENTRIES_MAX, type Leaf, leaf, SLOTS, type Snapshot, trieAppend, triePut } from "./trie.ts";

/**
 * An entry's digest covers its CBOR, which begins with 0x82. A leaf's digest covers 0x00 and the digests of its
 * entries. A branch's digest covers 0x01, its depth, which slots have children, its prefix, and the digests of its
 * children. The first bytes differ, so no entry, leaf or branch can pass for another kind.
 */
export type Hash = (bytes: Uint8Array) => Digest;

const DIGEST_BYTES = 32;
const LEAF_MARK = 0;
const BRANCH_MARK = 1;
/** The longest key that a correct replica stores. Each character takes four levels of the tree. */
const KEY_LENGTH_MAX = 256;
const DEPTH_MAX = 4 * KEY_LENGTH_MAX;

export function rootDigest(node: Snapshot, hash: Hash): Digest {
  if (node === null) return hash(Uint8Array.of(LEAF_MARK));
  node.digest ??= node.kind === "leaf" ? leafDigest(node, hash) : branchDigest(node, childDigests(node, hash), hash);
  return node.digest;
}

/** Returns true once no digest is missing. */
export function digestSome(node: Snapshot, hash: Hash, budget: { left: number }): boolean {
  if (node === null || node.digest !== null) return true;
  if (budget.left <= 0) return false;
  if (node.kind === "leaf") budget.left -= node.entryDigests.filter((digest) => digest === null).length;
  else for (const child of node.slots) if (!digestSome(child, hash, budget)) return false;
  rootDigest(node, hash);
  budget.left -= 1;
  return true;
}

const PREFIX_AT = 6;
const scratch = new Uint8Array(PREFIX_AT + 2 * KEY_LENGTH_MAX + DIGEST_BYTES * SLOTS);

function leafDigest({ keys, values, entryDigests }: Leaf, hash: Hash): Digest {
  for (let i = 0; i < keys.length; i++) entryDigests[i] ??= hash(encodeWireBriefly([keys[i] as string, values[i] as string]));
  scratch[0] = LEAF_MARK;
  return hash(scratch.subarray(0, writeDigests(scratch, 1, entryDigests).end));
}

function childDigests(node: Branch, hash: Hash): Children {
  return node.slots.map((child) => (child === null ? null : rootDigest(child, hash)));
}

function branchDigest({ depth, sample }: Pick<Branch, "depth" | "sample">, children: Children, hash: Hash): Digest {
  const prefix = prefixBytes(sample, depth);
  scratch.set(prefix, PREFIX_AT);
  const { taken, end } = writeDigests(scratch, PREFIX_AT + prefix.length, children);
  // A Uint8Array keeps the lowest 8 bits of each number.
  scratch.set([BRANCH_MARK, depth >> 8, depth, taken >> 16, taken >> 8, taken]);
  return hash(scratch.subarray(0, end));
}

/** Bit i of `taken` is set if digest i is not null. */
function writeDigests(target: Uint8Array, from: number, digests: readonly (Digest | null)[]): { taken: number; end: number } {
  let taken = 0;
  let end = from;
  for (let i = 0; i < digests.length; i++) {
    const digest = digests[i] ?? null;
    if (digest === null) continue;
    taken |= 1 << i;
    writeHex(target, end, digest);
    end += DIGEST_BYTES;
  }
  return { taken, end };
}

/**
 * A node sent by another replica. Trust it only if its `contentDigest` equals the digest that its parent lists for it.
 */
export type NodeContent = Leaf | (Pick<Branch, "kind" | "depth" | "sample"> & { readonly children: Children });

type Children = readonly (Digest | null)[];

export function contentDigest(content: NodeContent, hash: Hash): Digest {
  return content.kind === "leaf" ? rootDigest(content, hash) : branchDigest(content, content.children, hash);
}

export function encodeNode(node: Snapshot, hash: Hash): Uint8Array {
  if (node === null) return encodeWire([LEAF_MARK, []]);
  if (node.kind === "leaf") return encodeLeaf(node);
  const digests = new Uint8Array(DIGEST_BYTES * SLOTS);
  const { taken, end } = writeDigests(digests, 0, childDigests(node, hash));
  return encodeWire([BRANCH_MARK, node.depth, prefixBytes(node.sample, node.depth), taken, digests.subarray(0, end)]);
}

export function encodeLeaf(leaf: Leaf): Uint8Array {
  if (leaf.encoded) return leaf.encoded;
  const entries: string[] = [];
  for (const [i, key] of leaf.keys.entries()) entries.push(key, leaf.values[i] as string);
  return encodeWire([LEAF_MARK, entries]);
}

const leafFields = struct({ mark: integer(LEAF_MARK), entries: list(text(Number.MAX_SAFE_INTEGER), 2 * LEAF_ENTRIES_MAX) });
const branchFields = struct({
  mark: integer(BRANCH_MARK),
  depth: integer(DEPTH_MAX),
  prefix: bytes(DEPTH_MAX / 2),
  taken: integer(2 ** SLOTS - 1),
  digests: bytes(DIGEST_BYTES * SLOTS),
});

export function decodeNode(bytes: Uint8Array): Decoded<NodeContent> {
  return decodeBytes(bytes, { depthMax: 2, itemsMax: 64 }, (node) =>
    Array.isArray(node) && node[0] === LEAF_MARK ? readLeaf(node) : readBranch(node),
  );
}

function readLeaf(node: unknown): NodeContent {
  const { entries } = leafFields.read(node, "leaf");
  if (entries.length % 2 !== 0) throw new BadShape("entries: expected a value for each key");
  const keys = entries.filter((_, i) => i % 2 === 0);
  const values = entries.filter((_, i) => i % 2 === 1);
  return leaf(keys, values);
}

function readBranch(node: unknown): NodeContent {
  const { depth, prefix, taken, digests } = branchFields.read(node, "branch");
  if (prefix.length !== prefixLength(depth)) throw new BadShape(`prefix: expected ${prefixLength(depth)} bytes`);
  let at = 0;
  const children = Array.from({ length: SLOTS }, (_, slot) => {
    if (((taken >> slot) & 1) === 0) return null;
    at += DIGEST_BYTES;
    return toHex(digests.subarray(at - DIGEST_BYTES, at)) as Digest;
  });
  if (at !== digests.length) throw new BadShape(`digests: expected ${DIGEST_BYTES} bytes for each child`);
  return { kind: "branch", depth, sample: prefixText(prefix), children };
}

function prefixLength(depth: number): number {
  return 2 * ((depth + 3) >> 2);
}

/** Encodes the first `depth` nibbles of a key, two bytes per code unit. Unused bits are zero. */
function prefixBytes(key: string, depth: number): Uint8Array {
  const bytes = new Uint8Array(prefixLength(depth));
  for (let i = 0; 2 * i < bytes.length; i++) {
    const nibbles = Math.min(4, depth - 4 * i);
    const unit = key.charCodeAt(i) & (0xffff << (16 - 4 * nibbles));
    bytes[2 * i] = unit >> 8;
    bytes[2 * i + 1] = unit;
  }
  return bytes;
}

function prefixText(bytes: Uint8Array): string {
  let text = "";
  for (let i = 0; i + 1 < bytes.length; i += 2)
    text += String.fromCharCode(((bytes[i] as number) << 8) | (bytes[i + 1] as number));
  return text;
}

const GROUP_LEAVES_MAX = 1024;

export function* leafGroups(root: Snapshot, bytesMax: number): IterableIterator<readonly Uint8Array[]> {
  let group: Uint8Array[] = [];
  let bytes = 0;
  for (const each of leavesOf(root)) {
    const encoded = encodeLeaf(each);
    group.push(encoded);
    bytes += encoded.length;
    if (bytes < bytesMax && group.length < GROUP_LEAVES_MAX) continue;
    yield group;
    group = [];
    bytes = 0;
  }
  if (group.length > 0) yield group;
}

/** From left to right, so the keys are in ascending order. */
export function* leavesOf(node: Snapshot): IterableIterator<Leaf> {
  if (node === null) return;
  if (node.kind === "leaf") yield node;
  else for (const child of node.slots) yield* leavesOf(child);
}

export function withLeaves(root: Snapshot, leaves: Iterable<Uint8Array>): { readonly root: Snapshot } | null {
  let result = root;
  for (const bytes of leaves) {
    const node = decodeNode(bytes);
    if (!node.ok || node.message.kind !== "leaf") return null;
    const { keys, values } = node.message;
    if (keys.some((key) => key.length > KEY_LENGTH_MAX)) return null;
    const longer = keys.length === 0 ? result : trieAppend(result, keys, values);
    // After a crash, a log can contain the first leaves twice.
    // Their keys are then out of order, and need the slower `triePut`.
    if (longer !== null) result = longer;
    else for (const [i, key] of keys.entries()) result = triePut(result, key, values[i] as string);
  }
  return { root: result };
}

/**
 * A leaf from a file.
 * It is decoded on first use, so a large state loads much faster, and unused entries take no heap memory.
 */
export class StoredLeaf implements Leaf {
  readonly kind = "leaf";
  readonly owner = null;
  readonly size: number;
  readonly sample: string;
  digest: Digest | null;
  encoded: Uint8Array | null;
  #decoded: Leaf | null = null;

  /** `encoded` comes from `encodeLeaf`. The caller must have checked that the file is intact. */
  constructor(encoded: Uint8Array, { size, sample, digest }: Pick<Leaf, "size" | "sample" | "digest">) {
    this.size = size;
    this.sample = sample;
    this.digest = digest;
    this.encoded = encoded;
  }

  get keys(): readonly string[] {
    return this.#entries().keys;
  }

  get values(): readonly string[] {
    return this.#entries().values;
  }

  get entryDigests(): (Digest | null)[] {
    return this.#entries().entryDigests;
  }

  #entries(): Leaf {
    if (this.#decoded !== null) return this.#decoded;
    const node = this.encoded === null ? null : decodeNode(this.encoded);
    invariant(node?.ok === true && node.message.kind === "leaf", "the file contains what this replica wrote");
    this.encoded = null;
    this.#decoded = node.message;
    return node.message;
  }
}
