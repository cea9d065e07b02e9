import { groupBy, listed, range, stakeOf, truthy, without } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { arrowsOf, type BeatDraft, draft, type GridMark, type SourceQuestion, WEIGHTS } from "../drafts.ts";
import type { RuleCall } from "../evaluations.ts";
import { placeOf } from "../evaluations.ts";
import { unsharedOf } from "../kept.ts";
import { countText, ids, type ReportNames, sendersOf } from "../names.ts";
import { ReplicaObstacles } from "../obstacles.ts";
import { type Tracer, trace } from "../tracer.ts";
import { absentOf, lastMarksOf, memoryText, positions, type StallSection, viewsAtRest, waitingText } from "./at-rest.ts";
import { holdersOf } from "./holders.ts";
import { ignoredDraft, ignoredIn } from "./ignored.ts";
import { missingBatchesOf } from "./missing-batches.ts";
import { absenceOf } from "./turn.ts";
import { fits, type ReadLetter, type ReplicaWait, type ShortBallot, saidIn, waitsOf } from "./waits.ts";

// What each replica waits for, who could send it, and the lines that keep that one from sending it.

/** A sentence has room for so many different votes. */
const BALLOTS_MAX = 4;

/** A replica at rest. `batch` is the digest of one that it fetches in vain. */
type Waiter = Readonly<{ replica: number; waits: readonly ReplicaWait[]; batch: string | null; obstacles: ReplicaObstacles }>;

/** Why a correct replica doesn't complete a wait. If it `withholds` the message, its rules say why. */
type Excuse = Readonly<{ sender: number; text: string; withholds: boolean }>;

export function deadEndOf(
  slice: TraceSlice,
  names: ReportNames,
  core: readonly number[],
  tracer: Tracer | undefined,
): StallSection {
  const said = saidIn(slice);
  const blank = () => range(slice.replicas).map(() => new ReplicaObstacles());
  const traced = blank();
  const isTraced = tracer !== undefined && trace(slice, tracer, (replica, _, calls) => traced[replica]?.note(calls));
  // A trace that is given up has not reached the dead end.
  const all = isTraced ? traced : blank();
  const waiters = all.map((obstacles, replica): Waiter => {
    const lacks = core.includes(replica) ? obstacles.lacks : [];
    const [missed] = core.includes(replica) ? missingBatchesOf(slice, replica) : [];
    const batch = lacks.find(({ did }) => did === "fetch")?.name ?? missed ?? null;
    return { replica, waits: core.includes(replica) ? waitsOf(slice, said, replica, obstacles) : [], batch, obstacles };
  });
  const textOf = ({ replica, batch, waits: [wait] }: Waiter) => {
    if (batch !== null) return `waits for the batch ${names.content(batch)}, which nobody hands to it`;
    return wait === undefined ? waitingText(slice, names, replica) : `waits for ${waitText(slice, names, said, wait)}`;
  };
  const furtherText = ({ batch, waits }: Waiter) => {
    const wait = waits[batch === null ? 1 : 0];
    return wait === undefined ? "" : `also lacks ${waitText(slice, names, said, wait)}`;
  };
  const about = (text: (waiter: Waiter) => string) => (id: number) => text(waiters[id] as Waiter);
  const firsts = waiters.flatMap(({ batch, waits }) => (batch === null ? waits.slice(0, 1) : []));
  const arrows = (some: readonly number[]) => {
    const ballots = firsts.filter(({ replica }) => some.includes(replica)).flatMap((wait) => wait.ballots);
    const votes = said.filter((each) => ballots.some((ballot) => fits(each, ballot))).map(({ signed }) => signed);
    const messages = slice.messages.filter(({ signed }) => votes.includes(signed));
    return arrowsOf(slice, names, messages).filter(({ to }) => some.includes(to));
  };
  const asksFor = (replica: number, name: string) =>
    !isTraced || (all[replica]?.lacks ?? []).some(({ shortage }) => shortage?.needs === name);
  const unshared = unsharedOf(slice, names, core, asksFor);
  const holders = unshared.length > 0 ? [] : holdersOf(slice, names, core);
  const ignored = ignoredIn(slice, core);
  const asides = [furtherText, ({ replica, waits }: Waiter) => (waits.length === 0 ? "" : memoryText(slice, names, replica))];
  const drafts = truthy([
    ...positions(slice, core, about(textOf), arrows),
    ...unshared,
    ignoredDraft(slice, names, ignored),
    // With a vote that a liar has never sent, a certificate can exist although the sent votes are split.
    ...(holders.length > 0 ? holders : splitsOf(slice, names, said, core, firsts)),
    absentOf(
      slice,
      core,
      firsts.some(({ isProposal }) => isProposal),
    ),
    ...asides.flatMap((text) => positions(slice, core, about(text))).map((each): BeatDraft => ({ ...each, tone: "aside" })),
  ]);
  const marks = waiters.flatMap((waiter) => marksOf(slice, names, waiter, core));
  const questions = questionsOf(slice, names, said, waiters, core, firsts);
  return {
    ...viewsAtRest(slice, core),
    drafts,
    questions,
    end: { ...draft("What each replica waits for.", "fatal", WEIGHTS.vital, slice.end), marks },
  };
}

