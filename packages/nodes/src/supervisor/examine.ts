import { performance } from "node:perf_hooks";
import type { Answers } from "../answers.ts";
import { digestOf, type Fact } from "../history.ts";
import type { NodesReading, Presence } from "../view.ts";
import { CallError } from "./call-error.ts";
import type { NodeProcess } from "./node-process.ts";
import { Probe } from "./probe.ts";
import type { Supervisor } from "./supervisor.ts";
import { strandedIn } from "./wipe.ts";

/** One block proves little: it might have been decided before, and a wrong result shows only in the next. */
const NEW_BLOCKS = 2;
/** A node that has failed seldom goes on, so it gets less time. */
const FAILED_MS = 3_000;
/** If the supervisor works for more than this share of the time, bytes queue up in its relays. */
const OVERLOADED = 0.95;
const CONFIRMATIONS = 3;

/** Reads what `bft check` needs, and judges nothing. */
export async function examine(cluster: Supervisor, withinMs: number, signal: AbortSignal): Promise<NodesReading> {
  const { history, replicas } = cluster;
  const beganMs = performance.now();
  const { olderRequests } = history;
  const requests = [...history.requests];
  const held = requests.slice(0, history.acknowledged.held);
  await cluster.read();
  const probe = cluster.sample() === null ? null : new Probe(cluster, withinMs);
  const workBefore = performance.eventLoopUtilization();
  const progress = await watchProgress(cluster, probe, withinMs, signal);
  const { utilization } = performance.eventLoopUtilization(workBefore);
  // The first read might have begun before the latest request was acknowledged.
  await cluster.read();
  const wanted = replicas.map(({ height }) => height ?? 0);
  await cluster.readUntil(() => replicas.every(({ reader }, id) => reader.last >= (wanted[id] ?? 0)), withinMs, signal);
  const found = await Promise.all(replicas.map((node) => lookFor(cluster, requests, node, signal)));
  if (cluster.faultsChangedAtMs <= beganMs) settle(cluster, held, found);
  const stranded = await strandedIn(cluster);
  for (const node of replicas) node.readLog("findInRest");
  const { refusal, challenges, unrefused } = history.standing;
  return {
    view: cluster.view,
    failures: history.failures,
    ends: history.ends,
    overdue: history.overdue,
    excess: history.wipes.excess,
    stranded,
    probe: probe?.result ?? null,
    readsLogs: cluster.system.failure !== undefined,
    ...(cluster.system.tolerates === "lies" && { proposals: { ...cluster.appLies.witness.coverage(), refusal } }),
    challenges: { lies: [...challenges], unrefused },
    compared: replicas.map(({ reader }, id) => ({ from: reader.first, to: reader.last, wanted: wanted[id] ?? 0 })),
    requests: requests.map((request, index) => ({
      ...request,
      found: found.map((each, id) => presenceOf(each[index] ?? "unread", history.wasPresent(request, id))),
      formerHolders: history.acknowledged.formerHolders(request),
    })),
    losses: history.losses,
    olderRequests,
    progress,
    wasOverloaded: utilization > OVERLOADED,
    denied: replicas.flatMap(({ node, deniedCall }) => (deniedCall === null ? [] : { replica: node.replica, call: deniedCall })),
    haveFaultsChanged: cluster.faultsChangedAtMs > beganMs,
  };
}

/** Lets the held requests go, unless a running replica leaves a doubt about one. */
function settle(cluster: Supervisor, held: readonly Fact<"acknowledged">[], found: readonly (readonly Presence[])[]): void {
  const last = held.at(-1);
  const witnesses = cluster.connected.filter(cluster.isHonest);
  const isClear = (presence?: Presence) => presence === "present" || presence === "pruned" || presence === "unlisted";
  const hasAll = ({ node }: NodeProcess) => held.every((_, index) => isClear(found[node.id]?.[index]));
  if (last !== undefined && witnesses.length > 0 && witnesses.every(hasAll))
    cluster.record({ kind: "settled", height: last.height, digest: last.digest });
}

/** Joins what a replica has now with what its block had when it was read. */
function presenceOf(now: Presence, wasPresent: boolean | null): Presence {
  if (wasPresent === false) return "absent";
  return now === "pruned" && wasPresent ? "present" : now;
}

