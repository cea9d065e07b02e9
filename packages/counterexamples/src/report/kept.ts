import { distinct, getOrCreate, groupBy, keptField, listed, viewInEpoch, without } from "@bft/core";
import { type NamedVotes, namedIn, sayingIn, votesIn } from "../recording/certificates.ts";
import type { MessageFields } from "../recording/notes.ts";
import { NIL } from "../recording/reading.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { type BeatDraft, draft, WEIGHTS } from "./drafts.ts";
import { idsText } from "./marks.ts";
import { countText, idsDo, type ReportNames } from "./names.ts";

// The certificates that `bft` keeps for a file. A report says who has them, and leaves out the forwards that
// bring them.

/** A sentence names so many certificates. */
const NAMED_MAX = 5;

/** A certificate that a replica has. `view` is counted within the epoch, and `text` is like `"fast" for nil`. */
type Kept = Readonly<{ replica: number; name: string; view: number | null; text: string }>;

function keptIn(slice: TraceSlice, memory: MessageFields | undefined): readonly NamedVotes[] {
  return slice.certificates.flatMap(({ name }) => {
    const list = memory?.[keptField(name)];
    const all = Array.isArray(list) ? list.flatMap((each) => votesIn(each) ?? []) : [];
    return all.map((votes) => ({ ...votes, name }));
  });
}

function described(slice: TraceSlice, names: ReportNames, replica: number, all: readonly NamedVotes[]): readonly Kept[] {
  return all.flatMap((votes) => {
    const saying = sayingIn(slice, votes);
    const isNil =
      votes.fields["digest"] === null && slice.messages.some(({ kind, digest }) => kind === votes.kind && digest === NIL);
    const text = `"${votes.name}"${names.forBatch(isNil ? { ...saying, digest: NIL } : saying)}`;
    return (saying.seq ?? slice.seq) < slice.seq ? [] : { replica, name: votes.name, view: saying.view, text };
  });
}

function keptAt(slice: TraceSlice, names: ReportNames, replica: number, tick: number): readonly Kept[] {
  return described(slice, names, replica, keptIn(slice, slice.index.memoryAt(replica, tick)));
}

const everKept = new WeakMap<TraceSlice, readonly Kept[]>();

/** A deciding certificate can leave the memory in the step in which it forms. Then only the proof has it. */
function everKeptBy(slice: TraceSlice, names: ReportNames, replica: number): readonly Kept[] {
  const steps = slice.reactions.filter((each) => each.replica === replica && each.tick >= slice.beginning);
  const all = steps.flatMap(({ remembered }) => keptIn(slice, remembered));
  const once = [...groupBy(all, ({ fields }) => fields).values()].map(([first]) => first);
  const proofs = slice.executions.filter((each) => each.replica === replica).flatMap(({ proof }) => namedIn(slice, proof));
  return described(slice, names, replica, [...once, ...proofs]);
}

function briefly(texts: readonly string[]): readonly string[] {
  return texts.length > NAMED_MAX ? [...texts.slice(0, NAMED_MAX), `${countText(texts.length - NAMED_MAX)} more`] : texts;
}

/** Which correct replicas get each certificate of a view. Null if all get all. */
export function holdersText(slice: TraceSlice, names: ReportNames, view: number): string | null {
  if (slice.addedKinds.length === 0) return null;
  const all = getOrCreate(everKept, slice, () => slice.correct.flatMap((replica) => everKeptBy(slice, names, replica)));
  const inView = all.filter((each) => each.view === viewInEpoch(view));
  const rare = [...groupBy(inView, ({ text }) => text)].flatMap(([text, some]) => {
    const holders = distinct(some.map(({ replica }) => replica));
    return holders.length < slice.correct.length ? { text, holders: idsText(holders) } : [];
  });
  const parts = [...groupBy(rare, ({ holders }) => holders)].map(
    ([holders, some]) => `${listed(some.map(({ text }) => text))} only at ${holders}`,
  );
  return parts.length === 0 ? null : `Certificates of ${names.view(view)}: ${briefly(parts).join("; ")}.`;
}

/** The certificates of a view that a replica has before `tick`. Null if it has none. */
export function keepsText(slice: TraceSlice, names: ReportNames, replica: number, view: number, tick: number): string | null {
  // The step itself can bring a certificate, or execute and forget all.
  const all = [tick - 1, tick].flatMap((each) => keptAt(slice, names, replica, each));
  const texts = distinct(all.filter((each) => each.view === viewInEpoch(view)).map(({ text }) => text));
  return texts.length === 0 ? null : `Its certificates of ${names.view(view)} are ${listed(briefly(texts))}.`;
}

/**
 * The certificates that stuck replicas lack, although a correct replica keeps them. Older views are left out.
 * @param asksFor whether a replica's rules still look for certificates of this name
 */
export function unsharedOf(
  slice: TraceSlice,
  names: ReportNames,
  core: readonly number[],
  asksFor: (replica: number, name: string) => boolean,
): readonly BeatDraft[] {
  const all = slice.correct.flatMap((replica) => keptAt(slice, names, replica, slice.end));
  const gaps = [...groupBy(all, ({ text, view }) => `${text} ${view}`).values()].flatMap((some) => {
    const [{ name, view, text }] = some;
    const holders = some.map(({ replica }) => replica);
    const isCurrent = (id: number) => view === null || view >= viewInEpoch(slice.standingOf(id));
    const lacking = without(core, ...holders).filter((id) => isCurrent(id) && asksFor(id, name));
    const what = view === null ? text : `${text} of ${names.view(view)}`;
    return lacking.length === 0 ? [] : { name, what, holders, lacking };
  });
  return [...groupBy(gaps, ({ holders, lacking }) => `${holders} ${lacking}`).values()].slice(0, NAMED_MAX).map((some) => {
    const [{ holders, lacking }] = some;
    const what = `the certificate${some.length > 1 ? "s" : ""} ${listed(briefly(some.map((each) => each.what)))}`;
    const local = distinct(some.map(({ name }) => name)).filter(
      (name) => !slice.protocol.plain?.module.certificates?.[name]?.forward,
    );
    const why =
      local.length === 0 ? "" : ` The file doesn't declare forward: true for ${listed(local.map((name) => `"${name}"`))}.`;
    const text = `${names.subject(lacking, "lack")} ${what}, which ${idsDo(holders, "keep")}.${why}`;
    return draft(text, "fatal", WEIGHTS.vital, slice.end);
  });
}
