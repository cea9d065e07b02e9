import { ascending, capital, distinct, getOrCreate, groupBy, isRuntimeTimer, listed, plural, truthy } from "@bft/core";
import { certificatesIn, isEnough, isMadeOf, namedIn, sayingIn } from "../recording/certificates.ts";
import type { RecordedExecution } from "../recording/notes.ts";
import { NIL, UNKNOWN } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import { arrowsOf, type BeatDraft, draft, type GridMark, type PlacedDraft, WEIGHTS } from "./drafts.ts";
import { hiddenVoteDrafts } from "./hidden-votes.ts";
import { incidentsOf, merged } from "./incidents.ts";
import { holdersText } from "./kept.ts";
import { idsText, signersIn } from "./marks.ts";
import { BARE, type Claim, countText, ids, idsDo, type ReportNames, sendersOf } from "./names.ts";
import { talkOf } from "./talk.ts";

/** Everything that a report could say about one view. */
export interface ViewChapter {
  readonly view: number;
  readonly messages: readonly SliceMessage[];
  readonly drafts: readonly BeatDraft[];
  readonly weight: number;
}

/** @param vital the views that the report's ending refers to */
export function chaptersOf(slice: TraceSlice, names: ReportNames, vital: readonly number[]): readonly ViewChapter[] {
  const messages = groupBy(slice.messages, ({ view }) => view);
  const others = groupBy(
    [...executionsOf(slice, names), ...incidentsOf(slice), ...hiddenVoteDrafts(slice, names)],
    ({ view }) => view,
  );
  const remembered = new Map<number, readonly string[]>();
  const told = new Set<string>();
  const isFork = distinct(slice.executions.map(({ digest }) => digest)).length > 1;
  const cited = vital.flatMap((view) => messages.get(view) ?? []).flatMap(({ details }) => names.viewsIn(details));
  const views = ascending(new Set([...messages.keys(), ...others.keys()]));
  return views.map((view) => {
    const inView = messages.get(view) ?? [];
    const memories = memoriesAfter(slice, names, view, remembered);
    // In the views that the ending refers to, even a timeout can be the cause.
    const least = vital.includes(view) ? WEIGHTS.telling : WEIGHTS.routine;
    const news = talkOf(slice, names, inView).filter(({ sent = [] }) => !sent.every((each) => onlyOpensView(slice, names, each)));
    const talk = news.map((each) => ({ ...each, weight: Math.max(each.weight, least) }));
    const drafts = truthy([...talk, idleLeaderOf(slice, names, view, talk), ...merged(others.get(view) ?? [])]);
    drafts.sort((a, b) => a.tick - b.tick);
    const votes = inView.filter(({ from, digest }) => digest !== null && !slice.lies(from));
    const firsts = votes.map((each) => `${each.kind} ${names.root(each)}`).filter((each) => !told.has(each));
    for (const each of firsts) told.add(each);
    const backsExecution = votes.some((each) => slice.executions.some(({ digest }) => digest === names.root(each)));
    const isTelling = memories.length > 0 || firsts.length > 0 || cited.includes(view) || (isFork && backsExecution);
    const isVital =
      !slice.hasViews ||
      vital.includes(view) ||
      drafts.some(({ tone, weight }) => tone === "decision" && weight === WEIGHTS.vital);
    const usual = votes.length > 0 || drafts.some(({ tone }) => tone === "lie") ? WEIGHTS.usual : WEIGHTS.routine;
    const weight = isVital ? WEIGHTS.vital : isTelling ? WEIGHTS.telling : usual;
    const holders = holdersText(slice, names, view);
    const certificates = holders === null ? [] : [draft(holders, "plain", WEIGHTS.telling, drafts.at(-1)?.tick ?? 0)];
    return { view, messages: inView, drafts: [...drafts, ...certificates, ...memories], weight };
  });
}

