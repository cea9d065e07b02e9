import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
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
const fileSchema = v.object({ clusterId: v.string(), checks: v.array(keptSchema) });

/** The verdict of a check that did not hold. It outlasts the records on which it rests. */
export type KeptVerdict = v.InferOutput<typeof keptSchema>;

/** A cluster of any kind, with the ids that it had before its members changed. */
export type Lineage = Readonly<{ dir: string; config: Readonly<{ clusterId: string; earlier?: readonly string[] }> }>;

export function keptVerdicts({ dir, config: { clusterId, earlier = [] } }: Lineage): readonly KeptVerdict[] {
  const file = new ClusterPaths(dir).verdicts;
  const text = textIfThere(file);
  if (text === null) return [];
  const kept = readJson(fileSchema, text);
  if (kept === null) throw new ClusterError("cluster-damaged", `${file} is damaged; to forget earlier violations, delete it`);
  // `bft up --fresh` of an earlier release leaves this file behind.
  return [clusterId, ...earlier].includes(kept.clusterId) ? kept.checks : [];
}

export function keepVerdicts({ dir, config: { clusterId } }: Lineage, checks: readonly KeptVerdict[]): void {
  replaceFile(new ClusterPaths(dir).verdicts, `${JSON.stringify({ clusterId, checks })}\n`, true);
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
