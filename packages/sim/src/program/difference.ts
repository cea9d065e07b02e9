import type { Declaration } from "./declaration.ts";
import type { Journal } from "./journal.ts";
import { shown } from "./program.ts";

const SHOWN_BEFORE_DIFFERENCE = 40;

/** Null unless the program has answered the same line differently in two runs of one plan. */
export function differenceBetween({ answers: first, run }: Journal, { answers: second }: Journal): string | null {
  const place = first.findIndex(({ answer }, index) => answer !== second[index]?.answer);
  const [before, now] = [first[place], second[place]];
  if (before === undefined || now === undefined || before.line !== now.line) return null;
  const common = [...before.answer].findIndex((letter, index) => letter !== now.answer[index]);
  const start = Math.max(0, common - SHOWN_BEFORE_DIFFERENCE);
  const [one, other] = [before, now].map(({ answer }) => shown(`${start === 0 ? "" : "…"}${answer.slice(start)}`));
  const rule =
    run.declared !== null
      ? `Its random numbers must follow from the "seed" in "init", and it must not use a clock, threads, or the order of a map. ${likelyCause(before.answer, now.answer, run.declared)}`
      : "It must not use a clock, random numbers, or the order of a set.";
  return `The program does not always do the same. When it read ${shown(before.line)}, it answered ${one} the first time, and ${other} the second time. ${rule}`;
}

/** Judges by how two answers to the same line differ. */
function likelyCause(one: string, other: string, { resets }: Declaration): string {
  const letters = (answer: string) => [...answer].sort().join("");
  const withoutBytes = (answer: string) => answer.replace(/"[\w+/=-]{24,}"/g, "");
  const reset = resets ? ' If it repeats without "resets", a variable outlives "init".' : "";
  if (letters(one) === letters(other))
    return `Only the order differs, so look for threads, or for a map, also one that is created before main.${reset}`;
  if (withoutBytes(one) === withoutBytes(other))
    return `Only encoded bytes differ, so look for randomised signatures (ECDSA and RSA-PSS, but not Ed25519), a new key, a timestamp, or a map that is created before main.${reset}`;
  return `Also look for randomised signatures, and for variables that are set before main.${reset}`;
}
