import { distinct, groupBy, listed, range, truthy, without } from "@bft/core";
import { capital } from "../account/words.js";
import { isSteered } from "../plan/plan.js";
import { arrowsOf, type Draft, draft, type Ending, ruleDraft, ruleIn, WEIGHTS } from "./drafts.js";
import { type Claim, ids, type Names, sendersOf, timeText } from "./names.js";
import type { Fields } from "./notes.js";
import type { Message, Plot } from "./plot.js";
import { NIL } from "./reading.js";
import { absenceOf, lastTurnOf } from "./turn.js";

/** A story has room for so many views in which replicas have got stuck. */
const SHOWN_MAX = 3;

/** The last scene of a story about a stall. Either the replicas have fallen silent, or their views go on turning. */
export function stuckOf(plot: Plot, names: Names): Ending {
  const { healed } = plot;
  const core = plot.violation.replicas.filter((id) => !plot.lies(id));
  const since = plot.messages.filter(({ tick, from }) => tick > (healed?.tick ?? 0) && core.includes(from));
  const isTurning = distinct(since.map(({ view }) => view)).length >= plot.replicas;
  const { drafts, views } = isTurning ? turning(plot, names, core, since) : silent(plot, names, core);
  const executed = plot.executions.map(({ replica }) => replica);
  const behind = core.filter((id) => !executed.includes(id));
  const who = executed.length === 0 ? "no correct replica has" : `${ids(behind)} ${behind.length > 1 ? "have" : "has"} not`;
  const state = behind.length === 0 ? "the cluster has not recovered" : `${who} executed ${names.seq()}`;
  const end = draft(
    `Even ${timeText(plot.violation.at - (healed?.at ?? 0))} after the faults, ${state}.`,
    "fatal",
    WEIGHTS.vital,
    plot.end,
  );
  return { label: "stuck", drafts: [...drafts, end], views: distinct(views).slice(0, SHOWN_MAX) };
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
  const drafts = truthy([
    ...waiting,
    absent.length > 0 && draft(`${capital(listed(absent))}.`, "fault", WEIGHTS.vital, plot.end),
    ...returnsOf(plot, core),
    draft(`${names.subject(core, "send")} nothing new after that.`, "fatal", WEIGHTS.vital, plot.end),
  ]);
  return { drafts, views: lastsOf(core).map(({ view }) => view) };
}

/** The replica's last message, from whom it has got the like, and what it remembers. */
function waitingText(plot: Plot, names: Names, replica: number): string {
  const last = plot.sentBy(replica).at(-1);
  const memory = names.memory(replica, plot.end);
  const flags = Object.keys(memory).filter((name) => memory[name] === true);
  const remembered = [...names.claims(memory).filter((each) => !/^(batch|digest) /.test(each)), ...flags];
  const remembers = remembered.length > 0 && `it remembers ${listed(remembered)}`;
  if (last === undefined) return truthy([`has sent nothing about ${names.seq()}`, remembers]).join("; ");
  const senders = sendersOf(plot.had(last, replica, plot.end));
  const only = senders.length === 1 && senders[0] === replica ? "its own" : `those of ${ids(senders)}`;
  const got = senders.length < plot.quorum ? `and lacks a quorum: it has only ${only}` : "and has a quorum of them";
  const sent = `last sent ${names.kindFor(last)} ${last.digest === null ? "for" : "in"} ${names.view(last.view)}`;
  // If its message went to a single replica, it doesn't wait for the like.
  const isShared = last.phase !== 0 && senders.includes(replica) && last.to.size > 1;
  return truthy([truthy([sent, isShared && got]).join(", "), remembers]).join("; ");
}

/** The early returns at which the replicas' rules have last looked at their memory. */
function returnsOf(plot: Plot, core: readonly number[]): readonly (Draft | null)[] {
  const reads = core.flatMap((id) => {
    const rule = plot.lastReads.get(id)?.rule();
    return rule?.code.endsWith(" return;") ? [{ id, rule }] : [];
  });
  return [...groupBy(reads, ({ rule }) => rule.place).values()]
    .slice(0, SHOWN_MAX)
    .map((all) => ruleDraft(plot, `The last check of ${ids(all.map(({ id }) => id))}`, all[0].rule));
}

function turning(plot: Plot, names: Names, core: readonly number[], since: readonly Message[]): Part {
  const claimsOf = (id: number) => names.claimsIn(lastingMemory(plot, names, id));
  // A lock without a view of its own is as old as its latest change.
  const setIn = (id: number, { name }: Claim) => plot.viewAt((plot.changesOf(id, name).at(-1)?.tick ?? 0) + 1, [id]);
  const dated = (id: number) => claimsOf(id).map((claim) => ({ ...claim, view: claim.view ?? setIn(id, claim) }));
  const locks = positions(plot, core, (id) =>
    claimsOf(id).length === 0 ? "" : `remembers ${listed(names.claimTexts(dated(id)))}`,
  );
  const highest = since.reduce((most, { view }) => Math.max(most, view), 0);
  const drafts = truthy([
    ...lastTurnOf(plot, names, core, highest),
    ...locks,
    refusingRule(plot, since),
    isSteered(plot.plan) && draft("Nothing is lost now, but an adversary orders the messages.", "fault", WEIGHTS.vital, plot.end),
    draft(`The ${plot.protocol.words.view}s go on, up to ${names.view(highest)}.`, "fatal", WEIGHTS.vital, plot.end),
  ]);
  return { drafts, views: core.flatMap((id) => dated(id).map(({ view }) => view)) };
}

/** While the views turn, a part of the memory belongs to the current one. This is the rest. */
function lastingMemory(plot: Plot, names: Names, replica: number): Fields {
  const sent = plot.sentBy(replica);
  const before = sent.findLast(({ view }) => view < (sent.at(-1)?.view ?? 0) - 1);
  return names.lasting(replica, before?.tick ?? 0, plot.end);
}

/** The line by which replicas most often answer a proposal with nil, or by leaving its view. */
function refusingRule(plot: Plot, since: readonly Message[]): Draft | null {
  const refusals = since.filter(({ phase, view, digest, reaction }) => {
    const cause = plot.causeOf(reaction);
    return cause?.phase === 0 && (phase === null ? cause.view < view : phase === 1 && digest === NIL);
  });
  const rules = groupBy(truthy(refusals.map(({ reaction, kind }) => ruleIn(reaction, "tell", kind))), ({ place }) => place);
  const [frequent] = [...rules.values()].sort((a, b) => b.length - a.length);
  const what = `The line that rejects a proposal ${frequent?.length} times`;
  return ruleDraft(plot, what, frequent !== undefined && frequent.length > 1 ? frequent[0] : null);
}
