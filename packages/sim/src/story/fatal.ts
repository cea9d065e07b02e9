import { distinct, groupBy, listed, truthy } from "@bft/core";
import { answerText, capital, operationsName } from "../account/words.js";
import { sameResults } from "../base/collections.js";
import { arrowsOf, type Draft, draft, type Ending, ruleDraft, ruleIn, WEIGHTS } from "./drafts.js";
import { countText, ids, type Names, sendersOf, timeText, votesWithin } from "./names.js";
import type { Execution, Reaction } from "./notes.js";
import type { Message, Plot } from "./plot.js";
import { groundsOf } from "./views.js";

/** The last scene of a story about a broken rule of safety. */
export function fatalOf(plot: Plot, names: Names): Ending {
  return forkOf(plot, names) ?? lastStepOf(plot, names);
}

function causeText(plot: Plot, names: Names, reaction: Reaction | null): string | false {
  if (reaction === null || reaction.cause === null) return false;
  const { cause, replica, tick } = reaction;
  if (typeof cause === "string") return `after its ${cause} timer`;
  const message = plot.causeOf(reaction);
  if (message === undefined) return `after a message from ${cause.from}`;
  return `after ${names.kindFor(message)} from ${ids(sendersOf([message, ...plot.had(message, replica, tick)]))}`;
}

/** The digests that the verdict sets against each other. */
function rivalsIn(plot: Plot, names: Names): readonly string[] {
  const executed = distinct(plot.executions.map(({ digest }) => digest));
  const named = [...names.batches.keys()].filter((digest) => plot.violation.what.includes(digest.slice(0, 8)));
  // An executed batch comes first, because it is the one that others must not overrule.
  return executed.length > 1 ? executed : named.toSorted((a, b) => Number(executed.includes(b)) - Number(executed.includes(a)));
}

/** A correct replica's step from one batch to a rival. `earlier` is its own last message for the first batch. */
type Turn = Readonly<{ message: Message; earlier: Message | undefined; settled: Message }>;

/**
 * Two quorums share a correct replica. So the fatal step is usually that of a replica which has backed `one` in the
 * view that settled it, and then backs `other`.
 */
