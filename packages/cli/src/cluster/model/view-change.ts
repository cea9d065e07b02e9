import { leaderOf, trustsLeader } from "@bft/core/protocols";
import { type ClusterModel, currentView, isHonest, type Observation, type Reporter } from "./model.js";

export type ViewChange = NonNullable<ReturnType<typeof viewChangeOf>>;

type WantedView = Readonly<Record<"replica" | "view", number>>;

/** The timers that start a view change or an election, in any protocol. */
const TIMERS: readonly string[] = ["view-change", "election", "silence"];

type Cluster = Pick<ClusterModel, "replicas" | "facts">;

export function viewChangeOf({ replicas, facts }: Cluster) {
  const wanted = wantedViews({ replicas, facts });
  const count = (view: number) => wanted.filter((each) => each.view === view).length;
  const [most] = wanted.toSorted((a, b) => count(b.view) - count(a.view) || b.view - a.view);
  if (most === undefined) return null;
  const { view } = most;
  const honest = replicas.filter(isHonest).map(({ id, status }) => ({ id, ...status.machine }));
  const candidates = honest.filter(({ viewChange }) => viewChange?.view === view);
  // In PBFT and Multi-Paxos, a view's number determines its primary. In Raft, any candidate can win.
  const next = leaderOf(facts.protocol, view, replicas.length);
  const primary = next ?? (candidates.length === 1 ? (candidates[0]?.id ?? null) : null);
  const joined = candidates.find(({ id }) => id === primary);
  return {
    view,
    /** The replicas that want this view, according to honest replicas. Sorted by id. */
    wanting: wanted.filter((each) => each.view === view).map(({ replica }) => replica),
    primary,
    /** The number of view-changes that the new primary has, including its own. Null if the new primary is lying or has not joined. */
    heard: joined === undefined ? null : new Set([joined.id, ...(joined.viewChange?.votes ?? [])]).size,
    entered: honest.filter((each) => each.viewChange === null && each.view >= view).map(({ id }) => id),
    others: wanted.filter((each) => each.view !== view),
    timer: firstTimer(replicas.filter(({ status }) => status?.machine.viewChange)),
  };
}

function wantedViews({ replicas, facts }: Cluster): readonly WantedView[] {
  const present = currentView(replicas) ?? 0;
  const reports = replicas.filter(isHonest).flatMap(reportedBy);
  return replicas.flatMap((replica) => {
    const own = isHonest(replica) ? replica.status.machine : undefined;
    const views = reports.flatMap((report) => {
      if (report.replica !== replica.id) return [];
      // Other replicas' reports can be out of date, so the replica's own status has priority.
      const isCurrent = own === undefined ? report.view > present : own.viewChange?.view === report.view;
      return isCurrent || trustsLeader(facts.protocol) ? [report.view] : [];
    });
    return views.length === 0 ? [] : [{ replica: replica.id, view: Math.max(...views) }];
  });
}

function reportedBy({ id, status }: Reporter): readonly WantedView[] {
  const { view, viewChange, wants } = status.machine;
  if (viewChange === null) return wants.filter((each) => each.view > view);
  return [...[id, ...viewChange.votes].map((replica) => ({ replica, view: viewChange.view })), ...wants];
}

/** Ignores replicas that are already changing their view. */
export function nextViewChangeTimer(replicas: readonly Observation[]) {
  return firstTimer(replicas.filter(({ status }) => status?.machine.viewChange === null));
}

/** Returns the replica whose timer fires first, and the time on this machine's clock. */
function firstTimer(replicas: readonly Observation[]) {
  const running = replicas.filter(isHonest).flatMap(({ id, status, heardAtMs }) => {
    const timers = status.timers.filter(({ timer }) => TIMERS.includes(timer));
    return timers.map(({ dueInMs }) => ({ replica: id, dueAtMs: heardAtMs + dueInMs }));
  });
  return running.sort((a, b) => a.dueAtMs - b.dueAtMs)[0] ?? null;
}
