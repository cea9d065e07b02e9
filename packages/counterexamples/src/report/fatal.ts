import { capital, distinct, groupBy, listed, sameResults, stakeOf, truthy } from "@bft/core";
import { answerText, operationsName } from "@bft/observe/account";
import { type CertificateVotes, hasUnknownPlace, isMadeOf, thresholdOf } from "../recording/certificates.ts";
import { countsEach } from "../recording/declaration.ts";
import type { RecordedReaction } from "../recording/notes.ts";
import { NIL, UNKNOWN } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import { needsSteps } from "./counterfactual.ts";
import { canBeEnough, chainsOf, decidingVoteOf, executionDraft, overlapOf, viewsBehind, whyDecided } from "./decisions.ts";
import { desertionOf } from "./desertion.ts";
import {
  arrowsOf,
  type BeatDraft,
  draft,
  type LastSection,
  type Pointer,
  type SourceQuestion,
  type ViolationCause,
  WEIGHTS,
} from "./drafts.ts";
import { keepsText } from "./kept.ts";
import type { Locks } from "./locks.ts";
import { ids, type ReportNames, sendersOf, votesBehind, votesWithin } from "./names.ts";
import { whyAccepted, whyExecuted, whySent } from "./questions.ts";
import { disjointQuorumsOf, shortQuorumOf } from "./quorums.ts";
import { isRepeatOf, restartBehind } from "./restarts.ts";
import { talkFact } from "./talk.ts";
import { groundsOf } from "./views.ts";

/** The last scene of a report about a broken rule of safety. */
export function fatalOf(slice: TraceSlice, names: ReportNames, locks: Locks): LastSection {
  return forkOf(slice, names, locks) ?? lastStepOf(slice, names);
}

/** The steps, if the violation goes away without them. Several replicas often vote alike where fewer would do. */
function needed(slice: TraceSlice, steps: readonly Pointer[] = []): readonly Pointer[] {
  if (steps.length === 0 || needsSteps(slice, steps)) return steps;
  const alike = steps.flatMap((each) => ("kind" in each ? slice.alike(each) : [])).filter(({ from }) => !slice.lies(from));
  return alike.length > steps.length && needsSteps(slice, alike) ? alike : [];
}

function causeText(slice: TraceSlice, names: ReportNames, reaction: RecordedReaction | null): string | false {
  if (reaction === null || reaction.cause === null) return false;
  const { cause, replica, tick } = reaction;
  if (typeof cause === "string") return `after its ${cause} timer`;
  const message = slice.causeOf(reaction);
  if (message === undefined) return `after a message from ${cause.from}`;
  if (slice.isRelay(message)) return `after ${message.kind} from ${message.from}`;
  // What the replica sends in this step is no cause of it.
  const had = slice.had(message, replica, tick).filter((each) => each.from !== replica || each.tick < tick);
  const senders = sendersOf([message, ...had]);
  return names.dated(message, `after ${names.kindFor(message)} from ${ids(senders)}`);
}

/** The two batches that contradict each other. An executed one comes first, because others must not overrule it. */
function rivalsIn({ executions, violation }: TraceSlice): readonly string[] {
  const executed = distinct(executions.map(({ digest }) => digest));
  if (executed.length > 1) return executed;
  return (violation.rivals ?? []).toSorted((a, b) => Number(executed.includes(b)) - Number(executed.includes(a)));
}

/** A correct replica's step from one batch to a rival. `earlier` is its own last message for the first batch. */
type Turn = Readonly<{ message: SliceMessage; earlier: SliceMessage | undefined; settled: SliceMessage }>;

/**
 * Two quorums share a correct replica. So the fatal step is usually that of a replica which has backed `one` in the
 * view that settled it, and then backs `other`.
 */
