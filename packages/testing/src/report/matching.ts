import { randomInt } from "node:crypto";
import { groupBy, range } from "@bft/core";
import type { SearchBudget } from "../runner/clock.ts";

/** What shards must have in common. `seed` is null if each has drawn its own. */
interface Test {
  readonly release: string;
  readonly protocol?: string | undefined;
  readonly title?: string | undefined;
  readonly code: string | null;
  readonly options: string;
  /** The known findings, if they change what the search does. */
  readonly known?: string | undefined;
  readonly seed: number | null;
  readonly budgetMs?: number | undefined;
  readonly workMs?: number | undefined;
}

type Report = Readonly<{ test: Test; shard: Readonly<{ index: number; of: number }> | null; isInterrupted: boolean }>;

/** A shard without which there is no whole test. */
export type MissingShard = Readonly<{ shard: number; why: string }>;

const SEED_MAX = 1_000_000;

export const drawSeed = () => 1 + randomInt(SEED_MAX);

/** A budget as a report states it. */
export function budgetFields({ unit, ms }: SearchBudget): Pick<Test, "budgetMs" | "workMs"> {
  return unit === "work" ? { workMs: ms } : { budgetMs: ms };
}

const DIFFERENCES: Readonly<Record<string, (test: Test) => unknown>> = {
  "another release of bft": ({ release }) => release,
  "another protocol": ({ title, protocol }) => title ?? protocol,
  "other code": ({ code }) => code,
  "other flags": ({ options }) => options,
  "other known findings": ({ known }) => known,
  "another --seed": ({ seed }) => seed,
  "another --work": ({ workMs }) => workMs,
  "another --budget": ({ budgetMs }) => budgetMs,
};

/**
 * Finds the latest report of each shard of the test of `model`. An unfinished one belongs to it, but is missing too.
 * A misfit stands in the place of a shard, but is of another test.
 * @param all the newest first
 */
export function matchShards<R extends Report>(
  all: readonly R[],
  model: R,
): { belonging: R[]; misfits: R[]; missing: MissingShard[] } {
  const count = model.shard?.of ?? 0;
  const differenceOf = ({ test }: R) => Object.entries(DIFFERENCES).find(([, part]) => part(test) !== part(model.test))?.[0];
  const byIndex = groupBy(all, ({ shard }) => (shard?.of === count ? shard.index : null));
  const belonging: R[] = [];
  const misfits: R[] = [];
  const missing = range(count, 1).flatMap((shard) => {
    const candidates = byIndex.get(shard) ?? [];
    const fitting = candidates.filter((report) => differenceOf(report) === undefined);
    const best = fitting.find(({ isInterrupted }) => !isInterrupted) ?? fitting[0] ?? candidates[0];
    if (best === undefined) return { shard, why: "no report" };
    if (fitting.length === 0) {
      misfits.push(best);
      return { shard, why: `tested with ${differenceOf(best)}` };
    }
    belonging.push(best);
    return best.isInterrupted ? { shard, why: "not finished" } : [];
  });
  return { belonging, misfits, missing };
}
