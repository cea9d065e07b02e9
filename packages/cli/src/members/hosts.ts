import { existsSync, renameSync } from "node:fs";
import path from "node:path";
import { CliError, misuse } from "@bft/basics/cli-error";
import { headOf, isPresent, takenError } from "@bft/basics/own-files";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { range, toHex } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { PrincipalKey } from "@bft/net";
import {
  addressText,
  type ClusterConfig,
  ClusterPaths,
  contentOf,
  createNewcomerFolder,
  hasBeenMember,
  isLoopback,
  keysIn,
  type MemberChange,
  newcomerIn,
  newcomersReady,
  type ReplicaDriver,
  replicaKeyFiles,
  replicaProcess,
} from "@bft/replica";
import type { Address } from "../command-line/address.ts";
import { toolsIn, writeUnit } from "../init/deployment.ts";
import { startCommands } from "../init/hosts.ts";
import { span } from "../terminal/line.ts";
import type { Notes } from "./present.ts";

export interface NewHost extends ReplicaDriver {
  readonly id: number;
  readonly key: PrincipalKey;
}

/**
 * Writes a folder for each new replica, which somebody must copy to its host.
 * Resolves when all new replicas have a copy of the data.
 * Reuses the folders of an interrupted command.
 */
export async function readyHosts(
  cluster: Cluster,
  change: MemberChange,
  named: readonly ReplicaDriver[],
  output: Notes,
): Promise<readonly NewHost[]> {
  const { dir, config } = cluster;
  const first = config.replicas.length;
  const ids = change.kind === "replace" ? change.replicas : range(Math.max(0, sizeAfter(config, change) - first), first);
  // A large change takes several steps.
  // If an earlier command was interrupted between two steps, some named hosts are already members.
  const isTaken = (host: ReplicaDriver) => config.replicas.some((replica) => isAt(host, replica));
  const hosts = named.length > ids.length ? named.filter((host) => !isTaken(host)) : named;
  if (hosts.length !== ids.length) {
    const needed = ids.length === 1 ? "a new host" : `${ids.length} new hosts`;
    const flag = change.kind === "replace" ? "--host" : "--hosts";
    throw misuse(`name ${needed} with ${flag}${named.length > 0 ? `, not ${named.length}` : ""}`);
  }
  for (const host of hosts) refuseForeign(folderFor(cluster, change, host));
  const ready: NewHost[] = [];
  for (const [i, host] of hosts.entries()) {
    const id = ids[i] ?? 0;
    const { folder, key, renamed } = placeFor(cluster, change, host, id);
    if (renamed !== null) noteRenamed(host.host, folder, renamed, output);
    ready.push({ ...host, folder, id, key: key ?? (await createNewcomerFolder(dir, config, folder, id)) });
    const file = addUnit(config, { ...host, folder, id });
    if (file !== null) output.note(`${file} is for systemd; its first lines say how to use it`);
  }
  if (ready.length > 0) await waitFor(dir, ready, output);
  return ready;
}

export function sizeAfter({ protocol, replicas }: ClusterConfig, change: MemberChange): number {
  return change.kind === "resize" ? (change.count ?? protocolNamed(protocol).replicasFor(change.faults)) : replicas.length;
}

function isAt({ host, port }: ReplicaDriver, replica: Address): boolean {
  return replica.host === host && replica.port === port;
}

export function isDone({ dir, config }: Cluster, change: MemberChange, hosts: readonly ReplicaDriver[]): boolean {
  if (change.kind === "resize") return config.faults === change.faults && config.replicas.length === sizeAfter(config, change);
  const [id = 0] = change.replicas;
  const [host] = hosts;
  const member = config.replicas[id];
  if (host === undefined || member === undefined || !isAt(host, member)) return false;
  // The command's last step renames the file of the new key.
  // If the member's key is still in `next`, the command did not get that far.
  const paths = new ClusterPaths(folderFor({ dir, config }, change, host));
  const next = paths.nextReplicaKey(id);
  return keysIn(paths, id).some(({ path: file, publicKey }) => file === next && toHex(publicKey) === member.publicKey);
}

