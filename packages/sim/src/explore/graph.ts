import { distinct, getOrCreate } from "@bft/core";
import type { Proof } from "./contents.js";
import { isPublic, type Message, type Messages, type Said } from "./messages.js";
import type { Cause } from "./processes.js";
import type { Replicas, State, Step } from "./replicas.js";

/** A condition holds if any of its `ways` holds. A way holds if the messages in its `bits` were sent, and all its `parts` hold. */
interface Condition {
  readonly id: number;
  readonly ways: readonly { readonly bits: bigint; readonly parts: readonly Condition[] }[];
  readonly bits: bigint;
}

/** `says` has the bits of the messages that the step sends. */
interface Move {
  readonly step: Step;
  readonly needs: Condition;
  readonly says: bigint;
}

/** Equivalent states of one replica: they have executed the same, and will send the same under the same conditions. */
export interface Role {
  readonly id: number;
  /** The conditions of all later steps. */
  readonly future: readonly Condition[];
  readonly bits: bigint;
}

/** For one choice of liars: the steps of the correct replicas, and the messages that each step needs. */
export class Graph {
  readonly unborn: readonly State[];
  readonly moves = new Map<State, readonly Move[]>();
  readonly roles = new Map<State, Role>();
  readonly #correct: readonly number[];
  readonly #messages: Messages;
  /** The possible receivers of each message of a correct replica, as bits. */
  readonly #sent = new Map<Message, number>();
  /** One bit for each pair of message and receiver that some step needs. */
  readonly #bits = new Map<string, bigint>();
  readonly #conditions = new Map<string, Condition>();
  readonly #ofLies = new Map<Message, Condition>();
  readonly #missing = new Map<string, bigint>();

