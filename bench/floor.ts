import { randomBytes } from "node:crypto";
import { range, replicaId, replicaPrincipal, sum } from "@bft/core";
import { generateKeyPair, Keyring, portsOf, selectScheme } from "@bft/net";
import { median } from "./report.ts";

// The floor of a write is the CPU time of the signatures and hashes that it needs, in its client and in all replicas.
// It leaves out what many writes can share: votes, the fixed cost of a batch's signature, and the hashes of the state
// at a checkpoint. So it is a lower bound for today's messages, and no cluster reaches it.

/** `sign` and `check` are for a short message. `signValue` and `checkValue` are what a value in the message adds. */
const STEPS = ["sign", "check", "signValue", "checkValue", "hashValue"] as const;

/** A number for each cryptographic step: its CPU time in µs, or how often a write needs it. */
export type CryptoSteps = Readonly<Record<(typeof STEPS)[number], number>>;

/** For clusters that tolerate one fault. */
export const STEPS_PER_WRITE: Readonly<Record<string, CryptoSteps>> = {
  // The client signs the request, two replicas check it, and all four hash its batch. The client checks two replies.
  PBFT: { sign: 3, check: 4, signValue: 1, checkValue: 2, hashValue: 4 },
  // The leader checks the request and signs the entry, which both followers check. All three hash it, and one replies.
  Raft: { sign: 2, check: 2, signValue: 2, checkValue: 3, hashValue: 3 },
};

export function floorUs(counts: CryptoSteps, costs: CryptoSteps): number {
  return sum(STEPS, (step) => counts[step] * costs[step]);
}

/** About the size of a reply. A keyring would remember the signature of a much shorter message. */
const SHORT_BYTES = 100;
const [ROUNDS, CALLS_PER_ROUND] = [7, 200];

/** Times the functions that replicas and clients use. */
export function cryptoCosts(valueBytes: number): CryptoSteps {
  const scheme = selectScheme("auto");
  const { seed, publicKey } = generateKeyPair(scheme);
  const self = replicaPrincipal(replicaId(0));
  const ports = portsOf(new Keyring({ scheme, clusterId: randomBytes(16), keys: [{ principal: self, publicKey }], self, seed }));
  const costsOf = (payload: Uint8Array) => {
    const signature = ports.sign(payload);
    return { sign: cpuUsOf(() => ports.sign(payload)), check: cpuUsOf(() => ports.verify(self, payload, signature)) };
  };
  const request = randomBytes(SHORT_BYTES + valueBytes);
  const [short, long] = [costsOf(randomBytes(SHORT_BYTES)), costsOf(request)];
  const hashValue = cpuUsOf(() => ports.hash(request));
  return { ...short, signValue: long.sign - short.sign, checkValue: long.check - short.check, hashValue };
}

function cpuUsOf(work: () => unknown): number {
  const round = () => {
    const before = process.cpuUsage();
    for (const _ of range(CALLS_PER_ROUND)) work();
    const { user, system } = process.cpuUsage(before);
    return (user + system) / CALLS_PER_ROUND;
  };
  return median(range(ROUNDS).map(round));
}
