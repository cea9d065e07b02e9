import { type QuorumSystem, type Staked, stakeOf } from "@bft/core";
import type { LinkFault } from "@bft/net";
import type { Answers } from "./answers.ts";
import type { Fact, Loss } from "./history.ts";
import type { HurtLiar } from "./lies/standing.ts";
import type { ToldLie } from "./lies/told.ts";

/** What was last read from a replica or a twin. */
export interface NodeView {
  readonly replica: number;
  readonly isTwin: boolean;
  readonly process: "starting" | "running" | "paused" | "down";
  readonly pid: number | null;
  /** Null if the node doesn't answer. */
  readonly height: number | null;
  /** The latest height that it has reported, even if it has ended since. */
  readonly lastHeight?: number;
  readonly position: Answers["position"] | null;
  /** The line of its output, or the end of its process, by which it has failed since it last started. */
  readonly failure: string | null;
  /** True if it has failed, and gets no more blocks. */
  readonly hasHalted: boolean;
  /** Why it could not start, or how it has ended, if that need not be its own fault. */
  readonly whyDown: string | null;
  /** True if `whyDown` is from `cannotStart` in the node's file. */
  readonly isExcused?: boolean;
  /** Set while one of its programs is overdue with its port, after a restart. */
  readonly hangs?: string | undefined;
  /** The latest answer of `isReady`. */
  readonly isReady: boolean;
  /** Why something could not be read. */
  readonly problem: string | null;
  readonly log: string;
  /** Set while a wiped node cannot start, for example because no peer answers. */
  readonly waitsFor?: string | undefined;
  /** Set if `bft restart` has given it a slow disk, another program or another application. */
  readonly slowDiskMs?: number | undefined;
  readonly tracksWrites?: boolean | undefined;
  /** Set if it has failed with tracked writes, perhaps because of them, and was started again without. */
  readonly whyUntracked?: string | undefined;
  readonly program?: string | undefined;
  readonly app?: string | undefined;
}

/** Something that has happened to the cluster, for people. Events are numbered in their order. */
export type NodeEvent = Readonly<{
  number: number;
  /** What the wall clock showed. */
  atMs: number;
  /** The time of `traceNow`. */
  steadyMs: number;
  text: string;
  tone: "plain" | "warn" | "bad" | "lying";
  /** Set if the event is about the process of a replica. */
  change?: Readonly<{ kind: "down" | "paused" | "resumed"; replica: number }>;
}>;

/** The lies on the ABCI connections. */
export interface AppLiesView {
  readonly arePossible: boolean;
  /** The replicas that lie now. `count` is the number of their lies, and `whyNot` why a turn has had none. */
  readonly lying: readonly Readonly<{
    replica: number;
    lie: string;
    count: number;
    latest: ToldLie | null;
    whyNot: string | null;
  }>[];
  readonly hurt: readonly HurtLiar[];
  /** A lie whose file says that it must be refused, and to which honest replicas have certainly agreed. */
  readonly unrefused: string | null;
}

/** Everything that the supervisor knows about a cluster of nodes at one moment. */
export interface NodesView {
  /** False in the view that commands make up for a cluster without a supervisor. */
  readonly isRunning: boolean;
  /** Set in the view that the dashboard makes up when it cannot ask the supervisor. */
  readonly unreached?: Readonly<{ kind: "replaced" } | { kind: "silent"; error: string }>;
  /** Whether the node's file has `position`. */
  readonly hasPositions: boolean;
  /** Those of the present voters (voters.ts). Only a supervisor knows them. */
  readonly quorums?: QuorumSystem;
  /** The replicas by id, and then the twins. */
  readonly nodes: readonly NodeView[];
  readonly links: readonly (LinkFault & Readonly<Record<"from" | "to", number>>)[];
  /** True while `bft byzantine` holds back messages. */
  readonly isArranging: boolean;
  /** The replicas that have ever had a twin, or have lied to the application since their latest wipe. */
  readonly liars: readonly number[];
  readonly appLies?: AppLiesView;
  /** The replicas that count as faulty because they have lost their data (wipes.ts). */
  readonly wiped?: readonly number[];
  /** The hashes of the latest heights, or of those around the fork, by replica. Null if it has not been read. */
  readonly blocks: readonly { readonly height: number; readonly hashes: readonly (string | null)[] }[];
  /** The lowest height at which replicas that never had a twin disagree. */
  readonly fork: Fact<"conflict"> | null;
  readonly evidence: readonly Fact<"evidence">[];
  /** The time since the last new block. Null if the system makes blocks only for requests. */
  readonly quietMs: number | null;
  readonly events: readonly NodeEvent[];
}

