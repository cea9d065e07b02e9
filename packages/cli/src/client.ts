// In programs without the types of Node.js, the declaration of `Cluster` needs this reference.
/// <reference lib="esnext.disposable" preserve="true" />

import { resolve } from "node:path";
import { inspect } from "node:util";
import { ClusterError as ReplicaError, refusalOf } from "@bft/basics/errors";
import { isReconfiguration, NO_OPERATION } from "@bft/core";
import {
  CallError,
  Calls,
  CUT_ADVICE,
  canWrite,
  FolderClient,
  followExecuted,
  mightTakeEffect,
  ClusterClient as ReplicaClient,
  withCutsMarked,
} from "@bft/replica";

/** Options for `connect`. */
export interface ConnectOptions {
  /** The cluster's folder. Defaults to `$BFT_DIR`, or to `.bft` if that is not set. */
  readonly dir?: string;
  /** A file from `bft client add`, if the cluster runs on other hosts. Use it instead of `dir`. */
  readonly file?: string;
  /** How long a call waits for its answer, in milliseconds. Defaults to 10,000. */
  readonly timeoutMs?: number;
}

/** Options for one call. */
export interface CallOptions {
  /** Defaults to the `timeoutMs` of `connect`. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** The service's answer to one operation. */
export interface Result {
  /** False if the service refused the operation. In that case, `value` is the reason. */
  readonly ok: boolean;
  readonly value: string | null;
  /** Set if a `scan` of `kv` has reached its limit of 100 entries, so that more keys can match. */
  readonly mayBeCut?: true;
}

/** A call that the cluster executed. */
export interface ExecutedRequest {
  /**
   * The call's position in the sequence of executed batches.
   * Calls from the same batch share a position, but are still returned in the order of their execution.
   */
  readonly seq: number;
  readonly operations: readonly string[];
  readonly results: readonly Result[];
}

/** Thrown when a call fails. */
export class ClusterError extends Error {
  static {
    // Restore the name of the class, because the bundler changes it.
    Object.defineProperty(ClusterError, "name", { value: "ClusterError" });
  }

  override readonly name = "ClusterError";
  /**
   * A stable name: `no-quorum`, `aborted`, `closed`, `refused-by-service`, `cut`, `no-cluster`, `no-free-client`,
   * `client-in-use`, `operation-too-large`, `replaced`, …
   */
  readonly code: string;
  /** True if the operations might have taken effect, or might still do so. If false, they never will. */
  readonly mayHaveExecuted: boolean;

