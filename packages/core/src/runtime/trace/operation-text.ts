import { isIdempotencyOperation, NO_OPERATION } from "../../state/service-calls.ts";
import { isCodeOperation } from "../../state/service-code.ts";
import { isReconfiguration } from "../replication/reconfiguration.ts";

/** Replaces bft's internal operations by a description, because people cannot read their encoding. */
export function operationText(operation: string): string {
  if (isReconfiguration([operation])) return "reconfiguration";
  if (isCodeOperation(operation)) return "change of the service's code";
  if (!isIdempotencyOperation(operation)) return operation;
  const [key = ""] = operation.slice(NO_OPERATION.length).split(" ");
  return key === "" ? "an empty request" : `idempotency key ${key}`;
}

export function operationsText(operations: readonly string[]): string {
  return operations.map(operationText).join("; ");
}

/** Replicas name a request by its client and timestamp, such as `0/1541466`. People take that for a count. */
export function withoutIds(text: string): string {
  return text.replace(/\brequest (\d+)[/:]\d+/g, "a request of client $1");
}
