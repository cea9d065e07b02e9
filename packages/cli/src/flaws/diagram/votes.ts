import { counted, plural } from "@bft/basics/format";
import { distinct, groupBy, replicaList, without } from "@bft/core";
import { certificatesIn } from "@bft/counterexamples";
import { claimedVoterOf } from "@bft/counterexamples/board";
import { type Span, span } from "../../terminal/line.ts";
import { type LessonRun, NEVER, type SentMessage } from "./lesson-run.ts";
import { BLANK, briefList, type Deed, DOWN, type StepCell, type StepDrawer, slots } from "./step.ts";

// The steps in which replicas count votes, and the execution that follows.

interface VoteOptions {
  readonly label?: string;
  /** Only if the flaw has changed the table, which then no longer says that the proposal is a vote. */
  readonly countsProposal?: boolean;
  /** The field in which a replica remembers its lock. */
  readonly lock?: string;
}

/** One round of votes. `kind` is their message, and `needed` includes a proposal that counts. */
type Poll = VoteOptions &
  Readonly<{ run: LessonRun; view: number; kind: string; needed: number; countsProposal: boolean; sent: readonly SentMessage[] }>;

/** The votes for one batch that a replica gets while it still takes part in the view. */
interface Tally {
  readonly own: SentMessage;
  /** In the order of their arrival, and no more than it needs. */
  readonly votes: readonly SentMessage[];
  readonly missed: readonly SentMessage[];
}

/** Each replica that votes fills its slots with the votes for a certificate that the protocol declares. */
export function votes(certificate: string, options: VoteOptions = {}): StepDrawer {
  return (run, view) => {
    const poll = pollOf(run, view, certificate, options);
    const cells = run.replicas.map((id) => (run.liars.includes(id) ? liarCell(poll, id) : voterCell(poll, id)));
    return { label: options.label ?? poll.kind, needed: poll.needed, phase: poll.sent[0]?.phase ?? undefined, cells };
  };
}

function pollOf(run: LessonRun, view: number, certificate: string, options: VoteOptions): Poll {
  const threshold = run.index.thresholds.find(({ name }) => name === certificate);
  const { of: kind = certificate, needs = run.quorum, isByName = false } = threshold ?? {};
  const sent = run.sentIn(view).filter((each) => each.kind === kind);
  // A protocol without signatures declares single votes, and its code counts a quorum of the names in them.
  const countsProposal = options.countsProposal ?? threshold?.countsProposal ?? false;
  const needed = isByName ? run.quorum : needs + Number(countsProposal);
  return { ...options, run, view, kind, needed, countsProposal, sent };
}

function isForged({ index }: LessonRun, vote: SentMessage): boolean {
  return index.voterOf(vote) !== vote.from;
}

/** Null if the replica hasn't voted for a batch of this view. */
function slotsOf({ run, view, sent, needed, countsProposal }: Poll, id: number): Tally | null {
  const proposals = run.proposalsIn(view);
  const cast = [...(countsProposal ? proposals : []), ...sent];
  const own = cast.find(({ from, digest }) => from === id && proposals.some((each) => each.digest === digest));
  if (own === undefined) return null;
  const until = run.leaves(id, view, own.tick);
  const alike = cast.filter(({ digest }) => digest === own.digest).sort((a, b) => run.arrival(a, id) - run.arrival(b, id));
  // A proposal has a slot of its own, even if its sender also votes.
  const counts = [...groupBy(alike, ({ kind }) => kind).values()].map((some) => run.index.count(some, id, until));
  const counted = alike.filter((vote) => counts.some((count) => count.counted.includes(vote)));
  return { own, votes: counted.slice(0, needed), missed: without(alike, ...counts.flatMap(({ held }) => held)) };
}

function voterCell(poll: Poll, id: number): StepCell {
  const { run, view, needed, sent } = poll;
  const tally = slotsOf(poll, id);
  const noun = sent[0]?.phase === 1 ? "vote" : "commit";
  if (tally === null && run.index.isDown(id, sent[0]?.tick ?? 0)) return DOWN;
  if (run.hasExecutedBefore(id, view) || !collects(poll, id)) return BLANK;
  if (tally === null) return { words: span(`no ${noun}`, "dim") };
  const { own, votes } = tally;
  const name = run.names.of(own.digest);
  const isEnough = votes.length >= needed;
  const amount = isEnough ? `all ${needed}` : `only ${votes.length} of the ${needed}`;
  const deed = {
    gist: isEnough ? name : "",
    verb: "get",
    object: `${amount} ${noun}s needed for ${name}${refusalIn(poll, tally, id)}`,
  };
  if (!isEnough && isCutShort(run, tally, id)) return { words: span(own.kind === poll.kind ? `votes for ${name}` : ""), deed };
  const change = lockChangeOf(poll, tally, id);
  return {
    words: span(`${slots(votes.length, needed)} ${change === "locks" ? "locks" : "for"} ${name}`, isEnough ? "good" : "warn"),
    detail: change === "drops" ? span("drops its lock", "bad") : sourcesOf(run, tally, id, isEnough),
    deed,
  };
}

/** In HotStuff, only one replica gets the votes of a view. */
function collects({ run, sent }: Poll, id: number): boolean {
  return sent.some(({ from, to }) => run.correct.includes(from) && (to.size > 1 || to.has(id)));
}

/** A run ends at its fork. Slots that are empty only for that reason would mislead. */
function isCutShort({ index }: LessonRun, { missed }: Tally, id: number): boolean {
  const isSettled = (vote: SentMessage) => vote.taken.has(id) || index.refusal(vote, id) !== null || vote.lost.has(id);
  return missed.some((vote) => vote.to.has(id) && !isSettled(vote));
}

