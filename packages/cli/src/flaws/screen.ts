import { capital, invariant, replicasDo, truthy } from "@bft/core";
import type { Plan } from "@bft/sim";
import { type Line, span } from "../terminal/line.ts";
import { type Departure, type DrawnStep, departureOf, diagramLines, stepsOf } from "./diagram/diagram.ts";
import { paragraphWith } from "./diagram/emphasis.ts";
import { LessonRun, NEVER, type ReplayedExecution } from "./diagram/lesson-run.ts";
import { OUTLINES } from "./diagram/outlines.ts";
import { RequestNames } from "./diagram/request-names.ts";
import { termLines } from "./terms.ts";

/** The same attack on a protocol with a flaw, and on the protocol with its rule or fix. */
export interface Comparison {
  readonly flawed: LessonRun;
  readonly fixed: LessonRun;
  /** The diagram of the flawed run. */
  readonly steps: readonly DrawnStep[];
  /** Null unless the fixed run holds, and departs from the attack in one of the steps. */
  readonly departure: Departure | null;
}

/** Runs both plans, and draws them with the outline of the lesson `name`. */
export function compare(name: string, flawedPlan: Plan, fixedPlan: Plan): Comparison {
  const outline = OUTLINES[name];
  invariant(outline !== undefined, `the lesson ${name} has no outline`);
  const names = new RequestNames();
  const flawed = new LessonRun(flawedPlan, names);
  const steps = stepsOf(outline, flawed);
  const fixed = new LessonRun(fixedPlan, names);
  const departure = fixed.violation === null ? departureOf(steps, stepsOf(outline, fixed), fixed) : null;
  return { flawed, fixed, steps, departure };
}

/** What a lesson says around its diagram, in the order of the screen. */
export interface LessonText {
  readonly question: readonly Line[];
  /** How the protocol works, if there is room. */
  readonly background: readonly Line[];
  readonly answer: readonly Line[];
  readonly setting: readonly Line[];
  readonly harm: readonly Line[];
  readonly remedy: readonly Line[];
  /** The change in the code, in at most so many rows. */
  code(rows: number): readonly Line[];
  readonly command: readonly Line[];
  readonly moreCommands: readonly Line[];
}

export type Screen = Readonly<{ width: number; rows: number }>;

/** Longer lines of prose are hard to read. */
const PROSE_WIDTH = 110;

/** Each lesson fits into 24 rows of this width. In a narrower terminal, it might scroll anyway. */
export const USUAL_WIDTH = 80;

export function proseWidth({ width }: Screen): number {
  return Math.min(width, PROSE_WIDTH);
}

/** The parts that a small screen leaves out. A step stands for the details in its cells. */
type Extra =
  | "command"
  | "more commands"
  | "background"
  | "terms"
  | `gap ${"above the setting" | "above the diagram" | "below the diagram" | "above the commands"}`
  | DrawnStep;

/** The attack always has its diagram and its sentences. The extras and the code get the rows that are left. */
export function screenLines(comparison: Comparison, text: LessonText, { width, rows }: Screen): readonly Line[] {
  const { flawed, steps } = comparison;
  function linesWith(extras: readonly Extra[], code: readonly Line[]): readonly Line[] {
    const optional = (extra: Extra, lines: readonly Line[] = [[]]) => (extras.includes(extra) ? lines : []);
    const detailed = steps.filter((step) => extras.includes(step));
    const opening = [...text.question, ...text.answer, ...optional("background", text.background)];
    return [
      ...opening,
      ...optional("gap above the setting"),
      ...text.setting,
      ...optional("terms", termLines([...opening, ...text.setting, ...text.remedy], Math.min(width, PROSE_WIDTH))),
      ...optional("gap above the diagram"),
      ...diagramLines(flawed, steps, { width, detailed }),
      ...optional("gap below the diagram"),
      ...text.harm,
      ...text.remedy,
      ...(code.length > 0 ? [[], ...code] : []),
      ...optional("gap above the commands"),
      ...optional("command", text.command),
      ...optional("more commands", text.moreCommands),
    ];
  }
  const extras: Extra[] = width < USUAL_WIDTH ? ["command"] : [];
  function addWhatFits(wanted: readonly Extra[], code: readonly Line[]): void {
    for (const extra of wanted) if (linesWith([...extras, extra], code).length <= rows) extras.push(extra);
  }
  const details = steps.filter(({ isBrief }) => isBrief);
  const wanted: readonly Extra[] = [
    "command",
    "terms",
    "gap below the diagram",
    "gap above the diagram",
    ...details,
    "gap above the setting",
  ];
  // A lesson that scrolls in any case gains nothing from leaving these out.
  if (linesWith(extras, []).length > rows) return linesWith(wanted, []);
  addWhatFits(wanted, []);
  // An empty line stands above the code.
  const code = text.code(rows - linesWith(extras, []).length - 1);
  addWhatFits(["gap above the commands", "more commands", "background"], code);
  return linesWith(extras, code);
}

/** A suggested command. Its rows count, because the name of the program can be a long path. */
export function commandLines(label: string, command: string, { width }: Screen): readonly Line[] {
  return paragraphWith(`${label}: ${command}`, width, "plain", span(`${label}:`, "dim"));
}

/** All words in the cells of the diagram. */
export function cellTexts({ steps }: Comparison): readonly string[] {
  return steps.flatMap(({ cells }) => cells.flatMap(({ words, detail }) => [words.text, detail?.text ?? ""]));
}

/** Announces the faults that the diagram shows, such as `Replica 1 lies, and messages get lost.` */
export function faultsText(comparison: Comparison): string {
  const { liars, replicas } = comparison.flawed;
  const crashed = replicas.filter((id) => comparison.flawed.index.isDown(id, NEVER));
  const hasLosses = cellTexts(comparison).some((text) => text.endsWith(" lost"));
  if (hasLosses && liars.length === 0 && crashed.length === 0) return "Nobody lies; the attack only loses messages.";
  const others = truthy([hasLosses && "messages get lost", crashed.length > 0 && replicasDo(crashed, "crash", "crashes")]);
  const lies = liars.length === 0 ? "Nobody lies" : capital(replicasDo(liars, "lie"));
  if (others.length === 0) return `${lies}.`;
  if (others.length > 1) return `${lies}; ${others.join(", and ")}.`;
  return `${lies}, ${liars.length === 0 ? "but" : "and"} ${others[0]}.`;
}

/** The first two replicas that execute different batches, with the names of those. */
export function sidesOf({ executions, names }: LessonRun) {
  const [first] = executions;
  const rival = executions.find(({ digest }) => digest !== first?.digest);
  invariant(first !== undefined && rival !== undefined, "the run of this lesson has a fork");
  const sideOf = ({ replica, digest }: ReplayedExecution) => ({ replica, name: names.of(digest) });
  return [sideOf(first), sideOf(rival)] as const;
}
