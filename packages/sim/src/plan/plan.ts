import type { ReplicaConfig } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { LinkImpairment } from "../faults.js";

/** A replica enters its cluster at a start or after a change of the members. The other moments are effects of its machine. */
export const MOMENTS = ["enter", "persist", "view-entered", "executed", "checkpoint-stable"] as const;
export type Moment = (typeof MOMENTS)[number];

/** The parts of a replica's data that can be lost or damaged without the rest. */
export const PARTS = ["record", "log", "state"] as const;
export type Part = (typeof PARTS)[number];

/** Files that an operator forgets to copy, or restores from an old copy. */
export const MISLAID = ["key", "cluster.json"] as const;
export type Mislaid = (typeof MISLAID)[number];

/** Everything that happens to one simulated cluster. Times are virtual milliseconds since the start. */
export interface Plan {
  /** Determines what the plan leaves open, such as the delay of each message. */
  readonly seed: number;
  readonly protocol: string;
  readonly service: string;
  readonly faults: number;
  readonly replicas: number;
  readonly clients: number;
  readonly settings: PlanSettings;
  readonly network: NetworkPlan;
  /** Replicas that lie from the start. There can be more than `faults` of them, to show how safety breaks. */
  readonly liars: readonly { readonly replica: number; readonly behaviour: string }[];
  /** Replicas that run as two copies with one key. They count as liars. Actions number the second copies after all replicas. */
  readonly twins: readonly number[];
  readonly lyingClients: readonly { readonly client: number; readonly behaviour: string }[];
  /** Sorted by time. */
  readonly actions: readonly Action[];
  readonly heal: Heal;
}

/** From `at` on, all links and `core` work. Within `withinMs`, clients must get all answers, and `core` must catch up. */
export interface Heal {
  readonly at: number;
  readonly core: readonly number[];
  readonly withinMs: number;
  /** Meanwhile, `idle` clients submit nothing new, and `busy` ones always have a request. By default, each submits one or a few. */
  readonly clients?: "idle" | "busy";
  /** Replicas outside the core that continue, but receive nothing. All others outside the core stop. */
  readonly deaf?: readonly number[];
  /** Further faults. Each one happens as soon as the core has recovered from the one before, and has the same time limit. */
  readonly trials?: readonly Trial[];
  /** If true, replicas of the core can stay behind. Only the clients' answers count. */
  readonly answersOnly?: true;
}

/**
 * `wipe`: the replica loses its disk, and restarts. `kill`: the others must finish without it. Then it restarts, too. `blackout`: the power
 * of all replicas fails at once.
 */
export type Trial = Readonly<{ kind: "wipe" | "kill"; replica: number } | { kind: "blackout" }>;

type Pace = "checkpointInterval" | "pipelineDepth" | "clientWindow" | "viewChangeTimeoutMs" | "statusIntervalMs";
type Limits = "batchOperationsMax" | "batchBytesMax" | "answerBytesMax" | "digestsPerStep";

export interface PlanSettings extends Required<Pick<ReplicaConfig, Pace | Limits>> {
  readonly clientRetryMs: number;
  readonly reads: "ordered" | "fast";
  /** If true, a stable checkpoint replaces the records before it. */
  readonly compact: boolean;
  /** What each operation costs in addition. A batch and each request have `REQUEST_STEPS_MAX` steps (core/src/service.ts). */
  readonly operationSteps: number;
  /** By default, all messages are signed. With MACs, replies and PBFT's commits are not. */
  readonly auth?: "macs";
  /** By default, half of the clients want their requests to be executed in the order in which they submit them. */
  readonly inOrder?: "never";
  /** The speed of each replica's clock, where 1 is true time. */
  readonly clockRates: readonly number[];
}

/** The behaviour of every link until the network heals. */
export interface NetworkPlan {
  readonly delayMsMin: number;
  readonly delayMsMax: number;
  /** Probability that a message is delayed by up to `lateMsMax`. */
  readonly late: number;
  readonly lateMsMax: number;
  readonly drop: number;
  readonly duplicate: number;
  /** Probability that a copy of a message arrives several seconds later, even if its sender has lost its disk since. */
  readonly echo: number;
  /** True if a message can overtake others on its link. Otherwise, links preserve the order, as TCP does. */
  readonly reorder: boolean;
  /** If true, replicas repeat themselves in vain: what a link has carried or lost once, it loses. */
  readonly once?: true;
}

export type Action = { readonly at: number } & Deed;

