/** Client requests that are ordered together. You can put a batch into messages like any other value. */
export interface Batch {
  /** Identifies the batch. */
  readonly digest: string;
  /** These fields never exist. They keep a message or certificate with a `digest` from passing for a batch. */
  readonly kind?: never;
  readonly votes?: never;
}

/**
 * A message between replicas.
 * Its fields can contain whole numbers, strings, booleans, null, lists and objects, up to 256 levels deep.
 */
export interface Message {
  readonly kind: string;
  // biome-ignore lint/suspicious/noExplicitAny: the author of a protocol knows its messages.
  readonly [field: string]: any;
}

/** A message, and the replica that signed it. */
export interface Proof {
  /** The id of the replica that signed the message. */
  readonly from: number;
  readonly message: Message;
}

/**
 * Proves that a quorum has voted.
 * Nobody can forge one, because `bft` checks the signatures of all certificates that arrive.
 */
export interface Certificate {
  /** The fields that all votes have in common. Your protocol lists them in `same`. */
  // biome-ignore lint/suspicious/noExplicitAny: the author of a protocol knows its votes.
  readonly [field: string]: any;
  /** One vote per replica. Their other fields can differ, as in the promises of Paxos or the view-changes of PBFT. */
  readonly votes: readonly Proof[];
}

type Fields = Readonly<Record<string, unknown>>;

// Implemented by replica/instance.ts, by first-runtime.ts (without certificates), and by the fake in
// cli/src/new/templates.ts.
/** The replica that runs your protocol. */
export interface Replica extends EarlierCalls {
  /**
   * This replica's number, from 0. Each time your protocol begins anew (`origin`), the numbers move on by one, so that
   * another replica leads first. All numbers of replicas that your code gets or gives are meant in this way.
   */
  readonly id: number;
  /** The number of replicas, and how many of them can be faulty. With `stakes`: how much stake can be faulty. */
  readonly replicas: number;
  readonly faults: number;
  /** How many further replicas can be down for good, or with `stakes` how much stake. 0 unless you declare it. */
  readonly crashes: number;
  /**
   * How many replicas a decision requires. Any two groups of this size share a replica.
   * If your protocol tolerates lies, they share a correct replica.
   * Without `decides`, it grows to the `votes` of your largest certificate, unless that is a fast path.
   * With `stakes`, this is an amount of stake: with `stakes: true`, more than two thirds of `totalStake`.
   */
  readonly quorum: number;
  /** The stake of all replicas. In a cluster without stakes, each replica has a stake of 1. */
  readonly totalStake: number;
  /**
   * The number of executed batches. It can jump, because a replica that is far behind copies the state of the others.
   */
  readonly executed: number;
  /**
   * The value of `executed` when your protocol began. It is the same on all replicas. When a replica that lost its disk
   * joins again, your protocol begins anew, so that the forgotten votes no longer count. `origin` is then above 0.
   */
  readonly origin: number;
  /**
   * The number of requests that this replica keeps until they are executed.
   * If your protocol tolerates only crashes, and clients ask the leader, only the leader keeps requests.
   * It is 0 while no further batch can be ordered, as when the replica waits for a stable checkpoint.
   */
  readonly waiting: number;
  /**
   * True if `waiting > 0`.
   * Prefer it under load: if `advance` reads `waiting`, `bft` must run it again for each new request.
   */
  readonly isBusy: boolean;
  /** Identifies the request that has waited here for the longest time. Null if none waits. */
  readonly oldest: string | null;
  /**
   * Identifies a group of waiting requests, until all of them are executed. The next group has all that wait then.
   * Null if the group has fewer than five. Time it if a leader stays, or a liar can execute one request per timeout.
   */
  readonly backlog: string | null;
  /**
   * Proves the latest state that a quorum has signed, after batch `stable.seq`.
   * Null for the state with which the cluster began.
   */
  readonly stable: Certificate | null;
  /**
   * Only with `window`: the water marks. Use the sequence numbers from `low + 1` to `high`.
   * `low` is the latest stable checkpoint.
   */
  readonly low: number;
  readonly high: number;
  /** A batch without requests. */
  readonly nothing: Batch;
  /** How many milliseconds to wait before replacing a silent leader. */
  readonly timeout: number;
  /** The replica that gets the clients' requests, or null if there is none. Your protocol sets this field. */
  leader: number | null;
  /**
   * The current view, term or ballot. Your protocol sets this field, and people see it.
   * The simulator counts a new value as an attempt to make progress, so set it if your protocol retries.
   * If your protocol tolerates lies and clients ask the leader, clients first ask replica `view % replicas`.
   */
  view: number;

