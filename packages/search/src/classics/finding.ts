import { type Attack, type Breach, type Classic, type ClassicRun, isMisuse, judge, play } from "@bft/core/classics";
import { throwIfCut } from "@bft/sim/work";
import type { Work } from "./task.ts";

/** An attack that breaks a promise. */
export interface ClassicFinding {
  readonly breach: Breach;
  readonly attack: Attack;
  readonly run: ClassicRun;
}

/** An attack at which the rules of a correct replica throw. */
export interface ClassicCrash {
  readonly error: string;
  readonly attack: Attack;
}

/** The run, or else its error as text. @throws a misuse of the interface */
export function runOrError(classic: Classic, attack: Attack): ClassicRun | string {
  try {
    return play(classic, attack);
  } catch (error) {
    throwIfCut();
    if (isMisuse(error)) throw error;
    return String(error);
  }
}

/** Null unless the attack does this harm: breaks the promise of that name, or causes that error. */
export function findingOf(classic: Classic, attack: Attack, harm: string): ClassicFinding | ClassicCrash | null {
  const run = runOrError(classic, attack);
  if (typeof run === "string") return run === harm ? { error: run, attack } : null;
  const breach = judge(run).find(({ promise }) => promise === harm);
  // Without a lie that it had heard, a replica waits for another correct one.
  const missed = run.missed.filter(({ from }) => !attack.liars.includes(from));
  return breach === undefined ? null : { breach, attack: { ...attack, missed, coins: run.coins }, run };
}

/** Leaves out ever smaller parts of the script. `onSmaller` gets each attack that still does the harm. */
export function* shrink(
  classic: Classic,
  first: Attack,
  harm: string,
  onSmaller: (found: ClassicFinding | ClassicCrash) => void,
): Work {
  let attack = first;
  for (let size = attack.script.length; size >= 1; size = Math.floor(size / 2)) {
    for (let at = attack.script.length - size; at >= 0; at -= size) {
      const smaller = findingOf(classic, { ...attack, script: attack.script.toSpliced(at, size) }, harm);
      if (smaller !== null) {
        attack = smaller.attack;
        onSmaller(smaller);
      }
      yield;
    }
  }
}
