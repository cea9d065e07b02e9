import { dirFlag } from "@bft/basics/errors";
import { counted, glyphs, replicasThat } from "@bft/cluster/base/text";
import { heldBy } from "@bft/cluster/folder/stakes";
import { being } from "@bft/cluster/model/absence";
import { tooFewText } from "@bft/cluster/model/classic";
import { isDag } from "@bft/cluster/model/dag";
import { faultsOf, faultTexts } from "@bft/cluster/model/fault-count";
import {
  absenceOf,
  type ClusterFacts,
  type ClusterModel,
  convictionsOf,
  currentPrimary,
  currentView,
  isLying,
  type Observation,
} from "@bft/cluster/model/model";
import { missingText, nodeFaults } from "@bft/cluster/model/nodes";
import { divergence } from "@bft/cluster/model/slots";
import { type Verdict, verdictOf } from "@bft/cluster/model/verdict";
import { amountText, capital, listed, mostMissing, sum, truthy, viewName } from "@bft/core";
import { titleOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { missingStake } from "@bft/nodes";
import { verdictTone } from "../status/report.js";
import { asTyped } from "../terminal/commands.js";
import { fitLine, type Line, lineWidth, type Span, span } from "../terminal/line.js";
import { sentenceLines } from "./overview/panel.js";
import { classicOf } from "./state.js";

// The first rows of each page: what the cluster is, and whether it works.

export function titleLine(cluster: ClusterModel, columns: number): Line {
  const { facts, replicas } = cluster;
  const between = span(` ${glyphs.separator} `, "dim");
  const name = [span(" bft", "strong"), between, span(facts.hasNodes ? facts.protocol : titleOf(facts.protocol))];
  const isTooFew = classicOf(facts) !== null && tooFewText(facts.protocol, replicas.length, facts.faults) !== null;
  const tolerate = isTooFew ? ", too few for" : ` tolerate${replicas.length === 1 ? "s" : ""}`;
  const size = [between, span(`${counted(replicas.length, "replica")}${tolerate} ${toleratedText(facts)}`)];
  const settings = truthy([facts.auth === "macs" && "with MACs", facts.crypto === "noble" && "crypto noble"]);
  const extras = settings.flatMap((text) => [between, span(text, "dim")]);
  const right = [span(`${positionText(cluster)} `, "strong")];
  const lefts = [
    [...name, ...size, ...extras, between, span(facts.dir, "dim")],
    [...name, ...size, ...extras],
    [...name, ...size],
    [...name, between, span(`${isTooFew ? "too few for" : "tolerates"} ${toleratedText(facts)}`)],
    name,
  ];
  // The folder matters only if it isn't the usual one.
  const left = lefts.slice(facts.dir === ".bft" ? 1 : 0).find((each) => lineWidth([...each, ...right]) < columns) ?? name;
  return fitLine([...left, span(" ".repeat(Math.max(1, columns - lineWidth([...left, ...right])))), ...right], columns);
}

const KINDS = {
  fault: ["faults", "faulty"],
  liar: ["liars", "lying"],
  crash: ["crashes", "crashed"],
} as const;

/** Such as `2 faults`, `1 more crash`, or `25% faulty stake`. */
function amountOf({ stakes }: ClusterFacts, held: number, kind: keyof typeof KINDS, more = ""): string {
  const [many, adjective] = KINDS[kind];
  if (stakes === undefined) return counted(held, more + kind, more + many);
  return `${Math.floor((1000 * held) / sum(stakes, Number)) / 10}% ${more}${adjective} stake`;
}

function toleratedText(facts: ClusterFacts): string {
  const { faults, crashes = 0 } = facts;
  if (crashes > 0) return `${amountOf(facts, faults, "liar")} and ${amountOf(facts, crashes, "crash")}`;
  return amountOf(facts, faults, believesLeader(facts) ? "crash" : "fault");
}

function believesLeader({ hasNodes, protocol }: ClusterFacts): boolean {
  return !hasNodes && trustsLeader(protocol);
}

function positionText({ facts, replicas, executedTo }: ClusterModel): string {
  if (facts.hasNodes) return executedTo > 0 ? `height ${executedTo}` : "";
  const view = classicOf(facts) === null ? currentView(replicas) : null;
  const primary = view === null || isDag(facts.protocol) ? null : currentPrimary(replicas);
  const words = wordsOf(facts.protocol);
  const parts = truthy([view !== null && `${words.view} ${viewName(view)}`, primary && `${words.primary} ${primary.id}`]);
  return parts.join(` ${glyphs.separator} `);
}

/** The verdict of `bft status` on a coloured bar, and what it means. */
export function verdictLines(cluster: ClusterModel, columns: number, rowsMax: number): readonly Line[] {
  const verdict = verdictOf(cluster);
  const { bar, sentences } = verdictWords(cluster, verdict);
  const badge = span(` ${bar} `, `${verdictTone(verdict)}Bar`);
  // The sentences flow around the bar as around a long first word.
  const [opening = span(""), ...later] = sentences;
  const word = span("x".repeat(badge.text.length), badge.tone);
  const [first = [], ...others] = sentenceLines([[word, span(" "), opening], ...later.map((each) => [each])], columns - 2, 1);
  const all = [[badge, ...first.slice(1)], ...others];
  // The last row takes the rest, so that it ends with an ellipsis if the text is cut.
  const lines =
    all.length > rowsMax ? [...all.slice(0, rowsMax - 1), all.slice(rowsMax - 1).flatMap((line) => [...line, span(" ")])] : all;
  return lines.map((line) => fitLine([span(" "), ...line], columns));
}

type VerdictWords = Readonly<{ bar: string; sentences: readonly Span[] }>;

function sentence(text: string): Span {
  const typed = asTyped(text);
  const endsInCommand = /bft [a-z][^;]*$/.test(typed);
  return span(`${capital(typed)}${endsInCommand ? "" : "."}`);
}

function verdictWords(cluster: ClusterModel, verdict: Verdict): VerdictWords {
  const { kind, headline, why } = verdict;
  const { facts } = cluster;
  const words = (bar: string, ...texts: readonly (string | null | false | undefined)[]) => ({
    bar,
    sentences: truthy(texts).map(sentence),
  });
  const isClassic = classicOf(facts) !== null;
  const faults = faultsText(cluster);
  if (kind === "agrees") return words(headline, why ?? worksText(cluster));
  if (kind === "serves" && isClassic) return words(headline, faults, marginText(cluster));
  if (kind === "serves") {
    const although = facts.hasNodes ? why : (faults ?? "some links are unreliable");
    return words("SERVES", `works, although ${although}`, marginText(cluster));
  }
  const diverged = kind === "diverged" ? divergenceText(cluster) : null;
  if (diverged !== null)
    return words("DIVERGED", diverged, excessText(cluster), `answers cannot be trusted; see: bft check${dirFlag(facts.dir)}`);
  if (kind === "beyond" && !isClassic && !facts.hasNodes)
    return words("BEYOND THE LIMIT", excessText(cluster), "correct replicas could execute different things (a fork)");
  const [bar = "", ...rest] = headline.split(": ");
  const what = rest
    .join(": ")
    .replace(/^(\d+ of \d+) (?:up|vote), quorum (\d+)$/, "only $1 replicas can vote, but a quorum is $2")
    .replace(/^(\d+ of \d+) (?:up|vote), (a decision needs \d+)$/, "only $1 replicas can vote, but $2")
    .replace(/(?<=cut or slow), quorum \d+$/, `, so no replica can get ${amountText(facts, facts.quorum, "votes")} (a quorum)`);
  const isAboutFaults = kind !== "diverged" && bar !== "STARTING" && bar !== "STOPPED" && verdict.up > 0;
  // The verdict of nodes, and one about the primary, already name the faults.
  const namesFaults = facts.hasNodes === true || / is (down|paused|cut off|out of reach)$/.test(what) || isClassic;
  const more = isAboutFaults ? [!namesFaults && faults, kind === "waits" && marginText(cluster)] : [];
  // A command comes last, so that people can copy it.
  if (!why?.includes("bft ")) return words(bar, what, why, ...more);
  // The sentence about the faults stands between the links and this advice.
  return words(bar, what, ...more, why.replace(/^heal them/, "heal the links"));
}

function divergenceText({ facts, replicas }: ClusterModel): string | null {
  const conflict = divergence(replicas);
  if (conflict === null) return null;
  const where = `at ${wordsOf(facts.protocol).seq} ${conflict.seq}`;
  const who = `replicas ${listed(conflict.replicas)}`;
  if (!conflict.isFork) return `${who} have different states ${where}`;
  const hasFormerLiar = conflict.replicas.some((id) => replicas[id]?.hasLied);
  return `a fork ${where}: ${hasFormerLiar ? "" : "correct "}${who} executed different things`;
}

function worksText({ facts, replicas }: ClusterModel): string {
  if (facts.hasNodes) return "the cluster works";
  return `the cluster works, and no replica is faulty${convictionsOf(replicas).size > 0 ? " any more" : ""}`;
}

/** Such as `replica 0 is down and replica 1 lies`. Null if all replicas can vote. */
function faultsText(cluster: ClusterModel): string | null {
  const { nodes, facts } = cluster;
  if (nodes !== undefined) return missingText(nodes, facts, nodeFaults(nodes, facts)) || null;
  const texts = faultTexts(cluster, (replica) => {
    const absence = absenceOf(replica);
    return absence && being(absence);
  });
  return texts.length === 0 ? null : listed(texts);
}

export function faultyStakeIn(cluster: ClusterModel): number {
  const { nodes, facts } = cluster;
  return nodes === undefined
    ? heldBy(facts, [...faultsOf(cluster).keys()])
    : missingStake(facts, facts.addresses.length, nodeFaults(nodes, facts).keys());
}

/** How many more faults the cluster tolerates. Null without any, and with too many. */
function marginText(cluster: ClusterModel): string | null {
  const { facts } = cluster;
  const faulty = faultyStakeIn(cluster);
  const left = mostMissing(facts) - faulty;
  if (faulty === 0 || left < 0) return null;
  if (left === 0) return "one more fault would be too many";
  // Such a replica is no fault, but a quorum cannot count on it yet.
  if (!facts.hasNodes && cluster.replicas.some(isLate)) return null;
  return `the cluster tolerates ${amountOf(facts, left, facts.crashes || believesLeader(facts) ? "crash" : "fault", "more ")}`;
}

function isLate(replica: Observation): boolean {
  const absence = absenceOf(replica);
  return absence === "starting" || absence === "busy";
}

/** Null unless more replicas lie than the protocol tolerates. */
function excessText({ facts, replicas }: ClusterModel): string | null {
  const liars = replicas.filter(isLying);
  const lie = replicasThat(liars, "lies", "lie");
  if (liars.length > 0 && believesLeader(facts)) return `${lie}, but ${titleOf(facts.protocol)} tolerates only crashes`;
  const isTooMany = heldBy(facts, liars) > facts.faults;
  return isTooMany ? `${lie}, but the cluster tolerates only ${amountOf(facts, facts.faults, "liar")}` : null;
}
