import {
  type Effect,
  getOrCreate,
  type Input,
  type Machine,
  messageIdOf,
  type Principal,
  type Protocol,
  principalName,
  type ReplicaConfig,
  type ReplicaId,
  type Signed,
  type UntimedReplicaEvent,
  withBatchNames,
} from "@bft/core";
import { afterwards, type DurableLog, sha256, systemClock, tokenBucket } from "@bft/net";
import { bootId } from "../disk/host-clock.ts";
import { contentBytes } from "../recording/format.ts";
import { TraceWriter, type TraceWriterOptions } from "./trace-writer.ts";

/** The rate limit for each peer's `dropped` and `refused` events. Two or three late votes per batch are normal. */
const EVENTS_PER_SECOND = 32;
const EVENTS_AT_ONCE = 64;

/**
 * Naming a batch means decoding it again, so a busy leader names only some. The others get their names when they are
 * executed. Each batch counts as `NAMING_BYTES_MIN` at least.
 */
const NAMED_BYTES_PER_SECOND = 64 << 10;
const NAMED_BYTES_AT_ONCE = 256 << 10;
const NAMING_BYTES_MIN = 512;

const RETAINED_MS = 1_000;
/** The name of PBFT's status messages, and of their timer. */
const STATUS = "status";

/** The fault of a link, as a trace records it. */
export type TracedFault = Pick<Extract<UntimedReplicaEvent, { kind: "link-fault" }>, "fault" | "drops">;

interface ReplicaTraceOptions extends Omit<TraceWriterOptions, "replica" | "boot"> {
  readonly config: Pick<ReplicaConfig, "self" | "replicas">;
  readonly protocol: Protocol;
  readonly machine: Pick<Machine, "inspect">;
  readonly isLogLost: boolean;
}

export class ReplicaTrace {
  readonly #options: ReplicaTraceOptions;
  readonly #self: ReplicaId;
  readonly #writer: TraceWriter;
  readonly #dropped = new Map<string, number>();
  readonly #latest = new Map<string, string>();
  /** Without these limits, useless messages could push important events out of the trace. */
  readonly #rateLimits = new Map<string, () => number>();
  #timer: NodeJS.Timeout | undefined;
  readonly #namingWaitMs = tokenBucket(systemClock, NAMED_BYTES_PER_SECOND, NAMED_BYTES_AT_ONCE);
  #input: Input | null = null;
  #isLying = false;

  constructor(options: ReplicaTraceOptions) {
    const replica = options.config.self;
    this.#options = options;
    this.#self = replica;
    this.#writer = new TraceWriter({ ...options, replica, boot: bootId() });
    if (options.isLogLost) this.#writer.add({ kind: "disk-lost", replica });
    const { view, lastExecuted, lowWaterMark, abstaining } = options.machine.inspect();
    this.#writer.add({ kind: "started", replica, view, lastExecuted, lowWaterMark, abstaining: abstaining !== null });
    this.#recordCountersSoon();
  }

  watchLog(log: DurableLog): DurableLog {
    return {
      append: (entries) =>
        afterwards(log.append(entries), () => {
          this.#writer.recordsDurable += entries.length;
        }),
    };
  }

  /** Call this with each input, before `note` gets the input's effects. */
  take(input: Input, isRoutine = false): void {
    if (!isRoutine) this.#recordCountersSoon();
    this.#input = input;
    this.#writer.addLater(contentBytes(input), () => this.#eventOfInput(input), isRoutine);
  }

