import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { ascending } from "@bft/core";
import { readJson, replaceFile, textIfThere } from "@bft/modules";
import * as v from "valibot";
import { ClusterPaths } from "./paths.js";

const keptSchema = v.object({
  name: v.string(),
  verdict: v.picklist(["violated", "unknown"]),
  why: v.string(),
  replicas: v.pipe(v.array(v.number()), v.readonly()),
  seq: v.nullable(v.number()),
  mightRecover: v.optional(v.literal(true)),
});
const forkSchema = v.object({
  seq: v.number(),
  replicas: keptSchema.entries.replicas,
  /** With `batch`, they executed different requests, or got different results. With `state`, checkpoints differ. */
  differs: v.picklist(["batch", "state"]),
  /** False if one of the replicas is known to have lied before. */
  areCorrect: v.boolean(),
  seenAtMs: v.nullable(v.number()),
});
const fileSchema = v.object({ clusterId: v.string(), checks: v.array(keptSchema), fork: v.optional(forkSchema) });
type Kept = Readonly<{ checks: readonly KeptVerdict[]; fork?: Fork | undefined }>;

/** Two replicas that have disagreed about a sequence number, while neither of them lied. */
export type Fork = Readonly<v.InferOutput<typeof forkSchema>>;

/** The verdict of a check that did not hold. It outlasts the records on which it rests. */
export type KeptVerdict = v.InferOutput<typeof keptSchema>;

/** A cluster of any kind, with the ids that it had before its members changed. */
export type Lineage = Readonly<{ dir: string; config: Readonly<{ clusterId: string; earlier?: readonly string[] }> }>;

function keptIn({ dir, config: { clusterId, earlier = [] } }: Lineage): Kept {
  const file = new ClusterPaths(dir).verdicts;
  const text = textIfThere(file);
  if (text === null) return { checks: [] };
  const kept = readJson(fileSchema, text);
  if (kept === null) throw new ClusterError("cluster-damaged", `${file} is damaged; to forget earlier violations, delete it`);
  // `bft up --fresh` of an earlier release leaves this file behind.
  return [clusterId, ...earlier].includes(kept.clusterId) ? kept : { checks: [] };
}

function keep(cluster: Lineage, news: Partial<Kept>): void {
  const { checks, fork } = { ...keptIn(cluster), ...news };
  const text = JSON.stringify({ clusterId: cluster.config.clusterId, checks, fork });
  replaceFile(new ClusterPaths(cluster.dir).verdicts, `${text}\n`, true);
}

export function keptVerdicts(cluster: Lineage): readonly KeptVerdict[] {
  return keptIn(cluster).checks;
}

export function keepVerdicts(cluster: Lineage, checks: readonly KeptVerdict[]): void {
  keep(cluster, { checks });
}

/** The fork that some command has seen, or else the one that `bft check` has found. */
export function keptFork(cluster: Lineage): Fork | null {
  const { checks, fork } = keptIn(cluster);
  const foundBy = (checker: string, differs: Fork["differs"]): Fork | null => {
    const { seq = null, replicas = [] } = checks.find(({ name, verdict }) => name === checker && verdict === "violated") ?? {};
    return seq === null ? null : { seq, replicas: ascending(replicas), differs, areCorrect: true, seenAtMs: null };
  };
  const inBatches = fork?.differs === "batch" ? fork : foundBy("agreement", "batch");
  return inBatches ?? fork ?? foundBy("state", "state");
}

export function keepFork(cluster: Lineage, fork: Fork): void {
  keep(cluster, { fork });
}

const instanceSchema = v.object({
  kind: v.picklist(["violated", "assumption-broken"]),
  sentence: v.string(),
  breaches: v.array(
    v.object({
      promise: v.picklist(["agreement", "validity", "termination", "totality", "broke"]),
      replicas: v.array(v.number()),
      sentence: v.string(),
    }),
  ),
});

const fileOf = (dir: string, instance: number) => join(new ClusterPaths(dir).instances, String(instance));

/** Null unless this instance of a classic has broken a promise or an assumption. */
export function keptInstanceVerdict(dir: string, instance: number): v.InferOutput<typeof instanceSchema> | null {
  return readJson(instanceSchema, textIfThere(fileOf(dir, instance)) ?? "");
}

/** Saves only a broken promise or assumption. */
export function keepInstanceVerdict(dir: string, instance: number, verdict: object): void {
  if (v.is(instanceSchema, verdict)) replaceFile(fileOf(dir, instance), JSON.stringify(verdict));
}
