import { randomBytes } from "node:crypto";
import { appendFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { readJson } from "@bft/basics/decode";
import { ClusterError } from "@bft/basics/errors";
import { textIfThere } from "@bft/basics/files";
import { until } from "@bft/basics/until";
import { type QuorumSystem, range, stakeIn } from "@bft/core";
import { wallNow } from "@bft/net";
import { ClusterPaths, traceNow } from "@bft/replica";
import { type NodeCluster, quorumsOfNodes } from "../config.ts";
import { evidenceText, type Fact, factSchema, forkText, History, refusalText } from "../history.ts";
import type { Cluster, NodeSystem } from "../interface.ts";
import { layoutOf } from "../layout.ts";
import { Phrases } from "../phrases.ts";
import { mainGroup, type NodeEvent, type NodesView } from "../view.ts";
import { quorumsOfVoters } from "../voters.ts";
import type { Moment } from "../wipes.ts";
import { AppLies } from "./app-lies.ts";
import { NodeProcess, type Owner } from "./node-process.ts";
import { Relays } from "./relays.ts";
import { setUpOnce } from "./set-up-once.ts";

const READ_EVERY_MS = 500;
/** A look at all nodes waits only this long for a slow one. */
const LOOK_MS = 1_000;
const START_MS = 60_000;
const EVENTS_MAX = 100;
const SHOWN_HEIGHTS = 40;
const SHOWN_AFTER_FORK = 4;

/** Runs the nodes of one cluster and their relays, and keeps reading them. */
export class Supervisor implements Owner {
  readonly dir: string;
  readonly system: NodeSystem;
  readonly layout: Cluster;
  /** Those of the voters that an honest replica has last named. */
  quorums: QuorumSystem;
  /** By id: the replicas, and then their twins. */
  readonly nodes: readonly NodeProcess[];
  readonly replicas: readonly NodeProcess[];
  readonly relays: Relays;
  readonly history: History;
  readonly appLies: AppLies;
  readonly phrases = new Phrases();
  isArranging = false;
  /** When a command last worked on the faults. */
  faultsChangedAtMs = 0;
  readonly #journal: string;
  readonly #firstQuorums: QuorumSystem;
  /** The height of the replica from which `quorums` come. */
  #votersHeight = 0;
  readonly #earlyTroubles = new Map<NodeProcess, Fact<"failure" | "ended">>();
  /** The replicas whose evidence has had an event since they last got a twin. */
  readonly #accused = new Set<number>();
  #events: readonly NodeEvent[] = [];
  #newestRead = 0;
  #phase: "starting" | "running" | "stopping" = "starting";

  constructor(cluster: NodeCluster, system: NodeSystem) {
    this.dir = cluster.dir;
    this.system = system;
    this.layout = layoutOf(cluster, system);
    this.#firstQuorums = quorumsOfNodes(cluster.config);
    this.quorums = this.#firstQuorums;
    this.history = new History(this.layout.replicas.length);
    this.nodes = [...this.layout.replicas, ...this.layout.twins].map((node) => new NodeProcess(node, this));
    this.replicas = this.nodes.filter(({ isTwin }) => !isTwin);
    this.relays = new Relays(this.nodes, this.layout);
    this.appLies = new AppLies(this);
    this.#journal = new ClusterPaths(this.dir).journal;
    for (const line of textIfThere(this.#journal)?.split("\n") ?? []) {
      const fact = readJson(factSchema, line);
      if (fact !== null) this.history.add(fact);
    }
  }

  /** Throws unless a quorum takes part. */
  async start(): Promise<void> {
    const { replicas, system } = this;
    await this.relays.open(system.wiring, this.layout);
    setInterval(() => void this.read(), READ_EVERY_MS);
    await Promise.all(replicas.map((node) => node.start()));
    await setUpOnce(this, replicas, START_MS);
    const isIn = ({ process, height }: NodeProcess) => process === "running" && (system.idles || (height ?? 0) > 0);
    const alive = () => replicas.filter(({ process, failure }) => process !== "down" && failure === null);
    await until(() => !this.isQuorum(alive()) || alive().every(isIn), START_MS);
    const missing = replicas.find((node) => !alive().includes(node)) ?? replicas.find((node) => !isIn(node));
    if (missing !== undefined && !this.isQuorum(replicas.filter(isIn))) {
      const { failure, whyDown, problem, log } = missing.view;
      const late = `it takes no part after ${START_MS / 1000} s${problem === null ? "" : `, and ${problem}`}`;
      throw new Error(
        `${missing.name}: ${failure ?? whyDown ?? (missing.process === "down" ? "it was killed" : late)}; see ${log}`,
      );
    }
    this.#phase = "running";
    for (const [node, fact] of this.#earlyTroubles) this.onTrouble(node, fact);
  }

  async stop(): Promise<void> {
    this.#phase = "stopping";
    await this.beforeAnyEnds();
    await Promise.all(this.nodes.map((node) => node.end("SIGTERM")));
  }

  isQuorum(nodes: readonly NodeProcess[]): boolean {
    return stakeIn(this.quorums, nodes, ({ node }) => node.replica) >= this.quorums.quorum;
  }

  replica(id: number): NodeProcess {
    const node = this.replicas[id];
    if (node === undefined) throw new ClusterError("no-such-replica", `replica ${id} does not exist`);
    return node;
  }

  /** The replicas from which a wiped one can get its data, the furthest first. */
  sourcesFor(wiped: NodeProcess): readonly NodeProcess[] {
    const hasData = (each: NodeProcess) => each.height !== null && !each.hasHalted && each.wipe === null;
    const sources = this.replicas.filter((each) => each !== wiped && this.isHonest(each) && hasData(each));
    return sources.sort((a, b) => (b.height ?? 0) - (a.height ?? 0));
  }

  /** A replica and its twin. */
  copiesOf(replica: number): readonly NodeProcess[] {
    return this.nodes.filter(({ node }) => node.replica === replica);
  }

  /** The replicas in the main group. */
  get connected(): readonly NodeProcess[] {
    const group = mainGroup({ nodes: this.replicas.map(({ view }) => view), links: this.relays.links }, this.quorums);
    return this.replicas.filter(({ node }) => group.includes(node.id));
  }

  readonly isHonest = ({ node }: NodeProcess): boolean => !this.history.liars.includes(node.replica);

  /** The greatest height that an honest replica reports. */
  get top(): number {
    return Math.max(0, ...this.replicas.filter(this.isHonest).map(({ height }) => height ?? 0));
  }

  get moment(): Moment {
    const { system, quorums, history, replicas } = this;
    return { system, quorums, liars: history.liars, peak: Math.max(...replicas.map(({ reader }) => reader.peak.height)) };
  }

  async read(withPositions = false): Promise<void> {
    const reads = this.nodes.map(async (each) => {
      if (!each.isUp) return;
      each.readLog();
      if (each.retryJoining() || each.retryUntracked()) return;
      const details = withPositions ? [each.reader.readPosition(), each.reader.readReadiness()] : [];
      await Promise.all([each.reader.readHeight(), ...details]);
      each.noteHeight();
      if (each.isTwin) return;
      if (each.wipe !== null && each.takesRequests && (each.height ?? 0) >= each.wipe.upTo)
        this.record({ kind: "rejoined", replica: each.node.id });
      await each.reader.readBlocks((height, block) => {
        this.#newestRead = Math.max(this.#newestRead, height);
        for (const fact of this.history.read(each.node.id, height, block)) this.record(fact);
      });
      void this.readPruning(each, false);
    });
    await Promise.race([Promise.all([...reads, this.#readVoters()]), setTimeout(LOOK_MS)]);
  }

  /** A system that drops old blocks while it runs may also do so across a restart. */
  async readPruning(node: NodeProcess, isUrgent = true): Promise<void> {
    const [first] = this.history.requests;
    if (first === undefined || this.history.prunes || !node.isUp) return;
    await node.reader.readOldest(first.height, isUrgent);
    if (node.reader.prunesSilently) this.record({ kind: "prunes" });
  }

  /** Asks all replicas, so that kills which were ordered together still come together. */
  async beforeAnyEnds(): Promise<void> {
    await Promise.race([Promise.all(this.replicas.map((node) => this.readPruning(node))), setTimeout(LOOK_MS)]);
  }

  /** Asks the honest replica that is furthest. A cluster that lacks a quorum of its new voters must still start. */
  async #readVoters(): Promise<void> {
    if (this.#phase !== "running") return;
    const able = this.connected.filter((node) => this.isHonest(node) && node.takesRequests);
    const height = Math.max(...able.map((node) => node.height ?? 0));
    const furthest = able.find((node) => node.height === height && !node.reader.lacksVoters);
    const asked = able.filter((node) => node === furthest || node.reader.lacksVoters);
    await Promise.all(asked.map(({ reader }) => reader.readVoters()));
    if (!furthest?.reader.voters || height < this.#votersHeight) return;
    this.#votersHeight = height;
    this.quorums = quorumsOfVoters(furthest.reader.voters, this.#firstQuorums, this.system.tolerates);
  }

  /** Keeps reading the nodes until `isDone` returns true. */
  readUntil(isDone: () => boolean, withinMs: number, signal: AbortSignal, withPositions = false): Promise<boolean> {
    return until(() => this.read(withPositions).then(isDone), withinMs, { signal });
  }

  get view(): NodesView {
    const { history } = this;
    const height = this.#newestRead;
    const [peak] = this.replicas.map(({ reader }) => reader.peak).sort((a, b) => b.height - a.height || a.atMs - b.atMs);
    const last = Math.min(height, (history.fork?.height ?? height) + SHOWN_AFTER_FORK);
    const heights = range(SHOWN_HEIGHTS, last - SHOWN_HEIGHTS + 1).filter((each) => each > 0);
    return {
      isRunning: true,
      hasPositions: this.system.position !== undefined,
      quorums: this.quorums,
      nodes: this.nodes.filter(({ isTwin, process }) => !isTwin || process !== "down").map(({ view }) => view),
      links: this.relays.links,
      isArranging: this.isArranging,
      liars: history.liars,
      appLies: this.appLies.view,
      wiped: history.wipes.faulty,
      blocks: heights.map((each) => ({ height: each, hashes: history.hashesAt(each) })),
      fork: history.fork,
      evidence: history.evidence,
      quietMs: this.system.idles || peak === undefined ? null : performance.now() - peak.atMs,
      events: this.#events,
    };
  }

  /** A new operation each time, or null if the node's file has none. */
  sample(): string | null {
    return (this.system.submit && this.system.sample?.(randomBytes(4).toString("hex"))) ?? null;
  }

  /** Gives each of these nodes another request, and doesn't wait for the answers. */
  nudge(nodes: readonly NodeProcess[]): void {
    for (const { reader } of nodes) {
      const operation = this.sample();
      if (operation !== null) reader.call("submit", [operation]).catch(() => undefined);
    }
  }

  record(fact: Fact): void {
    if (!this.history.add(fact)) return;
    // The line break comes first, so that a line that a crash has torn doesn't spoil the next one.
    appendFileSync(this.#journal, `\n${JSON.stringify(fact)}`, { mode: 0o600 });
    if (fact.kind === "twin") this.#accused.delete(fact.replica);
    if (fact.kind === "evidence" && !this.#accused.has(fact.replica)) {
      this.#accused.add(fact.replica);
      this.tell(evidenceText(fact), "lying");
    }
    if (fact.kind === "conflict") this.tell(`fork: ${forkText(fact)}`, "bad");
    if (fact.kind === "refusal") this.tell(refusalText(fact), "bad");
  }

  tell(text: string, tone: NodeEvent["tone"] = "plain", change?: NodeEvent["change"]): void {
    const steadyMs = traceNow();
    // Numbers follow the steady clock, so that they keep growing when the supervisor restarts.
    const number = Math.max(Math.floor(steadyMs), (this.#events.at(-1)?.number ?? 0) + 1);
    const event = { number, atMs: wallNow(), steadyMs, text, tone, ...(change && { change }) };
    this.#events = [...this.#events, event].slice(-EVENTS_MAX);
  }

  /** A failure or an end during the start counts only if the cluster comes up. */
  onTrouble(node: NodeProcess, fact: Fact<"failure" | "ended">): void {
    if (this.#phase === "starting") return void this.#earlyTroubles.set(node, fact);
    // Screens show the failure of a replica elsewhere.
    if (fact.kind === "failure") this.tell(`${node.name} has failed${node.isTwin ? `: ${node.view.failure}` : ""}`, "bad");
    this.record(fact);
  }

  onLine({ node, isTwin }: NodeProcess, line: string): "about a liar" | null {
    return isTwin ? null : this.appLies.witness.read(node.id, line);
  }

  onStart({ node, isTwin }: NodeProcess): void {
    if (isTwin) return;
    this.record({ kind: "started", replica: node.id });
    this.appLies.witness.restarted(node.id);
  }

  onEnd(node: NodeProcess): void {
    this.relays.disconnect(node);
    if (this.system.votesInMemory && this.#phase !== "starting")
      this.record(this.history.wipes.amnesiaOf(node.node.replica, this.moment));
    if (this.#phase === "running")
      this.tell(`${node.name} is down`, "bad", node.isTwin ? undefined : { kind: "down", replica: node.view.replica });
  }
}
