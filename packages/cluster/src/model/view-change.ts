import { idsOf } from "@bft/basics/format";
import { leaderOf, trustsLeader } from "@bft/core/protocols";
import type { ReplicaStatus } from "@bft/replica";
import {
  type ClusterModel,
  commonestView,
  currentView,
  isHonest,
  isLying,
  type Machine,
  machinesOf,
  type Observation,
  type Reporter,
} from "./model.ts";

/** A view change or election in progress, as the honest replicas report it. */
export interface ViewChange {
  /** The view that most replicas ask for. */
  readonly view: number;
  readonly wanting: readonly number[];
  /** Those of `wanting` that are up, and have asked for the view themselves. In an election, the others only vote. */
  readonly asking: readonly number[];
  /** The primary of `view`. Null if any of several candidates can win. */
  readonly primary: number | null;
  /** How many view-changes the new primary has. Null if that primary lies, or has not asked for the view itself. */
  readonly heard: number | null;
  /** The replicas that are already in `view`, or in a later one. */
  readonly entered: readonly number[];
  /** The replicas that ask for another view. */
  readonly others: readonly { readonly replica: number; readonly view: number }[];
  /** The next timer to fire at a replica that is changing its view. */
  readonly timer: { readonly replica: number; readonly dueAtMs: number } | null;
}

/** The timers with which the built-in protocols and the templates give up on a leader. */
const TIMERS: readonly string[] = ["view-change", "election", "silence", "view", "absent", "propose", "leader", "request"];

export function hasViewTimer({ timers }: ReplicaStatus): boolean {
  return timers.some(({ timer }) => TIMERS.includes(timer));
}

/**
 * Returns the highest view that a replica of `group` is changing to.
 * Returns null if a quorum of them stays in its view.
 */
export function awaitedView(group: readonly Reporter[], quorum: number): number | null {
  const wanted = group.flatMap(({ status }) => status.machine.viewChange?.view ?? []);
  return wanted.length === 0 || group.length - wanted.length >= quorum ? null : Math.max(...wanted);
}

export function viewChangeOf({ replicas, facts }: ClusterModel): ViewChange | null {
  const honest = machinesOf(replicas.filter(isHonest));
  const present = currentView(replicas) ?? 0;
  const reports = honest.flatMap(viewsWanted).filter(({ replica, view }) => {
    if (trustsLeader(facts.protocol)) return true;
    // Reports about another replica can be out of date. So if that replica answers, only its own status counts.
    const own = honest.find(({ id }) => id === replica);
    if (own !== undefined) return own.viewChange?.view === view;
    const liar = replicas.filter(isLying).find(({ id }) => id === replica);
    // A liar's status doesn't show what its lie has asked for.
    const isOld = liar !== undefined && view <= liar.wanted.before && liar.status.machine.viewChange?.view !== view;
    return view > present && !isOld;
  });
  const highestFirst = reports.toSorted((a, b) => b.view - a.view);
  const wanted = replicas.flatMap(({ id }) => highestFirst.find(({ replica }) => replica === id) ?? []);
  const view = commonestView(wanted.map((each) => each.view));
  if (view === null) return null;
  const candidates = honest.filter(({ viewChange }) => viewChange?.view === view);
  // In Raft, a term does not determine its leader, so any candidate can win.
  const onlyCandidate = candidates.length === 1 ? candidates[0]?.id : undefined;
  const primary = leaderOf(facts.protocol, view, replicas.length) ?? onlyCandidate ?? null;
  const joined = candidates.find(({ id }) => id === primary);
  const wanting = idsOf(wanted.filter((each) => each.view === view));
  const stands = (id: number) =>
    id === (primary ?? id) && candidates.some((each) => each.id === id && each.viewChange?.votes.length !== 0);
  return {
    view,
    wanting,
    asking: wanting.filter((id) => (trustsLeader(facts.protocol) ? stands(id) : replicas[id]?.answers)),
    primary,
    heard: joined === undefined ? null : new Set([joined.id, ...(joined.viewChange?.votes ?? [])]).size,
    entered: idsOf(honest.filter((each) => each.viewChange === null && each.view >= view)),
    others: wanted.filter((each) => each.view !== view),
    timer: firstTimer(replicas.filter(({ status }) => status?.machine.viewChange)),
  };
}

/** The next value of `Observation.wanted`, for a new status of that replica. */
export function wantedAfter({ replicas }: ClusterModel, before: Observation, status: ReplicaStatus): Observation["wanted"] {
  const wants = machinesOf(replicas.filter(isHonest)).flatMap((machine) => machine.wants);
  const now = Math.max(0, ...wants.flatMap(({ replica, view }) => (replica === before.id ? view : [])));
  if (before.status?.pid !== status.pid) return { now, before: before.hasChanged ? now : before.wanted.now };
  return { now, before: before.status.behaviour === status.behaviour ? before.wanted.before : before.wanted.now };
}

function viewsWanted({ id, view, viewChange, wants }: Machine) {
  if (viewChange === null) return wants.filter((each) => each.view > view);
  return [...[id, ...viewChange.votes].map((replica) => ({ replica, view: viewChange.view })), ...wants];
}

export function nextViewChangeTimer(replicas: readonly Observation[]) {
  return firstTimer(replicas.filter(({ status }) => status?.machine.viewChange === null));
}

function firstTimer(replicas: readonly Observation[]) {
  const running = replicas.filter(isHonest).flatMap(({ id, status, heardAtMs }) => {
    const timers = status.timers.filter(({ timer }) => TIMERS.includes(timer));
    return timers.map(({ dueInMs }) => ({ replica: id, dueAtMs: heardAtMs + dueInMs }));
  });
  return running.sort((a, b) => a.dueAtMs - b.dueAtMs)[0] ?? null;
}
