import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { bft } from "@bft/basics/commands";
import { ClusterError, orNull } from "@bft/basics/errors";
import * as v from "valibot";
import { ENGINE } from "../processes/process-file.ts";

// A restart executes the log again. With another version of Node.js, the user's service can give other results then.

const NOTE = v.object({
  engine: v.string(),
  node: v.string(),
  /** The digest of the state at a clean stop. Null while the replica runs, and so after a crash. */
  state: v.nullable(v.string()),
});

/** Remembers that this Node.js has executed the log. A full disk must not prevent a start or a stop. */
export function noteEngine(file: string, state: string | null): void {
  orNull(() => {
    const note = { engine: ENGINE, node: process.version, state } satisfies v.InferOutput<typeof NOTE>;
    writeFileSync(`${file}.next`, JSON.stringify(note), { mode: 0o600 });
    renameSync(`${file}.next`, file);
  });
}

/**
 * Call this after a replay that has executed something.
 * @throws ClusterError if another Node.js has executed the log before, unless it has reached the same state
 */
export function refuseChangedResults(file: string, state: () => string): void {
  const noted = orNull(() => v.parse(NOTE, JSON.parse(readFileSync(file, "utf8"))));
  if (noted === null || noted.engine === ENGINE || noted.state === state()) return;
  const [what, remedy] =
    noted.state === null
      ? ["might give other results, which can't be compared after a crash", `stop it with ${bft`down`}`]
      : ["gives other results", `run ${bft`backup saved`}, and restore that backup with this Node.js`];
  throw new ClusterError(
    "refused",
    `your service ran with Node.js ${noted.node}, and with ${process.version} its log ${what}; start the cluster with ${noted.node}, and ${remedy}; or, to accept the new results, delete ${file}`,
  );
}
