import { getOrCreate } from "@bft/core";
import * as v from "valibot";
import { reasonOf } from "../../errors.js";
import { withResolvers } from "../../promises.js";
import { type Answers, answerSchemas, askOverHttp, oneLine, problemOf } from "../answers.js";
import { HEIGHTS_MAX } from "../history.js";
import type { Cluster, Node, NodeSystem } from "../interface.js";

const ANSWER_MS = 5_000;
/** One call of `readBlocks` reads at most this many, whatever height the node claims. */
const BLOCKS_AT_ONCE = 200;
/** After a restart, this many blocks are read again, to see whether the node still has the same ones. */
const READ_AGAIN = 100;

/** Calls the functions of a node's file for one node, and keeps the latest answers. */
export class NodeReader {
  /** Null if the node doesn't answer. */
  height: number | null = null;
  position: Answers["position"] | null = null;
  isReady = false;
  /** Whether it has been ready since it last started. */
  hasJoined = false;
  /** The greatest height that it has ever reported, and when it first did so. */
  peak = { height: 0, atMs: performance.now() };
  /** The blocks from `first` to `last` have been read. */
  first = 1;
  last = 0;
  readonly #node: Node;
  readonly #system: NodeSystem;
  readonly #cluster: Cluster;
  readonly #schemas;
  readonly #problems = new Map<string, string>();
  /** The reads that are under way. A slow node gets only one of each kind at a time. */
  readonly #reads = new Map<string, Promise<void>>();

  constructor(node: Node, system: NodeSystem, cluster: Cluster) {
    this.#node = node;
    this.#system = system;
    this.#cluster = cluster;
    this.#schemas = answerSchemas(cluster.replicas.length);
  }

  get problem(): string | null {
    return this.#problems.get("height") ?? [...this.#problems.values()][0] ?? null;
  }

  /** Throws if the function throws, takes too long, or returns something else than the interface says. */
  async call<Name extends keyof Answers>(
    name: Name,
    args: readonly unknown[] = [],
    withinMs = ANSWER_MS,
  ): Promise<Answers[Name]> {
    const connections = new AbortController();
    const late = withResolvers<never>();
    const timer = setTimeout(() => {
      late.reject(new Error(`no answer within ${withinMs / 1000} s`));
      connections.abort();
    }, withinMs);
    const http = (path: string, body: unknown) => askOverHttp(this.#node.clientPort, path, body, connections.signal);
    try {
      const answer = Reflect.apply(this.#system[name] as never, this.#system, [{ ...this.#node, http }, ...args, this.#cluster]);
      const { issues, output } = v.safeParse(this.#schemas[name], await Promise.race([answer, late.promise]));
      if (issues !== undefined) throw new Error(`the result of ${name}() is not valid (${problemOf(issues)})`);
      return output as Answers[Name];
    } catch (error) {
      throw new Error(oneLine(reasonOf(error)), { cause: error });
    } finally {
      clearTimeout(timer);
    }
  }

  restarted(): void {
    this.height = null;
    this.position = null;
    this.isReady = false;
    this.hasJoined = false;
    this.last = Math.max(this.first - 1, this.last - READ_AGAIN);
    this.#problems.clear();
  }

  readHeight(): Promise<void> {
    return this.#alone("height", async () => {
      this.height = await this.#attempt("height");
      if (this.height === null) return;
      if (this.height > this.peak.height) this.peak = { height: this.height, atMs: performance.now() };
      if (!this.isReady) await this.readReadiness();
    });
  }

  readReadiness(): Promise<void> {
    return this.#alone("isReady", async () => {
      if (this.height === null) return;
      this.isReady = this.#system.isReady === undefined || (await this.#attempt("isReady")) === true;
      this.hasJoined ||= this.isReady;
    });
  }

  readPosition(): Promise<void> {
    return this.#alone("position", async () => {
      this.position = this.#system.position && this.hasJoined ? await this.#attempt("position") : null;
    });
  }

  readBlocks(onBlock: (height: number, block: Answers["blockAt"]) => void): Promise<void> {
    return this.#alone("blocks", async () => {
      for (let count = 0; count < BLOCKS_AT_ONCE && this.last < (this.height ?? 0); count++) {
        const next = Math.max(this.last + 1, (this.height ?? 0) - HEIGHTS_MAX + 1);
        const found = (await this.#blockAt(next)) ?? (await this.#oldestBlockFrom(next));
        if (found === null) return;
        const { height, block } = found;
        if (height > this.last + 1) this.first = height;
        this.last = height;
        onBlock(height, block);
      }
    });
  }

  async #blockAt(height: number) {
    const block = await this.#attempt("blockAt", height);
    return block && { height, block };
  }

  /** A node might have pruned its old blocks. This finds the first one that is left, by bisection. */
  async #oldestBlockFrom(from: number) {
    let [low, high] = [from, this.height ?? 0];
    if (high <= low || (await this.#blockAt(high)) === null) return null;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((await this.#blockAt(middle)) === null) low = middle + 1;
      else high = middle;
    }
    return this.#blockAt(high);
  }

  async #attempt<Name extends keyof Answers>(name: Name, ...args: readonly unknown[]): Promise<Answers[Name] | null> {
    try {
      const answer = await this.call(name, args);
      this.#problems.delete(name);
      return answer;
    } catch (error) {
      this.#problems.set(name, `${name}(${args}) fails: ${reasonOf(error)}`);
      return null;
    }
  }

  #alone(kind: string, read: () => Promise<void>): Promise<void> {
    return getOrCreate(this.#reads, kind, () => read().finally(() => this.#reads.delete(kind)));
  }
}
