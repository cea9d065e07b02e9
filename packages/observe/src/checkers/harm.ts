/** A broken promise to users. Anybody can see it without knowing the protocol. */
export type Harm = "fork" | "wrong-answer" | "stall" | "crash";

/** The checkers of these promises. */
const HARMS: Readonly<Record<string, Harm>> = {
  agreement: "fork",
  linearizability: "wrong-answer",
  answered: "wrong-answer",
  validity: "wrong-answer",
  "exactly-once": "wrong-answer",
  "client-order": "wrong-answer",
  "not-executed": "wrong-answer",
  liveness: "stall",
  broke: "crash",
  // These are checks of an application for CometBFT.
  "wrong-hash": "fork",
  crash: "crash",
  "invalid-response": "crash",
  "proposal-size": "crash",
  recovery: "crash",
};

const TWO_QUORUMS = "two batches could get a quorum in the same view";
const TOO_FEW = "a batch that too few replicas hold could be replaced";
const OVERRULED = "a later view could overrule a decision";

/**
 * The checkers of inner rules, with what could follow if the rule is broken. Protocols keep these rules so that
 * correct replicas agree. A broken one is only a lead: a protocol might be safe for another reason.
 */
const LEADS: Readonly<Record<string, string>> = {
  contradictions: TWO_QUORUMS,
  equivocation: TWO_QUORUMS,
  agreements: TWO_QUORUMS,
  "honest-votes": TWO_QUORUMS,
  "one-leader": TWO_QUORUMS,
  "one-value": TWO_QUORUMS,
  "lost-disk": TWO_QUORUMS,
  certificates: "replicas could execute both batches",
  "log-matching": "replicas could execute both batches",
  "same-leaders": "replicas could execute the blocks in different orders",
  "one-block": "two blocks of one leader could both be committed",
  decisions: TOO_FEW,
  "too-early": TOO_FEW,
  proof: TOO_FEW,
  majority: TOO_FEW,
  finality: OVERRULED,
  locks: OVERRULED,
  "carry-over": OVERRULED,
  "new-view": OVERRULED,
  promises: OVERRULED,
  "leader-completeness": OVERRULED,
  monotone: "a replica could vote again where it has already voted",
};

/** Null for an inner rule, and for a limit such as the size of a message. */
export function harmOf(checker: string): Harm | null {
  return Object.hasOwn(HARMS, checker) ? (HARMS[checker] ?? null) : null;
}

/** Null unless the checker is that of an inner rule. */
export function riskOf(checker: string): string | null {
  return Object.hasOwn(LEADS, checker) ? (LEADS[checker] ?? null) : null;
}

/** The checker of a user's invariant has this before the invariant's name. */
export const INVARIANT = "invariant:";

/** Null unless the checker is that of a user's invariant. */
export function invariantIn(checker: string): string | null {
  return checker.startsWith(INVARIANT) ? checker.slice(INVARIANT.length) : null;
}

export function isLead(checker: string): boolean {
  return riskOf(checker) !== null || invariantIn(checker) !== null;
}
