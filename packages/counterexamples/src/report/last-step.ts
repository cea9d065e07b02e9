import type { Saying } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";

/** A proposal, a vote, or a message about a view, such as a timeout. Other messages pass on a batch. */
export function isStep(slice: TraceSlice, saying: Saying): boolean {
  return slice.isVoteOrProposal(saying) || saying.digest === null;
}

/** If a protocol declares no votes, this is the replica's last message. */
export function lastStepOf(slice: TraceSlice, replica: number): SliceMessage | undefined {
  const sent = slice.sentBy(replica);
  const last = sent.findLast((each) => slice.isVoteOrProposal(each) || (isStep(slice, each) && each.namesView)) ?? sent.at(-1);
  if (last?.program === undefined || last.phase !== null) return last;
  // Every message of a program has a round, even a fetch. The replica waits with the message that it goes on repeating.
  // If it repeats several, the newest counts, because the older ones are usually heartbeats.
  const isStillRepeated = last.lastSent > (last.tick + slice.end) / 2;
  const outlasts = ({ view, lastSent }: SliceMessage) =>
    view > last.view || (view === last.view && lastSent > last.lastSent && !isStillRepeated);
  return sent.findLast((each) => each.phase === null && outlasts(each)) ?? last;
}
