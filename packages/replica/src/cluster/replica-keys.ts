import { existsSync, renameSync, rmSync } from "node:fs";
import { clientId, clientPrincipal, toHex } from "@bft/core";
import { KeyFileError, type PrincipalKey, readKeyFile } from "@bft/net";
import { ignoring } from "../errors.js";
import { syncFolder } from "../text.js";
import type { ClusterConfig } from "./config.js";
import { newKey, replaceKey } from "./files.js";
import type { ClusterPaths } from "./paths.js";

/** A folder can have two keys for an id: that of the member, and that of its replacement. `cluster.json` says which is in use. */
export function keysIn(paths: ClusterPaths, id: number): readonly KeyInFile[] {
  return keysAt([paths.replicaKey(id), paths.nextReplicaKey(id)]);
}

/** The key of the replica that gets this id with the next change of the members. */
export function nextKeyIn(paths: ClusterPaths, id: number): KeyInFile | undefined {
  return keysAt([paths.nextReplicaKey(id)])[0];
}

type KeyInFile = PrincipalKey & { readonly path: string };

function keysAt(files: readonly string[]): readonly KeyInFile[] {
  return files.flatMap((path) => {
    try {
      return existsSync(path) ? [{ ...readKeyFile(path), path }] : [];
    } catch (error) {
      // Skip the file. A caller that needs the key reads the file again, and reports the error.
      if (error instanceof KeyFileError) return [];
      throw error;
    }
  });
}

/** The key that the cluster lists for replica `id`, if the folder has that key. */
export function replicaKeyIn(paths: ClusterPaths, { replicas }: Pick<ClusterConfig, "replicas">, id: number) {
  return keysIn(paths, id).find(({ publicKey }) => toHex(publicKey) === replicas[id]?.publicKey);
}

/** The file can be missing. */
export function keyFileOf(paths: ClusterPaths, config: Pick<ClusterConfig, "replicas">, id: number): string {
  return replicaKeyIn(paths, config, id)?.path ?? paths.replicaKey(id);
}

export function clientKeyIn(paths: ClusterPaths, { id, publicKey }: ClusterConfig["clients"][number]): KeyInFile | undefined {
  // Look at the next key first, because another process might be renaming its file.
  return keysAt([paths.nextClientKey(id), paths.clientKey(id)]).find((key) => toHex(key.publicKey) === publicKey);
}

/** Returns a new key for a revoked client. Reuses the key of an interrupted change, which can still take effect. */
export function nextClientKeyIn(paths: ClusterPaths, id: number): PrincipalKey {
  const file = paths.nextClientKey(id);
  const [kept] = keysAt([file]);
  if (kept !== undefined) return kept;
  const key = newKey(clientPrincipal(clientId(id)));
  replaceKey(file, key);
  syncFolder(paths.keys);
  return key;
}

/** Renames each `next-…` file whose key is now in use. After a crash, the next call renames the rest. */
export function renameKeys(paths: ClusterPaths, { replicas, clients }: Pick<ClusterConfig, "replicas" | "clients">): void {
  for (const { id } of replicas) {
    const file = keyFileOf(paths, { replicas }, id);
    if (file !== paths.nextReplicaKey(id)) continue;
    renameIfThere(file, paths.replicaKey(id));
    syncFolder(paths.keys);
  }
  for (const client of clients) {
    const { id } = client;
    if (!existsSync(paths.nextClientKey(id)) || clientKeyIn(paths, client)?.path !== paths.nextClientKey(id)) continue;
    // Only the process that renames the key frees the identity. Otherwise, the identity could be freed after its reuse.
    if (renameIfThere(paths.nextClientKey(id), paths.clientKey(id))) rmSync(paths.clientGiven(id), { force: true });
  }
}

export function removeKey(paths: ClusterPaths, id: number, publicKey: string | undefined): void {
  for (const key of keysIn(paths, id)) if (toHex(key.publicKey) === publicKey) rmSync(key.path, { force: true });
}

/** Returns false if another process was faster. */
export function renameIfThere(from: string, to: string): boolean {
  return ignoring(["ENOENT", "ENOTEMPTY", "EEXIST"], () => renameSync(from, to)) !== null;
}
