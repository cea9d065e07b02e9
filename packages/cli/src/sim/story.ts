import { type Plan, rowsOf, STORY_SIZE, type Story, storyOf, type Tone } from "@bft/sim";
import { outputWidth } from "../command-line/output.js";
import { type Line, type Tone as LineTone, span } from "../terminal/line.js";
import { fit, printable, timeSpan, widthOf } from "../terminal/text.js";
import { watchingRules } from "./rules.js";

/** Runs the plan. Null if it has no violation. */
export function storyFor(plan: Plan): Story | null {
  return watchingRules((calls) => storyOf(plan, calls));
}

/** The verdict in the words of the story. */
export function storyVerdictLine({ violation: { checker, at }, verdict }: Story): Line {
  // The sentence about a stall says how long it has lasted.
  const time = checker === "liveness" ? "" : ` at ${at < 10_000 ? `${Math.round(at)} ms` : timeSpan(at)}`;
  return [
    span(checker === "broke" ? "failed" : `${checker} violated`, "bad"),
    span(`${time}: ${printable(verdict.split("\n", 1)[0] ?? "")}`),
  ];
}

const COLUMNS_MIN = 30;

const TONES: Readonly<Record<Tone, LineTone>> = {
  plain: "plain",
  lie: "lying",
  fault: "warn",
  decision: "strong",
  fatal: "bad",
  rule: "primary",
};

export function storyLines({ scenes }: Story): readonly Line[] {
  const indent = Math.max(...scenes.map(({ label }) => widthOf(label))) + 2;
  const width = outputWidth(indent + STORY_SIZE.columns);
  return scenes.flatMap(({ label, beats }) => {
    const own = label === "" ? 0 : indent;
    const safe = beats.map(({ text, tone }) => ({ text: printable(text), tone }));
    return rowsOf(safe, Math.max(COLUMNS_MIN, width - own)).map((row, index) => [
      span(own === 0 ? "" : fit(index === 0 ? label : "", own), "strong"),
      ...row.map(({ text, tone }, place) => span(place === 0 ? text : ` ${text}`, TONES[tone])),
    ]);
  });
}
