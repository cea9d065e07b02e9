import { sum } from "../base/collections.ts";
import type { ClientId, SeqNum } from "../base/ids.ts";
import { isWireText } from "../base/wire/text.ts";
import type { Store } from "./store/store.ts";

/** What one operation returns. If `ok` is false, `value` is the reason, which is the same on every replica. */
export interface OperationResult {
  readonly ok: boolean;
  readonly value: string | null;
}

/**
 * For an ordered request, all correct replicas pass the same values to the service.
 * For an unordered read, `seq` can differ.
 */
export type RequestContext = Readonly<{ client: ClientId; seq: SeqNum }>;

export interface OperationContext extends RequestContext {
  /** The request's remaining steps. A service must spend steps for long computations. */
  readonly steps: StepBudget;
}

/**
 * A deterministic state machine that keeps all its state in `store`.
 * If an operation fails or throws, its changes are undone.
 */
export interface Service {
  readonly name: string;
  readonly usage: string;
  /** Operations for tests and measurements. Built-in services have workloads instead. */
  readonly examples?: readonly string[];
  execute(store: Store, operation: string, context: OperationContext): OperationResult;
  /** Converts the data when this code replaces older code. @throws OperationError if the older code should stay */
  migrate?(store: Store, steps: StepBudget): void;
  readonly builder?: ServiceBuilder | undefined;
}

/** Refuses an operation. The message becomes the result, so it must be the same on every replica. */
export class OperationError extends Error {
  override readonly name = "OperationError";
}

/** The messages of these errors depend on the JavaScript engine, so only their names can become results. */
export const ENGINE_ERROR = /^(?:Type|Range|Reference|Syntax|URI|Eval)Error$/;

export const succeeded = (value: string | null): OperationResult => ({ ok: true, value });
export const refused = (reason: string): OperationResult => ({ ok: false, value: reason });

/**
 * About 2 to 50 ms of work. The limit counts steps, because a time limit would stop each replica at a different point.
 */
export const REQUEST_STEPS_MAX = 1_000_000;
/** The cost of each call to the store, and the extra cost of each entry that a scan returns. */
export const STORE_CALL_STEPS = 100;
export const STORE_ENTRY_STEPS = 10;
/** An operation's text costs steps at this rate. So do the texts that built-in services read and write. */
export const CHARACTERS_PER_STEP = 4;

/** `toLocaleString` would depend on the machine and slow down startup. */
export function grouped(value: number): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** The words are the same on every correct replica. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return "the service failed";
  const words = error instanceof OperationError ? error.message : `${error.name}: ${error.message}`;
  const reason = ENGINE_ERROR.test(error.name) ? error.name : words;
  return isWireText(reason) ? reason.slice(0, 200).toWellFormed() : "the service failed";
}

export class StepBudget {
  left = REQUEST_STEPS_MAX;

  get used(): number {
    return REQUEST_STEPS_MAX - this.left;
  }

  use(steps: number): void {
    this.left = Math.max(0, this.left - steps);
  }

  spend(steps: number): void {
    this.use(steps);
    if (this.left === 0) throw new OutOfStepsError();
  }
}

export class OutOfStepsError extends OperationError {
  constructor() {
    super(`the operation used more than ${grouped(REQUEST_STEPS_MAX)} steps`);
  }
}

/** Charges steps for each call to the store, where a built-in service does nearly all of its work. */
export function metered(service: Service): Service {
  return {
    ...service,
    execute: (store, operation, context) => service.execute(chargingStore(store, context.steps), operation, context),
  };
}

function chargingStore(store: Store, steps: StepBudget): Store {
  const charge = (characters: number, entries = 0) => {
    steps.spend(STORE_CALL_STEPS + entries * STORE_ENTRY_STEPS + Math.floor(characters / CHARACTERS_PER_STEP));
  };
  return {
    get(key) {
      const value = store.get(key);
      charge(value?.length ?? 0);
      return value;
    },
    put(key, value) {
      charge(value.length);
      store.put(key, value);
    },
    delete(key) {
      charge(0);
      return store.delete(key);
    },
    scan(from, to, limit) {
      const entries = store.scan(from, to, limit);
      const characters = sum(entries, ([key, value]) => key.length + value.length);
      charge(characters, entries.length);
      return entries;
    },
  };
}

/** A service without a builder keeps its code forever. */
export interface ServiceBuilder {
  /** The answer must be the same on every replica. */
  isFromOperator(command: string, signature: string): boolean;
  /**
   * Like `isFromOperator`, but an order that was signed for an earlier cluster does not count
   * (replication/reconfiguration.ts).
   */
  isOrderForNow(order: string, signature: string): boolean;
  digestOf(code: string): string;
  /** Calls `code` only if `version` is not cached. @throws Error with the same message on every replica */
  serviceOf(version: string, code: () => string): Service;
}

export function sameResults(a: readonly OperationResult[], b: readonly OperationResult[]): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every(({ ok, value }, index) => ok === b[index]?.ok && value === b[index]?.value);
}
