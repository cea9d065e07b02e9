import path from "node:path";
import { bundleWith } from "@bft/modules";
import { type SearchOptions, seedFor } from "@bft/search";
import { type Shard, shardOf } from "@bft/testing/base/shard";
import { codeOf } from "@bft/testing/folder/code-hash";
import { knownIn } from "@bft/testing/folder/known";
import { prepareResults, saveBaselineFinding, savedRunsIn } from "@bft/testing/mutants/files";
import { edited, type Recipe, withProbe } from "@bft/testing/mutants/mutant";
import type { OriginalFile } from "@bft/testing/mutants/original";
import { type MutantCandidate, MutationPasses } from "@bft/testing/mutants/passes";
import { type MutantFate, type MutationReport, UNTESTED } from "@bft/testing/mutants/report";
import { scheduleFor } from "@bft/testing/mutants/schedule";
import { budgetFields, drawSeed } from "@bft/testing/report/matching";
import type { SearchBudget } from "@bft/testing/runner/clock";
import type { Context } from "../command-line/command.js";
import type { PinTexts } from "../sim/subject.js";
import { pinsOf } from "../sim/subject.js";
import { openingText } from "./lines.js";
import { showProgress } from "./progress.js";

/** What the user asks of `bft test --mutants`. */
export interface MutantsOrder extends Pick<MutationReport, "flags"> {
  readonly original: OriginalFile;
  readonly chosen: readonly Recipe[];
  readonly folder: string;
  readonly texts: PinTexts;
  readonly faults: Pick<SearchOptions, "liars" | "crashes" | "mayGrow">;
  readonly budget: SearchBudget | null;
  readonly jobs: number;
  readonly seed: number | null;
  readonly shard: Shard | null;
}

/** Builds the copies in memory, and searches them. */
export async function runMutants(order: MutantsOrder, { output, signals, version }: Context): Promise<MutationReport> {
  const { chosen, folder, texts, faults, jobs, shard, flags, budget } = order;
  const unit = budget?.unit ?? "clock";
  const { protocol, source, recipes, notChanged } = order.original;
  const known = new Set(knownIn(folder).keys());
  const kept = savedRunsIn(folder, protocol, texts["without"]?.split(",") ?? []);
  const options = JSON.stringify([{ ...texts, protocol: null }, faults, chosen.map(({ mutant }) => mutant.id)]);
  const test = {
    code: codeOf(protocol) ?? "",
    release: version,
    options,
    known: [...known].sort().join(),
    seed: order.seed,
    ...(budget && budgetFields(budget)),
  };
  prepareResults(folder);

  const wanted = chosen.filter(({ skipped }) => skipped === null);
  const own = shardOf(wanted, shard);
  const schedule = scheduleFor(own.length, jobs, budget?.ms ?? null);
  const { stopped } = signals();
  output.note(openingText(protocol, own.length, jobs, schedule, unit));
  const original = { name: protocol, bundle: await bundleWith(protocol, source) };
  const seed = order.seed ?? drawSeed();
  // Each shard searches the unchanged file, and must not repeat the runs of the others.
  const ownSeed = shard === null ? seed : seedFor(seed, `shard ${shard.index}`);
  const passes = new MutationPasses(
    {
      original,
      pins: await pinsOf(texts),
      options: { ...faults, seed: ownSeed, bound: null },
      known,
      kept,
      jobs,
      schedule,
      unit,
    },
    stopped,
  );
  // All are built now, because the user might edit an imported file during the search.
  const copies = await Promise.all(own.map((recipe) => candidateFor(recipe, order.original)));
  using _progress = showProgress(passes, copies, unit);
  if (copies.length > 0) await passes.run(copies);

  const fateOf = (recipe: Recipe): MutantFate =>
    recipe.skipped === null
      ? (copies[own.indexOf(recipe)]?.fate ?? UNTESTED)
      : { ...UNTESTED, state: "skipped", reason: recipe.skipped };
  return {
    protocol,
    source,
    test,
    flags,
    isSelection: chosen.length < recipes.length,
    shard,
    seed,
    endedAt: Date.now(),
    isInterrupted: stopped(),
    baseline: {
      searched: passes.baseline.fate.searched,
      findings: [...passes.flaws.values()].map((flaw) => saveBaselineFinding(folder, flaw)),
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
      copy: { id: mutant.id, kind: mutant.kind, name, bundle: await bundleWith(protocol, edited(source, withProbe(edit))) },
      fate: UNTESTED,
    };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { copy: null, fate: { ...UNTESTED, state: "throws", reason: error.message } };
  }
}
