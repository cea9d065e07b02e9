import type { ReplicaId } from "../ids.js";
import type { Request } from "../replication/messages.js";
import type { Checkpointing } from "./replica.js";

/**
 * The work that each replica can cause per status interval. One unit is about two signature checks.
 * It is more than a correct replica needs, but not enough to overload this replica.
 */
const BUDGET = 128;

export const STATE_COSTS = { "fetch-state": 2, "stable-checkpoint": 8 };

/** These messages are free if this replica has asked for them (catch-up.ts). */
const ANSWERS: ReadonlySet<string> = new Set(["committed", "stable-checkpoint"]);

export function isInBudget(r: Checkpointing, from: ReplicaId, kind: string): boolean {
  const cost = costOf(r, from, kind);
  return cost === undefined || (r.spent.get(from) ?? 0) + cost <= BUDGET;
}

export function spend(r: Checkpointing, from: ReplicaId, kind: string, cost = costOf(r, from, kind) ?? 0): void {
  r.spent.set(from, (r.spent.get(from) ?? 0) + cost);
}

function costOf(r: Checkpointing, from: ReplicaId, kind: string): number | undefined {
  return r.catchUp.pull?.source === from && ANSWERS.has(kind) ? 0 : r.rules.costs[kind];
}

/**
 * Per status interval, a client gets this many characters of answers to requests that it resends.
 * Two of the longest answers fit.
 */
const ANSWERED_AGAIN_MAX = 1 << 19;

/**
 * Counts the answer towards a limit, because a short request can have a long answer.
 * Each client has its own limit, so that none can starve another.
 */
export function mayAnswerAgain({ answeredAgain, state }: Checkpointing, request: Request): boolean {
  const { client } = request;
  const length = state.clients.cachedLength(request);
  if (length === 0) return true;
  const sum = (answeredAgain.get(client) ?? 0) + length;
  if (sum > ANSWERED_AGAIN_MAX) return false;
  answeredAgain.set(client, sum);
  return true;
}

export function renewBudgets(r: Checkpointing): void {
  r.spent.clear();
  r.answeredAgain.clear();
  r.joins.onInterval(r.state, r.config.replicas);
}
