import { replicasDo } from "@bft/core";
import { shellWord } from "@bft/modules";
import type { Beat, Story } from "@bft/sim";
import { gridLines, legendLines } from "../sim/grid.js";
import { causeLines, headlineLines, sentenceLines } from "../sim/story.js";
import { type Line, paragraph, span } from "../terminal/line.js";
import type { Flaw } from "./catalogue.js";
import { flawLines, repairLines } from "./lines.js";

/** A flaw, the source of its protocol, the story of its kept run, and the file of that run. */
export type Lesson = Readonly<{ flaw: Flaw; source: string; story: Story; transcript: string }>;

/** The parts that a small screen leaves out, the most important first. */
const EXTRAS = ["rules", "picture", "code"] as const;
type Extra = (typeof EXTRAS)[number];

/** The flaw, its run and its repair, with as many of the `EXTRAS` as fit into the rows. */
export function lessonLines(lesson: Lesson, width: number, rows: number): readonly Line[] {
  const cause = shortened(lesson.story, width, rows - linesWith(lesson, [], [], width).length);
  const extras: Extra[] = [];
  for (const extra of EXTRAS) if (linesWith(lesson, cause, [...extras, extra], width).length <= rows) extras.push(extra);
  return linesWith(lesson, cause, extras, width);
}

/** The sentences about the cause that fit, in their order. Those about the fatal steps get room first. */
function shortened(story: Story, width: number, rows: number): readonly Line[] {
  const whole = causeLines(story, width);
  if (whole.length <= rows) return whole;
  const { beats = [] } = story.scenes.find(({ kind }) => kind === "cause") ?? {};
  const linesOf = (some: readonly Beat[]) => beats.flatMap((beat) => (some.includes(beat) ? sentenceLines([beat], width) : []));
  const kept = beats.toSorted((a, b) => Number(b.tone === "fatal") - Number(a.tone === "fatal"));
  while (kept.length > 0 && linesOf(kept).length >= rows) kept.pop();
  return [...linesOf(kept), [span("… and more, in the whole run.", "dim")]];
}

function linesWith(lesson: Lesson, cause: readonly Line[], extras: readonly Extra[], width: number): readonly Line[] {
  const { flaw, source, story, transcript } = lesson;
  const { replicas, liars, grid } = story;
  const who = `${replicas} replicas, and ${liars.length === 0 ? "none lies" : replicasDo(liars, "lie")}`;
  const repair = extras.includes("code")
    ? repairLines(flaw, source, width)
    : paragraph(`The repair: ${flaw.repair}`, width, "good");
  return [
    ...flawLines(flaw, width, extras.includes("rules")),
    [],
    ...paragraph(`A kept run, replayed now: ${who}.`, width, "strong"),
    ...headlineLines(story, width),
    ...(extras.includes("picture") ? [...gridLines(grid, width).flat(), ...legendLines(grid, width)] : []),
    ...cause,
    [],
    ...repair,
    [span("  the whole run  ", "dim"), span(`bft dashboard ${shellWord(transcript)}`)],
    [span("  search anew    ", "dim"), span(`bft flaws ${flaw.name} --search`)],
  ];
}
