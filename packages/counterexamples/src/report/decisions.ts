import { distinct, EMPTY_DIGEST, stakeOf, truthy } from "@bft/core";
import {
  type CertificateVotes,
  certificatesIn,
  isMadeOf,
  namedIn,
  sayingIn,
  thresholdOf,
  votesIn,
} from "../recording/certificates.ts";
import type { RecordedExecution } from "../recording/notes.ts";
import { NIL } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import { arrowsOf, type BeatDraft, draft, type SourceQuestion, WEIGHTS } from "./drafts.ts";
import { ids, type ReportNames, sendersOf } from "./names.ts";
import { whyAccepted, whyExecuted } from "./questions.ts";
import { executionFact, groundsOf, hasOtherProof, timerText } from "./views.ts";

// The two decisions of a fork, and the votes behind them.

/** Whether these votes reach their threshold if the liars add theirs. With an unknown threshold, they might. */
export function canBeEnough(slice: TraceSlice, vote: SliceMessage): boolean {
  return stakeOf(slice.plan, [...sendersOf(slice.alike(vote)), ...slice.liars]) >= (thresholdOf(slice, vote)?.stake ?? 0);
}

/** The last view in which the batch got votes before its execution, and those of the votes that have decided it. */
export function viewsBehind(slice: TraceSlice, execution: RecordedExecution): readonly number[] {
  const { digest, seq, tick, proof } = execution;
  const votes = slice.messages.filter((each) => slice.isVote(each) && !slice.lies(each.from) && each.tick <= tick);
  const proven = certificatesIn(proof).map((certificate) => votes.findLast((each) => isMadeOf(slice, certificate, each)));
  const deciding = truthy(proven.length > 0 ? proven : groundsOf(slice, execution));
  const until = Math.min(...deciding.map(({ view }) => view));
  const own = votes.findLast((each) => each.digest === digest && each.seq === seq && each.view <= until);
  return truthy([own, ...deciding]).map(({ view }) => view);
}

/** A sentence names so many blocks or certificates. */
const BLOCKS_MAX = 5;

/** In a chain, the rules for locks and commits depend on the views of the blocks. */
export function chainsOf(slice: TraceSlice, names: ReportNames, rivals: readonly string[]): BeatDraft | null {
  const votes = slice.messages.filter((each) => each.phase === 1 && canBeEnough(slice, each));
  const later = votes.find(({ seq }) => seq !== null && seq !== slice.seq);
  // A block whose parent is unknown would be missing in its chain.
  if (later === undefined || votes.some((each) => each.digest !== NIL && names.root(each) === null)) return null;
  const threshold = thresholdOf(slice, later);
  if (threshold === null) return null;
  const needsLiars = (vote: SliceMessage) => stakeOf(slice.plan, sendersOf(slice.alike(vote))) < threshold.stake;
  const blockText = (vote: SliceMessage) => {
    return `${names.dated(vote, names.sign({ ...vote, digest: vote.digest ?? NIL }))}${needsLiars(vote) ? "*" : ""}`;
  };
  const chains = rivals.map((rival) => {
    const blocks = distinct(votes.filter((each) => names.root(each) === rival).map(blockText));
    return truthy([...blocks.slice(0, BLOCKS_MAX), blocks.length > BLOCKS_MAX && "…"]).join(", ");
  });
  const unsent = votes.some(needsLiars) ? "; *: only if liars add unsent votes" : "";
  const [first = ""] = rivals;
  const key = `${names.letter(first)}+1 is a child of ${names.batches.get(first)}`;
  return draft(
    `Blocks whose votes are ${threshold.name} (${key}${unsent}): ${truthy(chains).join("; against ")}.`,
    "plain",
    WEIGHTS.vital,
    slice.end,
  );
}

/** If a replica executes a batch because another one sends it the proof, it is the check of that proof that decides. */
export function whyDecided(slice: TraceSlice, names: ReportNames, execution: RecordedExecution): readonly SourceQuestion[] {
  // With `decides`, no line of the file executes, or checks a proof.
  if (slice.paths.length > 0) return [];
  const last = slice.causeOf(execution.reaction);
  const isProof = last?.phase === null && slice.lies(last.from) && groundsOf(slice, execution).length === 1;
  if (!isProof) return [whyExecuted(names, execution)];
  // A message about no number, such as a timeout, has only brought a certificate.
  return truthy([last.seq === null && whyExecuted(names, execution), whyAccepted(last, execution.replica, execution.tick)]);
}

