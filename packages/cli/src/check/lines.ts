import { clockTime, cut, fit, replicasNamed } from "@bft/basics/format";
import type { HistoryReport } from "@bft/cluster/check/history-file";
import type { NodesReport } from "@bft/cluster/check/nodes/check";
import { type CheckLine, type CheckReport, type CheckVerdict, NOT_TESTED, wordFor } from "@bft/cluster/check/report";
import { titleOf } from "@bft/cluster/check/rules";
import { beforeText } from "@bft/cluster/folder/cluster";
import { sparedTexts } from "@bft/cluster/folder/spared-text";
import { type Line, paragraph, type Span, span, type Tone } from "../terminal/line.ts";

export const TONES: Readonly<Record<CheckVerdict, Tone>> = { holds: "good", violated: "bad", unknown: "warn" };
const VERDICT_WIDTH = "violated".length;
const WHY_LENGTH_MAX = 2_000;
/** One row for each check, with what it has examined. */
export function checkLines(report: CheckReport, width: number): readonly Line[] {
  const { verdict, summary, checks } = report;
  const nameWidth = Math.max(...checks.map(({ name }) => titleOf(name).length));
  const wordWidth = Math.max(VERDICT_WIDTH, ...checks.map((each) => wordFor(each).length));
  return [
    ...checks.flatMap((each) => rows(each, nameWidth, wordWidth, width)),
    ...limitLines(report, width),
    [span(summary, TONES[verdict])],
  ];
}

/** What the verdict doesn't cover. */
export function limitLines({ liars, since, before, spared }: CheckReport, width: number): readonly Line[] {
  return [
    ...(liars.length === 0 ? [] : [[span(`not judged, because set to lie in this run: ${replicasNamed(liars)}`, "dim")]]),
    ...(since === null ? [] : paragraph(sinceText(since), width, "dim")),
    ...(before === null ? [] : paragraph(`apart from violations, ${beforeText(before, "check")}`, width, "dim")),
    ...sparedTexts(spared).flatMap((text) => paragraph(`not tested: ${text}`, width, "warn")),
  ];
}

function sinceText({ seq, time }: NonNullable<CheckReport["since"]>): string {
  const from = time === null ? `sequence number ${seq}` : `${clockTime(Date.parse(time))} (sequence number ${seq})`;
  return `judged from ${from} on, because older records were deleted or are from before the host was last started`;
}

function rows(check: CheckLine, nameWidth: number, wordWidth: number, width: number): readonly Line[] {
  const { name, verdict, looked } = check;
  const word = wordFor(check);
  const head = [
    span(`${fit(titleOf(name), nameWidth)}  `),
    span(fit(word, wordWidth), word === NOT_TESTED ? "dim" : TONES[verdict]),
    span(`  ${looked}`, "dim"),
  ];
  return [head, ...whyLines(check, width, span(" ".repeat(nameWidth + wordWidth + 4)))];
}

export function whyLines({ verdict, why }: CheckLine, width: number, indent: Span): readonly Line[] {
  const parts = why === null ? [] : cut(why, WHY_LENGTH_MAX).split("\n");
  return parts.flatMap((part) => paragraph(part, width, TONES[verdict], indent));
}

export function checkExitCode({ verdict }: CheckReport): 0 | 1 | 2 {
  return ({ holds: 0, violated: 1, unknown: 2 } as const)[verdict];
}

export function nodesCheckLines(report: Omit<NodesReport, "evidence">, width: number): readonly Line[] {
  return checkLines(report, width).toSpliced(-1, 0, ...paragraph(`not seen: ${report.unseen.join("; ")}`, width, "dim"));
}

/** The summary stays the last line. */
export function historyLines(report: HistoryReport, width: number): readonly Line[] {
  return checkLines(report, width).toSpliced(-1, 0, ...paragraph(`read as ${report.readAs}`, width, "dim"));
}