function subjectOf(names: ReportNames, { kind, view }: ReplicaWait, batch = ""): string {
  return `${kind}${batch}${view === null ? "" : ` in ${names.view(view)}`}`;
}

function forText(names: ReportNames, ballot: ShortBallot): string {
  return names.forBatch({ ...ballot, phase: null, details: ballot.fields });
}

/** Such as `vote for "set x a" in view 2: it has two of three, from 0 and 1; 2 has sent none`. */
function waitText(slice: TraceSlice, names: ReportNames, said: readonly ReadLetter[], wait: ReplicaWait): string {
  const [first, second] = wait.ballots as [ShortBallot, ...ShortBallot[]];
  const excuses = [...groupBy(excusesOf(slice, names, said, wait), ({ text }) => text)].map(([text, some]) => {
    const senders = some.map(({ sender }) => sender);
    return `${ids(senders)} ${senders.length > 1 ? "have" : "has"} ${text}`;
  });
  const shareOf = ({ has, needs }: ShortBallot) =>
    slice.plan.stakes ? `stake ${has} of ${needs}` : `${countText(has)} of ${countText(needs)}`;
  const fromOf = ({ senders }: ShortBallot) => `from ${ids(senders)}`;
  const whose = first.senders.join() === `${wait.replica}` ? "its own" : fromOf(first);
  const leader = slice.leaderOf(wait.view ?? slice.standingOf(wait.replica));
  const proposer = leader === null ? "" : ` from ${names.replica(leader, wait.view ?? 0)}`;
  if (wait.isProposal) return [subjectOf(names, wait) + proposer, ...excuses].join("; ");
  if (second === undefined)
    return [`${subjectOf(names, wait, forText(names, first))}: it has ${shareOf(first)}, ${whose}`, ...excuses].join("; ");
  const shares = wait.ballots.slice(0, BALLOTS_MAX).map((ballot) => {
    const what = forText(names, ballot) || (first.digest === null ? "" : " in all");
    return `${shareOf(ballot)}${what} (${fromOf(ballot)})`;
  });
  return [`${subjectOf(names, wait)}: it has ${listed(shares)}`, ...excuses].join("; ");
}

/**
 * The correct replicas whose messages are in none of the ballots, or only in a count of all votes. Absent ones get
 * their own sentence.
 */
function excusesOf(slice: TraceSlice, names: ReportNames, said: readonly ReadLetter[], wait: ReplicaWait): readonly Excuse[] {
  const { replica, kind, view, ballots, isProposal } = wait;
  const counted = ballots.flatMap(({ senders, digest }) => (digest === null && ballots[0]?.digest !== null ? [] : senders));
  const candidates = isProposal
    ? slice.correct.filter((id) => id === slice.leaderOf(view ?? 0))
    : without(slice.correct, ...counted);
  return candidates.flatMap((sender): Excuse[] => {
    const own = said.filter((each) => each.from === sender && each.kind === kind && (view ?? each.view) === each.view);
    const lacking = ballots.filter(({ senders }) => !senders.includes(sender));
    const fitting = own.findLast((each) => lacking.some((ballot) => fits(each, ballot)));
    if (fitting !== undefined) {
      const fate = lacking.length < ballots.length ? "which counts only towards the total" : fateText(slice, fitting, replica);
      return [{ sender, text: `sent one, ${fate}`, withholds: false }];
    }
    if (absenceOf(slice, sender) !== null) return [];
    const other = own.findLast(({ seq }) => (ballots[0]?.seq ?? seq) === seq);
    const reached = slice.standingOf(sender);
    if (other === undefined && view !== null && reached > view)
      return [{ sender, text: `gone on to ${names.view(reached)} without one`, withholds: false }];
    const isExpected = view === null || reached >= view || !isSentWithin(slice, said, wait);
    if (other === undefined && !isExpected) return [{ sender, text: `stayed in ${names.view(reached)}`, withholds: false }];
    if (other === undefined) return [{ sender, text: "sent none", withholds: true }];
    const batch = names.forBatch(other);
    const isNamed = batch !== "" && ballots.every((ballot) => forText(names, ballot) !== batch);
    return [{ sender, text: isNamed ? `sent one${batch} instead` : "sent a different one", withholds: true }];
  });
}

