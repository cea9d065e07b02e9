import { appendFileSync } from "node:fs";
import { readJson } from "@bft/basics/decode";
import { textIfThere } from "@bft/basics/files";
import { distinct, groupBy, truthy } from "@bft/core";
import * as v from "valibot";
import { ClusterPaths } from "./paths.ts";
import type { Lineage } from "./verdicts.ts";

const lineSchema = v.object({ clusterId: v.string(), replica: v.number(), files: v.array(v.string()) });

/**
 * The files of one replica that power failures have spared, so that no later verdict says anything about their syncs.
 */
export type SparedFiles = Readonly<{ replica: number; files: readonly string[] }>;

/** For all power failures of the cluster so far. */
export function sparedIn({ dir, config: { clusterId, earlier = [] } }: Lineage): readonly SparedFiles[] {
  const lines = (textIfThere(new ClusterPaths(dir).spared) ?? "").split("\n").map((line) => readJson(lineSchema, line));
  // `bft up --fresh` of an earlier release leaves this file behind.
  const own = truthy(lines).filter((line) => [clusterId, ...earlier].includes(line.clusterId));
  return [...groupBy(own, ({ replica }) => replica)]
    .map(([replica, same]) => ({ replica, files: distinct(same.flatMap(({ files }) => files)) }))
    .sort((a, b) => a.replica - b.replica);
}

/** Appends a line, because two commands can cut the power of two replicas at once. */
export function keepSpared(cluster: Lineage, { replica, files }: SparedFiles): void {
  const known = new Set(sparedIn(cluster).find((each) => each.replica === replica)?.files);
  const added = files.filter((file) => !known.has(file));
  if (added.length === 0) return;
  const line = JSON.stringify({ clusterId: cluster.config.clusterId, replica, files: added });
  appendFileSync(new ClusterPaths(cluster.dir).spared, `${line}\n`, { mode: 0o600 });
}
