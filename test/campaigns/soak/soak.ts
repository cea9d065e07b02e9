import { loadavg } from "node:os";
import { setTimeout } from "node:timers/promises";
import type { ProtocolName } from "@bft/core";
import { ClusterPaths, loadCluster } from "@bft/replica";
import type { CheckReport } from "../../support/check-report.ts";
import type { Lab } from "../../support/lab.ts";
import { carryOut, clearDamage } from "./carry-out.ts";
import { type Sample, sampleReplica } from "./figures.ts";
import { Payers } from "./payers.ts";
import { type Fault, type Kind, killAll, type Plan, planOf } from "./plan.ts";
import { untilRecovered } from "./recovery.ts";
import { SmallDisk } from "./small-disk.ts";

const SAMPLE_MS = 10_000;
const MINUTE_MS = 60_000;

export interface SoakOptions {
  readonly minutes: number;
  readonly seed: number;
  readonly protocol: ProtocolName;
  readonly clients: number;
  /** Total number of requests per second by all clients. */
  readonly rate: number;
  readonly without: readonly Kind[];
}

export interface DoneFault {
  readonly kind: Kind;
  /** Time from the end of the fault until every replica had caught up. */
  readonly recoveryMs: number;
}

/** A soak run and its results so far. */
export class Soak {
  readonly faults: DoneFault[] = [];
  readonly samples: Sample[] = [];
  answered = 0;
  /** The longest time without an answer, and the fault during that time. Faults that stop all replicas do not count. */
  silence = { ms: 0, during: "" };
  /** Time from the last `bft up`, after all replicas were killed, to the first answer. */
  servedAgainMs: number | null = null;
  accounts: number | null = null;
  checked: CheckReport | null = null;
  checkMs = 0;

  readonly #options: SoakOptions;
  readonly #lab: Lab;
  readonly #print: (line: string) => void;
  readonly #stop: AbortController;
  readonly #began = performance.now();
  #replicas = 0;
  #disk: SmallDisk | null = null;
  #payers: Payers | null = null;
  #failure: unknown = null;
  #answeredAt = performance.now();
  /** The current fault. Null while all replicas are down, because then no replica can answer. */
  #fault: string | null = "no fault";

  /** Abort `stop` to end the run. The first failure aborts `stop` too. */
  constructor(lab: Lab, options: SoakOptions, stop: AbortController, print: (line: string) => void) {
    this.#lab = lab;
    this.#options = options;
    this.#stop = stop;
    this.#print = print;
  }

  get elapsedMs(): number {
    return performance.now() - this.#began;
  }

  /** The machine's load average of the last minute. If it is high, the measured times are unreliable. */
  get load(): string {
    return (loadavg()[0] ?? 0).toFixed(1);
  }

  /** @throws the first failure */
  async run(): Promise<void> {
    const { seed, protocol, minutes, without } = this.#options;
    const plan = planOf(seed, protocol, without);
    await this.#start(plan);
    const watching = [
      this.#every(SAMPLE_MS, () => this.#sample()),
      this.#every(MINUTE_MS, () => this.#print(this.#minuteLine())),
    ];
    const endMs = this.elapsedMs + minutes * MINUTE_MS;
    while (this.elapsedMs < endMs && !this.#stop.signal.aborted) {
      const faults = this.elapsedMs < endMs / 4 ? plan.early : plan.late;
      await this.#inject(faults.next().value);
    }
    if (this.#stop.signal.aborted) return this.#end(watching);
    await this.#finish();
    await this.#end(watching);
  }

  /** Ends everything that the run started. With `keep`, the files on the small disk are kept. */
  async close(keep: boolean): Promise<void> {
    this.#stop.abort();
    await this.#payers?.close();
    await this.#lab.run("down");
    this.#disk?.unmount(keep);
  }

  async #start({ smallDisk }: Plan): Promise<void> {
    const { cluster } = this.#lab;
    const { protocol, clients, rate, without } = this.#options;
    if (!without.includes("full disk")) this.#disk = SmallDisk.mount(new ClusterPaths(cluster).replica(smallDisk));
    await this.#lab.ok("up", "--detach", "--service", "bank", "--protocol", protocol);
    this.#replicas = (await loadCluster(cluster)).replicas.length;
    this.#payers = new Payers(cluster, clients, rate, () => this.#onAnswer());
    await this.#payers.start((error) => this.#fail(error));
    this.#answeredAt = performance.now();
  }