  /**
   * Returns an object with these fields. After a restart, they have their latest values.
   * Changes are on disk before any message of the same event leaves, even if you call `tell` first.
   * Assign a new list or object instead of changing the old one.
   */
  remember<T extends object>(initial: T): T;
  /**
   * Only with `window`: like `remember`, but with one object for each sequence number.
   * An object lasts until `stable` passes its number.
   */
  rememberEach<T extends object>(initial: T): (seq: number) => T;
  /**
   * Sends a message to all replicas, including this one, or only to replica `to`.
   * Telling a message has no effect while it is your latest one of its kind to the same receivers.
   * For each kind, `bft` keeps your latest message to all replicas, and your latest message to each single one.
   * It resends them to a replica that makes no progress, even after a restart. Earlier messages can be lost.
   * A replica that lost its disk sends nothing until it has joined again.
   */
  tell(message: Message, to?: number): void;
  /**
   * Returns the latest message with these fields from each replica.
   * The map's size is the number of replicas that sent one. Lists and objects among the fields never match.
   * `bft` keeps about the latest 32 messages of each kind from each sender. After a restart, it has only your own
   * latest ones, until the others resend theirs.
   */
  heard(fields: Fields): ReadonlyMap<number, Message>;
  /** The stake that these replicas hold together, such as `heard(…).keys()`. A replica counts only once. */
  stakeOf(replicas: Iterable<number>): number;
  /**
   * The replica that leads in this turn, such as a round. Without stakes, that is `turn % replicas`.
   * With stakes, each replica's share of the turns is its share of the stake.
   */
  leaderAt(turn: number): number;
  /**
   * Returns a certificate if enough replicas have sent such votes, and null otherwise. `fields` must have all fields
   * that the certificate lists in `same`. `isUsable` can reject some of the votes.
   */
  certificate(name: string, fields: Fields, isUsable?: (vote: Message, from: number) => boolean): Certificate | null;
  /**
   * A timer: call it in each run of your rules (`advance`), and it returns true after `ms` milliseconds.
   * The wait starts anew if `round` changes, or if a run omits the call.
   * If `leader` says that it is about to stop, the wait ends early, even if `ms` is `Infinity`.
   */
  waited(timer: string, ms: number, round?: number | string): boolean;
  /** Identifies any value that fits into a message. For certificates, only the common fields count. */
  hash(value: unknown): string;
  /**
   * Takes the next waiting requests as a batch. Returns null if none are left.
   * With `certificates`, you get the same requests again until they are executed, unless they are in the batches
   * `except`.
   * With `certificates`, `orEmpty` gives an empty batch if no requests are left.
   * With `window`, `except` must list all batches in progress.
   * Even with `orEmpty`, it returns null while this replica is behind f+1 others, while it waits for a stable
   * checkpoint, and while `except` fills the pipeline. So always check the result.
   */
  take(options?: { readonly except?: readonly (Batch | null)[]; readonly orEmpty?: boolean }): Batch | null;
  /**
   * Returns the batch with this digest, if this replica has heard, remembered or executed it.
   * Otherwise, it returns null and asks the others, `from` first, for as long as `advance` keeps calling it.
   * A replica can hand out only what it has. So remember each batch that others might need.
   */
  fetch(digest: string, from?: number): Batch | null;
  /**
   * Executes the next batch, and answers its clients. All replicas must execute the same batches in the same order.
   * Null is an empty batch. Requests that have already been executed are skipped.
   * `because` is a message that proves the decision to replicas that have missed it.
   * Without it, they wait until f+1 replicas say that they have executed the batch, or one if none can lie.
   */
  execute(batch: Batch | null, because?: Message): void;
}

