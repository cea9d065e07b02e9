import { setTimeout } from "node:timers/promises";
import { idsOf, replicasThat } from "@bft/basics/format";
import { type Cluster, newMembers } from "@bft/cluster/folder/cluster";
import { BRIEFLY_MS, lookAt } from "@bft/cluster/look/look";
import { currentPrimary } from "@bft/cluster/model/model";
import { without } from "@bft/core";
import type { ClusterConfig } from "@bft/replica";
import type { Output } from "../command-line/output.ts";
import { span } from "../terminal/line.ts";

const LOOK_EVERY_MS = 250;
const LOOKS_MAX = 12;

export type Notes = Pick<Output, "note">;

/** Doesn't wait for the `leaving` replicas, which might never answer. */
export async function presentIn(cluster: Cluster, leaving: readonly number[] = []) {
  for (let looks = 1; ; looks++) {
    const { replicas } = await lookAt(cluster, BRIEFLY_MS);
    const up = idsOf(replicas.filter(({ status }) => status !== null));
    // Replicas are silent for a moment after a change of the members.
    const running = idsOf(replicas.filter(({ process }) => process === "running" || process === "starting"));
    const late = without(running, ...up, ...leaving);
    const isReady = up.length > cluster.config.faults && late.length === 0;
    if (isReady || looks === LOOKS_MAX) return { leader: currentPrimary(replicas)?.id ?? null, up };
    await setTimeout(LOOK_EVERY_MS);
  }
}

/** True if at most f replicas lack the data from before the last change, and every new replica that answers has it. */
export function haveData(now: ClusterConfig, before: ClusterConfig, executed: readonly (number | null)[]): boolean {
  const added = newMembers(before, now);
  const without = now.replicas.filter(({ id }) => (executed[id] ?? -1) < (now.start?.seq ?? 0));
  // `executed` is null for a replica that does not answer, which is normal for a moment after a change.
  return without.length <= now.faults && !without.some(({ id }) => added.includes(id) && executed[id] !== null);
}

/** Waits between two steps of a change. `before` is the cluster before the first step. */
export async function caughtUp(cluster: Cluster, before: ClusterConfig, output: Notes): Promise<void> {
  const start = cluster.config.start?.seq ?? 0;
  let said = "";
  for (;;) {
    const { replicas } = await lookAt(cluster);
    const executed = replicas.map(({ status }) => status?.machine.lastExecuted ?? null);
    if (haveData(cluster.config, before, executed)) return;
    const behind = executed.flatMap((seq, id) => (seq !== null && seq < start ? [id] : []));
    const text = behind.length === 0 ? "" : `waiting until ${replicasThat(behind, "has", "have")} copied the data`;
    if (text !== said && text !== "") output.note(span(text, "dim"));
    said = text;
    await setTimeout(LOOK_EVERY_MS);
  }
}
