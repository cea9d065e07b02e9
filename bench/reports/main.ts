// `npm run bench -- reports` measures how often a report leads to a known mistake (docs/results.md#reports).

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { groupBy, sum } from "@bft/core";
import { TECHNIQUES, type Technique } from "@bft/counterexamples";
import { inProject } from "../../test/support/project.ts";
import { isBuilt } from "../checkout.ts";
import { REPORT_CASES, type ReportCase } from "./cases.ts";
import type { ReportScore, ReportTrial } from "./child.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tuning: { type: "boolean" },
    show: { type: "boolean" },
    against: { type: "string" },
    without: { type: "string" },
  },
});

function refuse(why: string): never {
  process.stderr.write(`${why}\n`);
  process.exit(2);
}

function chosenCases(): readonly ReportCase[] {
  const named = positionals.map(
    (word) => REPORT_CASES.find(({ name }) => name === word) ?? refuse(`there is no case "${word}" in bench/reports/runs`),
  );
  return (named.length > 0 ? named : REPORT_CASES).filter(({ isHeldOut }) => !isHeldOut || values.tuning !== true);
}

function chosenTechniques(): readonly Technique[] {
  if (values.without === "each") return TECHNIQUES;
  const advice = `choose "each", or from: ${TECHNIQUES.join(", ")}`;
  const words = values.without?.split(",") ?? [];
  return words.map((word) => TECHNIQUES.find((each) => each === word) ?? refuse(`there is no technique "${word}"; ${advice}`));
}

function chosenOthers(): readonly string[] {
  if (values.against === undefined) return [];
  const checkout = resolve(process.env["INIT_CWD"] ?? "", values.against);
  if (!isBuilt(checkout)) refuse(`${checkout} is no built checkout; run npm run build there`);
  return [checkout];
}

function scoresOf(trial: ReportTrial): readonly ReportScore[] {
  const child = fileURLToPath(new URL("child.ts", import.meta.url));
  const cwd = mkdtempSync(join(tmpdir(), "bft-reports-"));
  try {
    return JSON.parse(execFileSync(process.execPath, [child, JSON.stringify(trial)], { cwd, encoding: "utf8" }));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function printRow(label: string, cells: readonly string[]): void {
  const row = label.padEnd(50) + cells.map((cell) => cell.padEnd(16)).join("");
  process.stdout.write(`${row.trimEnd()}\n`);
}

function cellOf({ isTop, isQuoted, ms }: ReportScore): string {
  const result = isTop ? "top" : isQuoted ? "quoted" : "-";
  return `${result.padEnd(7)}${(ms / 1_000).toFixed(1)} s`;
}

const [cases, techniques, others] = [chosenCases(), chosenTechniques(), chosenOthers()];
const titles = ["this checkout", ...techniques.map((each) => `no ${each}`), ...others.map((each) => basename(each))];
const without = [[], ...techniques.map((each) => [each])];

printRow("the faulty line, and the CPU time of explaining", titles);
const rows = cases.map((subject) => {
  const { name } = subject;
  const own = scoresOf({ name, checkout: inProject(), without });
  const scores = [...own, ...others.flatMap((checkout) => scoresOf({ name, checkout, without: [[]] }))];
  printRow(`  ${name}`, scores.map(cellOf));
  if (values.show === true) process.stdout.write(`${own[0]?.lines.join("\n")}\nfaulty: ${subject.faulty}\n\n`);
  return { ...subject, scores };
});
const groups = groupBy(rows, ({ harm, isHeldOut }) => `${harm} ${isHeldOut ? "held out" : "for tuning"}`);
for (const [title, some] of [...groups].sort(([a], [b]) => a.localeCompare(b))) {
  const totals = (of: (score: ReportScore) => number) =>
    titles.map((_, i) => `${sum(some, ({ scores }) => of(scores[i] as ReportScore))}`);
  printRow(`${some.length} ${title}`, titles);
  printRow(
    "  quoted",
    totals(({ isQuoted }) => Number(isQuoted)),
  );
  printRow(
    "  a suspect itself",
    totals(({ isTop }) => Number(isTop)),
  );
  printRow(
    "  with a picture",
    totals(({ hasPicture }) => Number(hasPicture)),
  );
  printRow(
    "  quoted statements",
    totals(({ quotes }) => quotes),
  );
  printRow(
    "  lines of all reports",
    totals(({ lines }) => lines.length),
  );
}
