import {
  type Effect,
  ENVELOPE_BYTES,
  getOrCreate,
  type Input,
  messageKindOf as kindOf,
  LINK_LIMITS,
  largestBatch,
  type Ports,
  type Principal,
  type Protocol,
  principalName,
  type ReplicaConfig,
  type Signed,
} from "@bft/core";

// What one faulty replica can make a correct one send, check and write. Traces don't show bytes or signature checks,
// so the world counts them itself. The bounds for memory are in checkers/state.ts.

/** A broken rule that no trace shows. `what` follows the replica's name in a sentence. */
export interface Breach {
  readonly checker: "frame-limit" | "signature-checks" | "log-bytes" | "power-failure" | "backup" | "agreed-time";
  readonly what: string;
  /** For `log-bytes` and `frame-limit`: by how many bytes the writes or the message exceed the bound. */
  readonly excess?: number;
}

export function frameBytesOf({ payload, attachment }: Signed): number {
  return ENVELOPE_BYTES + payload.length + (attachment?.length ?? 0);
}

/** The limits of the connection between these two. */
export function limitsBetween(from: Principal, to: Principal): Readonly<{ frame: number; queue: number }> {
  return from.role === "replica" && to.role === "replica" ? BETWEEN_REPLICAS : WITH_CLIENTS;
}

const BETWEEN_REPLICAS = { frame: LINK_LIMITS.frameBytesMax, queue: LINK_LIMITS.queueBytesMax };
const WITH_CLIENTS = { frame: LINK_LIMITS.clientFrameBytesMax, queue: LINK_LIMITS.clientQueueBytesMax };

export { kindOf };

const lengthOf = (record: Uint8Array) => record.length;

/** How a replica compares with the others. */
interface Lag {
  /** Whether another correct replica has executed more. */
  isBehind(): boolean;
  /** Whether this sender is correct, and in a later view. */
  isAhead(sender: number): boolean;
}

/**
 * The work that other replicas cause one replica, from its start until it stops.
 * The bounds are generous, and independent of the budgets that they test. They separate work that grows with the
 * cluster's progress from work that grows with what a liar sends.
 */
export class Work {
  /** The signatures that the machine has checked in the current step. */
  #checks = 0;
  /** For each sender and kind of message: the checks that neither time nor progress has paid for. */
  readonly #unpaid = new Map<string, number>();
  /** For each sender: the bytes that its messages have added to the log since the last execution or timeout. */
  readonly #logged = new Map<string, number>();
  readonly #checksMax: number;
  readonly #checksPerInterval: number;
  readonly #checksPerBatch: number;
  readonly #loggedMax: number;
  readonly #statusTimer: string | null;

  constructor({ explanations }: Protocol, config: ReplicaConfig) {
    const { replicas, checkpointInterval, batchOperationsMax, pipelineDepth } = config;
    const slots = 2 * checkpointInterval + 16;
    this.#checksMax = 12_000 + 8 * slots * replicas + 2 * (pipelineDepth + 2) * batchOperationsMax;
    this.#checksPerInterval = 1_024;
    this.#checksPerBatch = 2 * batchOperationsMax + 4 * replicas + 16;
    this.#loggedMax = 2 * slots * (largestBatch(config) + 512 * replicas ** 2);
    this.#statusTimer = explanations.timers.catchUp;
  }

  /** The ports for the replica's machine. */
  counting(ports: Ports): Ports {
    const verify: Ports["verify"] = (signer, payload, signature) => {
      this.#checks += 1;
      return ports.verify(signer, payload, signature);
    };
    return { ...ports, verify };
  }

  /** Call this after each step of the machine. */
  afterStep(input: Input, effects: readonly Effect[], { isBehind, isAhead }: Lag, bytesOf = lengthOf): Breach | null {
    const checks = this.#checks;
    this.#checks = 0;
    let logged = 0;
    let executed = 0;
    for (const effect of effects) {
      if (effect.kind === "persist") logged += bytesOf(effect.record);
      if (effect.kind === "executed") executed += 1;
    }
    if (executed > 0) this.#pay(executed * this.#checksPerBatch);
    if (executed > 0 || (input.kind === "timer-fired" && logged > 0)) this.#logged.clear();
    // A replica that catches up can't tell which messages it will need.
    if (input.kind === "timer-fired" && input.timer === this.#statusTimer)
      this.#pay(this.#hasDebts && isBehind() ? Number.POSITIVE_INFINITY : this.#checksPerInterval);
    if (input.kind !== "message" || input.via.role !== "replica" || executed > 0) return null;
    const sender = principalName(input.via);
    // The message's own signature counts, too.
    const unpaid = add(this.#unpaid, `${sender} ${input.signed.kind}`, 1 + checks);
    if (unpaid > this.#checksMax) {
      const what = `checked ${unpaid} more signatures for ${sender} than time and progress explain, the last for a ${kindOf(input.signed)}`;
      return { checker: "signature-checks", what };
    }
    const bytes = logged === 0 ? 0 : add(this.#logged, sender, logged);
    if (bytes <= this.#loggedMax) return null;
    // A replica that catches up view by view writes what the others have written in those views.
    if (isAhead(input.via.id)) {
      this.#logged.delete(sender);
      return null;
    }
    const what = `wrote ${bytes} bytes to its log for messages of ${sender}, and executed nothing`;
    return { checker: "log-bytes", what, excess: bytes - this.#loggedMax };
  }

  get #hasDebts(): boolean {
    return [...this.#unpaid.values()].some((unpaid) => unpaid > this.#checksPerInterval);
  }

  #pay(checks: number): void {
    for (const [account, unpaid] of this.#unpaid) this.#unpaid.set(account, Math.max(0, unpaid - checks));
  }
}

function add(sums: Map<string, number>, key: string, amount: number): number {
  const sum = getOrCreate(sums, key, () => 0) + amount;
  sums.set(key, sum);
  return sum;
}
