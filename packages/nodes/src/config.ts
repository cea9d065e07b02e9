import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { natural } from "@bft/basics/decode";
import { ClusterError, orNull, shellWord } from "@bft/basics/errors";
import { entryAt } from "@bft/basics/own-files";
import { byzantineQuorums, isCustomModule, jsonIn, majorityQuorums, type QuorumSystem } from "@bft/core";
import { ClusterPaths, isOfNodes, VERSION_WITH_NODES } from "@bft/replica";
import * as v from "valibot";
import { problemOf } from "./answers.ts";

/** One process relays all links, and their number grows with the square of this. */
export const NODES_MAX = 16;

const configSchema = v.strictObject({
  version: v.literal(VERSION_WITH_NODES),
  clusterId: v.string(),
  /** A built-in name, or the path of the user's file, relative to `cwd`. */
  node: v.string(),
  cwd: v.string(),
  /** Finds that folder again after a rename. Missing in earlier releases. */
  cwdInode: v.optional(v.string()),
  app: v.string(),
  title: v.string(),
  tolerates: v.picklist(["lies", "crashes"]),
  /** Decides how many ports the cluster has. */
  wiring: v.picklist(["per-peer", "shared", "joined"]),
  faults: natural,
  stakes: v.optional(v.array(natural)),
  replicas: v.pipe(
    v.array(v.strictObject({ id: natural })),
    v.maxLength(NODES_MAX),
    v.check((replicas) => replicas.every(({ id }, index) => id === index), "replica ids must be 0, 1, 2, … in order"),
  ),
  basePort: v.pipe(natural, v.minValue(1024), v.maxValue(64_000)),
});

/** The content of `cluster.json` in a cluster of nodes. */
export type NodesConfig = v.InferOutput<typeof configSchema>;

/** A cluster whose replicas are unchanged programs of another system. */
export interface NodeCluster {
  readonly dir: string;
  readonly config: NodesConfig;
}

/** Null if the folder has no cluster of nodes. */
export function nodesIn(dir: string): NodeCluster | null {
  const { config: file, copyOf } = new ClusterPaths(dir);
  const read = (path: string) => orNull(() => jsonIn(readFileSync(path, "utf8")));
  const json = read(file);
  if (!isOfNodes(json ?? read(copyOf(file)))) return null;
  const parsed = v.safeParse(configSchema, json);
  if (parsed.success && orNull(() => quorumsOfNodes(parsed.output)) !== null)
    return { dir, config: { ...parsed.output, cwd: cwdNow(dir, parsed.output) } };
  const problem = parsed.success ? "f does not fit the replicas" : problemOf(parsed.issues);
  const next = `restore its copy with: cp ${shellWord(copyOf(file))} ${shellWord(file)}`;
  throw new ClusterError("cluster-damaged", `${file} is not valid (${json ? problem : "it has no JSON"}); ${next}`);
}

export function inodeOf(folder: string): string | undefined {
  return entryAt(`${folder}/`)?.ino.toString();
}

/** If a project is renamed, its cluster, its application and the node's file all move with it. */
function cwdNow(dir: string, { cwd, cwdInode }: NodesConfig): string {
  if (cwdInode === undefined || inodeOf(cwd) === cwdInode) return cwd;
  for (let folder = resolve(dir); folder !== dirname(folder); folder = dirname(folder))
    if (inodeOf(folder) === cwdInode) return folder;
  return cwd;
}

export function quorumsOfNodes({ tolerates, replicas, faults, stakes }: NodesConfig): QuorumSystem {
  return tolerates === "lies" ? byzantineQuorums(replicas.length, faults, stakes) : majorityQuorums(replicas.length, faults);
}

/** The name of the system, or the absolute path of its file. */
export function sourceOf({ node, cwd }: Pick<NodesConfig, "node" | "cwd">): string {
  return isCustomModule(node) ? resolve(cwd, node) : node;
}
