import {
  isCodeOperation,
  isReconfiguration,
  joinerIn,
  NO_OPERATION,
  operationText,
  type RequestName,
  requestText,
} from "@bft/core";

/** What screens call the request with which a replica that lost its disk asks to vote again. */
export const JOIN_NAME = "a replica's request to join";

/** Such as `request 3:1`. The id of a request to join means nothing to a user. */
export function requestWords(request: RequestName): string {
  const joiner = joinerIn(request);
  return joiner === null ? `request ${requestText(request)}` : `replica ${joiner}'s request to join`;
}

/** Names the operations that bft itself submits, for example to change the members. Null for a user's operations. */
export function internalName(operations: readonly string[]): string | null {
  const [first] = operations;
  if (first === undefined) return null;
  if (operations.every((operation) => operation === NO_OPERATION)) return "an internal request of bft";
  return isReconfiguration(operations) || operations.every(isCodeOperation) ? `a ${operationText(first)}` : null;
}
