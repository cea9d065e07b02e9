import { getOrCreate } from "@bft/core";
import { type Attack, type Opening, seatsOf, signaturesOfLiars, type Told } from "@bft/core/classics";
import { Vocabulary } from "./liar.ts";
import { type Bits, type InboxGroup, Listener, type Stage, type Successors } from "./listener.ts";
import { harmsOf, hasCrashed, LIMITS, type Task, TooLarge, type Work } from "./task.ts";

/** All that correct replicas have told one replica, and the same with all that liars can tell it. */
type Offer = Readonly<{ listener: Listener; due: Bits; available: Bits }>;

/** What follows from the states of all replicas, whatever they have heard. */
type Situation = Readonly<{ offers: readonly Offer[]; judged: Set<"open" | "over"> }>;

/** One correct replica within a node. */
interface Part extends Successors {
  readonly offer: Offer;
  /** As it was when the node began. */
  readonly entry: InboxGroup;
}

/** The cluster after a replica has changed its state, and until the next one does. */
interface Node {
  readonly parent: Node | null;
  readonly situation: Situation;
  readonly parts: readonly Part[];
}

/**
 * Tries every run of a protocol without rounds, for certain liars. Most messages change nothing when they arrive, and
 * no other replica can notice them. So the search branches only on which replica changes next, and how.
 */
export class DeliverySearch {
  readonly #task: Task;
  readonly #listeners = new Map<string, Listener>();

  constructor(task: Task) {
    this.#task = task;
  }

  /** @throws TooLarge */
  *run(opening: Opening): Work {
    const task = this.#task;
    const listeners = seatsOf(task.classic, opening).map((seat) =>
      getOrCreate(this.#listeners, `${seat.id} ${seat.input}`, () => new Listener(task, seat)),
    );
    const situations = new Map<string, Situation>();
    const nodes = new Map<string, Node>();

    function* add(parent: Node | null, entries: readonly InboxGroup[]): Work {
      const stages = entries.map(({ stage }) => stage);
      const situation = getOrCreate(
        situations,
        stages.map(({ key }) => key).join(),
        (): Situation => ({ offers: offersOf(task, opening, listeners, stages), judged: new Set() }),
      );
      const parts: Part[] = [];
      for (const offer of situation.offers) {
        const entry = entries[parts.length] as InboxGroup;
        const { quiet, changes } =
          entry.successors.get(offer.available) ?? (yield* offer.listener.explore(entry, offer.available));
        parts.push({ offer, entry, quiet, changes });
      }
      const key = parts.map(({ quiet }) => quiet.key).join();
      if (!nodes.has(key)) nodes.set(key, { parent, situation, parts });
      if (nodes.size > LIMITS.states) throw new TooLarge("the cluster has too many states");
    }

    const firsts = listeners.map(({ first }) => first);
    yield* add(null, firsts);
    // The map grows during the loop.
    for (const node of nodes.values()) {
      task.counts.states += 1;
      const groups = node.parts.map(({ quiet }) => quiet);
      const stages = groups.map(({ stage }) => stage);
      const ending = node.parts.every((part) => finalInboxOf(part) !== undefined) ? "over" : "open";
      const harms = node.situation.judged.has(ending) ? [] : harmsOf(task, opening, stages, ending === "over");
      node.situation.judged.add(ending);
      for (const harm of harms) task.suspect(harm, () => attackOf(opening, node));
      if (hasCrashed(stages)) continue;
      for (const [index, { changes }] of node.parts.entries()) {
        for (const change of changes) yield* add(node, groups.with(index, change));
      }
      yield;
    }
  }
}

function offersOf({ classic }: Task, { replicas, liars }: Opening, listeners: readonly Listener[], stages: readonly Stage[]) {
  const told = stages.flatMap((stage) => stage.told);
  const vocabulary = new Vocabulary(classic, replicas, signaturesOfLiars(classic, { replicas, liars }, told));
  // A vocabulary that is cut has far more messages than `bitsOf` takes.
  const lies = liars.flatMap((from) => vocabulary.all.map((message) => ({ from, message })));
  return listeners.map((listener, index): Offer => {
    const due = listener.bitsOf(told.filter(({ to }) => to === stages[index]?.seat.id));
    return { listener, due, available: due | listener.bitsOf(lies) };
  });
}

/** An inbox with all messages of correct replicas, which has not changed the replica. */
function finalInboxOf({ quiet, offer: { due } }: Part): Bits | undefined {
  return quiet.inboxes.find((inbox) => (inbox & due) === due);
}

/** Walks back from a node, and takes the messages out of each replica's inbox one by one. */
function attackOf(opening: Opening, last: Node): Attack {
  const inboxes = last.parts.map((part) => finalInboxOf(part) ?? (part.entry.inboxes[0] as Bits));
  const script: Told[] = [];
  function undo(index: number, { offer, quiet }: Part): void {
    const [told, before] = offer.listener.latestOf(inboxes[index] as Bits, quiet);
    script.unshift(told);
    inboxes[index] = before;
  }
  for (let node: Node | null = last; node !== null; node = node.parent) {
    for (const [index, part] of node.parts.entries()) {
      while (!part.entry.inboxes.includes(inboxes[index] as Bits)) undo(index, part);
    }
    for (const [index, earlier] of node.parent?.parts.entries() ?? []) {
      if (earlier.quiet !== node.parts[index]?.entry) undo(index, earlier);
    }
  }
  return { ...opening, script, missed: [], coins: [], lastRound: null };
}
