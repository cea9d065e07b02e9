// The comparison in a quoted line that a reader should look at, with the values of both sides.
import { distinct, listed, truthy } from "@bft/core";
import type { Quote } from "../counterexample.ts";
import type { Comparison, Evaluation } from "../evaluations.ts";
import type { ReportNames } from "../names.ts";
import type { RuleHabits } from "./habits.ts";

const LEADER = /(^|\.)(id|self|me)\d*$|leader|primary|proposer/i;
const THRESHOLD = /quorum|faults|replicas|stake|threshold|majority|needed/i;
const TOKENS = /[A-Za-z_$][\w$]*|\S/g;
const LITERAL = /^-?[\d_.]+$/;

/** A longer side is called by its place. */
const SIDE_MAX = 32;
/** A comparison in a callback runs for each item of a list. */
const VALUES_MAX = 3;

export function asksWhoLeads({ leftCode, operator, rightCode, right }: Comparison): boolean {
  return !isOrder(operator) && typeof right === "number" && [leftCode, rightCode].some((code) => LEADER.test(code));
}

function isOrder(operator: string): boolean {
  return /^[<>]/.test(operator);
}

/** Null unless the comparison holds a count against a threshold. */
function thresholdIn({ leftCode, operator, rightCode }: Comparison): string | null {
  return (isOrder(operator) && [rightCode, leftCode].find((code) => THRESHOLD.test(code))) || null;
}

/** A pattern for the user's spelling of bundled code. The bundler escapes letters, and appends digits to names. */
function patternOf(code: string): string {
  const escaped = (token: string) => token.replace(/[^\w]/g, "\\$&");
  const spelled = code.replace(/\\u([\da-f]{4})/gi, (_, digits) => String.fromCharCode(Number.parseInt(digits, 16)));
  const tokens = (spelled.match(TOKENS) ?? []).map((token) =>
    /^[A-Za-z_$]/.test(token) ? `${escaped(token.replace(/\d+$/, ""))}\\d*` : escaped(token),
  );
  return tokens.join("\\s*");
}

/** The declarations of the variables in the thresholds that a statement compares with. */
export function thresholdsBehind({ comparisons, inputs }: Evaluation): readonly Evaluation[] {
  const variables = truthy(comparisons.map(thresholdIn)).flatMap((code) => code.match(/(?<![.\w$])[A-Za-z_$][\w$]*/g) ?? []);
  const declares = (code: string) => (name: string) => new RegExp(`^(const|let|var) ${patternOf(name)}\\b`).test(code);
  return inputs.filter((input) => typeof input.value === "number" && variables.some(declares(input.source()?.code ?? "")));
}

/** Where a comparison stands in the quoted code, and a text such as `votes.size is 2, quorum is 3`. */
export type ShownComparison = Readonly<{ focus: NonNullable<Quote["focus"]>; sides: string }>;

/** Prefers a threshold, then an outcome that no ordinary run has, and then the last one, which has decided. */
export function shownComparisonOf(names: ReportNames, habits: RuleHabits, evaluation: Evaluation): ShownComparison | null {
  const code = evaluation.source()?.code ?? "";
  const rarityOf = ({ outcome }: Comparison) => habits.rarityOf({ outcomes: new Set([outcome]) });
  const worthOf = (each: Comparison) => Number(thresholdIn(each) !== null) + Number(rarityOf(each) === 1);
  // That two values are equal, as in most runs, is worth a look only if it decides a condition.
  const deciding = evaluation.role === "condition" ? evaluation.comparisons.at(-1) : undefined;
  const isTelling = (each: Comparison) =>
    isOrder(each.operator) || each.left !== each.right || each === deciding || rarityOf(each) === 1;
  const all = evaluation.comparisons.filter((each) => !asksWhoLeads(each) && isTelling(each));
  for (const { position, leftCode, operator, rightCode } of all.toReversed().sort((a, b) => worthOf(b) - worthOf(a))) {
    const [left, right] = [leftCode, rightCode].map(patternOf).map((side) => `(\\(${side}\\)|${side})`);
    const pattern = `(?<![.\\w$])${left}\\s*${operator}\\s*${right}(?![\\w$.])`;
    const match = new RegExp(pattern).exec(code);
    if (match === null) continue;
    const runs = evaluation.comparisons.filter((each) => each.position === position);
    const sides = (["left", "right"] as const).map((side, index) => {
      const spelling = match[index + 1] ?? "";
      const values = distinct(runs.map((each) => (each[side] === undefined ? "undefined" : names.value(each[side]))));
      const subject = spelling.length > SIDE_MAX ? `the ${side} side` : spelling;
      const shown = truthy([...values.slice(0, VALUES_MAX), values.length > VALUES_MAX && "more"]);
      return !LITERAL.test(spelling) && `${subject} is ${listed(shown)}`;
    });
    return { focus: { start: match.index, end: match.index + match[0].length }, sides: truthy(sides).join(", ") };
  }
  return null;
}
