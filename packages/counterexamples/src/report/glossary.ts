import { distinct, getOrCreate, groupBy, listed } from "@bft/core";
import { certificatesIn } from "../recording/certificates.js";
import type { TraceSlice } from "../recording/trace-slice.js";
import type { BeatDraft } from "./drafts.js";
import { BARE, type ReportNames } from "./names.js";

// A report uses the protocol's own names for fields. It can't know what they mean, but it sees their certificates.

/** Returns a function that explains the fields behind these sentences. Its result is empty if none is known. */
export function glossaryOf(slice: TraceSlice, names: ReportNames): (told: readonly BeatDraft[]) => string {
  const memories = slice.correct.map((id) => names.memory(id, slice.end));
  const all = [
    ...slice.messages.map(({ details }) => details),
    ...slice.reactions.map(({ remembered }) => remembered ?? {}),
    ...memories,
  ];
  const kinds = new Map<string, string>();
  const kindsIn = (field: string) =>
    getOrCreate(kinds, field, () => {
      const certificates = distinct(all.map((fields) => fields[field])).flatMap((value) => certificatesIn(value));
      return listed(distinct(certificates.map(({ kind }) => kind)));
    });
  return (told) => {
    const carried = told.flatMap(({ sent = [] }) => sent.map(({ details }) => details));
    const claimed = [...carried, ...memories].flatMap((each) => names.claimsIn(each).map(({ name }) => name));
    const fields = distinct(claimed).filter((name) => !BARE.includes(name) && kindsIn(name) !== "");
    const parts = [...groupBy(fields, kindsIn)].map(([signed, some]) => `${listed(some)} can hold signed ${signed} messages`);
    return parts.length === 0 ? "" : `Fields: ${parts.join("; ")}.`;
  };
}
