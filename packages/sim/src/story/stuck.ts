import { capital, distinct, groupBy, listed, range, stakeOf, truthy, without } from "@bft/core";
import { isSteered } from "../plan/plan.js";
import { arrowsOf, type Draft, draft, type Ending, WEIGHTS } from "./drafts.js";
import type { Locks } from "./locks.js";
import { likenessText, loopOf } from "./loop.js";
import { idsText } from "./marks.js";
import { BARE, type Claim, ids, type Names, sendersOf } from "./names.js";
import type { Fields } from "./notes.js";
import type { Message, Plot } from "./plot.js";
import { absenceOf, failuresIn, turnOf } from "./turn.js";

/** A story has room for so many views in which replicas have got stuck. */
const SHOWN_MAX = 3;

/** The last scene of a story about a stall. Either the replicas have fallen silent, or their views go on turning. */
export function stuckOf(plot: Plot, names: Names, locks: Locks): Ending {
  const correct = plot.violation.replicas.filter((id) => !plot.lies(id));
  const behind = without(correct, ...plot.executions.map(({ replica }) => replica));
  const core = behind.length > 0 ? behind : correct;
  const since = plot.messages.filter(({ tick, from }) => tick > (plot.healed?.tick ?? 0) && core.includes(from));
  const isTurning = distinct(since.map(({ view }) => view)).length >= plot.replicas;
  const part = isTurning ? turning(plot, names, locks, core, since) : silent(plot, names, core);
  return { ...part, label: "stuck", views: distinct(part.views).slice(0, SHOWN_MAX) };
}

type Part = Omit<Ending, "label">;

/** One sentence for all replicas about which `textOf` says the same. */
function positions(
  plot: Plot,
  core: readonly number[],
  textOf: (replica: number) => string,
  arrows = (_: number[]) => [] as Draft["arrows"],
) {
  const groups = [...groupBy(core, textOf)].filter(([text]) => text !== "");
  return groups.map(([text, some], index) => {
    const who = some.length > 1 ? `Each of ${ids(some)}` : `Replica ${ids(some)}`;
    return draft(`${who} ${text}.`, "plain", index < SHOWN_MAX ? WEIGHTS.vital : WEIGHTS.telling, plot.end, arrows(some));
  });
}

function silent(plot: Plot, names: Names, core: readonly number[]): Part {
  const lastsOf = (some: readonly number[]) => some.flatMap((id) => plot.sentBy(id).slice(-1));
  const waiting = positions(
    plot,
    core,
    (id) => waitingText(plot, names, id),
    (some) => arrowsOf(plot, names, lastsOf(some)),
  );
  const absent = without(range(plot.replicas), ...core).flatMap((id) => {
    const absence = absenceOf(plot, id);
    const role = plot.leaderOf(plot.viewAt(plot.end + 1)) === id ? plot.protocol.words.primary : "replica";
    return absence === null ? [] : `${role} ${id} ${absence}`;
  });
  const marks = range(plot.replicas).flatMap((replica) =>
    lastMarksOf(plot, replica, core).map((text) => ({ replica, text, tone: "fatal" as const })),
  );
  const drafts = truthy([
    ...waiting,
    absent.length > 0 && draft(`${capital(listed(absent))}.`, "fault", WEIGHTS.vital, plot.end),
    { ...draft(`${names.subject(core, "send")} nothing new after that.`, "fatal", WEIGHTS.vital, plot.end), marks },
  ]);
  // The replicas that are furthest behind usually hold up the others.
  const byView = core.toSorted((a, b) => plot.viewAt(plot.end + 1, [a]) - plot.viewAt(plot.end + 1, [b]));
  const questions = byView.map((replica) => {
    return { why: `replica ${replica} does nothing more`, replica, tick: plot.end, did: "skip", name: "" } as const;
  });
  return { drafts, views: lastsOf(core).map(({ view }) => view), questions };
}

