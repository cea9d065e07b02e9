import { setTimeout as sleep } from "node:timers/promises";
import { estimatedTime } from "@bft/core";
import { wallNow, watchForSleep } from "@bft/net";
import { type ClusterClient, quorumsOf } from "@bft/replica";

const ASK_EVERY_MS = 1000;
const ANSWER_MS = 500;
/** At its start, the gateway waits this long for the time. It then keeps asking. */
const PATIENCE_MS = 2000;
/** Differences up to this size come from network delays, so the clock ignores them. */
const EXACT_MS = 20;

/**
 * Returns a clock with the time on which the replicas agree.
 * The machine's own clock might be fast, and expire locks too early.
 */
export async function clusterTime(client: Pick<ClusterClient, "timesAhead" | "config">) {
  /** How far the agreed time is ahead of `performance.now()`. Null until enough replicas have reported their time. */
  let aheadMs = null as number | null;
  // Right after a sleep, the time is hours behind, and a new lock would end as soon as that is corrected.
  const isWaking = watchForSleep({ wallMs: wallNow, steadyMs: () => performance.now() });

  async function ask(): Promise<void> {
    isWaking();
    const answers = await client.timesAhead(ANSWER_MS);
    const times = answers.filter((each) => each !== null);
    const stakes = client.config.stakes?.filter((_, id) => answers[id] !== null);
    const agreed = estimatedTime(times, quorumsOf(client.config), stakes);
    if (agreed !== null && Math.abs(agreed - (aheadMs ?? Number.POSITIVE_INFINITY)) > EXACT_MS) aheadMs = agreed;
  }

  const asking = setInterval(() => void ask(), ASK_EVERY_MS).unref();
  const end = performance.now() + PATIENCE_MS;
  while (aheadMs === null && performance.now() < end) {
    await ask();
    await sleep(EXACT_MS);
  }
  return {
    /** Returns milliseconds since 1970, or null if the time is unknown. */
    now: () => (aheadMs === null || isWaking() ? null : Math.floor(performance.now() + aheadMs)),
    close: () => clearInterval(asking),
  };
}
