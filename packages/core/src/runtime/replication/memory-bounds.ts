import { sum } from "../../base/collections.ts";
import type { QuorumSystem } from "../../base/quorum.ts";
import { mostFaulty } from "../../base/stakes.ts";
import { LINK_LIMITS } from "../../base/wire/link-limits.ts";
import { answerBytes, answerBytesMax, largestBatch, proposalBytesMax, type ReplicaConfig, signaturesMax } from "./config.ts";
import { CLAIM_BYTES_MAX, WIRE_LIMITS } from "./messages.ts";

// Everything that lying replicas and clients can make a correct replica keep in memory. The code that keeps a thing
// takes its limit from here. Some rows instead follow from the window and a rule, such as "one vote for each number".
//
// The sum (`memoryBound`) for the default settings, with four replicas, one of which lies, and one lying client:
//
//   PBFT                                                1,075 MiB, or 281 MiB without `batchesOfOtherViews`
//   a protocol of one file, such as HotStuff              276 MiB
//   a protocol of one file with `window`                1,401 MiB
//   a protocol of one file with links                     507 MiB
//
// It takes every row as full at once, and counts the bytes of messages, not the objects that hold them. It leaves out:
// - `states`, whose size depends on the service. A state includes the last `clientWindow` results of each client.
// - What a protocol of one file itself remembers, asks for (one-file/replica/fetching.ts), or gives as proof of a
//   decision.
// - The excess of one message that is larger than `heard` allows for all. Each pile keeps its latest message.
// - The small messages in `heard`, such as votes, of which only the number is limited.
// - Oversized batches and votes from the time of an earlier release (one-file/replica/earlier-forms.ts).
// - About a megabyte for the digests of small records (one-file/replica/hashes.ts).
// - A few numbers for each client (active-clients.ts).
// - Connections that have not authenticated yet, and effects that wait for the disk (net/src/context.ts).

/** What runs a protocol that tolerates lies. The last two have the rows of `one-file`, too. */
export type Runtime = "pbft" | "one-file" | "with-window" | "with-links";

/** One row of the table: a replica keeps at most `count` things, and each has at most `bytes`. */
interface Bound {
  readonly keptIn: Runtime | "all";
  readonly count: (config: ReplicaConfig) => number;
  readonly bytes: (config: ReplicaConfig, system: QuorumSystem) => number;
  /** Further limits, which don't change the sum. */
  readonly also?: Readonly<Record<string, number | ((config: ReplicaConfig) => number)>>;
}

const KIB = 1 << 10;
const MIB = 1 << 20;

/** The window of a protocol of one file reaches this much further than that of PBFT. */
export const SPARE_BATCHES = 16;
/** A block that no leader reaches within so many rounds is never executed. Its author proposes the requests again. */
export const ROUNDS_KEPT = 24;
/** A correct primary has at most `pipelineDepth` batches in progress, but a backup can be a little behind. */
const BATCHES_BEHIND = 6;

const once = () => 1;
const perLiar = (config: ReplicaConfig) => mostFaulty(config);
const slots = ({ checkpointInterval }: ReplicaConfig) => 2 * checkpointInterval;
const heardBytes = (config: ReplicaConfig) => 8 * proposalBytesMax(config);

/** The largest view-change of a correct replica: a quorum of votes for each slot, and up to two for checkpoints. */
function viewChangeBytes(config: ReplicaConfig, { quorum }: QuorumSystem): number {
  return (slots(config) + 2) * quorum * CLAIM_BYTES_MAX;
}

