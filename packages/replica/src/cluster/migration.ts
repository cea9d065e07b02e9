import { bft } from "@bft/basics/commands";
import { ClusterError } from "@bft/basics/errors";
import type { Migration } from "@bft/modules/service-builder";

/**
 * Replicas call `migrate` whenever they get new code, and stored logs rely on that. So `bft service upgrade` decides
 * whether the migration is due, and otherwise sends code whose `migrate` does nothing.
 */
const SKIPPING = "(function (load) { return (meter) => ({ ...load(meter), migrate() {} }); })";
/** Release 0.14.0 put this before the line `WHOLE_SCANS`, so `store.scan()` kept its earlier limit in such code. */
const EARLIER_SKIPPING = "((load) => (meter) => ({ ...load(meter), migrate() {} }))";
/** Built code has lines of comments, and then its function. `WHOLE_SCANS` counts only right before this. */
const FUNCTION = "\n(function (";

/** No line moves. */
export function withoutMigration(code: string): string {
  return code.replace(FUNCTION, `\n${SKIPPING}${FUNCTION.slice(1)}`);
}

/** Undoes `withoutMigration`, also that of release 0.14.0. */
export function asBuilt(code: string): string {
  return code.replace(`\n${SKIPPING}`, "\n").replace(`\n${EARLIER_SKIPPING}`, "\n");
}

/**
 * An edited migration can be a new one, or the old one with another name for its helper. Running that a second time
 * would convert the data twice, so only the first migration is due without a question.
 * @param done the earlier migrations in order, or null if the folder doesn't know the code in use
 * @throws ClusterError if only the user can tell
 */
export function isDue(next: Migration, done: readonly Migration[] | null): boolean {
  if (done?.length === 0) return true;
  const latest = done?.at(-1);
  if (latest?.own === next.own && latest.helpers === next.helpers) return false;
  const choice = `add --migrate to run it, or --no-migrate to skip it; see: ${bft`service upgrade --help`}`;
  throw new ClusterError("bad-service", `${whyUnclear(next, done)}; ${choice}`);
}

function whyUnclear(next: Migration, done: readonly Migration[] | null): string {
  if (done === null)
    return "this folder lacks the code that the cluster runs, so bft can't tell whether migrate() has run before";
  if (done.at(-1)?.own === next.own) return "migrate() has run before, but code that it uses has changed";
  // Another migration might have undone this one, as in a rollback.
  if (done.some(({ own }) => own === next.own)) return "migrate() has run before, but another one has run since";
  return "migrate() differs from the one of the earlier code, so bft can't tell whether the data still needs it";
}
