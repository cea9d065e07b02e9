import { type GatheredMutants, type MutationVerdict, mutationVerdictOf } from "@bft/testing/mutants/verdict";
import { type Output, outputWidth } from "../command-line/output.ts";
import { judging, saveJunit } from "../testing/announce.ts";
import { type JunitCase, suiteOf } from "../testing/junit.ts";
import { fateText, placeOf, verdictLines } from "./lines.ts";
import { saveReportFiles } from "./stryker.ts";

/** Where a verdict goes. */
export interface Audience {
  readonly subject: string;
  readonly folder: string;
  readonly flags: Readonly<{ junit: string | undefined; "min-caught": number | undefined; "fail-if-short": boolean }>;
  readonly output: Output;
}

const EXIT_CODES: Readonly<Record<MutationVerdict["outcome"], number>> = {
  measured: 0,
  failed: 1,
  incomplete: 2,
  interrupted: 130,
};

/** Gives the verdict in each wanted form, and returns the exit code. */
export async function announceMutants(
  { subject, folder, flags, output }: Audience,
  gather: () => Promise<GatheredMutants>,
): Promise<number> {
  const gathered = await judging(subject, flags.junit, gather);
  const { report } = gathered;
  const verdict = mutationVerdictOf(gathered, flags["min-caught"] ?? null, flags["fail-if-short"]);
  const files = report.shard === null ? saveReportFiles(folder, report) : null;
  const lines = verdictLines(verdict, { flags: report.flags, page: files?.html ?? null, width: outputWidth(120) });
  output.answer({ ...verdict, files }, lines);
  saveJunit(flags.junit, suiteOf(verdict.protocol, casesOf(verdict), lines, process.uptime()));
  return EXIT_CODES[verdict.outcome];
}

/** A survivor is a skipped test, because it need not be anybody's mistake. */
function casesOf({ protocol, mutants, outcome, failures, obstacles }: MutationVerdict): readonly JunitCase[] {
  const copies = mutants.map((mutant): JunitCase => {
    const name = `${mutant.id}: ${mutant.change}`;
    return mutant.state === "caught"
      ? { name }
      : { name, result: "skipped", message: `${placeOf(protocol, mutant)} ${fateText(mutant)}` };
  });
  const name = "the copies are measured";
  if (outcome === "measured") return [...copies, { name }];
  return [
    ...copies,
    { name, result: outcome === "failed" ? "failure" : "error", message: [outcome, ...failures, ...obstacles].join("; ") },
  ];
}
