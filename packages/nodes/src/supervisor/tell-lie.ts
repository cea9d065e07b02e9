import { ClusterError } from "@bft/basics/errors";
import { distinct, range, stakeOf } from "@bft/core";
import { APP_LIES } from "../lies/catalogue.ts";
import type { Liar, LieOrder } from "../lies/liar.ts";
import type { AppLie } from "../lies/lie.ts";
import { type LieResult, resultAtEnd, resultAtObstacle, resultOf } from "../lies/outcome.ts";
import { fateText, toldText } from "../lies/told.ts";
import { whyNoAppLies } from "../limits.ts";
import { loadOwnLie } from "../own-lie.ts";
import type { NodeProcess } from "./node-process.ts";
import { restart } from "./restart.ts";
import type { Supervisor } from "./supervisor.ts";

// These limits only end a wait. The checks decide later whether the chain has stalled.
const WAIT_MS = 120_000;
const JOIN_MS = 30_000;
const QUIET_MS = 15_000;
const SETTLE_MS = 10_000;
const DECISION_MS = 2_000;
/** The block after a lie has its commit and the hash of its results, and a node notices a wrong hash one step later. */
const SETTLE_BLOCKS = 2;
/** A liar that stays at one height while the others make so many blocks has stopped working. */
const STUCK_BLOCKS = 30;
/** A chain with few clients gets so many samples for each block, which is enough to reorder them. */
const NUDGES = 2;

/** `file` is the absolute path of a user's own lie. */
export type LieRequest = Readonly<{ replica: number; lie: string; file: string | null; seed: number | null }>;

/**
 * What one replica's command to lie has achieved. `obstacle` says why the cluster
 * can show no further lie now. `invalidBlocks` counts the false proposals that CometBFT itself has refused.
 */
export type LieOutcome = LieResult &
  Readonly<{ replica: number; lie: string; wasRestarted: boolean; obstacle: string | null; invalidBlocks?: number }>;

/** Makes the replica lie from now on, and waits for the fate of its first lie. */
export async function tellLie(cluster: Supervisor, request: LieRequest, signal: AbortSignal): Promise<LieOutcome> {
  const node = cluster.replica(request.replica);
  const lie = lieOf(request);
  // The user might have installed another `cometbft` since the start.
  const never = whyNoAppLies(cluster.system, cluster.layout);
  if (never !== null) throw new ClusterError("refused", never);
  // A node that is split for the relay can only start from existing data.
  const hasJoined = () => node.process === "running" && node.wipe === null;
  await cluster.readUntil(() => hasJoined() || troubleIn(cluster, node) !== null, JOIN_MS, signal);
  const refusal = whyNotThis(cluster, node) ?? troubleIn(cluster, node) ?? (hasJoined() ? null : "it is still catching up");
  if (refusal !== null) throw new ClusterError("refused", `${node.name} cannot tell this lie: ${refusal}`);

  const { liar, port } = await cluster.appLies.relayFor(node);
  const wasRestarted = !node.isRelayed;
  if (wasRestarted) {
    liar.order = null;
    // From here on, a failure of this replica might be the relay's doing.
    cluster.record({ kind: "falsifies", replica: request.replica });
    await restart(cluster, request.replica, {}, signal, port);
  }
  const order: LieOrder = { lie, seed: request.seed, told: [], count: 0, missed: 0, whyMissed: null };
  cluster.appLies.setOrder(node, order);
  cluster.tell(`${node.name} starts lying: ${lie.name}`, "lying");
  const result = await awaitResult(cluster, node, liar, order, signal);
  const { told, whyNot } = result;
  if (told !== null) cluster.tell(`${toldText(told)}; ${fateText(told)}`, "lying");
  else cluster.tell(`the lie ${lie.name} of ${node.name} had no chance: ${whyNot}`, "warn");
  const invalidBlocks = order.told.filter(({ wasInvalid }) => wasInvalid).length;
  return { replica: request.replica, lie: lie.name, wasRestarted, ...result, ...(invalidBlocks > 0 && { invalidBlocks }) };
}

