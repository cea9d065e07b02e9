import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { counted, idsOf, replicasThat } from "@bft/basics/format";
import { ascending, distinct, listed, range, type Staked, stakeOf, stakesField, truthy, without } from "@bft/core";
import { mainGroup, missingStake, type NodesView, type NodeView } from "@bft/nodes";
import type { CauseOfNodes } from "./cause.ts";
import { datedHere } from "./clock.ts";
import { withNote } from "./feed.ts";
import { isIsolated } from "./links.ts";
import type { ClusterFacts, ClusterModel, Feed, FeedFact } from "./model.ts";

// The model of a cluster of nodes. It has only what their supervisor has read from them.

/** A system that makes blocks all the time counts as stuck after this long without one. */
const QUIET_MS = 8_000;
/** Nodes are not read at the same moment, so a smaller difference means nothing. */
const BEHIND_BLOCKS = 5;

/** The view of a cluster whose supervisor doesn't run. */
export function stoppedView(replicas: number, whyDown: string | null = null): NodesView {
  const down = { isTwin: false, process: "down", pid: null, height: null, position: null, failure: null, problem: null } as const;
  const nodes = range(replicas).map((replica) => ({
    ...down,
    replica,
    hasHalted: false,
    whyDown,
    isReady: false,
    log: "",
  }));
  return {
    isRunning: false,
    hasPositions: false,
    nodes,
    links: [],
    isArranging: false,
    liars: [],
    blocks: [],
    fork: null,
    evidence: [],
    quietMs: null,
    events: [],
  };
}

/** What is left of the latest view when the supervisor doesn't answer. */
export function unansweredView(latest: NodesView, why: string): NodesView {
  const silent = { process: "running", height: null, position: null } as const;
  const nodes = latest.nodes.map((node) => (latest.isRunning && node.height === null ? node : { ...node, ...silent }));
  return { ...latest, nodes, unreached: { kind: "silent", error: why } };
}

export function withNodes(model: ClusterModel, view: NodesView, atMs: number): ClusterModel {
  const told = model.nodes?.events.at(-1)?.number ?? 0;
  const news = view.events.filter(({ number }) => number > told);
  const feed = news.reduce(withNodeEvent, model.feed);
  const replicas = model.replicas.map((replica) => {
    const { process = "down", pid = null, height = null } = view.nodes[replica.id] ?? {};
    return { ...replica, process, pid, answers: height !== null, busy: height === null, heardAtMs: atMs };
  });
  const executedTo = Math.max(0, ...replicasOf(view).map(({ height }) => height ?? 0));
  return { ...model, facts: factsNow(model.facts, view), nodes: view, feed, replicas, nowMs: atMs, executedTo };
}

type NodeEvent = NodesView["events"][number];

function withNodeEvent(feed: Feed, event: NodeEvent): Feed {
  const when = datedHere(event);
  return withNote(feed, when, event.text, event.tone, factOf(event, when.atMs));
}

function factOf({ change }: NodeEvent, atMs: number): FeedFact {
  if (change === undefined) return { kind: "news" };
  const { kind, replica } = change;
  return kind === "down"
    ? { kind, replica, wasPrimary: false, isFirstSight: false, why: null }
    : { kind, replica, afterMs: atMs };
}

/** An application can change the validators and their stakes. */
function factsNow(facts: ClusterFacts, { quorums }: NodesView): ClusterFacts {
  if (quorums === undefined) return facts;
  const { stakes: _, ...others } = facts;
  return { ...others, ...stakesField(quorums), faults: quorums.faults, quorum: quorums.quorum };
}

export function replicasOf({ nodes }: NodesView): readonly NodeView[] {
  return nodes.filter(({ isTwin }) => !isTwin);
}

/** The replicas whose twins are running. */
export function twinnedIn({ nodes }: NodesView): number[] {
  return idsOf(nodes.filter(({ isTwin }) => isTwin));
}

/** The replicas that lie to their application now. */
export function falsifyingIn({ appLies }: NodesView): number[] {
  return idsOf(appLies?.lying ?? []);
}

export function lyingIn(view: NodesView): readonly number[] {
  return ascending(distinct([...twinnedIn(view), ...falsifyingIn(view)]));
}

/** Whether all links of a node, or of one of bft's own replicas, are cut. */
export function isCutOff(id: number, { nodes, replicas }: ClusterModel): boolean {
  if (nodes === undefined) return isIsolated(id, replicas);
  return replicas.length > 1 && nodes.links.filter(({ from, cut }) => from === id && cut).length === replicas.length - 1;
}

/** The leader that the replica with the greatest height and round names. */
export function leaderIn(view: NodesView): number | null {
  const positions = replicasOf(view).flatMap(({ position }) => (position?.leader == null ? [] : position));
  return positions.sort((a, b) => b.height - a.height || b.round - a.round)[0]?.leader ?? null;
}

/** The ways in which a replica counts against f: the words for one and for several, and the command that ends it. */
const FAULTS = {
  failed: ["has failed", "have failed", (ids: string) => `restart ${ids}`],
  down: ["is down", "are down", (ids: string) => `restart ${ids}`],
  paused: ["is paused", "are paused", (ids: string) => `resume ${ids}`],
  "cut off": ["is cut off", "are cut off", () => "heal"],
  wiped: ["has yet to recover from a wipe", "have yet to recover from a wipe", () => null],
  twin: ["has a twin", "have twins", (ids: string) => `byzantine ${ids} --off`],
  lying: ["lies to the application", "lie to the application", (ids: string) => `byzantine ${ids} --off`],
} as const;

type Fault = keyof typeof FAULTS;

