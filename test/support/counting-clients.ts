import { setTimeout as pause } from "node:timers/promises";
import { ClusterClient } from "@bft/replica";
import { PATIENCE_MS } from "./lab.ts";

/** The history of clients that submit only `add 1`. Each answer is the counter's value after that addition. */
export interface CountingHistory {
  readonly submitted: number;
  /** In no particular order. */
  readonly answers: readonly number[];
}

/** Each client pauses between two requests, to leave processor time for other tests. */
const PAUSE_MS = 30;

/** Clients that submit `add 1` to the counter service until they are stopped. Each client submits one request at a time. */
export class CountingClients {
  readonly #clients: readonly ClusterClient[];
  readonly #answers: number[] = [];
  #submitted = 0;
  #stopping = false;
  #running: Promise<void>[] = [];

  private constructor(clients: readonly ClusterClient[]) {
    this.#clients = clients;
  }

  static async start(dir: string, count: number): Promise<CountingClients> {
    const clients = await Promise.all(Array.from({ length: count }, () => ClusterClient.open(dir)));
    const load = new CountingClients(clients);
    load.#running = clients.map((client) => load.#run(client));
    return load;
  }

  get answered(): number {
    return this.#answers.length;
  }

  /** Waits until all outstanding requests are answered, and closes the clients. */
  async stop(): Promise<CountingHistory> {
    this.#stopping = true;
    try {
      await Promise.all(this.#running);
    } finally {
      await Promise.all(this.#clients.map((client) => client.close()));
    }
    return { submitted: this.#submitted, answers: this.#answers };
  }

  async #run(client: ClusterClient): Promise<void> {
    while (!this.#stopping) {
      this.#submitted += 1;
      const { results } = await client.submit(["add 1"], { timeoutMs: PATIENCE_MS });
      this.#answers.push(Number(results[0]?.value));
      await pause(PAUSE_MS);
    }
  }
}
