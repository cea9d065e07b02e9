import { reasonOf } from "@bft/basics/errors";
import { isNatural } from "@bft/core";
import { oneLine } from "../answers.ts";
import type { ErrorDetails } from "../interface.ts";

/** An error that comes later than this is the node's own timeout. */
const REFUSES_WITHIN_MS = 30_000;
const PRUNED = /prun|compact|trimmed|purged|expired/i;
const LOST = ["ECONNREFUSED", "ECONNRESET", "EPIPE"];

/** Why a function of a node's file has given no result. */
export class CallError extends Error {
  /** True if the time was up. */
  readonly isLate: boolean;
  /** True if the connection broke. */
  readonly isLost: boolean;
  /** True if the node has answered, and doesn't want to do this. */
  readonly isRefusal: boolean;
  readonly canRetry: boolean;
  readonly prunedBelow: number | null;
  /** True if a word in the message suggests that the block was dropped on purpose. */
  readonly saysPruned: boolean;

  constructor(cause: unknown, isLate: boolean, afterMs: number) {
    super(oneLine(reasonOf(cause)), { cause });
    const { canRetry, prunedBelow, code = "" }: ErrorDetails & { code?: string } = Object(cause);
    this.isLate = isLate;
    this.isLost = LOST.includes(code);
    this.canRetry = canRetry === true;
    this.isRefusal = !isLate && !this.isLost && !this.canRetry && afterMs < REFUSES_WITHIN_MS;
    this.prunedBelow = prunedBelow !== undefined && isNatural(prunedBelow) ? prunedBelow : null;
    this.saysPruned = PRUNED.test(this.message);
  }
}