function turnFrom(slice: TraceSlice, names: ReportNames, one: string, other: string): Turn | null {
  const steps = slice.messages.filter((each) => !slice.lies(each.from) && each.phase !== null && !names.blocks.isEcho(each));
  const byRoot = groupBy(steps, (each) => names.root(each));
  const backing = (digest: string): readonly SliceMessage[] => byRoot.get(digest) ?? [];
  const execution = slice.executions.find(({ digest }) => digest === one);
  const [ground] = execution === undefined ? [] : groundsOf(slice, execution).filter(({ phase }) => phase !== null);
  const before = backing(one).filter(({ tick, phase }) => phase !== 0 && tick <= (execution?.tick ?? slice.end));
  const settled =
    (execution && decidingVoteOf(slice, execution)) ?? ground ?? before.findLast((vote) => canBeEnough(slice, vote));
  if (settled === undefined) return null;
  const later = backing(other).filter(({ view }) => view > settled.view);
  const hasQuorum = (view: number) => later.some((each) => each.view === view && canBeEnough(slice, each));
  const effective = later.filter(({ view }) => hasQuorum(view));
  const turns = (effective.length > 0 ? effective : later).map((message) => {
    const earlier = backing(one).findLast(
      ({ from, view, tick }) => from === message.from && view <= settled.view && tick < message.tick,
    );
    return { message, earlier, settled };
  });
  const inFirstView = turns.filter(({ message }) => message.view === turns[0]?.message.view);
  const rank = ({ earlier }: Turn) => (earlier === undefined ? 0 : earlier.view < settled.view ? 1 : 2 + (earlier.phase ?? 0));
  return inFirstView.sort((a, b) => rank(b) - rank(a))[0] ?? null;
}

function forkOf(slice: TraceSlice, names: ReportNames, locks: Locks): LastSection | null {
  const [one, other] = rivalsIn(slice);
  if (one === undefined || other === undefined) return null;
  const turn = turnFrom(slice, names, one, other) ?? turnFrom(slice, names, other, one);
  const firsts = [one, other].flatMap((rival) => slice.executions.find(({ digest }) => digest === rival) ?? []);
  const small = firsts.length > 1 ? disjointQuorumsOf(slice, names, firsts) : shortQuorumOf(slice, names);
  const step =
    doubleVoteOf(slice, names, locks, [one, other]) ??
    small ??
    (turn ? causeOfTurn(slice, names, locks, turn) : shortQuorumOf(slice, names));
  if (step === null && firsts.length < 2) return null;
  const restart = restartBehind(slice, names, step?.causes?.find((each) => "kind" in each) ?? turn?.message);
  const desertion = turn && desertionOf(slice, names, turn.settled);
  const isDeserted = (desertion?.causes ?? []).length > 0;
  const causes = truthy(isDeserted ? [restart, desertion, step] : [restart, step, desertion]);
  const vote = turn === null || firsts.length > 1 ? undefined : firstVoteLike(slice, turn.message);
  const rival = vote !== undefined && names.root(vote) !== firsts[0]?.digest && quorumText(slice, names, vote);
  const settled = firsts.length === 0 && quorumText(slice, names, turn?.settled);
  const quorums = truthy([settled, rival]).map((text) => draft(`${capital(text)}.`, "fatal", WEIGHTS.vital, slice.end));
  const inOrder = [...causes.flatMap(({ drafts }) => drafts), ...firsts.map((each) => executionDraft(slice, names, each))];
  const asked = causes.flatMap(({ questions }) => questions);
  // The decision that is overruled can be as wrong as the step that overrules it.
  const decided = firsts.flatMap((each) => whyDecided(slice, names, each));
  const overlap = (small === null || step !== small) && overlapOf(slice, names, firsts);
  return {
    label: "fatal",
    drafts: truthy([...inOrder.sort((a, b) => a.tick - b.tick), overlap, ...quorums, chainsOf(slice, names, [one, other])]),
    views: causes.flatMap(({ views }) => views),
    voted: distinct(firsts.flatMap((each) => viewsBehind(slice, each))),
    causes: restart?.causes ?? (isDeserted ? desertion?.causes : needed(slice, step?.causes)),
    questions: [...asked.slice(0, 1), ...decided, ...asked.slice(1)],
  };
}

/** A correct replica has sent the same kind of message for two batches in one view, the second one for a rival. */
function doubleVoteOf(slice: TraceSlice, names: ReportNames, locks: Locks, rivals: readonly string[]): ViolationCause | null {
  const votes = slice.messages
    .filter(({ from, phase, digest }) => !slice.lies(from) && phase !== null && digest !== null && digest !== UNKNOWN)
    .filter((each) => !hasUnknownPlace(slice, each));
  const ballots = [...groupBy(votes, ({ from, kind, view, seq }) => `${from} ${kind} ${view} ${seq}`).values()];
  const mightBackRival = (each: SliceMessage) => [null, ...rivals].includes(names.root(each));
  const pairs = ballots.flatMap(([earlier, ...later]) => {
    // A second proposal can split the votes only if the first one has got some, too.
    if (countsEach(slice.protocol, earlier.kind) || (earlier.phase === 0 && !mightBackRival(earlier))) return [];
    const message = later.filter(mightBackRival).find(({ digest }) => digest !== earlier.digest && digest !== NIL);
    return message === undefined ? [] : [{ message, earlier, settled: earlier }];
  });
  const [first] = pairs.sort((a, b) => a.message.tick - b.message.tick);
  return first === undefined ? null : causeOfTurn(slice, names, locks, first);
}

