import { timeSpan } from "@bft/basics/format";
import { clamp } from "@bft/core";
import { answerTimeoutOf, type SubmitOptions } from "@bft/replica";
import type { Cluster } from "../folder/cluster.ts";
import { failoverOf } from "../model/failover.ts";
import type { ClusterModel } from "../model/model.ts";
import { verdictOf } from "../model/verdict.ts";
import { failoverText } from "../model/verdict-words.ts";
import { lookAt } from "./look.ts";

const LOOK_EVERY_MS = 1_000;
/** After a failover, the new leader needs a moment for the requests that have piled up. */
const AFTERMATH_MS = 3_000;

/**
 * Returns a function that takes each look at the cluster, and says how long a request can wait in all: 0 if the usual
 * wait is enough.
 * @param tell gets the reason, once for each failover
 */
export function failoverLimit(usualMs: number, tell: (why: string) => void): (model: ClusterModel) => number {
  let latest: Readonly<{ atMs: number; limitMs: number }> | null = null;
  let toldAtSeq: number | null = null;
  return (model) => {
    if (verdictOf(model).serves === false) return 0;
    const failover = failoverOf(model);
    if (failover === null) return latest !== null && model.nowMs - latest.atMs < AFTERMATH_MS ? latest.limitMs : 0;
    const limitMs = usualMs + failover.longestMs;
    if (toldAtSeq !== model.executedTo)
      tell(`still waiting, for at most ${timeSpan(limitMs)} in all: ${failoverText(failover, model)}`);
    toldAtSeq = model.executedTo;
    latest = { atMs: model.nowMs, limitMs };
    return limitMs;
  };
}

/** Prolongs the default wait of requests while the replicas advance past faulty leaders. Requests can share it. */
export function waitForFailover(cluster: Cluster, tell: ((why: string) => void) | undefined): SubmitOptions["waitsOn"] {
  if (tell === undefined) return undefined;
  const limitIn = failoverLimit(answerTimeoutOf(cluster.config), tell);
  let latest: Promise<number> | null = null;
  let staleAtMs = 0;
  return async (waitedMs) => {
    if (latest === null || performance.now() >= staleAtMs) {
      staleAtMs = Number.POSITIVE_INFINITY;
      latest = lookAt(cluster)
        .then(limitIn)
        .finally(() => {
          staleAtMs = performance.now() + LOOK_EVERY_MS / 2;
        });
    }
    return clamp((await latest) - waitedMs, 0, LOOK_EVERY_MS);
  };
}
