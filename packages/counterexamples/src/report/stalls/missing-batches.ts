import { groupBy } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { type BeatDraft, draft, WEIGHTS } from "../drafts.ts";
import type { ReportNames } from "../names.ts";

/** A sentence each for so many batches. */
const BATCHES_MAX = 2;

/** The batches for which a replica's rules have asked in vain, from the first half of the stall to its last quarter. */
export function missingBatchesOf(slice: TraceSlice, replica: number): readonly string[] {
  const { end, misses } = slice.whole;
  const healed = slice.healed?.tick ?? 0;
  const tickAt = (share: number) => healed + share * (end - healed);
  const lasting = misses.filter((each) => each.replica === replica && each.first <= tickAt(1 / 2) && each.last >= tickAt(3 / 4));
  return lasting.map(({ digest }) => digest);
}

export function missingBatchDrafts(slice: TraceSlice, names: ReportNames, core: readonly number[]): readonly BeatDraft[] {
  const all = core.flatMap((replica) => missingBatchesOf(slice, replica).map((digest) => ({ replica, digest })));
  return [...groupBy(all, ({ digest }) => digest)].slice(0, BATCHES_MAX).map(([digest, some]) => {
    const who = names.subject(
      some.map(({ replica }) => replica),
      "wait",
    );
    const text = `${who} for the batch ${names.content(digest)}, which nobody hands to ${some.length > 1 ? "them" : "it"}: fetch() keeps returning null.`;
    return draft(text, "fatal", WEIGHTS.vital, slice.end);
  });
}
