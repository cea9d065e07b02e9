import { existsSync, lstatSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { sha256 } from "@bft/net";
import { ClusterError, orNull, systemCode } from "../errors.js";
import { linkAt, namesIn } from "../text.js";

/** Longest socket path that works on both Linux and macOS, without the terminating zero. */
const SOCKET_PATH_BYTES_MAX = 103;

class Folder {
  readonly dir: string;

  constructor(dir: string) {
    this.dir = resolve(dir);
  }
}

/** The paths of a cluster's files (docs/cluster-directory.md). */
export class ClusterPaths extends Folder {
  readonly config = join(this.dir, "cluster.json");
  readonly keys = join(this.dir, "keys");
  readonly service = join(this.dir, "service.js");
  /** The service that the cluster has used since the latest `bft service upgrade`. */
  readonly serviceInUse = join(this.dir, "service-in-use.json");
  readonly protocol = join(this.dir, "protocol.js");
  /** The state with which the cluster began, if it came from a backup or another cluster. */
  readonly initialState = join(this.dir, "initial-state");
  /** The new cluster during a conversion from format 2 (format-2/convert.ts). */
  readonly converted = join(this.dir, "converted");
  /** Proofs that replicas lied (docs/evidence.md). */
  readonly evidence = join(this.dir, "evidence");
  readonly history = join(this.dir, "history");
  readonly clients = join(this.dir, "clients");
  readonly operatorKey = join(this.keys, "operator.json");
  /** The message that proves how this cluster has ended (docs/adr/0077). */
  readonly proofOfEnd = join(this.dir, "successor");
  /** If the paths are too long for sockets, this link leads to the folder with the sockets. */
  readonly sockets = join(this.dir, "sockets");
  /** Identifies the command that is creating, starting or changing the cluster. */
  readonly start = join(this.dir, "start.json");

  readonly copyOf = (file: string): string => join(this.dir, "copies", basename(file));
  readonly lie = (name: string): string => join(this.dir, "lies", basename(name));

  readonly clientKey = (id: number): string => join(this.keys, `client-${id}.json`);
  /** The key that replaces a revoked client's key in the next cluster. Another program can then use the identity. */
  readonly nextClientKey = (id: number): string => join(this.keys, `next-client-${id}.json`);
  readonly clientLease = (id: number): string => join(this.clients, `client-${id}.json`);
  readonly clientLied = (id: number): string => join(this.clients, `client-${id}.lied`);

  /** This file exists if a program elsewhere has this identity. It contains the program's name. */
  readonly clientGiven = (id: number): string => join(this.clients, `client-${id}.given`);

  readonly replicaKey = (id: number): string => join(this.keys, `replica-${id}.json`);
  readonly replica = (id: number): string => join(this.dir, `replica-${id}`);
  /** The folder of an earlier cluster that this cluster continues. The oldest has the number 1. */
  readonly earlier = (number: number): string => join(this.dir, "earlier", String(number));
  readonly nextReplicaKey = (id: number): string => join(this.keys, `next-replica-${id}.json`);
  /** Two files for a replica that is not a member yet: a recent state, and the client file that the replica uses until it joins. */
  readonly copiedState = (id: number): string => join(this.replica(id), "copy");
  readonly newcomersClient = (id: number): string => join(this.keys, `next-replica-${id}-client.json`);
  readonly heldState = (id: number): string => join(this.replica(id), "backup");
  /** Segments of a replica's trace, for checkers (docs/trace-format.md). */
  readonly trace = (id: number): string => join(this.replica(id), "trace");
  /** Segments that contain every input to a replica, for replay (docs/replay.md). */
  readonly recording = (id: number): string => join(this.replica(id), "recording");
  /** In the operator's folder: the clock of the replica's machine (replica-clock.ts). */
  readonly clock = (id: number): string => join(this.replica(id), "clock.json");
  readonly textLog = (id: number): string => join(this.replica(id), "replica.log");
  readonly process = (id: number): string => join(this.replica(id), "process.json");
  /** @throws ClusterError `refused` if there is no safe place for the socket */
  readonly adminSocket = (id: number): string => this.#socketAt(join(this.replica(id), "admin.sock"));

  /** The socket of lifeline.ts. @throws ClusterError `refused` if there is no safe place for the socket */
  get lifeline(): string {
    return this.#socketAt(join(this.dir, "up.sock"));
  }

  /** If the path is too long for a socket, returns a short one in a temporary folder. */
  #socketAt(path: string): string {
    if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return path;
    const name = `${sha256(Buffer.from(path)).slice(0, 24)}.sock`;
    return join(this.#socketFolder(name), name);
  }

  /** All commands must find the same folder, even if another shell has another TMPDIR. */
  #socketFolder(name: string): string {
    const known = linkAt(this.sockets);
    if (known !== null && existsSync(known)) return checkedFolder(known);
    const own = join(tmpdir(), OWN_FOLDER);
    const folder = checkedFolder(Buffer.byteLength(join(own, name)) <= SOCKET_PATH_BYTES_MAX ? own : join("/tmp", OWN_FOLDER));
    // Ignore errors. They occur if the cluster does not exist, or if another process has just created the link.
    orNull(() => rmSync(this.sockets, { force: true }));
    orNull(() => symlinkSync(folder, this.sockets));
    return folder;
  }
}

