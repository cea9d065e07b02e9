import { chmodSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { clientId, clientPrincipal, replicaId, replicaPrincipal, toHex } from "@bft/core";
import { generateKeyPair, type Member, type PrincipalKey, selectScheme, writeKeyFile } from "@bft/net";
import { ClusterError } from "../errors.js";
import { replaceFile, syncFolder } from "../text.js";
import type { ClusterConfig } from "./config.js";
import type { ClusterPaths } from "./paths.js";

export function writeConfig(paths: ClusterPaths, { start, earlier, ...config }: ClusterConfig): void {
  // Omit unused settings, because earlier releases refuse settings that they don't know.
  const all = start === null ? config : { ...config, start, earlier };
  writeWithCopy(paths, paths.config, `${JSON.stringify(all, null, 2)}\n`);
}

/** After a crash or a power failure, the file and its copy are each either new or unchanged. */
export function writeWithCopy(paths: ClusterPaths, file: string, text: string): void {
  makeFolder(paths.copies);
  for (const path of [file, paths.copyOf(file)]) replaceFile(path, text, true);
}

export function makeFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  try {
    chmodSync(path, 0o700);
  } catch (error) {
    // If the file system ignores permissions, `refuseOpenFolder` explains the problem.
    if (statSync(path).uid !== process.getuid?.()) throw error;
  }
}

/** Call this after `makeFolder`. Windows folders under WSL stay open to other users. */
export function refuseOpenFolder(path: string): void {
  if ((statSync(path).mode & 0o077) === 0) return;
  const why = "its file system ignores permissions, so the cluster's keys would not be secret";
  throw new ClusterError("refused", `${path} cannot hold a cluster: ${why}; under WSL, use a folder inside Linux, such as ~/bft`);
}

export function newKey(principal: Member): PrincipalKey {
  return { ...generateKeyPair(selectScheme("auto")), principal };
}

export function newReplicaKey(id: number): PrincipalKey {
  return newKey(replicaPrincipal(replicaId(id)));
}

export function newClientKeys(from: number, to: number): readonly PrincipalKey[] {
  return Array.from({ length: Math.max(0, to - from) }, (_, index) => newKey(clientPrincipal(clientId(from + index))));
}

export function publicPart({ principal, publicKey }: PrincipalKey): { readonly id: number; readonly publicKey: string } {
  return { id: principal.id, publicKey: toHex(publicKey) };
}

/** Syncs all files at once, which is much faster than one by one. */
export async function writeKeys(paths: ClusterPaths, keys: readonly PrincipalKey[]): Promise<void> {
  makeFolder(paths.keys);
  for (const key of keys) replaceKey(pathOfKey(paths, key.principal), key);
  const syncs = readdirSync(paths.keys).map(async (name) => {
    await using file = await open(join(paths.keys, name));
    await file.sync();
  });
  await Promise.all(syncs);
  syncFolder(paths.keys);
}

export function replaceKey(path: string, key: PrincipalKey): void {
  rmSync(path, { force: true });
  writeKeyFile(path, key);
}

function pathOfKey(paths: ClusterPaths, { role, id }: Member): string {
  if (role === "operator") return paths.operatorKey;
  return role === "replica" ? paths.replicaKey(id) : paths.clientKey(id);
}
