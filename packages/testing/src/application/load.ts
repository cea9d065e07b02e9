import { setMaxListeners } from "node:events";
import { setTimeout } from "node:timers/promises";
import { reasonOf } from "@bft/basics/cli-error";
import { timeSpan } from "@bft/basics/format";
import { Random } from "@bft/basics/random";
import { drawTurn } from "@bft/cluster/loop/draw";
import { linesOf } from "@bft/cluster/loop/load-command";
import { type NodePlaces, variablesOf } from "@bft/cluster/running/user-command";
import { getOrCreate } from "@bft/core";
import type { Testbed } from "@bft/nodes/simulation";
import { LOOPBACK } from "@bft/replica";

/** A command might wait for a block. The chain then goes on, and the command's transactions come later. */
const WAIT_MS = 5_000;

export function placesOf({ layout: { replicas } }: Testbed): NodePlaces {
  const addresses = replicas.map(({ clientPort }) => `${LOOPBACK}:${clientPort}`);
  return { facts: { addresses }, homeOf: (id) => replicas[id]?.dir ?? "" };
}

interface LoadClient {
  turns: number;
  /** Whether a chain has gone on without waiting for its present turn, which has given nothing yet. */
  isOverdue: boolean;
  /** The operations of its present turn. */
  source: AsyncIterator<string> | null;
  ready: string[];
  fetching: Promise<void> | null;
}

/** The clients of one simulated chain. They get their operations as those of real nodes do. */
export class ChainLoad {
  lastFailure: string | null = null;
  /**
   * A turn is one call of the user's command or of `load()`. It is `fruitful` if it gives operations, and doesn't fail.
   */
  readonly turns = { fruitful: 0, failed: 0 };
  readonly #testbed: Testbed;
  readonly #command: string | null;
  readonly #seed: number;
  readonly #clients = new Map<number, LoadClient>();
  readonly #ended = new AbortController();
  /** Set if an operation comes without asking a node, so that it cannot depend on the one before being in a block. */
  #isInstant = false;

  constructor(testbed: Testbed, command: string | null, seed: number) {
    this.#testbed = testbed;
    this.#command = command;
    this.#seed = seed;
    setMaxListeners(0, this.#ended.signal);
  }

  /** Asks these clients for up to `each` operations, and returns all that have come, in the order of the clients. */
  async take(ids: readonly number[], each: number, signal: AbortSignal): Promise<readonly string[]> {
    const started = ids.flatMap((id) => {
      const client = getOrCreate(this.#clients, id, () => ({
        turns: 0,
        isOverdue: false,
        source: null,
        ready: [],
        fetching: null,
      }));
      if (client.fetching !== null) return [];
      client.fetching = this.#fetch(id, client, each).finally(() => Object.assign(client, { fetching: null }));
      return client.fetching;
    });
    if (started.length > 0) {
      const waiting = new AbortController();
      const late = setTimeout(WAIT_MS, null, { signal: AbortSignal.any([signal, waiting.signal]) });
      const isLate = (await Promise.race([Promise.all(started), late]).finally(() => waiting.abort())) === null;
      for (const client of isLate ? this.#clients.values() : [])
        client.isOverdue = client.fetching !== null && client.ready.length === 0;
    }
    return [...this.#clients].sort(([a], [b]) => a - b).flatMap(([, { ready }]) => ready.splice(0));
  }

  /** Call this before you read `turns`. A turn that is overdue by now has failed. */
  end(): void {
    if (this.#ended.signal.aborted) return;
    this.#ended.abort();
    const overdue = [...this.#clients.values()].filter(({ isOverdue }) => isOverdue).length;
    this.turns.failed += overdue;
    if (overdue > 0) this.lastFailure ??= `it has given no operation within ${timeSpan(WAIT_MS)}, nor until its chain ended`;
  }

  /** A client begins at most one turn for a block, because it might read its sequence number from a node. */
  async #fetch(id: number, client: LoadClient, count: number): Promise<void> {
    let mayBegin = true;
    try {
      for (let left = count; left > 0;) {
        if (client.source === null && !mayBegin && !this.#isInstant) return;
        client.source ??= this.#counted(this.#turn(id, client.turns++));
        const { done, value } = await client.source.next();
        client.isOverdue = false;
        if (done) client.source = null;
        else {
          client.ready.push(value);
          left -= 1;
          mayBegin = false;
        }
      }
    } catch (error) {
      Object.assign(client, { source: null, isOverdue: false });
      if (!this.#ended.signal.aborted) this.lastFailure = this.#testbed.withoutFolder(reasonOf(error));
    }
  }

  async *#counted(turn: AsyncGenerator<string>): AsyncGenerator<string> {
    let isFruitful = false;
    try {
      for await (const operation of turn) {
        if (!isFruitful) this.turns.fruitful += 1;
        isFruitful = true;
        yield operation;
      }
    } catch (error) {
      if (!this.#ended.signal.aborted) {
        this.turns.fruitful -= Number(isFruitful);
        this.turns.failed += 1;
      }
      throw error;
    }
  }

  async *#turn(client: number, count: number): AsyncGenerator<string> {
    const { system, layout } = this.#testbed;
    const node = layout.replicas[(client + this.#seed) % layout.replicas.length];
    const turn = drawTurn(new Random(this.#seed, `${client} ${count}`), client, count);
    if (node === undefined) throw new RangeError("the chain has no nodes");
    if (this.#command !== null)
      return yield* linesOf(this.#command, variablesOf(placesOf(this.#testbed), node.id, turn), this.#ended.signal);
    const operation = system.load?.(node, turn, layout) ?? system.sample?.(`${turn.seed}`);
    this.#isInstant = typeof operation === "string";
    const text = await operation;
    if (typeof text !== "string") throw new TypeError("load() has returned no string");
    yield text;
  }
}