function lieFaults(view: NodesView): Map<number, Fault> {
  return new Map(lyingIn(view).map((id) => [id, twinnedIn(view).includes(id) ? "twin" : "lying"]));
}

export function nodeFaults(view: NodesView, facts: Staked): ReadonlyMap<number, Fault> {
  const together = mainGroup(view, facts);
  const faults = lieFaults(view);
  for (const { replica, process, hasHalted } of replicasOf(view)) {
    if (hasHalted) faults.set(replica, "failed");
    else if (process === "down" || process === "paused") faults.set(replica, process);
    else if (!together.includes(replica)) faults.set(replica, "cut off");
    else if (view.wiped?.includes(replica)) faults.set(replica, "wiped");
  }
  return faults;
}

function byKind(faults: ReadonlyMap<number, Fault>) {
  return Object.entries(FAULTS).flatMap(([kind, [one, many, remedy]]) => {
    const ids = [...faults.keys()].filter((id) => faults.get(id) === kind);
    return ids.length === 0 ? [] : { text: replicasThat(ids, one, many), remedy: remedy(ids.join()) };
  });
}

/** Names these faults, and the voters that are none of our replicas. Empty if there are neither. */
export function missingText(view: NodesView, facts: Staked, faults: ReadonlyMap<number, Fault>): string {
  const others = missingStake(facts, replicasOf(view).length, []);
  const texts = truthy([
    ...byKind(faults).map(({ text }) => text),
    others > 0 && `voters with stake ${others} have no node here`,
  ]);
  return texts.length === 0 ? "" : listed(texts);
}

export function causeOfNodes(view: NodesView, facts: ClusterFacts): CauseOfNodes {
  if (view.fork !== null) return { kind: "nodes-fork" };
  if (view.unreached?.kind === "replaced") return { kind: "nodes-replaced" };
  if (view.unreached) return { kind: "supervisor-silent", error: view.unreached.error };
  if (!view.isRunning) return { kind: "nodes-stopped" };
  const replicas = replicasOf(view);
  const faults = nodeFaults(view, facts);
  const able = replicas.filter(({ replica }) => [undefined, "twin", "lying"].includes(faults.get(replica)));
  const answering = able.filter(({ process, height }) => process === "running" && height !== null);
  const ready = answering.filter(({ isReady }) => isReady);
  const voters = idsOf(ready);
  const failed = idsOf(ready.filter(({ failure }) => failure !== null));
  const turnout = { voters, silent: idsOf(without(able, ...answering)), unready: idsOf(without(answering, ...ready)), failed };
  if (stakeOf(facts, idsOf(able)) < facts.quorum) return { kind: "nodes-no-quorum", ...turnout };
  if (stakeOf(facts, twinnedIn(view)) > facts.faults) return { kind: "nodes-can-fork", ...turnout };
  if (stakeOf(facts, voters) < facts.quorum) return { kind: "nodes-wait", ...turnout };
  if (view.isArranging) return { kind: "nodes-sign-twice" };
  if (view.quietMs !== null && view.quietMs > QUIET_MS)
    return { kind: "nodes-quiet", quietMs: Math.floor(view.quietMs / 1000) * 1000, ...turnout };
  const lacksVoters = voters.length < replicas.length || missingStake(facts, replicas.length, []) > 0;
  if (lacksVoters || faults.size > 0 || failed.length > 0) return { kind: "nodes-serve", ...turnout };
  const top = Math.max(...ready.map(({ height }) => height ?? 0));
  const behind = ready.filter(({ height }) => (height ?? 0) < top - BEHIND_BLOCKS);
  if (behind.length > 0) return { kind: "nodes-behind", voters, replicas: idsOf(behind) };
  const unread = replicas.filter(({ problem }) => problem !== null);
  return unread.length > 0 ? { kind: "nodes-unreadable", voters, replicas: idsOf(unread) } : { kind: "nodes-agree" };
}

/** What a user must know after changing the faults, one sentence for each line. */
export function nodeWarnings(view: NodesView, facts: ClusterFacts): readonly string[] {
  if (!view.isRunning) return [];
  const at = dirFlag(facts.dir);
  // A fork makes nodes fail, but its cause is the twins.
  const faults = view.fork === null ? nodeFaults(view, facts) : lieFaults(view);
  const size = missingStake(facts, facts.addresses.length, faults.keys());
  const count = facts.stakes ? `faulty stake ${size}` : counted(size, "fault");
  const excess = size > facts.faults && `${count}, but f = ${facts.faults}: ${missingText(view, facts, faults)}`;
  if (view.fork !== null) {
    const [a, b] = view.fork.sides;
    const what = a.replica === b.replica ? `replica ${a.replica} has replaced a block` : "correct replicas disagree for good";
    return truthy([excess, `${what}; see: ${bft`check`}${at}`]);
  }
  const failed = replicasOf(view).find(({ failure }) => failure !== null);
  if (failed !== undefined) {
    // The check ignores liars.
    const see = view.liars.includes(failed.replica) ? `see ${failed.log}` : `see: ${bft`check`}${at}`;
    return truthy([excess, `replica ${failed.replica} has failed: ${failed.failure}; ${see}`]);
  }
  if (!excess) return [];
  const canFork = stakeOf(facts, twinnedIn(view)) > facts.faults;
  const remedies = byKind(faults).flatMap(({ remedy }) => (remedy === null ? [] : `bft ${remedy}${at}`));
  const lost = canFork ? "safety can break: correct replicas might disagree" : "requests might get no answer";
  return truthy([excess, lost, remedies.length > 0 && `to get back: ${remedies.join(", then ")}`]);
}
