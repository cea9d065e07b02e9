import { distinct, listed, plural, truthy } from "@bft/core";
import { type CertificateVotes, namedIn, sayingIn } from "../recording/certificates.ts";
import { NIL } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import { isStep, lastStepOf } from "../report/last-step.ts";

// A finding in a few words. They use the protocol's own names for messages, and give them no meaning.

export function forkTitle(slice: TraceSlice): string {
  const digests = distinct(slice.executions.map(({ digest }) => digest));
  if (digests.length < 2) return "executions of correct replicas differ";
  const byProofs = proofsTitle(slice, digests);
  if (byProofs !== null) return byProofs;
  const votes = slice.messages.filter(({ from, phase, seq }) => !slice.lies(from) && (phase ?? 0) > 0 && seq === slice.seq);
  const kind = votes.toSorted((a, b) => (b.phase ?? 0) - (a.phase ?? 0))[0]?.kind;
  if (kind === undefined) return "replicas execute different batches";
  const [one = [], other = []] = digests.map((digest) => votes.filter((vote) => vote.digest === digest && vote.kind === kind));
  // The votes can name a block by a hash of its own.
  if (
    votes.some(({ digest }) => digest !== NIL && !slice.reader.batches.has(digest ?? "")) &&
    (one.length === 0 || other.length === 0)
  )
    return "replicas execute different batches";
  if (one.length === 0 || other.length === 0) return `no ${kind} of a correct replica is seen for an executed batch`;
  if (!slice.hasViews) return `correct replicas send ${kind} for both batches`;
  const { view } = slice.protocol.words;
  if (!one.some((each) => other.some((vote) => vote.view === each.view)))
    return `correct replicas send ${kind} for both batches, in different ${plural(view)}`;
  const isDouble = one.some((each) => other.some((vote) => vote.view === each.view && vote.from === each.from));
  if (isDouble) return `a correct replica sends ${kind} for both batches, in the same ${view}`;
  return `the correct replicas are split in one ${view}: some send ${kind} for one batch, and some for the other`;
}

/** If a protocol has several ways to decide, its last kind of votes need not be what has decided. */
function proofsTitle(slice: TraceSlice, digests: readonly string[]): string | null {
  const proofs = digests.map((digest) => namedIn(slice, slice.executions.find((each) => each.digest === digest)?.proof));
  const [one, other] = proofs.map(([first]) => first);
  if (one === undefined || other === undefined) return null;
  const last = slice.protocol.words.phases.at(-1)?.name;
  const isFast = ({ kind }: CertificateVotes) => kind !== last && kind === slice.protocol.words.phases[1]?.name;
  if (!slice.decidesByProof && !isFast(one) && !isFast(other)) return null;
  const by = listed(distinct([one, other].map(({ name }) => `"${name}"`)).toSorted());
  const [first, second] = [one, other].map((votes) => sayingIn(slice, votes).view);
  const { view } = slice.protocol.words;
  const when =
    first === null || second === null ? "" : `, of ${first === second ? `the same ${view}` : `different ${plural(view)}`}`;
  return `both batches are decided by certificates ${by}${when}`;
}

function kindsText(messages: readonly SliceMessage[]): string {
  return listed(distinct(messages.map(({ kind, digest }) => (digest === NIL ? `${kind} for ${NIL}` : kind))).toSorted());
}

/** @param messages those of the stuck replicas in the last views */
export function turningTitle(slice: TraceSlice, messages: readonly SliceMessage[]): string {
  const kinds = kindsText(messages.filter((each) => isStep(slice, each)));
  return truthy([`${plural(slice.protocol.words.view)} go on`, kinds]).join(" with ");
}

export function waitingTitle(slice: TraceSlice, core: readonly number[]): string {
  const lasts = core.flatMap((id) => lastStepOf(slice, id) ?? []);
  if (lasts.length === 0) return "replicas make no progress";
  const views = distinct(lasts.filter(({ namesView }) => namesView).map(({ view }) => view));
  return `replicas are stuck after ${kindsText(lasts)}${views.length > 1 ? `, of different ${plural(slice.protocol.words.view)}` : ""}`;
}