  constructor(replicas: Replicas, correct: readonly number[]) {
    this.#correct = correct;
    this.#messages = replicas.messages;
    this.unborn = replicas.unborn.filter(({ replica }) => correct.includes(replica));
    const moveOf = ([step, needs]: readonly [Step, Condition]): Move => ({ step, needs, says: this.#bitsOf(step.said) });
    for (const [state, steps] of this.#possibleSteps()) this.moves.set(state, steps.map(moveOf));
    this.#findRoles();
  }

  /** Leaves out steps that need a message that no correct replica can send with these liars. */
  #possibleSteps(): ReadonlyMap<State, readonly (readonly [Step, Condition])[]> {
    for (;;) {
      for (const known of [this.#bits, this.#conditions, this.#ofLies]) known.clear();
      const possible = new Map(this.unborn.map((state) => [state, [] as [Step, Condition][]]));
      let isGrowing = false;
      for (const [state, steps] of possible)
        for (const step of state.steps.values()) {
          const needs = this.#anyOf(step.causes.map((causes) => this.#needsOf(causes, state.replica)));
          if (needs.ways.length === 0) continue;
          steps.push([step, needs]);
          getOrCreate(possible, step.after, () => []);
          for (const { message, receivers } of step.said) {
            const known = this.#sent.get(message);
            this.#sent.set(message, (known ?? 0) | receivers);
            isGrowing ||= known !== this.#sent.get(message);
          }
        }
      if (!isGrowing) return possible;
    }
  }

  #needsOf(causes: readonly Cause[], receiver: number): readonly Condition[] {
    return causes.flatMap((cause) => ("content" in cause ? this.#conditionOf(cause as Message, receiver) : []));
  }

  /** The condition that `receiver` can get the message. A `receiver` of null stands for a liar, which hears everything. */
  #conditionOf(message: Message, receiver: number | null): Condition {
    if (!this.#correct.includes(message.signer)) return getOrCreate(this.#ofLies, message, () => this.#conditionOfLie(message));
    const sent = this.#sent.get(message);
    if (sent === undefined || (receiver !== null && ((sent >> receiver) & 1) === 0)) return this.#anyOf([]);
    const name = nameOf(message, receiver);
    return getOrCreate(this.#conditions, name, () => {
      const bits = 1n << BigInt(this.#bits.size);
      this.#bits.set(name, bits);
      return { id: this.#conditions.size, ways: [{ bits, parts: [] }], bits };
    });
  }

  /** A liar can send a message once it has all votes for the proofs in that message. Any of the message's `forms` will do. */
  #conditionOfLie({ content }: Message): Condition {
    if (!content.isSent) return this.#anyOf([[]]);
    const ofVotes = (votes: readonly Message[]) => votes.map((vote) => this.#conditionOf(vote, null));
    const ofProof = (proof: Proof) => this.#anyOf(this.#messages.choicesFor(proof).map(ofVotes));
    return this.#anyOf([...content.forms.values()].map(({ proofs }) => proofs.map(ofProof)));
  }

  /** The condition that all parts of one alternative hold. Equal conditions are the same object. */
  #anyOf(alternatives: readonly (readonly Condition[])[]): Condition {
    let ways: Condition["ways"] = [];
    for (const all of alternatives.filter((each) => each.every((part) => part.ways.length > 0))) {
      const simple = all.flatMap((part) => (part.ways.length === 1 ? part.ways : { bits: 0n, parts: [part] }));
      const parts = distinct(simple.flatMap((way) => way.parts)).sort((a, b) => a.id - b.id);
      const way = { bits: union(simple), parts };
      if (!ways.some((other) => needsLess(other, way))) ways = [...ways.filter((other) => !needsLess(way, other)), way];
    }
    const name = ways.map(({ bits, parts }) => `${bits.toString(32)}+${parts.map(({ id }) => id)}`).sort();
    const bits = union([...ways, ...ways.flatMap(({ parts }) => parts)]);
    return getOrCreate(this.#conditions, name.join("|"), () => ({ id: this.#conditions.size, ways, bits }));
  }

  #bitsOf(said: readonly Said[]): bigint {
    const names = said.flatMap(({ message, receivers }) =>
      [null, ...this.#correct.filter((id) => (receivers >> id) & 1)].map((id) => nameOf(message, id)),
    );
    return names.reduce((sum, name) => sum | (this.#bits.get(name) ?? 0n), 0n);
  }

  /** Begins with few roles, and splits them until all states of a role have the same moves to the same roles (bisimulation). */
  #findRoles(): void {
    let ids = new Map<State, number>();
    for (let count = -1; ; ) {
      const known = new Map<string, number>();
      const next = new Map<State, number>();
      for (const [state, moves] of this.moves) {
        const all = new Set(moves.map(({ step, needs, says }) => `${needs.id} ${says.toString(32)} ${ids.get(step.after)}`));
        const text = [state.replica, state.executed, state.broke, ...[...all].sort()].join();
        const id = getOrCreate(known, text, () => known.size);
        next.set(state, id);
      }
      ids = next;
      if (known.size === count) break;
      count = known.size;
    }
    const roles: Role[] = [];
    for (const [state, id] of ids) {
      roles[id] ??= this.#roleOf(state, id);
      this.roles.set(state, roles[id]);
    }
  }

  #roleOf(state: State, id: number): Role {
    const later = new Set([state]);
    const future = new Set<Condition>();
    for (const each of later)
      for (const { step, needs } of this.moves.get(each) ?? []) {
        later.add(step.after);
        future.add(needs);
      }
    return { id, future: [...future], bits: union([...future]) };
  }

  /** The messages that have not been sent, but could still let a replica in this role do more. */
  missing({ id, future, bits }: Role, said: bigint): bigint {
    return getOrCreate(this.#missing, `${id} ${(said & bits).toString(32)}`, () => {
      let wanted = 0n;
      const unmet = new Set(future);
      for (const condition of unmet)
        for (const way of holds(condition, said) ? [] : condition.ways) {
          wanted |= way.bits;
          for (const part of way.parts) unmet.add(part);
        }
      return wanted & ~said;
    });
  }

  /** Returns one sequence of causes that leads to this step and needs only the messages in `said`. */
  causesOf({ before, causes }: Step, said: bigint): readonly Cause[] {
    return causes.find((each) => this.#needsOf(each, before.replica).every((part) => holds(part, said))) as readonly Cause[];
  }
}

export function holds({ ways }: Condition, said: bigint): boolean {
  return ways.some(({ bits, parts }) => (bits & said) === bits && parts.every((part) => holds(part, said)));
}

function needsLess(a: Condition["ways"][number], b: Condition["ways"][number]): boolean {
  return (a.bits & b.bits) === a.bits && a.parts.every((part) => b.parts.includes(part));
}

function union(all: readonly { readonly bits: bigint }[]): bigint {
  return all.reduce((sum, { bits }) => sum | bits, 0n);
}

function nameOf({ id, content }: Message, receiver: number | null): string {
  return `message ${id} to ${isPublic(content) ? null : receiver}`;
}
