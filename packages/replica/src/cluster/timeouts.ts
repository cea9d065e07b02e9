import { usableCores } from "../cores.ts";
import { type ClusterConfig, DEFAULT_TIMEOUTS, isSpread } from "./config.ts";

type Timeouts = ClusterConfig["timeouts"];

/** The default timeouts suffice while a round from all to all gives each core about this many messages. */
const MESSAGES_PER_CORE = 160;

/** How many times as long as usual replicas must wait for each other, if they all run on this host. */
export function crowdingOf(replicas: number, cores = usableCores()): number {
  return Math.max(1, Math.round(replicas ** 2 / cores / MESSAGES_PER_CORE));
}

/** The timeouts for replicas that all run on this host. None is shorter than in `least`. */
export function fittedTimeouts(replicas: number, least = DEFAULT_TIMEOUTS, cores?: number): Timeouts {
  const crowding = crowdingOf(replicas, cores);
  // Statuses add to the load. The other two timeouts grow half as fast, because each failover waits for them.
  const halfway = (1 + crowding) / 2;
  const fitted = (name: keyof Timeouts, factor: number) => Math.max(least[name], factor * DEFAULT_TIMEOUTS[name]);
  return {
    viewChangeMs: fitted("viewChangeMs", halfway),
    statusMs: fitted("statusMs", crowding),
    clientRetryMs: fitted("clientRetryMs", halfway),
  };
}

/** A view timeout that the user has chosen holds exactly, whatever the regions and the host would need. */
export function withViewTimeout(timeouts: Timeouts, viewChangeMs = timeouts.viewChangeMs): Timeouts {
  return { ...timeouts, viewChangeMs };
}

export const ANSWER_TIMEOUT_MS = 10_000;
/** Several leaders in a row can fail, and their timeouts grow. So many default timeouts fit into the usual wait. */
const VIEW_TIMEOUTS_PER_ANSWER = 6;

/** How long a command waits for the answer to a request, unless the user says otherwise. */
export function answerTimeoutOf(config: ClusterConfig): number {
  const crowding = isSpread(config) ? 1 : crowdingOf(config.replicas.length);
  return answerTimeoutWith(config.timeouts.viewChangeMs, crowding);
}

export function answerTimeoutWith(viewTimeoutMs: number, crowding = 1): number {
  return Math.max(crowding * ANSWER_TIMEOUT_MS, VIEW_TIMEOUTS_PER_ANSWER * viewTimeoutMs);
}

const CHANGE_TIMEOUT_MS = 60_000;

/** How long a command waits for a reconfiguration to be ordered, and then for its confirmation. */
export function changeTimeoutOf(config: ClusterConfig): number {
  return Math.max(CHANGE_TIMEOUT_MS, answerTimeoutOf(config));
}
