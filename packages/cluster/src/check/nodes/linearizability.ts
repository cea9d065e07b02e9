import { invariant, SERVICES } from "@bft/core";
import { checkHistory, type History } from "@bft/observe";
import { judged, lookedAt, NAME } from "../history.ts";
import { searchLimits } from "../limits.ts";
import { type CheckLine, line } from "../report.ts";

/** Whether a store and the service `kv` give this operation the same meaning. The check writes to the key `bft`. */
export function isPlainAccess(operation: string): boolean {
  return /^(set (?!bft )[\w./:-]{1,100} [\w./:-]{1,100}|get (?!bft$)[\w./:-]{1,100})$/.test(operation);
}

/** Judges the requests of a scenario to a new store. Null if any of them is no plain `set` or `get`. */
export function linearizability(history: History): CheckLine | null {
  if (!history.every(({ operations }) => operations.every(isPlainAccess))) return null;
  const service = SERVICES.get("kv");
  invariant(service !== undefined, "the service kv is built in");
  return judged(line(NAME, lookedAt(history)), checkHistory(history, { service, ...searchLimits() }));
}
