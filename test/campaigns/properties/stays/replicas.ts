import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { remembering } from "@bft/cluster/check/memory";
import { type CheckReport, reportOf } from "@bft/cluster/check/report";
import { checkTrace } from "@bft/cluster/check/trace";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { factsOf } from "@bft/cluster/model/model";
import { newModel } from "@bft/cluster/model/observe";
import { range } from "@bft/core";
import { ClusterPaths, ClusterTrace } from "@bft/replica";
import { bootId } from "../../../../packages/replica/src/disk/host-clock.ts";

const ALL = range(4);

/** Writes the traces of four replicas, and judges them. */
export class ReplicaTraces {
  readonly #cluster: Cluster;
  readonly #segments = ALL.map(() => -1);
  readonly #liars = new Set<number>();
  #at = 0;
  #seq = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    for (const id of ALL) this.restart(id);
  }

  /** The replica `dissenter` executes another batch than the others. A replica can be silent after an empty batch. */
  execute(dissenter: number | null = null, replies = true): void {
    this.#seq += 1;
    const batch = { seq: this.#seq, view: 0 };
    for (const id of ALL) {
      this.#add(id, { kind: "executed", ...batch, digest: id === dissenter ? "bb" : "aa", requests: [] });
      if (replies) this.#add(id, { kind: "replied", ...batch, id: "", client: 0, timestamp: 0, ordered: false, results: [] });
    }
  }

  behave(id: number, behaviour: string | null): void {
    if (behaviour !== null) this.#liars.add(id);
    this.#add(id, { kind: "behaves", behaviour });
  }

  restart(replica: number): void {
    const segment = (this.#segments[replica] ?? 0) + 1;
    this.#segments[replica] = segment;
    const state = { view: 0, lastExecuted: this.#seq, lowWaterMark: 0, abstaining: false };
    const process = { version: 2, clusterId: this.#cluster.config.clusterId, boot: bootId(), replica, traced: true };
    this.#write(replica, { ...process, segment, begins: true, standing: { ...state, lied: this.#liars.has(replica) } });
    this.#add(replica, { kind: "started", ...state });
  }

  rollOver(): void {
    for (const id of ALL) {
      rmSync(new ClusterPaths(this.#cluster.dir).trace(id), { recursive: true });
      this.restart(id);
    }
  }

  /** These traces have no votes, so the rules about votes are left out. */
  check(): CheckReport {
    const { dir, config } = this.#cluster;
    const trace = new ClusterTrace(dir, config, this.#at, { kind: "judged" });
    const { lines } = checkTrace(trace, this.#cluster, newModel(factsOf(this.#cluster)));
    const judged = lines.filter(({ name }) => ["trace", "agreement", "validity"].includes(name));
    return reportOf(remembering(this.#cluster, judged), trace.liars);
  }

  #add(replica: number, event: object): void {
    this.#at += 1;
    this.#write(replica, { at: this.#at, ...event, replica });
  }

  #write(id: number, value: object): void {
    const folder = new ClusterPaths(this.#cluster.dir).trace(id);
    mkdirSync(folder, { recursive: true });
    appendFileSync(join(folder, `${String(this.#segments[id]).padStart(6, "0")}.jsonl`), `${JSON.stringify(value)}\n`);
  }
}
