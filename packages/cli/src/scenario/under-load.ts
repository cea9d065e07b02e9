import { manualPage } from "@bft/basics/manual";
import { titleOf } from "@bft/cluster/check/rules";
import type { Violation } from "@bft/cluster/loop/judge";
import { CLIENTS, Load, type LoadOptions } from "@bft/cluster/loop/load";
import { WARM_UP_MS } from "@bft/cluster/loop/player";
import { after, NOTHING } from "@bft/cluster/loop/steps";
import { watch } from "@bft/cluster/loop/watch";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { withSpared } from "@bft/cluster/running/power-failure";
import type { Stage } from "@bft/sim/scenario";
import { numberFlag, textFlag } from "../command-line/flags.ts";

export const loadFlags = {
  load: textFlag(
    `on real processes: a command that prints the load, one operation in each line (${manualPage("node-clusters")})`,
    "<command>",
  ),
  clients: numberFlag(`on real processes: number of clients in the load (default: ${CLIENTS})`, 1, 64),
};

/** The values of `loadFlags`. */
export type LoadFlags = Readonly<{ load?: string | undefined; clients?: number | undefined }>;

export function loadOptionsIn({ load, clients = CLIENTS }: LoadFlags): LoadOptions {
  return { command: load ?? null, clients };
}

const NO_LOAD_STEP = 'a scenario needs a step such as "load: 1" for the command of --load';

/** Adds the steps `load` and `check`, with which `bft test` writes its findings. */
export function underLoad(stage: Stage, cluster: RunningCluster, options: LoadOptions, invariant?: string): Stage {
  const { cause, judge, close } = stage;
  const load = new Load(cluster, options);
  const closing = new AbortController();
  let inEffect = NOTHING;
  let checkedAtMs = stage.now;
  let found: Violation | null = null;
  return Object.assign(stage, {
    async cause(fault) {
      await cause.call(stage, fault);
      inEffect = after(inEffect, fault);
    },
    async load(seed) {
      load.set(seed);
      await load.warmUp(WARM_UP_MS, closing.signal);
    },
    loadCounts() {
      if (load.hasRun) return [{ seen: Number(load.served > 0), of: 1, why: `no request got through: ${load.lastFailure}` }];
      return options.command === null ? [] : [{ seen: 0, of: 0, why: NO_LOAD_STEP }];
    },
    async check() {
      const run = {
        absent: [...inEffect.down, ...inEffect.paused],
        startMs: 0,
        faultMs: stage.now - checkedAtMs,
        withinMs: null,
        invariant,
      };
      const ruling = await watch(cluster, load, run, closing.signal);
      checkedAtMs = stage.now;
      if (ruling.kind === "unknown") throw new RangeError(`the check has no verdict: ${ruling.why}`);
      if (ruling.kind === "holds") return null;
      found ??= ruling.violation;
      return ruling.violation.what;
    },
    async judge() {
      const judgement = withSpared(cluster.spared(), await judge.call(stage));
      if (found === null || judgement.violations.length > 0) return judgement;
      const { checker, what, replicas, height } = found;
      return { ...judgement, violations: [{ checker: titleOf(checker), at: checkedAtMs, what, replicas, seq: height }] };
    },
    async close() {
      closing.abort();
      load.set(null);
      await cluster.close().finally(() => close.call(stage));
    },
  } satisfies Partial<Stage>);
}
