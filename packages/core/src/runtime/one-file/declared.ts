import type {
  Batch,
  CertificateRule,
  ChainRule,
  EarlierCalls,
  Invariants,
  MessageRule,
  Protocol,
  Replica,
  ReplicaState,
  Row,
} from "./interface.ts";

export type * from "./interface.ts";

// The types of a protocol that declares its messages:
//
//   const table = { messages: { … }, certificates: { … } } as const;
//   export default { ...table, start(replica) { … } } satisfies Declared<typeof table>;
//
// The table is plain data, because a module that is copied anywhere can import only types from `bft`.
// Some of these types say `extends unknown`. That makes the compiler's errors show the fields, not the whole table.

/** The declaration of a protocol's messages. */
export interface Table {
  readonly messages: Readonly<Record<string, Row | MessageRule>>;
  readonly records?: Readonly<Record<string, Row>>;
  readonly certificates: Readonly<Record<string, CertificateRule>>;
  readonly chain?: ChainRule;
}

/** The default export of a module that declares its messages in the table `T`. */
export interface Declared<T extends Table> extends Omit<Protocol, keyof Table | "decides" | "phases" | "invariants" | "start"> {
  readonly messages: { readonly [K in Kind<T>]: SpeltMessage<T, T["messages"][K]> };
  readonly records?: { readonly [R in keyof T["records"]]: Spelt<T, T["records"][R]> };
  readonly certificates: {
    readonly [N in Name<T>]: CertificateRule & {
      readonly of: Kind<T>;
      readonly same: readonly (keyof SignedRow<T, T["certificates"][N]["of"]>)[];
    };
  };
  /** The certificates that decide a batch. `bft` then fetches it, executes it, and proves that to late replicas. */
  readonly decides?: readonly DecisionOf<T>[];
  /** With `decides`: the messages of the kind `of` are blocks, and a decided block also decides those before it. */
  readonly chain?: { readonly [K in Kind<T>]: { readonly of: K; readonly header: readonly (keyof SignedRow<T, K>)[] } }[Kind<T>];
  readonly phases?: readonly Kind<T>[];
  /** What must be true after each step. The simulator and the search check it; a real cluster doesn't. */
  readonly invariants?: Invariants<StateOf<T>>;
  /** Called each time a replica starts, and each time an epoch begins. */
  start(replica: ReplicaOf<T>): RulesOf<T>;
}

/** What an invariant sees of one correct replica: `StateOf<typeof table, Memory>`. */
export interface StateOf<T extends Table, Memory = Untyped, Slot = Untyped> extends ReplicaState<Memory, Slot> {
  /** Only with links. */
  readonly dag: DagOf<T>;
}

// biome-ignore lint/suspicious/noExplicitAny: each invariant names the type of the memory itself.
type Untyped = any;

/** A message of the kind `K`, or of any kind: `MessageOf<typeof table, "vote">`. */
export type MessageOf<T extends Table, K extends Kind<T> = Kind<T>> = K extends unknown
  ? { readonly [F in "kind" | keyof WholeRow<T, K>]: F extends "kind" ? K : TypeOf<T, WholeRow<T, K>[F & keyof WholeRow<T, K>]> }
  : never;

/** A message without its `attached` fields, as it stands in a certificate. */
export type SignedOf<T extends Table, K extends Kind<T> = Kind<T>> = K extends unknown
  ? {
      readonly [F in "kind" | keyof SignedRow<T, K>]: F extends "kind"
        ? K
        : TypeOf<T, SignedRow<T, K>[F & keyof SignedRow<T, K>]>;
    }
  : never;

/** A block of the `chain`, without its batch. */
export type HeaderOf<T extends Table> = T["chain"] extends ChainRule
  ? { readonly [F in T["chain"]["header"][number] | "id"]: FieldOf<T, T["chain"]["of"], F> }
  : never;

/** One way to decide: a certificate, or several that agree in their common fields. */
export type DecisionOf<T extends Table> =
  Name<T> | readonly Name<T>[] | { readonly [N in Name<T>]: ChainDecision<T, N> }[Name<T>];

interface ChainDecision<T extends Table, N extends Name<T>> {
  readonly by: N;
  /** 1 if the certified block decides its parent, 2 for the block before that, and so on. */
  readonly ancestor?: number;
  /** Gets the certified block, its parent, and so on up to the block to decide. */
  readonly when?: (certificate: TypeOf<T, N>, ...blocks: HeaderOf<T>[]) => boolean;
}

/** The type that a string in the table stands for: `TypeOf<typeof table, "qc | null">`. */
export type TypeOf<T extends Table, Text> = Text extends `${infer Inner} | null`
  ? TypeOf<T, Inner> | null
  : Text extends `${infer Item}[${number | "replicas" | "window"}]`
    ? readonly TypeOf<T, Item>[]
    : Text extends Exclude<keyof BuiltIn, keyof T["records"] | Name<T>>
      ? BuiltIn[Text]
      : Text extends Name<T>
        ? Quorum<Text, VoteOf<T, Text>, T["certificates"][Text]["same"][number]>
        : Text extends keyof T["records"]
          ? { readonly [F in keyof T["records"][Text]]: TypeOf<T, T["records"][Text][F]> }
          : unknown;

