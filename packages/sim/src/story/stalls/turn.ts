import { capital, groupBy, truthy, without } from "@bft/core";
import { hasCertificate, thresholdOf } from "../certificates.js";
import { arrowsOf, type Draft, draft, type Loop, type Placed, type Question, WEIGHTS } from "../drafts.js";
import type { Locks } from "../locks.js";
import { isReport } from "../marks.js";
import { countText, ids, idsDo, type Names, sendersOf } from "../names.js";
import type { Message, Plot } from "../plot.js";
import { whySent } from "../quotes.js";
import { NIL } from "../reading.js";
import { basisText } from "../talk.js";

// If the views go on without a decision, each leader fails for a reason of its own. This tells one turn of them.

/** Returns `is down` or `is silent`, if the replica is so at `tick` and after the faults. */
export function absenceOf(plot: Plot, replica: number, tick = plot.end): string | null {
  if (plot.isDown(replica, tick) && plot.isDown(replica, plot.end)) return "is down";
  if (plot.executions.some((each) => each.replica === replica && each.tick <= tick)) return "has moved on";
  const since = Math.min(tick, plot.healed?.tick ?? 0);
  const speaks = [...plot.sayings.keys()].some(
    ({ from, lastSent, reaction, taken }) =>
      from === replica && Math.max(lastSent, ...(reaction === null ? taken.values() : [])) > since,
  );
  return plot.lies(replica) && !speaks ? "is silent" : null;
}

/** One sentence for each view of the turn. */
export function turnOf(plot: Plot, names: Names, locks: Locks, { core, views }: Loop): readonly Placed[] {
  const messages = groupBy(plot.messages, ({ view }) => view);
  return views.flatMap((view) => {
    const inView = messages.get(view) ?? [];
    const proposal = proposalIn(inView, core);
    const text =
      proposal === undefined ? idleText(plot, names, view, inView) : proposalText(plot, names, locks, core, proposal, inView);
    const shown = inView.filter(({ phase }) => phase === (proposal === undefined ? null : 1));
    const tick = Math.max(0, ...shown.map((each) => each.tick));
    const arrows = arrowsOf(plot, names, shown);
    return text ? { ...draft(`${capital(names.view(view))}: ${text}.`, "plain", WEIGHTS.vital, tick, arrows), view } : [];
  });
}

function proposalIn(inView: readonly Message[], core: readonly number[]): Message | undefined {
  return inView.find(({ phase, taken }) => phase === 0 && core.some((id) => taken.has(id)));
}

/** For each view of the turn, the steps of correct replicas at which it has failed. */
export function failuresIn(plot: Plot, names: Names, { core, views }: Loop): readonly Question[] {
  const [proposing = "", voting = ""] = plot.protocol.words.phases.map(({ name }) => name);
  return views.flatMap((view): readonly Question[] => {
    const inView = plot.messages.filter((each) => each.view === view);
    const proposal = proposalIn(inView, core);
    const leader = plot.leaderOf(view);
    const skipped = (replica: number, name: string, since: number, until: number, what = name): Question => {
      const why = `${names.replica(replica, view)} sends no ${what} in ${names.view(view)}`;
      return { why, replica, since, tick: until - 1, did: "skip", name };
    };
    const leaving = (replica: number) => plot.leaving(replica, view)?.tick ?? plot.end;
    if (proposal === undefined)
      return leader !== null && core.includes(leader) && plot.lacksProposal(view)
        ? [skipped(leader, proposing, 0, leaving(leader))]
        : [];
    const voteOf = (replica: number) => inView.find(({ from, phase }) => from === replica && phase === 1);
    const isMissing = (id: number) => (voteOf(id)?.digest ?? NIL) === NIL && !(plot.isProposalVote && id === proposal.from);
    const refuser = core.find((id) => isMissing(id) && plot.isInTime(proposal, id));
    if (refuser === undefined) {
      const inVain = ({ phase, from, to }: Message) =>
        phase === 1 && core.includes(from) && [...to].every((id) => absenceOf(plot, id));
      return truthy([inView.find(inVain)]).map((vote) => whySent(names, vote));
    }
    // The replica can vote for nil or leave the view at once, or ignore the proposal until a timer fires.
    const answer = voteOf(refuser) ?? plot.leaving(refuser, view);
    const arrival = plot.arrival(proposal, refuser) ?? 0;
    const what = voteOf(refuser) === undefined ? voting : `${voting}${names.forBatch(proposal) || " for the proposal"}`;
    const refusal =
      answer?.tick === arrival ? whySent(names, answer) : skipped(refuser, voting, arrival, answer?.tick ?? plot.end, what);
    return truthy([refusal, !plot.lies(proposal.from) && whySent(names, proposal)]);
  });
}

