import type { ReplicaId } from "../../base/ids.ts";
import type { Signed } from "../../base/messages.ts";
import type { Batch } from "../replication/batch.ts";
import { type ReplicaConfig, signaturesMax } from "../replication/config.ts";

/** The signature checks that each account is paid in a status interval, even if nothing is decided. */
const PER_INTERVAL = 256;
/** What an account can spend at once, besides a large message and the batches in progress. */
const BURST = 2048;
/** Decoding and hashing this many bytes takes about as long as a signature check. */
const BYTES_PER_CHECK = 8 << 10;

/** These messages help a replica that is behind, so they must not have to compete with votes. */
const HELP: ReadonlySet<string> = new Set(["status", "checkpoint", "stable-checkpoint", "fetch-state", "state-nodes"]);
const ACCOUNTS = { votes: 0, help: 1, relayed: 2 } as const;

/**
 * Limits the signature checks that another replica can cause, even with valid messages.
 * A correct replica under load causes thousands per second, so no fixed rate would do. Instead, progress pays:
 * each executed batch pays every account as much as a correct replica can need for a batch. A message is read while
 * its account is below the limit, and is then charged in full. So a liar's work grows with the cluster's own work,
 * not with what it sends.
 */
export class Allowances {
  /** The unpaid checks of each replica's three accounts. */
  readonly #unpaid: Float64Array;
  readonly #limit: number;
  readonly #perBatch: number;

  constructor(config: ReplicaConfig, quorum: number) {
    this.#unpaid = new Float64Array(3 * config.replicas);
    this.#limit = BURST + signaturesMax(config) + (config.pipelineDepth + 1) * config.batchOperationsMax;
    // A few messages, and two certificates.
    this.#perBatch = 8 + 2 * quorum;
  }

  allows(from: ReplicaId, kind: string): boolean {
    return (this.#unpaid[accountOf(from, kind)] ?? 0) < this.#limit;
  }

  /** @param checks those of the signatures inside the message */
  charge(from: ReplicaId, { kind, payload, attachment }: Signed, checks: number): void {
    const account = accountOf(from, kind);
    // The client chooses a request's size, and can give the leader a small twin, which pays little when it executes.
    // If the size counted, the leader would soon refuse what correct replicas relay, and they would replace it.
    const bytes = kind === "request" ? 0 : payload.length + (attachment?.length ?? 0);
    // The message's own signature counts, too.
    this.#unpaid[account] = (this.#unpaid[account] ?? 0) + 1 + checks + Math.floor(bytes / BYTES_PER_CHECK);
  }

  /** Counts all requests of the batch, because a lying client could send some that never execute. */
  onBatch({ commands, bytes }: Batch): void {
    this.#pay(this.#perBatch + commands.length + (2 * bytes.length) / BYTES_PER_CHECK);
  }

  /** While the cluster makes progress without this replica, all accounts start afresh in each interval. */
  onInterval(isBehind: boolean): void {
    this.#pay(isBehind ? Number.POSITIVE_INFINITY : PER_INTERVAL);
  }

  #pay(checks: number): void {
    const unpaid = this.#unpaid;
    for (let account = 0; account < unpaid.length; account++) unpaid[account] = Math.max(0, (unpaid[account] ?? 0) - checks);
  }
}

function accountOf(from: ReplicaId, kind: string): number {
  // A liar can make a correct replica pass on costly blocks. That must not silence the replica itself.
  if (kind === "request" || kind === "fetched-block") return 3 * from + ACCOUNTS.relayed;
  return 3 * from + (HELP.has(kind) ? ACCOUNTS.help : ACCOUNTS.votes);
}
