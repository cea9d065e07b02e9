import { without } from "@bft/core";
import { trustsLeader } from "@bft/core/protocols";
import { idsOf, prefixed } from "../base/text.js";
import { heldBy, votersNeeded } from "../folder/stakes.js";
import { remedyFor } from "./absence.js";
import { PROSPECTS, type Prospect, type VerdictCause } from "./cause.js";
import { hasFaultyLinks, isOfClassic, tooFewText } from "./classic.js";
import { isDag } from "./dag.js";
import { forkOf } from "./fork.js";
import { isCutFrom, isUnreached, ONLY_OPERATOR } from "./links.js";
import {
  absenceOf,
  type ClusterModel,
  currentPrimary,
  currentView,
  type FeedFact,
  isLying,
  isUnheard,
  type Machine,
  machinesOf,
  type Observation,
  type Reporter,
  votes,
} from "./model.js";
import { causeOfNodes } from "./nodes.js";
import { PATIENCE_MS, type QuorumOutlook, quorumOutlook } from "./quorum.js";
import { statusWords } from "./verdict-words.js";
import { awaitedView } from "./view-change.js";

/** Whether a cluster works, and why. `bft status --json` prints this object. */
export interface Verdict extends Prospect {
  /** How many replicas answer, `of` how many. */
  readonly up: number;
  readonly of: number;
  readonly quorum: number;
  readonly cause: VerdictCause;
  /** When the cause became true. Null if nothing tells. */
  readonly sinceMs: number | null;
  /** The cause in the words of `bft status`. */
  readonly headline: string;
  readonly why: string | null;
}

/** Requests that wait for less than this are taken to be on their way. */
export const WAITING_MS = 3000;

export function verdictOf(model: ClusterModel): Verdict {
  const { replicas, facts } = model;
  const cause = causeOf(model);
  const { kind, serves } = PROSPECTS[cause.kind];
  // While requests wait for a new leader, nobody knows whether that leader will execute them.
  const isUnproven = kind === "waits" && serves === true && holdersIn(model, quorumOutlook(model).connected).length > 0;
  const { label, detail = null, why = null, advice = null } = statusWords(cause, model);
  return {
    up: replicas.filter(({ answers }) => answers).length,
    of: replicas.length,
    quorum: facts.quorum,
    kind,
    serves: isUnproven ? null : serves,
    headline: label + prefixed(": ", detail),
    why: why === null ? advice : why + prefixed("; ", advice),
    cause,
    sinceMs: sinceOf(cause, model),
  };
}

export function toneOf({ serves }: Pick<Verdict, "serves">): "good" | "warn" | "bad" {
  if (serves === null) return "warn";
  return serves ? "good" : "bad";
}

/** The events that change who can vote, or who leads. */
const TURNING_POINTS: readonly FeedFact["kind"][] = [
  "down",
  "up",
  "paused",
  "resumed",
  "link",
  "link-fault",
  "behaviour",
  "lost-disk",
  "joined",
  "members",
  "enters-view",
];

function sinceOf(cause: VerdictCause, { feed, nowMs }: ClusterModel): number | null {
  if (cause.kind === "fork") return cause.seenAtMs;
  if ("waitedMs" in cause && cause.kind !== "in-doubt") return nowMs - cause.waitedMs;
  if (cause.kind === "view-change")
    return feed.entries.find(({ fact }) => fact.kind === "asks-for-view" && fact.view === cause.view)?.atMs ?? null;
  // The other replicas tell when one went down before this program looked. Nobody tells when one was paused.
  const points = feed.entries.filter(({ fact }) => TURNING_POINTS.includes(fact.kind));
  const latest = points.findLast(({ fact }) => fact.kind !== "down" || !fact.isFirstSight);
  const isUndated = latest?.fact.kind === "paused" && latest.fact.afterMs === null;
  return latest === undefined || isUndated ? null : latest.atMs;
}

