import type { Statement } from "../trace/statements.js";

/** A protocol's own names for things that every protocol has. They are singular and in lower case. */
export interface ProtocolWords {
  readonly view: string;
  readonly primary: string;
  readonly backup: string;
  readonly viewChange: string;
  readonly seq: string;
  /** `null request` or `no-op`: what the leader orders if there is no request. */
  readonly noOp: string;
  /** The protocol's name for a checkpoint, and the words that say it is complete: `snapshot` and `is taken`. */
  readonly checkpoint: string;
  readonly checkpointDone: string;
  /** The steps of a slot before its execution, in order. There are two or three. */
  readonly phases: readonly PhaseWords[];
  /** The protocol's names for its messages, where they differ from those in a trace. */
  readonly messages: Readonly<Partial<Record<Statement["kind"], string>>>;
}

/** The name of one step of a slot, and the field of `SlotStatus` that shows its progress. */
export type PhaseWords = Readonly<{ name: string; shows: "prePrepared" | "prepares" | "commits" }>;

/** A phrase about replicas, in the singular and the plural: `has voted`, `have voted`. */
export type Said = Readonly<{ one: string; many: string }>;

const TOPICS = [
  "model", // the faults that the protocol tolerates, and the size of a quorum
  "lies",
  "client", // replies, and when a client believes them
  "order", // from the assignment of a sequence number to its execution
  "execution",
  "checkpoint", // checkpoints or snapshots, and the window that they move
  "viewChange",
  "patience", // the timeout after which a replica asks for another leader
  "retransmission",
  "transfer", // state transfer to a replica that is too far behind
  "amnesia", // a replica that lost its disk
] as const;

/** The section of the paper that covers each topic; empty if there is none. */
export type Sections = Readonly<Record<(typeof TOPICS)[number], string>>;

export interface SlotWords {
  readonly proposal: string;
  readonly proposalKind: string;
  readonly prepare: string;
  readonly commit: string;
  readonly voted: Said;
  readonly notVoted: Said;
  /** The phrase for replicas that say they have voted, but whose votes have not arrived. */
  readonly onItsWay: Said;
  readonly phases: Readonly<Record<"pre-prepared" | "prepared" | "committed", string>>;
  readonly decided: string;
}

export interface ChangeWords {
  readonly title: string;
  readonly has: Said;
  readonly notYet: Said;
  readonly announcement: string;
}

export interface Explanations {
  readonly sections: Sections;
  readonly slot: SlotWords;
  readonly change: (leader: number) => ChangeWords;
  readonly reasons: ReasonTable<string>;
  /**
   * When `catchUp` fires, a replica asks for what it lacks. When `leader` fires, the leader resends what other replicas lack.
   * When `patience` fires, a replica gives up on its leader.
   */
  readonly timers: Readonly<Record<"catchUp" | "leader" | "patience", string | null>>;
}

export type ReasonKind =
  | "repeat" // the message was already known; correct replicas and clients cause this all the time
  | "timing" // a valid message came at the wrong moment, such as during a view change; it is resent if still needed
  | "bound" // a limit was reached, or a replica is behind; investigate if it persists
  | "fault"; // no correct replica or client of this cluster and version sends such a message

export interface ReasonWords {
  readonly kind: ReasonKind;
  /** One clause, in which "it" is the message and "this replica" is the replica that refused it. */
  readonly words: string;
  readonly section: string | null;
}

export type ReasonTable<Reason extends string> = Readonly<Record<Reason, ReasonWords>>;

const row =
  (kind: ReasonKind) =>
  (words: string, section: string | null = null): ReasonWords => ({ kind, words, section });

export const repeat = row("repeat");
export const timing = row("timing");
export const bound = row("bound");
export const fault = row("fault");

/** If a user's own protocol throws an error on a message, the reason for dropping the message begins with these words. */
export const FAILED = "the protocol's code failed: ";

/** The words for a protocol with none of its own. In such a protocol, a leader makes proposals and followers acknowledge them. */
export const PLAIN_WORDS: ProtocolWords = {
  view: "view",
  primary: "leader",
  backup: "follower",
  viewChange: "view change",
  seq: "sequence number",
  noOp: "no-op",
  checkpoint: "checkpoint",
  checkpointDone: "is taken",
  phases: [
    { name: "propose", shows: "prePrepared" },
    { name: "acknowledge", shows: "commits" },
  ],
  messages: { accept: "propose", accepted: "acknowledge", chosen: "decided" },
};

export const PLAIN_EXPLANATIONS: Explanations = {
  sections: Object.fromEntries(TOPICS.map((topic) => [topic, ""])) as Sections,
  slot: {
    proposal: "proposal",
    proposalKind: "propose",
    prepare: "acknowledgement",
    commit: "acknowledgement",
    voted: { one: "has acknowledged it", many: "have acknowledged it" },
    notVoted: { one: "has not acknowledged it", many: "have not acknowledged it" },
    onItsWay: {
      one: "has sent an acknowledgement that has not arrived",
      many: "have sent acknowledgements that have not arrived",
    },
    phases: { "pre-prepared": "proposed", prepared: "proposed", committed: "decided" },
    decided: "decided",
  },
  change: () => ({
    title: "change to",
    has: { one: "asks for it", many: "ask for it" },
    notYet: { one: "has not asked for it", many: "have not asked for it" },
    announcement: "first message",
  }),
  reasons: {},
  timers: { catchUp: null, leader: null, patience: null },
};
