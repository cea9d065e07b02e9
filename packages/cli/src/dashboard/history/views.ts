import { replicasNamed, timeSpan } from "@bft/cluster/base/text";
import { isDag } from "@bft/cluster/model/dag";
import { currentPrimary, currentView } from "@bft/cluster/model/model";
import { ascending, capital, distinct, epochOf, truthy, viewInEpoch, viewName, withoutIds, withViewNames } from "@bft/core";
import { leaderOf, trustsLeader, usesRuntime, wordsOf } from "@bft/core/protocols";
import { type Account, changeBefore, sendersIn, shownRound } from "@bft/observe/account";
import { span } from "../../terminal/line.js";
import type { DashboardState } from "../state.js";
import type { HistoryItem } from "./item.js";
import { credibleReports, liarsOverTime, reportsOf } from "./reports.js";

/** What the records say about one view. */
interface ViewRecord {
  readonly view: number;
  readonly atMs: number | null;
  /** Null unless a replica has entered the view. */
  readonly primary: number | null;
  readonly askers: readonly number[];
  readonly because: string | null;
}

/** A replica that joins the others in a view change gives this reason. Theirs says more. */
const JOINS = /^\d+ replicas ask for view/;

/** The view changes that the replicas report, each with its reason and with why its primary is the one. */
export function viewItems(state: DashboardState): readonly HistoryItem[] {
  const { protocol } = state.cluster.facts;
  if (state.cluster.facts.hasNodes || isDag(protocol) || usesRuntime(protocol)) return [];
  const records = recordsOf(state);
  const latest = records.findLast(({ primary }) => primary !== null);
  const before = records.findLast(({ view, primary }) => primary !== null && view < (latest?.view ?? 0));
  // If the next primary was down as well, the first attempt has the reason why it all began.
  const first = records.find(({ view }) => view > (before?.view ?? -1));
  return records.map((record): HistoryItem => {
    const isLatest = latest !== undefined && (record === latest || record === first);
    const weight = record.primary === null ? "minor" : "event";
    return {
      atMs: record.atMs,
      sentences: viewTexts(state, record).map((text) => [span(text, "warn")]),
      weight: isLatest ? "latest-view" : weight,
    };
  });
}

/** Explains the name of the present view, if it has an epoch. The item follows the event that began the epoch. */
export function epochItems({ cluster }: DashboardState): readonly HistoryItem[] {
  const { protocol, hasNodes } = cluster.facts;
  const present = hasNodes ? 0 : (currentView(cluster.replicas) ?? 0);
  if (epochOf(present) === 0) return [];
  const first = credibleReports(cluster, "enters-view").find(({ view }) => epochOf(view) === epochOf(present));
  const causes = [...reportsOf(cluster, "joined"), ...reportsOf(cluster, "members")].map(({ atMs }) => atMs);
  const atMs = causes.length > 0 ? Math.max(...causes) : (first?.atMs ?? null);
  const words = wordsOf(protocol);
  const view = first?.view ?? present;
  const meaning = `${words.view} ${viewName(view)} is ${words.view} ${viewInEpoch(view)} of epoch ${epochOf(view)}`;
  const leader = first === undefined ? "" : `, with ${words.primary} ${first.primary}`;
  const text = `A new epoch begins whenever a replica joins or leaves: ${meaning}${leader}.`;
  return [{ atMs, sentences: [[span(text)]], weight: "event" }];
}