function causeOf(model: ClusterModel): VerdictCause {
  const { nodes, facts, replicas } = model;
  if (nodes !== undefined) return causeOfNodes(nodes, facts);
  if (facts.hasNodes) return { kind: "nodes-unread" };
  const fork = forkOf(model);
  if (fork !== null) return { kind: "fork", ...fork };
  if (replicas.some(isUnheard)) return { kind: "looking" };
  return isOfClassic(model) ? readiness(model) : (excessOfLiars(model) ?? availability(model));
}

/** For a classic: whether the next instance would meet its assumptions. Each instance has a verdict of its own. */
function readiness(model: ClusterModel): VerdictCause {
  const { replicas } = model;
  const { protocol, faults } = model.facts;
  const voters = idsOf(replicas.filter(votes));
  const areTooMany = replicas.length - voters.length > faults;
  if (areTooMany && replicas.some(isStarting)) return { kind: "starting", replaying: null };
  if (!replicas.some(({ answers }) => answers)) return { kind: "none-up", voters };
  if (areTooMany) return { kind: "too-many-faults", voters };
  if (hasFaultyLinks(model)) return { kind: "faulty-links" };
  if (tooFewText(protocol, replicas.length, faults) !== null) return { kind: "too-few-replicas" };
  return { kind: "ready", voters };
}

function isStarting(replica: Observation): boolean {
  return absenceOf(replica) === "starting";
}

/** Null unless more replicas lie than the protocol tolerates. */
export function excessOfLiars({ replicas, facts }: ClusterModel): Extract<VerdictCause, { kind: "too-many-liars" }> | null {
  const liars = replicas.filter(isLying);
  const tolerated = trustsLeader(facts.protocol) ? 0 : facts.faults;
  if (heldBy(facts, liars) <= tolerated) return null;
  return { kind: "too-many-liars", liars: idsOf(liars), hasLied: liars.some(({ status }) => status.liesTold > 0) };
}

function availability(model: ClusterModel): VerdictCause {
  const { replicas, facts } = model;
  const outlook = quorumOutlook(model);
  const { certainty, connected } = outlook;
  if (certainty === "certain") {
    const delay = delayOf(model, connected);
    if (delay !== null) return delay;
    if (connected.length === replicas.length) return { kind: "all-well", ahead: aheadIn(model) };
    return { kind: "tolerated", voters: idsOf(connected) };
  }
  if (replicas.some(({ answers, status }) => answers && status?.asks)) return { kind: "first-start" };
  if (certainty === "impossible") return noQuorum(model, outlook);
  const willSuffice = heldBy(facts, [...connected, ...replicas.filter(isStarting)]) >= votersNeeded(facts);
  return willSuffice ? { kind: "starting", replaying: slowestReplay(replicas) } : doubt(model, outlook);
}

function aheadIn({ replicas, facts }: ClusterModel): readonly number[] {
  const view = currentView(replicas);
  if (view === null || facts.protocol !== "pbft") return [];
  return idsOf(machinesOf(replicas.filter(votes)).filter(({ viewChange }) => viewChange !== null && viewChange.view > view));
}

function slowestReplay(replicas: readonly Observation[]): number | null {
  const left = ({ replay }: Observation) => (replay === null ? 0 : replay.records - replay.replayed);
  const [last] = replicas.toSorted((a, b) => left(b) - left(a));
  return last?.replay ? last.id : null;
}

function noQuorum(model: ClusterModel, { possible, unreached, isLost }: QuorumOutlook): VerdictCause {
  const reached = without(possible, ...unreached);
  const lacking = votersNeeded(model.facts) - heldBy(model.facts, reached);
  if (lacking <= 0) return { kind: "links-cut", isNetwork: isLost };
  // A liar might vote, but advice must not depend on that.
  const lying = heldBy(model.facts, reached.filter(isLying));
  const remedy = unreached.length > 0 ? null : remedyFor(model, lacking + lying);
  return { kind: "no-quorum", voters: idsOf(reached), unreached: idsOf(unreached), remedy };
}