export const MEMORY_BOUNDS = {
  /**
   * Requests that wait for a batch (request-pool.ts). Direct requests have one share, and so do those that each other
   * replica relays. Even a small share has room for several of the largest requests.
   */
  requests: {
    keptIn: "all",
    count: ({ replicas }) => replicas,
    bytes: ({ replicas, batchBytesMax }) => Math.max((64 * MIB) / replicas, 8 * batchBytesMax),
  },
  /** For each connection: the frames that the peer doesn't read, and the one that it is sending. */
  replicaLinks: { keptIn: "all", count: perLiar, bytes: () => LINK_LIMITS.queueBytesMax + LINK_LIMITS.frameBytesMax },
  clientLinks: {
    keptIn: "all",
    count: ({ clients }) => clients,
    bytes: () => LINK_LIMITS.clientQueueBytesMax + LINK_LIMITS.clientFrameBytesMax,
  },
  /** The batches before the stable checkpoint, for replicas that are behind (recovery/catch-up.ts). */
  oldBatches: { keptIn: "all", count: once, bytes: () => 32 * MIB, also: { checkpointIntervals: 16 } },
  /**
   * Besides the checkpoints in the window: `older` ones that other replicas can fetch (recovery/checkpoint.ts), one for
   * each replica that is fetching (recovery/state-transfer.ts), and one for each client's backup (held-states.ts).
   * States share their unchanged entries.
   */
  states: {
    keptIn: "all",
    count: (config) => perLiar(config) + config.clients,
    bytes: () => 0,
    also: { older: 4, statusIntervalsLent: 128 },
  },

  /** The batch of each slot. Until they are executed, they have a lower limit (pbft/hardening/budget.ts). */
  batches: {
    keptIn: "pbft",
    count: slots,
    bytes: proposalBytesMax,
    also: { unexecutedBytes: (config) => (config.pipelineDepth + BATCHES_BEHIND) * proposalBytesMax(config) },
  },
  /**
   * For each slot: the batch of its certificate, that of the last view (pbft/log.ts), and at a new primary one for each
   * view-change (pbft/hardening/retransmission.ts).
   */
  batchesOfOtherViews: { keptIn: "pbft", count: (config) => (2 + config.replicas) * slots(config), bytes: proposalBytesMax },
  /** Each replica's first prepare and commit for each slot, and its first vote for each of two checkpoints. */
  votes: { keptIn: "pbft", count: (config) => perLiar(config) * (2 * slots(config) + 2), bytes: () => CLAIM_BYTES_MAX },
  /** Each replica's latest view-change. A larger one is not read (pbft/hardening/budget.ts). */
  viewChanges: { keptIn: "pbft", count: perLiar, bytes: viewChangeBytes },
  /** The new-view of the current view. A larger one is not read either. */
  newView: {
    keptIn: "pbft",
    count: once,
    bytes: (config, system) => config.replicas * viewChangeBytes(config, system) + slots(config) * CLAIM_BYTES_MAX,
  },
  /** Each replica's latest status and `decided`, and one short new-view. Their formats limit their lists. */
  reports: {
    keptIn: "pbft",
    count: (config) => 2 * perLiar(config) + 1,
    bytes: () => (WIRE_LIMITS.slotsMax + WIRE_LIMITS.replicasMax) * CLAIM_BYTES_MAX,
  },
  /** With MACs: fetched batches that too few replicas have confirmed (pbft/hardening/catch-up.ts). */
  unconfirmedBatches: { keptIn: "pbft", count: once, bytes: (config) => answerBytesMax(config) + proposalBytesMax(config) },
  /** Votes whose signatures need no second check (known-signatures.ts). Votes are far below this size. */
  knownVotes: { keptIn: "pbft", count: (config) => slots(config) * config.replicas, bytes: () => KIB },

  /**
   * Each sender's latest messages (one-file/replica/heard.ts). A liar can displace only its own.
   * Of a kind with `counts: "first"`, the hashes of so many `displaced` ones stay (first-votes.ts).
   */
  heard: {
    keptIn: "one-file",
    count: perLiar,
    bytes: heardBytes,
    also: { messages: 256, ofKind: 32, displaced: 256, smallBytes: KIB },
  },
  /** The decided batches after the stable checkpoint. */
  decisions: { keptIn: "one-file", count: (config) => slots(config) + SPARE_BATCHES, bytes: largestBatch },
  /** What each replica says that it has executed (one-file/replica/witnesses.ts). */
  witnessed: { keptIn: "one-file", count: perLiar, bytes: (config) => answerBytes(config) + largestBatch(config) },
  /** Under the earlier rules: the names of oversized batches and votes (one-file/replica/earlier-forms.ts). */
  largePartsShown: { keptIn: "one-file", count: perLiar, bytes: () => 32 * KIB, also: { ofSender: 256 } },
  /**
   * What needs no second check of its signatures (one-file/replica/reader.ts).
   * Larger certificates are not remembered, because a liar can send one in many orders.
   */
  knownBatches: { keptIn: "one-file", count: () => 64, bytes: largestBatch },
  knownCertificates: { keptIn: "one-file", count: () => 512, bytes: () => 64 * KIB },
  knownSignatures: { keptIn: "one-file", count: (config) => 2 * signaturesMax(config), bytes: () => KIB },

  /**
   * Each sender's proposals and votes for each number (one-file/replica/heard.ts).
   * Beyond the pipeline, its proposals for all unexecuted numbers together must fit into `bytes`, too.
   */
  heardOfSlots: {
    keptIn: "with-window",
    count: (config) => perLiar(config) * (slots(config) + SPARE_BATCHES),
    bytes: heardBytes,
    also: { ofKind: 4 },
  },
  /**
   * Proposals in the pipeline that wait for other replicas to vouch for their requests (one-file/replica/replica.ts).
   */
  unprovenProposals: {
    keptIn: "with-window",
    count: (config) => perLiar(config) * config.pipelineDepth,
    bytes: proposalBytesMax,
  },

  /** Each sender's blocks that wait for what they link to (one-file/links/waiting.ts). */
  waitingBlocks: { keptIn: "with-links", count: perLiar, bytes: heardBytes, also: { blocks: ({ replicas }) => 64 + replicas } },
  /**
   * A liar's blocks in the DAG (one-file/links/store.ts): in each round, one through each other replica. The count is
   * for one liar, and for one commit in each round. Rounds without a commit stay until a later one commits.
   * `rivals` covers all routes of two liars. More liars can add a surplus (one-file/links/surplus.ts).
   */
  blocks: {
    keptIn: "with-links",
    count: (config) => (config.replicas - 1) * (slots(config) + SPARE_BATCHES + ROUNDS_KEPT),
    bytes: largestBatch,
    also: { rivals: ({ replicas }) => 2 * replicas, surplusPerInterval: 64, roundsAhead: 64 },
  },
} satisfies Readonly<Record<string, Bound>>;

/** The sum of the table in bytes, if f replicas and all of `config.clients` lie. */
export function memoryBound(runtime: Runtime, config: ReplicaConfig, system: QuorumSystem): number {
  const applying = ["all", runtime, ...(runtime.startsWith("with-") ? ["one-file"] : [])];
  const rows: readonly Bound[] = Object.values(MEMORY_BOUNDS);
  return sum(rows, ({ keptIn, count, bytes }) => (applying.includes(keptIn) ? count(config) * bytes(config, system) : 0));
}