/** A block of a chain, without its batch: the fields of `chain.header`, and the id that they have. */
export interface Header {
  readonly id: string;
  readonly digest: string;
  /** The id of the block before, or null for the first block of an epoch. */
  readonly parent: string | null;
  // biome-ignore lint/suspicious/noExplicitAny: the author of a protocol knows its blocks.
  readonly [field: string]: any;
}

/** What `replica` also has if your table has `decides`, `chain`, or certificates with `keep` or `forward`. */
export interface Assisted {
  /** The kept certificates with these names and fields, by rising view, and within a view in the order of `names`. */
  certificates(names: string | readonly string[], fields?: Fields): readonly Certificate[];
  /** Only with `chain`: the deciding certificate of the latest view. Null until this epoch has one. */
  readonly decision: Certificate | null;
  /** Only with `chain`: the id of a block with the fields of `chain.header`. */
  idOf(block: Fields): string;
  /** Only with `chain`: the header with this id. If this replica lacks it, it returns null and asks the others. */
  block(id: string): Header | null;
  /**
   * Only with `chain`: the batches that are not executed, up to the block with this id and number. Pass them to `take`.
   * If one is missing, it returns null and asks the others.
   */
  batchesUpTo(block: Fields | null): readonly Batch[] | null;
}

/** Only for protocols with neither `messages` nor `certificates`. */
export interface EarlierCalls {
  /** How many ticks to wait before replacing a silent leader. */
  readonly patience: number;
  /** If true, this replica must never vote again, because it could contradict the votes that it has forgotten. */
  readonly hasLostDisk: boolean;
  /** Signs the message and sends it. Returns a proof that this replica sent it. */
  send(to: number, message: Message): Proof;
  /** Sends the message to all other replicas. */
  broadcast(message: Message): Proof;
  /** Writes a record to disk before any later message is sent. After a restart, `restore` receives the record. */
  save(record: Message): void;
}

/** The rules of your protocol on one replica. They must not wait for anything or read a clock. */
export interface Rules {
  /**
   * Returns false if no correct replica can send this message, which `bft` then drops.
   * Also called for each vote in a certificate, but not for the messages that this replica tells itself.
   */
  accepts?(message: Message, from: number): boolean;
  /**
   * Only for messages with `attached` fields, which `accepts` doesn't see: returns false unless they prove the signed
   * ones. A message that arrives without them has null in each.
   * Also called for a vote in a certificate, with any evidence that this replica has, unless more than f of its voters
   * have signed the same fields, or the certificate is about something already decided.
   */
  justifies?(message: Message, from: number): boolean;
  /**
   * Called for each message, including those that this replica tells itself.
   * `proof` proves to others that `from` sent it.
   */
  onMessage?(message: Message, from: number, proof: Proof): void;
  /**
   * Called after every event, and again until it changes nothing. So a paper's rule "upon p, do q" becomes
   * `if (p) q()`. If any rule throws an error because of a message, everything that the message has changed is undone.
   * A request that arrives while others wait counts as an event only if the last run has read `waiting` or called
   * `take`.
   */
  advance?(): void;
  /** The leader of a view or round at the sequence number `seq`, or null if it has none. People see it. */
  leaderOf?(view: number, seq?: number): number | null;

  // Only for protocols with neither `messages` nor `certificates`:

  /** Called after a restart, once for each saved record, in order. The executed batches have already been restored. */
  restore?(record: Message): void;
  /**
   * Called after every event while this replica is the leader and `waiting` is above 0.
   * `waiting` also counts requests that you have taken but not executed yet.
   */
  onRequests?(): void;
  /** Called several times a second. Messages can be lost, so resend anything still unanswered. */
  onTick?(): void;
}