function doubt(model: ClusterModel, { connected, possible, unreached }: QuorumOutlook): VerdictCause {
  const { replicas, facts } = model;
  const own = replicas.filter(({ whyUnknown }) => whyUnknown !== ONLY_OPERATOR);
  if (own.length < replicas.length) return { kind: "only-own", own: idsOf(own) };
  if (replicas.every(({ process }) => process === "elsewhere")) return { kind: "no-answer" };
  // The verdict omits unreached replicas if the others could form a quorum.
  const reached = without(possible, ...unreached);
  const doubtful = (heldBy(facts, reached) >= votersNeeded(facts) ? reached : possible).filter((replica) => !votes(replica));
  return {
    kind: isOverdue(model) ? "stuck-in-doubt" : "in-doubt",
    voters: idsOf(connected),
    doubtful: idsOf(doubtful),
    areLiars: doubtful.length > 0 && doubtful.every(isLying),
    waitedMs: waitedFor(model),
  };
}

function waitedFor({ waitingSinceMs, nowMs }: ClusterModel): number {
  return waitingSinceMs === null ? 0 : nowMs - waitingSinceMs;
}

/** With a long timeout, requests are meant to wait: once for each of f faulty leaders, and longer each time. */
function isOverdue(model: ClusterModel): boolean {
  const { viewTimeoutMs = 0, faults } = model.facts;
  return waitedFor(model) >= Math.max(PATIENCE_MS, 2 ** Math.min(faults, 2) * viewTimeoutMs);
}

/** The replicas at which requests wait. One that is behind can hold requests that the others have executed. */
function holdersIn({ waitingSinceMs, executedTo }: ClusterModel, connected: readonly Reporter[]): readonly Machine[] {
  if (waitingSinceMs === null) return [];
  return machinesOf(connected).filter(({ queued, lastExecuted }) => queued > 0 && lastExecuted >= executedTo);
}

/**
 * Says why requests must wait although the honest replicas in `connected` are a quorum.
 * A quorum alone proves nothing: while requests wait and nothing is executed, the cluster doesn't count as serving.
 */
function delayOf(model: ClusterModel, connected: readonly Reporter[]): VerdictCause | null {
  const { facts } = model;
  const change = isDag(facts.protocol) ? null : changeOfLeader(model, connected);
  const holders = holdersIn(model, connected);
  if (holders.length === 0) return change;
  const wait = { requests: Math.max(...holders.map(({ queued }) => queued)), waitedMs: waitedFor(model) };
  // A faulty client might have sent its request to a few backups only.
  const isDue = heldBy(facts, holders) > facts.faults || holders.some(({ isPrimary }) => isPrimary);
  if (isDue && isOverdue(model)) return { kind: "requests-stuck", ...wait };
  return change ?? (wait.waitedMs < WAITING_MS ? null : { kind: "requests-wait", ...wait });
}

function changeOfLeader({ replicas, facts }: ClusterModel, connected: readonly Reporter[]): VerdictCause | null {
  const machines = machinesOf(connected);
  const view = awaitedView(connected, facts.quorum);
  if (view !== null) {
    const counts = machines.map(({ viewChange }) => (viewChange?.view === view ? viewChange.votes.length : 0));
    return { kind: "view-change", view, votes: Math.max(...counts) };
  }
  const primary = currentPrimary(replicas);
  if (primary === null) return { kind: "no-leader", view: currentView(replicas) ?? 0 };
  // A primary on another host might serve without answering this program.
  // It is gone only if no honest replica reaches it either.
  const isGone = primary.process === "elsewhere" ? isUnreached(primary, replicas) : !primary.answers;
  const isCutOff = votes(primary) && !connected.includes(primary) && isCutFrom(connected, primary);
  if (!isGone && !isCutOff) return null;
  const hasRequests = machines.some(({ queued }) => queued > 0);
  return { kind: "leader-absent", leader: primary.id, absence: absenceOf(primary) ?? "cut off", hasRequests };
}
