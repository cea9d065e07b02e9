import { ascending, distinct, groupBy, runsOf, truthy } from "@bft/core";
import { certificatesIn, hasCertificate, thresholdOf } from "../recording/certificates.ts";
import type { MessageFields } from "../recording/notes.ts";
import { NIL } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import type { GridMark } from "./drafts.ts";
import { BARE, type Claim, isBlank, type ReportNames, sendersOf, votesBehind } from "./names.ts";

// The cells of the grid for one kind of message in one view: who said what, and who heard it.

/** The verbs for the proposal and the two rounds of votes. The legend gives the protocol's own names. */
export const VERBS = ["proposes", "votes", "commits"] as const;

/** The other terms that the legend explains if a cell has them. */
export const TERMS = {
  hears: "hears",
  signed: "signed by",
  signs: "signs",
  leftOut: "left out",
  late: "late",
  cause: "the cause",
} as const;

/** A cell has room for so many different things that a liar says. */
const VERSIONS_MAX = 3;

export function idsText(replicas: Iterable<number>): string {
  return ascending(new Set(replicas)).join();
}

/** @param messages those of one kind. @param lying the senders whose messages are lies */
export function marksOfTalk(
  slice: TraceSlice,
  names: ReportNames,
  messages: readonly SliceMessage[],
  inView: readonly SliceMessage[],
  lying: readonly number[],
) {
  const [first] = messages;
  if (first === undefined || isRoutine(slice, names, messages)) return [];
  const talk = { slice, names, first, messages, inView, collector: collectorOf(slice, messages) };
  const areReports = showsMemory(slice, names, messages);
  const said = [...groupBy(messages, ({ from }) => from)].flatMap(([replica, own]) => {
    const lines = areReports ? reportsBy(talk, replica, own) : saidBy(talk, own);
    return lines.map((line): GridMark => ({ replica, ...line, tone: lying.includes(replica) ? "lie" : "plain" }));
  });
  const hearing = areReports ? reportsHeard : first.phase === 0 ? proposalHeard : first.phase === null ? () => null : votesHeard;
  const heard = slice.correct.flatMap((replica): GridMark[] => {
    const line = slice.index.isDown(replica, first.tick) ? null : hearing(talk, replica);
    return line === null ? [] : [{ replica, ...line, tone: "aside" }];
  });
  return [...said, ...heard];
}

/** The messages of one kind in one view. */
interface Talk {
  readonly slice: TraceSlice;
  readonly names: ReportNames;
  readonly first: SliceMessage;
  readonly messages: readonly SliceMessage[];
  readonly inView: readonly SliceMessage[];
  /** Set if the correct replicas send them all to one replica. */
  readonly collector: number | undefined;
}

type Line = Omit<GridMark, "replica" | "tone">;

function collectorOf(slice: TraceSlice, messages: readonly SliceMessage[]): number | undefined {
  const [only, other] = new Set(messages.flatMap(({ from, to }) => (slice.lies(from) ? [] : [...to])));
  return other === undefined ? only : undefined;
}

/** A report tells what its sender remembers, as a view-change does. It can be empty. */
export function isReport(names: ReportNames, { kind, phase, digest }: SliceMessage): boolean {
  return phase === null && digest === null && names.claimingFields(kind).length > 0;
}

/**
 * Whether these messages of one kind are drawn by what they show. An empty one says something if another one isn't
 * empty, or if its sender lies or has voted for a batch before. One that only carries a certificate says nothing.
 */
export function showsMemory(slice: TraceSlice, names: ReportNames, messages: readonly SliceMessage[]): boolean {
  const hasVoted = ({ from, tick }: SliceMessage) =>
    slice.sentBy(from).some((each) => each.tick < tick && (each.phase ?? 0) > 0 && names.root(each) !== null);
  const isMereCertificate = ({ details }: SliceMessage) => certificatesIn(details).length > 0;
  const isTelling = (each: SliceMessage) =>
    !names.showsNothing(each) ||
    names.emptinessOf(each) !== "nothing" ||
    (!isMereCertificate(each) && (slice.lies(each.from) || hasVoted(each)));
  return messages.some((each) => isReport(names, each) && isTelling(each));
}

/** Second votes for nil only end a view. If a leader passes on a certificate, the locks show who has got it. */
function isRoutine(slice: TraceSlice, names: ReportNames, messages: readonly SliceMessage[]): boolean {
  const isRelay = ({ phase, view, details, from }: SliceMessage) =>
    phase === null && from === messages[0]?.from && names.viewsIn(details).includes(view);
  return (
    messages.every((each) => isRelay(each) && !slice.isVote(each) && !slice.lies(each.from)) ||
    messages.every(({ phase, digest }) => phase === 2 && digest === NIL)
  );
}

