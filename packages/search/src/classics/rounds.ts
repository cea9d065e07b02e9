import { getOrCreate } from "@bft/core";
import { type Opening, seatsOf } from "@bft/core/classics";
import { product } from "./choices.ts";
import type { LiarKnowledge, Local, Options, Outcomes } from "./outcomes.ts";
import { harmsOf, hasCrashed, LIMITS, type Task, TooLarge, type Work } from "./task.ts";
import { attackOf, type Turn } from "./turn.ts";

type Turns = readonly Turn<Local>[];

/** The cluster between two rounds, and the shortest way there. */
interface Node {
  readonly parent: Node | null;
  readonly turns: Turns;
  readonly locals: readonly Local[];
  readonly knowledge: LiarKnowledge;
  /** What the next round can make of each replica. Null until the search gets there. */
  options: readonly Options[] | null;
}

/**
 * Tries every run of a protocol with rounds, from one opening. Within a round, what happens to one replica doesn't
 * limit what happens to another. So the next states of the cluster are the product of the replicas' options.
 */
export class RoundSearch {
  readonly #task: Task;
  readonly #opening: Opening;
  readonly #outcomes: Outcomes;
  readonly #nodes = new Map<string, Node>();
  readonly #multiplied = new Set<string>();
  readonly #successors = new Map<string, ReadonlySet<Node>>();
  readonly #judged = new Set<string>();

  constructor(task: Task, opening: Opening, outcomes: Outcomes) {
    this.#task = task;
    this.#opening = opening;
    this.#outcomes = outcomes;
  }

  /** @throws TooLarge */
  *run(): Work {
    const { classic, lastRound } = this.#task;
    const starts: Options[] = [];
    for (const seat of seatsOf(classic, this.#opening)) starts.push(yield* this.#outcomes.atStart(seat));
    let level: Node[] = [];
    yield* this.#addChildren(null, starts, level);
    for (let round = 1; level.length > 0 && round <= (lastRound ?? round); round++) {
      const next: Node[] = [];
      for (const node of level) {
        node.options = yield* this.#outcomes.afterRound(node.locals, node.knowledge);
        yield* this.#addChildren(node, node.options, next);
      }
      level = next;
    }
    if (lastRound !== null) yield* this.#findLoops();
  }

  *#addChildren(parent: Node | null, options: readonly Options[], level: Node[]): Work {
    const productKey = `${parent?.knowledge.key} ${options.map(({ key }) => key).join()}`;
    yield;
    if (this.#multiplied.has(productKey)) return;
    this.#multiplied.add(productKey);
    for (const turns of product(options.map((each) => each.turns))) {
      const locals = turns.map(({ after }) => after);
      const knowledge = this.#outcomes.knowledgeWith(parent?.knowledge ?? null, locals);
      const key = keyOf(turns, knowledge);
      if (this.#nodes.has(key)) continue;
      if (this.#nodes.size >= LIMITS.states) throw new TooLarge("the cluster has too many states");
      const node = { parent, turns, locals, knowledge, options: null };
      this.#nodes.set(key, node);
      this.#task.counts.states += 1;
      const isOver = locals.every(({ state }) => state.isStopped);
      this.#judge(node, isOver ? "over" : "open", () => []);
      if (!isOver && !hasCrashed(locals)) level.push(node);
      yield;
    }
  }

  #judge(node: Node, ending: "open" | "over" | "loop", loopTurns: () => readonly Turns[]): void {
    const key = `${ending} ${node.locals.map(({ resultKey }) => resultKey).join()}`;
    if (this.#judged.has(key)) return;
    this.#judged.add(key);
    for (const harm of harmsOf(this.#task, this.#opening, node.locals, ending !== "open"))
      this.#task.suspect(harm, () => attackOf(this.#task, this.#opening, [...pathTo(node), ...loopTurns()]));
  }

  /** Looks, depth first, for cycles of rounds without a coin, in which a replica has no output. */
  *#findLoops(): Work {
    const seen = new Set<Node>();
    const stack: { node: Node; untried: Iterator<Node, undefined> }[] = [];
    const enter = (node: Node) => {
      if (node.options === null || seen.has(node) || node.locals.every(({ state }) => state.outputs.length > 0)) return;
      seen.add(node);
      const successors = this.#successorsWithoutCoin(node.options, node.knowledge);
      stack.push({ node, untried: successors.values() });
      const begin = stack.findLastIndex((frame) => successors.has(frame.node));
      if (begin < 0) return;
      const cycle = stack.slice(begin).map((frame) => frame.node);
      const first = cycle[0] as Node;
      this.#judge(first, "loop", () => cycle.map((each, index) => turnsBetween(each, cycle[index + 1] ?? first)));
    };
    for (const root of this.#nodes.values()) {
      enter(root);
      for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
        const next = top.untried.next().value;
        if (next === undefined) stack.pop();
        else enter(next);
      }
      yield;
    }
  }

  /** Asynchronous rounds have no signatures, so the liars learn nothing. */
  #successorsWithoutCoin(options: readonly Options[], knowledge: LiarKnowledge): ReadonlySet<Node> {
    return getOrCreate(this.#successors, options.map(({ key }) => key).join(), () => {
      const ways = product(options.map((each) => each.turns.filter(({ coins }) => coins.length === 0)));
      return new Set(Array.from(ways, (turns) => this.#nodes.get(keyOf(turns, knowledge)) as Node));
    });
  }
}

function turnsBetween({ options }: Node, { locals }: Node): Turns {
  return (options ?? []).flatMap(({ turns }) => turns.filter(({ after }) => locals.includes(after)));
}

function keyOf(turns: Turns, knowledge: LiarKnowledge): string {
  return `${knowledge.key} ${turns.map(({ after }) => after.key).join()}`;
}

function pathTo({ parent, turns }: Node): readonly Turns[] {
  return parent === null ? [turns] : [...pathTo(parent), turns];
}
