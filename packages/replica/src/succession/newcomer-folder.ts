import { copyFileSync, existsSync, writeFileSync } from "node:fs";
import { NO_OPERATION, toHex } from "@bft/core";
import { type PrincipalKey, readKeyFile, writeKeyFile } from "@bft/net";
import { followExecuted } from "../client/executed.js";
import { clientFile, clientsElsewhere } from "../client/home.js";
import type { ClusterConfig } from "../cluster/config.js";
import { writeConfig, writeWithCopy } from "../cluster/directory.js";
import { newReplicaKey } from "../cluster/keys.js";
import { ClusterPaths } from "../cluster/paths.js";
import { makeFolder, textIfThere } from "../text.js";
import { copyState } from "./backup.js";

const FOLLOW_TIMEOUT_MS = 10_000;

/** Returns the key of the new replica `id` in `folder`, unless the replica's client has been revoked. */
export function newcomerIn(dir: string, folder: string, id: number): PrincipalKey | null {
  const path = new ClusterPaths(folder).nextReplicaKey(id);
  const key = existsSync(path) ? readKeyFile(path) : null;
  return key !== null && clientFor(dir, key) !== undefined ? key : null;
}

/** The name includes the key, because an abandoned new replica with the same id might still run. */
function clientOf({ principal, publicKey }: PrincipalKey): string {
  return `new replica ${principal.id} (${toHex(publicKey).slice(0, 8)})`;
}

function clientFor(dir: string, key: PrincipalKey): number | undefined {
  const clients = clientsElsewhere(dir);
  // With earlier releases, the name had no key.
  return clients.get(clientOf(key)) ?? clients.get(`new replica ${key.principal.id}`);
}

/**
 * Returns the clients that the next change revokes and frees: those of new replicas, and those marked as `ended`. The replicas
 * in `waiting` join with a later change, so they keep their clients.
 */
export function clientsToEnd(dir: string, waiting: readonly PrincipalKey[]): readonly number[] {
  const needed = waiting.map((key) => clientFor(dir, key));
  const given = [...clientsElsewhere(dir)].filter(([name]) => /^(ended|new replica) \d+( \([0-9a-f]{8}\))?$/.test(name));
  return given.map(([, id]) => id).filter((id) => !needed.includes(id));
}

/** Writes the folder for the host of a new replica. */
export async function createNewcomerFolder(
  dir: string,
  config: ClusterConfig,
  folder: string,
  id: number,
): Promise<PrincipalKey> {
  const key = newReplicaKey(id);
  const from = new ClusterPaths(dir);
  const to = new ClusterPaths(folder);
  for (const path of [to.dir, to.keys, to.replica(id)]) makeFolder(path);
  for (const file of ["service", "protocol"] as const) {
    const text = textIfThere(from[file]);
    if (text !== null) writeWithCopy(to, to[file], text);
  }
  await copyState(dir, to.copiedState(id));
  if (existsSync(from.serviceInUse)) copyFileSync(from.serviceInUse, to.serviceInUse);
  writeFileSync(to.newcomersClient(id), (await clientFile(dir, clientOf(key))).text, { mode: 0o600 });
  writeConfig(to, config);
  // The key comes last, because a folder with a key counts as complete.
  writeKeyFile(to.nextReplicaKey(id), key);
  return key;
}

/** Resolves when each of these new replicas has submitted its no-op (newcomer.ts). */
export async function newcomersReady(dir: string, keys: readonly PrincipalKey[], onReady: (id: number) => void) {
  const waiting = new Map(keys.map((key) => [clientFor(dir, key), key.principal.id]));
  for await (const { requests } of await followExecuted(dir, new AbortController().signal, FOLLOW_TIMEOUT_MS)) {
    for (const { client, operations } of requests) {
      const id = operations[0] === NO_OPERATION ? waiting.get(client) : undefined;
      if (id === undefined) continue;
      waiting.delete(client);
      onReady(id);
    }
    if (waiting.size === 0) return;
  }
}
