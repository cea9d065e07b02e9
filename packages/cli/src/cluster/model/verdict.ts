import { listed, viewName } from "@bft/core";
import { titleOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { dirFlag, type ReplayProgress } from "@bft/replica";
import { counted, exact, idsOf, replicasNamed, timeSpan } from "../../terminal/text.js";
import { isUnreached, ONLY_OPERATOR } from "./links.js";
import {
  asks,
  type ClusterModel,
  currentPrimary,
  currentView,
  hasNotReported,
  isHonest,
  isLying,
  lastExecutedBy,
  type Observation,
  type Reporter,
  votes,
} from "./model.js";
import { PATIENCE_MS, type QuorumOutlook, quorumOutlook } from "./quorum.js";
import { divergence } from "./slots.js";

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
  readonly headline: string;
  readonly why: string | null;
}

const WAITING_MS = 3000;

export function verdictOf(model: ClusterModel) {
  const up = model.replicas.filter(({ answers }) => answers).length;
  return { up, of: model.replicas.length, quorum: model.facts.quorum, ...judged(model, up) };
}

export function toneOf({ serves }: Pick<Verdict, "serves">): "good" | "warn" | "bad" {
  return serves === null ? "warn" : serves ? "good" : "bad";
}

function judged(model: ClusterModel, up: number): Judgement {
  const { replicas, facts } = model;
  const { protocol, faults, quorum } = facts;
  const of = `of ${replicas.length}`;
  const diverged = divergence(replicas);
  if (diverged !== null) {
    const why = `replicas ${diverged.replicas.join(" and ")} executed different batches; see: bft check${dirFlag(facts.dir)}`;
    return { kind: "diverged", serves: false, headline: `DIVERGED at ${diverged.seq}`, why };
  }
  const liars = replicas.filter(isLying);
  // A replica that was told to lie might not have lied yet.
  const hasLied = liars.some(({ status }) => status.liesTold > 0);
  const [lies, lie] = hasLied ? ["lies", "lie"] : ["is set to lie", "are set to lie"];
  const lying = `${liars.length} ${of} ${liars.length === 1 ? lies : lie}`;
  if (liars.length > 0 && trustsLeader(protocol)) {
    const why = `${titleOf(protocol)} tolerates crashes, but not lies`;
    return { kind: "beyond", serves: false, headline: `BEYOND THE MODEL: ${lying}`, why };
  }
  if (liars.length > faults) {
    const why = `f = ${faults} tolerates only ${counted(faults, "liar")}`;
    return { kind: "beyond", serves: false, headline: `BEYOND f: ${lying}`, why };
  }
  const outlook = quorumOutlook(model);
  const { certainty, connected, possible, unreached } = outlook;
  const starting = (why: string | null): Judgement => ({
    kind: "waits",
    serves: false,
    headline: `STARTING: ${up} ${of} up`,
    why,
  });
  if (certainty !== "certain" && replicas.some(asks))
    return starting(`replicas without records first ask ${trustsLeader(protocol) ? "all" : "the"} others whether they are new`);
  if (certainty === "impossible") {
    const reached = possible.length - unreached.length;
    const state = up > reached ? "vote" : unreached.length > 0 ? "can be reached" : "up";
    const have = reached < quorum ? `${reached} ${of} ${state}` : "links are cut or slow";
    return { kind: "stalled", serves: false, headline: `STALLED: ${have}, quorum ${quorum}`, why: whyStalled(model, outlook) };
  }
  if (certainty === "unknown") {
    const willHaveQuorum = connected.length + replicas.filter(isStarting).length >= quorum;
    return willHaveQuorum ? starting(slowestReplay(replicas)) : doubt(model, outlook);
  }
  const delay = waiting(model, connected);
  if (delay !== null) return delay;
  if (connected.length === replicas.length)
    return { kind: "agrees", serves: true, headline: `AGREES · ${up}/${replicas.length} up`, why: null };
  return { kind: "serves", serves: true, headline: `SERVES with ${connected.length} ${of}`, why: missing(replicas, connected) };
}

function whyStalled(model: ClusterModel, { possible, unreached, isLost }: QuorumOutlook): string {
  const canVote = possible.length - unreached.length >= model.facts.quorum;
  if (!canVote && unreached.length > 0) return `nobody reaches ${replicasNamed(unreached)}`;
  return canVote && isLost ? "check the network between the machines" : remedyFor(model, possible);
}

function doubt(model: ClusterModel, { connected, possible: all, unreached }: QuorumOutlook): Judgement {
  const { replicas, facts } = model;
  const unknown = (what: string, why: string): Judgement => ({
    kind: "unknown",
    serves: null,
    headline: `UNKNOWN: ${what}`,
    why,
  });
  // Count unreachable replicas only if the reachable ones are fewer than a quorum.
  const others = all.filter((replica) => !unreached.includes(replica));
  const possible = others.length >= facts.quorum ? others : all;
  const own = replicas.filter(({ whyUnknown }) => whyUnknown !== ONLY_OPERATOR);
  if (own.length < replicas.length)
    return unknown(`this folder shows only ${replicasNamed(own)}`, "the operator's folder shows the whole cluster");
  if (replicas.every(({ process }) => process === "elsewhere"))
    return unknown("no replica answers here", "they might still serve others");
  const doubtful = possible.filter((replica) => !votes(replica));
  const lies = !doubtful.every(isLying) ? "" : doubtful.length === 1 ? ", which lies" : ", which lie";
  const on = doubtful.length === 0 ? "faulty links" : `${replicasNamed(doubtful)}${lies}`;
  const waitedMs = waitedFor(model);
  if (waitedMs >= PATIENCE_MS) {
    const why = doubtful.length === 0 ? `repair the links with: bft heal${dirFlag(facts.dir)}` : `a quorum needs ${on}`;
    return { kind: "stalled", serves: false, headline: `STALLED for ${timeSpan(waitedMs)}`, why };
  }
  const sure = `${connected.length} of ${replicas.length} are sure to vote, quorum ${facts.quorum}`;
  return unknown(`depends on ${on}`, sure);
}