function turnFrom(plot: Plot, names: Names, one: string, other: string): Turn | null {
  const backing = (digest: string) =>
    plot.messages.filter((each) => !plot.lies(each.from) && each.phase !== null && names.root(each) === digest);
  const execution = plot.executions.find(({ digest }) => digest === one);
  const [ground] = execution === undefined ? [] : groundsOf(plot, execution).filter(({ phase }) => phase !== null);
  const before = backing(one).filter(({ tick, phase }) => phase !== 0 && tick <= (execution?.tick ?? plot.end));
  const isEnough = (vote: Message) => distinct([...sendersOf(plot.alike(vote)), ...plot.liars]).length >= plot.quorum;
  const settled = ground ?? before.findLast(isEnough);
  if (settled === undefined) return null;
  const later = backing(other).filter(({ view }) => view > settled.view);
  const hasQuorum = (view: number) =>
    later.some((each) => each.view === view && plot.alike(each).length + plot.liars.length >= plot.quorum);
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

function forkOf(plot: Plot, names: Names): Ending | null {
  const [one, other] = rivalsIn(plot, names);
  if (one === undefined || other === undefined) return null;
  const turn = turnFrom(plot, names, one, other) ?? turnFrom(plot, names, other, one);
  const firsts = [one, other].flatMap((rival) => plot.executions.find(({ digest }) => digest === rival) ?? []);
  if (turn === null && firsts.length < 2) return null;
  const executed = firsts.map(({ replica, digest }) => `${replica} has executed ${names.batches.get(digest)}`);
  const settled =
    firsts.length > 0
      ? `At ${names.seq()}, replica ${executed.join(", but ")}`
      : capital(quorumText(plot, names, turn?.settled) || "");
  const vote = turn === null || firsts.length > 1 ? undefined : firstVoteLike(plot, turn.message);
  const rival = vote !== undefined && names.root(vote) !== firsts[0]?.digest && quorumText(plot, names, vote);
  const executing = firsts.map(({ reaction }) => ruleIn(reaction, "execute")).find((rule) => rule !== null) ?? null;
  const drafts = truthy([
    ...(turn === null ? [overlapOf(plot, names, firsts)] : turnDrafts(plot, names, turn)),
    ruleDraft(plot, "The line that executes", executing, turn === null ? WEIGHTS.vital : WEIGHTS.usual),
    settled !== "" && draft(`${truthy([settled, rival]).join(". But ")}.`, "fatal", WEIGHTS.vital, plot.end),
  ]);
  return { label: "fatal", drafts, views: turn === null ? [] : [turn.settled.view, turn.message.view] };
}

function firstVoteLike(plot: Plot, { view, seq, digest }: Message): Message | undefined {
  return plot.messages.find((each) => each.view === view && each.seq === seq && each.digest === digest && each.phase === 1);
}

/** Says that these votes are a quorum. The checkers count liars as voters for everything. */
function quorumText(plot: Plot, names: Names, vote: Message | undefined): string | false {
  if (vote === undefined) return false;
  const voters = sendersOf(plot.alike(vote));
  const quorum = `a quorum in ${names.view(vote.view)}: ${ids(voters)}`;
  if (voters.length >= plot.quorum) return `${names.kindFor(vote)} has ${quorum}`;
  const liars = plot.liars.filter((id) => !voters.includes(id));
  return voters.length + liars.length >= plot.quorum && `${names.kindFor(vote)} can get ${quorum}, with the lying ${ids(liars)}`;
}

function turnDrafts(plot: Plot, names: Names, turn: Turn): readonly (Draft | null)[] {
  const { message, earlier } = turn;
  const { from, view, tick, reaction, kind } = message;
  const although = earlier && `although it has sent ${names.kindFor(earlier)} in ${names.view(earlier.view)}`;
  const text = truthy([`In ${names.view(view)}, ${names.replica(from, view)} sends ${names.kindFor(message)}`, although]).join(
    ", ",
  );
  const claims = names.claims(names.memory(from, tick - 1));
  const cause = causeText(plot, names, reaction);
  const acts = truthy([cause && `acts ${cause}`, claims.length > 0 && `remembers ${listed(claims)}`]);
  const evidence = evidenceText(plot, names, turn);
  const grounds = evidence || (acts.length > 0 && `It ${acts.join(", and ")}.`);
  return [
    draft(`${text}.`, "fatal", WEIGHTS.vital, tick, arrowsOf(plot, names, [message])),
    grounds ? draft(grounds, "plain", evidence || claims.length > 0 ? WEIGHTS.vital : WEIGHTS.usual, tick) : null,
    forgettingOf(plot, names, turn),
    ruleDraft(plot, "The line that sends it", ruleIn(reaction, "tell", kind)),
  ];
}

/** Sets the replica's newest evidence for the two batches side by side. False if it has none for the rival. */
function evidenceText(plot: Plot, names: Names, { message, settled }: Turn): string | false {
  const { from: replica, view, tick } = message;
  const got = plot.messages.filter(
    (each) => each.view === view && each.from !== replica && (each.taken.get(replica) ?? Number.POSITIVE_INFINITY) <= tick,
  );
  const sources = [{ from: replica, details: names.memory(replica, tick - 1) }, ...got];
  const claims = sources.flatMap(({ from, details }) => names.claimsIn(details).map((claim) => ({ ...claim, from })));
  const newestFor = (about: Message) => {
    const backing = claims.filter((each) => each.view !== null && names.root(each) === names.root(about));
    const [best] = backing.toSorted((a, b) => (b.view ?? 0) - (a.view ?? 0));
    if (best === undefined) return false;
    const source = best.from === replica ? "its own" : `from ${plot.lies(best.from) ? "liar " : ""}${best.from}`;
    return `${listed(names.claimTexts(backing.filter(({ from, view }) => from === best.from && view === best.view)))} (${source})`;
  };
  const [old, rival] = [newestFor(settled), newestFor(message)];
  return (
    rival &&
    `Its newest evidence in this ${plot.protocol.words.view}: ${old || `none for ${names.batches.get(names.root(settled) ?? "")}`}, against ${rival}.`
  );
}

/** If the replica remembers nothing about the settled batch any more, this tells how it has lost its best reminder. */
function forgettingOf(plot: Plot, names: Names, { message, earlier, settled }: Turn): Draft | null {
  const { from, tick } = message;
  const claimsAt = (at: number) =>
    names.claimsIn(names.memory(from, at)).filter((each) => names.root(each) === names.root(settled));
  if (earlier === undefined || claimsAt(tick - 1).length > 0) return null;
  const held = claimsAt(earlier.tick);
  const claim = held.find(({ name }) => votesWithin(names.memory(from, earlier.tick)[name]) !== null) ?? held[0];
  const step = claim && plot.changesOf(from, claim.name).find((each) => each.tick > earlier.tick && each.tick < tick);
  if (claim === undefined || step === undefined) return null;
  const text = truthy([`It has given up ${names.claimTexts([claim])}`, causeText(plot, names, step)]).join(" ");
  return ruleDraft(plot, text, ruleIn(step, "write", claim.name)) ?? draft(`${text}.`, "plain", WEIGHTS.vital, tick);
}

/** No correct replica has changed its mind. So the two decisions rest on too few replicas, or on too many liars. */
function overlapOf(plot: Plot, names: Names, executions: readonly Execution[]): Draft | null {
  const grounds = executions.map((each) => groundsOf(plot, each));
  const [first = [], second = []] = grounds.map((messages) => sendersOf(messages));
  const both = first.filter((id) => second.includes(id));
  if (first.length === 0 || second.length === 0 || !both.every((id) => plot.lies(id))) return null;
  const shared = both.length === 0 ? "no replica" : `only the liar${both.length > 1 ? "s" : ""} ${ids(both)}`;
  const text = `One execution follows messages from ${ids(first)}, the other from ${ids(second)}: they have ${shared} in common.`;
  return draft(text, "fatal", WEIGHTS.vital, plot.end, arrowsOf(plot, names, grounds.flat()));
}

/** For all other rules: the step at which the checker has objected, and what liars have told the clients. */
function lastStepOf(plot: Plot, names: Names): Ending {
  const { replicas, at } = plot.violation;
  const reaction = plot.reactions.findLast((each) => replicas.includes(each.replica) && Math.abs(each.at - at) < 0.001) ?? null;
  const message = plot.messages.findLast((each) => reaction !== null && each.reaction === reaction);
  const execution = plot.executions.find((each) => reaction !== null && each.reaction === reaction);
  const did = truthy([
    message && `sends ${names.kindFor(message)} in ${names.view(message.view)}`,
    execution && `executes ${names.batches.get(execution.digest)}`,
  ]);
  const claims = reaction === null ? [] : names.claims(names.memory(reaction.replica, reaction.tick - 1));
  const step = `${truthy([`Replica ${reaction?.replica} ${listed(did)}`, causeText(plot, names, reaction)]).join(", ")}.`;
  const drafts = truthy([
    did.length > 0 && draft(step, "fatal", WEIGHTS.vital, plot.end, arrowsOf(plot, names, truthy([message]))),
    (execution !== undefined || message?.phase === 2) && tooFewOf(plot, reaction),
    did.length > 0 && claims.length > 0 && draft(`It remembers ${listed(claims)}.`, "plain", WEIGHTS.telling, plot.end),
    execution === undefined
      ? message && ruleDraft(plot, "The line that sends it", ruleIn(reaction, "tell", message.kind))
      : ruleDraft(plot, "The line that executes", ruleIn(reaction, "execute")),
    falseAnswerOf(plot),
    draft(`At ${timeText(at)}, the run breaks the rule "${plot.violation.checker}".`, "fatal", WEIGHTS.vital, plot.end),
  ]);
  return { label: "fatal", drafts, views: truthy([message]).map(({ view }) => view) };
}

/** Says so if a step follows votes of so few replicas that two such groups need not share a correct one. */
function tooFewOf(plot: Plot, reaction: Reaction | null): Draft | null {
  const vote = plot.causeOf(reaction);
  if (reaction === null || !vote?.phase || plot.isProposalVote || !plot.protocol.toleratesLies) return null;
  const size = sendersOf(plot.had(vote, reaction.replica, reaction.tick)).length;
  const shared = 2 * size - plot.replicas;
  if (size >= plot.quorum || shared > plot.plan.faults) return null;
  const overlap = shared > 0 ? `can share only ${countText(shared)}, which can lie` : "need not share any";
  const text = `That is less than a quorum: two groups of ${countText(size)} among ${countText(plot.replicas)} replicas ${overlap}.`;
  return draft(text, "fatal", WEIGHTS.vital, plot.end);
}

/** The first answer that a client has accepted although only liars gave it. */
function falseAnswerOf(plot: Plot): Draft | null {
  const replies = groupBy(
    plot.events.filter((each) => each.kind === "replied"),
    ({ client, timestamp }) => `${client} ${timestamp}`,
  );
  for (const answer of plot.events.filter((each) => each.kind === "answered")) {
    const { client, timestamp, results } = answer;
    const from = (replies.get(`${client} ${timestamp}`) ?? [])
      .filter((each) => sameResults(each.results, results))
      .map(({ replica }) => replica);
    if (from.length === 0 || !from.every((id) => plot.lies(id))) continue;
    const asked = plot.events.find((each) => each.kind === "invoked" && each.client === client && each.timestamp === timestamp);
    const request = asked?.kind === "invoked" ? ` to ${operationsName(asked.operations, asked.operations.length)}` : "";
    const text = `Client ${client} accepts ${answerText(results)} as the answer${request}, which only the lying ${ids(from)} gave.`;
    return draft(text, "lie", WEIGHTS.vital, plot.end);
  }
  return null;
}