/** True if the cluster in `dir` has ended. `dir` then contains only that cluster's records, and the next cluster is in another folder. */
export function hasEnded(dir: string): boolean {
  return existsSync(new ClusterPaths(dir).proofOfEnd);
}

/** Returns the key files in `dir` that belong to replicas, including replicas that are about to join. */
export function replicaKeyFiles(dir: string): readonly { readonly id: number; readonly file: string }[] {
  const { keys } = new ClusterPaths(dir);
  return namesIn(keys).flatMap((name) => {
    const id = /^(?:next-)?replica-(\d+)\.json$/.exec(name)?.[1];
    return id === undefined ? [] : { id: Number(id), file: join(keys, name) };
  });
}

/** True if the folder belongs to an operator, and the replica runs on another machine. */
export function isRemote(dir: string, id: number): boolean {
  const paths = new ClusterPaths(dir);
  if (existsSync(paths.replicaKey(id)) || !existsSync(paths.operatorKey)) return false;
  // On a single machine, the folder has the keys of all replicas. If any of those keys is there, the key of replica `id` is merely lost.
  return !namesIn(paths.keys).some((name) => name.startsWith("replica-"));
}

/**
 * How commands in this folder reach a replica: `here` through its process and its socket, or over the `network` as the operator.
 * `none`: this folder belongs to the host of another replica.
 */
export type Access = "here" | "network" | "none";

/** @param encryption only clusters on several machines are encrypted */
export function accessTo(dir: string, { encryption }: { readonly encryption: "tls" | "none" }, id: number): Access {
  const paths = new ClusterPaths(dir);
  if (encryption === "none" || existsSync(paths.replicaKey(id))) return "here";
  return existsSync(paths.operatorKey) ? "network" : "none";
}

const uid = process.getuid?.() ?? 0;
const OWN_FOLDER = `bft-${uid}`;

/**
 * Creates the folder if it doesn't exist. @throws ClusterError `refused` if other users might have access to it, because they
 * could control our replicas
 */
function checkedFolder(folder: string): string {
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    if (systemCode(error) !== "EEXIST") throw error;
  }
  // Don't follow links. Their owner could change the target at any time.
  const found = lstatSync(folder);
  if (found.isDirectory() && found.uid === uid && (found.mode & 0o077) === 0) return folder;
  throw new ClusterError(
    "refused",
    `sockets are not safe in ${folder}, because other users might have access to it; put the cluster into a folder whose path has fewer than 80 characters`,
  );
}
