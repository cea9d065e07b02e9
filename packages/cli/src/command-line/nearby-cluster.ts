// People type commands in a subfolder of their project. bft then names the cluster above, but never acts on it unasked.

import path from "node:path";
import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag, orNull, shellWord } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { beginsLike } from "@bft/basics/own-files";
import { areNodesRunning } from "@bft/nodes";
import { ClusterPaths, clusterExists, hasEnded, OPERATOR_FOLDER, processesOf, replicaProcess, replicasIn } from "@bft/replica";

export const USUAL_FOLDER = ".bft";

/** This folder, and each one above it. */
export function foldersFrom(folder: string): readonly string[] {
  const whole = path.resolve(folder);
  return whole === path.dirname(whole) ? [whole] : [whole, ...foldersFrom(path.dirname(whole))];
}

/** The nearest other cluster in or above the current folder. Null if the user has named a folder. */
export function clusterNearby(dir: string): { readonly dir: string; readonly isRunning: boolean } | null {
  if (dir !== USUAL_FOLDER) return null;
  const candidates = foldersFrom(".").flatMap((folder) => [path.join(folder, USUAL_FOLDER), folder]);
  const isCluster = (folder: string) => beginsLike(new ClusterPaths(folder).config, /"clusterId"/) && !hasEnded(folder);
  const found = candidates.find((folder) => folder !== path.resolve(dir) && isCluster(folder));
  if (found === undefined) return null;
  const isRunning = orNull(() => areNodesRunning(found) || replicasIn(found).some((id) => replicaProcess(found, id) !== null));
  return { dir: path.relative(".", found) || ".", isRunning: isRunning === true };
}

/** Replaces the advice to start a cluster, if that would start a second one. */
export function whyNoCluster(dir: string): CliError | null {
  const strays = processesOf(dir);
  if (strays.length > 0) {
    const what = `the files of the cluster in ${dir} are gone, but it still has ${counted(strays.length, "process", "processes")}`;
    return new CliError("no-cluster", `${what}; stop everything with: ${bft`down`}${dirFlag(dir)}`);
  }
  const operator = path.join(dir, OPERATOR_FOLDER);
  if (clusterExists(operator))
    return new CliError(
      "no-cluster",
      `${dir} has the folders of several hosts; use the operator's: --dir ${shellWord(operator)}`,
    );
  const other = clusterNearby(dir);
  if (other === null) return null;
  const what = `there is no cluster in ${dir}, but ${other.isRunning ? "one is running" : "there is a stopped one"} in ${other.dir}`;
  return new CliError("no-cluster", `${what}; to use it, add: --dir ${shellWord(other.dir)}`);
}
