import { distinct, getOrCreate } from "@bft/core";
import type { Proof } from "../replicas/contents.ts";
import type { Cause } from "../replicas/processes.ts";
import { isPublic, type Message, type Said } from "./messages.ts";
import type { Replicas, State, Step } from "./replicas.ts";

/**
 * A condition holds if any of its `ways` holds.
 * A way holds if the messages in its `bits` were sent, and all its `parts` hold.
 */
interface Condition {
  readonly id: number;
  readonly ways: readonly Way[];
  readonly bits: bigint;
}

type Way = Readonly<{ bits: bigint; parts: readonly Condition[] }>;

/** `says` has the bits of the messages that the step sends. */
interface Move {
  readonly step: Step;
  readonly needs: Condition;
  readonly says: bigint;
}

type Moves = ReadonlyMap<State, readonly Move[]>;

/** Equivalent states of one replica: they have executed the same, and will send the same under the same conditions. */
export interface StateClass {
  readonly id: number;
  /** The messages that have not been sent, but could still let a replica in this class do more. */
  missing(said: bigint): bigint;
}

/** For one choice of liars: the steps of the correct replicas, and the messages that each step needs. */
export interface Graph {
  /** The state of each correct replica before its start. */
  readonly initial: readonly State[];
  readonly moves: Moves;
  readonly classes: ReadonlyMap<State, StateClass>;
  /** Returns one sequence of causes that leads to this step and needs only the messages in `said`. */
  causesOf(step: Step, said: bigint): readonly Cause[];
  /** Whether the replica can do anything new or leave the bound, if the liars fall silent. */
  canMove(state: State, said: bigint): boolean;
}

export function graphOf(replicas: Replicas, correct: readonly number[]): Graph {
  const initial = replicas.initial.filter(({ replica }) => correct.includes(replica));
  /** The possible receivers of each message of a correct replica, as bits. */
  const sent = new Map<Message, number>();
  /** One bit for each pair of message and receiver that some step needs. */
  const bitOf = new Map<string, bigint>();
  const conditions = new Map<string, Condition>();
  const ofLies = new Map<Message, Condition>();
  const moves = new Map<State, readonly Move[]>();
  const moveOf = ([step, needs]: readonly [Step, Condition]) => ({ step, needs, says: bitsOf(step.said) });
  const reached = possibleSteps();
  const exits = new Map([...reached.keys()].map((state) => [state, withoutLiars(state.exits, state.replica)]));
  const unaided = new Map<Step, Condition>();
  for (const [state, steps] of reached) moves.set(state, steps.map(moveOf));
  return { initial, moves, classes: classesOf(moves), causesOf, canMove };

  function canMove(state: State, said: bigint): boolean {
    const isPossible = ({ step, says }: Move) =>
      (step.after !== state || (says & ~said) !== 0n) &&
      holds(
        getOrCreate(unaided, step, () => withoutLiars(step.causes, state.replica)),
        said,
      );
    return holds(exits.get(state) as Condition, said) || (moves.get(state) ?? []).some(isPossible);
  }

  function withoutLiars(sequences: readonly (readonly Cause[])[], receiver: number): Condition {
    const isTrue = (cause: Cause) => !("content" in cause) || correct.includes((cause as Message).signer);
    return anyOf(sequences.filter((causes) => causes.every(isTrue)).map((causes) => needsOf(causes, receiver)));
  }

  /** Leaves out steps that need a message that no correct replica can send with these liars. */
  function possibleSteps(): ReadonlyMap<State, readonly (readonly [Step, Condition])[]> {
    for (;;) {
      for (const known of [bitOf, conditions, ofLies]) known.clear();
      const possible = new Map(initial.map((state) => [state, [] as [Step, Condition][]]));
      let isGrowing = false;
      for (const [state, steps] of possible)
        for (const step of state.steps.values()) {
          const needs = anyOf(step.causes.map((causes) => needsOf(causes, state.replica)));
          if (needs.ways.length === 0) continue;
          steps.push([step, needs]);
          getOrCreate(possible, step.after, () => []);
          for (const { message, receivers } of step.said) {
            const known = sent.get(message);
            sent.set(message, (known ?? 0) | receivers);
            isGrowing ||= known !== sent.get(message);
          }
        }
      if (!isGrowing) return possible;
    }
  }

  function needsOf(causes: readonly Cause[], receiver: number): readonly Condition[] {
    return causes.flatMap((cause) => ("content" in cause ? conditionOf(cause as Message, receiver) : []));
  }

  /** A `receiver` of null stands for a liar, which hears everything. */
  function conditionOf(message: Message, receiver: number | null): Condition {
    if (!correct.includes(message.signer)) return getOrCreate(ofLies, message, () => conditionOfLie(message));
    const receivers = sent.get(message);
    if (receivers === undefined || (receiver !== null && ((receivers >> receiver) & 1) === 0)) return anyOf([]);
    const name = deliveryKeyOf(message, receiver);
    return getOrCreate(conditions, name, () => {
      const bits = 1n << BigInt(bitOf.size);
      bitOf.set(name, bits);
      return { id: conditions.size, ways: [{ bits, parts: [] }], bits };
    });
  }

  /** A liar can send a message once it has all votes for the proofs in one of the message's `forms`. */
  function conditionOfLie({ content }: Message): Condition {
    if (!content.isSent) return anyOf([[]]);
    const ofVotes = (votes: readonly Message[]) => votes.map((vote) => conditionOf(vote, null));
    const ofProof = (proof: Proof) => anyOf(replicas.messages.choicesFor(proof).map(ofVotes));
    return anyOf([...content.forms.values()].map(({ proofs }) => proofs.map(ofProof)));
  }

  /** The condition that all parts of one alternative hold. Equal conditions are the same object. */
  function anyOf(alternatives: readonly (readonly Condition[])[]): Condition {
    let ways: readonly Way[] = [];
    for (const all of alternatives.filter((each) => each.every((part) => part.ways.length > 0))) {
      const simple = all.flatMap((part) => (part.ways.length === 1 ? part.ways : { bits: 0n, parts: [part] }));
      const parts = distinct(simple.flatMap((way) => way.parts)).sort((a, b) => a.id - b.id);
      const way = { bits: union(simple), parts };
      if (!ways.some((other) => needsLess(other, way))) ways = [...ways.filter((other) => !needsLess(way, other)), way];
    }
    const name = ways.map(({ bits, parts }) => `${bits.toString(32)}+${parts.map(({ id }) => id)}`).sort();
    const bits = union([...ways, ...ways.flatMap(({ parts }) => parts)]);
    return getOrCreate(conditions, name.join("|"), () => ({ id: conditions.size, ways, bits }));
  }

  function bitsOf(said: readonly Said[]): bigint {
    const names = said.flatMap(({ message, receivers }) =>
      [null, ...correct.filter((id) => (receivers >> id) & 1)].map((id) => deliveryKeyOf(message, id)),
    );
    return names.reduce((sum, name) => sum | (bitOf.get(name) ?? 0n), 0n);
  }

  function causesOf({ before, causes }: Step, said: bigint): readonly Cause[] {
    return causes.find((each) => needsOf(each, before.replica).every((part) => holds(part, said))) as readonly Cause[];
  }
}

