import { listed, viewName, without } from "@bft/core";
import { titleOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { dirFlag } from "@bft/replica";
import { counted, replicasNamed, timeSpan } from "../../terminal/text.js";
import { absences, both, remedyFor, replayText } from "./absence.js";
import { isUnreached, ONLY_OPERATOR } from "./links.js";
import {
  absenceFrom,
  absenceOf,
  type ClusterModel,
  currentPrimary,
  currentView,
  isLying,
  type Observation,
  type Reporter,
  votes,
} from "./model.js";
import { PATIENCE_MS, type QuorumOutlook, quorumOutlook } from "./quorum.js";
import { divergence } from "./slots.js";
import { awaitedView } from "./view-change.js";

export type Verdict = ReturnType<typeof verdictOf>;

interface Judgement {
  readonly kind:
    | "agrees" // all replicas are up and honest
    | "serves" // some are missing, but an honest quorum is up
    | "waits" // requests must wait, for example during a view change
    | "unknown" // a quorum needs something that might not work, such as a liar's vote
    | "stalled" // no quorum can decide, or requests have waited for `PATIENCE_MS`
    | "beyond" // there are more liars than the protocol tolerates
    | "diverged"; // honest replicas executed different batches
  /** Whether a request sent now gets an answer that can be trusted. Null if that cannot be known. */
  readonly serves: boolean | null;
  /** The dashboard shows `headline` and `why` in one row, so keep them short. */
  readonly headline: string;
  readonly why: string | null;
}

const WAITING_MS = 3000;

export function verdictOf(model: ClusterModel) {
  const up = model.replicas.filter(({ answers }) => answers).length;
  return { up, of: model.replicas.length, quorum: model.facts.quorum, ...judged(model, up) };
}

export function toneOf({ serves }: Pick<Verdict, "serves">): "good" | "warn" | "bad" {
  if (serves === null) return "warn";
  return serves ? "good" : "bad";
}

function judged(model: ClusterModel, up: number): Judgement {
  const { replicas, facts } = model;
  const untrusted = distrust(model);
  if (untrusted !== null) return untrusted;
  const of = `of ${replicas.length}`;
  const outlook = quorumOutlook(model);
  const { certainty, connected } = outlook;
  const starting = { kind: "waits", serves: false, headline: `STARTING: ${up} ${of} up` } as const;
  if (certainty !== "certain" && replicas.some(({ answers, status }) => answers && status?.asks)) {
    const others = trustsLeader(facts.protocol) ? "all others" : "the others";
    return { ...starting, why: `replicas without records first ask ${others} whether they are new` };
  }
  if (certainty === "impossible") return stalled(model, outlook, up);
  if (certainty === "unknown") {
    const coming = replicas.filter((replica) => absenceOf(replica) === "starting");
    return connected.length + coming.length >= facts.quorum
      ? { ...starting, why: slowestReplay(replicas) }
      : doubt(model, outlook);
  }
  const delay = waiting(model, connected);
  if (delay !== null) return delay;
  if (connected.length === replicas.length)
    return { kind: "agrees", serves: true, headline: `AGREES · ${up}/${replicas.length} up`, why: null };
  return { kind: "serves", serves: true, headline: `SERVES with ${connected.length} ${of}`, why: missing(replicas, connected) };
}

function distrust({ replicas, facts: { protocol, faults, dir } }: ClusterModel): Judgement | null {
  const diverged = divergence(replicas);
  if (diverged !== null) {
    const why = `replicas ${diverged.replicas.join(" and ")} executed different batches; see: bft check${dirFlag(dir)}`;
    return { kind: "diverged", serves: false, headline: `DIVERGED at ${diverged.seq}`, why };
  }
  const liars = replicas.filter(isLying);
  // A replica that was told to lie might not have lied yet.
  const hasLied = liars.some(({ status }) => status.liesTold > 0);
  const [lies, lie] = hasLied ? ["lies", "lie"] : ["is set to lie", "are set to lie"];
  const lying = `${liars.length} of ${replicas.length} ${liars.length === 1 ? lies : lie}`;
  const beyond = (limit: string, why: string): Judgement => ({
    kind: "beyond",
    serves: false,
    headline: `${limit}: ${lying}`,
    why,
  });
  if (liars.length > 0 && trustsLeader(protocol))
    return beyond("BEYOND THE MODEL", `${titleOf(protocol)} tolerates crashes, but not lies`);
  return liars.length > faults ? beyond("BEYOND f", `f = ${faults} tolerates only ${counted(faults, "liar")}`) : null;
}

function stalled({ replicas, facts }: ClusterModel, { possible, unreached, isLost }: QuorumOutlook, up: number): Judgement {
  const { quorum, dir } = facts;
  const because = (what: string, why: string): Judgement => {
    return { kind: "stalled", serves: false, headline: `STALLED: ${what}, quorum ${quorum}`, why };
  };
  const reached = possible.length - unreached.length;
  if (reached >= quorum) {
    const next = isLost ? "check the network between the machines" : `repair them with: bft heal${dirFlag(dir)}`;
    return because("links are cut or slow", next);
  }
  const have = (state: string) => `${reached} of ${replicas.length} ${up > reached ? "vote" : state}`;
  if (unreached.length > 0) return because(have("can be reached"), `nobody reaches ${replicasNamed(unreached)}`);
  const remedy = remedyFor(replicas, quorum, quorum - reached);
  return because(have("up"), remedy ? `${remedy.purpose}: ${remedy.command}${dirFlag(dir)}` : missing(replicas, replicas));
}

function doubt(model: ClusterModel, { connected, possible, unreached }: QuorumOutlook): Judgement {
  const { replicas, facts } = model;
  const unknown = (what: string, why: string): Judgement => ({
    kind: "unknown",
    serves: null,
    headline: `UNKNOWN: ${what}`,
    why,
  });
  const own = replicas.filter(({ whyUnknown }) => whyUnknown !== ONLY_OPERATOR);
  if (own.length < replicas.length)
    return unknown(`this folder shows only ${replicasNamed(own)}`, "the operator's folder shows the whole cluster");
  if (replicas.every(({ process }) => process === "elsewhere"))
    return unknown("no replica answers here", "they might still serve others");
  // The verdict names the replicas whose votes are in doubt. It leaves out unreached replicas if the others could form a quorum.
  const reached = without(possible, ...unreached);
  const doubtful = (reached.length >= facts.quorum ? reached : possible).filter((replica) => !votes(replica));
  let needs = doubtful.length === 0 ? "faulty links" : replicasNamed(doubtful);
  if (doubtful.length > 0 && doubtful.every(isLying)) needs += doubtful.length === 1 ? ", which lies" : ", which lie";
  const waitedMs = waitedFor(model);
  if (waitedMs < PATIENCE_MS)
    return unknown(`depends on ${needs}`, `${connected.length} of ${replicas.length} are sure to vote, quorum ${facts.quorum}`);
  const why = doubtful.length === 0 ? `repair the links with: bft heal${dirFlag(facts.dir)}` : `a quorum needs ${needs}`;
  return { kind: "stalled", serves: false, headline: `STALLED for ${timeSpan(waitedMs)}`, why };
}

function waitedFor({ waitingSinceMs, nowMs }: ClusterModel): number {
  return waitingSinceMs === null ? 0 : nowMs - waitingSinceMs;
}

function slowestReplay(replicas: readonly Observation[]): string | null {
  const left = ({ replay }: Observation) => (replay === null ? 0 : replay.records - replay.replayed);
  const [last] = replicas.toSorted((a, b) => left(b) - left(a));
  return last?.replay ? replayText(last.id, last.replay) : null;
}

/** Explains why requests must wait although the honest replicas in `connected` are a quorum, or returns null. */
function waiting(model: ClusterModel, connected: readonly Reporter[]): Judgement | null {
  const { replicas, facts } = model;
  const words = wordsOf(facts.protocol);
  const trusting = trustsLeader(facts.protocol);
  const machines = connected.map(({ status }) => status.machine);
  const waits = (headline: string, why: string): Judgement => ({ kind: "waits", serves: true, headline, why });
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
  // A primary on another machine might serve without answering this program. It is gone only if no honest replica reaches it either.
  const isGone = primary.process === "elsewhere" ? isUnreached(primary, replicas) : !primary.answers;
  if (isGone || absence === "cut off") {
    const headline = `WAITING: ${words.primary} ${primary.id} is ${absence}`;
    if (trusting) return waits(headline, `the others will soon elect another ${words.primary}`);
    return waits(headline, queued > 0 ? "the backups will soon ask for a new view" : "the next request starts a view change");
  }
  const waitedMs = waitedFor(model);
  if (waitedMs < WAITING_MS) return null;
  return { ...waits(`WAITING for ${timeSpan(waitedMs)}`, `${counted(queued, "request")} not executed yet`), serves: null };
}

function missing(replicas: readonly Observation[], connected: readonly Observation[]): string {
  const whyOf = (replica: Observation) => {
    const absence = absenceFrom(connected, replica);
    return absence && both(absence);
  };
  return listed(absences(replicas, whyOf));
}
