import { leaderOf, trustsLeader } from "@bft/core/protocols";
import { idsOf } from "../../terminal/text.js";
import { type ClusterModel, commonestView, currentView, isHonest, type Observation, type Reporter } from "./model.js";

export type ViewChange = NonNullable<ReturnType<typeof viewChangeOf>>;

type WantedView = Readonly<Record<"replica" | "view", number>>;

const TIMERS: readonly string[] = ["view-change", "election", "silence"];

type Cluster = Pick<ClusterModel, "replicas" | "facts">;

/** Returns the highest view that a replica of `group` is changing to. Returns null if a quorum of them stays in its view. */
export function awaitedView(group: readonly Reporter[], quorum: number): number | null {
  const wanted = group.flatMap(({ status }) => status.machine.viewChange?.view ?? []);
  return group.length - wanted.length >= quorum ? null : Math.max(...wanted);
}

export function viewChangeOf({ replicas, facts }: Cluster) {
  const wanted = wantedViews({ replicas, facts });
  const view = commonestView(wanted.map((each) => each.view));
  if (view === null) return null;
  const honest = replicas.filter(isHonest).map(({ id, status }) => ({ id, ...status.machine }));
  const candidates = honest.filter(({ viewChange }) => viewChange?.view === view);
  // In Raft, a term does not determine its leader, so any candidate can win.
  const onlyCandidate = candidates.length === 1 ? candidates[0]?.id : undefined;
  const primary = leaderOf(facts.protocol, view, replicas.length) ?? onlyCandidate ?? null;
  const joined = candidates.find(({ id }) => id === primary);
  return {
    view,
    wanting: idsOf(wanted.filter((each) => each.view === view)),
    primary,
    /** How many view-changes the new primary has. Null if that primary lies, or has not asked for the view itself. */
    heard: joined === undefined ? null : new Set([joined.id, ...(joined.viewChange?.votes ?? [])]).size,
    entered: idsOf(honest.filter((each) => each.viewChange === null && each.view >= view)),
    others: wanted.filter((each) => each.view !== view),
    timer: firstTimer(replicas.filter(({ status }) => status?.machine.viewChange)),
  };
}

function wantedViews({ replicas, facts }: Cluster): readonly WantedView[] {
  const present = currentView(replicas) ?? 0;
  const reports = replicas.filter(isHonest).flatMap(reportedBy);
  return replicas.flatMap((replica) => {
    const own = isHonest(replica) ? replica.status.machine : undefined;
    // What other replicas say about this one can be out of date. So if it answers, its own status must show that it wants `view`.
    const isCurrent = (view: number) => (own === undefined ? view > present : own.viewChange?.view === view);
    const reported = reports.filter((report) => report.replica === replica.id).map(({ view }) => view);
    const views = trustsLeader(facts.protocol) ? reported : reported.filter(isCurrent);
    return views.length === 0 ? [] : [{ replica: replica.id, view: Math.max(...views) }];
  });
}

function reportedBy({ id, status }: Reporter): readonly WantedView[] {
  const { view, viewChange, wants } = status.machine;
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
