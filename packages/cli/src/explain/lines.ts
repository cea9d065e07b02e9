import { counted, fit, plural, prefixed, printable, replicasNamed, replicasThat, timeSpan } from "@bft/basics/format";
import type { Explanation, ReplicaProgress } from "@bft/cluster/explain/explain";
import { KINDS, type Point, type Refusal } from "@bft/cluster/explain/situation";
import type { Upcoming } from "@bft/cluster/explain/upcoming";
import { isDag } from "@bft/cluster/model/dag";
import { distrustText } from "@bft/cluster/model/fault-count";
import { faultsText } from "@bft/cluster/model/fault-list";
import { poolDropsText } from "@bft/cluster/model/pool";
import { capital, groupBy, idRanges, listed, requestText, sum, truthy, viewName } from "@bft/core";
import { protocolNamed, wordsOf } from "@bft/core/protocols";
import { lieInWords } from "../status/known-lies.ts";
import { type Line, paragraph, span, type Tone } from "../terminal/line.ts";
import { FINDING_TONES, slotsText } from "../terminal/votes.ts";

const SHOWN_MAX = 5;
const REQUESTS_SHOWN = 4;
const INDENT = 2;
const IDS_LISTED_MAX = 5;
const DETAIL_WIDTH_MIN = 24;

export function explainLines(explanation: Explanation, width: number): readonly Line[] {
  const { verdict, kind, causes, refusals, next, advice, chart, notes, fork, dir } = explanation;
  const indented = (text: string, tone: Tone) => paragraph(text, width, tone, span(" ".repeat(INDENT)), INDENT);
  const whole = (text: string, tone: Tone) => paragraph(text, width, tone, span(""), INDENT);
  const section = (title: string, rows: readonly Line[]): readonly Line[] =>
    rows.length === 0 ? [] : [[], [span(title, "strong")], ...rows];
  const rest = causes.length > SHOWN_MAX && faultsText(explanation.faults);
  const why = truthy([...causes.slice(0, SHOWN_MAX).map(withSection), rest]).flatMap((text) => indented(text, "plain"));
  const refused = refusalTexts(refusals).flatMap(({ text, tone }) => indented(text, tone));
  const overload = explanation.poolDrops.flatMap((drops) =>
    indented(`replica ${drops.replica} ${poolDropsText(drops)}`, drops.isRecent ? "warn" : "dim"),
  );
  const steps = next.slice(0, SHOWN_MAX).flatMap((step) => indented(nextText(step), "plain"));
  const lies = [
    ...liarTexts(explanation).flatMap((text) => indented(text, "lying")),
    ...explanation.lies.flatMap((text, index) => indented(text, FINDING_TONES[explanation.lieKinds[index] ?? "lied"])),
  ];
  return [
    ...whole(withSection(verdict), KINDS[kind]),
    ...truthy([kind !== "diverged" && fork && distrustText(fork, dir)]).flatMap((text) => whole(text, "bad")),
    ...requestTexts(explanation).flatMap((text) => whole(text, "dim")),
    ...section("lies", lies),
    ...section("replicas", replicaLines(explanation, width)),
    ...section("why", why),
    ...section("refused", refused),
    ...section("dropped requests", overload),
    ...section("next", advice === null ? steps : [...steps, ...indented(`try: ${advice}`, "strong")]),
    ...(chart === null ? [] : [[], ...whole(`to see every message: ${chart}`, "dim")]),
    ...notes.flatMap((note) => [[], ...whole(note, "dim")]),
    ...truthy([paperOf(explanation)]).flatMap((text) => whole(text, "dim")),
  ];
}

/** Says in words what the liars do, unless the traces show their lies about this very number. */
function liarTexts({ protocol, replicas, lieKinds }: Explanation): readonly string[] {
  if (lieKinds.includes("lied")) return [];
  const byWords = groupBy(replicas, ({ behaviour }) => lieInWords(protocol, behaviour ?? ""));
  return [...byWords].flatMap(([words, liars]) =>
    words === null ? [] : `${capital(replicasThat(liars, "is set to lie: it", "are set to lie: each"))} ${words}.`,
  );
}

export function shortLines(explanation: Explanation): readonly string[] {
  const {
    verdict,
    causes: [cause],
    next,
    advice,
    lies,
  } = explanation;
  const soon = advice === null ? next.find(({ inMs }) => inMs !== null) : undefined;
  // There is no room to name the paper here, so its sections are left out too.
  return truthy([
    verdict.text,
    cause && `why: ${cause.text}`,
    ...lies,
    soon && `next: ${nextText({ ...soon, section: null })}`,
  ]).map(printable);
}

const PAPERS: Readonly<Record<string, string>> = {
  pbft: "Castro and Liskov, Practical Byzantine Fault Tolerance, OSDI '99; TOCS '02 is its longer version",
  raft: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, extended version",
  multipaxos: "Lamport, Paxos Made Simple",
};

function paperOf({ protocol, verdict, causes, next, refusals }: Explanation): string | null {
  const cites = [verdict, ...causes, ...next, ...refusals].some(({ section }) => section);
  return cites && Object.hasOwn(PAPERS, protocol) ? `§ refers to ${PAPERS[protocol]}` : null;
}

function withSection({ text, section }: Point): string {
  return section ? `${text} (${section})` : text;
}

