import { printable, replicasNamed } from "@bft/basics/format";
import { entryText } from "@bft/cluster/model/feed";
import type { FeedEntry } from "@bft/cluster/model/model";
import { ascending, capital, distinct, groupBy } from "@bft/core";
import type { DashboardState } from "../state.ts";
import { type HistoryItem, historyItem } from "./item.ts";
import { credibleReports } from "./reports.ts";
import { showsAnswer } from "./requests.ts";

/** The entries of the feed that get one row each. */
export function eventItems(state: DashboardState): readonly HistoryItem[] {
  return state.cluster.feed.entries.flatMap((entry) => {
    const text = pastText(entry, state);
    const weight = entry.fact.kind === "answer" || entry.fact.kind === "traffic" ? "routine" : "event";
    return text === null ? [] : historyItem(entry.atMs, printable(text), entry.tone, weight);
  });
}

/** A row stays on the screen for long, so it must be true later, too. */
function pastText(entry: FeedEntry, { accounts }: DashboardState): string | null {
  const { fact, replicas } = entry;
  switch (fact.kind) {
    case "unreached":
      return `Replica ${fact.replica} was out of reach: ${fact.why}.`;
    case "reached":
      return `Replica ${fact.replica} answered again.`;
    case "lost-disk":
      return `${capital(replicasNamed(replicas))} had no record of its earlier votes, and had to join again before it could vote.`;
    case "joined":
      return `${capital(replicasNamed(replicas))} joined again as a voter.`;
    case "members":
      return `${capital(entry.text)}.`;
    case "traffic":
      return fact.sample === null ? "The traffic stopped." : `Traffic began, with operations such as "${fact.sample}".`;
    case "failure":
      return fact.faults.length === 0 ? fact.error : `${fact.error} (faults at that time: ${fact.faults.join("; ")})`;
    case "answer": {
      const account = accounts.find(({ seq }) => seq === fact.seq);
      const isInRow = account !== undefined && showsAnswer(account) && account.batches.every(({ count }) => count < 2);
      return isInRow ? null : entry.text;
    }
    case "news":
      return capital(entryText(entry));
    case "remark":
      return entry.text;
    // faults.ts, views.ts, requests.ts and `proofItems` combine several of these into one row.
    case "down":
    case "starting":
    case "up":
    case "paused":
    case "resumed":
    case "link":
    case "link-fault":
    case "behaviour":
    case "asks-for-view":
    case "enters-view":
    case "executed":
    case "instance":
    case "proof":
    case "detail":
      return null;
  }
}

/** The first proof against each liar, by the number that it is about. */
export function proofItems(state: DashboardState): readonly HistoryItem[] {
  return [...groupBy(credibleReports(state.cluster, "proof"), ({ accused }) => accused).values()].map((all) => {
    const [{ atMs, accused, message, seq }] = all;
    const holders = ascending(distinct(all.flatMap((each) => (each.seq === seq ? each.replicas : []))));
    const found = `${capital(replicasNamed(holders))} got proof that replica ${accused} lied`;
    const text = `${found}: it signed two conflicting ${message} messages.`;
    return { ...historyItem(atMs, text, "lying", "minor"), ...(seq !== null && { seq }) };
  });
}
