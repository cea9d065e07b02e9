import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "@bft/replica";
import { freePorts } from "../../packages/replica/src/ports.ts";
import { inProject } from "./project.ts";

export const RELEASES = inProject("test", "releases");

/** Unpacks a cluster of an earlier release, such as `3/raft-kv`, as `.bft` in this folder. */
export function unpack(folder: string, name: string): void {
  const [format = "", file = ""] = name.split("/");
  execFileSync("tar", ["xzf", join(RELEASES, format, "clusters", `${file}.tgz`), "-C", folder]);
}

/** Gives free ports to the cluster of this cluster.json. Returns the number of replicas. */
export async function onFreePorts(file: string): Promise<number> {
  const config = JSON.parse(readFileSync(file, "utf8")) as ClusterConfig;
  const ports = await freePorts(config.replicas.length);
  const replicas = config.replicas.map((replica, id) => ({ ...replica, port: ports[id] ?? 0 }));
  writeFileSync(file, JSON.stringify({ ...config, replicas }));
  return replicas.length;
}

/** The same for four nodes of CometBFT. Each of them, and each twin, has five ports. */
export async function nodesOnFreePorts(file: string): Promise<void> {
  const [basePort] = await freePorts(40);
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), basePort }));
}
