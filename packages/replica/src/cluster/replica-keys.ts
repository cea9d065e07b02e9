import { existsSync, renameSync, rmSync } from "node:fs";
import { clientId, clientPrincipal, toHex } from "@bft/core";
import { KeyFileError, type PrincipalKey, readKeyFile, writeKeyFile } from "@bft/net";
import { syncFolder } from "../disk/durable-log.js";
import { systemCode } from "../errors.js";
import type { ClusterConfig } from "./config.js";
import { newKey } from "./files.js";
import type { ClusterPaths } from "./paths.js";

/**
 * Returns the keys for replica `id` in this folder: the member's key, and the key of the replica that replaces it with the next change.
 * `cluster.json` decides which key is in use, not the name of the file.
 */
export function keysIn(paths: ClusterPaths, id: number): readonly KeyInFile[] {
  return keysAt([paths.replicaKey(id), paths.nextReplicaKey(id)]);
}

type KeyInFile = PrincipalKey & { readonly path: string };

function keysAt(files: readonly string[]): readonly KeyInFile[] {
  return files.flatMap((path) => {
    try {
      return existsSync(path) ? [{ ...readKeyFile(path), path }] : [];
    } catch (error) {
      // Skip an unreadable file. A caller that needs the key reads the file again, and reports the error.
      if (error instanceof KeyFileError) return [];
      throw error;
    }
  });
}

/** Returns the file with the key that the replica has in this cluster. The file can be missing. */
export function keyFileOf(paths: ClusterPaths, { replicas }: Pick<ClusterConfig, "replicas">, id: number): string {
  const listed = replicas[id]?.publicKey;
  return keysIn(paths, id).find(({ publicKey }) => toHex(publicKey) === listed)?.path ?? paths.replicaKey(id);
}

/** Returns the key that the client has in this cluster, or undefined if the folder doesn't contain it. */
export function clientKeyIn(paths: ClusterPaths, { id, publicKey }: ClusterConfig["clients"][number]): KeyInFile | undefined {
  // Look at the next key first, because another process might be renaming the next key's file to the usual name.
  return keysAt([paths.nextClientKey(id), paths.clientKey(id)]).find((key) => toHex(key.publicKey) === publicKey);
}

/** Returns the key that replaces a revoked client's key. Reuses the key of an interrupted order, because that order can still take effect. */
export function nextClientKeyIn(paths: ClusterPaths, id: number): PrincipalKey {
  const file = paths.nextClientKey(id);
  const [kept] = keysAt([file]);
  if (kept !== undefined) return kept;
  rmSync(file, { force: true });
  const key = newKey(clientPrincipal(clientId(id)));
  writeKeyFile(file, key);
  syncFolder(paths.keys);
  return key;
}

/** Renames each `next-…` key file whose key is now in use. If a crash prevents that, the next call renames the rest. */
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
    // Only the process that renames the key frees the identity. A second process could free it after another program has got it.
    if (renameIfThere(paths.nextClientKey(id), paths.clientKey(id))) rmSync(paths.clientGiven(id), { force: true });
  }
}

/** Deletes the key of a replica that has left, so that nobody can use the key. */
export function removeKey(paths: ClusterPaths, id: number, publicKey: string | undefined): void {
  for (const key of keysIn(paths, id)) if (toHex(key.publicKey) === publicKey) rmSync(key.path, { force: true });
}

/** Returns true if this process has renamed the file or folder, and false if another process of the cluster was faster. */
export function renameIfThere(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch (error) {
    if (!["ENOENT", "ENOTEMPTY", "EEXIST"].includes(systemCode(error) ?? "")) throw error;
    return false;
  }
}