async function watchProgress(
  cluster: Supervisor,
  probe: Probe | null,
  withinMs: number,
  signal: AbortSignal,
): Promise<NodesReading["progress"]> {
  const { idles = false } = cluster.system;
  if (idles && probe === null) return null;
  const before = cluster.replicas.map(({ height }) => height);
  const goal = Math.max(...cluster.replicas.filter(cluster.isHonest).map(({ reader }) => reader.peak.height)) + NEW_BLOCKS;
  const working = () => cluster.connected.filter(({ hasHalted }) => !hasHalted);
  const hasArrived = (node: NodeProcess) => !cluster.isHonest(node) || (node.height ?? 0) >= goal;
  const isAnswered = () => idles || probe === null || probe.result.isServed || probe.result.refusal !== null;
  const isDone = () => {
    if (!idles || cluster.top < goal) probe?.offer();
    return working().every(hasArrived) && (isAnswered() || working().length === 0);
  };
  probe?.offer();
  await cluster.readUntil(isDone, withinMs, signal);
  const failed = cluster.connected.filter(({ hasHalted }) => hasHalted);
  await cluster.readUntil(() => failed.every(hasArrived), Math.min(withinMs, FAILED_MS), signal);
  return { before, goal, withinMs };
}

/** Reads the blocks of the requests again. Stops at the first one that the node neither delivers nor has pruned. */
async function lookFor(cluster: Supervisor, requests: readonly Fact<"acknowledged">[], node: NodeProcess, signal: AbortSignal) {
  const found: Presence[] = [];
  const blocks = new OldBlocks(cluster, node);
  for (const request of requests) {
    const { height, digest } = request;
    if (node.height === null || signal.aborted) break;
    const digests = node.height < height ? "behind" : await blocks.digestsOf(request);
    if (digests === "absent") cluster.record({ kind: "vanished", replica: node.node.id, height, digest });
    if (digests === "absent" || digests === "refused") return [...found, digests];
    if (digests === "unread") break;
    if (typeof digests === "string") {
      found.push(digests);
      continue;
    }
    const isPresent = digests.includes(digest);
    cluster.record({ kind: "found", replica: node.node.id, height, digest, isPresent });
    found.push(isPresent ? "present" : "absent");
  }
  return found;
}

/** Reads one node's blocks, and asks only if its latest answer doesn't cover the height. */
class OldBlocks {
  readonly #cluster: Supervisor;
  readonly #node: NodeProcess;
  #first = 0;
  #digests: readonly (readonly string[] | "unlisted")[] = [];
  #prunedBelow = 0;

  constructor(cluster: Supervisor, node: NodeProcess) {
    this.#cluster = cluster;
    this.#node = node;
  }

  async digestsOf(request: Fact<"acknowledged">): Promise<readonly string[] | Presence> {
    const { height } = request;
    if (height < this.#prunedBelow) return "pruned";
    const known = this.#digests[height - this.#first];
    if (known !== undefined) return known;
    const answer = await this.#node.reader.blockAt(height);
    if (answer instanceof CallError) {
      if (this.#isUnexcused(request, answer)) return (await this.#mightPrune(answer)) ? "dropped" : this.#confirmLoss(height);
      return (await this.#isPruned(height, answer)) ? "pruned" : "unread";
    }
    const digestsOf = ({ operations }: Answers["blockAt"]) => operations?.map(digestOf) ?? "unlisted";
    this.#first = height;
    this.#digests = [answer, ...(answer.nextBlocks ?? [])].map(digestsOf);
    return this.digestsOf(request);
  }

  /** Whether the node refuses a block that it had before a restart, and `prunedBelow` doesn't cover that block. */
  #isUnexcused(request: Fact<"acknowledged">, { isRefusal, prunedBelow }: CallError): boolean {
    if (!isRefusal || request.height < (prunedBelow ?? 0)) return false;
    return this.#cluster.history.acknowledged.formerHolders(request).includes(this.#node.node.id);
  }

  /** These signs don't say which blocks were pruned, so they only turn a violation into a doubt. */
  async #mightPrune({ saysPruned }: CallError): Promise<boolean> {
    if (saysPruned) return true;
    await Promise.all(this.#cluster.replicas.map((node) => this.#cluster.readPruning(node)));
    return this.#cluster.history.prunes;
  }

  /** A node that is still starting can refuse all blocks. So it must deliver its latest one between the refusals. */
  async #confirmLoss(height: number): Promise<Presence> {
    const { reader } = this.#node;
    for (let count = 0; count < CONFIRMATIONS; count++) {
      const latest = await reader.blockAt(reader.lastHeight);
      const again = await reader.blockAt(height);
      if (!(again instanceof CallError && again.isRefusal && this.#node.takesRequests)) return "unread";
      if (latest instanceof CallError) return "refused";
    }
    return "absent";
  }

  /** A node prunes its oldest blocks. If it still has the block before, then it has lost this one. */
  async #isPruned(height: number, { isRefusal, prunedBelow }: CallError): Promise<boolean> {
    const { reader } = this.#node;
    this.#prunedBelow = prunedBelow ?? this.#prunedBelow;
    if (height < this.#prunedBelow) return true;
    if (!isRefusal || reader.last <= height) return false;
    return height === 1 || (await reader.blockAt(height - 1)) instanceof CallError;
  }
}