/** A certificate: the fields that its votes have in common, and the votes. */
export type Quorum<Name, Vote, Same> = Pick<Vote, Same & keyof Vote> & Votes<Name, Vote>;

/** The certificate of a checkpoint. */
export interface Stable extends Checkpoint, Votes<"stable", Checkpoint> {}

/** Names a block: its round, its author, and a digest of all that it contains. */
export interface Link {
  readonly round: number;
  readonly from: number;
  readonly id: string;
}

/** A message with links. Put its `link` into your own messages. `links` has those from all of its fields. */
export interface Block<M> extends Link {
  readonly link: Link;
  readonly links: readonly Link[];
  readonly message: M;
}

/** A block of the kind `K`, or of any kind: `BlockOf<typeof table, "vertex">`. */
export type BlockOf<T extends Table, K extends Kind<T> = Kind<T>> = Block<MessageOf<T, K>>;

/**
 * The blocks that a replica has. They survive a restart. With each block, it has all that the block links to, except
 * for those before round `committed` that are past.
 */
export interface DagOf<T extends Table> {
  /** The highest round of any block. */
  readonly top: number;
  /** The round of the last committed leader, or 0. Like `executed`, it can jump at any time. */
  readonly committed: number;
  /** The blocks that have brought new requests, and are not past. */
  readonly pending: readonly BlockOf<T>[];
  /** Set this if leaders propose the `loneRequest`. Once such a leader is committed, the original is not pending. */
  repeatsLoneRequests: boolean;
  /** The batch of the only pending block, if that block is of this round and has one request. */
  loneRequest(round: number): Batch | null;
  get(link: Link): BlockOf<T> | null;
  /** The blocks of a round, in the order of their arrival. A liar can have several. */
  at<K extends Kind<T>>(kind: K, round: number): readonly BlockOf<T, K>[];
  /** Each replica's latest block, or its latest up to a round. Leaves out those before `committed` that are past. */
  latest<K extends Kind<T>>(kind: K, upTo?: number): readonly BlockOf<T, K>[];
  /** The blocks of a round to which `block` has a path. The round must not be before `committed`. */
  history(block: BlockOf<T>, round: number): readonly BlockOf<T>[];
  /** Whether such a block has been executed, or never will be. */
  isPast(block: Omit<Link, "id">): boolean;
  /**
   * Tells people why the leader of a round is committed or skipped. Call it where your rule decides, before `commit`.
   * @param because continues the sentence "Replica 0 committed the leader, because …"
   * @param counted the blocks that the rule has counted, by what each one is: `{ vote: votes }`
   */
  explain(round: number, because: string, counted?: Readonly<Record<string, readonly Link[]>>): void;
}

/** The replica that runs your protocol. Its calls accept and return only what the table declares. */
export interface ReplicaOf<T extends Table> extends Omit<Replica, Typed | keyof EarlierCalls> {
  /** Only with `window`: proves the latest state that a quorum has signed. Null until there is one. */
  readonly stable: Stable | null;
  /** Only with links. */
  readonly dag: DagOf<T>;
  /**
   * Only with links, and instead of `execute`: executes the field `batch` of each block in the leader's history that is
   * not past, by round and then by author. All replicas must commit the same leaders, in rising rounds.
   */
  commit(leader: BlockOf<T>): void;
  /**
   * Returns an object whose fields are on disk before any message of the same event leaves. Assign; don't change in
   * place.
   */
  remember<M extends object>(initial: M): Remembered<M>;
  /** Only with `window`: like `remember`, but with one object for each sequence number. */
  rememberEach<M extends object>(initial: M): (seq: number) => Remembered<M>;
  /**
   * Sends a message to all replicas, including this one, or only to `to`. `bft` repeats your latest one of each kind.
   */
  tell<K extends keyof T["messages"] & string>(message: { readonly kind: K } & MessageOf<T, K>, to?: number): void;
  /** Returns the latest message with these fields from each replica. */
  heard<K extends keyof T["messages"] & string>(
    fields: { readonly kind?: K } & Query<T, K>,
  ): ReadonlyMap<number, MessageOf<T, K>>;
  /**
   * Returns a certificate if enough replicas have sent such votes, and null otherwise.
   * A kept one can also have come inside a message, and needs only some of its fields. The latest view wins.
   */
  certificate<N extends keyof T["certificates"] & string>(
    name: N,
    fields: IsKept<T, N> extends true ? Partial<Common<T, N>> : Common<T, N>,
    isUsable?: (vote: VoteOf<T, N>, from: number) => boolean,
  ): TypeOf<T, N> | null;
  /** The kept certificates with these names and fields, by rising view, and within a view in the order of `names`. */
  certificates<N extends keyof T["certificates"] & string>(
    names: N | readonly N[],
    fields?: Partial<Common<T, N>>,
  ): readonly TypeOf<T, N>[];
  /** Only with `chain`: the deciding certificate of the latest view. Null until this epoch has one. */
  readonly decision: (Extract<TypeOf<T, Name<T>>, { readonly id: string | null }> & { readonly id: string }) | null;
  /** Only with `chain`: the id of a block with these fields. */
  idOf(block: Omit<HeaderOf<T>, "id">): string;
  /** Only with `chain`: the header with this id. If this replica lacks it, it returns null and asks the others. */
  block(id: string): HeaderOf<T> | null;
  /**
   * Only with `chain`: the batches that are not executed, up to the block with this id and number. Pass them to `take`.
   * If one is missing, it returns null and asks the others.
   */
  batchesUpTo<B extends { readonly id: string | null }>(block: B | null): readonly Batch[] | null;
  /**
   * Only without `decides`: executes the next batch. `because` is a message that proves the decision to replicas that
   * have missed it.
   */
  execute<K extends keyof T["messages"] & string>(batch: Batch | null, because?: { readonly kind: K } & MessageOf<T, K>): void;
}

