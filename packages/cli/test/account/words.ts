// Reads the words of a screen, as a person does. In a pattern, IDS, NAME, SEQ, VALUE and HOW stand for these parts.

import { getOrCreate, range } from "@bft/core";

const IDS = "[Rr]eplicas? (\\d+(?:(?:, | and | to )\\d+)*)";
const QUOTED = '(?:(?:two|3) copies of )?"[^"]*"(?: then "[^"]*"| and \\d+ more)?';
const UNQUOTED =
  "(?:made-up proposal|proposal of unknown content|proposal without new requests|replica's request to join|empty proposal)";
const NAME = `((?:(?:another |a falsified )?${QUOTED}|(?:an?|another) ${UNQUOTED})(?: \\(\\d+\\))?)`;
const SEQ = "(?:[Ss]equence number|[Ii]ndex|[Ii]nstance|[Hh]eight)";
/** How a request was skipped. The reason after it follows from the replica's own table. */
const HOW = `(as a repeat of ${SEQ} \\d+|for good|for now)(?:: [\\w ]+)?`;
const VALUE = '"?([^"]*)"?';

export function idsIn(text: string): number[] {
  return text.split(/, | and /).flatMap((part) => {
    const [first = 0, last = first] = part.split(" to ").map(Number);
    return range(last - first + 1, first);
  });
}

const compiled = new Map<string, RegExp>();

export function pattern(text: string, flags = ""): RegExp {
  return getOrCreate(compiled, `${flags} ${text}`, () => {
    const words = text.replaceAll("HOW", HOW).replaceAll("IDS", IDS).replaceAll("NAME", NAME);
    return new RegExp(words.replaceAll("SEQ", SEQ).replaceAll("VALUE", VALUE), flags);
  });
}

/** The groups of each match of the pattern `words`. */
export function matches(text: string, words: string) {
  return [...text.matchAll(pattern(words, "g"))].map((match) => match.slice(1) as [string, string, string]);
}
