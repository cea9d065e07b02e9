import { basename, relative, sep } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { range } from "@bft/core";
import { contentOf, type FolderContent, removeOwn, shownPath, takenIn } from "./own-files.ts";
import { ClusterPaths } from "./paths.ts";

/**
 * A crash can interrupt the deletion of a cluster, so the order matters. The copy of `cluster.json` goes first, and
 * `cluster.json` before the data, or the rest would look like a damaged cluster. The files by which own-names.ts
 * recognises the rest go last, so that the next `createCluster` can finish the deletion.
 */
const ORDER = ["copies", "converted", "cluster.json", "others", "keys", ".gitignore"];
const MARKS = ["record.json", "process.json", ".gitignore"];

/** Deletes the files that the cluster created, and no others. Its replicas must be down. */
export function removeCluster(dir: string): void {
  const { start } = new ClusterPaths(dir);
  const stageOf = ({ path, kind }: FolderContent["own"][number]) => {
    const [top = ""] = relative(dir, path).split(sep);
    const isMark = MARKS.includes(basename(path)) || (top === "earlier" && basename(path) === "cluster.json");
    const isLate = kind === "folder" || kind === "cluster" || isMark;
    return 2 * ORDER.indexOf(ORDER.includes(top) ? top : "others") + Number(isLate);
  };
  // The caller holds the lock `start`.
  const own = contentOf(dir).own.filter(({ path }) => !path.startsWith(start));
  removeOwn(own.toSorted((a, b) => stageOf(a) - stageOf(b)));
}

/**
 * Deletes the cluster in `dir`, or what an interrupted command has left of one.
 * Refuses, and changes nothing, if a file of the user would be in the way of the new cluster.
 * @param needed the files that the new cluster writes, apart from those that every cluster has
 */
export function makeRoomForCluster(dir: string, replicas: number, needed: readonly string[]): void {
  const paths = new ClusterPaths(dir);
  const { own, foreign } = contentOf(dir);
  const isReplacing = own.some(({ path }) => [paths.config, paths.copyOf(paths.config), paths.operatorKey].includes(path));
  const folders = [paths.keys, paths.copies, paths.clients, paths.history, paths.evidence, paths.instances, paths.allEarlier];
  const findings = [paths.verdicts, paths.liars, paths.spared];
  const files = [paths.config, paths.copyOf(paths.config), ...findings, paths.serviceInUse, paths.proofOfEnd, ...needed];
  const ofReplicas = range(replicas).map(paths.replica);
  for (const { path, isTaken } of foreign) {
    const holdsIt = (folder: string) => path.startsWith(folder + sep);
    const isNeeded = [...folders, ...files, ...ofReplicas].includes(path) || (isTaken && ofReplicas.some(holdsIt));
    if (isNeeded) throw takenIn(dir, path);
    // A new cluster doesn't move into the user's folders. It only shares those that its predecessor has shared.
    const shared = isReplacing ? undefined : folders.find(holdsIt);
    if (shared === undefined) continue;
    const why = `${shownPath(dir, path)} is in the way: bft needs the folder ${shownPath(dir, shared)} for its own files`;
    throw new ClusterError("file-exists", `${why}; move it, or use another folder with --dir`);
  }
  removeCluster(dir);
}

/** The user's files that `removeCluster` would keep, in folders of bft or under its names. */
export function foreignFilesIn(dir: string): readonly string[] {
  const isInside = (path: string) => relative(dir, path).includes(sep);
  return contentOf(dir).foreign.flatMap(({ path, isTaken }) => (isTaken || isInside(path) ? path : []));
}
