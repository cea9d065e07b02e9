import { type Principal, principalName, type ReplicaId } from "../../base/ids.ts";
import type { Input } from "../machine.ts";
import type { Request } from "../replication/messages.ts";
import type { Checkpointing } from "./replica.ts";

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

/** Ask this before a message is decoded. */
export function isAffordable(r: Checkpointing, from: ReplicaId, kind: string): boolean {
  return isInBudget(r, from, kind) && r.allowances.allows(from, kind);
}

/** Runs `handle`, and charges the replica that has delivered the input for the signature checks (allowances.ts). */
export function charging(r: Checkpointing, input: Input, handle: () => void): void {
  const [checks, waiting] = [r.meter.checks, r.pool.size];
  handle();
  if (input.kind !== "message" || input.via.role !== "replica" || r.system.weakQuorum === 1) return;
  // A relayed request that is new is the client's work. The pool limits those.
  if (input.signed.kind === "request" && r.pool.size > waiting) return;
  r.allowances.charge(input.via.id, input.signed, r.meter.checks - checks);
}

/** Each replica can ask for 4 MiB per status interval, and for two batches of any size. */
export function costOfBytes(bytes: number): number {
  return Math.min(bytes / (32 << 10), BUDGET / 2 - 1);
}

/** Returns false if `from` can't afford an answer of this size. */
export function spendOnBytes(r: Checkpointing, from: ReplicaId, bytes: number): boolean {
  const spent = (r.spent.get(from) ?? 0) + costOfBytes(bytes);
  if (spent <= BUDGET) r.spent.set(from, spent);
  return spent <= BUDGET;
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
 * Whoever delivers the request pays. So no client can starve another, and no replica can starve a client by relaying
 * its old requests.
 */
export function mayAnswerAgain({ answeredAgain, state }: Checkpointing, request: Request, via: Principal): boolean {
  const length = state.clients.cachedLength(request);
  if (length === 0) return true;
  const payer = principalName(via);
  const sum = (answeredAgain.get(payer) ?? 0) + length;
  if (sum > ANSWERED_AGAIN_MAX) return false;
  answeredAgain.set(payer, sum);
  return true;
}

export function renewBudgets(r: Checkpointing): void {
  r.spent.clear();
  r.answeredAgain.clear();
  r.allowances.onInterval(r.isBehind);
  r.joins.onInterval(r.state, r.config.replicas);
}
