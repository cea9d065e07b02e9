import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readJson } from "@bft/basics/decode";
import { ClusterError } from "@bft/basics/errors";
import { replaceFile, textIfThere, updateFile } from "@bft/basics/files";
import { ascending, truthy } from "@bft/core";
import * as v from "valibot";
import { ClusterPaths } from "./paths.ts";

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
  /** False if one of the replicas had been set to lie before it executed this number. */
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

const lineageSchema = v.object({ clusterId: v.string(), earlier: v.optional(v.array(v.string()), []) });
const NOTHING: Kept = { checks: [] };

const idsOf = ({ clusterId, earlier = [] }: Lineage["config"]) => [...earlier, clusterId];

/**
 * What the text of the file says about this cluster, and under which id this cluster may write the file. A command can
 * outlive the cluster that it has loaded. It then adds to the successor's file, and leaves a fresh cluster's alone.
 */
function readKept({ dir, config }: Lineage, text: string | null): Readonly<{ kept: Kept; writesAs: string | null }> {
  const paths = new ClusterPaths(dir);
  if (text === null) return { kept: NOTHING, writesAs: config.clusterId };
  const kept = readJson(fileSchema, text);
  if (kept === null)
    throw new ClusterError("cluster-damaged", `${paths.verdicts} is damaged; to forget earlier violations, delete it`);
  if (idsOf(config).includes(kept.clusterId)) return { kept, writesAs: config.clusterId };
  const present = idsOf(readJson(lineageSchema, textIfThere(paths.config) ?? "") ?? config);
  // `bft up --fresh` of an earlier release leaves this file behind.
  if (!present.includes(kept.clusterId)) return { kept: NOTHING, writesAs: config.clusterId };
  return present.includes(config.clusterId) ? { kept, writesAs: kept.clusterId } : { kept: NOTHING, writesAs: null };
}

function keptIn(cluster: Lineage): Kept {
  return readKept(cluster, textIfThere(new ClusterPaths(cluster.dir).verdicts)).kept;
}

/** `change` is called again if another command saves something meanwhile. */
function keep(cluster: Lineage, change: (kept: Kept) => Kept): void {
  updateFile(new ClusterPaths(cluster.dir).verdicts, (text) => {
    const { kept, writesAs } = readKept(cluster, text);
    const { checks, fork } = change(kept);
    if (writesAs === null || isDeepStrictEqual([checks, fork], [kept.checks, kept.fork])) return null;
    return `${JSON.stringify({ clusterId: writesAs, checks, fork })}\n`;
  });
}

export function keptVerdicts(cluster: Lineage): readonly KeptVerdict[] {
  return keptIn(cluster).checks;
}

export function keepVerdicts(cluster: Lineage, change: (checks: readonly KeptVerdict[]) => readonly KeptVerdict[]): void {
  keep(cluster, (kept) => ({ ...kept, checks: change(kept.checks) }));
}

/** The fork that some command has seen, or else the one that `bft check` has found. */
export function keptFork(cluster: Lineage): Fork | null {
  return forkIn(keptIn(cluster));
}

function forkIn({ checks, fork }: Kept): Fork | null {
  const foundBy = (checker: string, differs: Fork["differs"]): Fork | null => {
    const { seq = null, replicas = [] } = checks.find(({ name, verdict }) => name === checker && verdict === "violated") ?? {};
    return seq === null ? null : { seq, replicas: ascending(replicas), differs, areCorrect: true, seenAtMs: null };
  };
  const forks = truthy([fork, foundBy("agreement", "batch"), foundBy("state", "state")]);
  const ofCorrect = forks.filter(({ areCorrect }) => areCorrect);
  return ofCorrect.find(({ differs }) => differs === "batch") ?? ofCorrect[0] ?? fork ?? null;
}

/** Saves the fork if it `replaces` the one that the folder has at that moment. */
export function keepFork(cluster: Lineage, fork: Fork, replaces: (fork: Fork, known: Fork | null) => boolean): void {
  keep(cluster, (kept) => (replaces(fork, forkIn(kept)) ? { ...kept, fork } : kept));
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
