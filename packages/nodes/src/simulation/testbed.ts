import { statfsSync } from "node:fs";
import type { Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getOrCreate, groupBy } from "@bft/core";
import { ANSWER_BYTES_MAX } from "../abci/grpc.ts";
import type { AbciMethod } from "../abci/messages.ts";
import { olderAbciOf } from "../abci/older.ts";
import { createNodes, type NodesOptions } from "../create.ts";
import { type ChainOptions, SimulatedChain } from "../engine/chain.ts";
import { keyFrom, readGenesis } from "../engine/genesis.ts";
import type { LineName } from "../engine/lines.ts";
import type { HeightStep } from "../engine/steps.ts";
import type { AppEffect, AppReply, EngineTask } from "../engine/task.ts";
import { type GenesisChoices, genesisAsPlayed } from "../genesis-file.ts";
import type { Cluster, NodeSystem } from "../interface.ts";
import { layoutOf, logOf } from "../layout.ts";
import { AppProcess } from "./app-process.ts";
import { type ChainOrigin, commandsOf, readOrigin, simulatedSystem, writeOrigin } from "./homes.ts";
import { guardedFolder, killDescendants } from "./leftovers.ts";
import { type RpcBackend, serveRpc } from "./rpc.ts";

const ROOM_BYTES_MIN = 1 << 20;

/** What differs between the chains on one testbed. */
export type ChainPlan = Pick<ChainOptions, "conditions" | "lies" | "allowsRepeats"> &
  Readonly<{ origin: ChainOrigin; isAlone?: boolean | undefined }>;

/**
 * The driver of the simulated engine: one process of the application for each node, in a temporary folder, and a server
 * for each node's RPC. It runs one chain after the other.
 *
 * In a chain that `isAlone`, the first process answers for all nodes, and equal calls reach it once. That needs all
 * nodes to execute each block together, and no node's own key. It can show a halt, but no difference.
 *
 * Tasks run one at a time, and a query over RPC is a task. So no query comes within a height unless a step says so.
 */
export class Testbed {
  readonly system: NodeSystem;
  readonly layout: Cluster;
  /** What the nodes were set up with. */
  readonly origin: ChainOrigin;
  /** How long a call may take. */
  withinMs = 0;
  /** The queries that have come over RPC. Their reader empties the list. */
  readonly queries: NonNullable<HeightStep["queries"]> = [];
  /** The methods that were called over RPC, but that it lacks, and how often that has happened. */
  readonly unknownMethods = new Set<string>();
  unknownCalls = 0;
  readonly #home: ReturnType<typeof guardedFolder>;
  readonly #signal: AbortSignal;
  readonly #processes: readonly AppProcess[];
  readonly #servers: Server[] = [];
  #chain: SimulatedChain | null = null;
  #isAlone = false;
  #olderAbci: Promise<string | null> | null = null;
  /** Once a task has thrown, so does each later one, until the chain is stopped. */
  #latest: Promise<unknown> = Promise.resolve();

