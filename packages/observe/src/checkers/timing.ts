import { getOrCreate, range, viewName, withViewNames } from "@bft/core";
import { type Checker, checkerOf, type EventOf, type Finding, finding, list, type Timing } from "./checker.ts";
import type { Knowledge } from "./knowledge.ts";

/**
 * The longest wait for an answer (docs/start/guarantees.md). Each view change after the first doubles the timeout.
 */
export function longestWaitMs(timing: Timing, viewChanges: number): number {
  const { faults, viewChangeTimeoutMs, statusIntervalMs, clientRetryMs, serviceMs } = timing;
  let wait = clientRetryMs + serviceMs;
  for (let liar = 0; liar < faults; liar++) {
    const timeoutMs = viewChangeTimeoutMs * 2 ** Math.max(0, viewChanges + liar - 1);
    // A backup gives up on its primary after four timeouts, rounded up to whole status intervals.
    // Time in which the backup is behind doesn't count.
    // A lying primary can keep the backup behind for half of the time, so the wait can be twice as long.
    wait += 2 * (4 * timeoutMs + 2 * statusIntervalMs);
    // The next liar starts its view just before the timeout.
    if (liar > 0) wait += timeoutMs;
  }
  return wait;
}

/** Fairness: if messages arrive in time, answers do too, whatever f liars and the other clients do. */
export function boundedWait({ facts }: Knowledge): Checker {
  const { timing } = facts;
  if (timing === null) return checkerOf("bounded-wait", {});
  const open = new Map<string, { readonly at: number; readonly deadline: number; readonly operations: readonly string[] }>();
  /** The wait for a client's pace counts, so the time limit of these requests can end before that of the oldest one. */
  const held = new Set<string>();
  const viewChanges = new Map<number, number>();

  function ask({ client, timestamp }: EventOf<"invoked" | "fell-back">, at: number, operations: readonly string[]): void {
    const deadline = at + longestWaitMs(timing as Timing, Math.max(0, ...viewChanges.values()));
    open.set(`${client}/${timestamp}`, { at, deadline, operations });
  }

  /** By default, checks only the oldest request, because all time limits are almost the same. */
  function overdue(now: number, name = open.keys().next().value ?? ""): Finding | null {
    const request = open.get(name);
    if (request === undefined || now <= request.deadline) return null;
    const { at, deadline, operations } = request;
    open.delete(name);
    const what = `request ${name} [${list(operations)}], submitted at ${at} ms, was not answered within ${Math.round(deadline - at)} ms, although the network delivers messages in time.`;
    return { what, replicas: [], seq: null };
  }

  const checker = checkerOf(
    "bounded-wait",
    {
      invoked(event) {
        // A fast read has no time limit until it falls back to ordering.
        if (!event.readOnly) ask(event, event.heldSince ?? event.at, event.operations);
        if (event.heldSince !== undefined) held.add(`${event.client}/${event.timestamp}`);
      },
      "fell-back": (event) => ask(event, event.at, []),
      answered({ at, client, timestamp }) {
        const name = `${client}/${timestamp}`;
        const late = held.delete(name) ? overdue(at, name) : null;
        open.delete(name);
        return late;
      },
      "view-change-started": ({ replica }) => void viewChanges.set(replica, (viewChanges.get(replica) ?? 0) + 1),
      // These events only make `observe` check the deadlines more often.
      "client-behaves": () => null,
      executed: () => null,
    },
    (now) => overdue(now),
  );
  return { ...checker, observe: (event) => checker.observe(event) ?? checker.finish(event.at) };
}

/**
 * If messages arrive in time, no correct primary is replaced.
 * But Raft can need several elections to find a leader (§5.2).
 */
export function needlessViewChange(knowledge: Knowledge): Checker {
  const { facts, viewWord } = knowledge;
  if (!facts.calm && facts.timing === null) return checkerOf("needless-view-change", {});
  let crashed = false;
  /** View changes are allowed until all replicas have followed the same leader. */
  let settled = knowledge.leaderOf(0) !== null;
  const followers = new Map<number, Set<number>>();
  const views = new Map<number, number>();

  /** A lying primary might have left a replica so far behind that it needs another view change. */
  const liarHasLed = (until: number) =>
    range(Math.min(until + 1, facts.replicas)).some((i) => knowledge.lies(knowledge.primaryOf(until - i)));

  return checkerOf("needless-view-change", {
    crashed() {
      crashed = true;
    },
    "view-entered"({ replica, view }) {
      views.set(replica, view);
      settled ||= getOrCreate(followers, view, () => new Set<number>()).add(replica).size === facts.replicas;
    },
    "view-change-started"({ replica, view, because }) {
      const left = views.get(replica) ?? 0;
      views.set(replica, view);
      if (crashed || !settled || (!facts.calm && liarHasLed(left))) return null;
      return finding(replica, `asked for ${viewWord} ${viewName(view)} although nothing was wrong: ${withViewNames(because)}`);
    },
  });
}
