import { type ClientId, clientPrincipal, mostFaulty, noOp, stakeOf, stakesField } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { simPorts } from "@bft/lies";
import type { ClusterFacts, Timing } from "@bft/observe";
import { HICCUP_SHARE, lyingReplicas, type Plan } from "../plan/plan.ts";

export function factsOf(plan: Plan): ClusterFacts {
  const { protocol, replicas, faults, clients, network, settings } = plan;
  const { checkpointInterval, clientWindow, batchOperationsMax, viewChangeTimeoutMs, statusIntervalMs } = settings;
  const liars = lyingReplicas(plan);
  const isQuick = 10 * network.delayMsMax <= viewChangeTimeoutMs && 4 * statusIntervalMs <= viewChangeTimeoutMs;
  // With reordering, the request that a backup is timing can be the last that the primary orders.
  // If ordering all open requests takes longer than the timeout, that backup rightly starts a view change.
  const canTimeOut = network.reorder && workMsOf(plan) > viewChangeTimeoutMs;
  return {
    protocol,
    replicas,
    faults,
    ...stakesField(plan),
    clients,
    checkpointInterval,
    clientWindow,
    batchOperationsMax,
    liars,
    calm: isQuick && !canTimeOut && liars.length + plan.lyingClients.length === 0 && isTimely(plan) && onlyHiccups(plan),
    timing: timingOf(plan),
    nullDigest: noOp(simPorts(clientPrincipal(0 as ClientId))).digest,
    historyComplete: true,
    exactOrder: true,
    answersOnly: plan.heal.answersOnly === true,
  };
}

function onlyHiccups({ actions, settings }: Plan): boolean {
  const { viewChangeTimeoutMs, statusIntervalMs } = settings;
  const pauseMs = 2 * viewChangeTimeoutMs;
  let begun: number | null = null;
  let ended = -pauseMs;
  for (const { at, kind } of actions) {
    if (kind === "submit") continue;
    const mayBegin: boolean = begun === null ? at >= ended + pauseMs : at === begun;
    const mayEnd = begun !== null && at - begun <= HICCUP_SHARE * viewChangeTimeoutMs;
    if (mayBegin && (kind === "cut" || kind === "lose")) begun = at;
    else if (mayEnd && kind === "mend") {
      begun = null;
      ended = at;
    } else return false;
  }
  return begun === null && 5 * statusIntervalMs <= viewChangeTimeoutMs;
}

/**
 * True if, apart from the plan's actions, no message is lost or late, all clocks are exact, and no correct replica
 * stops.
 */
function isTimely(plan: Plan): boolean {
  const { replicas, network, settings, heal } = plan;
  const allKeepRunning = (heal.trials ?? []).length === 0 && heal.core.length === replicas - lyingReplicas(plan).length;
  // The change to the later rules ends a few epochs, as crashes would.
  return (
    settings.began === undefined &&
    allKeepRunning &&
    heal.moves === undefined &&
    network.drop === 0 &&
    network.late === 0 &&
    settings.clockRates.every((rate) => rate === 1)
  );
}

/** Every batch takes three message delays between replicas, and its replies take one more. */
const BATCH_DELAYS = 4;

/** The longest time that the cluster needs for all requests that can be open at once. */
function workMsOf({ replicas, clients, lyingClients, network, settings }: Plan): number {
  const { clientWindow, batchOperationsMax, pipelineDepth } = settings;
  // A lying client can send each replica a full window of different requests.
  // Most requests have at most three operations.
  const waiting = clientWindow * (clients + replicas * lyingClients.length);
  const perRound = pipelineDepth * Math.max(1, Math.floor(batchOperationsMax / 3));
  return BATCH_DELAYS * network.delayMsMax * (2 + Math.ceil(waiting / perRound));
}

function timingOf(plan: Plan): Timing | null {
  const { faults, network, settings } = plan;
  const { viewChangeTimeoutMs, statusIntervalMs, clientRetryMs } = settings;
  const liarsMax = protocolNamed(plan.protocol).toleratesLies ? faults : 0;
  const workMs = workMsOf(plan);
  // The timeout must also cover status intervals: a replica that drops an early message gets it again only after its
  // next status report.
  const isQuick = 2 * workMs + 2 * statusIntervalMs <= viewChangeTimeoutMs;
  const hasFaults = plan.actions.some(({ kind }) => kind !== "submit");
  if (hasFaults || !isTimely(plan) || stakeOf(plan, lyingReplicas(plan)) > liarsMax || !isQuick) return null;
  const batchMs = BATCH_DELAYS * network.delayMsMax;
  const serviceMs = workMs + 2 * statusIntervalMs;
  return { faults: mostFaulty(plan), viewChangeTimeoutMs, statusIntervalMs, clientRetryMs, batchMs, serviceMs };
}
