import type { Statement } from "../trace/statements.ts";

type PhaseWords = Readonly<{ name: string; shows: "prePrepared" | "prepares" | "commits" }>;
type NamesOfStatements = { readonly [K in Statement["kind"]]?: string };

/** A protocol's own names for things that every protocol has. They are singular and in lower case. */
export type ProtocolWords = Readonly<typeof PLAIN_WORDS>;

export const PLAIN_WORDS = {
  view: "view",
  primary: "leader",
  backup: "follower",
  viewChange: "view change",
  seq: "sequence number",
  noOp: "no-op",
  checkpoint: "checkpoint",
  checkpointDone: "is taken",
  /** The steps of a slot before its execution, in order. There are two or three. */
  phases: [
    { name: "propose", shows: "prePrepared" },
    { name: "acknowledge", shows: "commits" },
  ] as readonly PhaseWords[],
  /** The protocol's names for its messages, where they differ from those in a trace. */
  messages: { accept: "propose", accepted: "acknowledge", chosen: "decided" } as NamesOfStatements,
  /** The kind of message that makes each statement, as `bft link --kind` names it. Missing if several kinds can. */
  kinds: {} as NamesOfStatements,
};

export type Said = Readonly<{ one: string; many: string }>;

/** A protocol can name the section of its paper that covers each of these subjects. */
const NO_SECTIONS = {
  model: "", // the faults that the protocol tolerates, and the size of a quorum
  lies: "",
  client: "", // replies, and when a client believes them
  order: "", // from the assignment of a sequence number to its execution
  execution: "",
  checkpoint: "", // checkpoints or snapshots, and the window that they move
  viewChange: "",
  leaderTimeout: "", // the timeout after which a replica asks for another leader
  retransmission: "",
  transfer: "", // state transfer to a replica that is too far behind
  amnesia: "", // a replica that lost its disk
};

const SLOT_WORDS = {
  proposal: "proposal",
  proposalKind: "propose",
  prepare: "acknowledgement",
  commit: "acknowledgement",
  voted: { one: "has acknowledged it", many: "have acknowledged it" },
  notVoted: { one: "has not acknowledged it", many: "have not acknowledged it" },
  onItsWay: { one: "has sent an acknowledgement that has not arrived", many: "have sent acknowledgements that have not arrived" },
  phases: { "pre-prepared": "proposed", prepared: "proposed", committed: "decided" },
  decided: "decided",
};

const CHANGE_WORDS = {
  title: "change to",
  has: { one: "asks for it", many: "ask for it" },
  notYet: { one: "has not asked for it", many: "have not asked for it" },
  announcement: "first message",
};

export interface Explanations {
  readonly sections: Readonly<typeof NO_SECTIONS>;
  readonly slot: Readonly<typeof SLOT_WORDS>;
  readonly change: (leader: number) => Readonly<typeof CHANGE_WORDS>;
  readonly reasons: ReasonTable<string>;
  /**
   * When `catchUp` fires, a replica asks for what it lacks.
   * When `leader` fires, the leader resends what other replicas lack.
   * When `leaderTimeout` fires, a replica gives up on its leader.
   */
  readonly timers: Readonly<Record<"catchUp" | "leader" | "leaderTimeout", string | null>>;
}

export const PLAIN_EXPLANATIONS: Explanations = {
  sections: NO_SECTIONS,
  slot: SLOT_WORDS,
  change: () => CHANGE_WORDS,
  reasons: {},
  timers: { catchUp: null, leader: null, leaderTimeout: null },
};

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

/** If a user's own protocol throws an error on a message, the drop reason begins with these words. */
export const FAILED = "the protocol's code failed: ";

/** Reads a drop reason. Traces and statuses of all releases hold it as one text, so `FAILED` must never change. */
export function isFailureOfCode(reason: string): boolean {
  return reason.startsWith(FAILED);
}