function recordsOf({ cluster, reasons, clockBeganMs }: DashboardState): readonly ViewRecord[] {
  const wasLying = liarsOverTime(cluster);
  const entries = credibleReports(cluster, "enters-view");
  const reported = credibleReports(cluster, "asks-for-view").flatMap((each) =>
    each.replicas.map((replica) => ({ ...each, replica })),
  );
  const traced = reasons.map((each) => ({ ...each, atMs: clockBeganMs + each.at }));
  const requests = [...reported, ...traced.filter(({ replica, atMs }) => !wasLying(replica, atMs))];
  const present = currentView(cluster.replicas);
  const views = distinct([...[...entries, ...reported].map(({ view }) => view), present ?? 0]);
  return ascending(views.filter((view) => viewInEpoch(view) > 0)).flatMap((view) => {
    const asked = requests.filter((each) => each.view === view);
    const because = (asked.find((each) => !JOINS.test(each.because)) ?? asked[0])?.because ?? null;
    const leading = view === present ? currentPrimary(cluster.replicas)?.id : undefined;
    const primary = entries.find((each) => each.view === view)?.primary ?? leading ?? null;
    const askers = ascending(distinct(asked.map(({ replica }) => replica)));
    // A replica that returns enters the view long after it began, so only a request for the view tells its time.
    const atMs = asked.length > 0 ? Math.min(...asked.map((each) => each.atMs)) : null;
    // An epoch begins without a view change, and with any view.
    const beginsEpoch = epochOf(view) > 0 && !views.some((each) => each < view && epochOf(each) === epochOf(view));
    return because === null && (primary === null || beginsEpoch) ? [] : { view, atMs, primary, askers, because };
  });
}

/** The reasons of replicas name requests by id, and don't call a timeout one. */
function reasonText(because: string): string {
  const inTime = (ms: string) => timeSpan(Number(ms));
  const reworded = because
    .replace(/^request \S+ was not executed within (\d+) ms$/, (_, ms) => `a request timed out after ${inTime(ms)}`)
    .replace(/^no new-view from (replica \d+) within (\d+) ms$/, (_, who, ms) => `${who} sent no new-view within ${inTime(ms)}`)
    .replace(/^(this replica is about to stop|replica \d+ hands over)$/, HANDED_OVER)
    .replace(/^no message from (.*?)(?: arrived in time)?$/, "$1 was silent until the timeout");
  return withViewNames(withoutIds(reworded));
}

const HANDED_OVER = "the primary handed over before it stopped";

function viewTexts(
  { cluster: { facts, replicas } }: DashboardState,
  { view, primary, askers, because }: ViewRecord,
): readonly string[] {
  const words = wordsOf(facts.protocol);
  const name = `${words.view} ${viewName(view)}`;
  const reason = because === null ? null : reasonText(because);
  if (primary === null) return [`${capital(replicasNamed(askers))} asked for ${name}: ${reason}.`];
  const title = capital(words.viewChange);
  const isFirst = view === 1 && /^no leader was elected/.test(because ?? "");
  const why = isFirst ? "the new cluster had no leader" : (reason ?? "the records no longer tell why");
  if (trustsLeader(facts.protocol))
    return [`${title}: ${why}.`, `Replica ${primary} got a quorum of votes, and became the ${words.primary} of ${name}.`];
  const former = leaderOf(facts.protocol, view - 1, replicas.length);
  const namesFormer = reason === null || reason === HANDED_OVER || reason.startsWith(`replica ${former} `);
  // An earlier epoch can have had another number of replicas.
  const knowsFormer = epochOf(view) === epochOf(currentView(replicas) ?? view);
  const gaveUp = namesFormer || !knowsFormer ? "" : `, so ${words.primary} ${former} was replaced`;
  return [`${title}: ${why}${gaveUp}.`, `The replicas take turns, so replica ${primary} became the ${words.primary} of ${name}.`];
}

/** The replicas of a one-file protocol report no view changes, so the account of a number must tell its timeout. */
export function timeoutText(account: Account): string | null {
  const { acts, rules, seq, liars } = account;
  const round = shownRound(account);
  const before = round && changeBefore(account, round);
  const asking = (before ?? acts.findLast(({ kind }) => kind === "change"))?.phases[0];
  // A liar needs no timeout to give up.
  const late = asking === undefined ? [] : sendersIn(asking).filter((id) => !liars.has(id));
  if (late.length === 0 || !usesRuntime(rules.protocol) || isDag(rules.protocol)) return null;
  const { words } = rules;
  const leader = before === undefined ? null : (round?.leader ?? null);
  return truthy([
    `${capital(replicasNamed(late))} timed out, because ${words.seq} ${seq} was not decided in time.`,
    leader !== null &&
      `Then it was replica ${leader}'s turn, as the ${words.primary} of ${words.view} ${viewName(round?.view ?? 0)}.`,
  ]).join(" ");
}