/**
 * The fields of a message or record, each with its type:
 * - `number` (whole, from 0), `integer`, `boolean`, `text` (up to 100 characters)
 * - `digest`: that of a batch, or a result of `replica.hash`
 * - `batch`, `stable` or the name of a certificate, each only in a field of that name
 * - the name of one of your `records`
 * - `link`: names another message that has links. Such messages are the blocks of a DAG, and need a field `round`
 * - a list with its largest length: `header[64]`, `digest[replicas]`, or `proof[window]` for `high - low` items
 * - any of these, followed by ` | null`
 */
export type Row = Readonly<Record<string, string>>;

/** A kind of message with options. Write `{ signed: { view: "number" }, resend: 2 }` in place of its row. */
export interface MessageRule {
  readonly signed: Row;
  /** Evidence outside the signature. Certificates leave it out, and the rule `justifies` checks it. */
  readonly attached?: Row;
  /** Resends all your messages of this kind from so many views, up to `replica.view`, and not only the latest. */
  readonly resend?: number;
  /**
   * - `first`: a replica ignores a sender's further messages of this kind for the same view and number.
   * - `each`: a correct replica can send several in one view, and all are resent.
   */
  readonly counts?: "first" | "each";
}

/** Says that the messages of the kind `of` are blocks. They need the fields `id`, `parent`, `digest` and `batch`. */
export interface ChainRule {
  readonly of: string;
  /** The fields that a block's id covers. */
  readonly header: readonly string[];
}

/**
 * One way to decide: a certificate, or several that agree in their common fields.
 * In a chain, the certified block can decide an `ancestor` instead, such as 1 for its parent.
 */
export type DecisionRule =
  | string
  | readonly string[]
  | {
      readonly by: string;
      readonly ancestor?: number;
      /** Gets the certified block, its parent, and so on up to the block to decide. */
      when?(certificate: Certificate, ...blocks: Header[]): boolean;
    };

/** Whole percentages of the total stake. 3 * liars + 2 * crashes is at most 100. */
export interface StakeShares {
  /** Replicas that can do anything hold less than this. */
  readonly liars: number;
  /** Further replicas that are down for good hold at most this. The default is 0. */
  readonly crashes?: number;
}

export interface CertificateRule {
  readonly of: string;
  readonly same: readonly string[];
  /**
   * How many votes the certificate needs, such as `({ faults }) => faults + 1`. The default is `replica.quorum`.
   * With `decides`, any two deciding certificates must share a correct replica, and the others can have any size.
   * Without it, each certificate of more than f+1 votes might decide, so it must share a correct replica with a quorum.
   * With `stakes`, the result is an amount of stake, and `replicas` is the total stake.
   */
  readonly votes?: (cluster: { readonly replicas: number; readonly faults: number; readonly crashes: number }) => number;
  /** Lowers the number of votes. Use 1 if nobody votes for its own proposal, as in PBFT. */
  readonly fewer?: number;
  /**
   * Keeps each such certificate on disk until a decision makes it needless, whether it was formed here or has come
   * inside any message. `replica.certificate` and `replica.certificates` then find it by any of its fields.
   */
  readonly keep?: boolean;
  /** Like `keep`, but also sends each new one to all replicas, and resends it to those that make no progress. */
  readonly forward?: boolean;
}

/** What an invariant sees of one correct replica. */
// biome-ignore lint/suspicious/noExplicitAny: the author of a protocol knows its memory.
export interface ReplicaState<Memory = any, Slot = any> extends Readonly<Pick<Replica, "id" | "view" | "executed">> {
  /** The fields of all calls of `remember`. */
  readonly memory: Readonly<Memory>;
  /** The objects of `rememberEach`, by their sequence numbers. */
  readonly slots: ReadonlyMap<number, Readonly<Slot>>;
}

/** Rules over all correct replicas, by their names. Each returns true if it holds, and otherwise false or a reason. */
export type Invariants<State = ReplicaState> = Readonly<Record<string, (replicas: readonly State[]) => boolean | string>>;

