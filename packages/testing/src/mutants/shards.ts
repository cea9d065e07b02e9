import { CliError } from "@bft/basics/cli-error";
import { distinct } from "@bft/core";
import { codeOf } from "../folder/code-hash.ts";
import { matchShards } from "../report/matching.ts";
import { reportsIn } from "../report/shard-files.ts";
import { resultsIn } from "./files.ts";
import { combined, MUTATION_REPORT, type MutationReport, totalOf, UNTESTED } from "./report.ts";
import type { GatheredMutants } from "./verdict.ts";

/** The newest report says which test is meant. @throws CliError if there is none, or if the code has changed since */
export function gatherMutants(folders: readonly string[], warn: (text: string) => void, typed?: string): GatheredMutants {
  const all = folders
    .flatMap((folder) => reportsIn(resultsIn(folder), warn, MUTATION_REPORT))
    .sort((a, b) => b.endedAt - a.endedAt);
  const [newest] = all;
  if (!newest?.shard) {
    const where = folders.map(resultsIn).join(", ");
    throw new CliError("no-shards", `no shard has left a report in ${where}; first run bft test with --mutants and --shard`, 2);
  }
  const protocol = typed ?? newest.protocol;
  if ((codeOf(protocol) ?? newest.test.code) !== newest.test.code)
    throw new CliError("old-shards", `${protocol} has changed since the shards have tested it; run them again`, 2);

  const { belonging: reports, missing } = matchShards(all, newest);
  return { report: joined({ ...newest, protocol }, reports), seeds: distinct(reports.map(({ seed }) => seed)), missing };
}

function joined(newest: MutationReport, reports: readonly MutationReport[]): MutationReport {
  const results = reports.flatMap(({ mutants }) => mutants);
  const fateOf = (id: string) => results.filter((each) => each.id === id).reduce(combined, UNTESTED);
  const baselines = reports.map(({ baseline }) => baseline);
  const findings = new Map(baselines.flatMap((each) => each.findings).map((finding) => [finding.id, finding]));
  return {
    ...newest,
    shard: null,
    baseline: { searched: totalOf(baselines), findings: [...findings.values()] },
    mutants: newest.mutants.map((mutant) => ({ ...mutant, ...fateOf(mutant.id) })),
  };
}
