import { protocolNamed } from "@bft/core/protocols";
import type { Costs } from "./computer.ts";

/** Everything that determines the result of one run. The name of a saved run contains a hash of this object's JSON. */
export interface Setting {
  readonly protocol: string;
  readonly service: string;
  readonly replicas: number;
  /** The round trips between all regions. Replicas and clients are assigned to the regions in turn. */
  readonly roundTripMs: readonly (readonly number[])[];
  /**
   * Both are shares from 0 to 1. Each delay grows by a random share of up to `jitter`.
   * `loss` is the share of lost packets.
   */
  readonly jitter: number;
  readonly loss: number;
  /** The bandwidth of each replica in each direction, or null for no limit. */
  readonly megabitsPerSecond: number | null;
  /** Either each replica has its own cores, or all replicas and clients share some cores. */
  readonly cores: { readonly each: number; readonly handOverUs?: number } | { readonly shared: number };
  readonly costs: Costs;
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

/**
 * `rate`: requests become due at random times, this many per second.
 * `outstanding`: each client always has this many open requests.
 */
export type Load = { readonly clients: number } & ({ readonly rate: number } | { readonly outstanding: number });

export function faultsOf(protocol: string, replicas: number): number {
  const core = protocolNamed(protocol);
  let faults = 0;
  while (core.replicasFor(faults + 1) <= replicas) faults += 1;
  return faults;
}

export type Sizes = { readonly replicas: readonly number[] } | { readonly faults: readonly number[] };

export function sizesOf({ sizes }: { readonly sizes: Sizes }, protocol: string): readonly number[] {
  return "replicas" in sizes ? sizes.replicas : sizes.faults.map((f) => protocolNamed(protocol).replicasFor(f));
}
