import { newModel, type WatchAction } from "@bft/cluster/model/observe";
import { range, type TraceEvent } from "@bft/core";
import { leaderOf, protocolNamed } from "@bft/core/protocols";
import { Ledger, rulesOf } from "@bft/observe/account";
import type { ReplicaEvent } from "@bft/replica";
import { facts, isDown, reported, runs, START_MS, status } from "../../../cluster/test/support/fixtures.ts";
import { stepped } from "../../src/dashboard/figure/replay.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import { type DashboardAction, type DashboardState, initialState, type Size } from "../../src/dashboard/state.ts";

/** The event that a replica reports along with this event of its trace. */
export function reportOf(event: TraceEvent): ReplicaEvent["event"] | null {
  if (event.kind === "view-change-started" || event.kind === "view-entered") return event;
  if (event.kind === "behaves") return { kind: "behaviour", behaviour: event.behaviour };
  if (event.kind === "evidence") {
    const { accused, first } = event;
    return { kind: "evidence", accused, message: first.kind, seq: "seq" in first ? first.seq : null };
  }
  if (event.kind === "link-fault") {
    const cut = { cut: true, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
    return { kind: "link-fault", replicas: event.towards, fault: event.fault === null ? null : cut };
  }
  const first = event.kind === "executed" ? event.requests[0]?.operations[0] : undefined;
  if (event.kind !== "executed" || first === undefined) return null;
  return { kind: "executed", seq: event.seq, view: event.view, operations: event.requests.length, first };
}

/** What a dashboard hears from the replicas of a simulated run. */
function actionsOf(events: readonly TraceEvent[], protocol: string, replicas: number): readonly WatchAction[] {
  const machine = { view: 0, primary: leaderOf(protocol, 0, replicas), lastExecuted: 0 };
  const statuses = range(replicas).map((id) =>
    status(id, replicas, { protocol, machine: { ...machine, isPrimary: id === machine.primary } }),
  );
  const first = statuses.flatMap((each) => [runs(each.id), reported(each)]);
  const later = events.flatMap((event): WatchAction[] => {
    const before = "replica" in event ? statuses[event.replica] : undefined;
    if (before === undefined) return [];
    const { id } = before;
    const atMs = START_MS + event.at;
    if (event.kind === "crashed") return [isDown(id, atMs)];
    const entered = event.kind === "view-entered" && {
      view: event.view,
      primary: event.primary,
      isPrimary: event.primary === id,
    };
    const now = {
      ...before,
      ...(event.kind === "started" && { behaviour: null }),
      ...(event.kind === "behaves" && { behaviour: event.behaviour }),
      ...(event.kind === "evidence" && { convicted: [...before.convicted, event.accused] }),
      machine: { ...before.machine, ...entered, ...(event.kind === "executed" && { lastExecuted: event.seq }) },
    };
    statuses[id] = now;
    if (event.kind === "started") return [runs(id, atMs), reported(now, atMs)];
    const report = reportOf(event);
    return report === null ? [] : [reported(now, atMs, [report])];
  });
  return [...first, ...later];
}

/** A dashboard that has watched this simulated run from its beginning. Its replay has come to rest. */
export function watched(events: readonly TraceEvent[], protocol: string, faults: number, size: Size): DashboardState {
  const replicas = protocolNamed(protocol).replicasFor(faults);
  const rules = rulesOf(protocol, replicas, faults);
  const ledger = new Ledger(rules);
  for (const event of events) ledger.observe(event);
  const accounts = ledger.takeChanged().flatMap((seq) => ledger.accountOf(seq) ?? []);
  const own = { ...facts(faults), protocol, quorum: rules.quorum, addresses: facts(faults).addresses.slice(0, replicas) };
  const actions: readonly DashboardAction[] = [
    ...actionsOf(events, protocol, replicas),
    { kind: "accounts", news: { accounts, gone: [], clockBeganMs: START_MS }, atMs: START_MS },
  ];
  const initial = initialState({ cluster: newModel(own, START_MS), size, owned: true, behaviours: [] });
  const state = actions.reduce((before, action) => reduce(before, action).state, initial);
  return { ...state, replay: { ...stepped(state.replay, Number.POSITIVE_INFINITY), isPaused: false } };
}
