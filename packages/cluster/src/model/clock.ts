import { type StatusAnswer, traceNow, wallNow } from "@bft/replica";
import type { ClusterModel, Dated } from "./model.ts";

// All times in the model come from the steady clock, so a wall clock that is set changes no duration and no order.
// They are counted from 1970 as the wall clock saw it when this program began. Until the wall clock is set, or the host
// sleeps, a time is therefore its own label. From then on, the two differ by `wallAheadMs`.

/** Add this to a time of `traceNow`, such as one in a trace, to get a time of the model. */
export const CLOCK_BEGAN_MS = wallNow() - traceNow();

/** A smaller difference between the clocks comes from reading one after the other. */
const SAME_MS = 100;

export function modelNow(): number {
  return fromSteady(traceNow());
}

function fromSteady(steadyMs: number): number {
  return Math.round(CLOCK_BEGAN_MS + steadyMs);
}

function leadOf(wallMs: number, atMs: number): number {
  return Math.abs(wallMs - atMs) < SAME_MS ? 0 : wallMs - atMs;
}

/** How far the wall clock is ahead of `modelNow`. */
export function wallAheadNow(): number {
  return leadOf(wallNow(), modelNow());
}

export function hasStepped(beforeMs: number, afterMs: number): boolean {
  return Math.abs(afterMs - beforeMs) >= SAME_MS;
}

/** How another process has dated an event. */
type Reported = Readonly<{ atMs: number; steadyMs: number }>;

/** Dates an event of a process on this host. */
export function datedHere({ atMs: wallMs, steadyMs }: Reported): Dated {
  const atMs = fromSteady(steadyMs);
  return { atMs, wallAheadMs: leadOf(wallMs, atMs) };
}

/**
 * Returns a function that dates the events in the reports of one connection to a replica.
 * Another host has its own steady clock. The report that has arrived fastest tells best how the two clocks differ.
 */
export function eventDater(isOnThisHost: boolean) {
  let shiftMs = Number.POSITIVE_INFINITY;
  return ({ events, steadyMs: reportedMs }: StatusAnswer) => {
    const nowMs = modelNow();
    shiftMs = Math.min(shiftMs, nowMs - reportedMs);
    return events.map(({ event, ...times }) => {
      if (isOnThisHost) return { ...datedHere(times), event };
      return { atMs: Math.min(nowMs, Math.round(times.steadyMs + shiftMs)), event };
    });
  };
}

/**
 * A replica begins each connection with its past events. The returned function takes the reports of all connections to
 * one replica, and leaves out the events that it has seen, because another connection would date them differently.
 */
export function withoutRepeatedEvents(): (answer: StatusAnswer) => StatusAnswer {
  let latest: Reported | undefined;
  return (answer) => {
    const isLatest = ({ atMs, steadyMs }: Reported) => steadyMs === latest?.steadyMs && atMs === latest.atMs;
    const events = answer.events.slice(answer.events.findLastIndex(isLatest) + 1);
    latest = events.at(-1) ?? latest;
    return { ...answer, events };
  };
}

/** What the wall clock showed at a time of the model. Each entry of the feed tells that for the times near it. */
export function wallTimeOf({ feed, nowMs }: Pick<ClusterModel, "feed" | "nowMs">, atMs: number): number {
  const present = { atMs: nowMs, wallAheadMs: feed.wallAheadMs ?? 0 };
  const isNearer = (a: Dated, b: Dated) => Math.abs(a.atMs - atMs) < Math.abs(b.atMs - atMs);
  const nearest = feed.entries.reduce<Dated>((best, entry) => (isNearer(entry, best) ? entry : best), present);
  return atMs + (nearest.wallAheadMs ?? 0);
}

export function wallNowOf({ feed, nowMs }: Pick<ClusterModel, "feed" | "nowMs">): number {
  return nowMs + (feed.wallAheadMs ?? 0);
}

export function labelOf({ atMs, wallAheadMs = 0 }: Dated): number {
  return atMs + wallAheadMs;
}