function waitedFor({ waitingSinceMs, nowMs }: ClusterModel): number {
  return waitingSinceMs === null ? 0 : nowMs - waitingSinceMs;
}

function remedyFor({ replicas, facts }: ClusterModel, possible: readonly Observation[]): string {
  const at = dirFlag(facts.dir);
  if (possible.length >= facts.quorum) return `repair them with: bft heal${at}`;
  const down = replicas.filter(({ process }) => process === "down");
  if (down.length === replicas.length) return `start the cluster with: bft up${at}`;
  const sound = down.filter(({ whyDown }) => whyDown === null).slice(0, facts.quorum - possible.length);
  if (sound.length > 0) return `bring ${sound.length === 1 ? "one" : sound.length} back with: bft restart ${idsOf(sound)}${at}`;
  const paused = replicas.find(({ process }) => process === "paused");
  if (paused) return `resume one with: bft resume ${paused.id}${at}`;
  // A replica that has lost its disk can rejoin only while a quorum still has its disks.
  const lost = replicas.filter(({ status }) => status?.machine.abstaining);
  const [first] = replicas.filter(isHonest).toSorted((a, b) => lastExecutedBy(b) - lastExecutedBy(a));
  if (replicas.length - lost.length < facts.quorum && first !== undefined)
    return `disks are lost; save the data: bft backup rescued --from ${first.id}${at}`;
  const [broken] = down;
  if (broken) return `to see why replica ${broken.id} is down: bft restart ${broken.id}${at}`;
  return missing(replicas, replicas);
}

function slowestReplay(replicas: readonly Observation[]): string | null {
  const left = ({ replay }: Observation) => (replay === null ? 0 : replay.records - replay.replayed);
  const [last] = replicas.toSorted((a, b) => left(b) - left(a));
  return last === undefined || last.replay === null ? null : replayText(last.id, last.replay);
}

export function replayText(id: number, { replayed, records }: ReplayProgress): string {
  return `replica ${id} is replaying its log: ${exact(replayed)} of ${exact(records)} records`;
}

/** Explains why requests must wait although an honest quorum is up. */
function waiting(model: ClusterModel, core: readonly Reporter[]): Judgement | null {
  const { replicas, facts } = model;
  const words = wordsOf(facts.protocol);
  const changes = core.flatMap(({ status }) => status.machine.viewChange ?? []);
  const queued = Math.max(...core.map(({ status }) => status.machine.queued));
  if (core.length - changes.length < facts.quorum) {
    const wanted = Math.max(...changes.map(({ view }) => view));
    const asking = `${Math.max(...changes.map((change) => change.votes.length))} of ${facts.quorum}`;
    const why = trustsLeader(facts.protocol)
      ? `${asking} votes for a ${words.primary}`
      : `${asking} replicas ask for ${words.view} ${viewName(wanted)}`;
    return { kind: "waits", serves: true, headline: `CHANGING to ${words.view} ${viewName(wanted)}`, why };
  }
  const primary = currentPrimary(replicas);
  if (primary === null) {
    const why = `${words.view} ${viewName(currentView(replicas) ?? 0)} has no ${words.primary} yet, so requests wait`;
    return { kind: "waits", serves: true, headline: `WAITING for a ${words.primary}`, why };
  }
  const isCutOff = votes(primary) && !core.includes(primary);
  // A primary on another machine can serve the others without answering this program.
  const isGone = primary.process === "elsewhere" ? isUnreached(primary, replicas) : !primary.answers;
  if (isGone || isCutOff) {
    const states: Partial<Record<Observation["process"], string>> = { running: "busy", elsewhere: "out of reach" };
    const how = isCutOff ? "cut off" : (states[primary.process] ?? primary.process);
    const next = queued > 0 ? "the backups will soon ask for a new view" : "the next request starts a view change";
    const why = trustsLeader(facts.protocol) ? `the others will soon elect another ${words.primary}` : next;
    return { kind: "waits", serves: true, headline: `WAITING: ${words.primary} ${primary.id} is ${how}`, why };
  }
  const waitedMs = waitedFor(model);
  if (waitedMs < WAITING_MS) return null;
  const why = `${counted(queued, "request")} not executed yet`;
  return { kind: "waits", serves: null, headline: `WAITING for ${timeSpan(waitedMs)}`, why };
}

function isStarting(replica: Observation): boolean {
  return replica.process === "starting" || hasNotReported(replica) || asks(replica);
}

function missing(replicas: readonly Observation[], core: readonly Observation[]): string {
  const reasons: Readonly<Record<string, (replica: Observation) => boolean>> = {
    down: ({ process }) => process === "down",
    paused: ({ process }) => process === "paused",
    "out of reach": ({ process }) => process === "elsewhere",
    starting: isStarting,
    busy: ({ busy }) => busy,
    lying: isLying,
    abstaining: (replica) => isHonest(replica) && replica.status.machine.abstaining !== null,
    "cut off": (replica) => votes(replica) && !core.includes(replica),
  };
  const groups = Object.entries(reasons).filter(([, applies]) => replicas.some(applies));
  return listed(groups.map(([reason, applies]) => `${replicasNamed(replicas.filter(applies))} ${reason}`));
}
