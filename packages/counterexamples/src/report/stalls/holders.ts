import { groupBy, truthy, viewInEpoch, without } from "@bft/core";
import { certificatesIn, hasCertificate, isEnough, isMadeOf } from "../../recording/certificates.ts";
import type { SliceMessage, TraceSlice } from "../../recording/trace-slice.ts";
import { type BeatDraft, draft, WEIGHTS } from "../drafts.ts";
import { ids, idsDo, type ReportNames } from "../names.ts";

/**
 * A missing rule has no line. It often shows as votes of which one correct replica holds enough, while others in that
 * view hold too few: no rule passes the certificate on, or no rule reads it. This tells the latest such votes.
 */
export function holdersOf(slice: TraceSlice, names: ReportNames, core: readonly number[]): readonly BeatDraft[] {
  const { index, end } = slice;
  const holds = (vote: SliceMessage, id: number) => {
    const proofs = slice.executions.flatMap(({ replica, proof }) => (replica === id ? [proof] : []));
    const kept = [index.memoryAt(id, end), ...proofs].flatMap((each) => certificatesIn(each));
    return (
      isEnough(slice, vote, index.count(slice.alike(vote), id, end).stake) || kept.some((votes) => isMadeOf(slice, votes, vote))
    );
  };
  // A wish to enter a view names that view, but is cast and counted in the one before.
  const isWish = (vote: SliceMessage) =>
    vote.digest === null &&
    slice.alike(vote).some(({ from, reaction }) => !slice.lies(from) && reaction?.place?.view === vote.view - 1);
  const isCurrent = (vote: SliceMessage, id: number) =>
    !vote.namesView || viewInEpoch(slice.standingOf(id)) === viewInEpoch(vote.view) - Number(isWish(vote));
  const isCounted = ({ kind, isBroadcast }: SliceMessage) => isBroadcast && slice.tallies.some(({ of }) => of === kind);
  const votes = slice.messages.filter((each) => isCounted(each) && core.some((id) => isCurrent(each, id)));
  for (const [vote] of groupBy(votes.toReversed(), (each) => slice.ballotOf(each)).values()) {
    const holders = slice.correct.filter((id) => !index.isDown(id, end) && holds(vote, id));
    const lacking = without(core, ...holders).filter((id) => isCurrent(vote, id));
    if (holders.length === 0 || lacking.length === 0) continue;
    const informed = lacking.filter((id) => hasCertificate(slice, vote, id, end));
    const gap = `${names.subject(lacking, "hold")} too few ${names.dated(vote, `${vote.kind} messages${names.forBatch(vote)}`)}, but ${idsDo(holders, "hold")} enough.`;
    const unused = `A message has brought that certificate to ${ids(informed)}.`;
    // Such a vote can arrive inside another certificate, where a report doesn't look.
    const isInVote = slice.messages.some(
      (each) => slice.isVote(each) && certificatesIn(each.details).some((votes) => isMadeOf(slice, votes, vote)),
    );
    const unsent = !isInVote && `No message has brought that certificate to ${ids(lacking)}.`;
    return [draft(truthy([gap, informed.length > 0 ? unused : unsent]).join(" "), "fatal", WEIGHTS.vital, end)];
  }
  return [];
}