/** Whether the waiting replica has sent another kind of message in that view first. Otherwise, this kind opens it. */
function isSentWithin(slice: TraceSlice, said: readonly ReadLetter[], { replica, kind, view }: ReplicaWait): boolean {
  const first = said.find((each) => each.from === replica && each.view === view && !slice.isRelay(each));
  return first !== undefined && first.kind !== kind;
}

function fateText(slice: TraceSlice, message: ReadLetter, replica: number): string {
  const evidence = slice.evidenceOf(message);
  const lacksEvidence = evidence !== undefined && slice.index.arrival(evidence, replica) === undefined;
  if (slice.index.arrival(message, replica) !== undefined) {
    if (!lacksEvidence) return "which doesn't count";
    return evidence.dropped.has(replica) ? "whose evidence is dropped" : "whose evidence was lost";
  }
  if (message.dropped.has(replica))
    return `which is ${slice.index.refusal(message, replica) === null ? "ignored" : "refused"} on arrival`;
  return message.to.has(replica) ? "which was lost" : `but only to ${ids(message.to)}`;
}

/** If all have voted, and no votes add up to any certificate, only a further vote could help. */
function splitsOf(
  slice: TraceSlice,
  names: ReportNames,
  said: readonly ReadLetter[],
  core: readonly number[],
  waits: readonly ReplicaWait[],
): readonly BeatDraft[] {
  return [...groupBy(waits, (wait) => subjectOf(names, wait))].flatMap(([subject, [{ kind, view, ballots }]]) => {
    const votes = said.filter((each) => each.kind === kind && each.view === view && each.seq === ballots[0]?.seq);
    const rules = slice.tallies.filter(({ of }) => of === kind);
    const isSplit = rules.every(({ same, needs }) => {
      const sides = [...groupBy(votes, ({ fields }) => JSON.stringify(same.map((field) => fields[field]))).values()];
      return sides.length > 1 && sides.every((side) => stakeOf(slice.plan, sendersOf(side)) < needs);
    });
    if (rules.length === 0 || !isSplit || without(core, ...sendersOf(votes)).length > 0) return [];
    const text = `The votes are split: ${ids(core)} have all sent ${subject}, and no certificate of them can form without a further one.`;
    return draft(text, "fatal", WEIGHTS.vital, slice.end);
  });
}

function marksOf(
  slice: TraceSlice,
  names: ReportNames,
  { replica, batch, waits: [wait] }: Waiter,
  core: readonly number[],
): readonly GridMark[] {
  const mark = (text: string): GridMark => ({ replica, text, tone: "fatal" });
  if (batch !== null) return [mark("WAITS for a batch")];
  if (wait === undefined) return lastMarksOf(slice, replica, core).map(mark);
  const shares = (wait.isProposal ? [] : wait.ballots.slice(0, BALLOTS_MAX)).map(
    ({ digest, view, seq, has, needs, fields: details }): GridMark => {
      const sign = digest === null ? "has" : `${names.sign({ digest, view, seq, details })}:`;
      return { ...mark(`${sign} ${has} of ${needs}`), about: { digest, view, seq, details } };
    },
  );
  return [mark(`WAITS for ${wait.kind}`), ...shares];
}

