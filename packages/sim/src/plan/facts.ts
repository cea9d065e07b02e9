import { type ClientId, clientPrincipal, noOp } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { ClusterFacts, Timing } from "../checkers/checker.js";
import { simPorts } from "../world/keys.js";
import { HICCUP_SHARE, lyingReplicas, type Plan } from "./plan.js";

export function factsOf(plan: Plan): ClusterFacts {
  const { protocol, replicas, faults, clients, network, settings } = plan;
  return {
    ...settings,
    protocol,
    replicas,
    faults,
    clients,
    liars: lyingReplicas(plan),
    calm:
      isTimely(plan, onlyHiccups(plan)) &&
      lyingReplicas(plan).length + plan.lyingClients.length === 0 &&
      10 * network.delayMsMax <= settings.viewChangeTimeoutMs &&
      4 * settings.statusIntervalMs <= settings.viewChangeTimeoutMs &&
      // If messages overtake each other, the first request that a backup receives can be the last one that the primary proposes.
      (!network.reorder || workMsOf(plan) <= settings.viewChangeTimeoutMs),
    timing: timingOf(plan),
    nullDigest: noOp(simPorts(clientPrincipal(0 as ClientId))).digest,
    historyComplete: true,
    exactOrder: true,
    answersOnly: plan.heal.answersOnly === true,
  };
}

/** True if the only faults are short link failures, with long pauses in between. */
function onlyHiccups({ actions, settings }: Plan): boolean {
  const { viewChangeTimeoutMs, statusIntervalMs } = settings;
  const pauseMs = 2 * viewChangeTimeoutMs;
  let begun: number | null = null;
  let ended = -pauseMs;
  for (const { at, kind } of actions) {
    if (kind === "submit") continue;
    if (kind === "mend" && begun !== null && at - begun <= HICCUP_SHARE * viewChangeTimeoutMs) {
      begun = null;
      ended = at;
    } else if ((kind === "cut" || kind === "lose") && (begun === null ? at >= ended + pauseMs : at === begun)) begun = at;
    else return false;
  }
  return begun === null && 5 * statusIntervalMs <= viewChangeTimeoutMs;
}

/** True if no message is lost or late, all clocks are exact, and no correct replica stops. */
function isTimely(plan: Plan, noFaults = plan.actions.every(({ kind }) => kind === "submit")): boolean {
  const { replicas, network, settings, heal } = plan;
  return (
    network.drop === 0 &&
    network.late === 0 &&
    (heal.trials ?? []).length === 0 &&
    heal.core.length === replicas - lyingReplicas(plan).length &&
    settings.clockRates.every((rate) => rate === 1) &&
    noFaults
  );
}

/** Every batch takes three message delays between replicas, and its replies take one more. */
const BATCH_DELAYS = 4;

/** The longest time that the cluster needs for all requests that can be open at once. */
function workMsOf({ replicas, clients, lyingClients, network, settings }: Plan): number {
  const { clientWindow, batchOperationsMax, pipelineDepth } = settings;
  // A lying client can send each replica a full window of different requests. Most requests have at most three operations.
  const waiting = clientWindow * (clients + replicas * lyingClients.length);
  const perRound = pipelineDepth * Math.max(1, Math.floor(batchOperationsMax / 3));
  return BATCH_DELAYS * network.delayMsMax * (2 + Math.ceil(waiting / perRound));
}

function timingOf(plan: Plan): Timing | null {
  const { faults, network, settings } = plan;
  const { viewChangeTimeoutMs, statusIntervalMs, clientRetryMs } = settings;
  const liarsMax = protocolNamed(plan.protocol).toleratesLies ? faults : 0;
  const workMs = workMsOf(plan);
  // A replica can drop a message that arrives out of order. The others resend it after the next status message.
  const isQuick = 2 * workMs + 2 * statusIntervalMs <= viewChangeTimeoutMs;
  if (!isTimely(plan) || lyingReplicas(plan).length > liarsMax || !isQuick) return null;
  const batchMs = BATCH_DELAYS * network.delayMsMax;
  return { faults, viewChangeTimeoutMs, statusIntervalMs, clientRetryMs, batchMs, serviceMs: workMs + 2 * statusIntervalMs };
}
