import { getOrCreate } from "@bft/core";
import { type Heard, inboxOf, messageKey, newlyTold, type Seat, type Told } from "@bft/core/classics";
import { type CorrectReplica, LIMITS, replicaAfter, type Task, TooLarge, type Work } from "./task.ts";
import { firstTurn } from "./turn.ts";

/** A set of messages to one replica, with one bit for each. */
export type Bits = number;

/** A state of the replica. Equal states are the same object. */
export interface Stage extends CorrectReplica {
  readonly key: number;
  readonly told: readonly Told[];
  /** What the rules make of this state, by all that the replica has heard. */
  readonly next: Map<Bits, Stage>;
  readonly groups: Map<string, InboxGroup>;
}

/** A state of the replica, with each inbox that it can have in that state. The others can't tell these apart. */
export interface InboxGroup {
  readonly key: number;
  readonly stage: Stage;
  readonly inboxes: Int32Array;
  /** By the messages that can arrive. */
  readonly successors: Map<Bits, Successors>;
}

/** Where further messages lead: as long as they change nothing, and just after the first that does. */
export interface Successors {
  readonly quiet: InboxGroup;
  readonly changes: readonly InboxGroup[];
}

/** Finds all that can become of one correct replica of a protocol without rounds, and keeps the results. */
export class Listener {
  readonly first: InboxGroup;
  readonly #task: Task;
  readonly #seat: Seat;
  readonly #bits = new Map<string, Bits>();
  readonly #messages: Heard[] = [];
  readonly #stages = new Map<string, Stage>();
  #groups = 0;
  #kept = 0;

  constructor(task: Task, seat: Seat) {
    this.#task = task;
    this.#seat = seat;
    this.first = this.#groupOf(this.#stageOf(firstTurn(task, seat, () => 0).after), [0]);
  }

  /** @throws TooLarge */
  bitsOf(messages: readonly Heard[]): Bits {
    let bits = 0;
    for (const heard of messages) {
      bits |= getOrCreate(this.#bits, `${heard.from} ${messageKey(heard.message)}`, () => {
        if (this.#messages.length === LIMITS.bits) throw new TooLarge("a replica can get too many different messages");
        return 1 << (this.#messages.push(heard) - 1);
      });
    }
    return bits;
  }

  /** Delivers the `available` messages in every order, and adds the result to the `successors`. @throws TooLarge */
  *explore({ stage, inboxes, successors }: InboxGroup, available: Bits): Work<Successors> {
    const seen = new Set(inboxes);
    const quiet = [...inboxes];
    const changes = new Map<Stage, Bits[]>();
    const singles = singlesOf(available);
    // The list grows during the loop.
    for (const inbox of quiet) {
      for (const bit of singles) {
        const larger = inbox | bit;
        if (larger === inbox || seen.has(larger)) continue;
        seen.add(larger);
        const next = stage.next.get(larger) ?? (yield* this.#step(stage, larger));
        if (next === stage) quiet.push(larger);
        else getOrCreate(changes, next, () => []).push(larger);
      }
    }
    const found = { quiet: this.#groupOf(stage, quiet), changes: Array.from(changes, (each) => this.#groupOf(...each)) };
    successors.set(available, found);
    found.quiet.successors.set(available, found);
    return found;
  }

  /** One step back: the latest message of an inbox that has grown from one of this group, and the inbox before it. */
  latestOf(inbox: Bits, { inboxes }: InboxGroup): readonly [Told, Bits] {
    const bit = singlesOf(inbox).findLast((each) => inboxes.includes(inbox ^ each)) as Bits;
    const { from, message } = this.#messages[Math.log2(bit)] as Heard;
    return [{ round: 0, from, to: this.#seat.id, message }, inbox ^ bit];
  }

  *#step(stage: Stage, inbox: Bits): Work<Stage> {
    const heard = this.#messages.filter((_, index) => (inbox & (1 << index)) !== 0);
    const after = replicaAfter(this.#seat, () => this.#task.interpreter.advance(this.#seat, stage.state, inboxOf(heard)));
    const next = after.state === stage.state ? stage : this.#stageOf(after);
    stage.next.set(inbox, next);
    this.#keep(STEP_WEIGHT);
    this.#task.counts.choices += 1;
    yield;
    return next;
  }

  #stageOf(replica: CorrectReplica): Stage {
    const { seat, state, error } = replica;
    // Messages overtake each other, so the order of telling doesn't matter.
    const told = state.told.map((each) => JSON.stringify(each)).sort();
    return getOrCreate(this.#stages, JSON.stringify({ ...state, told, error }), () => {
      this.#keep(STAGE_WEIGHT);
      return { ...replica, key: this.#stages.size, told: newlyTold(seat, null, state), next: new Map(), groups: new Map() };
    });
  }

  #groupOf(stage: Stage, unsorted: readonly Bits[]): InboxGroup {
    const inboxes = Int32Array.from(unsorted).sort();
    return getOrCreate(stage.groups, inboxes.join(), () => {
      this.#keep(inboxes.length);
      return { key: this.#groups++, stage, inboxes, successors: new Map() };
    });
  }

  #keep(weight: number): void {
    this.#kept += weight;
    if (this.#kept * this.#seat.replicas > LIMITS.inboxes) throw new TooLarge("a replica has too many states");
  }
}

/** A step and a stage take about as much memory as so many inboxes. */
const STEP_WEIGHT = 5;
const STAGE_WEIGHT = 200;

function singlesOf(bits: Bits): readonly Bits[] {
  const singles: Bits[] = [];
  for (let bit = 1; bit <= bits; bit *= 2) if ((bits & bit) !== 0) singles.push(bit);
  return singles;
}
