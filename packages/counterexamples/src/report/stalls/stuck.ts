import { distinct, listed, plural, truthy, without } from "@bft/core";
import { isSteered } from "@bft/sim";
import type { MessageFields } from "../../recording/notes.ts";
import { isStillActive, type SliceMessage, type TraceSlice } from "../../recording/trace-slice.ts";
import { draft, type LastSection, WEIGHTS } from "../drafts.ts";
import type { Locks } from "../locks.ts";
import type { Claim, ReportNames } from "../names.ts";
import type { Tracer } from "../tracer.ts";
import { absentOf, positions, SHOWN_MAX, type StallSection, silent } from "./at-rest.ts";
import { deadEndOf } from "./dead-end.ts";
import { ignoredDraft, ignoredIn } from "./ignored.ts";
import { lapOf } from "./lap.ts";
import type { Lasso } from "./lasso.ts";
import { likenessText, loopOf } from "./loop.ts";
import { missingBatchDrafts } from "./missing-batches.ts";
import { isStillDeciding, lateKindsOf } from "./ruling.ts";
import { standstillOf } from "./standstill.ts";
import { failuresIn, streakOf, turnOf } from "./turn.ts";

/** What the report of a stall needs besides its slice. */
export type StallEvidence = Readonly<{ lasso: Lasso | null; tracer: Tracer | undefined }>;

/** The last scene of a report about a stall: its witness, or else what the replicas do in the end. */
export function stuckOf(slice: TraceSlice, names: ReportNames, locks: Locks, evidence: StallEvidence): LastSection {
  const correct = slice.violation.replicas.filter((id) => !slice.lies(id));
  const behind = without(correct, ...slice.executions.map(({ replica }) => replica));
  const core = behind.length > 0 ? behind : correct;
  const part = partOf(slice, names, locks, core, evidence);
  // A dead end tells these among what its replicas wait for.
  const isDeadEnd = isAtRest(slice, core) || evidence.lasso?.kind === "timer";
  const unheeded = isDeadEnd
    ? []
    : [...missingBatchDrafts(slice, names, core), ignoredDraft(slice, names, ignoredIn(slice, core))];
  return {
    ...part,
    drafts: truthy([...unheeded, ...part.drafts]),
    label: "stuck",
    views: distinct(part.views).slice(0, SHOWN_MAX),
  };
}

function partOf(
  slice: TraceSlice,
  names: ReportNames,
  locks: Locks,
  core: readonly number[],
  { lasso, tracer }: StallEvidence,
): StallSection {
  if (isAtRest(slice, core)) return deadEndOf(slice, names, core, tracer);
  if (lasso?.kind === "views") return lapOf(slice, names, locks, core, lasso);
  if (lasso?.kind === "timer") return standstillOf(slice, names, core, lasso, tracer);
  if (isStillDeciding(slice.violation)) return deciding(slice, names);
  const since = sentAfterFaults(slice, core);
  const isActive = slice.violation.witness?.kind === "dead-end" || isStillActive(slice, since);
  const isTurning = hasManyViews(slice, since) && isActive;
  return isTurning ? turning(slice, names, locks, core, since) : silent(slice, names, core);
}

function sentAfterFaults(slice: TraceSlice, core: readonly number[]): readonly SliceMessage[] {
  return slice.messages.filter(({ tick, from }) => tick > (slice.healed?.tick ?? 0) && core.includes(from));
}

function hasManyViews({ replicas }: TraceSlice, messages: readonly SliceMessage[]): boolean {
  return distinct(messages.map(({ view }) => view)).length >= replicas;
}

/** If the rules don't set `replica.view`, the judge sees a dead end even while their rounds go on. */
function isAtRest(slice: TraceSlice, core: readonly number[]): boolean {
  const goesOn = lateKindsOf(slice, core).length > 0 && hasManyViews(slice, sentAfterFaults(slice, core));
  return slice.violation.witness?.kind === "dead-end" && !goesOn;
}

function deciding(slice: TraceSlice, names: ReportNames): StallSection {
  const text = `The replicas are not stuck at ${names.seq()}: that is only where the run ends. Ask why no batch has what is missing.`;
  return { drafts: [draft(text, "fatal", WEIGHTS.vital, slice.end)], views: [], questions: [] };
}

/** Without a loop, the report has to guess which views make a turn. */
function turning(
  slice: TraceSlice,
  names: ReportNames,
  locks: Locks,
  core: readonly number[],
  since: readonly SliceMessage[],
): StallSection {
  const claimsOf = (id: number) => names.claimsIn(lastingMemory(slice, names, id));
  // A lock without a view of its own is as old as its latest change.
  const setIn = (id: number, { name }: Claim) => slice.viewAt((slice.changesOf(id, name).at(-1)?.tick ?? 0) + 1, [id]);
  const dated = (id: number) => claimsOf(id).map((claim) => ({ ...claim, view: claim.view ?? setIn(id, claim) }));
  const lasting = positions(slice, core, (id) =>
    claimsOf(id).length === 0 ? "" : `remembers ${listed(names.claimTexts(claimsOf(id)))}`,
  );
  const highest = since.reduce((most, { view }) => Math.max(most, view), 0);
  const loop = loopOf(slice, names, locks, core, highest);
  const isRenewed = loop.likeness !== null && loop.likeness !== "same";
  const liars = slice.liars.length > 0 ? ", and a liar sends only what it likes" : "";
  const likeness = likenessText(slice, names, locks, loop);
  const drafts = truthy([
    ...(isRenewed ? [] : lasting),
    ...turnOf(slice, names, locks, loop),
    slice.executions.length > 0 && absentOf(slice, core, false),
    streakOf(slice, names),
    likeness !== null && draft(likeness, "fatal", WEIGHTS.vital, slice.end),
    isSteered(slice.plan) &&
      draft(`The network loses nothing now, but an adversary orders the messages${liars}.`, "fault", WEIGHTS.vital, slice.end),
    draft(`The ${plural(slice.protocol.words.view)} go on, up to ${names.view(highest)}.`, "fatal", WEIGHTS.vital, slice.end),
  ]);
  const views = core.flatMap((id) => dated(id).map(({ view }) => view)).filter((view) => view < loop.next && !isRenewed);
  const kindsIn = (view: number) => distinct(since.flatMap((each) => (each.view === view ? each.kind : []))).length;
  const voted = loop.views.toSorted((a, b) => kindsIn(b) - kindsIn(a)).slice(0, 1);
  return { drafts, views, voted, loop, questions: failuresIn(slice, names, loop) };
}

/** While the views turn, a part of the memory belongs to the current one. This is the rest. */
function lastingMemory(slice: TraceSlice, names: ReportNames, replica: number): MessageFields {
  const sent = slice.sentBy(replica);
  const before = sent.findLast(({ view }) => view < (sent.at(-1)?.view ?? 0) - 1);
  return names.lasting(replica, before?.tick ?? 0, slice.end);
}