/** The default export of your protocol's module. With a table of `messages`, `Declared` has exact types. */
export interface Protocol {
  readonly title?: string;
  /**
   * - `crashes` (the default): 2f+1 replicas, of which f can be down. Clients trust the leader.
   * - `lies`: 3f+1 replicas, of which f can do anything. Clients wait for f+1 matching answers.
   */
  readonly tolerates?: "crashes" | "lies";
  /**
   * True if replicas can have different stakes. Your rules must then count with `replica.stakeOf`.
   * Certificates do so by themselves. Liars hold less than a third, unless you give percentages in place of `true`.
   */
  readonly stakes?: boolean | StakeShares;
  /**
   * How many replicas it takes to tolerate this many faulty ones, if that is more than the usual 3f+1 or 2f+1: for
   * example, `(f) => 5 * f + 1`.
   */
  readonly replicas?: (faults: number) => number;
  /**
   * How many further replicas can be down for good, besides the f that can do anything: for example, `(f) => f`.
   * It needs `tolerates: "lies"`, and `replicas` with n >= 3f+2c+1.
   */
  readonly crashes?: (faults: number) => number;
  /**
   * Who gets the clients' requests: the leader (the default), or all replicas, which suits protocols whose leaders
   * change often. If all replicas propose, each client asks `one`, and another one if it gets no answer.
   */
  readonly clientsAsk?: "leader" | "all" | "one";
  /**
   * The fields of each kind of message, such as `{ vote: { view: "number", digest: "digest | null" } }`.
   * `bft` drops all other messages, and refuses to start if a declared message might be too large to send.
   */
  readonly messages?: Readonly<Record<string, Row | MessageRule>>;
  /** Objects inside messages. Their names are types, too. */
  readonly records?: Readonly<Record<string, Row>>;
  /**
   * What a quorum can prove. With `{ qc: { of: "vote", same: ["view", "id"] } }`, a `qc` proves that a quorum has sent
   * `vote` messages with the same view and id. In every message, a field `qc` then contains such a certificate or null,
   * and a field `batch` contains a batch or null: `bft` drops all other messages.
   * A file with `messages` needs this field, even if it is `{}`.
   */
  readonly certificates?: Readonly<Record<string, CertificateRule>>;
  /**
   * The certificates that decide a batch, such as `["fast", "slow"]`. `bft` keeps them, fetches the batch, executes it,
   * and proves that to late replicas. Your rules then don't call `execute`. A certificate for null decides nothing.
   */
  readonly decides?: readonly DecisionRule[];
  /** With `decides`: a decided block also decides the blocks before it, which `bft` fetches. */
  readonly chain?: ChainRule;
  /**
   * True if the protocol orders several batches at the same time. `bft` then keeps and repeats the latest messages in
   * `phases` for each sequence number separately. Any field of a message can hold the certificate `replica.stable`.
   *
   * If such a protocol tolerates lies, a replica must vote only for a batch that it has. Once f+1 replicas have
   * proposed a batch or voted for it, the others accept it without checking the clients' signatures again.
   */
  readonly window?: boolean;
  /**
   * If true, `bft` drops further votes for a complete certificate before it checks their signatures.
   * With `window`, `bft` always does so for the votes in `phases`.
   */
  readonly skipsLateVotes?: boolean;
  /**
   * The kinds of the messages that decide a batch, in order: a proposal, and one or two kinds of votes.
   * Charts and `bft play` show them. Their field `digest` names the batch. In a vote, null means nil if
   * the file has `decides` or two kinds of votes. Otherwise, it stands for the empty batch.
   * Without `phases`, every search still runs, but it aims less well, and no checker judges single votes.
   */
  readonly phases?: readonly string[];
  /**
   * Your protocol's words for `view` and `seq` (the number of a batch), such as `round` and `height`.
   * Messages have fields with these names.
   */
  readonly words?: { readonly view?: string; readonly seq?: string; readonly leader?: string };
  /** What must be true after each step. The simulator and the search check it; a real cluster doesn't. */
  readonly invariants?: Invariants;
  /** Called each time a replica starts. */
  start(replica: Replica): Rules;
}
