import { protocolNamed } from "@bft/core/protocols";
import type { Plan } from "../../plan/plan.ts";
import { HEALED_WITHIN_MS } from "../../random-plans/random-plan.ts";

/** A correct protocol needs about f+1 views once its timeouts suffice. Large clusters get four for each replica. */
const VIEWS = 100;
/** A protocol can count the ticks of one short timer, instead of starting a long one. */
const TICKS = 20_000;
/** Messages can put a timer off again and again, and still let it fire in the end. */
const RESTARTS = 100;
/** Shrinking tries hundreds of changes to a known stall. It judges them hastily, and only its result in full. */
const HASTY = { turns: 6, ticks: 2_000, restarts: 12 };
/** A quiet cluster gets the time of so many messages, and of so many intervals of its replicas and clients. */
const QUIET = { delays: 500, intervals: 48 };
/** A view needs a few messages in a row, so a timeout below this many delays is too short. */
const DELAYS_PER_VIEW = 8;
/** A generous number of steps in a view, for each pair of replicas. */
const STEPS_PER_PAIR = 20;

/** A timer that is due after this time never fires: it is 139 years. Later times would lose their milliseconds. */
export const HORIZON_MS = 2 ** 42;

/** How long a run without a deadline waits. judge.ts says how these limits are used. */
export interface Limits {
  readonly replicas: number;
  readonly isHasty: boolean;
  /** The views without a decision that make a stall. */
  readonly views: number;
  /** How often a timer must have fired without progress to be spent. A firing that sends counts more (wait.ts). */
  readonly ticks: number;
  /** How often messages must have restarted a timer without progress for it to be spent. */
  readonly restarts: number;
  /** Nothing is a dead end until the cluster has made no progress for so long. */
  readonly quietMs: number;
  /** The longest time that a message takes after the faults. */
  readonly delayMs: number;
  /** The shortest timeout that suffices for such messages. */
  readonly sufficientMs: number;
  /** The steps of replicas that are enough for all `views`, unless the protocol counts ticks or sends heartbeats. */
  readonly steps: number;
}

export function limitsOf({ protocol, replicas, network, settings, heal }: Plan): Limits {
  const isHasty = heal.isHasty === true;
  const delayMs = Math.max(network.delayMsMax, ...(heal.moves ?? []).map((move) => (move.kind === "delay" ? move.ms : 0)));
  const intervalMs = Math.max(settings.statusIntervalMs, settings.clientRetryMs);
  const views = isHasty ? HASTY.turns * replicas : viewsMaxOf(protocol, replicas);
  const ticks = isHasty ? HASTY.ticks : TICKS;
  return {
    replicas,
    isHasty,
    views,
    ticks,
    restarts: isHasty ? HASTY.restarts : RESTARTS,
    quietMs: Math.max(HEALED_WITHIN_MS, QUIET.delays * delayMs, QUIET.intervals * intervalMs),
    delayMs,
    sufficientMs: DELAYS_PER_VIEW * delayMs,
    steps: views * STEPS_PER_PAIR * replicas ** 2 + ticks * replicas,
  };
}

/** Where replicas compete for the lead, each uses up views of its own, and only chance ends their duel. */
export function viewsMaxOf(protocol: string, replicas: number): number {
  return protocolNamed(protocol).toleratesLies ? Math.max(VIEWS, 4 * replicas) : VIEWS * replicas;
}
