import type { OperationResult } from "@bft/core";
import type { Answered, HistoryOperation } from "./history.ts";
import type { Model, State } from "./model.ts";

export interface RunOfMoves {
  readonly moves: readonly number[];
  readonly state: State;
}

/** Identical pending requests, of which `count` can take effect now. */
interface PendingKind {
  readonly move: number;
  readonly request: HistoryOperation;
  readonly count: number;
}

/**
 * Yields sequences of pending requests after which `wanted` gets its answer.
 * Each request must bring the result closer to that answer, so the search misses some sequences.
 */
export function* runsTo(wanted: Answered, before: State, kinds: readonly PendingKind[], model: Model): Generator<RunOfMoves> {
  const { run } = model;
  const missingIn = (state: State) => distance(run(state, wanted, wanted.readOnly).results, wanted.results);
  // Try first the requests that bring the result closest to the answer.
  // If the answer is a sum, small requests can then add the rest.
  const ranked = kinds
    .map((kind) => ({ kind, missing: missingIn(run(before, kind.request).state) }))
    .sort((a, b) => a.missing - b.missing)
    .map(({ kind }) => kind);
  const path = [{ state: before, missing: missingIn(before), next: 0, used: 0 }];
  const moves: number[] = [];
  for (let at = path.at(-1); at !== undefined; at = path.at(-1)) {
    const { next, used } = at;
    const kind = ranked[next];
    if (kind === undefined) {
      path.pop();
      moves.pop();
      continue;
    }
    Object.assign(at, { next: next + 1, used: 0 });
    const { state } = run(at.state, kind.request);
    const missing = missingIn(state);
    if (missing === 0) yield { moves: [...moves, kind.move], state };
    else if (missing < at.missing) {
      const isLeft = used + 1 < kind.count;
      path.push({ state, missing, next: isLeft ? next : next + 1, used: isLeft ? used + 1 : 0 });
      moves.push(kind.move);
    }
  }
}

function distance(results: readonly OperationResult[], wanted: readonly OperationResult[]): number {
  return wanted.reduce((sum, each, i) => sum + between(results[i], each), 0);
}

function between(result: OperationResult | undefined, { ok, value: wanted }: OperationResult): number {
  if (result?.ok !== ok) return 1;
  const { value } = result;
  if (value === wanted) return 0;
  const difference = Math.abs(Number(value ?? "-") - Number(wanted ?? "-"));
  if (difference > 0) return difference;
  const [parts, wantedParts] = [partsOf(value), partsOf(wanted)];
  if (wanted?.startsWith("[")) return 1 + wantedParts.filter((part, i) => part !== parts[i]).length;
  const [has, wants] = [new Set(parts), new Set(wantedParts)];
  return 1 + parts.filter((part) => !wants.has(part)).length + wantedParts.filter((part) => !has.has(part)).length;
}

/** The lines of an answer to `scan`, or the items of a JSON array, as in an answer to `multi`. */
function partsOf(text: string | null): readonly string[] {
  return text === null || text === "" ? [] : text.split(text.startsWith("[") ? "," : "\n");
}
