import { xmlText } from "../picture/markup.js";
import { type Line, lineText } from "../terminal/line.js";
import { absentText, entryLines, signatureText, summaryLines } from "./lines.js";
import type { Verdict } from "./verdict.js";

const WIDTH = 120;

/** One test. Without a `result`, it has passed. */
type Case = Readonly<{ name: string; result?: "failure" | "error" | "skipped"; message?: string; lines?: readonly Line[] }>;

/** A known finding and a stale transcript count as skipped, because neither has passed. */
function casesOf(verdict: Verdict): readonly Case[] {
  const findings = verdict.findings.map((entry): Case => {
    if (entry.known !== null) return { name: entry.id, result: "skipped", message: `known: ${entry.known}` };
    return { name: entry.id, result: "failure", message: signatureText(entry), lines: entryLines(verdict, entry) };
  });
  const absent = verdict.absent.map((each): Case => ({ name: each.id, result: "skipped", message: absentText(each) }));
  const replays = verdict.replays.flatMap(({ file, outcome, reason }): Case[] => {
    if (outcome === "stale") return [{ name: file, result: "skipped", message: `no longer applies ${reason}` }];
    return outcome === "passed" ? [{ name: file }] : [];
  });
  return [...findings, ...absent, ...replays, { name: "the search has finished", ...resultOfSearch(verdict) }];
}

function resultOfSearch({ isInterrupted, obstacles, tried }: Verdict): Omit<Case, "name"> {
  if (isInterrupted) return { result: "error", message: "interrupted" };
  if (obstacles.length > 0) return { result: "error", message: obstacles.join("; ") };
  return tried.views + tried.runs === 0 ? { result: "skipped", message: "nothing was searched" } : {};
}

export function junitOf(verdict: Verdict): string {
  return suiteOf(verdict.protocol, casesOf(verdict), summaryLines(verdict, WIDTH));
}

/** For a command that has no verdict. */
export function junitOfError(subject: string, message: string): string {
  return suiteOf(subject, [{ name: "the search has finished", result: "error", message }], []);
}

function suiteOf(subject: string, cases: readonly Case[], summary: readonly Line[]): string {
  const count = (wanted: Case["result"]) => cases.filter(({ result }) => result === wanted).length;
  const counts = `tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}" skipped="${count("skipped")}"`;
  const textOf = (lines: readonly Line[]) => lines.map((line) => xmlText(lineText(line))).join("\n");
  const tags = cases.map(({ name, result, message = "", lines = [] }) => {
    const inner = result === undefined ? "" : `<${result} message="${xmlText(message)}">${textOf(lines)}</${result}>`;
    return `    <testcase classname="${xmlText(subject)}" name="${xmlText(name)}">${inner}</testcase>`;
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    "<testsuites>",
    `  <testsuite name="bft test ${xmlText(subject)}" ${counts}>`,
    ...tags,
    `    <system-out>${textOf(summary)}</system-out>`,
    "  </testsuite>",
    "</testsuites>\n",
  ].join("\n");
}