/** Whether a message only passes on the certificate that ends the view before. In a stall, that can be the point. */
function onlyOpensView(slice: TraceSlice, names: ReportNames, message: SliceMessage): boolean {
  const { phase, digest, details } = message;
  const isBare = phase === null && digest === null && !slice.isVote(message) && names.showsNothing(message);
  return slice.violation.checker !== "liveness" && isBare && certificatesIn(details).length > 0;
}

/** Names the leader of a view that has ended without a proposal. */
function idleLeaderOf(slice: TraceSlice, names: ReportNames, view: number, talk: readonly BeatDraft[]): BeatDraft | null {
  const leader = slice.leaderOf(view);
  const isOver = slice.correct.some((id) => slice.leaving(id, view) !== undefined) && slice.executions.length === 0;
  if (leader === null || talk.length === 0 || !isOver || !slice.lacksProposal(view)) return null;
  const tick = Math.min(...talk.map((each) => each.tick));
  return draft(`${capital(names.replica(leader, view))} proposes nothing.`, "plain", WEIGHTS.routine, tick);
}

/** The messages like the one that has led to the execution, as far as the replica had them then. */
export function groundsOf(slice: TraceSlice, { replica, tick, reaction, digest }: RecordedExecution): readonly SliceMessage[] {
  const last = slice.causeOf(reaction);
  // A replica's own vote can be the last one that it needs.
  const own = slice
    .sentBy(replica)
    .findLast(
      (each) => each.tick === tick && (each.phase ?? 0) > (last === undefined ? 0 : (last.phase ?? Number.POSITIVE_INFINITY)),
    );
  const had = (message: SliceMessage | undefined) => (message === undefined ? [] : slice.had(message, replica, tick));
  if (own !== undefined && isEnough(slice, own, slice.stakeBehind(had(own)))) return had(own);
  if (last !== undefined) return had(last);
  // Without a known threshold, the only sign of that is a message for the batch in the very step of a timer.
  const like = had(slice.sentBy(replica).findLast((each) => each.tick === tick && each.digest === digest));
  return like.length > 1 && typeof reaction?.cause === "string" ? like : [];
}

/** Such as `when its timer "commit" fires`. False unless a timer of the rules has caused the execution. */
export function timerText({ reaction }: RecordedExecution): string | false {
  const cause = reaction?.cause;
  return typeof cause === "string" && !isRuntimeTimer(cause) && `when its timer "${cause}" fires`;
}

/** Whether the proof of an execution has other votes than its grounds. Then these have only been its occasion. */
export function hasOtherProof(slice: TraceSlice, execution: RecordedExecution): boolean {
  const grounds = groundsOf(slice, execution);
  return certificatesIn(execution.proof).some((votes) =>
    votes.signers.some((signer) => !grounds.some((each) => each.from === signer && isMadeOf(slice, votes, each))),
  );
}

export function executionFact({ replica, digest }: RecordedExecution): string {
  return `${replica} executes ${digest}`;
}