function firstVoteLike(slice: TraceSlice, { view, seq, digest }: SliceMessage): SliceMessage | undefined {
  return slice.messages.find((each) => each.view === view && each.seq === seq && each.digest === digest && each.phase === 1);
}

/** Says that these votes are a quorum. The checkers count liars as voters for everything. */
function quorumText(slice: TraceSlice, names: ReportNames, vote: SliceMessage | undefined): string | false {
  const threshold = vote && thresholdOf(slice, vote);
  if (vote === undefined || !threshold) return false;
  const voters = sendersOf(slice.alike(vote));
  const { stake, name } = threshold;
  const quorum = `${names.dated(vote, name)}: ${ids(voters)}`;
  if (stakeOf(slice.plan, voters) >= stake) return `${names.kindFor(vote)} has ${quorum}`;
  const liars = slice.liars.filter((id) => !voters.includes(id));
  return (
    stakeOf(slice.plan, [...voters, ...liars]) >= stake &&
    `${names.kindFor(vote)} can get ${quorum}, with the lying ${ids(liars)}`
  );
}

function causeOfTurn(slice: TraceSlice, names: ReportNames, locks: Locks, turn: Turn): ViolationCause {
  const { message, earlier } = turn;
  const { from, view, tick, reaction } = message;
  const although = earlier && `although it has sent ${names.dated(earlier)}`;
  const text = truthy([`${names.actor(from, message)} sends ${names.kindFor(message)}`, although]).join(", ");
  const claims = names.claims(names.memory(from, tick - 1));
  const cause = causeText(slice, names, reaction);
  const acts = truthy([cause && `acts ${cause}`, claims.length > 0 && `remembers ${listed(claims)}`]);
  const evidence = evidenceText(slice, names, turn);
  const leader = leaderBehind(slice, names, turn);
  const isRepeated = evidence !== false && leader?.proposal.from === from && leader.draft.text.endsWith(evidence);
  const grounds = !isRepeated && (evidence || (acts.length > 0 && `It ${acts.join(", and ")}.`));
  const weight = evidence || claims.length > 0 ? WEIGHTS.vital : WEIGHTS.usual;
  const keeps = keepsText(slice, names, from, turn.settled.view, tick);
  const forgetting = forgettingOf(slice, names, locks, turn);
  const drafts = truthy([
    forgetting?.draft,
    draft(`${text}.`, "fatal", WEIGHTS.vital, tick, arrowsOf(slice, names, [message])),
    grounds ? { ...draft(grounds, "plain", weight, tick), shownAt: tick - 1 } : null,
    keeps !== null && draft(keeps, "plain", WEIGHTS.vital, tick),
  ]);
  // A replica that only follows a lying leader has let its message in.
  const lie = slice.messages.find(
    (each) =>
      slice.lies(each.from) && each.phase === 0 && each.view === view && each.digest === message.digest && each.taken.has(from),
  );
  const drop = forgetting?.isDropped ? forgetting.question : undefined;
  const steps = [whySent(names, message), ...truthy([leader && whySent(names, leader.proposal)])];
  const questions = truthy([
    drop,
    ...(leader?.hasKnown ? steps.reverse() : steps),
    lie && whyAccepted(lie, from, lie.taken.get(from) ?? tick),
    forgetting?.question,
  ]);
  const first = leader?.hasKnown ? leader.proposal : message;
  return {
    drafts: truthy([leader?.draft, ...drafts]),
    views: [turn.settled.view, view],
    causes: [drop ? { from, tick: drop.tick } : first],
    questions,
  };
}

