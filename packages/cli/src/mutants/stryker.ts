import path from "node:path";
import { writeWhole } from "@bft/testing/folder/files";
import { prepareResults, resultsIn } from "@bft/testing/mutants/files";
import { isTypeScript } from "@bft/testing/mutants/original";
import type { MutantState, MutationReport } from "@bft/testing/mutants/report";
import { unpacked } from "../command-line/unpacked.ts";
import { fateText } from "./lines.ts";

/** Stryker counts its status `Timeout` as caught. With these statuses, its viewer shows the same score as bft. */
const STATUSES: Readonly<Record<MutantState, string>> = {
  caught: "Killed",
  survived: "Survived",
  "never-ran": "NoCoverage",
  faultless: "RuntimeError",
  throws: "RuntimeError",
  hangs: "RuntimeError",
  skipped: "Ignored",
  untested: "Pending",
};

/** The format is that of the package mutation-testing-report-schema. */
export function strykerReportOf({ protocol, source, mutants, test }: MutationReport): object {
  const file = {
    language: isTypeScript(protocol) ? "typescript" : "javascript",
    source,
    mutants: mutants.map((mutant) => ({
      id: mutant.id,
      mutatorName: mutant.kind,
      description: `${mutant.id}: ${mutant.change}`,
      location: mutant.location,
      // A forgotten field is not changed at its own location, but in the call of `remember`.
      ...(mutant.kind !== "memory" && { replacement: mutant.replacement }),
      status: STATUSES[mutant.state],
      statusReason: fateText(mutant),
      duration: mutant.searched.processorMs,
    })),
  };
  return {
    schemaVersion: "2",
    // Stryker's defaults. They only choose the colour of the score.
    thresholds: { high: 80, low: 60 },
    framework: { name: "bft", version: test.release },
    files: { [path.relative(".", protocol).replaceAll(path.sep, "/")]: file },
  };
}

/** One file that works offline. @param viewer the script of the package mutation-testing-elements */
function pageOf(json: string, viewer: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>bft test --mutants</title>
<script>${viewer}</script>
<mutation-test-report-app title-postfix="bft test --mutants"></mutation-test-report-app>
<script>
const app = document.querySelector("mutation-test-report-app");
app.addEventListener("theme-changed", () => (document.body.style.backgroundColor = app.themeBackgroundColor));
app.report = ${json.replaceAll("<", "\\u003c")};
</script>
</html>
`;
}

/** The report in Stryker's format, and the page that shows it. */
export type ReportFiles = Readonly<{ json: string; html: string }>;

/** A longer search of one survivor must not replace the report on all copies. */
export function saveReportFiles(folder: string, report: MutationReport): ReportFiles {
  const name = path.join(resultsIn(folder), report.isSelection ? "selection" : "mutation");
  const files = { json: `${name}.json`, html: `${name}.html` };
  const json = JSON.stringify(strykerReportOf(report));
  prepareResults(folder);
  writeWhole(files.json, `${json}\n`);
  writeWhole(files.html, pageOf(json, unpacked("mutation-viewer.txt").toString()));
  return files;
}
