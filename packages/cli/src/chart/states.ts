import { ascending, type TraceEvent } from "@bft/core";
import type { ReplicaState, SlotState, StateChange } from "@bft/play";
import type { Placed } from "./arrange.js";
import type { Scope, Topic } from "./selection.js";

export interface ReplicaSnapshot extends Omit<ReplicaState, "slots"> {
  /** The fault of each link, by receiver. */
  readonly links: ReadonlyMap<number, string>;
}

export const UNKNOWN: ReplicaSnapshot = {
  up: null,
  view: null,
  viewChange: null,
  lastExecuted: null,
  behaviour: null,
  timersFired: 0,
  links: new Map(),
};

/** Charts ignore periodic timers, and the timers of simulated lies. */
export function isBackgroundTimer(timer: string): boolean {
  return /^(status|heartbeat|tick)$|^lie/.test(timer);
}

export function snapshotAfter(before: ReplicaSnapshot, event: TraceEvent): ReplicaSnapshot {
  // A restart clears link faults. It leaves `behaviour` as it is, because a simulated liar can go on lying.
  if (event.kind === "started")
    return { ...before, up: true, view: event.view, viewChange: null, lastExecuted: event.lastExecuted, links: new Map() };
  if (event.kind === "crashed" || event.kind === "broke") return { ...before, up: false, viewChange: null };
  if (event.kind === "behaves") return { ...before, behaviour: event.behaviour };
  if (event.kind === "executed" || event.kind === "state-installed") {
    // Assume that the replica has reached the view in which the batch was committed.
    const view = event.kind === "executed" ? Math.max(before.view ?? 0, event.view) : before.view;
    return { ...before, up: true, view, lastExecuted: Math.max(before.lastExecuted ?? 0, event.seq) };
  }
  if (event.kind === "view-change-started") return { ...before, up: true, viewChange: event.view };
  if (event.kind === "view-entered") return { ...before, up: true, view: event.view, viewChange: null };
  if (event.kind === "timer-fired" && !isBackgroundTimer(event.timer)) return { ...before, timersFired: before.timersFired + 1 };
  if (event.kind !== "link-fault") return before;
  const links = new Map(before.links);
  for (const id of event.towards) {
    if (event.fault === null) links.delete(id);
    else links.set(id, event.fault);
  }
  return { ...before, links };
}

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

/** `topics` has the content of each message, by id. `afterRow` gets the replicas' states at the end of each row. */
export function trackStates(
  { seqs, before, placed }: Readonly<{ seqs: Scope["seqs"]; before: readonly ReplicaSnapshot[]; placed: readonly Placed[] }>,
  topics: ReadonlyMap<string, Topic>,
  afterRow: (row: number, snapshots: readonly ReplicaSnapshot[]) => void,
): readonly StateChange[] {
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

  /** Returns the replica's slot. A higher `view` discards the slot's votes, unless the replica has executed the slot. */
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
  for (const [index, each] of placed.entries()) {
    observe(each);
    if (placed[index + 1]?.row !== each.row) afterRow(each.row, snapshots);
  }
  return changes;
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
