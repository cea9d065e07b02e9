import { setTimeout } from "node:timers/promises";
import { ClusterClient } from "@bft/replica";

/** The initial balance of each payer's purse. */
const PURSE = 1_000_000_000;
const POTS = 200;
/** Long names make the requests long, so the recordings reach their maximum size within 15 minutes. */
const PADDING = "x".repeat(230);
const OPERATIONS_MAX = 100;
/** With at most f faults, every request is answered much sooner. If one takes longer, the cluster no longer works. */
const ANSWER_WITHIN_MS = 60_000;
/** After this number of requests, a payer opens a new client. This tests that successive clients can share an identity. */
const REQUESTS_A_CLIENT = 500;

/**
 * Clients of the bank service. Each payer repeatedly transfers 1 from its own purse to one of its own pots. The answer is the new
 * balance of the purse, so it shows whether every earlier transfer was executed exactly once.
 */
export class Payers {
  readonly #payers: readonly Payer[];
  #running: Promise<unknown> = Promise.resolve();
  readonly #stopping = new AbortController();

  constructor(dir: string, count: number, ratePerSecond: number, onAnswer: () => void) {
    const intervalMs = (count * 1000) / ratePerSecond;
    this.#payers = Array.from({ length: count }, (_, id) => new Payer(dir, id, intervalMs, onAnswer));
  }

  /** Opens all accounts and starts the transfers. Calls `onFailed` with the first wrong or missing answer. */
  async start(onFailed: (error: unknown) => void): Promise<void> {
    await Promise.all(this.#payers.map((payer) => payer.openAccounts()));
    const { signal } = this.#stopping;
    this.#running = Promise.all(this.#payers.map((payer) => payer.pay(signal))).catch(onFailed);
  }

  /** Resolves when the last outstanding request is answered. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  /** Returns the number of accounts. @throws Error if a balance does not match the acknowledged transfers */
  async audit(): Promise<number> {
    const accounts = await Promise.all(this.#payers.map((payer) => payer.audit()));
    return accounts.reduce((sum, each) => sum + each, 0);
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#payers.map((payer) => payer.close()));
  }
}

class Payer {
  readonly #dir: string;
  readonly #id: number;
  readonly #intervalMs: number;
  readonly #onAnswer: () => void;
  readonly #pots: number[] = Array.from({ length: POTS }, () => 0);
  #purse = PURSE;
  #client: ClusterClient | null = null;
  #requests = 0;

  constructor(dir: string, id: number, intervalMs: number, onAnswer: () => void) {
    this.#dir = dir;
    this.#id = id;
    this.#intervalMs = intervalMs;
    this.#onAnswer = onAnswer;
  }

  async openAccounts(): Promise<void> {
    for (const accounts of this.#accounts()) await this.#ask(accounts.map(([name, holds]) => [`open ${name} ${holds}`, holds]));
  }

  async pay(stop: AbortSignal): Promise<void> {
    for (let due = performance.now(); !stop.aborted; due = Math.max(due + this.#intervalMs, performance.now())) {
      await setTimeout(due - performance.now());
      const pot = this.#requests % POTS;
      this.#purse -= 1;
      this.#pots[pot] = (this.#pots[pot] ?? 0) + 1;
      await this.#ask([[`transfer ${this.#purseName} ${this.#potName(pot)} 1`, this.#purse]]);
      this.#onAnswer();
    }
  }

  async audit(): Promise<number> {
    for (const accounts of this.#accounts()) await this.#ask(accounts.map(([name, holds]) => [`balance ${name}`, holds]));
    return POTS + 1;
  }

  async close(): Promise<void> {
    await this.#client?.close();
    this.#client = null;
  }

  get #purseName(): string {
    return `purse-${this.#id}-${PADDING}`;
  }

  #potName(pot: number): string {
    return `pot-${this.#id}-${pot}-${PADDING}`;
  }

  /** Returns the names and expected balances of all accounts, in groups that fit into one request. */
  #accounts(): readonly (readonly (readonly [string, number])[])[] {
    const pots = this.#pots.map((holds, pot) => [this.#potName(pot), holds] as const);
    const all = [[this.#purseName, this.#purse] as const, ...pots];
    return Array.from({ length: Math.ceil(all.length / OPERATIONS_MAX) }, (_, i) =>
      all.slice(i * OPERATIONS_MAX, (i + 1) * OPERATIONS_MAX),
    );
  }

  /** Submits several operations as one request. @throws Error if a result differs from the expected one */
  async #ask(expected: readonly (readonly [string, number])[]): Promise<void> {
    this.#requests += 1;
    if (this.#requests % REQUESTS_A_CLIENT === 0) await this.close();
    this.#client ??= await ClusterClient.open(this.#dir);
    const operations = expected.map(([operation]) => operation);
    const { results, client, timestamp } = await this.#client.submit(operations, {
      timeoutMs: ANSWER_WITHIN_MS,
      linger: false,
    });
    for (const [index, [operation, right]] of expected.entries()) {
      const { ok, value } = results[index] ?? { ok: false, value: "nothing" };
      if (ok && value === String(right)) continue;
      throw new Error(
        `request ${client}:${timestamp}, "${operation.replaceAll(PADDING, "…")}", returned ${value}; expected ${right}`,
      );
    }
  }
}
