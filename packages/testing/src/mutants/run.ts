import path from "node:path";
import { bundleWith } from "@bft/modules";
import { wallNow } from "@bft/replica";
import { seedFor } from "@bft/search";
import { type Shard, shardOf } from "../base/shard.ts";
import { codeOf } from "../folder/code-hash.ts";
import { budgetFields, drawSeed } from "../report/matching.ts";
import type { SearchBudget } from "../runner/clock.ts";
import type { SearchedCluster } from "../simulated/searches.ts";
import { prepareResults, saveBaselineFinding, savedFindingsIn } from "./files.ts";
import { edited, type Recipe, withProbe } from "./mutant.ts";
import type { OriginalFile } from "./original.ts";
import { type MutantCandidate, MutationPasses } from "./passes.ts";
import { type MutantFate, type MutationReport, UNTESTED } from "./report.ts";
import { type MutationSchedule, scheduleFor } from "./schedule.ts";

/** What the user asks of `bft test --mutants`. */
export interface MutantsOrder extends Pick<MutationReport, "flags"> {
  readonly original: OriginalFile;
  readonly chosen: readonly Recipe[];
  readonly folder: string;
  readonly cluster: SearchedCluster;
  readonly budget: SearchBudget | null;
  readonly jobs: number;
  readonly seed: number | null;
  readonly shard: Shard | null;
  /** The version of `bft`. */
  readonly release: string;
  stopped(): boolean;
  /** Called before the mutants are built, which takes a while. */
  onSchedule(mutants: number, schedule: MutationSchedule): void;
  /** Called before the first pass. The screen calls `progress` whenever it wants a new line. */
  onProgress(progress: () => MutationProgress): void;
}

/** The state of the passes at one moment. `leftMs` is what remains of the budget. */
export type MutationProgress = Readonly<{ pass: number; fates: readonly MutantFate[]; elapsedMs: number; leftMs: number }>;

/**
 * Measures how much a pass of `bft test` is worth: it weakens the user's file in one place at a time, and counts the
 * mutants that the same search catches. The mutants exist only in memory. Each shard takes its share of them, and
 * reports the others as untested.
 */
export async function runMutants(order: MutantsOrder): Promise<MutationReport> {
  const { chosen, folder, jobs, shard, flags, budget, release, stopped } = order;
  const { fixed, typed, faults } = order.cluster;
  const unit = budget?.unit ?? "clock";
  const { protocol, source, recipes, notChanged } = order.original;
  const { saved, known } = savedFindingsIn(folder, protocol, fixed.without ?? []);
  const options = JSON.stringify([{ ...typed, protocol: null }, faults, chosen.map(({ mutant }) => mutant.id)]);
  const test = {
    code: codeOf(protocol) ?? "",
    release,
    options,
    known: [...known].sort().join(),
    seed: order.seed,
    ...(budget && budgetFields(budget)),
  };
  prepareResults(folder);

  const wanted = chosen.filter(({ skipped }) => skipped === null);
  const own = shardOf(wanted, shard);
  const schedule = scheduleFor(own.length, jobs, budget?.ms ?? null);
  order.onSchedule(own.length, schedule);
  const original = { name: protocol, bundle: await bundleWith(protocol, source) };
  const seed = order.seed ?? drawSeed();
  // Each shard searches the unchanged file, and must not repeat the runs of the others.
  const ownSeed = shard === null ? seed : seedFor(seed, `shard ${shard.index}`);
  const settings = { original, fixed, options: { ...faults, seed: ownSeed, bound: null }, known, saved, jobs, schedule, unit };
  const passes = new MutationPasses(settings, stopped);
  // All are built now, because the user might edit an imported file during the search.
  const mutants = await Promise.all(own.map((recipe) => candidateFor(recipe, order.original)));
  order.onProgress(() => ({
    pass: passes.number,
    fates: mutants.map(({ fate }) => fate),
    elapsedMs: passes.usedMs,
    leftMs: passes.leftMs,
  }));
  if (mutants.length > 0) await passes.run(mutants);

  const fateOf = (recipe: Recipe): MutantFate =>
    recipe.skipped === null
      ? (mutants[own.indexOf(recipe)]?.fate ?? UNTESTED)
      : { ...UNTESTED, state: "skipped", reason: recipe.skipped };
  return {
    protocol,
    source,
    test,
    flags,
    isSelection: chosen.length < recipes.length,
    shard,
    seed,
    endedAt: wallNow(),
    isInterrupted: stopped(),
    baseline: {
      searched: passes.baseline.fate.searched,
      findings: [...passes.baselineFindings.values()].map((finding) => saveBaselineFinding(folder, finding)),
    },
    mutants: chosen.map((recipe) => ({ ...recipe.mutant, ...fateOf(recipe) })),
    notChanged: [...notChanged],
  };
}

async function candidateFor({ mutant, edit }: Recipe, { protocol, source }: OriginalFile): Promise<MutantCandidate> {
  // No file has this name. It is beside the user's file, so that `require` finds the same modules.
  const name = `${protocol}.${mutant.id}${path.extname(protocol)}`;
  try {
    return {
      mutant: { id: mutant.id, kind: mutant.kind, name, bundle: await bundleWith(protocol, edited(source, withProbe(edit))) },
      fate: UNTESTED,
    };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { mutant: null, fate: { ...UNTESTED, state: "throws", reason: error.message } };
  }
}
