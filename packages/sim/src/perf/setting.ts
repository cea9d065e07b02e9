import { protocolNamed } from "@bft/core/protocols";
import type { Costs } from "./costs.js";

/** Everything that determines the result of one run. The name of a saved run contains a hash of this object's JSON. */
export interface Setting {
  readonly protocol: string;
  readonly service: string;
  readonly replicas: number;
  /** Replicas and clients are assigned in turn to the regions of this table. */
  readonly roundTripMs: readonly (readonly number[])[];
  /** The share by which delays vary, and the share of packets that are lost. */
  readonly jitter: number;
  readonly loss: number;
  /** The bandwidth of each replica in each direction, or null for no limit. */
  readonly megabitsPerSecond: number | null;
  /** Each replica has `each` cores (see `Hardware`), or all replicas and clients use the same `shared` cores. */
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

/** For each f in `faults`, a protocol runs with as few replicas as it needs. */
export type Sizes = { readonly replicas: readonly number[] } | { readonly faults: readonly number[] };

export function sizesOf({ sizes }: { readonly sizes: Sizes }, protocol: string): readonly number[] {
  return "replicas" in sizes ? sizes.replicas : sizes.faults.map((f) => protocolNamed(protocol).replicasFor(f));
}
