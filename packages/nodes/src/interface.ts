/** How `bft up --node` runs the unchanged nodes of one system, and reads them (docs/nodes/custom.md). */
export interface NodeSystem {
  /** The name on screens, such as "CometBFT". */
  readonly title: string;
  /** With `lies`, a cluster has 3f+1 replicas. With `crashes`, it has 2f+1. */
  readonly tolerates: "lies" | "crashes";
  /**
   * How the links get through the relays of bft.
   * - `per-peer`: each node has its own list of peers, and dials `cluster.portTo(node, peer)`.
   * - `shared`: all nodes know a peer by the same address, `cluster.portTo(peer, peer)`. Needs Linux.
   * - `joined`: nodes dial nobody. A relay dials both ends, so the handshake must be the same on both sides.
   */
  readonly wiring: "per-peer" | "shared" | "joined";
  readonly program?: Program;
  /** True if `setUp` gives each node its `stake`. */
  readonly acceptsStakes?: boolean;
  /** The value of `cluster.app` if the user gives no `--app`. Without this field, bft refuses that flag. */
  readonly defaultApp?: string;
  /** True if the height grows only when there are requests. */
  readonly idles?: boolean;
  /** True if `submit` understands `set x 1` and `get x`. Scenarios then judge whether the answers are linearizable. */
  readonly isStore?: boolean;
  /** Matches a line of a node's output which says that the node has failed, such as a panic. */
  readonly failure?: RegExp;
  /** Lines which show that a node ends because of how it is set up. That is no failure, and bft says `why`. */
  readonly cannotStart?: readonly { readonly line: RegExp; readonly why: string }[];
  /** True if a node forgets what it has signed whenever it ends. A fork after more than f such ends is not its bug. */
  readonly votesInMemory?: boolean;
  /** True if the engine connects to its application again. Otherwise, it restarts too after `--only app`. */
  readonly survivesApp?: boolean;
  /** If true, `bft test` causes power failures; if false, it never does; otherwise it does on request. */
  readonly survivesPowerFailures?: boolean;
  /** Allows `bft restart --wipe`. */
  readonly wipe?: Wiping;

  /**
   * Throws if a value of `--app` doesn't fit, for example because of its version. Runs before bft changes anything.
   * Without the field `program`, it gets the values of `--program` too.
   */
  checkApp?(app: string, run: Cluster["run"]): void | Promise<void>;
  /** Writes keys and configuration into the folders of `cluster.replicas`. Runs once, for a new cluster. */
  setUp?(cluster: Cluster): void | Promise<void>;
  /** Creates tables or streams after the first start. bft calls it until it has succeeded once. */
  setUpRunning?(cluster: Cluster): void | Promise<void>;
  /** The programs of one node, in the order in which they start. They must stay in the foreground. */
  commands(node: Node, cluster: Cluster): readonly Command[];
  /** The height of the node's latest block, or 0 before the first. Throws while the node doesn't answer. */
  height(node: Node, cluster: Cluster): Promise<number>;
  /** The node's own copy of a block, from height 1 on. Throws if the node has pruned it. */
  blockAt(node: Node, height: number, cluster: Cluster): Promise<Block>;

  /** False while a node answers but takes no part, for example because it knows no leader. bft keeps asking. */
  isReady?(node: Node, cluster: Cluster): Promise<boolean>;
  /** Resolves when the operation is in a block. Throws if the node refuses it. */
  submit?(node: Node, operation: string, cluster: Cluster): Promise<Receipt>;
  /** A harmless operation that contains `word`. bft submits it to test progress, or to make two blocks differ. */
  sample?(word: string): string;
  /** The next operation of a client of `bft test`, which submits it to this node. Without it, `sample` is the load. */
  load?(node: Node, turn: Turn, cluster: Cluster): string | Promise<string>;
  /** Asks only this node about an operation, without submitting it. That must not change its state. */
  query?(node: Node, operation: string, cluster: Cluster): Promise<unknown>;
  position?(node: Node, cluster: Cluster): Promise<Position>;
  /** Those who vote on the next block. Without this function, bft assumes that they never change. */
  voters?(node: Node, cluster: Cluster): Promise<readonly Voter[]>;
  /** Allows `bft byzantine`. The twin's folder is a copy of its replica's; give it another identity on the network. */
  setUpTwin?(twin: Node, cluster: Cluster): void | Promise<void>;
  /** Runs before each start of a wiped node, until it has caught up. If it throws, bft waits, and calls it again. */
  setUpWiped?(node: Node, joining: Joining, cluster: Cluster): void | Promise<void>;
  /** Allows `--state-sync`. True if a wiped peer could fetch a snapshot from this node now. */
  hasSnapshot?(node: Node, cluster: Cluster): boolean | Promise<boolean>;
  /** For CometBFT: the validator's address, in hexadecimal digits. With it, bft reads in the logs who refused whom. */
  validatorAddress?(node: Node, cluster: Cluster): string;
  /** For CometBFT: its latest decision. Lies to the application need this, `validatorAddress` and `relayTo`. */
  lastDecision?(node: Node, cluster: Cluster): Promise<Decision>;
}

