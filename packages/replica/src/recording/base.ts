import { type Entry, type ReplicaConfig, type SavedState, treeOf } from "@bft/core";
import * as v from "valibot";
import { entryGroups, isLonger } from "../disk/state-file.js";
import { natural, readJson } from "../text.js";
import { encodeItem, ITEM, type Item, jsonItem } from "./format.js";

/** What a replica started with: its configuration, and what it read from its disk. */
export type RecordedBase = Readonly<{ config: ReplicaConfig; saved: SavedState }>;

const headSchema = v.object({
  /** Only the types are checked here. The replica's constructor checks the values. */
  config: v.record(v.string(), v.union([natural, v.boolean(), v.object({ seq: natural, stateDigest: v.string() })])),
  lost: v.boolean(),
  powerFailed: v.optional(v.boolean(), false),
  /** Missing in recordings of earlier releases. */
  session: v.optional(natural),
  /** The sequence number of the state in the next items. Null for the initial state. */
  stateSeq: v.nullable(natural),
});
const entriesSchema = v.array(v.tuple([v.string(), v.string()]));

export function encodeBase(base: RecordedBase, bytesMax: number): Buffer[] | null {
  // Check the size first, because encoding a large state is slow.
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
export function readBase([first, ...items]: readonly Item[]): RecordedBase | null {
  const head = first?.kind === ITEM.base ? readJson(headSchema, first.body.toString()) : null;
  if (head === null || items.pop()?.kind !== ITEM.baseEnd) return null;
  const groups: Entry[][] = [];
  const records: Uint8Array[] = [];
  for (const { kind, body } of items) {
    const entries = kind === ITEM.entries ? readJson(entriesSchema, body.toString()) : null;
    if (entries !== null) groups.push(entries);
    else if (kind === ITEM.record) records.push(body);
    else return null;
  }
  const { config, stateSeq, ...saved } = head;
  const state = stateSeq === null ? null : { seq: stateSeq, root: treeOf(groups.flat()) };
  return { config, saved: { ...saved, state, records } } as unknown as RecordedBase;
}
