import { ascending } from "@bft/core";
import type { ReplicaState, SlotState, StateChange } from "@bft/play";
import type { Arranged, Placed } from "./arrange.js";
import { type ReplicaSnapshot, snapshotAfter, UNKNOWN } from "./collect.js";
import type { Topic } from "./selection.js";

/** What each replica voted for. Null is a vote without a digest, which counts for whichever batch the slot has. */
type Votes = Map<number, string | null>;

interface Slot {
  readonly view: number;
  phase: SlotState["phase"];
  digest: string | null;
  readonly prepares: Votes;
  readonly commits: Votes;
}

const SLOTS_LISTED = 8;

export function trackStates({ seqs, before, placed }: Arranged, topics: ReadonlyMap<string, Topic>) {
  const snapshotsAfterRow: (readonly ReplicaSnapshot[])[] = [];
  const changes: StateChange[] = [];
  const snapshots = before.map((snapshot) => ({ ...snapshot, timersFired: 0 }));
  const slots = before.map(() => new Map<number, Slot>());
  const refused = new Set(placed.flatMap(({ event }) => (event.kind === "dropped" ? `${event.replica} ${event.id}` : [])));

  function observe({ event, row }: Placed): void {
    if (!("replica" in event)) return;
    const { replica } = event;
    snapshots[replica] = snapshotAfter(snapshots[replica] ?? UNKNOWN, event);
    if (event.kind === "executed") slotAt(replica, event.seq, 0).phase = "executed";
    if (event.kind === "sent") onMessage(replica, event.id, replica);
    if (event.kind === "took" && !refused.has(`${replica} ${event.id}`)) {
      const signer = /^replica (\d+)$/.exec(event.signer)?.[1];
      if (signer !== undefined) onMessage(replica, event.id, Number(signer));
    }
    note(row, replica);
  }

  function onMessage(replica: number, id: string, sender: number): void {
    const topic = topics.get(id);
    if (topic === undefined) return;
    for (const seq of topic.seqs) if (seqs.has(seq)) count(slotAt(replica, seq, topic.view), sender, replica, topic);
  }

  /** A higher `view` discards the slot's votes, unless the replica has executed the slot. */
  function slotAt(replica: number, seq: number, view: number): Slot {
    const known = slots[replica]?.get(seq);
    if (known !== undefined && (view <= known.view || known.phase === "executed")) return known;
    const slot: Slot = { view, phase: "unknown", digest: null, prepares: new Map(), commits: new Map() };
    slots[replica]?.set(seq, slot);
    return slot;
  }

  function note(row: number, replica: number): void {
    const { links: _, ...snapshot } = snapshots[replica] ?? UNKNOWN;
    const listed = [...(slots[replica] ?? [])].sort(([a], [b]) => a - b).slice(-SLOTS_LISTED);
    const state: ReplicaState = { ...snapshot, slots: listed.map(([seq, slot]) => slotState(seq, slot)) };
    const last = changes.findLast((change) => change.replica === replica);
    if (last !== undefined && JSON.stringify(last.state) === JSON.stringify(state)) return;
    if (last?.row === row) changes.splice(changes.lastIndexOf(last), 1);
    changes.push({ row, replica, state });
  }

  for (const replica of before.keys()) note(-1, replica);
  for (const each of placed) {
    observe(each);
    snapshotsAfterRow[each.row] = [...snapshots];
  }
  return { states: changes, snapshotsAfterRow };
}

function count(slot: Slot, sender: number, replica: number, { phase, view, digest }: Topic): void {
  if (view < slot.view) return;
  if (phase === "pre-prepare" || phase === "accept" || (phase === "accepted" && sender === replica)) {
    if (phase !== "accepted") slot.digest ??= digest;
    if (slot.phase === "unknown") slot.phase = "pre-prepared";
  }
  if (phase === "commit" && sender === replica && slot.phase !== "executed") slot.phase = "prepared";
  const votes = phase === "pre-prepare" || phase === "prepare" ? slot.prepares : slot.commits;
  if (!votes.has(sender)) votes.set(sender, phase === "accept" || phase === "accepted" ? null : digest);
}

function slotState(seq: number, { phase, digest: accepted, prepares, commits }: Slot): SlotState {
  const matches = (digest: string | null) => digest === null || accepted === null || digest === accepted;
  const voters = (votes: Votes) => ascending([...votes].flatMap(([id, digest]) => (matches(digest) ? id : [])));
  return { seq, phase, prepares: voters(prepares), commits: voters(commits) };
}