  /** Injects a fault, and waits until every replica has recovered from it. */
  async #inject({ kind, text, withinF, begin, holdMs, end, pauseMs }: Fault): Promise<void> {
    await this.#wait(pauseMs);
    if (this.#stop.signal.aborted) return;
    this.#fault = withinF ? text : null;
    try {
      for (const step of begin) await carryOut(this.#lab, this.#disk, step);
      await this.#wait(holdMs);
      // Undo the fault even if the run is about to end.
      for (const step of end) await carryOut(this.#lab, this.#disk, step);
      const recoveryMs = await untilRecovered(this.#lab, this.#replicas, this.#stop.signal);
      await this.#nextAnswer();
      if (this.#stop.signal.aborted) return;
      this.faults.push({ kind, recoveryMs });
      this.#print(`${this.#time()} ${text}: recovered after ${seconds(recoveryMs)}`);
      for (let id = 0; id < this.#replicas; id++) clearDamage(this.#lab.cluster, id);
    } catch (error) {
      this.#fail(new Error(`${text}: ${error instanceof Error ? error.message : error}`, { cause: error }));
    }
    this.#fault = "no fault";
  }

  /** Kills all replicas, measures how soon the cluster serves again, and checks the whole run. */
  async #finish(): Promise<void> {
    this.#fault = null;
    for (const step of killAll.begin) await carryOut(this.#lab, null, step);
    const began = performance.now();
    const up = this.#lab.run("up", "--detach");
    await this.#nextAnswer();
    this.servedAgainMs = performance.now() - began;
    await up;
    await untilRecovered(this.#lab, this.#replicas, this.#stop.signal);
    await this.#payers?.stop();
    if (this.#stop.signal.aborted) return;
    this.accounts = (await this.#payers?.audit()) ?? 0;
    const checkBegan = performance.now();
    const { stdout, stderr } = await this.#lab.run("check", "--json", "--within", "30s");
    this.checkMs = performance.now() - checkBegan;
    if (stdout === "") throw new Error(`bft check failed: ${stderr}`);
    this.checked = JSON.parse(stdout) as CheckReport;
    if (this.checked.verdict === "violated") this.#fail(new Error(`bft check: ${this.checked.summary}`));
  }

  async #end(watching: readonly Promise<void>[]): Promise<void> {
    this.#stop.abort();
    await Promise.all(watching);
    if (this.#failure !== null) throw this.#failure;
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.#stop.abort();
  }

  #onAnswer(): void {
    const now = performance.now();
    const ms = now - this.#answeredAt;
    if (this.#fault !== null && ms > this.silence.ms) this.silence = { ms, during: this.#fault };
    this.#answeredAt = now;
    this.answered += 1;
  }

  /** Resolves when a client gets the next answer. */
  async #nextAnswer(): Promise<void> {
    const before = this.answered;
    while (this.answered === before && !this.#stop.signal.aborted) await setTimeout(10);
  }

  #sample(): void {
    for (let id = 0; id < this.#replicas; id++) this.samples.push(sampleReplica(this.#lab.cluster, id, this.elapsedMs));
  }

  #minuteLine(): string {
    const last = this.samples.slice(-this.#replicas);
    const figures = last.map(({ memoryMb, files, diskMb }) =>
      [memoryMb, files, diskMb].map((each) => each?.toFixed() ?? "-").join("/"),
    );
    const counts = `${this.answered} answered, ${this.faults.length} faults`;
    return `${this.#time()} ${counts}; memory MB/files/disk MB: ${figures.join(" ")}; load average ${this.load}`;
  }

  async #every(intervalMs: number, work: () => void): Promise<void> {
    for (;;) {
      await this.#wait(intervalMs);
      if (this.#stop.signal.aborted) return;
      work();
    }
  }

  /** Resolves after `ms` milliseconds, or when the run is stopped. */
  async #wait(ms: number): Promise<void> {
    await setTimeout(ms, undefined, { signal: this.#stop.signal }).catch(() => undefined);
  }

  #time(): string {
    const total = Math.floor(this.elapsedMs / 1000);
    return `${String(Math.floor(total / 60)).padStart(2, "0")}:${String(total % 60).padStart(2, "0")}`;
  }
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
