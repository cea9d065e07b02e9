import { evidenceKind, viewInEpoch } from "@bft/core";
import type { RecordedExecution } from "../recording/notes.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import type { SourceQuestion } from "./drafts.ts";
import type { RuleCall } from "./evaluations.ts";
import type { ReportNames } from "./names.ts";

export function whySent(names: ReportNames, message: SliceMessage): SourceQuestion {
  const { from, view, tick, kind } = message;
  return {
    why: `${names.replica(from, view)} sends ${names.dated(message)}`,
    replica: from,
    tick,
    did: "tell",
    name: kind,
    about: message,
  };
}

export function whyExecuted(names: ReportNames, { replica, tick, digest, seq }: RecordedExecution): SourceQuestion {
  const why = `replica ${replica} executes ${names.batch({ digest, view: null, seq: null })}`;
  return { why, replica, tick, did: "execute", name: "", about: { seq, view: null, digest } };
}

export function whyAccepted(
  { from, kind, signed }: Pick<SliceMessage, "from" | "kind" | "signed">,
  replica: number,
  tick: number,
): SourceQuestion {
  return { why: `replica ${replica} accepts the ${kind} of liar ${from}`, replica, tick, did: "accept", name: kind, signed };
}

/** One step can send several messages of a kind, or execute several batches. */
export function isAnswer({ reader }: TraceSlice, { did, name, about }: SourceQuestion, call: RuleCall): boolean {
  if (did === "wait" && call.about?.["runsOn"] === true) return false;
  // The rules know evidence by the kind of its message.
  if (call.did !== did || (call.name !== name && evidenceKind(call.name) !== name)) return false;
  if (about === undefined || call.about === undefined) return true;
  const [view, seq, digest] = [reader.viewIn(call.about), reader.seqIn(call.about), call.about["digest"]];
  const isInView = view === null || view === viewInEpoch(about.view ?? 0);
  return isInView && seq === about.seq && (typeof digest !== "string" || digest === about.digest);
}
