import { reasonOf } from "@bft/basics/cli-error";
import { systemCode } from "@bft/basics/errors";
import { type ErrorListener, unlessBroken } from "@bft/search";

/** Whether the error tells the user what to change, such as a flag. One from another thread has lost its class. */
export function isForUser(error: unknown): boolean {
  return (error instanceof Error && error.name === "CliError") || systemCode(error) === "limit-of-bft";
}

/**
 * The parts of a test that have ended with an error. A finding must never get lost, so the test goes on without such a
 * part. Each of the `texts` then prevents a pass.
 */
export class FailedParts {
  readonly #texts = new Set<string>();

  get texts(): readonly string[] {
    return [...this.#texts];
  }

  readonly note: ErrorListener = (part, error) => {
    const reason = reasonOf(error).split("\n", 1)[0];
    this.#texts.add(`${part} has ended with ${isForUser(error) ? "an" : "an unexpected"} error: ${reason}`);
  };

  /** For one of several searches. An error for the user would come from the others too, so it ends all of them. */
  readonly noteUnlessForUser: ErrorListener = (part, error) => {
    if (isForUser(error)) throw error;
    this.note(part, error);
  };

  /** The result of `work`, or null after an error. */
  attempt<T>(part: string, work: () => T): T | null {
    return unlessBroken(part, this.note, work)?.value ?? null;
  }
}
