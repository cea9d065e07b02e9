import { capital, distinct, stakeOf, totalStake } from "@bft/core";
import { hasCertificate } from "../recording/certificates.ts";
import type { RecordedExecution } from "../recording/notes.ts";
import { NIL } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import { arrowsOf, draft, type Pointer, type SourceQuestion, type ViolationCause, WEIGHTS } from "./drafts.ts";
import { isReport } from "./marks.ts";
import { countText, ids, type ReportNames, sendersOf } from "./names.ts";
import { whyExecuted, whySent } from "./questions.ts";
import { groundsOf, hasOtherProof } from "./views.ts";

// Groups of voters that need not share a correct replica. A protocol can be safe with them, so a report only counts.

/** A step of a correct replica, and the messages on which it has relied. `sample` is one of them. */
interface Reliance {
  readonly did: string;
  readonly digest: string | null;
  readonly grounds: readonly SliceMessage[];
  readonly sample: SliceMessage;
  /** Their senders, and a leader whose proposal counts as its vote. */
  readonly group: readonly number[];
  readonly pointer: Pointer;
  readonly question: SourceQuestion;
}

/** The second votes and the proposals of correct replicas, and then their executions. */
function reliancesIn(slice: TraceSlice, names: ReportNames, executions: readonly RecordedExecution[]): readonly Reliance[] {
  const on = (grounds: readonly SliceMessage[], step: Omit<Reliance, "grounds" | "sample" | "group">): Reliance[] => {
    const [sample] = grounds;
    if (sample === undefined || hasCertificate(slice, sample, step.question.replica, step.question.tick)) return [];
    const leader = sample.phase === 1 && slice.isProposalVote ? [slice.leaderOf(sample.view) ?? -1] : [];
    return [{ ...step, grounds, sample, group: distinct([...sendersOf(grounds), ...leader]) }];
  };
  const sent = slice.messages.flatMap((message) => {
    const { from, tick, phase, digest, view } = message;
    const last = slice.lies(from) ? undefined : slice.causeOf(message.reaction);
    if (last?.view !== view || digest === NIL) return [];
    const isBasis = phase === 2 ? last.phase === 1 && last.digest === digest : phase === 0 && isReport(names, last);
    if (!isBasis) return [];
    const did = `sends ${phase === 2 ? message.kind : names.kindFor(message)}`;
    return on(slice.had(last, from, tick), {
      did,
      digest: names.root(message),
      pointer: message,
      question: whySent(names, message),
    });
  });
  const executed = executions.flatMap((each) => {
    const { replica: from, tick, digest } = each;
    const votes = hasOtherProof(slice, each) ? [] : groundsOf(slice, each).filter(({ phase }) => phase);
    return on(votes, { did: "executes", digest, pointer: { from, tick }, question: whyExecuted(names, each) });
  });
  return [...sent, ...executed];
}

function stepText(names: ReportNames, { did, sample, grounds, question }: Reliance): string {
  return `${names.actor(question.replica, sample)} ${did} once it has ${names.kindFor(sample)} from ${ids(sendersOf(grounds))}.`;
}

function causeIn(slice: TraceSlice, names: ReportNames, step: Reliance, text: string): ViolationCause {
  const drafts = [draft(text, "fatal", WEIGHTS.vital, step.question.tick, arrowsOf(slice, names, step.grounds))];
  return { drafts, views: [step.sample.view], causes: [step.pointer], questions: [step.question] };
}

/** How much stake two such groups must share. Null if that is enough. */
function shortOverlap(slice: TraceSlice, one: Reliance, other: Reliance): number | null {
  const cluster = { replicas: slice.replicas, stakes: slice.plan.stakes };
  const shared = stakeOf(cluster, one.group) + stakeOf(cluster, other.group) - totalStake(cluster);
  return slice.protocol.toleratesLies && shared <= slice.plan.faults ? shared : null;
}

function stakeText({ plan, quorum, usesQuorum }: TraceSlice, steps: readonly Reliance[]): string {
  const held = steps.map(({ group }) => stakeOf(plan, group)).join(" and ");
  return `they hold stake ${held} of ${totalStake(plan)}${usesQuorum ? `, and a quorum is ${quorum}` : ""}`;
}

/** A correct replica has acted on so few votes that two such groups need not share a correct replica. */
export function shortQuorumOf(slice: TraceSlice, names: ReportNames): ViolationCause | null {
  for (const step of reliancesIn(slice, names, slice.executions)) {
    const shared = step.sample.phase ? shortOverlap(slice, step, step) : null;
    if (shared === null) continue;
    if (slice.plan.stakes) return causeIn(slice, names, step, `${stepText(names, step)} ${capital(stakeText(slice, [step]))}.`);
    const overlap = shared > 0 ? `might share only ${countText(shared)}, which can lie` : "need not share any";
    const groups = `Two groups of ${countText(step.group.length)} among ${countText(slice.replicas)} replicas`;
    return causeIn(slice, names, step, `${stepText(names, step)} ${groups} ${overlap}.`);
  }
  return null;
}

/**
 * Two groups that have shared no correct replica in this run: one has settled an executed batch, and a step towards its
 * rival relies on the other. That step is the cause, unless the first group is the smaller one.
 * @param firsts the first execution of each batch
 */
export function disjointQuorumsOf(
  slice: TraceSlice,
  names: ReportNames,
  firsts: readonly RecordedExecution[],
): ViolationCause | null {
  const steps = reliancesIn(slice, names, firsts).filter(({ digest }) => firsts.some((each) => each.digest === digest));
  const inOrder = steps.toSorted((a, b) => a.question.tick - b.question.tick);
  const decisions = inOrder.filter(({ question }) => question.did === "execute");
  const isSettling = ({ digest, sample, question }: Reliance) =>
    question.did === "tell" &&
    sample.phase &&
    decisions.some((each) => each.digest === digest && each.sample.view === sample.view);
  for (const first of [...decisions, ...inOrder.filter(isSettling)]) {
    const sharedWith = ({ group }: Reliance) => group.filter((id) => first.group.includes(id));
    const second = inOrder.find(
      (each) =>
        each.digest !== first.digest &&
        // A report tells only of earlier views.
        each.sample.view >= first.sample.view + (each.sample.phase ? 0 : 1) &&
        shortOverlap(slice, first, each) !== null &&
        sharedWith(each).every((id) => slice.lies(id)),
    );
    if (second === undefined) continue;
    const [step, other] =
      stakeOf(slice.plan, first.group) < stakeOf(slice.plan, second.group) ? [first, second] : [second, first];
    const rival = `replica ${other.question.replica} ${other.did} after ${names.kindFor(other.sample)} from ${ids(sendersOf(other.grounds))}`;
    const both = sharedWith(second);
    const shared = both.length === 0 ? "no replica" : `only the liar${both.length > 1 ? "s" : ""} ${ids(both)}`;
    const sizes = distinct([step, other].map(({ group }) => countText(group.length))).join(" and ");
    const why = slice.plan.stakes
      ? stakeText(slice, [step, other])
      : `among ${countText(slice.replicas)} replicas, groups of ${sizes} need not share a correct one`;
    const text = `${stepText(names, step)} But ${names.dated(other.sample, rival)}. The two groups share ${shared}: ${why}.`;
    return { ...causeIn(slice, names, step, text), views: [first.sample.view, second.sample.view] };
  }
  return null;
}