function folderFor({ dir, config }: Cluster, change: MemberChange, host: ReplicaDriver): string {
  const leaving = change.kind === "replace" ? change.replicas : [];
  const neighbour = config.replicas.find((each) => each.host === host.host && !leaving.includes(each.id));
  if (neighbour?.port === host.port)
    throw misuse(`replica ${neighbour.id} already runs on ${addressText(host)}; name another host or port`);
  const isShared = neighbour !== undefined && !host.folder.endsWith(`-${host.port}`);
  return path.join(path.dirname(path.resolve(dir)), isShared ? `${host.folder}-${host.port}` : host.folder);
}

/**
 * Makes room for the folder of a new replica.
 * An old folder might hold the only copy of a key, so it is renamed and not deleted.
 * Returns the new replica's key if an interrupted command has already written the folder.
 */
export function placeFor({ dir, config }: Cluster, change: MemberChange, host: ReplicaDriver, id: number) {
  const folder = folderFor({ dir, config }, change, host);
  refuseForeign(folder);
  const key = newcomerIn(dir, folder, id);
  if (key !== null && !hasBeenMember(dir, config, key)) return { folder, key, renamed: null };
  if (!existsSync(folder) || isUnfinished(folder)) return { folder, key: null, renamed: null };
  if (replicaProcess(folder, id) !== null) {
    const member = config.replicas[id];
    const isHere = member !== undefined && isAt(host, member);
    const why = isHere
      ? `already runs on ${addressText(host)}; to replace it there`
      : `still runs in ${folder}; to use this host`;
    throw new CliError("replica-running", `replica ${id} ${why}, stop it first`);
  }
  let renamed = `${folder}.old`;
  for (let count = 2; existsSync(renamed); count++) renamed = `${folder}.old-${count}`;
  renameSync(folder, renamed);
  return { folder, key: null, renamed };
}

export function addUnit({ replicas }: ClusterConfig, host: Omit<NewHost, "key">): string | null {
  return toolsIn(path.dirname(host.folder)).includes("systemd") ? writeUnit(replicas, host.id, host) : null;
}

/** The folder has the name of a host, so a user's own folder or file can have that name, too. */
function refuseForeign(folder: string): void {
  if (!isPresent(folder)) return;
  const { own, foreign } = contentOf(folder);
  const isOfReplica = own.some(({ kind }) => kind === "file") || foreign.length === 0;
  if (!isOfReplica || headOf(folder) !== null) throw takenError(folder, "give the host another name");
}

function isUnfinished(folder: string): boolean {
  return existsSync(new ClusterPaths(folder).keys) && replicaKeyFiles(folder).length === 0;
}

function noteRenamed(host: string, folder: string, renamed: string, output: Notes): void {
  output.note(`${folder} belonged to an earlier replica, and is now ${renamed}`);
  if (isLoopback(host)) return;
  output.note(`if ${host} still has the folder bft of that replica, stop the replica and rename its folder, too:`);
  output.note(`  ssh ${host} mv bft bft${renamed.slice(folder.length)}`);
}

async function waitFor(dir: string, hosts: readonly NewHost[], output: Notes): Promise<void> {
  output.note(
    "install bft on each new host; then copy its folder there, and start its replica, with these commands in terminals of their own:",
  );
  for (const { host, folder } of hosts) output.note(span(`  ${startCommands(host, folder).join(" && ")}`, "strong"));
  const keys = hosts.map(({ key }) => key);
  await newcomersReady(dir, keys, (ready) => {
    for (const host of hosts)
      if (host.id === ready) output.note(`replica ${ready} runs on ${addressText(host)}, and has a copy of the data`);
  });
}
