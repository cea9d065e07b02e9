import { cpus, loadavg } from "node:os";
import { setTimeout } from "node:timers/promises";
import type { RunningCluster } from "../running/interface.ts";
import { checkInvariant } from "../running/nodes/invariant.ts";
import { type Look, patienceOf, type Ruling, rulingOn, rulingOnInvariant } from "./judge.ts";
import type { Load } from "./load.ts";
import { ballotOf } from "./non-voters.ts";

const LOOK_MS = 8_000;
const BETWEEN_LOOKS_MS = 500;
/** A look that took longer was probably suspended, so the rest doesn't count. */
const COUNTED_MS_MAX = 3 * LOOK_MS;

/** What a check must know about its run. */
export interface Circumstances {
  /** The replicas that are meant to be down or paused. */
  readonly absent: readonly number[];
  readonly startMs: number;
  /** The time since the previous check in which faults can have let timeouts grow. */
  readonly faultMs: number;
  /** The user's own limit for a stall. */
  readonly withinMs: number | null;
  /** The command of `--invariant`. */
  readonly invariant?: string | undefined;
}

/** Checks the cluster again and again, until there is a ruling. */
export async function watch(cluster: RunningCluster, load: Load, run: Circumstances, signal: AbortSignal): Promise<Ruling> {
  const lookMs = Math.min(LOOK_MS, run.withinMs ?? LOOK_MS);
  const isServed = load.servedFromNow();
  const looks: Look[] = [];
  let loadPerCore = 0;
  for (;;) {
    const beganMs = performance.now();
    await setTimeout(BETWEEN_LOOKS_MS, null, { signal });
    const { checks, liars } = await cluster.check(lookMs);
    const [model, heights] = await Promise.all([cluster.look(), cluster.heights()]);
    const due = model.replicas.filter(({ id }) => !run.absent.includes(id) && !liars.includes(id));
    const replicas = due.map(({ id, process }) => ({
      id,
      height: heights[id] ?? null,
      isDown: process === "down",
      hangs: model.nodes?.nodes[id]?.hangs,
    }));
    const tookMs = Math.min(performance.now() - beganMs, COUNTED_MS_MAX);
    const ballot = ballotOf(model.nodes?.nodes ?? []);
    looks.push({ checks, replicas, ballot, isServed: isServed(), hasFork: Boolean(model.nodes?.fork), tookMs });
    loadPerCore = Math.max(loadPerCore, (loadavg()[0] ?? 0) / Math.max(1, cpus().length));
    const ruling = rulingOn(looks, run.withinMs ?? patienceOf({ ...run, loadPerCore }));
    if (ruling?.kind === "holds" && run.invariant !== undefined)
      return rulingOnInvariant(await checkInvariant(cluster, run.invariant, signal));
    if (ruling !== null) return ruling;
  }
}
