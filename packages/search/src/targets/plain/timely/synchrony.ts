import { without } from "@bft/core";
import type { History, Snapshot, Step } from "../cluster.ts";
import type { PlayOf, SynchronyOf } from "./plays.ts";

/** GST, the time at which the network becomes timely. All timers that run then count as started at 0. */
const GST_MS = 1;

export type Play = PlayOf<Snapshot>;
export type Synchrony = SynchronyOf<Snapshot, History>;

/** The network becomes timely: the running replicas resend their latest messages, and all others are lost. */
export function afterGst(from: Snapshot, down: readonly number[]): Snapshot {
  const nodes = from.nodes.map((state) => ({ ...state, timers: state.timers.map((timer) => ({ ...timer, due: timer.ms })) }));
  const pending = nodes
    .flatMap(({ timers }, to) =>
      timers.flatMap(({ name, due, fired }): Step[] => (fired ? [] : [{ kind: "timer", timer: name, to, at: due }])),
    )
    .sort((a, b) => a.at - b.at);
  return {
    ...from,
    nodes,
    pending,
    synchrony: { after: from.history, now: GST_MS, down, plays: [], cues: [], seen: [], postponing: [] },
  };
}

export function runningIn({ roles, synchrony }: Snapshot): readonly number[] {
  return without(roles.correct, ...(synchrony?.down ?? []));
}

/** Whether anything has happened before GST, except that the replicas have started. */
export function hasWayIn({ synchrony }: Snapshot): boolean {
  const after = synchrony?.after;
  return after?.before !== null || after.steps.some(({ kind }) => kind === "message" || kind === "timer");
}

/** The plays in which a correct replica has led in vain. A view that began before GST was often lost by then. */
export function failedLeadersIn(snapshot: Snapshot): number {
  const running = runningIn(snapshot);
  const plays = snapshot.synchrony?.plays.slice(hasWayIn(snapshot) ? 1 : 0) ?? [];
  return plays.filter(({ leader }) => running.includes(leader)).length;
}
