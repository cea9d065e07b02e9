import { dirFlag } from "@bft/basics/errors";
import { listed, replicasDo, shareText, viewName, without } from "@bft/core";
import { titleOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { counted, idsOf, replicasNamed, timeSpan } from "../base/text.js";
import { heldBy, neededText, stakeNote, votersNeeded } from "../folder/stakes.js";
import { absences, both, remedyFor, replayText } from "./absence.js";
import { hasFaultyLinks, isOfClassic, tooFewText } from "./classic.js";
import { isDag } from "./dag.js";
import { isUnreached, ONLY_OPERATOR } from "./links.js";
import {
  absenceFrom,
  absenceOf,
  type ClusterModel,
  currentPrimary,
  currentView,
  isLying,
  machinesOf,
  type Observation,
  type Reporter,
  votes,
} from "./model.js";
import { nodesJudgement } from "./nodes.js";
import { PATIENCE_MS, type QuorumOutlook, quorumOutlook } from "./quorum.js";
import { divergence } from "./slots.js";
import { awaitedView } from "./view-change.js";

/** Whether a cluster works, in the words of the dashboard and of `bft status`. */
export interface Verdict extends Judgement {
  /** How many replicas answer, `of` how many. */
  readonly up: number;
  readonly of: number;
  readonly quorum: number;
}

interface Judgement {
  readonly kind: "agrees" | "serves" | "waits" | "unknown" | "stalled" | "beyond" | "diverged";
  /** Whether a request sent now gets an answer that can be trusted, or null if that cannot be known. */
  readonly serves: boolean | null;
  /** The dashboard shows `headline` and `why` in one row, so keep them short. */
  readonly headline: string;
  readonly why: string | null;
}

function outcome(kind: Judgement["kind"], serves: boolean | null) {
  return (headline: string, why: string | null): Judgement => ({ kind, serves, headline, why });
}

const agrees = outcome("agrees", true); // all replicas are up and honest
const serves = outcome("serves", true); // some are missing, but an honest quorum is up
const starting = outcome("waits", false); // there is no quorum yet, but replicas are starting
const waits = outcome("waits", true); // requests must wait, for example during a view change
const unknown = outcome("unknown", null); // a quorum needs something that might not work, such as a liar's vote
const stalled = outcome("stalled", false); // no quorum can decide, or requests have waited for `PATIENCE_MS`
const beyond = outcome("beyond", false); // there are more liars than the protocol tolerates
const diverged = outcome("diverged", false); // honest replicas executed different batches

/** Requests that wait for less than this are taken to be on their way. */
export const WAITING_MS = 3000;

export function verdictOf(model: ClusterModel): Verdict {
  const up = model.replicas.filter(({ answers }) => answers).length;
  return { up, of: model.replicas.length, quorum: model.facts.quorum, ...judgementOf(model, up) };
}

function judgementOf(model: ClusterModel, up: number): Judgement {
  const { nodes, facts } = model;
  if (nodes !== undefined) return nodesJudgement(nodes, facts);
  if (isOfClassic(model)) return readiness(model, up);
  return facts.hasNodes ? unknown("READING the nodes", null) : (distrust(model) ?? judged(model, up));
}

/** For a classic: whether the next instance would meet its assumptions. Each instance has a verdict of its own. */
function readiness(model: ClusterModel, up: number): Judgement {
  const { replicas } = model;
  const { protocol, faults, dir } = model.facts;
  const of = `of ${replicas.length}`;
  const correct = replicas.filter(votes);
  const faulty = replicas.length - correct.length;
  const why = faulty === 0 ? null : missing(replicas, correct);
  const isComing = replicas.some((replica) => absenceOf(replica) === "starting");
  if (faulty > faults && isComing) return starting(`STARTING: ${up} ${of} up`, null);
  if (up === 0) return stalled(`STALLED: 0 ${of} up`, why);
  if (faulty > faults) return beyond(`BEYOND f: ${faulty} ${of} are faulty`, why);
  if (hasFaultyLinks(model)) return unknown("LINKS are cut or slow", `heal them with: bft heal${dirFlag(dir)}`);
  const tooFew = tooFewText(protocol, replicas.length, faults);
  if (tooFew !== null) return unknown(`TOO FEW · ${up}/${replicas.length} up`, tooFew);
  return serves(faulty === 0 ? `READY · ${up}/${replicas.length} up` : `READY with ${correct.length} ${of}`, why);
}

export function toneOf({ serves }: Pick<Verdict, "serves">): "good" | "warn" | "bad" {
  if (serves === null) return "warn";
  return serves ? "good" : "bad";
}

function judged(model: ClusterModel, up: number): Judgement {
  const { replicas, facts } = model;
  const of = `of ${replicas.length}`;
  const outlook = quorumOutlook(model);
  const { certainty, connected } = outlook;
  if (certainty === "certain") {
    const delay = waiting(model, connected);
    if (delay !== null) return delay;
    if (connected.length === replicas.length) return agrees(`AGREES · ${up}/${replicas.length} up`, aheadText(model));
    return serves(`SERVES with ${connected.length} ${of}`, missing(replicas, connected));
  }
  const headline = `STARTING: ${up} ${of} up`;
  if (replicas.some(({ answers, status }) => answers && status?.asks)) {
    const others = trustsLeader(facts.protocol) ? "all others" : "the others";
    return starting(headline, `replicas without records first ask ${others} whether they are new`);
  }
  if (certainty === "impossible") return noQuorum(model, outlook, up);
  const coming = replicas.filter((replica) => absenceOf(replica) === "starting");
  return heldBy(facts, [...connected, ...coming]) >= votersNeeded(facts)
    ? starting(headline, slowestReplay(replicas))
    : doubt(model, outlook);
}

/** A replica that has left the view of the others is up, but no longer votes in that view (§4.4). */
function aheadText({ replicas, facts }: ClusterModel): string | null {
  const view = currentView(replicas);
  if (view === null || facts.protocol !== "pbft") return null;
  const ahead = machinesOf(replicas.filter(votes)).filter(({ viewChange }) => viewChange !== null && viewChange.view > view);
  if (ahead.length === 0) return null;
  return `${replicasDo(idsOf(ahead), "wait")} for a later view, so only ${replicas.length - ahead.length} vote`;
}

function distrust({ replicas, facts: { protocol, faults, stakes, dir } }: ClusterModel): Judgement | null {
  const conflict = divergence(replicas);
  if (conflict !== null) {
    const differ = conflict.isFork ? "executed different things" : "have different states";
    const why = `replicas ${listed(conflict.replicas)} ${differ}; see: bft check${dirFlag(dir)}`;
    return diverged(`DIVERGED at ${conflict.seq}`, why);
  }
  const liars = replicas.filter(isLying);
  // A replica that was told to lie might not have lied yet.
  const hasLied = liars.some(({ status }) => status.liesTold > 0);
  const [lies, lie] = hasLied ? ["lies", "lie"] : ["is set to lie", "are set to lie"];
  const lying = `${liars.length} of ${replicas.length} ${liars.length === 1 ? lies : lie}`;
  if (liars.length > 0 && trustsLeader(protocol))
    return beyond(`BEYOND THE MODEL: ${lying}`, `${titleOf(protocol)} tolerates crashes, but not lies`);
  const held = heldBy({ stakes }, liars);
  const why = stakes ? `liars hold stake ${held}, but f = ${faults}` : `f = ${faults} tolerates only ${counted(faults, "liar")}`;
  return held > faults ? beyond(`BEYOND f: ${lying}`, why) : null;
}

function noQuorum(model: ClusterModel, { possible, unreached, isLost }: QuorumOutlook, up: number): Judgement {
  const { replicas } = model;
  const { dir } = model.facts;
  const needed = votersNeeded(model.facts);
  const reached = possible.length - unreached.length;
  const held = heldBy(model.facts, without(possible, ...unreached));
  const share = shareText(model.facts, held, heldBy(model.facts, replicas));
  if (held >= needed) {
    const next = isLost ? "check the network between the hosts" : `heal them with: bft heal${dirFlag(dir)}`;
    return stalled(`STALLED: links are cut or slow, ${neededText(model.facts)}`, next);
  }
  const only = (state: string) => `STALLED: ${share} ${up > reached ? "vote" : state}, ${neededText(model.facts)}`;
  if (unreached.length > 0) return stalled(only("can be reached"), `nobody reaches ${replicasNamed(unreached)}`);
  const remedy = remedyFor(model, needed - held);
  return stalled(only("up"), remedy ? `${remedy.purpose}: ${remedy.command}` : missing(replicas, replicas));
}

function doubt(model: ClusterModel, { connected, possible, unreached }: QuorumOutlook): Judgement {
  const { replicas, facts } = model;
  const own = replicas.filter(({ whyUnknown }) => whyUnknown !== ONLY_OPERATOR);
  if (own.length < replicas.length)
    return unknown(`UNKNOWN: this folder shows only ${replicasNamed(own)}`, "the operator's folder shows the whole cluster");
  if (replicas.every(({ process }) => process === "elsewhere"))
    return unknown("UNKNOWN: no replica answers here", "they might still serve others");
  // The verdict omits unreached replicas if the others could form a quorum.
  const reached = without(possible, ...unreached);
  const doubtful = (heldBy(facts, reached) >= votersNeeded(facts) ? reached : possible).filter((replica) => !votes(replica));
  let needs = doubtful.length === 0 ? "faulty links" : replicasNamed(doubtful);
  if (doubtful.length > 0 && doubtful.every(isLying)) needs += doubtful.length === 1 ? ", which lies" : ", which lie";
  const waitedMs = waitedFor(model);
  const sure = `${connected.length} of ${replicas.length} are sure to vote${stakeNote(facts, heldBy(facts, connected))}, ${neededText(facts)}`;
  if (waitedMs < PATIENCE_MS) return unknown(`UNKNOWN: depends on ${needs}`, sure);
  const why = doubtful.length === 0 ? `heal the links with: bft heal${dirFlag(facts.dir)}` : `a quorum needs ${needs}`;
  return stalled(`STALLED for ${timeSpan(waitedMs)}`, why);
}

function waitedFor({ waitingSinceMs, nowMs }: ClusterModel): number {
  return waitingSinceMs === null ? 0 : nowMs - waitingSinceMs;
}

function slowestReplay(replicas: readonly Observation[]): string | null {
  const left = ({ replay }: Observation) => (replay === null ? 0 : replay.records - replay.replayed);
  const [last] = replicas.toSorted((a, b) => left(b) - left(a));
  return last?.replay ? replayText(last.id, last.replay) : null;
}

/**
 * Says whether requests must wait although the honest replicas in `connected` are a quorum.
 * A quorum alone proves nothing: while requests wait and nothing is executed, the cluster doesn't count as serving.
 */
function waiting(model: ClusterModel, connected: readonly Reporter[]): Judgement | null {
  const { facts, executedTo, waitingSinceMs } = model;
  const change = isDag(facts.protocol) ? null : changeOfLeader(model, connected);
  const holders = machinesOf(connected).filter(({ queued, lastExecuted }) => queued > 0 && lastExecuted >= executedTo);
  if (waitingSinceMs === null || holders.length === 0) return change;
  const waitedMs = waitedFor(model);
  const open = `${counted(Math.max(...holders.map(({ queued }) => queued)), "request")} not executed yet`;
  // A faulty client might have sent its request to a few backups only.
  const isDue = heldBy(facts, holders) > facts.faults || holders.some(({ isPrimary }) => isPrimary);
  if (isDue && waitedMs >= PATIENCE_MS)
    return stalled(`STALLED for ${timeSpan(waitedMs)}`, `${open}; see: bft explain${dirFlag(facts.dir)}`);
  if (change === null && waitedMs < WAITING_MS) return null;
  return { ...(change ?? waits(`WAITING for ${timeSpan(waitedMs)}`, open)), serves: null };
}

function changeOfLeader(model: ClusterModel, connected: readonly Reporter[]): Judgement | null {
  const { replicas, facts } = model;
  const words = wordsOf(facts.protocol);
  const trusting = trustsLeader(facts.protocol);
  const machines = machinesOf(connected);
  const awaited = awaitedView(connected, facts.quorum);
  if (awaited !== null) {
    const view = `${words.view} ${viewName(awaited)}`;
    const most = Math.max(...machines.map(({ viewChange }) => viewChange?.votes.length ?? 0));
    const asking = trusting ? `votes for a ${words.primary}` : `replicas ask for ${view}`;
    return waits(`CHANGING to ${view}`, `${most} of ${facts.quorum} ${asking}`);
  }
  const primary = currentPrimary(replicas);
  if (primary === null) {
    const view = `${words.view} ${viewName(currentView(replicas) ?? 0)}`;
    return waits(`WAITING for a ${words.primary}`, `${view} has no ${words.primary} yet, so requests wait`);
  }
  const queued = Math.max(...machines.map((machine) => machine.queued));
  const absence = absenceFrom(connected, primary);
  // A primary on another host might serve without answering this program.
  // It is gone only if no honest replica reaches it either.
  const isGone = primary.process === "elsewhere" ? isUnreached(primary, replicas) : !primary.answers;
  if (isGone || absence === "cut off") {
    const headline = `WAITING: ${words.primary} ${primary.id} is ${absence}`;
    if (trusting) return waits(headline, `the others will soon elect another ${words.primary}`);
    return waits(headline, queued > 0 ? "the backups will soon ask for a new view" : "the next request starts a view change");
  }
  return null;
}

function missing(replicas: readonly Observation[], connected: readonly Observation[]): string {
  const whyOf = (replica: Observation) => {
    const absence = absenceFrom(connected, replica);
    return absence && both(absence);
  };
  return listed(absences(replicas, whyOf));
}