/** Whether the last of these votes makes the replica lock their batch, or drop that lock. */
function lockChangeOf({ run, lock }: Poll, { own, votes }: Tally, id: number): "locks" | "drops" | null {
  if (lock === undefined) return null;
  const tick = Math.max(0, ...votes.map((vote) => run.arrival(vote, id)));
  const [wasLocked, isLocked] = [tick - 1, tick].map((each) => run.remembered(id, lock, each) === own.digest);
  if (wasLocked === isLocked) return null;
  return isLocked ? "locks" : "drops";
}

/** Whose votes a replica has, or how many of those that it lacks are lost. */
function sourcesOf(run: LessonRun, { votes, missed }: Tally, id: number, isEnough: boolean): Span {
  const lost = distinct(missed.filter((vote) => vote.lost.has(id)).map(({ from }) => from));
  if (!isEnough && lost.length > 0) return span(`${counted(lost.length, "vote")} lost`, "warn");
  const forged = votes.filter((vote) => isForged(run, vote));
  if (forged.length > 0) return span(`${counted(forged.length, "vote")} forged`, "lying");
  const voters = votes.map((vote) => run.index.voterOf(vote));
  if (distinct(voters).length < voters.length) return span("two from liar", "lying");
  return span(voters.length === 1 ? "only its own" : `from ${briefList(voters)}`, "dim");
}

function refusalIn({ run }: Poll, { missed }: Tally, id: number): string {
  const refused = missed.find((vote) => run.index.refusal(vote, id) !== null);
  if (refused === undefined) return "";
  const lies = run.plan.actions.filter((each) => "wording" in each && each.wording.kind === refused.kind && each.receiver === id);
  const [voter] = lies.flatMap((lie) => claimedVoterOf(lie) ?? []);
  return `, because the liar${voter === undefined ? `'s ${refused.kind} is refused` : ` can't sign for replica ${voter}`}`;
}

function liarCell({ run, view, kind, sent, countsProposal }: Poll, liar: number): StepCell {
  const cell = (words: string, detail: string) => ({ words: span(words, "lying"), detail: span(detail, "lying") });
  const own = sent.filter(({ from }) => from === liar);
  const forged = own.find((vote) => isForged(run, vote));
  if (forged !== undefined) return cell("forges a vote", `of replica ${run.index.voterOf(forged)}`);
  if (own.length === 0) {
    // A liar can complete a certificate with a vote that it doesn't send, and show that certificate in a later view.
    const later = run.messages.filter(({ from }) => from === liar).flatMap(({ details }) => certificatesIn(details));
    const secret = later.find((each) => each.kind === kind && run.viewIn(each.fields) === view);
    if (secret === undefined) return BLANK;
    return cell(`certificate for ${run.names.of(String(secret.fields["digest"]))}`, "hides its vote");
  }
  const name = run.names.ofAll(own.map(({ digest }) => digest));
  if (own.some(({ details }) => details["malformedSeal"] === true)) return cell(`votes for ${name}`, "with a bad seal");
  const receivers = run.correct.filter((id) => own.some(({ to }) => to.has(id)));
  const whom = receivers.length < run.correct.length ? `to ${replicaList(receivers)}` : "";
  const hasVoted = countsProposal && run.leaderOf(view) === liar;
  return cell(hasVoted ? "votes again" : `votes for ${name}`, whom);
}

/** Replicas ask to leave the view, which ends only if a quorum asks. */
export function wishesToLeave(kind: string): StepDrawer {
  return (run, view) => {
    const { quorum, protocol } = run;
    const asked = run.sentIn(view + 1).filter((each) => each.kind === kind);
    const cells = run.replicas.map((id): StepCell => {
      if (run.index.isDown(id, asked[0]?.tick ?? NEVER)) return DOWN;
      const hasCommitted = run.messages.some(({ from, phase }) => from === id && phase === 2);
      if (!asked.some(({ from }) => from === id))
        return { words: span("won't leave", "warn"), detail: hasCommitted ? span("has committed", "warn") : undefined };
      const heard = run.index.peak(asked, id).voters;
      return {
        words: span(`${slots(heard.length, quorum)} to leave`, heard.length < quorum ? "warn" : "good"),
        detail: span(`from ${briefList(heard)}`, "dim"),
        deed: { gist: "asks", verb: "ask", object: `to leave ${protocol.words.view} ${view}, too` },
      };
    });
    return { label: "timeout", needed: quorum, cells };
  };
}

/** The executions of a view. `wordsFor` says what executing a batch means, such as `seat for Alice`. */
export function execution(wordsFor = (name: string) => `executes ${name}`): StepDrawer {
  return (run, view) => {
    const cells = run.replicas.map((id): StepCell => {
      const executed = run.executions.find((each) => each.replica === id && each.view === view);
      if (executed === undefined) return { ...BLANK, deed: lackOf(run, view, id) };
      const name = run.names.of(executed.digest);
      return { words: span(wordsFor(name), "badBar"), deed: { gist: name, verb: "execute", object: name } };
    });
    return { label: "execute", phase: Number.POSITIVE_INFINITY, cells };
  };
}

/** How far a replica that executes nothing is from a quorum in the protocol's last phase. */
function lackOf(run: LessonRun, view: number, id: number): Deed {
  const poll = pollOf(run, view, run.protocol.plain?.module.phases?.at(-1) ?? "", {});
  const tally = slotsOf(poll, id);
  if (tally === null || tally.votes.length >= poll.needed) return { gist: "", verb: "execute", object: "nothing" };
  const amount = `only ${tally.votes.length} of the ${poll.needed} ${plural(poll.kind)}`;
  return { gist: "", verb: "get", object: `${amount} needed for ${run.names.of(tally.own.digest)}` };
}