/** Returns texts such as `lock a@0`, with one name for fields that have the same value. */
export function claimSigns(names: ReportNames, fields: MessageFields, between = " "): readonly string[] {
  const rank = ({ name }: Claim) => (/lock/i.test(name) ? 2 : BARE.includes(name) ? 0 : 1);
  const claims = names.claimsIn(fields).toSorted((a, b) => rank(a) - rank(b));
  return [...groupBy(claims, (each) => names.datedSign(each))].map(([sign, all]) => `${all.at(-1)?.name}${between}${sign}`);
}

function saidBy({ slice, names, collector }: Talk, own: readonly SliceMessage[]): readonly Line[] {
  const linesOf = (message: SliceMessage) => {
    const { kind, phase, digest, details } = message;
    const verb = names.blocks.isEcho(message) ? "passes on" : (VERBS[phase ?? -1] ?? kind);
    const flags = Object.keys(details).filter((name) => details[name] === true);
    const number = names.elsewhere(message) && `#${message.seq}`;
    return [truthy([verb, digest !== null && names.sign({ ...message, digest }), number]).join(" "), ...flags];
  };
  const versions = [...groupBy(own, (each) => linesOf(each).join()).values()];
  return versions.slice(0, VERSIONS_MAX).flatMap((all) => {
    const [{ from, phase, view, tick }] = all;
    const [what = "", ...flags] = linesOf(all[0]);
    const to = distinct(all.flatMap((each) => [...each.to])).filter((id) => id !== from && id < slice.replicas);
    // Whom a liar's only vote reaches shows in what the others hear. In a stall, they often hear too few to show that.
    const isSelective =
      slice.lies(from) && slice.violation.checker === "liveness" && slice.correct.some((id) => !to.includes(id));
    const isTwoFaced =
      to.length > 0 &&
      to.length < slice.replicas - 1 &&
      (versions.length > 1 || phase === 0 || (isSelective && (phase !== null || all[0].digest !== null)));
    const isPassedOn = collector !== undefined && collector !== slice.leaderOf(view) && !slice.lies(from);
    return [isPassedOn ? `${what} to ${collector}` : isTwoFaced ? `${what} to ${idsText(to)}` : what, ...flags].map((text) => ({
      text,
      tick,
      index: slice.messages.indexOf(all[0]),
      phase,
      about: all[0],
      sent: all,
    }));
  });
}

function proposalOf({ inView }: Talk, replica: number | null): SliceMessage | undefined {
  return inView.find(({ phase, from }) => phase === 0 && from === replica);
}

/** What a replica has reported before a restart can be the promise that it breaks afterwards. */
function betweenRestarts(slice: TraceSlice, own: readonly SliceMessage[]): readonly (readonly SliceMessage[])[] {
  return runsOf(own, ([first], each) => slice.index.restartOf(each.from, first.tick, each.tick - 1) === undefined);
}

/** If a liar's reports are not for a correct leader, each of their versions counts. */
function reportsBy(talk: Talk, replica: number, own: readonly SliceMessage[]): readonly Line[] {
  const { slice, names, first } = talk;
  const versions = [...groupBy(own, ({ details }) => claimSigns(names, details).join()).values()];
  const isTwoFaced = slice.lies(replica) && versions.length > 1 && (slice.leaderOf(first.view) ?? replica) === replica;
  if (!isTwoFaced) return betweenRestarts(slice, own).flatMap((some) => reportedBy(talk, some));
  return versions.slice(0, VERSIONS_MAX).flatMap((all) => {
    const to = idsText(all.flatMap((each) => [...each.to]));
    return reportedBy(talk, all).map((line, index) => (index === 0 ? { ...line, text: `${line.text} to ${to}` } : line));
  });
}

/** A liar can report many things. The one that counts is the last one that the leader has got before it proposes. */
function reportedBy(talk: Talk, own: readonly SliceMessage[]): readonly Line[] {
  const { slice, names, first } = talk;
  const leader = slice.leaderOf(first.view);
  const arrivalOf = (each: SliceMessage) => slice.index.arrival(each, leader ?? -1) ?? Number.POSITIVE_INFINITY;
  const inTime = own.filter((each) => arrivalOf(each) <= (proposalOf(talk, leader)?.tick ?? slice.end));
  const counted = inTime.sort((a, b) => arrivalOf(a) - arrivalOf(b)).at(-1) ?? own.at(-1);
  // A field can also be about an earlier number, for which the grid has no sign.
  const unsigned = names.claimingFields(first.kind).find((name) => !isBlank(counted?.details[name]));
  const empty = counted === undefined ? "nothing" : names.emptinessOf(counted);
  const [sign = unsigned ?? empty, ...more] = claimSigns(names, counted?.details ?? {});
  const isMereCertificate = sign === "nothing" && certificatesIn(counted?.details).length > 0;
  // The rows above show how a correct replica has got its certificate. A liar can have kept its own vote to itself.
  const signed = counted !== undefined && slice.lies(counted.from) ? signersIn(slice, names, counted, more.length > 0) : [];
  const facts = {
    tick: counted?.tick,
    sent: truthy([counted]),
    index: counted && slice.messages.indexOf(counted),
    claims: names.claimsIn(counted?.details ?? {}),
  };
  const shown = [isMereCertificate ? first.kind : `shows ${sign}`, ...more.map((each) => `and ${each}`)].map((text) => ({
    text,
  }));
  return [...shown, ...signed].map((line) => ({ ...line, ...facts }));
}