/** The replica's last message, from whom it has got the like, and what it remembers. */
function waitingText(plot: Plot, names: Names, replica: number): string {
  const last = plot.sentBy(replica).at(-1);
  const memory = names.memory(replica, plot.end);
  const flags = Object.keys(memory).filter((name) => memory[name] === true);
  const claims = names.claimsIn(memory).filter(({ name }) => !BARE.includes(name));
  const remembered = [...names.claimTexts(claims), ...flags];
  const remembers = remembered.length > 0 && `it remembers ${listed(remembered)}`;
  if (last === undefined) return truthy([`has sent nothing about ${names.seq()}`, remembers]).join("; ");
  const senders = sendersOf(plot.had(last, replica, plot.end));
  const only = senders.length === 1 && senders[0] === replica ? "its own" : `those of ${ids(senders)}`;
  const got = stakeOf(plot.plan, senders) < plot.quorum ? `and lacks a quorum: it has only ${only}` : "and has a quorum of them";
  const sent = `last sent ${names.kindFor(last)} ${last.digest === null ? "for" : "in"} ${names.view(last.view)}`;
  // If its message went to a single replica, it doesn't wait for the like.
  const isShared = last.phase !== 0 && senders.includes(replica) && last.to.size > 1;
  return truthy([truthy([sent, isShared && got]).join(", "), remembers]).join("; ");
}

function lastMarksOf(plot: Plot, replica: number, core: readonly number[]): readonly string[] {
  if (!core.includes(replica)) return truthy([absenceOf(plot, replica)]);
  const last = plot.sentBy(replica).at(-1);
  const senders = last === undefined ? [] : sendersOf(plot.had(last, replica, plot.end));
  const isShort = last !== undefined && last.phase !== 0 && last.to.size > 1 && stakeOf(plot.plan, senders) < plot.quorum;
  return truthy(["WAITS", isShort && `has ${last.kind} only from ${idsText(senders)}`]);
}

function turning(plot: Plot, names: Names, locks: Locks, core: readonly number[], since: readonly Message[]): Part {
  const claimsOf = (id: number) => names.claimsIn(lastingMemory(plot, names, id));
  // A lock without a view of its own is as old as its latest change.
  const setIn = (id: number, { name }: Claim) => plot.viewAt((plot.changesOf(id, name).at(-1)?.tick ?? 0) + 1, [id]);
  const dated = (id: number) => claimsOf(id).map((claim) => ({ ...claim, view: claim.view ?? setIn(id, claim) }));
  const lasting = positions(plot, core, (id) =>
    claimsOf(id).length === 0 ? "" : `remembers ${listed(names.claimTexts(dated(id)))}`,
  );
  const highest = since.reduce((most, { view }) => Math.max(most, view), 0);
  const loop = loopOf(plot, names, locks, core, highest);
  const isRenewed = loop.likeness !== null && loop.likeness !== "same";
  const liars = plot.liars.length > 0 ? ", and a liar sends only what it likes" : "";
  const likeness = likenessText(plot, names, locks, loop);
  const drafts = truthy([
    ...(isRenewed ? [] : lasting),
    ...turnOf(plot, names, locks, loop),
    likeness !== null && draft(likeness, "fatal", WEIGHTS.vital, plot.end),
    isSteered(plot.plan) &&
      draft(`The network loses nothing now, but an adversary orders the messages${liars}.`, "fault", WEIGHTS.vital, plot.end),
    draft(`The ${plot.protocol.words.view}s go on, up to ${names.view(highest)}.`, "fatal", WEIGHTS.vital, plot.end),
  ]);
  const views = core.flatMap((id) => dated(id).map(({ view }) => view)).filter((view) => view < loop.next && !isRenewed);
  return { drafts, views, loop, questions: failuresIn(plot, names, loop) };
}

/** While the views turn, a part of the memory belongs to the current one. This is the rest. */
function lastingMemory(plot: Plot, names: Names, replica: number): Fields {
  const sent = plot.sentBy(replica);
  const before = sent.findLast(({ view }) => view < (sent.at(-1)?.view ?? 0) - 1);
  return names.lasting(replica, before?.tick ?? 0, plot.end);
}
