import { misuse } from "@bft/basics/cli-error";
import { shellWord } from "@bft/basics/errors";
import { type Shard, shardOf } from "@bft/testing/base/shard";
import { resultsIn } from "@bft/testing/mutants/files";
import { edited } from "@bft/testing/mutants/mutant";
import { chosenIn, type OriginalFile, originalOf } from "@bft/testing/mutants/original";
import { runMutants } from "@bft/testing/mutants/run";
import { forgetReport, saveReport } from "@bft/testing/report/shard-files";
import type { Interfaces } from "@oclif/core";
import type { Context } from "../command-line/command.ts";
import { numberFlag, switchFlag, textFlag } from "../command-line/flags.ts";
import { type Output, outputWidth, writeRows } from "../command-line/output.ts";
import { budgetIn, jobsIn } from "../explore/budget.ts";
import { clusterFlags, testedCluster } from "../explore/flags.ts";
import { inLocale } from "../terminal/rows.ts";
import { ProgressTicker } from "../testing/progress.ts";
import { type Audience, announceMutants } from "./announce.ts";
import { listLines, openingText } from "./lines.ts";
import { progressText } from "./progress.ts";

const dependsOn = ["mutants"];

export const minCaughtFlag = numberFlag("with --mutants: fail if a smaller share of the mutants is caught", 0, 100, {
  helpValue: "<percent>",
  dependsOn,
});

export const mutantFlags = {
  mutants: switchFlag("search mutants of your file, each with one planted bug, to see how much a pass is worth", {
    exclusive: ["replay-only"],
  }),
  list: switchFlag("list the mutants, and search none", { dependsOn }),
  only: textFlag("only these mutants, such as check-3fa9,120-140,memory", "<id|lines|kind>", { dependsOn }),
  show: textFlag("print the code of this mutant", "<id>", { dependsOn, exclusive: ["list", "only"] }),
  "min-caught": minCaughtFlag,
};

type Flags = Omit<Interfaces.InferredFlags<typeof mutantFlags & typeof clusterFlags>, "json"> &
  Readonly<Record<"budget" | "work" | "jobs" | "seed", number | undefined>> &
  Readonly<{ folder: string | undefined; shard: Shard | undefined }> &
  Audience["flags"];

/** `bft test --mutants`. Returns the exit code. */
export async function testMutants(protocol: string, folder: string, flags: Flags, context: Context): Promise<number> {
  const { output } = context;
  const { seed = null, shard = null } = flags;
  if (flags.show !== undefined) return show(await originalOf(protocol), flags.show, output);
  if (flags.list) return list(await originalOf(protocol), flags, output);
  return announceMutants({ subject: protocol, folder, flags, output }, async () => {
    if (shard !== null && flags["min-caught"] !== undefined)
      throw misuse("a shard has only some of the mutants; give --min-caught to bft test merge instead");
    if (shard !== null) forgetReport(resultsIn(folder), shard);
    const original = await originalOf(protocol);
    output.warn(...original.warnings);
    const chosen = chosenIn(original, flags.only);
    const cluster = await testedCluster({ ...flags, protocol });
    const budget = budgetIn(flags);
    const unit = budget?.unit ?? "clock";
    const jobs = jobsIn(flags);
    using progress = new ProgressTicker();
    const report = await runMutants({
      original,
      chosen,
      folder,
      cluster,
      budget,
      jobs,
      seed,
      shard,
      flags: flagsToKeep(flags),
      release: context.version,
      stopped: context.signals().stopped,
      onSchedule: (count, schedule) => output.note(openingText(protocol, count, jobs, schedule, unit)),
      onProgress: (latest) => progress.show(() => inLocale(progressText(latest(), unit))),
    });
    if (shard !== null && !report.isInterrupted) saveReport(resultsIn(folder), shard, report);
    return { report, seeds: [report.seed], missing: [] };
  });
}

function list(original: OriginalFile, { only, shard }: Flags, output: Output): number {
  const chosen = chosenIn(original, only);
  const wanted = chosen.filter(({ skipped }) => skipped === null);
  const recipes = shard === undefined ? chosen : shardOf(wanted, shard);
  for (const { mutant, skipped } of recipes) output.object({ ...mutant, skipped });
  output.lines(listLines(original.protocol, recipes, outputWidth(Number.POSITIVE_INFINITY)));
  output.warn(...original.notChanged.map((part) => `not changed: ${part}`), ...original.warnings);
  return 0;
}

function show(original: OriginalFile, id: string, output: Output): number {
  const [recipe, ...others] = chosenIn(original, id);
  if (recipe === undefined || others.length > 0)
    throw misuse(`"${id}" names ${others.length + 1} mutants; give --show one id, such as ${recipe?.mutant.id}`);
  const source = edited(original.source, recipe.edit);
  if (output.json) output.object({ ...recipe.mutant, source });
  else writeRows(source);
  return 0;
}

function flagsToKeep(flags: Flags): string {
  const names = [...Object.keys(clusterFlags), "folder"] as (keyof typeof clusterFlags | "folder")[];
  return names.flatMap((name) => [flags[name] ?? []].flat().map((value) => ` --${name} ${shellWord(String(value))}`)).join("");
}