/** For a new kind, the compiler asks how the world carries it out and describes it (world.ts), and for its sentence in transcripts. */
export type Deed = Readonly<
  | { kind: "submit"; client: number; operations: readonly string[]; readOnly: boolean }
  /** The replica stops after `effects` more effects, counted while it is up, and loses at most the newest `torn` records. */
  | { kind: "crash" | "power-cut"; replica: number; effects: number; torn: number }
  /** A restart does nothing if the replica is up. While a replica is paused, its inputs wait. */
  | { kind: "restart" | "pause" | "resume" | "wipe"; replica: number }
  /**
   * The next correct replica to which this happens stops before a later change to its disk, and starts again after `ms`. So crashes hit the moments at
   * which replicas are vulnerable: between a vote and its record, just after a change of the leader, or before a commit has spread.
   */
  | { kind: "ambush"; moment: Moment; changes: number; torn: number; ms: number }
  /** The replica stops, and only this part of its data is lost or damaged. */
  | { kind: "damage"; replica: number; part: Part }
  /** The replica runs for the first time only now, and not from the beginning. */
  | { kind: "install"; replica: number }
  /** The replica stops. Its next start finds no key, or the `cluster.json` of its first cluster. */
  | { kind: "mislay"; replica: number; file: Mislaid }
  /** The operator's command to replace the replica ends after it has written the new key. */
  | { kind: "abandon"; replica: number }
  | { kind: "restart-client"; client: number }
  | { kind: "cut-client"; client: number; replicas: readonly number[] }
  /** Nothing passes from the replicas in `from` to those in `to`. A later impairment of these links replaces the cut, but no partition. */
  | { kind: "cut"; from: readonly number[]; to: readonly number[]; partition?: true }
  | { kind: "clog"; from: readonly number[]; to: readonly number[] }
  /** These links lose all messages of this kind, such as `commit`, or only those about one view. Then, `message` stands for every kind. */
  | { kind: "lose"; message: string; from: readonly number[]; to: readonly number[]; view?: number }
  /** The first correct replica that executes batch `seq` loses all links at that moment, and everything that is on its way. */
  | { kind: "isolate"; seq: number; ms: number }
  /** Makes the links from `from` to `to` unreliable. Null repairs them, even if they were cut. */
  | { kind: "impair"; from: readonly number[]; to: readonly number[]; impairment: LinkImpairment | null }
  | { kind: "mend" }
  /** From now on, the replica has this behaviour and these accomplices. Null makes it honest again. */
  | { kind: "behave"; replica: number; behaviour: string | null; accomplices: readonly number[] }
  /** From now on, the replica takes this long to handle each input. 0 restores the normal speed. */
  | { kind: "slow"; replica: number; inputMs: number }
  /** If the network loses everything, only these actions deliver messages. `message` is the id of one that somebody has sent (`messageIdOf`). */
  | { kind: "deliver"; message: string; receiver: number }
  /** A liar signs this message, and it arrives at once. Both parts are in hexadecimal. */
  | { kind: "tell"; replica: number; receiver: number; payload: string; attachment: string }
  | { kind: "fire"; replica: number; timer: string }
  | Change
>;

/** The operator changes the cluster: a replica with a new key takes over this id, or the cluster tolerates more or fewer faults. */
export type Change = Readonly<{ kind: "replace"; replica: number } | { kind: "grow" | "shrink"; faults: number }>;

export function lyingReplicas({ liars, twins, actions }: Plan): readonly number[] {
  const later = actions.flatMap((each) => (each.kind === "behave" && each.behaviour !== null ? [each.replica] : []));
  return [...new Set([...liars.map(({ replica }) => replica), ...twins, ...later])];
}

/** A fault of the links that lasts for at most this share of the timeout must not depose a leader. */
export const HICCUP_SHARE = 0.1;

/** Far more messages than any healthy run needs. */
export function messagesMax({ replicas, clients, actions }: Plan): number {
  return 1_000_000 + 20 * (replicas + clients) ** 2 * (100 + actions.length);
}

/** Maximum number of clients in a scenario, including the one without a name. */
export const CLIENTS_MAX = 8;

export const NO_FAULTS = { late: 0, lateMsMax: 0, drop: 0, duplicate: 0, echo: 0, reorder: false };

/** The cluster is like one that `bft up` creates, and nothing happens to it. */
export function quietPlan({ protocol, faults, service, seed }: Pick<Plan, "protocol" | "faults" | "service" | "seed">): Plan {
  const replicas = protocolNamed(protocol).replicasFor(faults);
  return {
    seed,
    protocol,
    service,
    faults,
    replicas,
    clients: CLIENTS_MAX,
    settings: {
      checkpointInterval: 128,
      pipelineDepth: 2,
      batchOperationsMax: 1_024,
      clientWindow: 64,
      viewChangeTimeoutMs: 1_500,
      statusIntervalMs: 250,
      clientRetryMs: 500,
      reads: "ordered",
      compact: true,
      digestsPerStep: 200,
      batchBytesMax: 8_192,
      operationSteps: 0,
      answerBytesMax: 1 << 20,
      clockRates: new Array(replicas).fill(1),
      inOrder: "never",
    },
    network: { delayMsMin: 1, delayMsMax: 2, ...NO_FAULTS },
    liars: [],
    twins: [],
    lyingClients: [],
    actions: [],
    heal: { at: Number.POSITIVE_INFINITY, core: [], withinMs: 0 },
  };
}
