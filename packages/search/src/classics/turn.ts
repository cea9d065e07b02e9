import { distinct, sum, without } from "@bft/core";
import {
  type Attack,
  awaitedBy,
  type ClassicMessage,
  type Heard,
  halted,
  matches,
  type Opening,
  othersAwaited,
  type Seat,
  timingOf,
  type Value,
} from "@bft/core/classics";
import { countWork } from "@bft/sim/work";
import { type Choose, chosen, groupsOf } from "./choices.ts";
import { Liar, type PickLie, type Vocabulary } from "./liar.ts";
import { type CorrectReplica, replicaAfter, type Task } from "./task.ts";

/** What the adversary does to one correct replica in one round, and what becomes of that replica. */
export interface Turn<After extends CorrectReplica = CorrectReplica> {
  readonly lies: readonly Heard[];
  /** The correct replicas that it doesn't wait for. */
  readonly missed: readonly number[];
  readonly coins: readonly Value[];
  /** How many lies `heardAll` has asked for. */
  readonly singleChoices: number;
  readonly after: After;
}

/** Who lies, what they can say, and who makes the choices. */
export interface Adversary {
  readonly liars: readonly number[];
  readonly vocabulary: Vocabulary;
  readonly choose: Choose;
  readonly pick: PickLie;
}

function coinOf({ classic }: Seat, choose: Choose) {
  const coins: Value[] = [];
  function toss(): Value {
    const side = chosen(classic.values, choose);
    coins.push(side);
    return side;
  }
  return { coins, toss };
}

export function firstTurn({ interpreter }: Task, seat: Seat, choose: Choose): Turn {
  const { coins, toss } = coinOf(seat, choose);
  return { lies: [], missed: [], coins, singleChoices: 0, after: replicaAfter(seat, () => interpreter.begin(seat, toss)) };
}

/** Each group of senders with which a replica can end its round. Null means that it never does. */
export function senderGroupsOf(
  { seat, state }: CorrectReplica,
  truths: readonly Heard[],
  liars: readonly number[],
): readonly (readonly number[] | null)[] {
  if (state.isStopped) return [null];
  const isAwaited = awaitedBy(seat, state);
  const correct = sendersOf(truths.filter(({ message }) => isAwaited(message)));
  if (timingOf(seat.classic) === "synchronous rounds") return [[...correct, ...liars]];
  const awaited = othersAwaited(seat, state);
  const groups = groupsOf([...correct, ...liars], awaited);
  return correct.length < awaited ? [null, ...groups] : groups;
}

/** Ends a replica's round, in which it hears only the `audible` senders. Null if the choices contradict each other. */
export function nextTurn(
  { interpreter }: Task,
  { seat, state }: CorrectReplica,
  truths: readonly Heard[],
  audible: readonly number[] | null,
  adversary: Adversary,
): Turn | null {
  if (audible === null)
    return { lies: [], missed: [], coins: [], singleChoices: 0, after: { seat, state: halted(state), error: null } };
  const { vocabulary, choose, pick } = adversary;
  const liars = adversary.liars.filter((id) => audible.includes(id)).map((id) => new Liar(id, vocabulary, pick));
  function inbox(pattern: ClassicMessage, needsAll: boolean): readonly Heard[] {
    const heard = truths.filter(({ from, message }) => audible?.includes(from) && matches(message, pattern));
    for (const liar of liars) {
      const answers = needsAll ? liar.answerAll(pattern) : [liar.answer(pattern)];
      for (const message of answers) if (message !== undefined) heard.push({ from: liar.id, message });
    }
    countWork("message for a classic", heard.length);
    return heard;
  }
  const { coins, toss } = coinOf(seat, choose);
  const after = replicaAfter(seat, () => interpreter.endRound(seat, state, inbox, toss));
  if (timingOf(seat.classic) === "asynchronous rounds" && !liars.every((liar) => liar.speakUp(awaitedBy(seat, state))))
    return null;
  const lies = liars.flatMap(({ id, told }) => told.map((message) => ({ from: id, message })));
  return {
    lies,
    missed: without(sendersOf(truths), ...audible),
    coins,
    singleChoices: sum(liars, (liar) => liar.singleChoices),
    after,
  };
}

function sendersOf(heard: readonly Heard[]): readonly number[] {
  return distinct(heard.map(({ from }) => from));
}

/** @param rounds the turns of all correct replicas: first those of the start, and then those of each round */
export function attackOf(task: Task, opening: Opening, rounds: readonly (readonly Turn[])[]): Attack {
  const turns = rounds.flatMap((all, round) => all.map((turn) => ({ ...turn, round, to: turn.after.seat.id })));
  return {
    ...opening,
    script: turns.flatMap(({ lies, round, to }) => lies.map(({ from, message }) => ({ round, from, to, message }))),
    missed: turns.flatMap(({ missed, round, to }) => missed.map((from) => ({ round, from, to }))),
    coins: turns.flatMap(({ coins, round, to }) => coins.map((value) => ({ round, replica: to, value }))),
    lastRound: task.lastRound === null ? null : rounds.length - 1,
  };
}