/** What a wipe leaves in a node's folder, and what the node then needs. Paths are relative to that folder. */
export interface Wiping {
  /** The files and folders with its keys and configuration. */
  readonly keeps: readonly string[];
  /**
   * The files that keep it from signing twice. They stay, except with `--forget-votes`.
   * The list is empty if the node returns as a new member. Without this field, each wipe loses what it has signed.
   */
  readonly votes?: readonly string[];
  /** True if a node cannot catch up by itself once the others have pruned its next block. */
  readonly needsOldBlocks?: boolean;
  /** Matches a line which says that a wiped node has given up because it reached no peer. bft starts it again. */
  readonly retryAfter?: RegExp;
}

/** How a wiped node gets its data back. */
export interface Joining {
  /** The other honest replicas that answer and have their data, the furthest first. There might be none. */
  readonly sources: readonly Node[];
  readonly usesStateSync: boolean;
}

/** The program that the user must have installed. */
export interface Program {
  /** A command that prints its version, such as `["etcd", "--version"]`. */
  readonly version: readonly string[];
  /** What that command must print. */
  readonly accepts: RegExp;
  /** Ends the error message, such as "install version 3.5 with: …". */
  readonly advice: string;
}

/** A replica or its twin. It must listen only on 127.0.0.1, and its ports never change. */
export interface Node {
  /** Replicas have the ids 0 to n-1. The twin of replica i has the id n+i. */
  readonly id: number;
  /** The replica whose key it signs with. */
  readonly replica: number;
  readonly stake: number;
  /** An existing folder for all its files. */
  readonly dir: string;
  readonly peerPort: number;
  readonly clientPort: number;
  readonly sparePorts: readonly [number, number, number];
  /** Only in `commands`, for a node that is to lie to its application: the port at which its engine must seek that. */
  readonly relayPort?: number;
  /** Asks `clientPort` over HTTP, and parses the answer as JSON. With a `body`, this is a POST of that JSON. */
  http<Answer>(path: string, body?: unknown): Promise<Answer>;
  /** Like `http`, for an answer with one value of JSON in each line. Leaving the loop closes the connection. */
  stream<Answer>(path: string, body?: unknown): AsyncIterable<Answer>;
}

/** The nodes of one cluster, and its settings. */
export interface Cluster {
  readonly replicas: readonly Node[];
  /** One for each replica, whether it runs or not. Empty if the system has no `setUpTwin`. */
  readonly twins: readonly Node[];
  /** The value of `--app`, or "" if the system has none. `bft restart --app` changes it for one node. */
  readonly app: string;
  /** The folder in which the user created the cluster. */
  readonly cwd: string;
  /** The port of the relay on 127.0.0.1 through which `from` reaches the `peerPort` of `to`. */
  portTo(from: Node, to: Node): number;
  /** Runs a program to its end, and returns what it has printed. Throws if it fails. */
  run(...words: readonly string[]): Promise<string>;
}

/** One process of a node. */
export interface Command {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** Further arguments, which are known only once the earlier commands run. */
  readonly moreWords?: () => Promise<readonly string[]>;
  /** Matches the names of the variables that the program must not inherit from `bft up`. */
  readonly unset?: RegExp;
  /** Added to the environment of `bft up`. */
  readonly env?: Readonly<Record<string, string>>;
  /** By default, the node's folder. */
  readonly cwd?: string;
  /** The next command starts only when this port is open. */
  readonly opens?: number;
  /** For an engine that connects to `relayPort`: the port at which its application serves ABCI. */
  readonly relayTo?: number;
}

/** What a node has decided at one height. */
export interface Block {
  /** Equal at two nodes exactly if they have decided the same. At most 200 characters. */
  readonly hash: string;
  /** The operations in the block, as they were submitted. `bft check` looks for acknowledged ones here. */
  readonly operations?: readonly string[];
  /** Proofs in the block that `replica` signed twice at `height`. */
  readonly evidence?: readonly { readonly replica: number; readonly height: number }[];
  /** The blocks at the next heights, if the same answer of the node has them. bft then doesn't ask for them. */
  readonly nextBlocks?: readonly Block[];
}

