// Which members of a cluster have been set to lie (`liars.jsonl`).
//
// A restart ends a lie, but not its effects: a leader that has invented an operation keeps a log that differs from its
// followers'. So a replica adds its line before it begins to lie. The file is outside the replica's folder, so that it
// outlasts a lost disk. A line names the member by its key, because `bft replace` gives the same id to a new member.
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { natural, readJson } from "@bft/basics/decode";
import { orNull } from "@bft/basics/errors";
import { textIfThere } from "@bft/basics/files";
import { truthy } from "@bft/core";
import * as v from "valibot";
import type { ClusterConfig } from "./config.ts";
import { refuseTaken } from "./own-files.ts";
import { ClusterPaths, hasEnded } from "./paths.ts";

const lineSchema = v.object({ clusterId: v.string(), publicKey: v.string(), afterSeq: natural });

/** A member that has been set to lie. It had executed up to `afterSeq` by then, which is 0 if that is not known. */
export type Liar = Readonly<{ id: number; afterSeq: number }>;

type Cluster = Readonly<{ dir: string; config: Pick<ClusterConfig, "clusterId" | "earlier" | "replicas"> }>;

/** A cluster that a change of the members has ended shares the file of the present one. */
function pathsOf({ dir }: Cluster): ClusterPaths {
  return new ClusterPaths(hasEnded(dir) ? join(dir, "..", "..") : dir);
}

function textIn(cluster: Cluster): string {
  return orNull(() => textIfThere(pathsOf(cluster).liars)) ?? "";
}

/** Omits those that began to lie only in a later cluster. Skips what it can't read, and never throws. */
export function keptLiars(cluster: Cluster): readonly Liar[] {
  const { clusterId, earlier, replicas } = cluster.config;
  const text = textIn(cluster);
  if (text === "") return [];
  const lines = truthy(text.split("\n").map((line) => readJson(lineSchema, line)));
  const own = lines.filter((line) => line.clusterId === clusterId || earlier.includes(line.clusterId));
  return replicas.flatMap(({ id, publicKey }) => {
    const [first] = own.filter((line) => line.publicKey === publicKey).sort((a, b) => a.afterSeq - b.afterSeq);
    return first === undefined ? [] : { id, afterSeq: first.afterSeq };
  });
}

/** Appends a line, because accomplices begin to lie at the same time. */
export function keepLiar(cluster: Cluster, { id, afterSeq }: Liar): void {
  if (keptLiars(cluster).some((known) => known.id === id && known.afterSeq <= afterSeq)) return;
  const { dir, liars } = pathsOf(cluster);
  refuseTaken(dir, [liars]);
  const { clusterId, replicas } = cluster.config;
  const line = JSON.stringify({ clusterId, replica: id, publicKey: replicas[id]?.publicKey, afterSeq });
  // A power failure can have cut the last line short.
  const isCut = /[^\n]$/.test(textIn(cluster));
  appendFileSync(liars, `${isCut ? "\n" : ""}${line}\n`, { mode: 0o600, flush: true });
}

/**
 * For a lie that its replica has not recorded in this folder, because it runs an earlier release, or on another host.
 * Never throws, because a command must work without the record.
 */
export function adoptLiar(cluster: Cluster, id: number): void {
  if (!keptLiars(cluster).some((known) => known.id === id)) orNull(() => keepLiar(cluster, { id, afterSeq: 0 }));
}
