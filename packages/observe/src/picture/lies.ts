import { groupBy } from "@bft/core";
import {
  begin,
  type Classic,
  endRound,
  hasInput,
  inboxOf,
  messageKey,
  newlyTold,
  type Passage,
  type Told,
  type Value,
} from "@bft/core/classics";
import type { DrawnRun } from "./model.ts";

/** Where liars differ from correct replicas in their place. */
export interface Lies {
  readonly told: readonly Told[];
  /** What they should have told replicas that got nothing of this kind from them. */
  readonly withheld: readonly Told[];
}

export function passageKey({ round, from, to }: Passage): string {
  return `${round} ${from} ${to}`;
}

/**
 * Runs the rules on what each liar has heard, and compares.
 * Null if a correct replica could have said several things, as with a coin, or without synchronous rounds.
 */
export function liesIn(classic: Classic, run: DrawnRun): Lies | null {
  if (run.timing !== "synchronous rounds") return null;
  try {
    const all = run.liars.flatMap((liar) => fewestLies(classic, run, liar));
    return { told: all.flatMap(({ told }) => told), withheld: all.flatMap(({ withheld }) => withheld) };
  } catch {
    // The rules have tossed a coin, or have failed on what only a liar has heard.
    return null;
  }
}

/**
 * A liar in a script has no input, so assume the one that needs the fewest lies.
 * If it tells 0 to one replica and 1 to the other, both inputs need one lie, and both messages are marked.
 */
function fewestLies(classic: Classic, run: DrawnRun, liar: number): readonly Lies[] {
  const given = run.inputs[liar] ?? null;
  const inputs = given === null && hasInput(run.problem, liar) ? classic.values : [given];
  const readings = inputs.map((input) => compared(run, liar, truthOf(classic, run, liar, input)));
  const byCount = groupBy(readings, ({ told, withheld }) => told.length + withheld.length);
  return byCount.get(Math.min(...byCount.keys())) ?? [];
}

function compared({ told, liars, isOver, down = [] }: DrawnRun, liar: number, truth: readonly Told[]): Lies {
  const keyOf = (each: Told) => `${passageKey(each)} ${messageKey(each.message)}`;
  const topicOf = (each: Told) => `${passageKey(each)} ${each.message.kind}`;
  const said = told.filter(({ from }) => from === liar);
  const [trueKeys, topics] = [new Set(truth.map(keyOf)), new Set(said.map(topicOf))];
  const latest = told.at(-1)?.round ?? 0;
  // A trace has a lie only if somebody has heard it.
  const deaf = [...liars, ...down];
  const isDue = ({ round, to }: Told) => (isOver || round < latest) && !deaf.includes(to) && !down.includes(liar);
  return {
    told: said.filter((each) => !trueKeys.has(keyOf(each))),
    withheld: truth.filter((each) => isDue(each) && !topics.has(topicOf(each))),
  };
}

function truthOf(classic: Classic, { replicas, faults, told, missed }: DrawnRun, id: number, input: Value | null): Told[] {
  const seat = { classic, replicas, faults, id, input };
  const late = new Set(missed.map(passageKey));
  const heard = told.filter((each) => each.to === id && !late.has(passageKey(each)));
  const byRound = groupBy(heard, ({ round }) => round);
  let state = begin(seat, unknownCoin);
  const truth = newlyTold(seat, null, state);
  while (!state.isStopped) {
    const before = state;
    state = endRound(seat, before, inboxOf(byRound.get(before.round) ?? []), unknownCoin);
    truth.push(...newlyTold(seat, before, state));
  }
  return truth;
}

function unknownCoin(): never {
  throw new RangeError("nobody knows a liar's coin");
}
