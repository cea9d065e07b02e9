import { type Entry, type ReplicaConfig, type SavedState, type SeqNum, type SessionId, treeOf } from "@bft/core";
import * as v from "valibot";
import { entryGroups, isLonger } from "../disk/state-file.js";
import { natural, readJson } from "../text.js";
import { encodeItem, ITEM, itemAt, jsonItem } from "./format.js";

/** What a replica started with: its configuration, and what it read from its disk. */
export type RecordedBase = Readonly<{ config: ReplicaConfig; saved: SavedState }>;

const headSchema = v.object({
  /** The replica's constructor checks the settings. */
  config: v.record(v.string(), v.union([natural, v.boolean(), v.object({ seq: natural, stateDigest: v.string() })])),
  lost: v.boolean(),
  powerFailed: v.optional(v.boolean(), false),
  /** Missing in recordings of earlier releases. */
  session: v.optional(natural),
  /** The checkpoint whose state follows. Null for the initial state. */
  stateSeq: v.nullable(natural),
});
const entriesSchema = v.array(v.tuple([v.string(), v.string()]));

/** Returns null if the base needs more than `bytesMax` bytes. */
export function encodeBase(base: RecordedBase, bytesMax: number): Buffer[] | null {
  // Encoding a state that is too large would take a while.
  if (isLonger(base.saved.state?.root ?? null, bytesMax)) return null;
  const items: Buffer[] = [];
  let bytes = 0;
  for (const item of itemsOf(base)) {
    items.push(item);
    bytes += item.length;
    if (bytes > bytesMax) return null;
  }
  return items;
}

function* itemsOf({ config, saved: { state, records, lost, powerFailed, session } }: RecordedBase): Generator<Buffer> {
  yield jsonItem(ITEM.base, { config, lost, powerFailed, session, stateSeq: state?.seq ?? null });
  for (const entries of entryGroups(state?.root ?? null)) yield jsonItem(ITEM.entries, entries);
  for (const record of records) yield encodeItem(ITEM.record, record);
  yield encodeItem(ITEM.baseEnd, new Uint8Array());
}

/** Returns null if the base is incomplete or damaged. */
export function readBase(bytes: Buffer, from: number): { readonly base: RecordedBase; readonly next: number } | null {
  const first = itemAt(bytes, from);
  const head = first?.kind === ITEM.base ? readJson(headSchema, first.body.toString()) : null;
  if (first === null || head === null) return null;
  const entries: Entry[] = [];
  const records: Uint8Array[] = [];
  for (let item = itemAt(bytes, first.next); item !== null; item = itemAt(bytes, item.next)) {
    if (item.kind === ITEM.record) records.push(item.body);
    else if (item.kind === ITEM.baseEnd) {
      const { config, stateSeq, session, ...losses } = head;
      const state = stateSeq === null ? null : { seq: stateSeq as SeqNum, root: treeOf(entries) };
      const saved = { state, records, ...losses, ...(session !== undefined && { session: session as SessionId }) };
      return { base: { config: config as unknown as ReplicaConfig, saved }, next: item.next };
    } else {
      const read = item.kind === ITEM.entries ? readJson(entriesSchema, item.body.toString()) : null;
      if (read === null) return null;
      for (const each of read) entries.push(each);
    }
  }
  return null;
}
