import { ascending, capital, distinct, groupBy, listed, range, stakeOf, truthy, without } from "@bft/core";
import { timeText } from "../../base/time-text.js";
import { hasCertificate, thresholdOf } from "../certificates.js";
import { arrowsOf, type Draft, draft, type Ending, WEIGHTS } from "../drafts.js";
import { idsText } from "../marks.js";
import { BARE, ids, type Names, sendersOf } from "../names.js";
import type { Message, Plot } from "../plot.js";
import { isStep, lastStepOf } from "../recap.js";
import { absenceOf } from "./turn.js";

// A stall in which the replicas have fallen silent, told from their messages.

/** A story has room for so many views in which replicas have got stuck, and for so many groups of them. */
export const SHOWN_MAX = 3;
const OPEN_VIEWS = 4;

/** The last scene of a story about a stall. */
export type Part = Omit<Ending, "label">;

/** One sentence for all replicas about which `textOf` says the same. */
export function positions(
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

/** Without a witness, all that is known is what the replicas have last sent. */
export function silent(plot: Plot, names: Names, core: readonly number[]): Part {
  const lastsOf = (some: readonly number[]) => some.flatMap((id) => lastStepOf(plot, id) ?? []);
  const waiting = positions(
    plot,
    core,
    (id) => waitingText(plot, names, id),
    (some) => arrowsOf(plot, names, lastsOf(some)),
  );
  const marks = range(plot.replicas).flatMap((replica) =>
    lastMarksOf(plot, replica, core).map((text) => ({ replica, text, tone: "fatal" as const })),
  );
  const silence = draft(silenceText(plot, names, core), "fatal", WEIGHTS.vital, plot.end);
  // The replicas that are furthest behind usually hold up the others.
  const byView = core.toSorted((a, b) => plot.viewAt(plot.end + 1, [a]) - plot.viewAt(plot.end + 1, [b]));
  const questions = byView.map((replica) => {
    return { why: `replica ${replica} does nothing more`, replica, tick: plot.end, did: "skip", name: "" } as const;
  });
  const drafts = truthy([...waiting, absentOf(plot, core), silence]);
  return { ...viewsAtRest(plot, core), drafts, questions, end: { ...silence, marks } };
}

export function viewsAtRest(plot: Plot, core: readonly number[]): Pick<Part, "views" | "voted"> {
  const views = core.flatMap((id) => lastStepOf(plot, id)?.view ?? []);
  // Replicas can vote in several views at once, and be stuck in the first of them.
  const all = plot.messages.filter((each) => core.includes(each.from) && isStep(plot, each)).map(({ view }) => view);
  return { views, voted: ascending(new Set(all)).slice(-OPEN_VIEWS) };
}

/** Names the other replicas that are down or silent, or have moved on. */
export function absentOf(plot: Plot, core: readonly number[], leaderMatters = true): Draft | null {
  const absent = without(range(plot.replicas), ...core).flatMap((id) => {
    const absence = absenceOf(plot, id);
    const role = leaderMatters && plot.leaderOf(plot.viewAt(plot.end + 1)) === id ? plot.protocol.words.primary : "replica";
    return absence === null ? [] : `${role} ${id} ${absence}`;
  });
  return absent.length === 0 ? null : draft(`${capital(listed(absent))}.`, "fault", WEIGHTS.vital, plot.end);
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
export function waitingText(plot: Plot, names: Names, replica: number): string {
  const last = lastStepOf(plot, replica);
  const memory = memoryText(plot, names, replica);
  const remembers = memory !== "" && `it ${memory}`;
  if (last === undefined) return memory;
  const tally = tallyOf(plot, last);
  const whose = tally?.senders.length === 1 ? "only its own" : `those of ${ids(tally?.senders ?? [])}`;
  const got = tally && `and ${tally.isShort ? "lacks a quorum: it " : ""}has got ${whose}${dissentText(plot, last)}`;
  const what = last.digest === null && last.namesView ? `${last.kind} for ${names.view(last.view)}` : names.dated(last);
  return truthy([truthy([`has sent ${what}`, got]).join(", "), remembers]).join("; ");
}

/** Such as `remembers lock = "set x a" of view 0 and hasVoted`, or empty. */
export function memoryText(plot: Plot, names: Names, replica: number): string {
  const memory = names.memory(replica, plot.end);
  const flags = Object.keys(memory).filter((name) => memory[name] === true);
  const claims = names.claimsIn(memory).filter(({ name }) => !BARE.includes(name));
  const remembered = [...names.claimTexts(claims), ...flags];
  return remembered.length === 0 ? "" : `remembers ${listed(remembered)}`;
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

export function lastMarksOf(plot: Plot, replica: number, core: readonly number[]): readonly string[] {
  if (!core.includes(replica)) return truthy([absenceOf(plot, replica)]);
  const last = lastStepOf(plot, replica);
  const tally = last && tallyOf(plot, last);
  return truthy(["WAITS", tally && `has ${last.kind} from ${idsText(tally.senders)}`]);
}
