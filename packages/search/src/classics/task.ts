import {
  type Attack,
  advance,
  begin,
  type Classic,
  type ClassicPromise,
  type ClassicState,
  endRound,
  halted,
  isMisuse,
  judge,
  type Opening,
  type Seat,
  testedBy,
} from "@bft/core/classics";
import { throwIfCut } from "@bft/sim/work";

/** Work that pauses after each few steps of the rules. */
export type Work<Result = void> = Generator<void, Result, void>;

export const INTERPRETER = { begin, endRound, advance };

/** What takes the steps of the replicas. */
export type Interpreter = typeof INTERPRETER;

/** What the parts of one search share. */
export interface Task {
  readonly classic: Classic;
  readonly interpreter: Interpreter;
  /** The bound on asynchronous rounds. Null for other protocols. */
  readonly lastRound: number | null;
  readonly counts: { states: number; choices: number };
  /** The promises that some run has put to the test. */
  readonly tested: Set<ClassicPromise>;
  /** Reports a broken promise, or an error of the rules. The attack is worked out only if that is news. */
  suspect(harm: string, attack: () => Attack): void;
}

/** These keep the complete search within a few hundred megabytes. */
export const LIMITS = {
  /** The messages that a liar has for one question of the rules. */
  lies: 4_096,
  /** The messages of liars that `heardAll` asks for in one step. Each doubles the work. */
  singleChoices: 16,
  /** The states of the cluster, for one choice of liars and inputs. */
  states: 300_000,
  /** The messages and states that it keeps of single replicas, for one choice of liars. */
  kept: 400_000,
  /** Without rounds: the different messages to one replica, each of which is one bit of a number. */
  bits: 30,
  /** Without rounds: the sets of messages that it keeps, for one choice of liars. */
  inboxes: 20_000_000,
  /** The length of the snapshots of variables outside the memory, for one choice of liars. */
  characters: 50_000_000,
};

/** Ends the complete search, which has reached one of the `LIMITS`. */
export class TooLarge extends Error {}

/** A correct replica between two steps. After an `error` of its rules, it takes no further step. */
export interface CorrectReplica {
  readonly seat: Seat;
  readonly state: ClassicState;
  readonly error: string | null;
}

export const BLANK: ClassicState = { round: 0, memory: null, signatures: [], outputs: [], told: [], isStopped: false };

/** @throws a misuse of the interface, or TooLarge */
export function replicaAfter(seat: Seat, step: () => ClassicState): CorrectReplica {
  try {
    return { seat, state: step(), error: null };
  } catch (error) {
    throwIfCut();
    if (isMisuse(error) || error instanceof TooLarge) throw error;
    return { seat, state: halted(BLANK), error: String(error) };
  }
}

export function hasCrashed(all: readonly CorrectReplica[]): boolean {
  return all.some(({ error }) => error !== null);
}

/** The errors of the rules, or else the broken promises. This also notes which promises were tested. */
export function harmsOf(
  { classic, tested }: Task,
  opening: Opening,
  all: readonly CorrectReplica[],
  isOver: boolean,
): readonly string[] {
  if (hasCrashed(all)) return all.flatMap(({ error }) => error ?? []);
  const outputs = all.flatMap(({ seat, state }) => state.outputs.map((value) => ({ round: 0, replica: seat.id, value })));
  const run = { ...opening, problem: classic.problem, outputs, isOver, loop: null };
  for (const promise of testedBy(run)) tested.add(promise);
  return judge(run).map(({ promise }) => promise);
}