/**
 * Begins with few classes, and splits them until all states of a class have the same moves to the same classes
 * (bisimulation).
 */
function classesOf(moves: Moves): ReadonlyMap<State, StateClass> {
  let ids = new Map<State, number>();
  for (let count = -1; ;) {
    const known = new Map<string, number>();
    const next = new Map<State, number>();
    for (const [state, own] of moves) {
      const all = new Set(own.map(({ step, needs, says }) => `${needs.id} ${says.toString(32)} ${ids.get(step.after)}`));
      const text = [state.replica, state.executed, state.broke, ...[...all].sort()].join();
      const id = getOrCreate(known, text, () => known.size);
      next.set(state, id);
    }
    ids = next;
    if (known.size === count) break;
    count = known.size;
  }
  const classes = new Map<number, StateClass>();
  return new Map([...ids].map(([state, id]) => [state, getOrCreate(classes, id, () => classOf(moves, state, id))]));
}

function classOf(moves: Moves, state: State, id: number): StateClass {
  const later = new Set([state]);
  const future = new Set<Condition>();
  for (const each of later)
    for (const { step, needs } of moves.get(each) ?? []) {
      later.add(step.after);
      future.add(needs);
    }
  const bits = union([...future]);
  const known = new Map<string, bigint>();
  return { id, missing: (said) => getOrCreate(known, (said & bits).toString(32), () => missingFor(future, said)) };
}

function missingFor(conditions: Iterable<Condition>, said: bigint): bigint {
  let wanted = 0n;
  const unmet = new Set(conditions);
  for (const condition of unmet)
    for (const way of holds(condition, said) ? [] : condition.ways) {
      wanted |= way.bits;
      for (const part of way.parts) unmet.add(part);
    }
  return wanted & ~said;
}

export function holds({ ways }: Condition, said: bigint): boolean {
  return ways.some(({ bits, parts }) => (bits & said) === bits && parts.every((part) => holds(part, said)));
}

function needsLess(a: Way, b: Way): boolean {
  return (a.bits & b.bits) === a.bits && a.parts.every((part) => b.parts.includes(part));
}

function union(all: readonly { readonly bits: bigint }[]): bigint {
  return all.reduce((sum, { bits }) => sum | bits, 0n);
}

function deliveryKeyOf({ id, content }: Message, receiver: number | null): string {
  return `message ${id} to ${isPublic(content) ? null : receiver}`;
}