/** What has become of the requests that the check itself has submitted. */
export interface ProbeResult {
  readonly isServed: boolean;
  /** Set if the nodes have refused them. */
  readonly refusal: string | null;
  /** How many blocks have come since the first of them was submitted. */
  readonly blocks: number;
  /** Whether those blocks have any operation. */
  readonly hasOperations: boolean;
}

/** What `bft check` judges. */
export interface NodesReading {
  readonly view: NodesView;
  readonly failures: readonly Fact<"failure">[];
  readonly ends?: readonly Fact<"ended">[];
  readonly overdue?: Fact<"overdue"> | null;
  /** The latest loss of data or votes that has made more faults than the protocol is safe with. */
  readonly excess?: Fact<"wiped" | "amnesia"> | null;
  /** The replicas that need a block which all others have pruned. */
  readonly stranded?: readonly number[];
  /** Null if the node's file has no sample. */
  readonly probe?: ProbeResult | null;
  readonly readsLogs: boolean;
  /**
   * Only if the system tolerates lies: how many honest proposals the logs show, and the first that was refused.
   * The replicas in `unmatched` have logged a refusal without its proposal.
   */
  readonly proposals?: Readonly<{ count: number; unmatched?: readonly number[]; refusal: Fact<"refusal"> | null }>;
  /** Of the users' lies that must be refused: those that were, and the first that was not. */
  readonly challenges?: Readonly<{ lies: readonly string[]; unrefused: Fact<"unrefused"> | null }>;
  /** For each replica, the heights whose hashes were read, and the height up to which they should have been. */
  readonly compared: readonly Readonly<Record<"from" | "to" | "wanted", number>>[];
  /** The latest acknowledged requests, and what each replica has at that height, or had before it pruned the block. */
  readonly requests: readonly (Fact<"acknowledged"> &
    Readonly<{ found: readonly Presence[]; formerHolders?: readonly number[] }>)[];
  readonly losses?: readonly Loss[];
  readonly olderRequests: number;
  /** Each replica's height before the wait, and the height to reach. Null if nothing can cause a block. */
  readonly progress: Readonly<{ before: readonly (number | null)[]; goal: number; withinMs: number }> | null;
  /** True if a command has started or ended a fault during the check. */
  readonly haveFaultsChanged: boolean;
  /** True if the supervisor had no time to spare while it waited for blocks, so that its relays were slow. */
  readonly wasOverloaded?: boolean;
  /** The system calls that tracking has denied to a replica since its latest block. */
  readonly denied?: readonly Readonly<{ replica: number; call: string }>[];
}

/**
 * - `behind`: the node has not reached that height.
 * - `pruned`: the node had dropped the block, or never had it, when bft first asked.
 * - `dropped`: the node had the block before a restart, and has either pruned or lost it.
 * - `refused`: the node had the block before a restart, but now refuses it, and its latest block too.
 * - `unlisted`: the node's file doesn't list a block's operations.
 */
export type Presence = "present" | "absent" | "behind" | "dropped" | "pruned" | "refused" | "unread" | "unlisted";

/** The running replicas with the most stake that reach each other, perhaps through others. */
export function mainGroup({ nodes, links }: Pick<NodesView, "nodes" | "links">, system: Staked): readonly number[] {
  const up = nodes.filter(({ isTwin, process }) => !isTwin && (process === "running" || process === "starting"));
  const isCut = (a: number, b: number) => links.some(({ from, to, cut }) => cut && from === a && to === b);
  const groups = up.map((first) => {
    const group = new Set([first.replica]);
    for (const id of group) for (const { replica } of up) if (!isCut(id, replica) && !isCut(replica, id)) group.add(replica);
    return [...group];
  });
  return groups.sort((a, b) => stakeOf(system, b) - stakeOf(system, a))[0] ?? [];
}
