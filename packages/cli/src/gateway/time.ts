import { setTimeout as sleep } from "node:timers/promises";
import { agreedTime } from "@bft/core";
import type { ClusterClient } from "@bft/replica";
import { quorumOf } from "../cluster/cluster.js";

const ASK_EVERY_MS = 1000;
const ANSWER_MS = 500;
/** At startup, we wait this long for replicas that are down. */
const PATIENCE_MS = 2000;
/** Changes of the agreed time up to this size are ignored, because they come from network delays. */
const EXACT_MS = 20;

/**
 * Returns a clock with the time on which the replicas agree. If a gateway used its own machine's clock, it could expire others' locks too early.
 * Resolves when the time is known, or after two seconds if too few replicas have reported their time.
 */
export async function clusterTime(client: Pick<ClusterClient, "timesAhead" | "config">) {
  /** How far the agreed time is ahead of `performance.now()`. Null until enough replicas have reported their time. */
  let aheadMs = null as number | null;

  async function ask(isPatient: boolean): Promise<void> {
    const { config } = client;
    const said = (await client.timesAhead(ANSWER_MS)).filter((each) => each !== null);
    // Replicas of an earlier release do not report their time, so use our own clock in their place.
    const times = said.map((each) => (each === "earlier-release" ? Date.now() - performance.now() : each));
    const isEnough = !isPatient && aheadMs === null && times.length >= quorumOf(config);
    const agreed = agreedTime(times, isEnough ? 0 : config.faults);
    if (agreed !== null && Math.abs(agreed - (aheadMs ?? Number.POSITIVE_INFINITY)) > EXACT_MS) aheadMs = agreed;
  }

  const asking = setInterval(() => void ask(false), ASK_EVERY_MS).unref();
  const end = performance.now() + PATIENCE_MS;
  for (let isPatient = true; aheadMs === null && isPatient; await sleep(EXACT_MS)) {
    isPatient = performance.now() < end;
    await ask(isPatient);
  }
  return {
    /** Returns milliseconds since 1970, or null if the time is unknown. */
    now: () => (aheadMs === null ? null : Math.floor(performance.now() + aheadMs)),
    close: () => clearInterval(asking),
  };
}
