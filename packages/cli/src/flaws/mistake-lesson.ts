import path from "node:path";
import { bft } from "@bft/basics/commands";
import { invariant, without } from "@bft/core";
import { type Attack, CLASSICS, promisesOf } from "@bft/core/classics";
import type { Finding } from "@bft/search";
import { lookalikeOf } from "@bft/search/classics";
import { planOfAttack, simulate } from "@bft/sim";
import { mistakeFields, templateOf, type UsualMistake } from "@bft/testing/mutants/usual-mistakes";
import { clockBudget } from "@bft/testing/runner/clock";
import { transcriptOf } from "@bft/testing/simulated/transcripts";
import type { SingleShotOptions } from "@bft/testing/single-shot/options";
import { type Output, outputWidth } from "../command-line/output.ts";
import { attackFields, exitCodeOf, firstAttack } from "../explore/classic.ts";
import { attackLines, nothingFoundLines } from "../explore/classic-lines.ts";
import { classicOrderOf } from "../explore/classic-order.ts";
import { ResultsFolder } from "../sim/results.ts";
import { type Line, lineWidth, paragraph, span } from "../terminal/line.ts";
import { pairLines } from "../terminal/rounds.ts";
import { roundsLines } from "./rounds-in-words.ts";
import { USUAL_WIDTH } from "./screen.ts";
import { termLines } from "./terms.ts";

/** What a lesson shows: the simulator's run, and perhaps one that a replica can't tell from it. */
export type Shown = ReturnType<typeof shownOf>;

/** What the user asks of the lesson about a usual mistake. */
export interface LessonOrder {
  readonly out: string;
  readonly rows: number;
  readonly seed: number;
  readonly budgetMs: number;
  /** Null unless the user wants both searches. */
  readonly repairBudgetMs: number | null;
  stopped(): boolean;
  onShown(shown: Shown): void;
}

/** Shows the attack on a mistake, and its repair. Returns the exit code. */
export async function teachMistake(mistake: UsualMistake, order: LessonOrder, output: Output): Promise<number> {
  const { name, protocol, breaks, attack: textbook } = mistake;
  const { repairBudgetMs } = order;
  const width = outputWidth(120);
  const folder = new ResultsFolder(order.out);
  const others = without(promisesOf(CLASSICS[protocol].problem), breaks);
  const flawed = await orderFor(folder.write(`${name}.ts`, templateOf(name, "ts")), others);
  const repairedFile = folder.write(`${name}-repaired.ts`, templateOf(protocol, "ts"));

  const searched = await firstAttack(flawed, { ...order, budget: clockBudget(order.budgetMs) });
  const attack = repairBudgetMs === null ? textbook : undefined;
  const found = attack === undefined ? searched.found : simulated(flawed, attack);
  const transcript = found && folder.write(`${name}.txt`, transcriptOf(found));
  const published = { file: flawed.protocol, ...attackFields(flawed, searched, transcript) };
  const fields = { flaw: mistakeFields(mistake), published };
  if (found === null) {
    output.answer({ ...fields, repaired: null }, searched.interrupted ? [] : "the flaw was not found in time; raise --budget");
    return searched.interrupted ? 130 : 2;
  }
  const shown = shownOf(flawed, found, attack);
  output.lines(mistakeLines(mistake, shown, order, width));
  order.onShown(shown);
  if (repairBudgetMs === null) return 0;

  output.lines([[], [span("Searching the fixed protocol", "strong"), span(`, ${repairedFile}`, "dim")]]);
  const repaired = await orderFor(repairedFile, []);
  const result = await firstAttack(repaired, { ...order, budget: clockBudget(repairBudgetMs) });
  const lines = result.found ? attackLines(repaired.classic, result.found, width) : nothingFoundLines(repaired, result, width);
  output.answer({ ...fields, repaired: { file: repairedFile, ...attackFields(repaired, result, null) } }, lines);
  return exitCodeOf(repaired, result);
}

async function orderFor(protocol: string, leftOut: string[]): Promise<SingleShotOptions> {
  const order = await classicOrderOf({ protocol, without: leftOut });
  invariant(order !== null, `${protocol} is a classic`);
  return order;
}

function simulated({ protocol, without: leftOut }: SingleShotOptions, attack: Attack): Finding | null {
  const plan = { ...planOfAttack(protocol, attack), without: leftOut };
  const { violation } = simulate(plan);
  return violation && { plan, violation };
}

function shownOf({ classic }: SingleShotOptions, found: Finding, attack: Attack | undefined) {
  const run = simulate(found.plan).instance;
  invariant(run !== undefined, "the plan of a classic runs an instance");
  return { classic, found, run, lookalike: attack === undefined ? null : lookalikeOf(classic, attack) };
}

/** A low screen leaves out the empty lines, the terms, and then the commands. A narrow one scrolls instead. */
export function mistakeLines(
  mistake: UsualMistake,
  { classic, found, run, lookalike }: Shown,
  { out, rows }: Pick<LessonOrder, "out" | "rows">,
  width: number,
): readonly Line[] {
  const { name, title, about, repair } = mistake;
  const { checker, what } = found.violation;
  const head = [...paragraph(`${classic.title}: ${title}`, width, "strong"), ...paragraph(about, width)];
  const pair = lookalike && pairLines(classic, run, lookalike, width);
  const isPairShown = pair?.every((line) => lineWidth(line) <= width);
  const wider = pair === null ? [] : paragraph("A wider terminal also shows a second run that looks alike.", width, "dim");
  const single = [...roundsLines(classic, run, width), ...paragraph(`${checker} is violated: ${what}`, width, "bad"), ...wider];
  const picture = pair !== null && isPairShown ? pair : single;
  const fix = paragraph(`The fix: ${repair}`, width, "good");
  const commands = [
    [span("  the whole run  ", "dim"), span(bft`sim replay ${path.join(out, "latest", `${name}.txt`)}`.typed())],
    [span("  fix it         ", "dim"), span(bft`new protocol mine.ts --like ${name}`.typed())],
  ];
  const room = width < USUAL_WIDTH ? Number.POSITIVE_INFINITY : Math.max(0, rows - head.length - picture.length - fix.length);
  const terms = termLines([...head, ...fix], width).slice(0, Math.max(0, room - commands.length));
  const gap = room >= commands.length + terms.length + 2 ? [[]] : [];
  return [...head, ...terms, ...gap, ...picture, ...gap, ...fix, ...commands.slice(0, room)];
}
