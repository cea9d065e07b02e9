import { range, without } from "../../base/collections.ts";
import { countOf, kindAwaited, MAX_ROUNDS, roundsOf, timingOf } from "./check.ts";
import { type Inbox, messageKey } from "./messages.ts";
import { ClassicMisuse } from "./misuse.ts";
import type { ClassicMessage, Told } from "./run.ts";
import { type ClassicState, type Coin, isFor, type Seat, Step } from "./step.ts";

// The search, the simulator, real replicas and the page all run a classic through these functions.
// They throw a ClassicMisuse, or what the rules throw.

const UNBORN: ClassicState = { round: 0, memory: null, signatures: [], outputs: [], told: [], isStopped: false };
const NOTHING: Inbox = () => [];
const PASSES_MAX = 100;

export function begin(seat: Seat, coin: Coin): ClassicState {
  if (timingOf(seat.classic) === "no rounds") return advance(seat, UNBORN, NOTHING);
  const step = new Step(seat, UNBORN, NOTHING, coin);
  step.run("send", 1);
  return step.stateIn(1);
}

/** Ends the replica's round with what the others have told it in that round, and begins the next one. */
export function endRound(seat: Seat, state: ClassicState, inbox: Inbox, coin: Coin): ClassicState {
  if (state.isStopped) return state;
  const { round } = state;
  const step = new Step(seat, state, inbox, coin);
  const withinPhase = (counted: number) => ((counted - 1) % step.rounds) + 1;
  step.run("receive", withinPhase(round));
  step.isStopped ||= round === (timingOf(seat.classic) === "synchronous rounds" ? step.rounds : MAX_ROUNDS);
  if (step.isStopped) return step.stateIn(round);
  step.run("send", withinPhase(round + 1));
  return step.stateIn(round + 1);
}

/** Without rounds: runs after each message, with all that the others have told. Returns `state` if nothing changes. */
export function advance(seat: Seat, state: ClassicState, inbox: Inbox): ClassicState {
  let before = state;
  for (let pass = 0; pass < PASSES_MAX; pass++) {
    if (before.isStopped) return before;
    const step = new Step(seat, before, inbox, null);
    step.run("advance", 0);
    const after = step.stateIn(0);
    const hasActed = after.isStopped || after.told.length > before.told.length || after.outputs.length > before.outputs.length;
    if (!hasActed && JSON.stringify(after.memory) === JSON.stringify(before.memory)) return before;
    before = after;
  }
  throw new ClassicMisuse(`advance still changes the memory after ${PASSES_MAX} runs; let each rule check whether it has run`);
}

/** What a step has told the other replicas. `before` is null for the first step. */
export function newlyTold({ id, replicas }: Seat, before: ClassicState | null, after: ClassicState): Told[] {
  if (after === before) return [];
  const { round, told } = after;
  return without(range(replicas), id).flatMap((to) => {
    const byKey = new Map(told.filter((each) => isFor(each, to)).map(({ message }) => [messageKey(message), message]));
    if (round === 0) for (const each of before?.told ?? []) if (isFor(each, to)) byKey.delete(messageKey(each.message));
    return Array.from(byKey.values(), (message) => ({ round, from: id, to, message }));
  });
}

/** With asynchronous rounds: whether a message makes its sender count for `waitsFor` in the replica's round. */
export function awaitedBy(seat: Seat, { round }: ClassicState): (message: ClassicMessage) => boolean {
  const kind = kindAwaited(seat.classic, seat, round);
  return (message) => kind === null || message.kind === kind;
}

/** With asynchronous rounds: how many other replicas this one must hear to end its round. */
export function othersAwaited(seat: Seat, state: ClassicState): number {
  const isAwaited = awaitedBy(seat, state);
  const hearsItself = state.told.some((each) => isFor(each, seat.id) && isAwaited(each.message));
  return countOf(seat.classic, "waitsFor", seat, seat.replicas) - (hearsItself ? 1 : 0);
}

/** The rules can't tell one phase from another. So a replica acts the same in all states with the same fingerprint. */
export function fingerprintOf(seat: Seat, state: ClassicState): string {
  return JSON.stringify({ ...state, round: state.isStopped ? null : state.round % (roundsOf(seat.classic, seat) || 1) });
}
