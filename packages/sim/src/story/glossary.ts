import { distinct, getOrCreate, groupBy, listed, truthy } from "@bft/core";
import type { Draft } from "./drafts.js";
import { BARE, countText, type Names, votesWithin } from "./names.js";
import type { Plot } from "./plot.js";

// A story uses the protocol's own names for fields. Only the run can tell what they mean.

/** Returns a function that explains the fields behind these sentences. Its result is empty if none is known. */
export function glossaryOf(plot: Plot, names: Names): (told: readonly Draft[]) => string {
  const all = [...plot.messages.map(({ details }) => details), ...plot.correct.map((id) => names.memory(id, plot.end))];
  const memories = plot.correct.map((id) => names.memory(id, plot.end));
  // Only the story of a stall tells the flags.
  const flags =
    plot.violation.checker === "liveness"
      ? memories.flatMap((each) => Object.keys(each).filter((name) => each[name] === true))
      : [];
  const meanings = new Map<string, string | null>();
  const meaningOf = (field: string) =>
    getOrCreate(meanings, field, () => {
      const changes = plot.correct.flatMap((id) => plot.changesOf(id, field)).filter(({ place }) => place?.seq === plot.seq);
      const values = [...all, ...changes.map(({ remembered }) => remembered ?? {})].map((fields) => fields[field]);
      const proofs = truthy(values.map(votesWithin));
      if (distinct(proofs.map(({ kind }) => kind)).length === 1) {
        const least = proofs.reduce((fewest, { signers }) => Math.min(fewest, signers.length), plot.replicas);
        return `made of ${countText(least)} signed ${proofs[0]?.kind} messages`;
      }
      const settings = changes.filter(({ remembered }) => names.details({ [field]: remembered?.[field] }).length > 0);
      const sent = settings.map((step) => plot.sentBy(step.replica).filter(({ reaction }) => reaction === step));
      const always = sent[0]?.findLast(({ kind }) => sent.every((some) => some.some((each) => each.kind === kind)));
      return always === undefined ? null : `set when a replica sends ${always.kind}`;
    });
  return (told) => {
    const carried = told.flatMap(({ sent = [] }) => sent.map(({ details }) => details));
    const claimed = [...carried, ...memories].flatMap((each) => names.claimsIn(each).map(({ name }) => name));
    const fields = distinct([...claimed, ...flags]).filter((name) => !BARE.includes(name));
    const known = groupBy(fields.filter(meaningOf), meaningOf);
    const parts = [...known].map(([meaning, some]) => `${listed(some)} ${some.length > 1 ? "are" : "is"} ${meaning}`);
    return parts.length === 0 ? "" : `Fields: ${parts.join("; ")}.`;
  };
}