/** The correct leader whose proposal a vote follows. If it has heard of the settled batch, it has erred first. */
function leaderBehind(slice: TraceSlice, names: ReportNames, turn: Turn) {
  const { message, settled } = turn;
  const proposal = slice.messages.find(
    ({ phase, view, from, digest }) => phase === 0 && view === message.view && digest === message.digest && !slice.lies(from),
  );
  if (proposal === undefined || proposal === message || names.blocks.isEcho(proposal) || proposal.view === settled.view)
    return null;
  const { from, tick } = proposal;
  const hasKnown = evidenceOf(slice, names, proposal).some(
    (each) => names.haveOneRoot(each, settled) && (each.view ?? -1) >= settled.view,
  );
  const sends = `${names.actor(from, proposal)} sends ${names.kindFor(proposal)}.`;
  const text = truthy([sends, evidenceText(slice, names, { ...turn, message: proposal })]).join(" ");
  const sentence = draft(text, hasKnown ? "fatal" : "plain", WEIGHTS.vital, tick - 0.25, arrowsOf(slice, names, [proposal]));
  return { proposal, hasKnown, draft: { ...sentence, ...(text === sends && !hasKnown && { fact: talkFact(proposal) }) } };
}

/** The claims in the memory of a message's sender, and in the messages of this view that it has got before. */
function evidenceOf(slice: TraceSlice, names: ReportNames, { from: replica, view, tick }: SliceMessage) {
  const got = slice.messages.filter(
    (each) => each.view === view && each.from !== replica && (each.taken.get(replica) ?? Number.POSITIVE_INFINITY) <= tick,
  );
  const sources = [{ from: replica, details: names.memory(replica, tick - 1) }, ...got];
  return sources.flatMap(({ from, details }) =>
    names.claimsIn(details).map((claim) => ({ ...claim, from, votes: votesBehind(claim, details, slice) })),
  );
}

/** Sets the replica's newest claims for the two batches side by side. False if that would explain nothing. */
function evidenceText(slice: TraceSlice, names: ReportNames, { message, settled }: Turn): string | false {
  const replica = message.from;
  const claims = evidenceOf(slice, names, message);
  const newestFor = (about: SliceMessage) => {
    const backing = claims.filter((each) => each.view !== null && names.haveOneRoot(each, about));
    const [best] = backing.toSorted((a, b) => (b.view ?? 0) - (a.view ?? 0));
    if (best === undefined) return false;
    const alike = backing.filter(({ from, view }) => from === best.from && view === best.view);
    const [votes] = truthy(alike.map((each) => each.votes));
    const source = best.from === replica ? "in its memory" : `from ${slice.lies(best.from) ? "liar " : ""}${best.from}`;
    const isOfLiars = votes !== undefined && (slice.lies(best.from) || votes.signers.every((id) => slice.lies(id)));
    return `${listed(names.claimTexts(alike))} (${source}${isOfLiars ? `, ${signersText(slice, votes)}` : ""})`;
  };
  const [old, rival] = [newestFor(settled), newestFor(message)];
  const isTelling = rival || (old && message.phase === 0);
  return isTelling && `It has ${truthy([old, rival]).join(", and ")}.`;
}

/** Whose votes a certificate consists of. A liar can sign a vote without sending it. */
function signersText(slice: TraceSlice, votes: CertificateVotes): string {
  const hasSent = (id: number) => [...slice.sayings].some(([{ from }, said]) => from === id && isMadeOf(slice, votes, said));
  const unsent = votes.signers.filter((id) => slice.lies(id) && !hasSent(id));
  const [liars, their] = unsent.length > 1 ? ["liars", "their"] : ["liar", "its"];
  const hidden = unsent.length === 0 ? "" : `; ${liars} ${ids(unsent)} had kept ${their} own ${votes.kind} secret`;
  return `with the ${votes.kind} of ${ids(votes.signers)}${hidden}`;
}

