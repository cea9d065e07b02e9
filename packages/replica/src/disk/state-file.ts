import { existsSync, rmSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { natural, readAs } from "@bft/basics/decode";
import {
  DamageError,
  type Digest,
  decodeNode,
  type Entry,
  encodeLeaf,
  jsonIn,
  type Leaf,
  leavesOf,
  type Snapshot,
  StoredLeaf,
  sizeOf,
  treeOfLeaves,
  trieAppend,
} from "@bft/core";
import * as v from "valibot";
import { encodeGroup, GroupFile } from "./group-file.ts";

/** Encoding a group blocks the replica for about a millisecond. */
const GROUP_BYTES = 1 << 17;
const DIGEST_LENGTH = 64;
/** The file is synced in steps, because a single large sync would delay the writes to the log. */
const BYTES_BETWEEN_SYNCS = 4 << 20;

export interface WrittenState {
  readonly seq: number;
  readonly root: Snapshot;
  readonly head?: readonly Uint8Array[];
  readonly signal?: AbortSignal;
}

/** Replaces the file atomically, and returns its size. */
export async function writeState(path: string, { seq, root, head = [], signal }: WrittenState): Promise<number> {
  const unnamed = `${path}.new`;
  const file = await open(unnamed, "w", 0o600);
  let bytes = 0;
  try {
    const append = async (records: readonly Uint8Array[]) => {
      signal?.throwIfAborted();
      const group = encodeGroup(records, 0);
      await file.appendFile(group);
      const synced = Math.floor(bytes / BYTES_BETWEEN_SYNCS);
      bytes += group.length;
      if (Math.floor(bytes / BYTES_BETWEEN_SYNCS) > synced) await file.datasync();
    };
    if (head.length > 0) await append(head);
    const digests: (Digest | null)[] = [];
    for (const group of leafGroups(root)) {
      const about = group.map(({ leaf }) => [leaf.sample, leaf.size]);
      await append([Buffer.from(JSON.stringify({ leaves: about })), ...group.map(({ encoded }) => encoded)]);
      for (const { leaf } of group) digests.push(leaf.digest);
    }
    const end = { seq, entries: sizeOf(root), digests: digests.includes(null) ? undefined : digests.join("") };
    await append([Buffer.from(JSON.stringify(end))]);
    await file.datasync();
  } catch (error) {
    // Free the space, because the disk might be full.
    rmSync(unnamed, { force: true });
    throw error;
  } finally {
    await file.close();
  }
  await rename(unnamed, path);
  await using names = await open(dirname(path), "r");
  await names.sync();
  return bytes;
}

function* leafGroups(root: Snapshot) {
  let group: { leaf: Leaf; encoded: Uint8Array }[] = [];
  let bytes = 0;
  for (const leaf of leavesOf(root)) {
    const encoded = encodeLeaf(leaf);
    group.push({ leaf, encoded });
    bytes += encoded.length;
    if (bytes < GROUP_BYTES) continue;
    yield group;
    group = [];
    bytes = 0;
  }
  if (group.length > 0) yield group;
}

/** Yields all entries of a state, sorted by key. */
export function* entryGroups(root: Snapshot): Generator<readonly Entry[]> {
  for (const group of leafGroups(root)) yield group.flatMap(({ leaf }) => entriesOf(leaf));
}

function entriesOf({ keys, values }: Pick<Leaf, "keys" | "values">): readonly Entry[] {
  return keys.map((key, i) => [key, values[i] as string]);
}

/**
 * The last record. `digests` joins the digests of all leaves, from left to right.
 * Earlier releases did not write that field.
 */
const endSchema = v.object({ seq: natural, entries: natural, digests: v.optional(v.string(), "") });

/** The first record of a group lists each leaf's first key and size. The other records are the encoded leaves. */
const leavesSchema = v.object({ leaves: v.array(v.tuple([v.string(), natural])) });

/** Trusts the tree and the digests in the file, because building them again takes many times as long as reading. */
export function readOwnState(path: string) {
  const state = readState(path, 0, true);
  if (state === null || state.digests === "") return state;
  const { root, digests } = state;
  const leaves = [...leavesOf(root)];
  if (digests.length === DIGEST_LENGTH * leaves.length)
    for (const [i, leaf] of leaves.entries()) leaf.digest = digests.slice(DIGEST_LENGTH * i, DIGEST_LENGTH * (i + 1)) as Digest;
  return state;
}

/**
 * The file has `heads` other records before the state. Unless `isTrusted`, all entries are checked.
 * @throws DamageError
 */
export function readState(path: string, heads = 0, isTrusted = false) {
  if (!existsSync(path)) return null;
  using file = new GroupFile(path);
  const head: Buffer[] = [];
  const stored: StoredLeaf[] = [];
  let root: Snapshot = null;
  let last: v.InferOutput<typeof endSchema> | null = null;
  let goodBytes = 0;
  for (const { records, end } of file.groups()) {
    if (last !== null) break;
    goodBytes = end;
    if (head.length < heads) {
      head.push(...records.map((record) => Buffer.from(record)));
      continue;
    }
    const [first, ...encoded] = records;
    const content = jsonIn(String(first));
    const about = readAs(leavesSchema, content)?.leaves;
    if (Array.isArray(content)) root = withEntries(root, content);
    else if (about?.length !== encoded.length) last = readAs(endSchema, content);
    else if (!isTrusted) root = withEntries(root, encoded.flatMap(entriesIn).flat());
    else stored.push(...about.map(([sample, size], i) => new StoredLeaf(encoded[i] as Buffer, { sample, size, digest: null })));
  }
  if (goodBytes < file.bytes || last === null) throw new DamageError(`the saved state is damaged at byte ${goodBytes}`);
  root ??= treeOfLeaves(stored);
  if (sizeOf(root) !== last.entries) throw new DamageError("the saved state is incomplete");
  return { head, root, ...last, bytes: file.bytes };
}

export function entriesIn(encoded: Uint8Array): readonly Entry[] {
  const node = decodeNode(encoded);
  if (!node.ok || node.message.kind !== "leaf") throw new DamageError("the saved state cannot be read");
  return entriesOf(node.message);
}

/** `flat` is a list such as `[key, value, key, value]`. Earlier releases wrote such lists instead of encoded leaves. */
function withEntries(root: Snapshot, flat: readonly unknown[]): Snapshot {
  const keys: string[] = [];
  const values: string[] = [];
  for (const [i, text] of flat.entries()) if (typeof text === "string") (i % 2 === 0 ? keys : values).push(text);
  const isComplete = keys.length > 0 && keys.length === values.length && 2 * keys.length === flat.length;
  const grown = isComplete ? trieAppend(root, keys, values) : null;
  if (grown === null) throw new DamageError("the saved state is not in order");
  return grown;
}

export function isLonger(state: Snapshot, most: number): boolean {
  let length = 0;
  for (const { keys, values } of leavesOf(state)) {
    for (const text of [...keys, ...values]) length += text.length;
    if (length > most) return true;
  }
  return false;
}