  constructor(code: string, message: string, mayHaveExecuted: boolean, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.mayHaveExecuted = mayHaveExecuted;
  }
}

/**
 * Connects to a running cluster as one of its clients. You can make many calls at once.
 * @throws ClusterError
 */
export async function connect(options: ConnectOptions = {}): Promise<Cluster> {
  if (typeof options !== "object") throw new TypeError(`connect needs an object such as { dir: ".bft" }, not ${kindOf(options)}`);
  const { file, timeoutMs = 10_000 } = options;
  if (file !== undefined && options.dir !== undefined) throw new TypeError("connect needs either dir or file, not both");
  const { dir = process.env["BFT_DIR"] || ".bft" } = options;
  const folder = resolve(dir);
  const client = await (file === undefined ? FolderClient.open(dir) : ReplicaClient.openFile(file)).catch(rethrowFromOpen);
  const calls = new Calls(client);
  const closing = new AbortController();
  const endOf = (signal: AbortSignal | undefined) =>
    signal === undefined ? closing.signal : AbortSignal.any([closing.signal, signal]);

  function call(operations: readonly string[], options: CallOptions = {}, readOnly = false): Promise<readonly Result[]> {
    const callMs = checkedTimeout(options.timeoutMs ?? timeoutMs);
    return calls.make(operations, { timeoutMs: callMs, signal: checkedSignal(options.signal), readOnly }).catch(rethrow);
  }

  async function follow(signal: AbortSignal | undefined, waitMs: number) {
    try {
      return await followExecuted(folder, endOf(signal), waitMs);
    } catch (error) {
      calls.throwIfEnded(signal);
      throw error;
    }
  }

  async function close(): Promise<void> {
    closing.abort();
    await calls.close();
  }

  return {
    submit: async (operation, options) => singleValue(operation, await call([checkedOperation(operation)], options)),
    submitAll: async (operations, options) => call(checkedOperations(operations), options),
    read: async (operation, options) => singleValue(operation, await call([checkedOperation(operation)], options, true)),
    async executed(options = {}) {
      if (file !== undefined) {
        const message = "only the operator can follow all operations; use connect({ dir }) with the operator's folder";
        throw new ClusterError("refused", message, false);
      }
      const waitMs = checkedTimeout(options.timeoutMs ?? timeoutMs);
      const batches = await follow(checkedSignal(options.signal), waitMs).catch(rethrow);
      return (async function* () {
        try {
          for await (const { seq, requests } of batches)
            for (const { operations, results } of requests)
              if (!isOfBft(operations)) yield { seq, operations, results: withCutsMarked(client.config, operations, results) };
        } catch (error) {
          rethrow(error);
        }
      })();
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

/**
 * True for the requests that bft itself sends for a backup or a change of the members. The service does not see them.
 */
function isOfBft(operations: readonly string[]): boolean {
  return isReconfiguration(operations) || operations.every((operation) => operation === NO_OPERATION);
}

/** A connection to a cluster. Your program keeps running until you close the connection. */
export interface Cluster {
  /**
   * Submits one operation, and returns its result when the cluster has executed it.
   * @throws ClusterError with the code `refused-by-service` if the service refuses the operation, or `cut` if the
   * result can be incomplete; its `cause` is then the `Result`
   */
  submit(operation: string, options?: CallOptions): Promise<string | null>;

  /**
   * Submits several operations, and returns one result for each. They are executed in order and atomically: no other
   * operation runs between them.
   */
  submitAll(operations: readonly string[], options?: CallOptions): Promise<readonly Result[]>;

  /**
   * Executes a read-only operation. If the cluster has fast reads, it can answer without first agreeing on the
   * operation's position among the other requests. The result is always up to date.
   * @throws ClusterError like `submit`
   */
  read(operation: string, options?: CallOptions): Promise<string | null>;

  /**
   * Returns every call that the cluster executes from now on, in order. `signal` ends the iteration.
   * If a call was missed, the iteration throws a ClusterError with the code `missed`.
   */
  executed(options?: CallOptions): Promise<AsyncIterable<ExecutedRequest>>;

  /** Closes the connection. Waiting calls fail with the code `closed`. */
  close(): Promise<void>;

  [Symbol.asyncDispose](): Promise<void>;
}

/** Callers in plain JavaScript can pass anything. */
function checkedOperation(operation: unknown): string {
  if (typeof operation === "string") return operation;
  const advice = Array.isArray(operation) ? "; for several operations, use submitAll" : ', such as "set x 1"';
  throw new TypeError(`an operation must be a string, not ${kindOf(operation)}${advice}`);
}

function checkedOperations(operations: unknown): readonly string[] {
  if (Array.isArray(operations)) return operations.map(checkedOperation);
  throw new TypeError(`submitAll needs an array of operations, not ${kindOf(operations)}`);
}

/** The longest time that timers of Node.js can wait: 24 days. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

function checkedTimeout(timeoutMs: unknown): number {
  if (typeof timeoutMs === "number" && timeoutMs >= 0) return Math.min(timeoutMs, TIMEOUT_MS_MAX);
  throw new TypeError(`timeoutMs must be a number of milliseconds, not ${inspect(timeoutMs)}`);
}

function checkedSignal(signal: AbortSignal | undefined): AbortSignal | undefined {
  if (signal === undefined || typeof signal?.aborted === "boolean") return signal;
  throw new TypeError(`signal must be an AbortSignal, not ${kindOf(signal)}`);
}

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return "an array";
  if (value === null || value === undefined) return `${value}`;
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}

function singleValue(operation: string, [result]: readonly Result[]): string | null {
  if (result === undefined) throw new TypeError("the cluster gave no result");
  // A plain value has no room for a mark.
  if (result.mayBeCut)
    throw new ClusterError("cut", `${CUT_ADVICE}; submitAll returns the first keys`, canWrite(operation), { cause: result });
  if (result.ok) return result.value;
  throw new ClusterError("refused-by-service", result.value ?? "the service refused the operation", false);
}

/** Explains an error of the system, such as a full disk. */
function rethrowFromOpen(error: unknown): never {
  const refusal = refusalOf(error);
  if (refusal === null) rethrow(error);
  throw new ClusterError("refused", refusal, false, { cause: error });
}

function rethrow(error: unknown): never {
  if (error instanceof CallError)
    throw new ClusterError(error.code, error.message, error.mayHaveExecuted, error.cause ? { cause: error.cause } : {});
  if (!(error instanceof ReplicaError)) throw error;
  throw new ClusterError(error.code, error.message, mightTakeEffect(error), { cause: error });
}