function idleText(plot: Plot, names: Names, view: number, inView: readonly Message[]): string | false {
  const leader = plot.leaderOf(view);
  if (leader === null) return false;
  const absence = absenceOf(plot, leader, inView[0]?.tick);
  if (absence !== null) return `${plot.protocol.words.primary} ${leader} ${absence}`;
  if (!plot.lacksProposal(view)) return false;
  const call = inView
    .filter((each) => plot.isVote(each) || isReport(names, each))
    .find((each) => plot.stakeBehind(plot.had(each, leader, plot.end)) >= plot.quorum && plot.isInTime(each, leader));
  return `${names.replica(leader, view)} ${call === undefined ? "" : `gets a quorum of ${call.kind}, but `}proposes nothing`;
}

function proposalText(
  plot: Plot,
  names: Names,
  locks: Locks,
  core: readonly number[],
  proposal: Message,
  inView: readonly Message[],
): string {
  const { from, view, seq, digest, details } = proposal;
  const what = seq !== plot.seq ? "a later block" : digest === null ? "something" : names.batch({ view, seq, digest });
  const proof = names.claimsIn(details).find((each) => each.view !== null);
  const basis = proof?.view == null ? "" : ` with ${proof.name} of ${names.view(proof.view)}`;
  const votes = inView.filter((each) => each.phase === 1 && each.digest !== NIL && (digest === null || each.digest === digest));
  const proposes = `${names.replica(from, view)} proposes ${what}${basis}${basisText(plot, proposal, inView)}`;
  const [vote] = votes;
  if (vote === undefined) return `${proposes}; nobody votes for it`;
  const voters = sendersOf(votes);
  const [collector, other] = new Set(votes.flatMap(({ to }) => [...to]));
  const absence = collector !== undefined && other === undefined && absenceOf(plot, collector, vote.tick);
  const to = collector === undefined || other !== undefined ? "" : ` to ${collector}${absence ? `, which ${absence}` : ""}`;
  const others = without(core, ...voters, ...(plot.isProposalVote ? [from] : []));
  const seconds = inView.filter((each) => each.phase === 2 && each.digest === digest);
  const then = seconds[0] && `${idsDo(sendersOf(seconds), "send")} ${seconds[0].kind}`;
  const held = others.length === 1 ? names.claimsIn(locks.before(others[0] ?? 0, view)) : [];
  const [rival] = names.claimTexts(held.filter((each) => names.root(each) !== names.root(proposal)));
  const but = others.length === 0 ? "" : `, but not ${ids(others)}${rival === undefined ? "" : `, which has ${rival}`}`;
  return truthy([proposes, `${idsDo(voters, "send")} ${vote.kind}${to}${but}`, then]).join("; ");
}

/** A chain decides only after some certified blocks in a row. This counts the views in a row that can certify one. */
export function streakOf(plot: Plot): Draft | null {
  if (plot.messages.every(({ seq }) => seq === null || seq === plot.seq)) return null;
  const has = (id: number, vote: Message) =>
    plot.stakeBehind(plot.had(vote, id, plot.end)) >= thresholdOf(plot, vote).stake || hasCertificate(plot, vote, id, plot.end);
  const hasQuorum = (vote: Message) => vote.phase === 1 && plot.correct.some((id) => has(id, vote));
  const streaks = new Map<number, number>();
  for (const [view, all] of [...groupBy(plot.messages, ({ view }) => view)].sort(([a], [b]) => a - b))
    if (all.some(hasQuorum)) streaks.set(view, (streaks.get(view - 1) ?? 0) + 1);
  const most = Math.max(0, ...streaks.values());
  const text = `At most ${countText(most)} ${plot.protocol.words.view}s in a row bring a quorum of votes to a correct replica.`;
  return most > 1 ? draft(text, "fatal", WEIGHTS.vital, plot.end) : null;
}
