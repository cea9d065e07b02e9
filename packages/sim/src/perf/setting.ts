import { protocolNamed } from "@bft/core/protocols";
import type { Costs } from "./costs.js";

/** Everything that determines the result of one run. It is plain JSON. */
export interface Setting {
  readonly protocol: string;
  readonly service: string;
  readonly replicas: number;
  /** Round trips between regions in milliseconds. Replicas and clients are assigned to the regions in turn. */
  readonly roundTripMs: readonly (readonly number[])[];
  /** The share by which delays vary, and the share of packets that are lost. */
  readonly jitter: number;
  readonly loss: number;
  /** What the link of each replica carries in each direction, or null if it has no limit. */
  readonly megabitsPerSecond: number | null;
  /**
   * Each replica has `each` cores, or all replicas and clients share `shared` cores. A replica's first core runs its program, and its other
   * cores only check signatures. The first core spends `handOverUs` on each batch of signatures that it gives to another core.
   */
  readonly cores: { readonly each: number; readonly handOverUs?: number } | { readonly shared: number };
  readonly costs: Costs;
  /** How long a write to the disk takes. */
  readonly diskMs: number;
  readonly load: Load;
  /** Faults with their times, such as `kill primary @10s`. */
  readonly faults: readonly string[];
  readonly viewChangeTimeoutMs: number;
  readonly statusIntervalMs: number;
  readonly clientRetryMs: number;
  readonly batchOperations: number;
  readonly pipelineDepth: number;
  readonly durationMs: number;
  readonly seed: number;
}

/** `rate`: requests become due at random times, this many per second. `outstanding`: each client always has this many open requests. */
export type Load = { readonly clients: number } & ({ readonly rate: number } | { readonly outstanding: number });

/** The number of faults that this many replicas tolerate. */
export function faultsOf(protocol: string, replicas: number): number {
  const core = protocolNamed(protocol);
  let faults = 0;
  while (core.replicasFor(faults + 1) <= replicas) faults += 1;
  return faults;
}

/** The sizes of the clusters, as numbers of replicas or as values of f. For each f, a protocol runs with as few replicas as it needs. */
export type Sizes = { readonly replicas: readonly number[] } | { readonly faults: readonly number[] };

/** Returns the numbers of replicas with which this protocol is measured. */
export function sizesOf({ sizes }: { readonly sizes: Sizes }, protocol: string): readonly number[] {
  return "replicas" in sizes ? sizes.replicas : sizes.faults.map((f) => protocolNamed(protocol).replicasFor(f));
}