function executionsOf(slice: TraceSlice, names: ReportNames): readonly PlacedDraft[] {
  const all = slice.executions.map((execution) => {
    const grounds = groundsOf(slice, execution);
    const [first] = grounds;
    const { cause = null } = execution.reaction ?? {};
    const helper = typeof cause === "object" && cause !== null && `after a message from ${cause.from}`;
    const what = first?.digest === execution.digest && first.seq === slice.seq ? first.kind : first && names.kindFor(first);
    const occasion = first === undefined ? helper : `after ${what} from ${ids(sendersOf(grounds))}`;
    const named = slice.decidesByProof ? namedIn(slice, execution.proof).map(({ name }) => `"${name}"`) : [];
    const after = truthy([named.length > 0 && `by ${listed(named)}`, timerText(execution), occasion]).join(", ");
    const view = Math.max(first?.view ?? 0, slice.viewAt(execution.tick, [execution.replica]));
    return {
      execution,
      grounds,
      view,
      after: first?.namesView && first.view < view ? `${after} of ${names.view(first.view)}` : after,
    };
  });
  return [...groupBy(all, ({ execution }) => execution.digest).values()].flatMap(([first, ...later]) => {
    const { replica, digest, tick } = first.execution;
    const name = names.batch({ digest, view: null, seq: null });
    const arrows = arrowsOf(slice, names, first.grounds).filter(({ to }) => to === replica);
    const text = `${truthy([`Replica ${replica} executes ${name}`, first.after]).join(", ")}.`;
    const followers = distinct(later.map(({ execution }) => execution.replica)).filter((id) => id !== replica);
    const last = later.at(-1);
    const marksOf = (replicas: readonly number[]) =>
      replicas.map(
        (id): GridMark => ({
          replica: id,
          tick: slice.executions.find((each) => each.replica === id && each.digest === digest)?.tick,
          about: { digest, view: null, seq: null },
          text: `EXECUTES ${names.letter(digest)}`,
          tone: "decision",
        }),
      );
    const grounds = [...proofMarks(slice, names, replica, first.grounds), ...decidingMarks(slice, names, first.execution)];
    const marks = [...grounds.map((each) => ({ ...each, tick })), ...marksOf([replica])];
    return truthy([
      {
        ...draft(text, "decision", WEIGHTS.vital, tick + 0.5, arrows),
        view: first.view,
        marks,
        fact: executionFact(first.execution),
      },
      last !== undefined &&
        followers.length > 0 && {
          ...draft(`By now, ${idsDo(followers, "execute")} ${name}, too.`, "decision", WEIGHTS.usual, last.execution.tick + 0.5),
          view: Math.max(first.view, ...later.map(({ view }) => view)),
          marks: marksOf(followers),
        },
    ]);
  });
}

/** If there are several ways to decide, the rows above an execution don't show which one it has taken. */
function decidingMarks(slice: TraceSlice, names: ReportNames, { replica, proof }: RecordedExecution): readonly GridMark[] {
  return (slice.decidesByProof ? namedIn(slice, proof) : []).map((votes) => {
    const { view } = sayingIn(slice, votes);
    return { replica, text: `has ${votes.name}${view === null ? "" : ` of ${names.view(view)}`}`, tone: "plain" };
  });
}

/** No row shows a message that passes on a decision. So it stands above the execution that it has caused. */
function proofMarks(
  slice: TraceSlice,
  names: ReportNames,
  replica: number,
  grounds: readonly SliceMessage[],
): readonly GridMark[] {
  const [proof] = grounds;
  if (proof?.phase !== null || grounds.some(({ from }) => from === replica)) return [];
  const lines = [
    { text: `gets ${proof.kind} from ${idsText(sendersOf(grounds))}` },
    ...signersIn(slice, names, proof, false).slice(0, 1),
  ];
  return lines.map((line) => ({ replica, ...line, tone: "plain" }));
}

/** What the correct replicas take into a later view, unless `told` has it, or their next message says it anyway. */
function memoriesAfter(
  slice: TraceSlice,
  names: ReportNames,
  view: number,
  told: Map<number, readonly string[]>,
): readonly BeatDraft[] {
  const carried = slice.correct.flatMap((replica) => {
    const next = slice.leaving(replica, view);
    const isOver = slice.executions.some((each) => each.replica === replica && each.tick <= (next?.tick ?? 0));
    if (next === undefined || isOver || !slice.sentBy(replica).some((each) => each.view === view)) return [];
    // What lasts only until the replica's next vote belongs to the old view.
    const vote = slice.sentBy(replica).find(({ tick, phase }) => tick >= next.tick && phase !== null);
    const lasting = names.lasting(replica, next.tick - 1, vote?.tick ?? slice.end);
    const claims = vote === undefined && names.viewsIn(lasting).length === 0 ? [] : names.claimsIn(lasting);
    const contentOf = (claim: Claim) => names.claimText(claim);
    const known = [...getOrCreate(told, replica, () => []), ...names.claimsIn(next.details).map(contentOf)];
    told.set(replica, claims.map(contentOf));
    const news = claims.filter((claim) => !known.includes(contentOf(claim)) && !BARE.includes(claim.name));
    return news.length === 0 ? [] : [{ from: replica, tick: next.tick - 1, text: listed(names.claimTexts(news)) }];
  });
  const parts = [...groupBy(carried, ({ text }) => text)].map(([text, all]) => `${idsDo(sendersOf(all), "remember")} ${text}`);
  const tick = Math.max(...carried.map((each) => each.tick));
  return parts.length === 0 ? [] : [draft(`Afterwards, ${parts.join("; ")}.`, "plain", WEIGHTS.telling, tick)];
}