function certificateText(slice: TraceSlice, names: ReportNames, votes: CertificateVotes): string {
  // A null digest stands for nil or for an empty block. The votes themselves tell which.
  const isBlank = (each: SliceMessage) =>
    (each.digest === NIL || each.digest === EMPTY_DIGEST) && votes.signers.includes(each.from);
  const vote = votes.fields["digest"] === null && slice.messages.find((each) => isBlank(each) && isMadeOf(slice, votes, each));
  return `${names.dated(vote || sayingIn(slice, votes))} from ${ids(votes.signers)}`;
}

/** Such as `, by "fastCommit": vote for "set x a" in view 0 from 0 to 4`. Null unless only the proof tells that. */
function decidedByText(slice: TraceSlice, names: ReportNames, execution: RecordedExecution): string | null {
  const all = slice.decidesByProof ? namedIn(slice, execution.proof) : [];
  if (all.length === 0) return null;
  const by = all.map((votes) => `"${votes.name}": ${certificateText(slice, names, votes)}`).join("; and by ");
  const last = slice.causeOf(execution.reaction);
  const isBrought = last !== undefined && all.some(({ name }) => votesIn(last.details[name]) !== null);
  return `, by ${by}${isBrought ? `. It has got that in ${last.kind} from ${slice.lies(last.from) ? "liar " : ""}${last.from}` : ""}`;
}

/** The last vote of a correct replica that is like those in the proof of an execution. */
export function decidingVoteOf(slice: TraceSlice, { proof, digest }: RecordedExecution): SliceMessage | undefined {
  const all = slice.decidesByProof ? namedIn(slice, proof) : [];
  return slice.messages.findLast(
    (each) => !slice.lies(each.from) && each.digest === digest && all.some((votes) => isMadeOf(slice, votes, each)),
  );
}

export function executionDraft(slice: TraceSlice, names: ReportNames, execution: RecordedExecution): BeatDraft {
  const { replica, digest, tick } = execution;
  const grounds = groundsOf(slice, execution);
  const [first] = grounds;
  const what = first?.digest === digest && first.seq === slice.seq ? first.kind : first && names.kindFor(first);
  const messages = first && `after ${names.dated(first, `${what} from ${ids(sendersOf(grounds))}`)}`;
  const after = truthy([timerText(execution), messages])
    .map((text) => `, ${text}`)
    .join("");
  const certificates = distinct(certificatesIn(execution.proof).map((votes) => certificateText(slice, names, votes)));
  const proof = hasOtherProof(slice, execution) ? ` Its proof has ${certificates.slice(0, BLOCKS_MAX).join("; ")}.` : "";
  // If the last message is a vote in the proof, the proof says it all.
  const isInProof =
    proof !== "" && first !== undefined && certificatesIn(execution.proof).some((votes) => isMadeOf(slice, votes, first));
  const by = decidedByText(slice, names, execution);
  const rest = by === null ? `${isInProof ? "" : after}.${proof}` : `${by}.`;
  const text = `Replica ${replica} executes ${names.batch({ digest, view: null, seq: null })}${rest}`;
  const arrows = arrowsOf(slice, names, grounds).filter(({ to }) => to === replica);
  return {
    ...draft(text, "decision", WEIGHTS.vital, tick + 0.5, arrows),
    fact: executionFact(execution),
    ...((by !== null || proof !== "") && { saysMore: true }),
  };
}

/** Says so if no correct replica has a part in both decisions. */
export function overlapOf(slice: TraceSlice, names: ReportNames, executions: readonly RecordedExecution[]): BeatDraft | null {
  const grounds = executions.map((each) => groundsOf(slice, each));
  const [first = [], second = []] = grounds.map((messages) => sendersOf(messages));
  const both = first.filter((id) => second.includes(id));
  // A file without phases can still count messages for the executed batch.
  const isCounted = (some: readonly SliceMessage[], index: number) =>
    some.every(({ phase, digest }) => phase || (phase === null && some.length > 1 && digest === executions[index]?.digest));
  const areVotes = grounds.every(isCounted) && !executions.some((each) => hasOtherProof(slice, each));
  if (first.length === 0 || second.length === 0 || !areVotes || !both.every((id) => slice.lies(id))) return null;
  const shared = both.length === 0 ? "no replica" : `only the liar${both.length > 1 ? "s" : ""} ${ids(both)}`;
  const text = `One execution follows messages from ${ids(first)}, the other from ${ids(second)}: they have ${shared} in common.`;
  return draft(text, "fatal", WEIGHTS.vital, slice.end, arrowsOf(slice, names, grounds.flat()));
}
