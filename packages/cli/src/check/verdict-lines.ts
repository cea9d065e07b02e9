import { counted, fit } from "@bft/basics/format";
import { type CheckLine, type CheckReport, NOT_TESTED, wordFor } from "@bft/cluster/check/report";
import { meaningOf, titleOf } from "@bft/cluster/check/rules";
import { listed, truthy, without } from "@bft/core";
import { GUARANTEES } from "@bft/observe";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { limitLines, TONES, whyLines } from "./lines.ts";

/**
 * The verdict about a cluster, for people. It shows the promises and what is wrong, on one screen.
 * @param more the command that shows every check, or null to show them now
 */
export function verdictLines(report: CheckReport, width: number, more: string | null): readonly Line[] {
  const { verdict, summary, checks } = report;
  const shown = more === null ? checks : mostTelling(checks);
  const nameWidth = Math.max(...shown.map(({ name }) => titleOf(name).length));
  const others = without(checks, ...shown);
  return [
    ...paragraph(verdict === "violated" ? `violated: ${namesOf(shown.filter(isViolated))}` : summary, width, TONES[verdict]),
    ...shown.flatMap((each) => rows(each, nameWidth, width, more === null)),
    ...limitLines(report, width),
    ...(others.length === 0 ? [] : paragraph(`${othersText(others)}; to see all: ${more}`, width, "dim")),
  ];
}

const isViolated = ({ verdict }: CheckLine) => verdict === "violated";
const isPromise = ({ name }: CheckLine) => name in GUARANTEES;
const namesOf = (checks: readonly CheckLine[]) => checks.map(({ name }) => titleOf(name)).join(", ");

/** A broken promise breaks several rules too, and a fork breaks other promises. They would tell the same harm again. */
function mostTelling(checks: readonly CheckLine[]): readonly CheckLine[] {
  const promises = checks.filter(isPromise);
  const fork = promises.filter((each) => isViolated(each) && each.name === "agreement");
  if (fork.length > 0) return fork;
  if (promises.some(isViolated)) return promises.filter(isViolated);
  return [...checks.filter((each) => !isPromise(each) && each.verdict !== "holds"), ...promises];
}

function othersText(others: readonly CheckLine[]): string {
  const broken = others.filter(isViolated);
  const count = (word: string) => others.filter((each) => wordFor(each) === word).length;
  const said = (word: string, one: string, many: string) => count(word) > 0 && `${count(word)} ${count(word) === 1 ? one : many}`;
  const parts = truthy([
    said("unknown", "is unknown", "are unknown"),
    said("holds", "holds", "hold"),
    said(NOT_TESTED, "had nothing to judge", "had nothing to judge"),
  ]);
  const rest = `of ${counted(others.length - broken.length, "more check")}, ${listed(parts)}`;
  return truthy([broken.length > 0 && `also violated: ${namesOf(broken)}`, parts.length > 0 && rest]).join("; ");
}

function rows(check: CheckLine, nameWidth: number, width: number, showsCounts: boolean): readonly Line[] {
  const { name, verdict, looked } = check;
  const word = wordFor(check);
  const label = `  ${fit(titleOf(name), nameWidth)}  `;
  const wordWidth = showsCounts ? NOT_TESTED.length : word.length;
  const indent = span(" ".repeat(label.length + wordWidth + 2));
  const [first = [], ...rest] = paragraph(meaningOf(name) ?? looked, width, "plain", indent);
  return [
    [span(label), span(`${fit(word, wordWidth)}  `, word === NOT_TESTED ? "dim" : TONES[verdict]), ...first.slice(1)],
    ...rest,
    ...(showsCounts ? paragraph(looked, width, "dim", indent) : []),
    ...whyLines(check, width, showsCounts ? indent : span("    ")),
  ];
}