/** If the replica remembers nothing about the settled batch any more, this tells how it has lost its lock. */
function forgettingOf(slice: TraceSlice, names: ReportNames, locks: Locks, { message, earlier, settled }: Turn) {
  const { from, tick } = message;
  const claimsAt = (at: number) => names.claimsIn(names.memory(from, at)).filter((each) => names.haveOneRoot(each, settled));
  if (earlier === undefined || claimsAt(tick - 1).length > 0) return null;
  const held = claimsAt(earlier.tick).filter(({ name }) => name in locks.at(from, earlier.tick));
  const claim = held.find(({ name }) => votesWithin(names.memory(from, earlier.tick)[name]) !== null) ?? held[0];
  const isLoss = (each: RecordedReaction) =>
    each.tick > earlier.tick && each.tick < tick && claimsAt(each.tick).every(({ name }) => name !== claim?.name);
  const step = claim && slice.changesOf(from, claim.name).find(isLoss);
  if (claim === undefined || step === undefined) return null;
  const lost = claimsAt(step.tick - 1).filter(({ name }) => name === claim.name);
  const text = truthy([`Replica ${from} gives up ${names.claimTexts(lost)}`, causeText(slice, names, step)]).join(" ");
  // Most protocols let a later certificate replace a lock.
  const isDropped = names.claimsIn(names.memory(from, step.tick)).every(({ name }) => name !== claim.name);
  const why = `replica ${from} gives up its ${claim.name}`;
  const question: SourceQuestion = { why, replica: from, tick: step.tick, did: "write", name: claim.name };
  return { draft: draft(`${text}.`, "fatal", WEIGHTS.vital, step.tick), question, isDropped };
}

/** For all other rules: the step at which the checker has objected, and what liars have told the clients. */
function lastStepOf(slice: TraceSlice, names: ReportNames): LastSection {
  const { replicas, at, checker } = slice.violation;
  // A replica crashes in its last step. Earlier steps can have the same time.
  const steps = checker === "broke" ? [...slice.lastSteps.values()] : slice.reactions;
  const reaction = steps.findLast((each) => replicas.includes(each.replica) && Math.abs(each.at - at) < 0.001) ?? null;
  const sent = slice.messages.filter((each) => reaction !== null && each.reaction === reaction);
  // A step that casts a second vote can go on to send other messages.
  const isSecondVote = (one: SliceMessage) =>
    slice.sentBy(one.from).some((each) => isRepeatOf(one, each) && each.digest !== one.digest);
  const message = sent.find(isSecondVote) ?? sent.at(-1);
  const execution = slice.executions.find((each) => reaction !== null && each.reaction === reaction);
  const did = truthy([
    message && `sends ${names.dated(message)}`,
    execution && `executes ${names.batches.get(execution.digest)}`,
  ]);
  const claims = reaction === null ? [] : names.claims(names.memory(reaction.replica, reaction.tick - 1));
  const step = `${truthy([`Replica ${reaction?.replica} ${listed(did)}`, causeText(slice, names, reaction)]).join(", ")}.`;
  const short = execution !== undefined || message?.phase === 2 ? shortQuorumOf(slice, names) : null;
  if (short !== null) return { ...short, label: "fatal", causes: needed(slice, short.causes) };
  const remembers = draft(`It remembers ${listed(claims)}.`, "plain", WEIGHTS.telling, slice.end);
  const drafts = truthy([
    did.length > 0 && draft(step, "fatal", WEIGHTS.vital, slice.end, arrowsOf(slice, names, truthy([message]))),
    did.length > 0 && claims.length > 0 && reaction !== null && { ...remembers, shownAt: reaction.tick - 1 },
    falseAnswerOf(slice),
  ]);
  const questions = truthy([execution ? whyExecuted(names, execution) : message && whySent(names, message)]);
  return {
    label: "fatal",
    drafts,
    views: truthy([message]).map(({ view }) => view),
    causes: needed(slice, truthy([message])),
    questions,
  };
}

/** The first answer that a client has accepted although only liars gave it. */
function falseAnswerOf(slice: TraceSlice): BeatDraft | null {
  const replies = groupBy(
    slice.events.filter((each) => each.kind === "replied"),
    ({ client, timestamp }) => `${client} ${timestamp}`,
  );
  for (const answer of slice.events.filter((each) => each.kind === "answered")) {
    const { client, timestamp, results } = answer;
    const from = (replies.get(`${client} ${timestamp}`) ?? [])
      .filter((each) => sameResults(each.results, results))
      .map(({ replica }) => replica);
    if (from.length === 0 || !from.every((id) => slice.lies(id))) continue;
    const asked = slice.events.find((each) => each.kind === "invoked" && each.client === client && each.timestamp === timestamp);
    const request = asked?.kind === "invoked" ? ` to ${operationsName(asked.operations, asked.operations.length)}` : "";
    const text = `Client ${client} accepts ${answerText(results)} as the answer${request}, which only the lying ${ids(from)} gave.`;
    return draft(text, "lie", WEIGHTS.vital, slice.end);
  }
  return null;
}
