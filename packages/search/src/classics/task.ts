import {
  type Attack,
  type Classic,
  type ClassicState,
  halted,
  isMisuse,
  judge,
  type Opening,
  type Seat,
} from "@bft/core/classics";

/** Work that pauses after each few steps of the rules. */
export type Work<Result = void> = Generator<void, Result, void>;

/** What the parts of one search share. */
export interface Task {
  readonly classic: Classic;
  /** The bound on asynchronous rounds. Null for other protocols. */
  readonly lastRound: number | null;
  readonly counts: { states: number; choices: number };
  /** Reports a broken promise, or an error of the rules. The attack is worked out only if that is news. */
  suspect(harm: string, attack: () => Attack): void;
}

/** These keep the complete search within a few hundred megabytes. */
export const LIMITS = {
  /** The messages that a liar has for one question of the rules. */
  lies: 4_096,
  /** The states of the cluster, for one choice of liars and inputs. */
  states: 300_000,
  /** The messages and states that it keeps of single replicas, for one choice of liars. */
  kept: 400_000,
  /** Without rounds: the different messages to one replica, each of which is one bit of a number. */
  bits: 30,
  /** Without rounds: the sets of messages that it keeps, for one choice of liars. */
  inboxes: 20_000_000,
};

/** Ends the complete search, which has reached one of the `LIMITS`. */
export class TooLarge extends Error {}

/** A correct replica between two steps. After an `error` of its rules, it takes no further step. */
export interface CorrectReplica {
  readonly seat: Seat;
  readonly state: ClassicState;
  readonly error: string | null;
}

const BLANK: ClassicState = { round: 0, memory: null, signatures: [], outputs: [], told: [], isStopped: false };

/** @throws a misuse of the interface */
export function replicaAfter(seat: Seat, step: () => ClassicState): CorrectReplica {
  try {
    return { seat, state: step(), error: null };
  } catch (error) {
    if (isMisuse(error)) throw error;
    return { seat, state: halted(BLANK), error: String(error) };
  }
}

export function hasCrashed(all: readonly CorrectReplica[]): boolean {
  return all.some(({ error }) => error !== null);
}

/** The errors of the rules, or else the broken promises. */
export function harmsOf({ classic }: Task, opening: Opening, all: readonly CorrectReplica[], isOver: boolean): readonly string[] {
  if (hasCrashed(all)) return all.flatMap(({ error }) => error ?? []);
  const outputs = all.flatMap(({ seat, state }) => state.outputs.map((value) => ({ round: 0, replica: seat.id, value })));
  return judge({ ...opening, problem: classic.problem, outputs, isOver, loop: null }).map(({ promise }) => promise);
}
