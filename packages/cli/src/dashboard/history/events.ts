import { prefixed, replicasNamed, replicasThat } from "@bft/cluster/base/text";
import { TICK_MS } from "@bft/cluster/look/watcher";
import { isDag } from "@bft/cluster/model/dag";
import { entryText } from "@bft/cluster/model/feed";
import type { FeedEntry } from "@bft/cluster/model/model";
import { ascending, capital, distinct, groupBy, runsOf } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { lieInWords } from "../../status/known-lies.js";
import { span, type Tone } from "../../terminal/line.js";
import { classicOf, type DashboardState } from "../state.js";
import type { HistoryItem } from "./item.js";
import { credibleReports, type Reported, reportsOf } from "./reports.js";

/** One command that hits several replicas causes events within this time. */
const TOGETHER_MS = 1500;

/** The dashboard notices a pause within this time. */
const PAUSE_NOTICED_MS = 4 * TICK_MS;

const ENDED = "That ended later.";

/** Groups the events that follow each other closely, and that `alike` cannot tell apart. */
function together<Event extends { readonly atMs: number }>(events: readonly Event[], alike: (event: Event) => unknown) {
  const runs = runsOf(events, ([first], event) => first !== undefined && event.atMs - first.atMs <= TOGETHER_MS);
  return runs.flatMap((run) => [...groupBy(run, alike).values()]);
}

function item(atMs: number, text: string, tone: Tone, weight: HistoryItem["weight"] = "event"): HistoryItem {
  return { atMs, sentences: [[span(text, tone)]], weight };
}

/** Everything but requests and view changes. */
export function eventItems(state: DashboardState): readonly HistoryItem[] {
  const others = state.cluster.feed.entries.filter(({ fact, executed }) => fact === undefined && executed === null);
  return [
    ...outageItems(state),
    ...pauseItems(state),
    ...memberItems(state),
    ...lieItems(state),
    ...linkItems(state),
    ...others.map((entry) => item(entry.atMs, pastText(entry), entry.tone)),
  ];
}

/** The answers to the user's keys stay as they are, because they can begin with an operation. */
function pastText(entry: FeedEntry): string {
  const text = entryText(entry);
  const [, who, what = ""] = /^(replica \d+) (is down|is paused|continues)$/.exec(text) ?? [];
  if (who !== undefined) return `${capital(who)} ${PAST[what]}.`;
  if (text.startsWith("faults: ")) return text.replace("faults:", "Faults at that time:");
  if (/^replica \d+: has /.test(text)) return `${capital(text.replace(":", ""))}.`;
  return /^replicas? \d/.test(text) ? capital(text) : text;
}

const PAST: Readonly<Record<string, string>> = { "is down": "went down", "is paused": "was paused", continues: "continued" };

/** A pause can cause a timeout before the dashboard notices it, so it is told before the requests that it delayed. */
function pauseItems({ cluster, accounts, clockBeganMs }: DashboardState): readonly HistoryItem[] {
  return reportsOf(cluster, "paused").map(({ replica, atMs: noticedMs }) => {
    const missed = accounts.filter(({ executions }) =>
      executions.every((each) => each.replica !== replica || clockBeganMs + each.at > noticedMs),
    );
    const askedMs = missed.flatMap(({ request }) => (request?.askedAt == null ? [] : clockBeganMs + request.askedAt));
    const recent = askedMs.filter((atMs) => noticedMs - atMs <= PAUSE_NOTICED_MS).map((atMs) => atMs - 1);
    return item(Math.min(noticedMs, ...recent), `Replica ${replica} was paused.`, "warn", "cause");
  });
}

function memberItems({ cluster: { feed } }: DashboardState): readonly HistoryItem[] {
  return feed.entries.flatMap(({ atMs, fact, replicas, text }) => {
    if (fact?.kind === "joined") return item(atMs, `${capital(replicasNamed(replicas))} joined again, and can vote.`, "plain");
    return fact?.kind === "members" ? item(atMs, `${capital(text)}.`, "plain") : [];
  });
}

/** A replica that went down or came back. */
type Outage = Readonly<{ atMs: number; replica: number; isUp: boolean; wasPrimary?: boolean; why?: string | null }>;

/**
 * No replica reports its own crash. So for the time before the dashboard was opened, this takes the moment at which the
 * others lost their link to a replica that is down now, or that has started since.
 */
function earlierOutages(state: DashboardState): readonly Outage[] {
  const { cluster, openedMs } = state;
  const links = credibleReports(state.cluster, "link").filter(({ atMs }) => atMs < openedMs);
  const downs = reportsOf(state.cluster, "down");
  return cluster.replicas.flatMap(({ id: replica, status, heardAtMs }): Outage[] => {
    const lost = links.findLast((each) => each.replica === replica && !each.isUp);
    if (lost === undefined) return [];
    const down = { atMs: lost.atMs, replica, isUp: false };
    if (downs.some((each) => each.replica === replica && each.isFirstSight)) return [down];
    const back = links.find((each) => each.replica === replica && each.isUp && each.atMs >= lost.atMs);
    const hasRestarted = status !== null && heardAtMs !== null && heardAtMs - status.uptimeMs > lost.atMs - TOGETHER_MS;
    return back !== undefined && hasRestarted ? [down, { atMs: back.atMs, replica, isUp: true }] : [];
  });
}

