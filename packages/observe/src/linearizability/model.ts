import {
  type ClientId,
  CODE_VERSION_OPERATION,
  callOrdered,
  callService,
  MerkleStore,
  type OperationResult,
  PrefixStore,
  ReadOnlyStore,
  type SeqNum,
  type Service,
  type Snapshot,
  StepBudget,
  sameResults,
} from "@bft/core";
import { type Budget, COSTS } from "./budget.ts";
import type { HistoryOperation } from "./history.ts";

/** Null is the empty state. Keeping old states is cheap, because states share their identical parts. */
export type State = Snapshot;

/** A history has no sequence numbers, so we cannot check a service whose answers depend on them. */
type Request = Pick<HistoryOperation, "client" | "operations"> & { readonly seq?: number };

/** What a system would do that runs one request at a time. */
export interface Model {
  readonly initial: State;
  run(
    before: State,
    request: Request,
    readOnly?: boolean,
  ): { readonly state: State; readonly results: readonly OperationResult[] };
  /** The state after the request, or "illegal" if the request can't get its answer in the state `before`. */
  step(before: State, request: Request & Pick<HistoryOperation, "readOnly" | "results">): State | "illegal";
  valueAt(state: State, key: string): string | null;
  /** The whole state after these requests, if `step` leaves out what no answer depends on. */
  replay?(requests: readonly Request[]): State;
}

/**
 * The sequential specification is the service itself: an answer is correct if the service gives it in the same state.
 * @param budget pays for each request that the model runs
 */
export function modelOf(service: Service, initial: State = null, budget: Budget | null = null): Model {
  const store = new MerkleStore();
  const ordered = new PrefixStore(store, "s/");
  const reading = new ReadOnlyStore(ordered);

  const run = (before: State, { client, seq = 0, operations }: Request, readOnly = false) => {
    store.restore(before);
    const context = { client: client as ClientId, seq: seq as SeqNum, steps: new StepBudget() };
    const results = (readOnly ? callService : callOrdered)({ service, store }, readOnly ? reading : ordered, context, operations);
    budget?.spend(Math.max(operations.length, COSTS.serviceStep * context.steps.used));
    return { state: store.snapshot(), results };
  };

  return {
    initial,
    run,
    step(before, request) {
      const { readOnly } = request;
      // Releases give different answers when asked for the version of the code, so accept any answer.
      const results = request.operations[0] === CODE_VERSION_OPERATION ? null : request.results;
      // Replicas try to answer a read-only request from their current state.
      // If that fails, it becomes an ordinary request.
      if (readOnly && results !== null && sameResults(run(before, request, true).results, results)) return before;
      const right = run(before, request);
      return results === null || sameResults(right.results, results) ? right.state : "illegal";
    },
    valueAt(state, key) {
      store.restore(state);
      return ordered.get(key) ?? null;
    },
  };
}