/** A sentence or two for views that the report doesn't tell one by one. */
export function summaryOf(slice: TraceSlice, names: ReportNames, chapters: readonly ViewChapter[]): readonly BeatDraft[] {
  const messages = chapters.flatMap((each) => each.messages);
  const weight = chapters.length > 2 ? WEIGHTS.telling : Math.max(...chapters.map((each) => each.weight));
  const summary = draft(votesText(slice, names, messages, chapters.length), "plain", weight, messages[0]?.tick ?? 0);
  return [summary, ...merged(chapters.flatMap(({ drafts }) => drafts.filter(({ tone }) => tone === "fault")))];
}

/** In so many views or fewer, a summary names the voters. */
const FEW_VIEWS = 3;

function votesText(slice: TraceSlice, names: ReportNames, messages: readonly SliceMessage[], views: number): string {
  const ofCorrect = messages.filter(({ from }) => !slice.lies(from));
  const votes = ofCorrect.filter((each) => slice.isVote(each) && ![null, NIL, UNKNOWN].includes(each.digest));
  const kinds = distinct(ofCorrect.map((each) => (each.digest === NIL ? names.kindFor(each) : each.kind)));
  if (kinds.length === 0 && slice.isChainedProgram) return "No correct replica proposes or votes.";
  if (kinds.length === 0) return `No correct replica sends a message that names ${names.seq()}.`;
  const kindsText = `Some correct replicas send ${listed(kinds)}.`;
  if (votes.length === 0) return kindsText;
  const correctIn = (vote: SliceMessage) => slice.stakeBehind(slice.alike(vote).filter(({ from }) => !slice.lies(from)));
  const bestOf = (all: readonly SliceMessage[]) => all.reduce((best, each) => (correctIn(each) > correctIn(best) ? each : best));
  if (views <= FEW_VIEWS) {
    const bests = [...groupBy(votes, (each) => names.root(each)).values()]
      .map(bestOf)
      .slice(0, 2)
      .sort((a, b) => a.view - b.view);
    const when = ({ view, namesView }: SliceMessage) => (views > 1 && namesView ? ` in ${names.view(view)}` : "");
    return bests
      .map((each) => `${names.subject(sendersOf(slice.alike(each)), "send")} ${names.kindFor(each)}${when(each)}.`)
      .join(" ");
  }
  const counts = [...groupBy(votes, ({ kind }) => kind)].map(([kind, all]) => ({
    kind,
    most: correctIn(bestOf(all)),
    phase: all[0].phase,
  }));
  const neededIn = (phase: number | null) => (phase === 1 ? slice.needed.first : slice.needed.last);
  const { kind, most } = counts.find((each) => each.most < neededIn(each.phase)) ?? {};
  const hasQuorum = slice.usesQuorum && counts.some((each) => each.most + Number(slice.isProposalVote) >= slice.quorum);
  if (most === undefined && hasQuorum)
    return `In some of these ${plural(slice.protocol.words.view)}, a quorum votes for the same batch.`;
  if (most === undefined) return kindsText;
  if (slice.plan.stakes)
    return `In each ${slice.protocol.words.view}, the correct replicas that send the same ${kind} for a batch hold at most stake ${most}.`;
  return `In each ${slice.protocol.words.view}, at most ${countText(most)} of the correct replicas ${most > 1 ? "send" : "sends"} the same ${kind} for a batch.`;
}
