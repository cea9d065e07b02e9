import { grouped, OperationError, OutOfStepsError, StepBudget } from "@bft/core";

/** This is far below the engine's own stack limit, which can differ between replicas. */
export const CALL_DEPTH_MAX = 1_000;
/** A built-in function processes this many elements per step. */
export const ELEMENTS_PER_STEP = 10;

/** A service that catches this error is stopped again immediately. */
class Stop extends Error {}

const TOO_DEEP = `the operation nested more than ${grouped(CALL_DEPTH_MAX)} function calls`;

/** For speed, the code that `instrument` adds changes `fuel` and `depth` itself, and calls `stop` at a limit. */
export class Meter {
  /** Number of steps left. Negative after the operation has been stopped. */
  fuel = 0;
  depth = 0;
  #steps = new StepBudget();
  #why: OperationError | null = null;
  #hostError: Error | null = null;

  begin(steps: StepBudget): void {
    this.#steps = steps;
    this.fuel = steps.left;
    this.depth = 0;
    this.#why = null;
    this.#hostError = null;
  }

  /** Charges for the steps that were used. Returns why the operation was stopped, or null. */
  end(thrown: unknown): OperationError | null {
    if (this.#hostError !== null) throw this.#hostError;
    if (this.#why === null && thrown !== null && isStackOverflow(thrown)) this.#end(new OperationError(TOO_DEEP), 0);
    if (this.#why === null) this.#steps.use(this.#steps.left - this.fuel);
    return this.#why;
  }

  stop(): never {
    this.#end(this.fuel < 0 ? new OutOfStepsError() : new OperationError(TOO_DEEP), Math.max(0, this.fuel));
    throw new Stop();
  }

  #end(why: OperationError, left: number): void {
    if (this.#why === null) this.#steps.use(this.#steps.left - left);
    this.#why ??= why;
    this.fuel = -1;
  }

  charge(steps: number): void {
    this.fuel -= steps;
    if (this.fuel < 0) this.stop();
  }

  /** Stops the operation because of an error that isn't the service's fault. `end` rethrows this error. */
  fail(error: Error): never {
    this.#hostError ??= error;
    return this.stop();
  }

  /** A service must not catch a stack overflow, because the engine's stack limit can differ between replicas. */
  caught(error: unknown): void {
    if (this.#why !== null) throw new Stop();
    if (!isStackOverflow(error)) return;
    this.#end(new OperationError(TOO_DEEP), 0);
    throw new Stop();
  }

  nested<T>(call: () => T): T {
    try {
      if (++this.depth > CALL_DEPTH_MAX) this.stop();
      return call();
    } finally {
      this.depth--;
    }
  }

  chargeElements(value: unknown, costOfEach = 1): void {
    this.charge(Math.floor((sizeOf(value) * costOfEach) / ELEMENTS_PER_STEP));
  }

  spread<T>(value: T): T {
    this.chargeElements(value);
    return value;
  }
}

function isStackOverflow(error: unknown): boolean {
  try {
    const { name, message } = error as Error;
    return name === "RangeError" && message === "Maximum call stack size exceeded";
  } catch {
    // `error` is null, or has a getter that throws.
    return false;
  }
}

function sizeOf(value: unknown): number {
  if (typeof value === "string") return value.length;
  if (typeof value !== "object" || value === null) return 0;
  const { length, size } = value as { readonly length?: unknown; readonly size?: unknown };
  const elements = typeof length === "number" ? length : size;
  return typeof elements === "number" && elements > 0 ? elements : 0;
}
