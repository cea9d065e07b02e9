import { protocolNamed } from "@bft/core/protocols";
import type { Plan } from "../../plan/plan.js";
import { HEALED_WITHIN_MS } from "../../random-plans/random-plan.js";

// How long a run without a deadline waits (docs/adr/0180-stalls.md).

/** A correct protocol needs about f+1 views once its timeouts suffice. Large clusters get four for each replica. */
const VIEWS = 100;
/** Liars can put a timer off, or replicas can time out again and again in one view. */
const TIMEOUTS = 100;
/** A protocol can count the ticks of one short timer, instead of starting a long one. */
const TICKS = 20_000;
/** For trying changes to a known stall: turns of the leaders, timeouts and ticks. */
const HASTY = { turns: 6, timeouts: 12, ticks: 2_000 };
/** Batches without a new request can follow each other quickly, while the waiting one is still on its way. */
const EMPTY_FACTOR = 5;
/** A quiet cluster gets the time of so many messages, and of so many intervals of its replicas and clients. */
const QUIET = { delays: 500, intervals: 48 };

/** A timer that is due after this time never fires: it is 139 years. Later times would lose their milliseconds. */
export const HORIZON_MS = 2 ** 42;

export interface Limits {
  /** The views without a decision after which a run fails. */
  readonly views: number;
  /** The same if the replicas decide batches without a new request. */
  readonly viewsWithEmptyBatches: number;
  /** The timeouts in one view after which it fails. */
  readonly timeouts: number;
  /** How often in a row a timer of the protocol fires although it sends nothing. */
  readonly ticks: number;
  /** Nothing is a dead end until the cluster has been quiet for so long. */
  readonly quietMs: number;
  /** The longest time that a message takes after the faults. */
  readonly delayMs: number;
}

export function limitsOf({ protocol, replicas, network, settings, heal }: Plan): Limits {
  const delayMs = Math.max(network.delayMsMax, ...(heal.moves ?? []).map((move) => (move.kind === "delay" ? move.ms : 0)));
  const intervalMs = Math.max(settings.statusIntervalMs, settings.clientRetryMs);
  const quietMs = Math.max(HEALED_WITHIN_MS, QUIET.delays * delayMs, QUIET.intervals * intervalMs);
  const views = heal.isHasty ? HASTY.turns * replicas : viewsMaxOf(protocol, replicas);
  const { timeouts, ticks } = heal.isHasty ? HASTY : { timeouts: TIMEOUTS, ticks: TICKS };
  return { views, viewsWithEmptyBatches: EMPTY_FACTOR * views, timeouts, ticks, quietMs, delayMs };
}

/** Where replicas compete for the lead, each uses up views of its own, and only chance ends their duel. */
export function viewsMaxOf(protocol: string, replicas: number): number {
  return protocolNamed(protocol).toleratesLies ? Math.max(VIEWS, 4 * replicas) : VIEWS * replicas;
}
