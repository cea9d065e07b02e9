import { checkerOf, type Violation } from "@bft/observe";
import type { Plan } from "../plan/plan.ts";
import { type SimulationStats, simulate } from "../run/simulate.ts";
import { type Attack, CLIENTS } from "./attack.ts";

/**
 * Shorter waits count as this long. It is one status interval, which any lost message can cost.
 * Otherwise, 30 ms instead of 3 ms would look worse than a minute instead of ten seconds.
 */
export const WAIT_MIN_MS = 250;

/** A time in virtual milliseconds. If `isOpen`, the run ended first, so the true time is longer. */
interface Wait {
  readonly ms: number;
  readonly isOpen: boolean;
}

/** What one attack has cost. */
export interface Slowdown {
  /** `answer` is the longest wait of the correct client. `catch-up` is the time that the returning replica needs. */
  readonly of: "answer" | "catch-up";
  readonly wait: Wait;
  /** The same with a silent culprit. */
  readonly control: Wait;
  readonly factor: number;
  /** True if a client has made a correct leader lose its view. */
  readonly deposes: boolean;
  /** How often the culprit has lied. */
  readonly lies: number;
  /** A broken rule ends a run, so the times then mean nothing. */
  readonly violation: (Violation & { readonly inControl: boolean }) | null;
}

/** Runs the attack and its control. Of the two measures, returns the one with the higher factor. */
export function measureSlowdown(attack: Attack): Slowdown {
  const [run, control] = [timed(attack.plan, attack), timed(attack.control, attack)];
  const compared = (of: Slowdown["of"]) => {
    const factor = Math.max(run[of].ms, WAIT_MIN_MS) / Math.max(control[of].ms, WAIT_MIN_MS);
    return { of, wait: run[of], control: control[of], factor };
  };
  const [answer, catchUp] = [compared("answer"), compared("catch-up")];
  // After a crash, views fail in any case.
  const isAlone = attack.culprit === "client" && attack.absent === null;
  const violation = control.violation ?? run.violation;
  return {
    ...(attack.absent?.returns && catchUp.factor > answer.factor ? catchUp : answer),
    deposes: isAlone && hasLostViews(run.stats, control.stats),
    lies: run.stats.lies + run.stats.clientLies,
    violation: violation && { ...violation, inControl: control.violation !== null },
  };
}

/** In a chained protocol, the proof of a decision is from a later view, by at most this many. */
const CHAIN_MAX = 3;

/** Views either last, or there is one for each sequence number. Of other protocols, this can't tell. */
function hasLostViews(run: SimulationStats, control: SimulationStats): boolean {
  const spare = ({ view, executed }: SimulationStats) => view - executed;
  if (2 * control.view < control.executed) return run.view > control.view;
  return Math.abs(spare(control)) <= CHAIN_MAX && spare(run) > spare(control);
}

function timed(plan: Plan, { absent }: Attack) {
  const open = new Map<number, number>();
  let longestMs = 0;
  let highest = 0;
  /** The returning replica must reach what the others had executed when it started. */
  let returned = null as { readonly at: number; readonly goal: number; reachedAt: number | null } | null;
  let isDown = false;

  const progress = ({ at, replica, seq }: { readonly at: number; readonly replica: number; readonly seq: number }) => {
    highest = Math.max(highest, seq);
    if (returned !== null && replica === absent?.replica && seq >= returned.goal) returned.reachedAt ??= at;
  };
  const stopwatch = checkerOf("slowdown", {
    invoked({ at, heldSince = at, client, timestamp }) {
      if (client === CLIENTS.correct) open.set(timestamp, heldSince);
    },
    answered({ at, client, timestamp }) {
      if (client !== CLIENTS.correct) return;
      longestMs = Math.max(longestMs, at - (open.get(timestamp) ?? at));
      open.delete(timestamp);
    },
    crashed({ replica }) {
      isDown ||= replica === absent?.replica;
    },
    started({ at, replica, lastExecuted }) {
      if (!isDown || replica !== absent?.replica) return;
      returned ??= { at, goal: highest, reachedAt: null };
      progress({ at, replica, seq: lastExecuted });
    },
    executed: progress,
    "state-installed": progress,
  });
  const { violation, stats } = simulate(plan, null, [() => stopwatch]);
  const endMs = stats.simulatedMs;
  const openMs = endMs - Math.min(endMs, ...open.values());
  const catchUpMs = returned === null ? 0 : (returned.reachedAt ?? endMs) - returned.at;
  return {
    answer: { ms: Math.round(Math.max(longestMs, openMs)), isOpen: openMs > longestMs },
    "catch-up": { ms: Math.round(catchUpMs), isOpen: returned?.reachedAt === null },
    violation,
    stats,
  };
}
