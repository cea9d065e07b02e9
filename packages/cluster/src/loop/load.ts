import { setMaxListeners } from "node:events";
import { setTimeout } from "node:timers/promises";
import { reasonOf } from "@bft/basics/cli-error";
import { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import type { Turn } from "@bft/nodes";
import type { RunningCluster } from "../running/interface.ts";
import { variablesOf } from "../running/user-command.ts";
import { between, drawTurn } from "./draw.ts";
import { linesOf } from "./load-command.ts";
import { RATES } from "./rates.ts";
import { waitUntil } from "./working.ts";

export const CLIENTS = 8;
const ANSWER_MS = 20_000;
const AFTER_FAILURE_MS = 300;

/** Where the requests come from. Without a `command`, the cluster knows them. */
export type LoadOptions = Readonly<{ command: string | null; clients: number }>;

/** Clients that each give one request after the other to the same replica. */
export class Load {
  /** Requests that were acknowledged, and that the application has accepted. */
  served = 0;
  failed = 0;
  queries = 0;
  lastFailure = "no answer has come";
  readonly #cluster: RunningCluster;
  readonly #options: LoadOptions;
  /** How many operations each client has asked for. */
  readonly #counts = new Map<number, number>();
  readonly #clients: Promise<void>[] = [];
  #running: AbortController | null = null;
  /** When the latest request that was served had been sent. */
  #servedSentMs = 0;

  constructor(cluster: RunningCluster, options: LoadOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Null stops the load. Requests that are under way can still arrive. */
  set(seed: number | null): void {
    this.#running?.abort();
    this.#running = null;
    if (seed === null) return;
    this.#running = new AbortController();
    const { signal } = this.#running;
    // Each client listens to it, and Node.js warns of more than ten listeners.
    setMaxListeners(0, signal);
    // A client's turns must not overlap, because it might own an account with a sequence number.
    for (const client of range(this.#options.clients))
      this.#clients[client] = Promise.resolve(this.#clients[client]).then(() => this.#run(client, seed, signal));
  }

  /** Whether it was ever started. */
  get hasRun(): boolean {
    return this.#clients.length > 0;
  }

  /** The function tells whether a later request has got through, or there is no load. */
  servedFromNow(): () => boolean {
    const nowMs = performance.now();
    return () => this.#running === null || this.#servedSentMs >= nowMs;
  }

  /** Waits until any request has ever got through. */
  warmUp(withinMs: number, signal: AbortSignal): Promise<void> {
    return waitUntil(() => this.#running === null || this.served > 0, withinMs, signal);
  }

  async #run(client: number, seed: number, signal: AbortSignal): Promise<void> {
    const replica = (client + seed) % this.#cluster.quorums.replicas;
    while (!signal.aborted) {
      const count = this.#counts.get(client) ?? 0;
      this.#counts.set(client, count + 1);
      const random = new Random(seed, `${client} ${count}`);
      try {
        for await (const operation of this.#operations(replica, drawTurn(random, client, count), signal)) {
          await this.#query(replica, operation, random);
          signal.throwIfAborted();
          await this.#submit(replica, client, operation).catch((error: unknown) => this.#fail(error));
          await setTimeout(between(random, RATES.restMs), null, { signal });
        }
      } catch (error) {
        if (!signal.aborted) await this.#fail(error);
      }
    }
  }

  async *#operations(replica: number, turn: Turn, signal: AbortSignal): AsyncGenerator<string, void, void> {
    const { command } = this.#options;
    if (command === null) return yield await this.#cluster.operation(replica, turn);
    yield* linesOf(command, variablesOf(this.#cluster, replica, turn), signal);
  }

  /** A state that a query changes differs between replicas only if some of them don't get that query. */
  async #query(replica: number, operation: string, random: Random): Promise<void> {
    const others = without(range(this.#cluster.quorums.replicas), replica);
    if (others.length === 0 || !random.chance(RATES.query)) return;
    if (await this.#cluster.query(random.pick(others), operation).catch(() => false)) this.queries += 1;
  }

  async #submit(replica: number, client: number, operation: string): Promise<void> {
    const sentMs = performance.now();
    const { results } = await this.#cluster.submit([operation], { timeoutMs: ANSWER_MS, client: `load ${client}`, replica });
    const refused = results.find(({ ok }) => !ok);
    if (refused !== undefined) throw new Error(`the application has answered with an error: ${refused.value}`);
    this.served += 1;
    this.#servedSentMs = Math.max(this.#servedSentMs, sentMs);
  }

  #fail(error: unknown): Promise<void> {
    this.failed += 1;
    this.lastFailure = reasonOf(error);
    return setTimeout(AFTER_FAILURE_MS);
  }
}
