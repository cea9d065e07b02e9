import { range, without } from "@bft/core";
import { type Attack, type Classic, type ClassicRun, hasInput, play } from "@bft/core/classics";
import { runOrError } from "./finding.ts";

/** A run with another liar, in which `replica` has the same input and hears exactly the same. */
export interface Lookalike {
  readonly replica: number;
  readonly attack: Attack;
  readonly run: ClassicRun;
}

/**
 * The argument of the three generals: the liar is loyal after all, and only repeats what another one has told it.
 * The new liar tells the old one a single value throughout. Null if that gives no such run.
 */
export function lookalikeOf(classic: Classic, original: Attack): Lookalike | null {
  const { told, timing } = play(classic, original);
  const [accused] = original.liars;
  if (accused === undefined || original.liars.length > 1 || timing !== "synchronous rounds") return null;
  const correct = without(range(original.replicas), accused);
  for (const liar of correct) {
    for (const value of classic.values) {
      const script = told
        .filter(({ from }) => from === liar)
        .map((each) => (each.to === accused ? { ...each, message: { ...each.message, value } } : each));
      const inputs = original.inputs.with(liar, null).with(accused, hasInput(classic.problem, accused) ? value : null);
      const attack = { ...original, liars: [liar], inputs, script };
      const run = runOrError(classic, attack);
      if (typeof run === "string") continue;
      const replica = without(correct, liar).find((id) => viewOf(told, id) !== "" && viewOf(run.told, id) === viewOf(told, id));
      if (replica !== undefined) return { replica, attack, run };
    }
  }
  return null;
}

function viewOf(told: ClassicRun["told"], replica: number): string {
  const heard = told.filter(({ to }) => to === replica).map(({ round, from, message }) => JSON.stringify([round, from, message]));
  return heard.sort().join();
}
