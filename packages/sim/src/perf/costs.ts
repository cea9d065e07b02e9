import { type Digest, getOrCreate, type Ports, type Principal } from "@bft/core";
import { simPorts } from "../world/keys.js";
import type { Computer } from "./computer.js";

/**
 * Processor time in microseconds. `hashKb` is added for each KiB that is hashed, and `kb` for each KiB that is sent or received.
 * A replica spends `step` on each message or timer, and `execute` on each operation.
 */
export type Costs = Readonly<Record<keyof typeof COST_PROFILES.native, number>>;

/** `native` is a replica in a fast language that signs about as fast as libsodium. `free` is like a network emulator. */
export const COST_PROFILES = {
  native: { sign: 17, verify: 43, hash: 0.5, hashKb: 0.6, step: 6, receive: 10, send: 8, kb: 1, execute: 3 },
  free: { sign: 0, verify: 0, hash: 0, hashKb: 0, step: 0, receive: 0, send: 0, kb: 0, execute: 0 },
} as const;

/** All replicas receive the same array object, so its digest is really computed only once. */
const digests = new WeakMap<Uint8Array, Digest>();

export function meteredPorts(self: Principal, costs: Costs, computer: Computer, isTrusted: boolean): Ports {
  const real = simPorts(self);
  return {
    hash(bytes) {
      computer.spend(costs.hash + (bytes.length / 1024) * costs.hashKb);
      return getOrCreate(digests, bytes, () => real.hash(bytes));
    },
    sign(payload) {
      computer.spend(costs.sign);
      return real.sign(payload);
    },
    verify(signer, payload, signature) {
      computer.spend(costs.verify);
      return isTrusted || real.verify(signer, payload, signature);
    },
  };
}
