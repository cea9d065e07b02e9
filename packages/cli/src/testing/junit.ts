import path from "node:path";
import { TOO_SHORT } from "@bft/basics/pass/requirements";
import { uncheckedIn } from "@bft/sim";
import { pathsIn } from "@bft/testing/folder/files";
import { titleOf } from "@bft/testing/folder/places";
import { hasTriedAnything } from "@bft/testing/report/coverage";
import { shortfallText } from "@bft/testing/report/effort";
import type { TestVerdict } from "@bft/testing/report/verdict";
import { xmlText } from "../picture/markup.ts";
import { type Line, lineText, span } from "../terminal/line.ts";
import { absentText, entryLines, signatureText, summaryLines } from "./lines.ts";

const WIDTH = 120;

/** One test. Without a `result`, it has passed. */
export type JunitCase = Readonly<{
  name: string;
  result?: "failure" | "error" | "skipped";
  message?: string;
  lines?: readonly Line[];
}>;

/** A known finding, a stale transcript and a run without a verdict count as skipped, because none has passed. */
function casesOf(verdict: TestVerdict): readonly JunitCase[] {
  const findings = verdict.findings.map((entry): JunitCase => {
    if (entry.known !== null) return { name: entry.id, result: "skipped", message: `known: ${entry.known}` };
    return { name: entry.id, result: "failure", message: signatureText(entry), lines: entryLines(verdict, entry) };
  });
  const absent = verdict.absent.map(
    (each): JunitCase => ({ name: each.id, result: "skipped", message: absentText(each, verdict) }),
  );
  const replays = verdict.replays.flatMap(({ file, outcome, reason, wasStall }): JunitCase[] => {
    // Readers follow a test from build to build by its name.
    const name = path.relative(pathsIn(verdict.folder).findings, file);
    if (outcome === "stale") return [{ name, result: "skipped", message: uncheckedIn(reason) ?? `no longer applies ${reason}` }];
    if (outcome === "unconfirmed") return [{ name, result: wasStall ? "error" : "skipped", message: `unconfirmed: ${reason}` }];
    if (outcome === "not-shown") return [{ name, result: "skipped", message: reason ?? "" }];
    return outcome === "passed" ? [{ name }] : [];
  });
  const unjudged = verdict.unconfirmedRuns
    .filter((run) => run.unjudged !== undefined)
    .map(({ file, suspicion }): JunitCase => ({ name: path.basename(file), result: "skipped", message: suspicion }));
  return [...findings, ...absent, ...replays, ...unjudged, { name: "the search has finished", ...resultOfSearch(verdict) }];
}

function resultOfSearch({ isInterrupted, obstacles, tried, tooShort, unit }: TestVerdict): Omit<JunitCase, "name"> {
  if (isInterrupted) return { result: "error", message: "interrupted" };
  const shortness = tooShort && `${TOO_SHORT}: ${shortfallText(tooShort, unit)}`;
  const problems = obstacles.map((each) => (each === TOO_SHORT ? shortness : each));
  if (problems.length > 0) return { result: "error", message: problems.join("; ") };
  if (shortness !== null) return { result: "skipped", message: shortness };
  return hasTriedAnything(tried) ? {} : { result: "skipped", message: "nothing was searched" };
}

export function junitOf(verdict: TestVerdict, seconds = 0): string {
  return suiteOf(verdict.protocol, casesOf(verdict), summaryLines(verdict, WIDTH), seconds);
}

/** For a command that has no verdict. */
export function junitOfError(subject: string, message: string): string {
  return suiteOf(subject, [{ name: "the search has finished", result: "error", message }], [[span(message)]], 0);
}

/** Some readers fail at an element without a text, or show "NaN" for a missing time. The last case has all the time. */
export function suiteOf(subject: string, cases: readonly JunitCase[], summary: readonly Line[], seconds: number): string {
  const title = xmlText(titleOf(subject));
  // Jenkins takes what follows the last dot as the class, and the rest as its package.
  const classname = `bft.${title.replaceAll(".", "_")}`;
  const time = `time="${seconds.toFixed(3)}"`;
  const count = (wanted: JunitCase["result"]) => cases.filter(({ result }) => result === wanted).length;
  const counts = `tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}" skipped="${count("skipped")}"`;
  const textOf = (lines: readonly Line[]) => lines.map((line) => xmlText(lineText(line))).join("\n");
  const tags = cases.map(({ name, result, message = "", lines = [[span(message)]] }, index) => {
    const inner = result === undefined ? "" : `<${result} message="${xmlText(message)}">${textOf(lines)}</${result}>`;
    const share = index === cases.length - 1 ? time : 'time="0"';
    return `    <testcase classname="${classname}" ${share} name="${xmlText(name)}">${inner}</testcase>`;
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${time}>`,
    `  <testsuite name="bft test ${title}" ${counts} ${time}>`,
    ...tags,
    `    <system-out>${textOf(summary)}</system-out>`,
    "  </testsuite>",
    "</testsuites>\n",
  ].join("\n");
}
