import { capital, groupBy, plural, truthy, without } from "@bft/core";
import { hasCertificate, isEnough, thresholdOf } from "../../recording/certificates.ts";
import { NIL } from "../../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../../recording/trace-slice.ts";
import { arrowsOf, type BeatDraft, draft, type LeaderLoop, type PlacedDraft, type SourceQuestion, WEIGHTS } from "../drafts.ts";
import type { Locks } from "../locks.ts";
import { isReport } from "../marks.ts";
import { countText, ids, idsDo, type ReportNames, sendersOf } from "../names.ts";
import { whySent } from "../questions.ts";
import { basisText } from "../talk.ts";

// If the views go on without a decision, each leader fails for a reason of its own. This tells one turn of them.

/** Returns `is down` or `is silent`, if the replica is so at `tick` and after the faults. */
export function absenceOf(slice: TraceSlice, replica: number, tick = slice.end): string | null {
  if (slice.index.isDown(replica, tick) && slice.index.isDown(replica, slice.end)) return "is down";
  if (slice.executions.some((each) => each.replica === replica && each.tick <= tick)) return "has moved on";
  const since = Math.min(tick, slice.healed?.tick ?? 0);
  const speaks = [...slice.sayings.keys()].some(
    ({ from, lastSent, reaction, taken }) =>
      from === replica && Math.max(lastSent, ...(reaction === null ? taken.values() : [])) > since,
  );
  return slice.lies(replica) && !speaks ? "is silent" : null;
}

/** One sentence for each view of the turn. */
export function turnOf(slice: TraceSlice, names: ReportNames, locks: Locks, { core, views }: LeaderLoop): readonly PlacedDraft[] {
  const messages = groupBy(slice.messages, ({ view }) => view);
  return views.flatMap((view) => {
    const inView = messages.get(view) ?? [];
    const proposal = proposalIn(inView, core);
    const text =
      proposal === undefined ? idleText(slice, names, view, inView) : proposalText(slice, names, locks, core, proposal, inView);
    const shown = inView.filter(({ phase }) => phase === (proposal === undefined ? null : 1));
    const tick = Math.max(0, ...shown.map((each) => each.tick));
    const arrows = arrowsOf(slice, names, shown);
    return text ? { ...draft(`${capital(names.view(view))}: ${text}.`, "plain", WEIGHTS.vital, tick, arrows), view } : [];
  });
}

function proposalIn(inView: readonly SliceMessage[], core: readonly number[]): SliceMessage | undefined {
  return inView.find(({ phase, taken }) => phase === 0 && core.some((id) => taken.has(id)));
}

/** For each view of the turn, the steps of correct replicas at which it has failed. */
export function failuresIn(slice: TraceSlice, names: ReportNames, { core, views }: LeaderLoop): readonly SourceQuestion[] {
  const [proposing = "", voting = "", confirming] = slice.protocol.words.phases.map(({ name }) => name);
  return views.flatMap((view): readonly SourceQuestion[] => {
    const inView = slice.messages.filter((each) => each.view === view);
    const proposal = proposalIn(inView, core);
    const leader = slice.leaderOf(view);
    const skipped = (replica: number, name: string, since: number, until: number, what = name): SourceQuestion => {
      const why = `${names.replica(replica, view)} sends no ${what} in ${names.view(view)}`;
      return { why, replica, since, tick: until - 1, did: "skip", name };
    };
    const leaving = (replica: number) => slice.leaving(replica, view)?.tick ?? slice.end;
    if (proposal === undefined)
      return leader !== null && core.includes(leader) && slice.lacksProposal(view)
        ? [skipped(leader, proposing, 0, leaving(leader))]
        : [];
    const voteOf = (replica: number) => inView.find(({ from, phase }) => from === replica && phase === 1);
    const isMissing = (id: number) => (voteOf(id)?.digest ?? NIL) === NIL && !(slice.isProposalVote && id === proposal.from);
    const refuser = core.find((id) => isMissing(id) && slice.isInTime(proposal, id));
    if (refuser === undefined) {
      const unconfirmed = core.flatMap((id) => unconfirmedAt(slice, inView, id) ?? [])[0];
      if (confirming !== undefined && unconfirmed !== undefined)
        return [skipped(unconfirmed.replica, confirming, unconfirmed.since, leaving(unconfirmed.replica))];
      const inVain = ({ phase, from, to }: SliceMessage) =>
        phase === 1 && core.includes(from) && [...to].every((id) => absenceOf(slice, id));
      return truthy([inView.find(inVain)]).map((vote) => whySent(names, vote));
    }
    // The replica can vote for nil or leave the view at once, or ignore the proposal until a timer fires.
    const answer = voteOf(refuser) ?? slice.leaving(refuser, view);
    const arrival = slice.index.arrival(proposal, refuser) ?? 0;
    const what = voteOf(refuser) === undefined ? voting : `${voting}${names.forBatch(proposal) || " for the proposal"}`;
    const refusal =
      answer?.tick === arrival ? whySent(names, answer) : skipped(refuser, voting, arrival, answer?.tick ?? slice.end, what);
    return truthy([refusal, !slice.lies(proposal.from) && whySent(names, proposal)]);
  });
}

