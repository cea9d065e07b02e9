// Tells the files of a cluster from those of the user, by the table in own-names.ts, and deletes only the former.
import { readdirSync, readFileSync, rmdirSync, rmSync, unlinkSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { decodeText, readJson } from "@bft/basics/decode";
import { ignoring, orNull } from "@bft/basics/errors";
import { isLitter, linkAt, namesIn, UNFINISHED } from "@bft/basics/files";
import { beginsLike, isPresent, takenError } from "@bft/basics/own-files";
import { getOrCreate, isCustomModule, truthy } from "@bft/core";
import * as v from "valibot";
import { CLUSTER, type ClusterSigns, hasKind, hasRecord, KEY, type OwnName } from "./own-names.ts";
import { ClusterPaths } from "./paths.ts";

/** The content of a cluster's folder, or of a part of it, as absolute paths. */
export interface FolderContent {
  /** A folder comes after its content, and can also hold foreign files. */
  readonly own: readonly { readonly path: string; readonly kind: OwnName["kind"] }[];
  /** `isTaken` is true if bft uses this name, too. The content of a foreign folder is not listed. */
  readonly foreign: readonly { readonly path: string; readonly isTaken: boolean }[];
}

/** A place in the table: the names that can occur in one folder, and the cluster to which that folder belongs. */
type Scope = Readonly<{ names: readonly OwnName[]; cluster: ClusterSigns }>;

/** Fits the `cluster.json` of every release, and of nodes. */
const configSchema = v.object({
  clusterId: v.string(),
  earlier: v.optional(v.array(v.string()), []),
  replicas: v.array(v.object({ publicKey: v.optional(v.string()) })),
  clients: v.optional(v.array(v.unknown()), []),
  node: v.optional(v.string()),
  protocol: v.optional(v.string(), ""),
  module: v.optional(v.unknown(), null),
});

function configIn(paths: ClusterPaths): ClusterSigns["config"] {
  const read = (file: string) => orNull(() => readJson(configSchema, decodeText(readFileSync(file))));
  const config = read(paths.config) ?? read(paths.copyOf(paths.config));
  if (config === null) return null;
  return {
    clusterIds: [config.clusterId, ...config.earlier],
    replicaKeys: config.replicas.map(({ publicKey }) => publicKey),
    clients: config.clients.length,
    areNodes: config.node !== undefined,
    code: truthy([isCustomModule(config.protocol) && paths.protocol, config.module !== null && paths.service]),
  };
}

/** A power failure can empty all keys, but hardly a replica's record as well. */
function hasTraces({ keys, replica }: ClusterPaths): boolean {
  const names = namesIn(keys);
  const hasKey = names.some((name) => beginsLike(join(keys, name), KEY));
  return hasKey || (names.includes("replica-0.json") && hasRecord(replica(0)));
}

/** Reads the folder only when a test asks, because most files can be recognised by themselves. */
function scopeOfCluster(dir: string): Scope {
  const paths = new ClusterPaths(dir);
  let config: ClusterSigns["config"] | undefined;
  let exists: boolean | undefined;
  const cluster: ClusterSigns = {
    paths,
    get config() {
      if (config === undefined) config = configIn(paths);
      return config;
    },
    get exists() {
      exists ??= this.config !== null || hasTraces(paths);
      return exists;
    },
  };
  return { names: CLUSTER, cluster };
}

const WILDCARDS: Readonly<Record<string, string>> = { "#": "(\\d+)", "%": "[0-9a-f]+", "*": ".+", ".": "\\." };
const patterns = new Map<string, RegExp>();

function patternOf({ name }: OwnName): RegExp {
  return getOrCreate(patterns, name, () => new RegExp(`^${name.replace(/[#%*.]/g, (sign) => WILDCARDS[sign] ?? sign)}$`));
}

/** Returns the row of the table that describes a file. Null if a process has just deleted the file. */
function recognise(path: string, { names, cluster }: Scope): OwnName | "taken" | "unknown" | null {
  const name = basename(path);
  const final = name.replace(UNFINISHED, "");
  // Compiling all patterns would slow each `bft submit` down, and most rows differ in their first letter.
  const mayMatch = (row: OwnName) => row.name[0] === final[0] || (row.name[0] ?? "") in WILDCARDS;
  const rows = names.filter((row) => mayMatch(row) && patternOf(row).test(final));
  if (rows.length === 0) return "unknown";
  if (final !== name) return { kind: "data", name };
  // An earlier cluster has links to the records of its successor (earlier-clusters.ts).
  const isEarlier = basename(dirname(cluster.paths.dir)) === "earlier";
  if (isEarlier && linkAt(path)?.startsWith("../../")) return { kind: "link", name };
  const passes = (row: OwnName) => row.isOwn?.(path, cluster, Number(patternOf(row).exec(name)?.[1])) ?? true;
  return rows.find((row) => hasKind(row, path) && passes(row)) ?? (isPresent(path) ? "taken" : null);
}

function scopeBelow(row: OwnName, path: string, { cluster }: Scope): Scope | null {
  if (row.kind === "cluster") return scopeOfCluster(path);
  return row.kind === "folder" ? { names: row.names, cluster } : null;
}

/** @param part a file or folder within `dir`; by default, all that `dir` contains */
export function contentOf(dir: string, part = dir): FolderContent {
  const own: FolderContent["own"][number][] = [];
  const foreign: FolderContent["foreign"][number][] = [];
  function visit(folder: string, scope: Scope, [step, ...steps]: readonly string[]): void {
    const names = step === undefined ? (ignoring(["ENOENT", "ENOTDIR"], () => readdirSync(folder)) ?? []) : [step];
    for (const name of names) {
      const path = join(folder, name);
      const row = isPresent(path) && !isLitter(name) ? recognise(path, scope) : null;
      if (row === null) continue;
      if (typeof row === "string") {
        foreign.push({ path, isTaken: row === "taken" });
        continue;
      }
      const below = scopeBelow(row, path, scope);
      if (below !== null) visit(path, below, steps);
      if (steps.length === 0) own.push({ path, kind: row.kind });
    }
  }
  const steps = relative(dir, part).split(sep);
  visit(resolve(dir), scopeOfCluster(dir), steps[0] === "" ? [] : steps);
  return { own, foreign };
}

/** Returns what keeps bft from writing `path`, or null. In a folder of bft, files with other names do no harm. */
export function obstacleTo(dir: string, path: string): string | null {
  return contentOf(dir, path).foreign.find(({ isTaken }) => isTaken)?.path ?? null;
}

/** A path within the cluster's folder, for a message. It begins with `dir` as the user has typed it. */
export function shownPath(dir: string, path: string): string {
  return join(dir, relative(dir, path));
}

export function takenIn(dir: string, path: string): Error {
  return takenError(shownPath(dir, path), "use another folder with --dir");
}

/** Call this before the first change, with all files and folders that the change will write. */
export function refuseTaken(dir: string, needed: readonly string[]): void {
  for (const path of needed) {
    const obstacle = obstacleTo(dir, path);
    if (obstacle !== null) throw takenIn(dir, obstacle);
  }
}

/** Deletes these files of `contentOf`, in their order. */
export function removeOwn(own: FolderContent["own"]): void {
  for (const { path, kind } of own) {
    const isFolder = kind === "folder" || kind === "cluster";
    // A folder stays if it holds the user's files, is a mount point, or is a link to another disk.
    if (isFolder) ignoring(["ENOENT", "ENOTEMPTY", "EEXIST", "EBUSY", "ENOTDIR"], () => rmdirSync(path));
    else if (kind === "data") rmSync(path, { recursive: true, force: true });
    else ignoring(["ENOENT"], () => unlinkSync(path));
  }
}
