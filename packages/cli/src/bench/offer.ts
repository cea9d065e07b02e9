import { CallError } from "@bft/replica";
import type { Submit } from "./load.ts";
import type { BenchPlan } from "./workload.ts";

// An open loop must make each call when it is due, however slowly the cluster answers. Three things can prevent that:
// the limit on open calls, a lack of CPU time in this process, and clients that keep calls from a slow cluster.

/** The memory for all open calls, and estimates of what a call and an operation need besides their values. */
const BYTES = { allCalls: 256e6, call: 4_000, operation: 100 };
/** A rate counts as reached from this share of it on. */
export const RATE_REACHED = 0.97;

/** How many open calls of each client fit into the memory. With only one, a client would not work like `connect()`. */
export function outstandingThatFit(plan: Pick<BenchPlan, "clients" | "operationsPerRequest" | "valueBytes">): number {
  const callBytes = BYTES.call + plan.operationsPerRequest * (BYTES.operation + plan.valueBytes);
  return Math.max(2, Math.floor(BYTES.allCalls / callBytes / plan.clients));
}

/** The load that an open loop has offered during the measurement. */
export interface Offer {
  /** The calls that were handed to the clients. */
  readonly callsPerSecond: number;
  /** Why that is less than the planned rate, or null if the rate was reached. */
  readonly shortfall: "open-calls" | "generator" | null;
  /** How many of these calls ended before their client had sent them. */
  readonly heldBack: number;
}

/** Counts the calls of an open loop. Times count from the end of the warm-up. */
export class OfferTally {
  readonly #openMax: number;
  readonly #now: () => number;
  #open = 0;
  #made = 0;
  #heldBack = 0;
  /** True if all allowed calls were open at some time in the measurement. */
  #wasAtLimit = false;

  constructor(openMax: number, now: () => number) {
    this.#openMax = openMax;
    this.#now = now;
  }

  counting(submit: Submit): Submit {
    return async (request) => {
      const isMeasured = this.#now() >= 0;
      if (isMeasured) this.#made += 1;
      this.#open += 1;
      try {
        return await submit(request);
      } catch (error) {
        if (isMeasured && wasNeverSent(error, request.readOnly)) this.#heldBack += 1;
        throw error;
      } finally {
        this.#wasAtLimit ||= this.#open === this.#openMax && this.#now() >= 0;
        this.#open -= 1;
      }
    };
  }

  offer(ratePerSecond: number, elapsedMs: number): Offer {
    const seconds = elapsedMs / 1000;
    const isReached = this.#made >= Math.floor(RATE_REACHED * ratePerSecond * seconds);
    const obstacle = this.#wasAtLimit || this.#open === this.#openMax ? "open-calls" : "generator";
    return { callsPerSecond: this.#made / seconds, shortfall: isReached ? null : obstacle, heldBack: this.#heldBack };
  }
}

function wasNeverSent(error: unknown, readOnly: boolean): boolean {
  if (!(error instanceof CallError)) return false;
  // A read fails as not executed even if it was sent.
  return readOnly ? error.code === "window-full" : !error.mayHaveExecuted;
}
