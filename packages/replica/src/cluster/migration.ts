import { bft } from "@bft/basics/commands";
import { ClusterError } from "@bft/basics/errors";
import type { Migration } from "@bft/modules/service-builder";

/**
 * Replicas call `migrate` whenever they get new code, and stored logs rely on that. So `bft service upgrade` decides
 * whether the migration is due, and otherwise sends code whose `migrate` does nothing.
 */
const SKIPPING = "((load) => (meter) => ({ ...load(meter), migrate() {} }))";

/** The first line of built code is a comment, and the second begins its function. No line moves. */
export function withoutMigration(code: string): string {
  return code.replace("\n", `\n${SKIPPING}`);
}

/** Undoes `withoutMigration`. */
export function asBuilt(code: string): string {
  return code.replace(`\n${SKIPPING}`, "\n");
}

/**
 * @param done the earlier migrations in order, or null if the folder doesn't know the code in use
 * @throws ClusterError if only the user can tell
 */
export function isDue(next: Migration, done: readonly Migration[] | null): boolean {
  if (done?.every(({ own }) => own !== next.own)) return true;
  const latest = done?.at(-1);
  if (latest?.own === next.own && latest.helpers === next.helpers) return false;
  // Another migration might have undone this one, as in a rollback.
  const since = latest?.own === next.own ? "code that it uses has changed" : "another one has run since";
  const why =
    done === null
      ? "this folder lacks the code that the cluster runs, so bft can't tell whether migrate() has run before"
      : `migrate() has run before, but ${since}`;
  const choice = `add --migrate to run it, or --no-migrate to skip it; see: ${bft`service upgrade --help`}`;
  throw new ClusterError("bad-service", `${why}; ${choice}`);
}
