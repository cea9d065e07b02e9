import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { orNull } from "@bft/basics/errors";
import type { Servers } from "./servers.ts";

/** A closed loop: each answer is followed by the next call. */
export interface Load {
  readonly title: string;
  readonly clients: number;
  /** How many calls each client keeps open. */
  readonly outstanding: number;
  readonly writesPerCall: number;
  /** By default, values of 100 bytes go to 1,000 keys. */
  readonly data?: Readonly<{ keys: number; valueBytes: number }>;
}

/** What a contender did in one turn. The CPU times are per write. `serverUs` and `serverMb` are means. */
export interface Turn {
  readonly perSecond: number;
  readonly medianMs: number;
  readonly serverUs: number;
  readonly busiestUs: number;
  readonly clientsUs: number;
  /** All servers and the clients together. */
  readonly totalUs: number;
  /** Resident memory at the end of the turn. */
  readonly serverMb: number;
  readonly largestMb: number;
}

/** The message that starts a turn in the clients' process. */
export type TurnRequest = Pick<Servers, "address" | "pids"> & Readonly<{ load: Load; durationMs: number }>;

const TURN_MS_MAX = 120_000;

/** A paused process ignores Ctrl+C, so it must be killed if the benchmark ends early. */
const unclosed = new Set<number>();
process.on("exit", () => {
  for (const pid of unclosed) orNull(() => process.kill(pid, "SIGKILL"));
});

/** A cluster and the process of its clients. Both are paused between their turns, so they take no time from others. */
export class Contender {
  readonly title: string;
  readonly #servers: Servers;
  readonly #clients: ChildProcess = fork(new URL("clients-main.ts", import.meta.url), { execArgv: [] });
  readonly #ended = once(this.#clients, "exit");

  constructor(title: string, servers: Servers) {
    this.title = title;
    this.#servers = servers;
    for (const pid of this.#pids) unclosed.add(pid);
  }

  async turn(load: Load, durationMs: number): Promise<Turn> {
    const { address, pids } = this.#servers;
    this.#signal("SIGCONT");
    this.#clients.send({ address, pids, load, durationMs } satisfies TurnRequest);
    const answer = once(this.#clients, "message", { signal: AbortSignal.timeout(TURN_MS_MAX) }).catch(() => null);
    const messages = await Promise.race([answer, this.#ended.then(() => null)]);
    if (messages === null) throw new Error(`${this.title} has not finished its turn (${load.title})`);
    this.#signal("SIGSTOP");
    return messages[0] as Turn;
  }

  async close(): Promise<void> {
    this.#clients.kill("SIGKILL");
    await this.#ended;
    await this.#servers.close();
    for (const pid of this.#pids) unclosed.delete(pid);
  }

  get #pids(): readonly number[] {
    return this.#servers.pids.concat(this.#clients.pid ?? []);
  }

  #signal(signal: NodeJS.Signals): void {
    for (const pid of this.#servers.pids) process.kill(pid, signal);
    this.#clients.kill(signal);
  }
}
