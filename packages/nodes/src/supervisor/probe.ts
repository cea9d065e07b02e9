import type { ProbeResult } from "../view.ts";
import type { CallError } from "./call-error.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Supervisor } from "./supervisor.ts";

const AGAIN_MS = 500;

/** Submits samples for `bft check`, to see whether requests get into blocks. */
export class Probe {
  readonly #cluster: Supervisor;
  readonly #withinMs: number;
  readonly #offeredAtMs = new Map<NodeProcess, number>();
  /** The nodes that have yet to answer. */
  readonly #waiting = new Set<NodeProcess>();
  readonly #refusals = new Map<NodeProcess, string>();
  #firstHeight: number | null = null;
  #isServed = false;

  constructor(cluster: Supervisor, withinMs: number) {
    this.#cluster = cluster;
    this.#withinMs = withinMs;
  }

  /** Gives a sample to each working replica that has none. A system that idles gets more, to cause blocks. */
  offer(): void {
    const { connected, system } = this.#cluster;
    for (const node of connected.filter(({ takesRequests }) => takesRequests)) {
      const hasOne = this.#isServed || this.#waiting.has(node) || this.#refusals.has(node);
      const isDue = performance.now() - (this.#offeredAtMs.get(node) ?? -AGAIN_MS) >= AGAIN_MS;
      if (isDue && (system.idles || !hasOne)) void this.#submitTo(node);
    }
  }

  get result(): ProbeResult {
    const { top, history } = this.#cluster;
    const first = this.#firstHeight ?? top;
    const [refusal = null] = this.#refusals.values();
    const areAllRefused = !this.#isServed && [...this.#waiting].every((node) => this.#refusals.has(node));
    return {
      isServed: this.#isServed,
      refusal: areAllRefused ? refusal : null,
      blocks: Math.max(0, top - first),
      hasOperations: history.lastFilled > first,
    };
  }

  async #submitTo(node: NodeProcess): Promise<void> {
    const cluster = this.#cluster;
    this.#firstHeight ??= cluster.top;
    this.#offeredAtMs.set(node, performance.now());
    this.#waiting.add(node);
    const onError = ({ isRefusal, message }: CallError) => isRefusal && this.#refusals.set(node, message);
    const onReceipt = () => {
      this.#isServed = true;
    };
    const withinMs = cluster.system.idles ? undefined : this.#withinMs;
    await node.reader.call("submit", [cluster.sample()], withinMs).then(onReceipt, onError);
    this.#waiting.delete(node);
  }
}
