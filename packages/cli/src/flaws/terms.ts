import { type Line, lineText, paragraph } from "../terminal/line.ts";

/** Words that a student might not know. Certificates differ among protocols, so each lesson defines its own. */
const TERMS = [
  { word: /\bquorum/i, start: "A quorum is", meaning: "the number of votes that a replica needs to take its next step" },
  { word: /\b2?f\b/, start: "f is", meaning: "the number of liars that the protocol must tolerate" },
];

/** Defines the terms that these lines use, unless they do so themselves. */
export function termLines(lines: readonly Line[], width: number): readonly Line[] {
  const prose = ` ${lines.map(lineText).join(" ")}`;
  const used = TERMS.filter(({ word, start }) => word.test(prose) && !prose.includes(` ${start} `));
  return used.flatMap(({ start, meaning }) => paragraph(`${start} ${meaning}.`, width, "dim"));
}
