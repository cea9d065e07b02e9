import { groupBy, type OperationResult } from "@bft/core";

/** A request, with its results if it was answered. */
type Call = Readonly<{ operations: readonly string[]; results: readonly OperationResult[] | null }>;

/** One of the different answers that a service has given to an operation. `error` is null after a success. */
export type ServiceAnswer = Readonly<{ operation: string; error: string | null }>;

/** The operations of bft's runtime begin with a zero byte, and never reach the service. */
export function serviceAnswersIn(calls: readonly Call[]): readonly ServiceAnswer[] {
  const all = calls.flatMap(({ operations, results }) =>
    (results ?? []).map(({ ok, value }, index) => ({ operation: operations[index] ?? "", error: ok ? null : (value ?? "") })),
  );
  const ofService = all.filter(({ operation }) => !operation.startsWith("\0"));
  return [...groupBy(ofService, (answer) => JSON.stringify(answer)).values()].map(([first]) => first);
}