  #eventOfInput(input: Input): UntimedReplicaEvent | null {
    const { config, protocol } = this.#options;
    const event = protocol.telling.ofInput(input, this.#self, config.replicas);
    if (event === null || (event.kind === "timer-fired" && event.timer === STATUS)) return null;
    if (event.kind === "took") {
      const { message, via, view, seq } = event;
      if (message === STATUS) return null;
      const isHeartbeat = message === "chosen" || message === "accepted";
      if (isHeartbeat && !this.#isNew(`${message} from ${via}`, `${view} ${seq}`)) return null;
    }
    return event;
  }

  droppedUnverified(from: Principal, message: string, reason: string, signature: Uint8Array, via: Principal): void {
    const name = principalName(from);
    if (!this.#recordsDrop(name, message, reason)) return;
    const drop = { kind: "dropped", replica: this.#self, from: name, message, reason, isUnread: true } as const;
    this.#writer.addLater(0, () => ({ ...drop, id: messageIdOf({ signature }), via: principalName(via) }));
  }

  refused(peer: Principal | null, reason: string): void {
    const name = peer === null ? null : principalName(peer);
    if (this.#options.traced && this.#isWithinLimit(name ?? "unknown"))
      this.#writer.add({ kind: "refused", replica: this.#self, peer: name, reason });
  }

  linkFault(towards: readonly number[], fault: TracedFault): void {
    if (this.#options.traced) this.#writer.add({ kind: "link-fault", replica: this.#self, towards, ...fault });
  }

  /** Call this with each effect that is carried out, in order. */
  note(effect: Effect, isRoutine = false): void {
    if (!this.#options.traced || effect.kind === "start-timer" || effect.kind === "cancel-timer") return;
    if (!isRoutine) this.#recordCountersSoon();
    if (effect.kind === "persist" || effect.kind === "checkpoint-stable") this.#writer.recordsSeen += 1;
    if (effect.kind === "persist") return;
    if (effect.kind === "dropped" && !this.#recordsDrop(principalName(effect.from), effect.message, effect.reason)) return;
    const { config, protocol } = this.#options;
    const input = this.#input;
    const tell = () => {
      const event = protocol.telling.ofEffect(effect, this.#self, config.replicas, input);
      if (event?.kind !== "sent" || !("signed" in effect)) return event;
      return this.#isNewMessage(event) ? withBatchNames(event, () => this.#batchesIn(effect.signed)) : null;
    };
    this.#writer.addLater(0, tell, isRoutine && !this.#isLying);
  }

  /** A liar names all its batches, because nobody might execute them. */
  #batchesIn(signed: Signed) {
    const bytes = NAMING_BYTES_MIN + signed.payload.length + (signed.attachment?.length ?? 0);
    return this.#isLying || this.#namingWaitMs(bytes) === 0 ? this.#options.protocol.batchesIn?.(signed, { hash: sha256 }) : [];
  }

  /** Counts the drop, even if the trace gets no event for it. */
  #recordsDrop(from: string, message: string, reason: string): boolean {
    if (message === STATUS) return false;
    this.#dropped.set(reason, (this.#dropped.get(reason) ?? 0) + 1);
    this.#recordCountersSoon();
    return this.#isWithinLimit(from);
  }

  #isWithinLimit(peer: string): boolean {
    const waitMs = getOrCreate(this.#rateLimits, peer, () => tokenBucket(systemClock, EVENTS_PER_SECOND, EVENTS_AT_ONCE));
    return waitMs() === 0;
  }

  #isNewMessage({ to, statement: said }: Extract<UntimedReplicaEvent, { kind: "sent" }>): boolean {
    if (said.kind === "chosen") return this.#isNew(`chosen to ${to}`, `${said.view} ${said.upTo}`);
    if (said.kind === "accepted") return this.#isNew(`accepted to ${to}`, `${said.view} ${said.seq} ${said.digest}`);
    return said.kind !== "other" || said.message !== STATUS;
  }

  /**
   * An idle leader sends several heartbeats per second.
   * The trace gets a heartbeat or its answer only if the content has changed.
   */
  #isNew(key: string, content: string): boolean {
    const isNew = this.#latest.get(key) !== content;
    this.#latest.set(key, content);
    return isNew;
  }

  /** Writes at once, so that no crash can hide the lie. */
  behaviourChanged(behaviour: string | null): void {
    this.#isLying = behaviour !== null;
    this.#writer.add({ kind: "behaves", replica: this.#self, behaviour });
    void this.#writer.flush();
  }

  failed(error: string): void {
    this.#writer.add({ kind: "broke", replica: this.#self, error });
  }

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#recordCounters();
    await this.#writer.close();
  }

  #recordCountersSoon(): void {
    this.#timer ??= setTimeout(() => this.#recordCounters(), RETAINED_MS).unref();
  }

  #recordCounters(): void {
    this.#timer = undefined;
    if (!this.#options.traced) return;
    const dropped = Object.fromEntries(this.#dropped);
    if (this.#dropped.size > 0 && this.#isNew("dropped", JSON.stringify(dropped))) this.#writer.writeLine({ dropped });
    const { retained } = this.#options.machine.inspect();
    if (this.#isNew("retained", JSON.stringify(retained))) this.#writer.add({ kind: "retained", replica: this.#self, retained });
  }
}
