import { viewName } from "../replication/epochs.ts";
import { kind, list, natural, optional, type Struct, struct, text, type UnionOf, union } from "./schema.ts";

const slot = { seq: natural, digest: text };
const vote = { view: natural, ...slot };
export interface Proposed extends Struct<typeof vote> {}
const proposed = list<Proposed>(struct(vote));
const claim = {
  newView: natural,
  stableSeq: natural,
  /** P of §4.4: the prepared batches above `stableSeq`. */
  prepared: proposed,
};
export interface ViewChangeClaim extends Struct<typeof claim> {}

const voteKind = (name: string) => kind(vote, (one) => `${name} ${voteText(one, "in view")}`);

/** What a message between replicas says, without the signature. */
const STATEMENTS = {
  "pre-prepare": voteKind("pre-prepare"),
  prepare: voteKind("prepare"),
  commit: voteKind("commit"),
  checkpoint: kind(
    { seq: natural, stateDigest: text },
    ({ seq, stateDigest }) => `checkpoint ${seq}: state ${shortDigest(stateDigest)}`,
  ),
  "view-change": kind(claim, (one) => `view-change ${claimText(one)}`),
  "new-view": kind(
    {
      view: natural,
      /** The view-changes in V (§4.4), with their signers. */
      viewChanges: list(struct({ replica: natural, ...claim })),
      /** The pre-prepares in O (§4.4). */
      prePrepares: list(struct(slot)),
    },
    ({ view, prePrepares, viewChanges }) => {
      const proofs = viewChanges.map((each) => `${each.replica} ${claimText(each)}`).join("; ");
      return `new-view ${viewName(view)}: proposes ${valuesText(prePrepares) || "nothing"}; view-changes of ${proofs || "nobody"}`;
    },
  ),
  /** `view` is the ballot in Multi-Paxos, or the term in Raft. */
  accept: kind(
    { view: natural, values: list(struct(slot)) },
    ({ view, values }) => `accept in ${viewName(view)}: ${valuesText(values) || "nothing new"}`,
  ),
  /** In Raft, the replica's log also matches the leader's up to `seq`. */
  accepted: kind(vote, (one) => `accepted ${voteText(one, "in")}`),
  candidate: kind({ view: natural }, ({ view }) => `candidate in ${viewName(view)}`),
  /** `accepted` lists the values that the replica has already accepted. In Raft, the list is empty. */
  promise: kind({ view: natural, candidate: natural, accepted: proposed }, ({ candidate, view, accepted }) => {
    const values = accepted.map((each) => voteText(each, "in")).join(", ");
    return `promise to ${candidate} in ${viewName(view)}, accepted ${values || "nothing"}`;
  }),
  chosen: kind({ view: natural, upTo: natural }, ({ upTo, view }) => `chosen up to ${upTo}, in ${viewName(view)}`),
  /** Only the messages of protocols with certificates have `ofView`. */
  other: kind({ message: text, ofView: optional(natural) }, ({ message, ofView }) =>
    ofView === undefined ? message : `${message} of view ${viewName(ofView)}`,
  ),
};

export type Statement = UnionOf<typeof STATEMENTS>;
export const statement = union(STATEMENTS);

function voteText({ seq, view, digest }: Proposed, words: string): string {
  return `${seq} ${words} ${viewName(view)}: ${shortDigest(digest)}`;
}

function claimText({ newView, stableSeq, prepared }: ViewChangeClaim): string {
  const what = prepared.map((each) => voteText(each, "in view")).join(", ");
  return `to view ${viewName(newView)}, stable ${stableSeq}, prepared ${what || "nothing"}`;
}

function valuesText(values: readonly Struct<typeof slot>[]): string {
  return values.map(({ seq, digest }) => `${seq}: ${shortDigest(digest)}`).join(", ");
}

export function shortDigest(digest: string): string {
  return digest.slice(0, 8);
}
