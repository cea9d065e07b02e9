import { getOrCreate } from "@bft/core";
import { type Attack, type Opening, seatsOf, signaturesOfLiars, type Told } from "@bft/core/classics";
import { Vocabulary } from "./liar.js";
import { type Bits, type Guise, Listener, type Prospect } from "./listener.js";
import { harmsOf, hasCrashed, LIMITS, type Task, TooLarge, type Work } from "./task.js";

/** One correct replica within a node. */
interface Part extends Prospect {
  readonly listener: Listener;
  /** As it was when the node began. */
  readonly entry: Guise;
  /** All that correct replicas have told it. */
  readonly due: Bits;
}

/** The cluster after a replica has changed its state, and until the next one does. */
interface Node {
  readonly parent: Node | null;
  readonly parts: readonly Part[];
}

/**
 * Tries every run of a protocol without rounds, for certain liars. Most messages change nothing when they arrive, and
 * no other replica can notice them. So the search branches only on which replica changes next, and how.
 */
export class DeliverySearch {
  readonly #task: Task;
  readonly #listeners = new Map<string, Listener>();
  readonly #vocabularies = new Map<string, Vocabulary>();

  constructor(task: Task) {
    this.#task = task;
  }

  /** @throws TooLarge */
  *run(opening: Opening): Work {
    const task = this.#task;
    const listeners = seatsOf(task.classic, opening).map((seat) =>
      getOrCreate(this.#listeners, `${seat.id} ${seat.input}`, () => new Listener(task, seat)),
    );
    const firsts = listeners.map(({ first }) => first);
    const nodes = new Map<string, Node>([["", { parent: null, parts: yield* this.#partsOf(opening, listeners, firsts) }]]);
    // The map grows during the loop.
    for (const node of nodes.values()) {
      task.counts.states += 1;
      const guises = node.parts.map(({ quiet }) => quiet);
      const stages = guises.map(({ stage }) => stage);
      const isOver = node.parts.every((part) => finalInboxOf(part) !== undefined);
      for (const harm of harmsOf(task, opening, stages, isOver)) task.suspect(harm, () => attackOf(opening, node));
      if (hasCrashed(stages)) continue;
      for (const [index, { changes }] of node.parts.entries()) {
        for (const change of changes) {
          const parts = yield* this.#partsOf(opening, listeners, guises.with(index, change));
          getOrCreate(nodes, parts.map(({ quiet }) => quiet.key).join(), () => ({ parent: node, parts }));
          if (nodes.size > LIMITS.states) throw new TooLarge("the cluster has too many states");
          yield;
        }
      }
    }
  }

  *#partsOf({ replicas, liars }: Opening, listeners: readonly Listener[], entries: readonly Guise[]): Work<readonly Part[]> {
    const { classic } = this.#task;
    const told = entries.flatMap(({ stage }) => stage.told);
    const signatures = signaturesOfLiars(classic, liars, told);
    const vocabulary = getOrCreate(
      this.#vocabularies,
      JSON.stringify(signatures),
      () => new Vocabulary(classic, replicas, signatures),
    );
    // A vocabulary that is cut has far more messages than `bitsOf` takes.
    const lies = liars.flatMap((from) => vocabulary.all.map((message) => ({ from, message })));
    const parts: Part[] = [];
    for (const [index, listener] of listeners.entries()) {
      const entry = entries[index] as Guise;
      const due = listener.bitsOf(told.filter(({ to }) => to === entry.stage.seat.id));
      parts.push({ listener, entry, due, ...(yield* listener.prospectOf(entry, due | listener.bitsOf(lies))) });
    }
    return parts;
  }
}

/** An inbox with all messages of correct replicas, which has not changed the replica. */
function finalInboxOf({ quiet, due }: Part): Bits | undefined {
  return quiet.inboxes.find((inbox) => (inbox & due) === due);
}

/** Walks back from a node, and takes the messages out of each replica's inbox one by one. */
function attackOf(opening: Opening, last: Node): Attack {
  const inboxes = last.parts.map((part) => finalInboxOf(part) ?? (part.entry.inboxes[0] as Bits));
  const script: Told[] = [];
  function undo(index: number, { listener, quiet }: Part): void {
    const [told, before] = listener.latestOf(inboxes[index] as Bits, quiet);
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