/** The rules of your protocol. They get only messages that are as declared. */
export interface RulesOf<T extends Table> {
  /** Returns false if no correct replica can send this message. Also called for each vote in a certificate. */
  readonly accepts?: (message: SignedOf<T>, from: number) => boolean;
  /**
   * Returns false unless the `attached` fields prove the signed ones. They are null if the sender has left them out.
   * Also called for a vote in a certificate, with any evidence that this replica has, unless more than f of its voters
   * have signed the same fields, or the certificate is about something already decided.
   */
  readonly justifies?: (message: MessageOf<T, WithEvidence<T>>, from: number) => boolean;
  /** Called for each message, including those that this replica tells itself. */
  readonly onMessage?: (message: MessageOf<T>, from: number) => void;
  /** Called after every event, and again until it changes nothing. */
  readonly advance?: () => void;
  /** The leader of a view or round at the sequence number `seq`, or null if it has none. People see it. */
  leaderOf?(view: number, seq?: number): number | null;
}

interface BuiltIn {
  number: number;
  integer: number;
  boolean: boolean;
  digest: string;
  text: string;
  batch: Batch;
  stable: Stable;
  link: Link;
}

interface Votes<Name, Vote> {
  readonly votes: readonly { readonly from: number; readonly message: Vote }[];
  /** This field never exists. It keeps apart two certificates of the same votes. */
  readonly "(name)"?: Name;
}

type Checkpoint = { readonly seq: number; readonly stateDigest: string };

type Kind<T extends Table> = keyof T["messages"] & string;
type Name<T extends Table> = keyof T["certificates"] & string;
type TypeName<T extends Table> = keyof BuiltIn | Name<T> | (keyof T["records"] & string);
type Typed = "tell" | "heard" | "certificate" | "execute" | "stable" | "remember" | "rememberEach";

type VoteOf<T extends Table, N extends Name<T>> = SignedOf<T, T["certificates"][N]["of"] & Kind<T>>;

type SignedRow<T extends Table, K extends string> = T["messages"][K] extends { readonly signed: infer R extends object }
  ? R
  : T["messages"][K];
type WholeRow<T extends Table, K extends string> = T["messages"][K] extends { readonly attached: infer R extends object }
  ? SignedRow<T, K> & R
  : SignedRow<T, K>;
type FieldOf<T extends Table, K extends string, F> = TypeOf<T, SignedRow<T, K>[F & keyof SignedRow<T, K>]>;
type WithEvidence<T extends Table> = {
  [K in Kind<T>]: T["messages"][K] extends { readonly attached: object } ? K : never;
}[Kind<T>];

type IsKept<T extends Table, N extends Name<T>> = T["certificates"][N] extends { keep: true } | { forward: true } ? true : false;

type Common<T extends Table, N extends Name<T>> = N extends unknown
  ? { readonly [F in T["certificates"][N]["same"][number]]: FieldOf<T, T["certificates"][N]["of"], F> }
  : never;

/** `heard` compares only these fields, because lists and objects are never equal. */
type Query<T extends Table, K extends Kind<T>, M = MessageOf<T, K>> = M extends unknown
  ? { readonly [F in keyof M as F extends "kind" ? never : NonNullable<M[F]> extends object ? never : F]?: M[F] }
  : never;

/** Remembered lists are frozen. */
type Remembered<M> = M extends unknown ? { [F in keyof M]: M[F] extends (infer Item)[] ? readonly Item[] : M[F] } : never;

/** Replaces a misspelt type by the possible ones, so that the compiler complains. */
type Spelt<T extends Table, R> = {
  readonly [F in keyof R]: unknown extends TypeOf<T, R[F]> ? TypeName<T> | `${TypeName<T>} | null` : R[F];
};

type SpeltMessage<T extends Table, M> = M extends { readonly signed: object }
  ? { readonly [O in keyof M]: O extends "signed" | "attached" ? Spelt<T, M[O]> : O extends keyof MessageRule ? M[O] : never }
  : Spelt<T, M>;
