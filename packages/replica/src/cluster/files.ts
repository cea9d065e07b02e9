import { chmodSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname, join } from "node:path";
import { clientId, clientPrincipal, toHex } from "@bft/core";
import { generateKeyPair, type Member, type PrincipalKey, selectScheme, writeKeyFile } from "@bft/net";
import { syncFolder } from "../disk/durable-log.js";
import { ClusterError } from "../errors.js";
import { replaceFile } from "../text.js";
import type { ClusterConfig } from "./config.js";
import type { ClusterPaths } from "./paths.js";

export function writeConfig(paths: ClusterPaths, { start, earlier, ...config }: ClusterConfig): void {
  // Omit `start` and `earlier` if they are unused, because earlier releases refuse settings that they don't know.
  const all = start === null ? config : { ...config, start, earlier };
  writeWithCopy(paths, paths.config, `${JSON.stringify(all, null, 2)}\n`);
}

/** Writes a file and its backup copy. After a crash or a power failure, each of them is either new or unchanged. */
export function writeWithCopy(paths: ClusterPaths, file: string, text: string): void {
  const copy = paths.copyOf(file);
  makeFolder(dirname(copy));
  // `replaceFile` is safe even if several replicas write the configuration of the next cluster at the same time.
  for (const path of [file, copy]) replaceFile(path, text, true);
}

export function makeFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  try {
    chmodSync(path, 0o700);
  } catch (error) {
    // If we own the folder, ignore the error. `refuseOpenFolder` then explains that the file system ignores permissions.
    if (statSync(path).uid !== process.getuid?.()) throw error;
  }
}

/** Call this after `makeFolder`. Throws if other users still have access, as with Windows folders under WSL, which also can't hold sockets. */
export function refuseOpenFolder(path: string): void {
  if ((statSync(path).mode & 0o077) === 0) return;
  const why = "its file system ignores permissions, so the cluster's keys would not be secret";
  throw new ClusterError("refused", `${path} cannot hold a cluster: ${why}; under WSL, use a folder inside Linux, such as ~/bft`);
}

export function newKey(principal: Member): PrincipalKey {
  return { ...generateKeyPair(selectScheme("auto")), principal };
}

export function newClientKeys(from: number, to: number): readonly PrincipalKey[] {
  return Array.from({ length: Math.max(0, to - from) }, (_, index) => newKey(clientPrincipal(clientId(from + index))));
}

/** Returns what `cluster.json` says about the owner of the key. */
export function publicPart({ principal, publicKey }: PrincipalKey): { readonly id: number; readonly publicKey: string } {
  return { id: principal.id, publicKey: toHex(publicKey) };
}

/** Makes the keys durable, because a cluster is lost without them. Syncs all files at once, which is much faster than one by one. */
export async function writeKeys(paths: ClusterPaths, keys: readonly PrincipalKey[]): Promise<void> {
  makeFolder(paths.keys);
  for (const key of keys) {
    const path = pathOfKey(paths, key.principal);
    rmSync(path, { force: true });
    writeKeyFile(path, key);
  }
  const syncs = readdirSync(paths.keys).map(async (name) => {
    await using file = await open(join(paths.keys, name));
    await file.sync();
  });
  await Promise.all(syncs);
  syncFolder(paths.keys);
}

function pathOfKey(paths: ClusterPaths, { role, id }: Member): string {
  if (role === "operator") return paths.operatorKey;
  return role === "replica" ? paths.replicaKey(id) : paths.clientKey(id);
}
