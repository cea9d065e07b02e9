/** What the checks of `bft check` mean, in a user's words. */

/** The checks whose failure harms a user. The others are rules of the protocol, which lead to these. */
export const PROMISES: Readonly<Record<string, string>> = {
  agreement: "correct replicas execute the same operations",
  validity: "every executed operation came from a client",
  "exactly-once": "each request has only one sequence number",
  linearizability: "a single server could have given these answers",
  liveness: "requests get answers",
};

const RULES: Readonly<Record<string, string>> = {
  trace: "the records of all replicas are complete",
  order: "a replica executes sequence numbers one after the other",
  answered: "replies and answers match what was executed",
  equivocation: "a correct replica never sends two conflicting messages",
  evidence: "no proof of a lie accuses a correct replica",
  certificates: "at most one batch is prepared in a view, for each sequence number",
  proof: "a replica commits and executes only with a quorum of votes",
  "carry-over": "a view change keeps what might have been executed",
  "new-view": "a new view follows from a quorum of view-changes",
  "one-leader": "a term or ballot has at most one leader",
  promises: "a replica keeps what it promised in an election",
  "one-value": "a leader proposes one batch for each sequence number",
  "log-matching": "a replica accepts only what its leader proposed",
  "lost-disk": "a replica that lost its disk waits before it votes again",
  monotone: "a replica never goes back, not even after a restart",
  "same-leaders": "correct replicas commit and skip the same leaders",
  "one-block": "a correct replica makes one block in a round",
  "checkpoint-equality": "correct replicas have the same state at each checkpoint",
  "bounded-memory": "a replica's memory stays within its limits",
  broke: "no replica stops because of an error",
  durability: "the cluster still has every request that it has answered",
  state: "correct replicas have the same state at their last checkpoint",
};

export function meaningOf(name: string): string | null {
  return PROMISES[name] ?? RULES[name] ?? null;
}

/** These checks are named after what must not happen. On the screen, "equivocation holds" would say the opposite. */
const TITLES: Readonly<Record<string, string>> = { equivocation: "honest-votes", broke: "no-internal-error" };

export function titleOf(name: string): string {
  return TITLES[name] ?? name;
}