/** Waits until the last lie has had its effects. A node that was split for the relay then becomes one program again. */
export async function endLie(cluster: Supervisor, node: NodeProcess, signal: AbortSignal): Promise<void> {
  const liar = cluster.appLies.liarOf(node);
  if (!liar?.order) return;
  cluster.appLies.setOrder(node, null);
  cluster.tell(`${node.name} has stopped lying`);
  const hasSettled = () => Math.min(cluster.top, node.height ?? 0) >= liar.lastHeight + SETTLE_BLOCKS;
  await cluster.readUntil(() => hasSettled() || troubleIn(cluster, node) !== null, SETTLE_MS, signal);
  const isSplit = (await node.reader.commands()).length < node.pids.length;
  if (!isSplit) return;
  if (node.process === "running" && node.failure === null) await restart(cluster, node.node.id, {}, signal);
  else cluster.tell(`${node.name} stays split into two programs until its next restart`, "warn");
}

function lieOf({ lie: name, file }: LieRequest): AppLie {
  const lie = file === null ? APP_LIES.find((each) => each.name === name) : loadOwnLie(file, name);
  if (lie === undefined) throw new ClusterError("refused", `the running cluster knows no lie "${name}"; restart it`);
  return lie;
}

function whyNotThis({ quorums, history, replicas }: Supervisor, { node }: NodeProcess): string | null {
  const stake = stakeOf(quorums, [node.id]);
  if (stake === 0) return "it has no voting power";
  if (stake >= quorums.quorum) return "it is a quorum by itself, so no honest validator could refuse anything";
  const areAllLiars = distinct([...history.liars, node.id]).length === replicas.length;
  return areAllLiars ? "one replica must stay honest, because only it can show what the lies have done" : null;
}

/** Why the liar or the chain cannot work now, or null. */
function troubleIn(cluster: Supervisor, liar: NodeProcess): string | null {
  const working = cluster.connected.filter(({ hasHalted }) => !hasHalted);
  const failed = [...cluster.replicas.filter(cluster.isHonest), liar].find(({ failure }) => failure !== null);
  if (failed !== undefined) return `${failed.name} has failed`;
  if (liar.process === "down" || liar.process === "paused") return `${liar.name} is ${liar.process}`;
  if (!working.includes(liar)) return `${liar.name} is cut off`;
  return cluster.isQuorum(working) ? null : "too few replicas work together to make a block";
}

async function awaitResult(cluster: Supervisor, node: NodeProcess, liar: Liar, order: LieOrder, signal: AbortSignal) {
  const { quorums, history } = cluster;
  const blocksPerTurn = stakeOf(quorums, range(quorums.replicas)) / stakeOf(quorums, [node.node.id]);
  const first = { top: cluster.top, height: node.height, refusal: history.standing.refusal };
  let nudgedAt = 0;

  function obstacle(): string | null {
    if (liar.order !== order) return "another command has changed the lie";
    if (history.standing.refusal !== first.refusal) return "an honest replica has refused an honest proposal";
    const isStuck = node.height === first.height && cluster.top > first.top + STUCK_BLOCKS;
    if (isStuck) cluster.record({ kind: "failure", replica: node.node.id, why: "it gets no new blocks" });
    if (isStuck) return `${node.name} gets no new blocks`;
    return troubleIn(cluster, node) ?? ((cluster.view.quietMs ?? 0) > QUIET_MS ? "the chain makes no new block" : null);
  }

  function result(): LieResult | null {
    const { top } = cluster;
    return resultOf(order, { blocks: top - first.top, top, blocksPerTurn, seen: liar.seen });
  }

  /** Without clients, a lie about transactions would have nothing to work with. */
  function nudge(): void {
    if (order.lie.proposal === undefined || liar.memory.traffic > NUDGES || nudgedAt === cluster.top) return;
    nudgedAt = cluster.top;
    cluster.nudge(range(NUDGES).map(() => node));
  }

  const isOver = () => {
    nudge();
    return result() !== null || obstacle() !== null;
  };
  await cluster.readUntil(isOver, WAIT_MS, signal);
  // Applications that fail at the same block don't end at quite the same moment.
  await cluster.read();
  const why = obstacle();
  if (why === null)
    return { ...(result() ?? resultAtEnd(order, `it has had no turn within ${WAIT_MS / 1000} s`)), obstacle: why };
  // Only the liar's own connection shows the decision, and the others can fail before it gets there.
  const awaitsDecision = () => node.process === "running" && order.told.at(-1)?.block === "undecided";
  await cluster.readUntil(() => !awaitsDecision(), DECISION_MS, signal);
  const settled = result();
  return { ...(settled?.told ? settled : resultAtObstacle(order, why)), obstacle: why };
}
