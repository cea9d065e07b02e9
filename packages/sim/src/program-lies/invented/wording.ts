// Says in plain words what the steps of an invented lie do (forger.ts). No id or transcript depends on these words.
import { listed } from "@bft/core";
import type { WrappedField } from "../../program/invention.ts";

type Wording = (...parts: string[]) => string;

const FALSE_VOTES: ReadonlyMap<string, string> = new Map([
  ["old-votes", "the votes for an older block"],
  ["own-vote", "only the liar's vote"],
  ["own-vote-repeated", "only the liar's vote, repeated"],
]);

const WORDINGS: ReadonlyMap<string, Wording> = new Map<string, Wording>([
  ["drop", (field) => `leaves out the field ${field}`],
  ["zero", (field) => `sets the field ${field} to zero or empty`],
  ["flip", (field) => `flips the field ${field} (a boolean, or the last character)`],
  ["plus-1", (field) => `adds 1 to the field ${field}${unitOf(field)}`],
  ["minus-1", (field) => `subtracts 1 from the field ${field}${unitOf(field)}`],
  ["plus-1000", (field) => `adds 1000 to the field ${field}${unitOf(field)}`],
  ["negative", (field) => `sets the field ${field} to -1`],
  ["truncate", (field) => `cuts the last byte off the field ${field}`],
  ["remove-last", (field) => `removes the last element of the list ${field}`],
  ["keep-first", (field) => `keeps only the first element of the list ${field}`],
  ["repeat-first", (field) => `replaces each element of the list ${field} with the first one`],
  ["append-first", (field) => `repeats the first element of the list ${field} at its end`],
  ["append-empty", (field) => `adds an empty element to the list ${field}`],
  ["reverse", (field) => `reverses the list ${field}`],
  ["swap", (one, other) => `swaps the fields ${one} and ${other}`],
  [
    "copy",
    (field, donor, source) => `replaces the field ${field} with ${source === field ? "that" : source} of ${donorText(donor)}`,
  ],
  ["echo", (donor) => `sends a copy of ${donorText(donor)} as its own`],
  ["branch", (donor) => `replaces the certificate with that of ${donorText(donor)}`],
  ["shift", (rounds) => `${Number(rounds) < 0 ? "lowers" : "raises"} the round by ${Math.abs(Number(rounds))}`],
  ["invent", inventedText],
  ["twice", () => "sends the message twice"],
  ["support", () => "also votes for the false version of the block"],
  ["unsigned", () => "keeps the old hashes and signatures"],
]);

/** A phrase for each step, such as `leaves out the field Block.QC`. Its subject is the liar. */
export function phrasesOfLie(lie: string): readonly string[] {
  return lie.split("+").map((step) => {
    const [verb = "", list = ""] = step.split(/[()]/);
    const phrase = WORDINGS.get(verb)?.(...list.split(",")) ?? `applies ${step}`;
    return unescaped(phrase);
  });
}

/** A clause to follow those phrases, because "lowers the round by 1" hides that an unsigned 0 becomes huge. */
export function wrappingText(wrapped: readonly WrappedField[] = []): string {
  const clauses = wrapped.map(({ field, value }) => `${unescaped(field)} wraps around to ${value}`);
  return clauses.length === 0 ? "" : `, so that ${listed(clauses)}`;
}

function unescaped(text: string): string {
  return text.replace(/%([\da-f]{1,4});/g, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));
}

function unitOf(field: string): string {
  return /time(stamp)?$/i.test(field) ? " (in years, if it is a date)" : "";
}

/** @param donor such as `vote/1/4/from-2`, or `vote/1/4/from-2/2` for a further version */
function donorText(donor = ""): string {
  const [type, height, round, from = "", version] = donor.split("/");
  const further = version === undefined ? "" : `, version ${version}`;
  return `replica ${from.replace("from-", "")}'s ${type} (height ${height}, round ${round}${further})`;
}

function inventedText(count: string, proof: string): string {
  const ancestors =
    count === "1" ? "an invented parent whose certificate has" : `${count} invented ancestors whose certificates have`;
  return `inserts ${ancestors} ${FALSE_VOTES.get(proof) ?? proof}`;
}
