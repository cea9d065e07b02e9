import { isCodeOperation, isIdempotencyOperation, isSuccession, NO_OPERATION } from "@bft/core";

/** Replaces bft's internal operations by a description, because people cannot read their encoding. */
export function operationText(operation: string): string {
  if (isSuccession([operation])) return "change of the members";
  if (isCodeOperation(operation)) return "change of the service's code";
  if (!isIdempotencyOperation(operation)) return operation;
  const [key = ""] = operation.slice(NO_OPERATION.length).split(" ");
  return key === "" ? "an empty request" : `idempotency key ${key}`;
}

export function operationsText(operations: readonly string[]): string {
  return operations.map(operationText).join("; ");
}
