import type { Batch } from "@bft/core/pbft";
import type { Certificate, Envelope, Fields, Post } from "./envelopes.ts";

export type Round = number | string | undefined;

export type Timer = Readonly<{ name: string; round: Round; ms: number; due: number; fired: boolean }>;

/** Everything that a replica knows. No part is changed in place, so a shallow copy is a snapshot. */
export interface NodeState {
  /** The objects of `remember` and `rememberEach`, by the number of the call and the sequence number. */
  memory: ReadonlyMap<string, Fields>;
  heard: Readonly<Record<string, readonly Envelope[]>>;
  /** The same messages in the order of their arrival, except for those of a `window`. */
  arrivals: readonly Envelope[];
  formed: readonly Certificate[];
  /** The latest message of each kind to each receiver. */
  told: readonly Post[];
  timers: readonly Timer[];
  executed: readonly Batch[];
  /** 1 if the requests arrive in reverse order. It stays open until it matters, which saves half of the states. */
  first: number | null;
  /** How many of the requests have arrived. */
  arrived: number;
  fetched: readonly Batch[];
  /** The digests that `fetch` has not found. */
  wanted: readonly string[];
  view: number;
  leader: number | null;
}

export const INITIAL_STATE: Readonly<NodeState> = {
  memory: new Map(),
  heard: {},
  arrivals: [],
  formed: [],
  told: [],
  timers: [],
  executed: [],
  first: null,
  arrived: 0,
  fetched: [],
  wanted: [],
  view: 0,
  leader: null,
};

/** A spread gives copies of many shapes, and V8 then copies and reads them far more slowly. */
export function copyOf(state: Readonly<NodeState>): NodeState {
  const { memory, heard, arrivals, formed, told, timers, executed, first, arrived, fetched, wanted, view, leader } = state;
  return { memory, heard, arrivals, formed, told, timers, executed, first, arrived, fetched, wanted, view, leader };
}
