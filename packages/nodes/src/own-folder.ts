import { lstatSync, readdirSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { ClusterError, ignoring, orNull } from "@bft/basics/errors";
import { linkAt, textIfThere } from "@bft/basics/files";

// A wipe or a twin must change nothing outside the folder of its node. These functions only look, and refuse.

export const isWithin = (path: string, folder: string) => join(path, "/").startsWith(join(folder, "/"));
const realOf = (path: string) => orNull(() => realpathSync.native(path));

function refusal(path: string, kind: string): ClusterError {
  const why = `${path} is a ${kind}, so files outside the replica's folder could be changed or missed`;
  return new ClusterError("refused", `${why}; replace it with a copy of its content`);
}

/** Throws if a link leads from the cluster's folder to `folder`, or if something is mounted below `folder`. */
export function requireOwnFolder(cluster: string, folder: string): void {
  for (let path = resolve(folder); !isWithin(resolve(cluster), path); path = dirname(path))
    if (linkAt(path) !== null) throw refusal(path, "link");
  const real = realOf(folder);
  const mounts = mountPointsIn(textIfThere("/proc/self/mountinfo") ?? "");
  const mount = mounts.find((path) => real !== null && path !== real && isWithin(path, real));
  if (mount !== undefined) throw refusal(mount, "mount point");
}

/** Linux writes a space as `\040`. */
export function mountPointsIn(mountinfo: string): readonly string[] {
  const fields = mountinfo.split("\n").flatMap((line) => line.split(" ")[4] ?? []);
  return fields.map((field) => field.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8))));
}

/**
 * A link that the wipe simply deletes is harmless.
 * @param editsKept true if the node's file can write to the kept files afterwards
 */
export function requireWipeable(folder: string, keeps: readonly string[], editsKept: boolean): void {
  const root = realOf(folder) ?? folder;
  const kept = keeps.map((path) => resolve(root, relative(folder, resolve(folder, path))));
  const isKept = (path: string) => kept.some((each) => isWithin(path, each));
  for (const path of filesBelow(root)) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (editsKept && isKept(path) && (stats?.nlink ?? 1) > 1) throw refusal(path, "hard link");
    if (!stats?.isSymbolicLink()) continue;
    const target = realOf(path) ?? "/";
    const isTargetAtRisk = isWithin(target, root) ? !isKept(target) : editsKept;
    const hidesData = kept.some((each) => isWithin(each, path));
    if (isKept(path) ? isTargetAtRisk : hidesData) throw refusal(path, "link");
  }
}

/** In a copy of the folder, each link must lead to a place in that copy. */
export function requireCopyable(folder: string): void {
  const root = realOf(folder) ?? folder;
  for (const path of filesBelow(root)) {
    const text = linkAt(path);
    if (text === null) continue;
    const [firstStep] = join(relative(root, dirname(path)), text).split("/");
    if (isAbsolute(text) || firstStep === ".." || !isWithin(realOf(path) ?? root, root)) throw refusal(path, "link");
  }
}

/** Whether `path` is a link to something that exists outside of `root`, which is a real path. */
export function leadsOutOf(root: string, path: string): boolean {
  return linkAt(path) !== null && !isWithin(realOf(path) ?? root, root);
}

/** Everything but folders. It follows no link, and the node may delete files meanwhile. */
export function filesBelow(folder: string): readonly string[] {
  const entries = ignoring(["ENOENT"], () => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => (entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name)));
}

/** The same for a folder that no program changes. `unlistable` has, for example, folders whose name is no UTF-8. */
export function listingOf(folder: string): Readonly<{ files: readonly string[]; unlistable: readonly string[] }> {
  const entries = orNull(() => readdirSync(folder, { withFileTypes: true }));
  if (entries === null) return { files: [], unlistable: [folder] };
  const parts = entries.map((entry) =>
    entry.isDirectory() ? listingOf(join(folder, entry.name)) : { files: [join(folder, entry.name)], unlistable: [] },
  );
  return { files: parts.flatMap(({ files }) => files), unlistable: parts.flatMap(({ unlistable }) => unlistable) };
}