  private constructor(home: ReturnType<typeof guardedFolder>, system: NodeSystem, layout: Cluster, signal: AbortSignal) {
    this.#home = home;
    this.system = system;
    this.layout = layout;
    this.#signal = signal;
    this.origin = readOrigin(layout.replicas);
    this.#processes = layout.replicas.map((node) => {
      const commands = commandsOf(system, node, layout);
      if (commands === null) throw new Error(`replica ${node.id} has no application of its own`);
      return new AppProcess(join(home.path, ".bft"), node, commands);
    });
    signal.addEventListener("abort", this.#killAll);
  }

  static async open(
    options: NodesOptions & GenesisChoices & Readonly<{ line?: LineName | undefined; signal: AbortSignal }>,
  ): Promise<Testbed> {
    const home = guardedFolder();
    let testbed: Testbed | null = null;
    try {
      const system = simulatedSystem(options.node, options.line);
      const layout = layoutOf(await createNodes(join(home.path, ".bft"), options, system), system);
      testbed = new Testbed(home, system, layout, options.signal);
      for (const { id, clientPort } of layout.replicas)
        testbed.#servers.push(await serveRpc(clientPort, testbed.#backendFor(id)));
      return testbed;
    } catch (error) {
      await testbed?.close();
      home.remove();
      throw error;
    }
  }

  /** Ends the present chain. The new one has not yet booted. */
  async newChain({ origin, isAlone = false, ...plan }: ChainPlan): Promise<SimulatedChain> {
    const keys = origin.keys.map((seed) => keyFrom(Buffer.from(seed, "base64")));
    const answerBytesMax = () => (this.#processes.some(({ isGrpc }) => isGrpc) ? ANSWER_BYTES_MAX : Number.POSITIVE_INFINITY);
    const genesis = {
      ...readGenesis(origin.genesis, plan.conditions.line),
      ...(origin.largeState && { appState: origin.largeState }),
    };
    return this.turnTo(new SimulatedChain({ ...plan, genesis, keys, answerBytesMax }), origin, isAlone);
  }

  /** Ends the present chain. A node that starts without data then has the files of this one. */
  async turnTo(chain: SimulatedChain, origin: ChainOrigin, isAlone = false): Promise<SimulatedChain> {
    await this.stop();
    this.#isAlone = isAlone;
    this.#chain = chain;
    const file = readGenesis(origin.genesis, chain.ledger.params.line.name);
    writeOrigin(
      this.#processes.map(({ node, template }) => ({ ...node, dir: template })),
      { ...origin, genesis: genesisAsPlayed(origin.genesis, file, chain.ledger) },
    );
    return chain;
  }

  run<Result>(task: EngineTask<Result>): Promise<Result> {
    const result = this.#latest.then(() => this.#drive(task));
    this.#latest = result;
    return result;
  }

  /** Throws if a query over RPC has failed. */
  settled(): Promise<unknown> {
    return this.#latest;
  }

  async stop(): Promise<void> {
    this.#chain = null;
    await this.#latest.catch(() => null);
    await this.#killAll();
    this.#latest = Promise.resolve();
    this.queries.length = 0;
  }

  /** From now on, each call waits for the answer before it. */
  callOneByOne(): void {
    for (const process of this.#processes) process.sendsTogether = false;
  }

  /** How long the latest call of this method has taken on a node. Undefined if it has had none. */
  tookMicros(id: number, method: AbciMethod): number | undefined {
    return this.#processes[id]?.tookMicros.get(method);
  }

  /** The file with a node's output, and where the output of its latest start begins. */
  logOf(id: number): Readonly<{ file: string; start: number }> {
    const process = this.#processes[this.#isAlone ? 0 : id];
    if (process === undefined) throw new RangeError(`there is no replica ${id}`);
    return { file: logOf(process.node), start: process.logStart };
  }

  /** Its texts must not send the reader to a folder that is deleted. */
  withoutFolder(text: string): string {
    return text.replaceAll(`${this.#home.path}/.bft/`, "");
  }

  async close(): Promise<void> {
    this.#signal.removeEventListener("abort", this.#killAll);
    for (const server of this.#servers) server.close().closeAllConnections();
    await this.#killAll();
    await this.stop();
    for (const { node } of this.#processes) killDescendants(node.dir);
    this.#home.remove();
  }

  readonly #killAll = () => Promise.all(this.#processes.map((process) => process.kill()));

  async #drive<Result>(task: EngineTask<Result>): Promise<Result> {
    let step = task.next();
    while (!step.done) {
      this.#signal.throwIfAborted();
      const byNode = [...groupBy(step.value, ({ node }) => node)];
      const replies = this.#isAlone ? this.#performOnce(byNode) : byNode.map(([node, effects]) => this.#perform(node, effects));
      // No process may still be starting when an error ends the chain.
      await Promise.allSettled(replies);
      this.#signal.throwIfAborted();
      step = task.next((await Promise.all(replies)).flat());
    }
    return step.value;
  }

  #performOnce(byNode: readonly (readonly [number, readonly AppEffect[]])[]): Promise<readonly AppReply[]>[] {
    const replies = new Map<string, Promise<readonly AppReply[]>>();
    const keyOf = (effect: AppEffect) => (effect.kind === "start" ? "" : effect.method + effect.request.toString("latin1"));
    return byNode.map(([, effects]) => getOrCreate(replies, effects.map(keyOf).join(), () => this.#perform(0, effects)));
  }

  /** One failed start ends the others, because a process that has taken a fixed port would never open its own. */
  async #perform(node: number, effects: readonly AppEffect[]): Promise<readonly AppReply[]> {
    const replies = (await this.#processes[node]?.perform(effects, this.withinMs, this.#signal)) ?? [];
    const [reply] = replies;
    const hasEnded = effects[0]?.kind === "start" && !Buffer.isBuffer(reply) && reply?.kind === "ended";
    if (hasEnded) for (const process of this.#processes) process.giveUpStart();
    return replies;
  }

  /** The older release that the application was built for, or null. The first call wipes a node and its output. */
  olderAbci(): Promise<string | null> {
    const [first] = this.#processes;
    if (first === undefined || first.isGrpc) return Promise.resolve(null);
    this.#olderAbci ??= olderAbciOf((bytes) => first.askAnew(bytes, this.#signal));
    return this.#olderAbci;
  }

  /** @throws if the disk is full, because no failure of the application then says anything about it */
  requireRoom(): void {
    const { bavail, bsize } = statfsSync(this.#home.path);
    if (bavail * bsize < ROOM_BYTES_MIN)
      throw new Error(
        `the disk of ${tmpdir()} is full, which has the data and the output of the applications; free it, or set TMPDIR`,
      );
  }

  #backendFor(id: number): RpcBackend {
    const node = () => {
      const present = this.#chain?.nodes[id];
      if (present === undefined) throw new Error("the node is not running");
      return present;
    };
    return {
      node,
      info: () => this.run(node().info()),
      query: async (request) => {
        const task = node().ask("Query", request);
        this.queries.push({ node: id, query: request.toString("base64") });
        const answer = await this.run(task);
        if (typeof answer === "string") throw new Error(answer);
        return answer;
      },
      onUnknown: (method) => {
        this.unknownMethods.add(method);
        this.unknownCalls += 1;
      },
    };
  }
}