/** Returns `signed by 0,1,3` for each certificate in the message, or with `isNamed`, `a@0 signed by 0,1,3`. */
export function signersIn(slice: TraceSlice, names: ReportNames, { details }: SliceMessage, isNamed: boolean): readonly Line[] {
  const texts = names.claimsIn(details).flatMap((claim) => {
    const votes = votesBehind(claim, details, slice);
    return votes === null ? [] : `${isNamed ? `${names.datedSign(claim)} ` : ""}${TERMS.signed} ${idsText(votes.signers)}`;
  });
  return distinct(texts).map((text) => ({ text, term: "signed" }));
}

/** What the leader has heard about the past determines what it proposes. */
function reportsHeard(talk: Talk, replica: number): Line | null {
  const until = proposalOf(talk, replica)?.tick ?? 0;
  const had = talk.slice.index.count(talk.messages, replica, until).held;
  return had.length > 1 ? { text: `${TERMS.hears} ${idsText(sendersOf(had))}`, term: "hears" } : null;
}

function proposalHeard({ slice, first, messages, inView }: Talk, replica: number): Line | null {
  const isMissed = messages.every((each) => each.from !== replica && !slice.isInTime(each, replica));
  if (!isMissed || slice.leaving(replica, first.view - 1) === undefined || first.tick >= slice.end) return null;
  if (messages.some(({ taken }) => taken.has(replica))) return { text: `gets it ${TERMS.late}`, term: "late" };
  if (messages.some(({ dropped }) => dropped.has(replica))) return { text: "drops it" };
  const isLeftOut = inView.every(({ phase, from, to }) => phase !== 0 || (slice.lies(from) && !to.has(replica)));
  return isLeftOut ? { text: TERMS.leftOut, term: "leftOut" } : { text: "misses it" };
}

function votesHeard({ slice, names, first, messages, inView, collector }: Talk, replica: number): Line | null {
  const own = messages.find(({ from }) => from === replica);
  const hasLeft = slice.leaving(replica, first.view) !== undefined;
  const isAsked = inView.some((each) => each.phase === 0 && each.from !== replica && slice.isInTime(each, replica));
  if (first.phase === 1 && isAsked && own === undefined && hasLeft) return { text: "doesn't vote" };
  const isHeard = (vote: SliceMessage) =>
    slice.isChainedProgram ? slice.index.arrival(vote, replica) !== undefined : slice.isInTime(vote, replica);
  const got = messages.filter((each) => each.digest !== NIL && isHeard(each));
  const ballots = [...groupBy(got, (each) => slice.ballotOf(each)).values()];
  const [best] = ballots.map((votes) => slice.index.peak(votes, replica)).sort((a, b) => b.stake - a.stake);
  const sample = best?.held[0];
  if (best === undefined || sample === undefined || (collector ?? replica) !== replica) return null;
  const [senders, { digest }] = [sendersOf(best.held), sample];
  const threshold = thresholdOf(slice, first);
  const isOther = own?.digest !== digest && digest !== null && messages.some((each) => each.digest !== digest);
  const what = isOther && `${names.sign({ ...sample, digest })} from`;
  const hears: Line = { text: truthy([TERMS.hears, what, idsText(senders)]).join(" "), term: "hears" };
  const hasMovedOn = slice.executions.some((each) => each.replica === replica && each.tick < first.tick);
  if (threshold === null && (digest === null || hasMovedOn)) return null;
  if (slice.isChainedProgram || threshold === null) return senders.some((id) => id !== replica) ? hears : null;
  const enough = threshold.stake;
  if (best.stake >= enough) return hears;
  const isLate = messages.some((each) => each.digest !== NIL && slice.mostOf(each, replica) >= enough);
  if (isLate) return { text: `${TERMS.hears} ${TERMS.late}`, term: "late" };
  const until = slice.leaving(replica, first.view)?.tick ?? slice.end;
  if (messages.some((each) => each.digest !== NIL && hasCertificate(slice, each, replica, until))) return null;
  const forNil = messages.filter((each) => each.digest === NIL && slice.isInTime(each, replica));
  const nil = slice.index.peak(forNil, replica);
  if (nil.stake >= enough) return { text: `${TERMS.hears} ${NIL} from ${idsText(nil.voters)}`, term: "hears" };
  // A run can end while the votes are on their way.
  const isShort = (hasLeft && own !== undefined) || slice.stakeBehind(slice.alike(sample)) >= enough;
  return isShort ? { text: threshold.isQuorum ? "no quorum" : "too few" } : null;
}
