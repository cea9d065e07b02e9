import { atEnd } from "@bft/basics/at-end";
import { range } from "@bft/core";
import { type BrokenChain, type ChainRig, type ChainScript, replayChain } from "./run.ts";
import { endAlike, mightNeedTiming, withoutFields } from "./symptom.ts";

/**
 * A run that fails only by luck gets so many chances, and its shrunk form must then fail so often in a row. If the id
 * depends on the result, it gets more chances instead.
 */
const LUCK = { chances: 2, confirmations: 2, thoroughChances: 4 };
/**
 * Each attempt that hangs waits in full, so it gets only a share of the time. The result is confirmed with all of it.
 */
const SHARE_FOR_HANG = 0.1;
/** With these, the nodes execute blocks at different times, or need different keys. One process can't play that. */
const NEED_ALL_PROCESSES = ["kill", "wipe", "whileSyncing", "absent", "unheard", "extension"] as const;

/** Each candidate is simpler than `present()`, which changes whenever one has failed again. */
export type Candidates = (present: () => ChainScript) => Iterable<ChainScript>;

type Reduction = Readonly<{ needs: readonly string[]; isThorough?: boolean; hasTime?: () => boolean }>;

export const needsLuck = (needs: readonly string[]) => needs.includes("non-determinism") || needs.includes("luck");

/** Tries one candidate after the other, and returns the last run that has ended like the first, or the first itself. */
export async function reduced(rig: ChainRig, first: BrokenChain, candidates: Candidates, how: Reduction): Promise<BrokenChain> {
  const { testbed } = rig;
  const { needs, isThorough = false, hasTime = () => true } = how;
  const { check, nodes } = first.breach;
  const isLuck = needsLuck(needs);
  let isAlone = false;
  async function failure(script: ChainScript): Promise<BrokenChain | null> {
    const outcome = await replayChain(rig, { ...script, isAlone });
    return outcome.kind === "broken" && endAlike(outcome, first) ? outcome : null;
  }
  async function firstFailure(script: ChainScript, chances: number): Promise<BrokenChain | null> {
    return chances === 0 ? null : ((await failure(script)) ?? firstFailure(script, chances - 1));
  }
  /** Whether a later replay will probably show it too. */
  async function isReliable(run: BrokenChain): Promise<boolean> {
    for (const _ of range(!isThorough && (isLuck || mightNeedTiming(run, needs)) ? LUCK.confirmations - 1 : 0))
      if ((await failure(run.script)) === null) return false;
    return true;
  }
  function shortcuts(usesOneProcess: boolean): Disposable {
    const { withinMs } = testbed;
    isAlone = usesOneProcess;
    if (check === "hang") testbed.withinMs *= SHARE_FOR_HANG;
    return atEnd(() => {
      isAlone = false;
      testbed.withinMs = withinMs;
    });
  }
  async function simplestAlone(): Promise<BrokenChain | null> {
    using _shortcuts = shortcuts(true);
    const run = await failure(withoutFields(first.script, NEED_ALL_PROCESSES));
    return run && (await simplest(run));
  }
  async function simplestWithAll(): Promise<BrokenChain> {
    using _shortcuts = shortcuts(false);
    return await simplest(first);
  }
  async function simplest(start: BrokenChain): Promise<BrokenChain> {
    const chances = isLuck ? LUCK[isThorough ? "thoroughChances" : "chances"] : 1;
    let best = start;
    const tried = new Set<string>();
    for (const candidate of candidates(() => best.script)) {
      if (!hasTime()) break;
      // The invariant is slow, and matters only at the end.
      const { steps } = withoutFields(candidate, ["check"]);
      const checked = check === "invariant" && steps.length > 0 ? steps.with(-1, { ...steps.at(-1), check: nodes[0] }) : steps;
      const key = JSON.stringify([candidate.conditions, checked]);
      tried.add(JSON.stringify([best.script.conditions, best.script.steps]));
      if (tried.has(key) || checked.length > best.script.steps.length) continue;
      tried.add(key);
      const run = await firstFailure({ ...candidate, steps: JSON.parse(JSON.stringify(checked)) }, chances);
      if (run !== null && (await isReliable(run))) best = run;
    }
    return best;
  }

  // Starts take most of the time, and most halts show on one process too. A run with all of them must confirm that.
  const mayBeAlone = ["crash", "hang"].includes(check) && hasTime();
  const alone = mayBeAlone ? await simplestAlone() : null;
  const confirmed = alone && (await failure(alone.script));
  if (confirmed !== null) return confirmed;
  const best = await simplestWithAll();
  return best === first || check !== "hang" ? best : ((await failure(best.script)) ?? first);
}

/** The list without one half, then without one quarter, and so on. */
export function* cuts<Item>(
  present: () => readonly Item[],
  scriptWith: (items: readonly Item[]) => ChainScript,
): Generator<ChainScript> {
  for (let size = present().length >> 1; size > 0; size >>= 1)
    for (let at = 0; at < present().length;) {
      const { length } = present();
      yield scriptWith(present().toSpliced(at, size));
      if (present().length === length) at += size;
    }
}