/** Why the others don't send what is missing. If no line says that, where the waiting replicas stop. */
function questionsOf(
  slice: TraceSlice,
  names: ReportNames,
  said: readonly ReadLetter[],
  waiters: readonly Waiter[],
  core: readonly number[],
  waits: readonly ReplicaWait[],
): readonly SourceQuestion[] {
  const question = (replica: number, name: string, what: string, more: readonly RuleCall[] = []): SourceQuestion => {
    const { obstacles } = waiters[replica] as Waiter;
    const skips = obstacles.skips(name);
    const isRead = ({ stack: [statement] }: RuleCall) =>
      skips.some(({ stack }) => stack[0]?.inputs.some((each) => each === statement));
    const calls = [...more, ...obstacles.lacks.filter(isRead), ...skips];
    return { why: `replica ${replica} ${what}`, replica, tick: slice.end, did: "skip", name, calls };
  };
  const withheldIn = (wait: ReplicaWait): readonly SourceQuestion[] => {
    const [first, second] = wait.ballots as [ShortBallot, ...ShortBallot[]];
    const what = subjectOf(names, wait, second === undefined ? forText(names, first) : "");
    const missing = excusesOf(slice, names, said, wait).filter(({ withholds }) => withholds);
    const senders = missing.length > 0 || second === undefined ? missing.map(({ sender }) => sender) : [wait.replica];
    const hasVoted = (id: number) => said.some(({ from, kind, view }) => from === id && kind === wait.kind && view === wait.view);
    const isFurther = (id: number) => hasVoted(id) && (second !== undefined || first.digest === null);
    const all = senders.map((id) => question(id, wait.kind, `sends no ${isFurther(id) ? "further " : ""}${what}`));
    return all.filter(({ calls = [] }) => calls.length > 0);
  };
  // The wait that lacks least is the nearest to a way out.
  const gapOf = ({ ballots }: ReplicaWait) => Math.min(...ballots.map(({ has, needs }) => needs - has));
  const withheld = waits.toSorted((a, b) => gapOf(a) - gapOf(b)).flatMap(withheldIn);
  const isExplained = (replica: number) =>
    withheld.some((each) => each.replica === replica) ||
    waits.some((wait) => wait.replica === replica && withheldIn(wait).length > 0);
  const stopped = core
    .filter((replica) => !isExplained(replica))
    .map((replica) => {
      const { waits: own, obstacles } = waiters[replica] as Waiter;
      const fetches = obstacles.lacks.filter(({ did }) => did === "fetch");
      return question(replica, "", "does nothing more", fetches.length > 0 ? fetches : truthy([own[0]?.ballots[0]?.call]));
    });
  const questions = [...[...groupBy(withheld, ({ why }) => why).values()].map(([first]) => first), ...stopped];
  return withCounts(slice, names, core, waits, questions);
}

/**
 * Adds the lines that count what the replicas wait for, unless one of the `questions` has them. Suppose that all
 * correct replicas have voted, and a count is still too low. Then its threshold is the first suspect.
 */
function withCounts(
  slice: TraceSlice,
  names: ReportNames,
  core: readonly number[],
  waits: readonly ReplicaWait[],
  questions: readonly SourceQuestion[],
): readonly SourceQuestion[] {
  const lineOf = ({ stack }: RuleCall) => placeOf(stack[0]?.source());
  const asked = questions.flatMap(({ calls = [] }) => calls.map(lineOf));
  const counts = waits.flatMap((wait) => {
    const { replica, ballots, isProposal } = wait;
    const full = ballots.filter(({ senders }) => without(core, ...senders).length === 0);
    const suspects = full.length > 0 ? full : ballots;
    const all = truthy(suspects.map(({ call }) => call));
    const narrow = all.filter(({ shortage }) => !shortage?.isBroad);
    const calls = (narrow.length > 0 ? narrow : all).filter((call) => !asked.includes(lineOf(call)));
    if (isProposal || calls.length === 0) return [];
    const subject = subjectOf(names, wait);
    const why = `replica ${replica} still waits for ${subject}`;
    const question: SourceQuestion = { why, replica, tick: slice.end, did: "skip", name: "", calls };
    return { subject, question, isFull: full.length > 0 };
  });
  const fullFirst = counts.toSorted((a, b) => Number(b.isFull) - Number(a.isFull));
  const chosen = [...groupBy(fullFirst, ({ subject }) => subject).values()].map(([first]) => first);
  const [before, after] = [chosen.filter(({ isFull }) => isFull), chosen.filter(({ isFull }) => !isFull)];
  return [...before.map(({ question }) => question), ...questions, ...after.map(({ question }) => question)];
}
