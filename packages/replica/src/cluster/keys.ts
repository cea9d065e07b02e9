import { existsSync, renameSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { ignoring } from "@bft/basics/errors";
import { makeFolder, syncFolder } from "@bft/basics/files";
import { clientId, clientPrincipal, range, replicaId, replicaPrincipal, toHex, truthy } from "@bft/core";
import { generateKeyPair, KeyFileError, type Member, type PrincipalKey, readKeyFile, selectScheme, writeKeyFile } from "@bft/net";
import type { ClusterConfig } from "./config.ts";
import { keepKeysOutOfGit } from "./git-ignore.ts";
import { refuseTaken } from "./own-files.ts";
import type { ClusterPaths } from "./paths.ts";

export function newKey(principal: Member): PrincipalKey {
  return { ...generateKeyPair(selectScheme("auto")), principal };
}

export function newReplicaKey(id: number): PrincipalKey {
  return newKey(replicaPrincipal(replicaId(id)));
}

function newClientKey(id: number): PrincipalKey {
  return newKey(clientPrincipal(clientId(id)));
}

export function newClientKeys(from: number, to: number): readonly PrincipalKey[] {
  return range(Math.max(0, to - from), from).map(newClientKey);
}

export function publicPart({ principal, publicKey }: PrincipalKey): { readonly id: number; readonly publicKey: string } {
  return { id: principal.id, publicKey: toHex(publicKey) };
}

/** Syncs all files at once, which is much faster than one by one. */
export async function writeKeys(paths: ClusterPaths, keys: readonly PrincipalKey[]): Promise<void> {
  makeFolder(paths.keys);
  keepKeysOutOfGit(paths.dir);
  for (const key of keys) replaceKey(pathOfKey(paths, key.principal), key);
  const syncs = keyFilesOf(paths, keys).map(async (path) => {
    await using file = await open(path);
    await file.sync();
  });
  await Promise.all(syncs);
  syncFolder(paths.keys);
}

export function keyFilesOf(paths: ClusterPaths, keys: readonly PrincipalKey[]): readonly string[] {
  return keys.map(({ principal }) => pathOfKey(paths, principal));
}

export function replaceKey(path: string, key: PrincipalKey): void {
  rmSync(path, { force: true });
  writeKeyFile(path, key);
}

function pathOfKey(paths: ClusterPaths, { role, id }: Member): string {
  if (role === "operator") return paths.operatorKey;
  return role === "replica" ? paths.replicaKey(id) : paths.clientKey(id);
}

type KeyInFile = PrincipalKey & { readonly path: string };

/** Returns up to two keys: the member's key, and the key of the replica that will replace that member. */
export function keysIn(paths: ClusterPaths, id: number): readonly KeyInFile[] {
  return truthy([paths.replicaKey(id), paths.nextReplicaKey(id)].map(keyAt));
}

/**
 * Treats a damaged file like a missing one. A caller that needs the key reads the file again, and reports the error.
 */
export function keyAt(path: string): KeyInFile | undefined {
  try {
    return existsSync(path) ? { ...readKeyFile(path), path } : undefined;
  } catch (error) {
    if (error instanceof KeyFileError) return undefined;
    throw error;
  }
}

export function replicaKeyIn(paths: ClusterPaths, { replicas }: Pick<ClusterConfig, "replicas">, id: number) {
  return keysIn(paths, id).find(({ publicKey }) => toHex(publicKey) === replicas[id]?.publicKey);
}

export function keyFileOf(paths: ClusterPaths, config: Pick<ClusterConfig, "replicas">, id: number): string {
  return replicaKeyIn(paths, config, id)?.path ?? paths.replicaKey(id);
}

export function clientKeyIn(paths: ClusterPaths, { id, publicKey }: ClusterConfig["clients"][number]): KeyInFile | undefined {
  // Read `nextClientKey` first.
  // Another process might rename it to `clientKey`, and in the opposite order we could miss the key.
  const keys = truthy([paths.nextClientKey(id), paths.clientKey(id)].map(keyAt));
  return keys.find((key) => toHex(key.publicKey) === publicKey);
}

/**
 * Reuses a key that an interrupted change of the members has left, because that change can still take effect.
 */
export function nextClientKeyIn(paths: ClusterPaths, id: number): PrincipalKey {
  const file = paths.nextClientKey(id);
  const kept = keyAt(file);
  if (kept !== undefined) return kept;
  refuseTaken(paths.dir, [file]);
  const key = newClientKey(id);
  replaceKey(file, key);
  syncFolder(paths.keys);
  return key;
}

/** Renames each `next-…` file whose key is now in use. After a crash, the next call renames the rest. */
export function renameKeys(paths: ClusterPaths, config: Pick<ClusterConfig, "replicas" | "clients">): void {
  for (const { id } of config.replicas) {
    const file = keyFileOf(paths, config, id);
    if (file !== paths.nextReplicaKey(id)) continue;
    renameIfThere(file, paths.replicaKey(id));
    syncFolder(paths.keys);
  }
  for (const client of config.clients) {
    const file = paths.nextClientKey(client.id);
    if (!existsSync(file) || clientKeyIn(paths, client)?.path !== file) continue;
    // Only the process that renames the key may free the identity.
    // If a slower process did so too, it might take the identity away from a program that has got it meanwhile.
    if (renameIfThere(file, paths.clientKey(client.id))) rmSync(paths.clientGiven(client.id), { force: true });
  }
}

export function removeKey(paths: ClusterPaths, id: number, publicKey: string | undefined): void {
  for (const key of keysIn(paths, id)) if (toHex(key.publicKey) === publicKey) rmSync(key.path, { force: true });
}

/** Returns false if another process has already renamed `from`, or has created the folder `to`. */
export function renameIfThere(from: string, to: string): boolean {
  return ignoring(["ENOENT", "ENOTEMPTY", "EEXIST"], () => renameSync(from, to)) !== null;
}