/** A client's turn to send a request. Its previous request has been answered, or given up. */
export interface Turn {
  /** From 0 to 7, unless the user gives `--clients`. */
  readonly client: number;
  /** The number of its earlier turns in this cluster. */
  readonly count: number;
  /** A random number below 2^31. It is the same when a finding is repeated, and so are `key` and `value`. */
  readonly seed: number;
  /** Such as `k5`. A few keys come often, and many seldom. */
  readonly key: string;
  /** Mostly a new number; sometimes empty, one digit, or a long word. */
  readonly value: string;
}

/** A validator, or a member that votes. */
export interface Voter {
  /** Null if it is none of the replicas. It then counts as down. */
  readonly replica: number | null;
  readonly stake: number;
}

/** Fields that a thrown error can have. */
export interface ErrorDetails {
  /** From `submit`: the operation has certainly had no effect, and might succeed later. bft tries again. */
  readonly canRetry?: boolean;
  /** From `blockAt`: the node has pruned all blocks below this height. bft then needn't search for the oldest one. */
  readonly prunedBelow?: number;
}

/** A node's acknowledgement of an operation. */
export interface Receipt {
  /** The block that contains it. */
  readonly height: number;
  /** False if the application has refused it in that block. */
  readonly ok?: boolean;
  readonly result?: string;
  /** The operation as `blockAt` lists it, if that differs from the submitted text. */
  readonly listedAs?: string;
  /** Only for an operation that is in no block: the value that it has read at `height`, or null for none. */
  readonly valueRead?: string | null;
}

/** How far a node is with its next block. */
export interface Position {
  readonly height: number;
  /** The round, view or term. */
  readonly round: number;
  readonly step: string;
  /** The replica that proposes. */
  readonly leader?: number | null;
  /** By phase, the vote that the node has from each replica: a hash, "nil", or null for none. At most 4 phases. */
  readonly votes?: Readonly<Record<string, readonly (string | null)[]>>;
}

/** The latest height that a node has decided. */
export interface Decision {
  readonly height: number;
  /** The replicas whose votes it had at that moment. Empty if it has forgotten them. */
  readonly voters: readonly number[];
}

/**
 * A user's own lie of a validator on CometBFT (docs/nodes/simulation.md). Each function gets the truth, and returns
 * what to send instead, or undefined to be honest this time. A string stands for its bytes in UTF-8.
 */
export interface ValidatorLie {
  /** Changes the transactions that the application's PrepareProposal has returned. */
  proposal?(txs: Uint8Array[], liar: LyingValidator): readonly (Uint8Array | string)[] | undefined;
  /** Changes the previous block's votes, which the application injects into its proposal. */
  commit?(commit: ExtendedCommit, liar: LyingValidator): ExtendedCommit | undefined;
  /** Changes what the application's ExtendVote has returned. CometBFT signs the result. */
  extension?(extension: Uint8Array, liar: LyingValidator): Uint8Array | string | undefined;
  /** If true, the extension comes only after the others have decided, so that they don't verify it. */
  readonly isLate?: boolean;
  /** If true, it is a violation that the false proposal is decided, or that a validator accepts the false extension. */
  readonly mustBeRefused?: boolean;
}

/** What a validator knows when it lies. */
export interface LyingValidator {
  readonly height: number;
  /** Its own address, as in `ExtendedVote`. */
  readonly address: string;
  /** The transactions that CometBFT has offered to PrepareProposal. */
  readonly mempool: readonly Uint8Array[];
  /** The transactions of up to four recent blocks, the newest last. */
  readonly olderBlocks: readonly (readonly Uint8Array[])[];
  /** A number from 0 to 1. The numbers are the same when a finding is repeated. */
  random(): number;
}

/** The votes for a block, as in ABCI's `ExtendedCommitInfo`. */
export interface ExtendedCommit {
  readonly round: number;
  readonly votes: readonly ExtendedVote[];
}

/** One validator's vote, as in ABCI's `ExtendedVoteInfo`. */
export interface ExtendedVote {
  /** In hexadecimal digits, with capital letters. */
  readonly address: string;
  readonly power: bigint;
  readonly flag: "commit" | "nil" | "absent" | "unknown";
  readonly extension: Uint8Array;
  /** The signature of the extension. */
  readonly signature: Uint8Array;
}
