import { ascending, capital, distinct, groupBy, listed, range, stakeOf, truthy, without } from "@bft/core";
import { timeText } from "../../base/time-text.js";
import { isSteered } from "../../plan/plan.js";
import { hasCertificate, thresholdOf } from "../certificates.js";
import { arrowsOf, type Draft, draft, type Ending, WEIGHTS } from "../drafts.js";
import type { Locks } from "../locks.js";
import { idsText } from "../marks.js";
import { BARE, type Claim, ids, type Names, sendersOf } from "../names.js";
import type { Fields } from "../notes.js";
import type { Message, Plot } from "../plot.js";
import { isStep, lastStepOf } from "../recap.js";
import { isStillActive } from "../signature.js";
import { likenessText, loopOf } from "./loop.js";
import { absenceOf, failuresIn, turnOf } from "./turn.js";

/** A story has room for so many views in which replicas have got stuck. */
const SHOWN_MAX = 3;
const OPEN_VIEWS = 4;

/** The last scene of a story about a stall. Either the replicas have fallen silent, or their views go on turning. */
export function stuckOf(plot: Plot, names: Names, locks: Locks): Ending {
  const correct = plot.violation.replicas.filter((id) => !plot.lies(id));
  const behind = without(correct, ...plot.executions.map(({ replica }) => replica));
  const core = behind.length > 0 ? behind : correct;
  const since = plot.messages.filter(({ tick, from }) => tick > (plot.healed?.tick ?? 0) && core.includes(from));
  const isTurning = distinct(since.map(({ view }) => view)).length >= plot.replicas && isStillActive(plot, since);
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
  const lastsOf = (some: readonly number[]) => some.flatMap((id) => lastStepOf(plot, id) ?? []);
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
    { ...draft(silenceText(plot, names, core), "fatal", WEIGHTS.vital, plot.end), marks },
  ]);
  // The replicas that are furthest behind usually hold up the others.
  const byView = core.toSorted((a, b) => plot.viewAt(plot.end + 1, [a]) - plot.viewAt(plot.end + 1, [b]));
  const questions = byView.map((replica) => {
    return { why: `replica ${replica} does nothing more`, replica, tick: plot.end, did: "skip", name: "" } as const;
  });
  const views = lastsOf(core).map(({ view }) => view);
  // Replicas can vote in several views at once, and be stuck in the first of them.
  const all = plot.messages.filter((each) => core.includes(each.from) && isStep(plot, each)).map(({ view }) => view);
  return { drafts, views, voted: ascending(new Set(all)).slice(-OPEN_VIEWS), questions };
}

/** For how long the replicas have sent nothing new about any number, and what they repeat in that time. */
function silenceText(plot: Plot, names: Names, core: readonly number[]): string {
  const sent = [...plot.sayings].filter(([{ from }]) => core.includes(from));
  const { tick = 0, at = 0 } = sent.at(-1)?.[0] ?? {};
  const repeated = distinct(sent.flatMap(([{ lastSent }, { kind }]) => (lastSent > tick ? kind : [])));
  const repeats = repeated.length === 0 ? "" : `, apart from repeating ${listed(repeated)}`;
  return `${names.subject(core, "send")} nothing new in the last ${timeText(plot.violation.at - at)}${repeats}.`;
}

/** From whom a replica has got messages like its own. Null if it doesn't wait for them, or has their certificate. */
function tallyOf(plot: Plot, own: Message): Readonly<{ senders: readonly number[]; isShort: boolean }> | null {
  const senders = sendersOf(plot.had(own, own.from, plot.end));
  const isShared = own.phase !== 0 && senders.includes(own.from) && own.to.size > 1;
  if (!isShared || hasCertificate(plot, own, own.from, plot.end)) return null;
  return { senders, isShort: plot.isVote(own) && stakeOf(plot.plan, senders) < thresholdOf(plot, own).stake };
}

/** The replica's last step, from whom it has got the like, and what it remembers. */
function waitingText(plot: Plot, names: Names, replica: number): string {
  const last = lastStepOf(plot, replica);
  const memory = names.memory(replica, plot.end);
  const flags = Object.keys(memory).filter((name) => memory[name] === true);
  const claims = names.claimsIn(memory).filter(({ name }) => !BARE.includes(name));
  const remembered = [...names.claimTexts(claims), ...flags];
  const remembers = remembered.length > 0 && `it remembers ${listed(remembered)}`;
  if (last === undefined) return remembered.length === 0 ? "" : `remembers ${listed(remembered)}`;
  const tally = tallyOf(plot, last);
  const whose = tally?.senders.length === 1 ? "only its own" : `those of ${ids(tally?.senders ?? [])}`;
  const got = tally && `and ${tally.isShort ? "lacks a quorum: it " : ""}has got ${whose}${dissentText(plot, last)}`;
  const what = last.digest === null && last.namesView ? `${last.kind} for ${names.view(last.view)}` : names.dated(last);
  return truthy([truthy([`has sent ${what}`, got]).join(", "), remembers]).join("; ");
}

/** The messages of the same kind and view that the sender of `own` has got, but that don't match it. */
function dissentText(plot: Plot, own: Message): string {
  const different = without(plot.messages, ...plot.alike(own)).filter(
    (each) => each.kind === own.kind && each.view === own.view && each.seq === own.seq,
  );
  const got = different.filter((each) => (plot.arrival(each, own.from) ?? Number.POSITIVE_INFINITY) <= plot.end);
  if (got.length === 0) return "";
  return `, besides ${got.length === 1 ? "a different one" : "different ones"} from ${ids(sendersOf(got))}`;
}

function lastMarksOf(plot: Plot, replica: number, core: readonly number[]): readonly string[] {
  if (!core.includes(replica)) return truthy([absenceOf(plot, replica)]);
  const last = lastStepOf(plot, replica);
  const tally = last && tallyOf(plot, last);
  return truthy(["WAITS", tally && `has ${last.kind} from ${idsText(tally.senders)}`]);
}

function turning(plot: Plot, names: Names, locks: Locks, core: readonly number[], since: readonly Message[]): Part {
  const claimsOf = (id: number) => names.claimsIn(lastingMemory(plot, names, id));
  // A lock without a view of its own is as old as its latest change.
  const setIn = (id: number, { name }: Claim) => plot.viewAt((plot.changesOf(id, name).at(-1)?.tick ?? 0) + 1, [id]);
  const dated = (id: number) => claimsOf(id).map((claim) => ({ ...claim, view: claim.view ?? setIn(id, claim) }));
  const lasting = positions(plot, core, (id) =>
    claimsOf(id).length === 0 ? "" : `remembers ${listed(names.claimTexts(claimsOf(id)))}`,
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
  const kindsIn = (view: number) => distinct(since.flatMap((each) => (each.view === view ? each.kind : []))).length;
  const voted = loop.views.toSorted((a, b) => kindsIn(b) - kindsIn(a)).slice(0, 1);
  return { drafts, views, voted, loop, questions: failuresIn(plot, names, loop) };
}

/** While the views turn, a part of the memory belongs to the current one. This is the rest. */
function lastingMemory(plot: Plot, names: Names, replica: number): Fields {
  const sent = plot.sentBy(replica);
  const before = sent.findLast(({ view }) => view < (sent.at(-1)?.view ?? 0) - 1);
  return names.lasting(replica, before?.tick ?? 0, plot.end);
}
