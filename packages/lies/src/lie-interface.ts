/**
 * A message of the cluster's protocol. `kind` is its name, such as `prepare`. To print messages, see
 * docs/clusters/faults.md.
 */
export interface Message {
  readonly kind: string;
  readonly [field: string]: unknown;
}

/** What a lie knows about the lying replica and its cluster. */
export interface Liar {
  readonly id: number;
  /** The number of replicas in the cluster. */
  readonly replicas: number;
  /** How many of the replicas can be faulty. */
  readonly faults: number;
  /** The stake of each replica, if the cluster has stakes. `faults` is then an amount of stake. */
  readonly stakes?: readonly number[];
  /** All replicas that lie together, including this one. */
  readonly accomplices: readonly number[];
  /** Like `Math.random`, but returns the same numbers if you repeat a simulated run. */
  random(): number;
}

/**
 * Your own lie. The replica calls this function for each message that it wants to send, once for each receiver.
 * Return what to send instead: another message, an array of messages, or null to send nothing.
 * Return undefined to tell the truth.
 */
export type Lie = (message: Message, to: number | "client", liar: Liar) => Message | readonly Message[] | null | undefined;