/** Null unless the replica gets enough first votes for a batch in time, and yet casts no second vote. */
function unconfirmedAt(slice: TraceSlice, inView: readonly SliceMessage[], replica: number) {
  const vote = inView.find(({ phase, from, digest }) => phase === 1 && from === replica && digest !== NIL);
  if (vote === undefined || inView.some(({ phase, from }) => phase === 2 && from === replica)) return null;
  const timely = slice.alike(vote).filter((each) => slice.isInTime(each, replica));
  const since = Math.max(...timely.map((each) => slice.index.arrival(each, replica) ?? 0));
  return isEnough(slice, vote, slice.index.peak(timely, replica).stake) ? { replica, since } : null;
}

function idleText(slice: TraceSlice, names: ReportNames, view: number, inView: readonly SliceMessage[]): string | false {
  const leader = slice.leaderOf(view);
  if (leader === null) return false;
  const absence = absenceOf(slice, leader, inView[0]?.tick);
  if (absence !== null) return `${slice.protocol.words.primary} ${leader} ${absence}`;
  if (!slice.lacksProposal(view)) return false;
  const call = inView
    .filter((each) => slice.isVote(each) || (slice.certificates.length === 0 && isReport(names, each)))
    .filter((each) => thresholdOf(slice, each)?.isQuorum === true)
    .find((each) => slice.mostOf(each, leader) >= slice.quorum && slice.isInTime(each, leader));
  return `${names.replica(leader, view)} ${call === undefined ? "" : `gets a quorum of ${call.kind}, but `}proposes nothing`;
}

function proposalText(
  slice: TraceSlice,
  names: ReportNames,
  locks: Locks,
  core: readonly number[],
  proposal: SliceMessage,
  inView: readonly SliceMessage[],
): string {
  const { from, view, seq, digest, details } = proposal;
  const what = (seq ?? 0) > slice.seq ? "a later block" : digest === null ? "something" : names.batch({ view, seq, digest });
  const proof = names.claimsIn(details).find((each) => each.view !== null);
  const basis = proof?.view == null ? "" : ` with ${proof.name} of ${names.view(proof.view)}`;
  // A file can name its blocks in another field than `digest`.
  const mightBeForIt = (each: SliceMessage) => each.digest !== NIL && (digest === null || (each.digest ?? digest) === digest);
  const votes = inView.filter((each) => each.phase === 1 && mightBeForIt(each));
  const proposes = `${names.replica(from, view)} proposes ${what}${basis}${basisText(slice, proposal, inView)}`;
  const [vote] = votes;
  if (vote === undefined) return `${proposes}; nobody votes for it`;
  const voters = sendersOf(votes);
  const [collector, other] = new Set(votes.flatMap(({ to }) => [...to]));
  const absence = collector !== undefined && other === undefined && absenceOf(slice, collector, vote.tick);
  const to = collector === undefined || other !== undefined ? "" : ` to ${collector}${absence ? `, which ${absence}` : ""}`;
  const others = without(core, ...voters, ...(slice.isProposalVote ? [from] : []));
  const seconds = inView.filter((each) => each.phase === 2 && each.digest === digest);
  const then = seconds[0] && `${idsDo(sendersOf(seconds), "send")} ${seconds[0].kind}`;
  const held = others.length === 1 ? names.claimsIn(locks.before(others[0] ?? 0, view)) : [];
  const [rival] = names.claimTexts(held.filter((each) => names.root(each) !== names.root(proposal)));
  const but = others.length === 0 ? "" : `, but not ${ids(others)}${rival === undefined ? "" : `, which has ${rival}`}`;
  return truthy([proposes, `${idsDo(voters, "send")} ${vote.kind}${to}${but}`, then]).join("; ");
}

/** A chain decides only after some certified blocks in a row. This counts the views in a row that can certify one. */
export function streakOf(slice: TraceSlice, names: ReportNames): BeatDraft | null {
  if (slice.messages.every(({ seq }) => seq === null || seq === slice.seq)) return null;
  const has = (id: number, vote: SliceMessage) =>
    isEnough(slice, vote, slice.mostOf(vote, id)) || hasCertificate(slice, vote, id, slice.end);
  const hasQuorum = (vote: SliceMessage) => vote.phase === 1 && slice.correct.some((id) => has(id, vote));
  const streaks = new Map<number, number>();
  for (const [view, all] of [...groupBy(slice.messages, ({ view }) => view)].sort(([a], [b]) => a - b))
    if (all.some(hasQuorum)) streaks.set(view, (streaks.get(view - 1) ?? 0) + 1);
  const most = Math.max(0, ...streaks.values());
  // The report of a loop ends after its first turns, and the run can prolong a streak that lasts until then.
  const lastView = slice.viewAt(slice.end + 1);
  const hasEnded = [...streaks].some(([view, length]) => length === most && view < lastView - 1);
  const vote = slice.messages.find(hasQuorum);
  if (most <= 1 || !hasEnded || vote === undefined) return null;
  const votes = thresholdOf(slice, vote)?.isQuorum === true ? "a quorum of votes" : "enough votes";
  const text = `Before ${names.view(lastView - 1)}, at most ${countText(most)} ${plural(slice.protocol.words.view)} in a row bring ${votes} to a correct replica.`;
  return draft(text, "fatal", WEIGHTS.vital, slice.end);
}
