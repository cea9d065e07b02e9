import { reportOn } from "@bft/cluster/check/classic";
import { remembering } from "@bft/cluster/check/memory";
import { type CheckReport, line } from "@bft/cluster/check/report";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { range } from "@bft/core";
import { CLASSICS } from "@bft/core/classics";
import { Instances } from "@bft/observe";

const OVERDUE_MS = 10;

/** One reliable broadcast of the value 1. */
type Broadcast = Readonly<{ outputOf: (id: number) => number | null; cutOff?: number; liars?: readonly number[] }>;

/** Makes up the events of four replicas that run a reliable broadcast, and judges them. */
export class Broadcasts {
  readonly #cluster: Cluster;
  readonly #instances = new Instances(CLASSICS.bracha, { replicas: 4, faults: 1 }, OVERDUE_MS);

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#instances.now = 0;
  }

  run({ outputOf, cutOff, liars = [] }: Broadcast): void {
    const instances = this.#instances;
    for (const replica of range(4)) {
      const place = { at: instances.now, instance: instances.now + 1, replica, round: 0 };
      const value = replica === cutOff ? null : outputOf(replica);
      instances.observe({ ...place, kind: "instance-began", input: 1, absent: [], isLying: liars.includes(replica) });
      if (cutOff !== undefined && replica !== cutOff)
        instances.observe({ ...place, kind: "told", to: [cutOff], message: { kind: "ready", value: 1 } });
      if (value !== null) instances.observe({ ...place, kind: "output", value });
      instances.observe({ ...place, kind: "waits" });
    }
    instances.now += 2 * OVERDUE_MS;
  }

  restart(replica: number): void {
    const state = { view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false };
    this.#instances.observe({ kind: "started", at: this.#instances.now, replica, ...state } as never);
  }

  rollOver(): void {
    this.#instances.omitBefore(this.#instances.now);
  }

  check(): CheckReport {
    const runs = this.#instances.numbers().flatMap((number) => this.#instances.run(number) ?? []);
    return reportOn(CLASSICS.bracha, runs, line("trace", ""), (checks) => remembering(this.#cluster, checks));
  }
}