function requestTexts({ requests, requestCount, batch, kind }: Explanation): readonly string[] {
  const subject = kind === "diverged" ? "one proposal" : "it";
  if (batch !== null) return [`${subject} contains ${batch}`];
  if (requests.length === 0) return [];
  const named = requests.slice(0, REQUESTS_SHOWN).map(requestText);
  const more = requestCount - named.length;
  return [`${subject} contains ${counted(requestCount, "request")}: ${listed(more > 0 ? [...named, `${more} more`] : named)}`];
}

const PHASES = {
  unknown: "no answer",
  nothing: "does not have it",
  requested: "has the request",
  executed: "executed",
  skipped: "skipped it",
};

/** Returns rows such as `0  primary  prepared  ●●○ 2 of 3 needed commits (0 2), missing 1 3`. */
function replicaLines(explanation: Explanation, width: number): readonly Line[] {
  const { replicas, protocol } = explanation;
  const phases = { ...PHASES, ...protocolNamed(protocol).explanations.slot.phases };
  const { viewChange, primary, backup } = wordsOf(protocol);
  const roles = isDag(protocol) ? { primary: "up", backup: "up" } : { primary, backup };
  const states: Partial<Record<ReplicaProgress["state"], string>> = { "view-change": viewChange, ...roles };
  const stateText = ({ state }: ReplicaProgress) => states[state] ?? state.replace("-", " ");
  const stateWidth = Math.max(...replicas.map((each) => stateText(each).length));
  const phaseWidth = Math.max(...replicas.map(({ phase }) => phases[phase].length));
  const used = INDENT + 2 + 2 + stateWidth + 2 + phaseWidth + 2;
  return replicas.flatMap((each) => {
    const start = [
      span(`${" ".repeat(INDENT)}${fit(String(each.replica), 2, "right")}  `, "strong"),
      span(`${fit(stateText(each), stateWidth)}  `, STATE_TONES[each.state] ?? "warn"),
      span(`${fit(phases[each.phase], phaseWidth)}  `, each.phase === "executed" ? "good" : "plain"),
    ];
    const text = detail(explanation, each);
    const rowsAt = (indent: number) => paragraph(text, width, each.votes ? "warn" : "plain", span(" ".repeat(indent)));
    if (width - used < DETAIL_WIDTH_MIN && text !== "") return [start, ...rowsAt(2 * INDENT + 2)];
    const [first = [], ...rest] = rowsAt(used);
    return [[...start, ...first.slice(1)], ...rest];
  });
}

const STATE_TONES: Partial<Readonly<Record<ReplicaProgress["state"], Tone>>> = {
  primary: "plain",
  backup: "plain",
  lying: "lying",
  down: "bad",
  ended: "dim",
};

function votesText({ have, stake, needed }: NonNullable<ReplicaProgress["votes"]>, votes: string): string {
  if (stake !== undefined) return `${votes} with stake ${stake} of ${needed} needed`;
  return `${slotsText(have.length, needed)}${have.length} of ${needed} needed ${votes}`;
}

function detail({ protocol, replicas }: Explanation, progress: ReplicaProgress): string {
  const { state, votes, contrary, note, batch, view, phase } = progress;
  const differ = (field: "view" | "digest") => new Set(replicas.flatMap((each) => each[field] ?? [])).size > 1;
  const words = protocolNamed(protocol).explanations.slot;
  const have = votes === null || votes.have.length === 0 ? "" : ` (${idsText(votes.have)})`;
  const showsView = phase !== "executed" && phase !== "skipped" && state !== "view-change" && differ("view");
  return truthy([
    // A leader's proposal can count as its first vote, so these are not all prepares.
    votes && `${votesText(votes, votes.of === "prepare" ? "votes" : plural(words.commit))}${have}`,
    votes && votes.missing.length > 0 && `missing ${idsText(votes.missing)}`,
    differ("digest") && batch,
    view !== null && showsView && `${wordsOf(protocol).view} ${viewName(view)}`,
    contrary.length > 0 && phase !== "executed" && `${replicasNamed(contrary)} voted against it`,
    note,
  ]).join(", ");
}

function idsText(ids: readonly number[]): string {
  return ids.length > IDS_LISTED_MAX ? idRanges(ids) : ids.join(" ");
}

function refusalTexts(refusals: readonly Refusal[]) {
  // It is normal for a replica to refuse a message that it already has.
  const useful = refusals.filter(({ kind }) => kind !== "repeat");
  const groups = [...groupBy(useful, ({ from, message, reason }) => `${from} ${message} ${reason}`).values()];
  return groups.slice(0, SHOWN_MAX).map((group) => {
    const [{ from, message, words, reason, section, kind }] = group;
    const count = sum(group, (refusal) => refusal.count);
    const what =
      message === null
        ? `${counted(count, "message")} on the connection with ${from} since it started`
        : `the ${message} from ${from}${count > group.length ? ` (${count} times)` : ""}`;
    const text = `${replicasNamed(group)} refused ${what}: ${words} (${reason}${prefixed(", ", section)})`;
    return { text, tone: kind === "fault" ? "warn" : "dim" } as const;
  });
}

function nextText({ inMs, ...step }: Upcoming): string {
  if (inMs === null) return withSection(step);
  return `${inMs === 0 ? "now" : `in ${timeSpan(inMs)}`}: ${withSection(step)}`;
}
