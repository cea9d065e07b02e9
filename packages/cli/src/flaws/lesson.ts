import { bft } from "@bft/basics/commands";
import { plural } from "@bft/basics/format";
import { distinct, invariant, listed } from "@bft/core";
import { type Line, lineWidth, paragraph, span } from "../terminal/line.ts";
import type { Flaw } from "./catalogue.ts";
import { paragraphWith } from "./diagram/emphasis.ts";
import type { LessonRun } from "./diagram/lesson-run.ts";
import { lowered, repairLines } from "./lines.ts";
import { type Comparison, cellTexts, commandLines, faultsText, proseWidth, type Screen, screenLines, sidesOf } from "./screen.ts";

/** A flaw, the source of its protocol, its saved run without the fix and with it, and the file of that run. */
export type Lesson = Readonly<{ flaw: Flaw; source: string; comparison: Comparison; transcript: string }>;

export function lessonLines({ flaw, source, comparison, transcript }: Lesson, screen: Screen): readonly Line[] {
  const width = proseWidth(screen);
  const code = repairLines(flaw, source, screen.width);
  const fix = paragraphWith(`The fix: ${lowered(flaw.repair)}`, width, "plain", span("The fix:", "strong"));
  const text = {
    question: questionLines(flaw, width),
    answer: paragraph(flaw.about, width),
    background: paragraph(`How ${flaw.protocol} works: ${lowered(flaw.rules)}`, width, "dim"),
    setting: paragraph(`${contestText(comparison)} ${faultsText(comparison)}${startText(comparison)}`, width),
    harm: paragraph(harmText(flaw, comparison.flawed), width, "bad"),
    remedy: [...fix, ...remedyLines(flaw, comparison, width)],
    code: (rows: number) => (code.length <= rows ? code : []),
    command: commandLines("watch the whole run", bft`dashboard ${transcript}`.typed(), screen),
    moreCommands: commandLines("let the search find it", bft`flaws ${flaw.name} --search`.typed(), screen),
  };
  return screenLines(comparison, text, screen);
}

function questionLines({ protocol, year, harm, foundBy, foundIn }: Flaw, width: number): readonly Line[] {
  const question = `${protocol} (${year}): why can it ${harm}?`;
  const credit = `Found by ${foundBy} in ${foundIn}.`;
  const line = [span(question, "strong"), span(`  ${credit}`, "dim")];
  return lineWidth(line) <= width ? [line] : [...paragraph(question, width, "strong"), ...paragraph(credit, width, "dim")];
}

/** The names of the batches in the diagram. */
function lettersIn(comparison: Comparison): readonly string[] {
  return distinct(cellTexts(comparison).flatMap((text) => text.match(/\b[A-Z]\b/g) ?? [])).sort();
}

function contestText(comparison: Comparison): string {
  const letters = lettersIn(comparison);
  if (letters.length === 0) return "Clients wait for their requests.";
  if (letters.length === 1) return `A client waits for request ${letters[0]}.`;
  const hasEmpty = letters.some((letter) => comparison.flawed.names.isEmpty(letter));
  return `${hasEmpty ? "Proposals" : "Requests"} ${listed(letters)} compete.`;
}

/** Empty unless the diagram leaves out the first views. */
function startText({ flawed, steps }: Comparison): string {
  const first = steps[0]?.view ?? 0;
  const skipsViews = flawed.messages.some(({ view, phase }) => phase === 0 && view !== null && view < first);
  return skipsViews ? ` Earlier ${plural(flawed.protocol.words.view)} are not shown.` : "";
}

function harmText({ harm }: Flaw, run: LessonRun): string {
  if (harm === "fork") {
    const sides = sidesOf(run).map(({ replica, name }) => `replica ${replica} executes ${name}`);
    return `A fork at sequence number 1: ${sides.join(", but ")}.`;
  }
  invariant(run.violation !== null && run.executions.length === 0, "the run of a stall executes nothing");
  if (harm === "stall") return "A stall: even once the network works well, no replica executes anything.";
  return `A livelock: it goes on like this, ${run.protocol.words.view} after ${run.protocol.words.view}, and nothing is executed.`;
}

function remedyLines({ harm }: Flaw, comparison: Comparison, width: number): readonly Line[] {
  const { fixed, departure } = comparison;
  invariant(departure !== null, "the fix changes the saved run");
  const { step, text } = departure;
  if (harm === "fork")
    return paragraph(`With the fix, the attack stops at ${step.name}: ${text}. No fork follows.`, width, "good");
  const name = fixed.names.of(fixed.executions[0]?.digest ?? null);
  const executed = lettersIn(comparison).includes(name) ? name : "a request";
  const end = `No ${harm} follows: the replicas execute ${executed}.`;
  return paragraph(`With the fix, the run changes at ${step.name}: ${text}. ${end}`, width, "good");
}