function outageItems(state: DashboardState): readonly HistoryItem[] {
  const { facts, feed } = state.cluster;
  const links = credibleReports(state.cluster, "link");
  // The other replicas notice an outage sooner than the dashboard, which must tell it before its effects.
  const dated = (outage: Outage): Outage => {
    const { replica, isUp, atMs } = outage;
    const link = links.findLast((each) => each.replica === replica && each.isUp === isUp && each.atMs <= atMs);
    return link !== undefined && atMs - link.atMs <= TOGETHER_MS ? { ...outage, atMs: link.atMs } : outage;
  };
  const seen = reportsOf(state.cluster, "down").flatMap((each) => (each.isFirstSight ? [] : dated({ ...each, isUp: false })));
  const downs = [...earlierOutages(state), ...seen];
  // A cluster that starts has no outage to end.
  const isReturn = ({ replica, atMs }: Reported<"up">) => downs.some((down) => down.replica === replica && down.atMs <= atMs);
  // A replica reports its first events before the others have connected to it.
  const withOwnEvents = (up: Outage): Outage => {
    const downMs = downs.findLast(({ replica, atMs }) => replica === up.replica && atMs <= up.atMs)?.atMs ?? up.atMs;
    const own = feed.entries.find(({ replicas, atMs }) => replicas.join() === `${up.replica}` && atMs > downMs);
    return { ...up, atMs: Math.min(up.atMs, own?.atMs ?? up.atMs) };
  };
  const returns = reportsOf(state.cluster, "up").filter(isReturn);
  const ups = returns.map((each) => withOwnEvents(dated({ ...each, isUp: true })));
  const all: readonly Outage[] = [...downs, ...ups].sort((a, b) => a.atMs - b.atMs);
  const hasRoles = !isDag(facts.protocol) && classicOf(facts) === null;
  // Replicas that restart one after the other were never down together.
  const runs = runsOf(all, ([first], { isUp }) => first?.isUp === isUp);
  const groups = runs.flatMap((run) => together(run, ({ why }) => why ?? ""));
  return groups.map((group) => {
    const [{ atMs, isUp, wasPrimary, why = null }] = group;
    const who = capital(replicasNamed(ascending(distinct(group.map(({ replica }) => replica)))));
    const fault = `outage of ${who}`;
    if (isUp) return { ...item(atMs, `${who} came back.`, "plain"), ends: fault };
    const role = hasRoles && wasPrimary && group.length === 1 ? `, the ${wordsOf(facts.protocol).primary},` : "";
    const areBack = group.every(({ replica }) =>
      all.some((later) => later.isUp && later.replica === replica && later.atMs >= atMs),
    );
    const ending = { fault, text: `${group.length === 1 ? "It" : "They"} came back later.` };
    return { ...item(atMs, `${who}${role} went down${prefixed(": ", why)}.`, "bad", "cause"), ...(areBack && { ending }) };
  });
}

function lieItems(state: DashboardState): readonly HistoryItem[] {
  return together(reportsOf(state.cluster, "behaviour"), ({ behaviour }) => behaviour).map((group) => {
    const [{ atMs, behaviour }] = group;
    const ids = ascending(distinct(group.flatMap(({ replicas }) => replicas)));
    const fault = `lie of ${ids}`;
    if (behaviour === null) return { ...item(atMs, `${capital(replicasNamed(ids))} stopped lying.`, "plain"), ends: fault };
    const began = `${capital(replicasThat(ids, "was", "were"))} set to lie${behaviour === "collude" && ids.length > 1 ? " together" : ""}`;
    const isOver = !state.cluster.replicas.some((replica) => ids.includes(replica.id) && replica.status?.behaviour === behaviour);
    const words = lieInWords(state.cluster.facts.protocol, behaviour);
    const how = words === null ? ` (${behaviour})` : `: ${ids.length === 1 ? "it" : "each"} ${words}`;
    return {
      ...item(atMs, `${began}${how}.`, "lying", "cause"),
      brief: [span(`${began}.`, "lying")],
      ...(isOver && { ending: { fault, text: ENDED } }),
    };
  });
}

function linkItems(state: DashboardState): readonly HistoryItem[] {
  return together(reportsOf(state.cluster, "link-fault"), ({ words, to }) => words && `${words} ${to}`).map((group) => {
    const [{ atMs, words, to }] = group;
    if (words === null) return { ...item(atMs, "Link faults were removed.", "plain"), ends: "links" };
    const from = replicasNamed(ascending(distinct(group.flatMap(({ replicas }) => replicas))));
    const links = `The links from ${from} to ${replicasNamed(to)}`;
    const text = words === "cut" ? `${links} were cut.` : `${links} got a fault: ${words}.`;
    const isOver = state.cluster.replicas.every(({ status }) => status?.links.every(({ fault }) => fault === null));
    return { ...item(atMs, text, "warn", "cause"), ...(isOver && { ending: { fault: "links", text: ENDED } }) };
  });
}

/** The first proof against each liar, by the number that it is about. */
export function proofItems(state: DashboardState): readonly HistoryItem[] {
  return [...groupBy(credibleReports(state.cluster, "proof"), ({ accused }) => accused).values()].map((all) => {
    const [{ atMs, accused, message, seq }] = all;
    const holders = ascending(distinct(all.flatMap((each) => (each.seq === seq ? each.replicas : []))));
    const found = `${capital(replicasNamed(holders))} got proof that replica ${accused} lied`;
    const text = `${found}: it signed two conflicting ${message} messages.`;
    return { ...item(atMs, text, "lying", "minor"), ...(seq !== null && { seq }) };
  });
}
