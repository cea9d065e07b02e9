import { isCodeOperation, isReconfiguration, NO_OPERATION, operationText } from "@bft/core";

/** What screens call the request with which a replica that lost its disk asks to vote again. */
export const JOIN_NAME = "a replica's request to join";

/** Names the operations that bft itself submits, for example to change the members. Null for a user's operations. */
export function internalName(operations: readonly string[]): string | null {
  const [first] = operations;
  if (first === undefined) return null;
  if (operations.every((operation) => operation === NO_OPERATION)) return "an internal request of bft";
  return isReconfiguration(operations) || operations.every(isCodeOperation) ? `a ${operationText(first)}` : null;
}
