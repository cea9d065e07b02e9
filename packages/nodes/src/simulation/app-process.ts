import { once } from "node:events";
import { cpSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { setImmediate, setTimeout } from "node:timers/promises";
import { atEnd } from "@bft/basics/at-end";
import { sizeOfFile } from "@bft/basics/files";
import { timeSpan } from "@bft/basics/format";
import { LOOPBACK } from "@bft/replica";
import { type AbciConnection, MESSAGE_BYTES_MAX, type NoAnswer } from "../abci/calls.ts";
import { callsOverGrpc } from "../abci/grpc.ts";
import { type AbciMethod, METHODS } from "../abci/messages.ts";
import { NO_BYTES } from "../abci/protobuf.ts";
import { callsOverSocket } from "../abci/socket.ts";
import { type AppEffect, type AppFailure, type AppReply, REFUSABLE_CALLS } from "../engine/task.ts";
import type { Command, Node } from "../interface.ts";
import { logOf } from "../layout.ts";
import { type ProcessGroup, startGroup } from "../process-groups.ts";
import { killDescendants, STARTED_IN, trimLog } from "./leftovers.ts";

/** In the order in which CometBFT opens them (proxy/multi_app_conn.go). */
const CONNECTIONS = ["query", "snapshot", "mempool", "consensus"] as const;
const POLL_MS = 5;
const ECHO_EVERY_MS = 100;
const START_MS = 60_000;
const PROBE_MS = 5_000;
const KILLED_WITHIN_MS = 10_000;
/** If a killed application's pipe is open for longer, a child has probably left its process group. */
const STRAYS_AFTER_MS = 200;
/** An application can close its connection first, and print its error afterwards. */
const LAST_WORDS_MS = 200;
/** A wait is counted in ticks, so that the time for which bft was suspended doesn't count. */
const TICKS = 20;
const HUNG_UP: Promise<NoAnswer> = Promise.resolve({ error: null });

/** `engine` is not run. It says how the application listens, and `port` says where. */
export type AppCommands = Readonly<{ commands: readonly Command[]; engine: Command; port: number }>;

/** The process of one node's application, which carries out the engine's effects. */
export class AppProcess {
  readonly node: Node;
  /** A copy of the node's folder as it was set up. */
  readonly template: string;
  /** Null until the first start. */
  isGrpc: boolean | null = null;
  /** Whether several calls may be open at once. */
  sendsTogether = true;
  /** Where the output of the latest start begins in the log. */
  logStart = 0;
  /** By method, how long its latest call has taken. */
  readonly tookMicros = new Map<AbciMethod, number>();
  readonly #dir: string;
  readonly #app: AppCommands;
  #groups: ProcessGroup[] = [];
  #connections = new Map<string, AbciConnection>();
  /** How one of its programs has ended, once it has. */
  #ending: string | null = null;
  #isGivenUp = false;

  /** @param dir the cluster's folder */
  constructor(dir: string, node: Node, app: AppCommands) {
    this.#dir = dir;
    this.node = node;
    this.#app = app;
    this.template = `${node.dir}.new`;
    cpSync(node.dir, this.template, { recursive: true, verbatimSymlinks: true });
  }

  /** Carries out this node's part of a list of effects. Each call has `withinMs` from the answer before it. */
  async perform(effects: readonly AppEffect[], withinMs: number, signal: AbortSignal): Promise<readonly AppReply[]> {
    const calls = effects.filter((effect) => effect.kind === "call");
    const [first, second] = calls;
    const requests = calls.map(({ request }) => request);
    const isGroup = this.sendsTogether && first !== undefined && second !== undefined;
    const sent = (isGroup && this.#connectionFor(first.method)?.callAll?.(first.method, requests)) || [];
    const replies: AppReply[] = [];
    for (const [index, effect] of effects.entries()) {
      const latest = replies.at(-1) ?? NO_BYTES;
      const reply = Buffer.isBuffer(latest) ? await this.#performOne(effect, withinMs, signal, sent[index]) : latest;
      const sentAfter = sent.length - index - 1;
      replies.push(Buffer.isBuffer(reply) || sentAfter <= 0 ? reply : { ...reply, sentAfter });
    }
    return replies;
  }

  /** @param sent the answer, if the call has already left */
  async #performOne(
    effect: AppEffect,
    withinMs: number,
    signal: AbortSignal,
    sent?: Promise<Buffer | NoAnswer>,
  ): Promise<AppReply> {
    if (effect.kind === "start") {
      this.#isGivenUp = false;
      const reply = await this.#start(effect.wipes, Math.max(withinMs, START_MS), signal);
      return this.#isGivenUp && !Buffer.isBuffer(reply) && reply.kind === "silent" ? NO_BYTES : reply;
    }
    if (effect.method === "Commit") this.logStart = Math.max(0, this.logStart - trimLog(logOf(this.node)));
    const beganMs = performance.now();
    const answer = sent ?? this.#connectionFor(effect.method)?.call(effect.method, effect.request) ?? HUNG_UP;
    if (effect.kind === "call") {
      const answered = await unlessSilent(answer, withinMs);
      this.tookMicros.set(effect.method, 1_000 * (performance.now() - beganMs));
      return this.#replyFor(effect.method, answered, withinMs);
    }
    // Node.js writes to HTTP/2 only at the end of the event loop's turn.
    await (this.isGrpc ? setImmediate() : null);
    // No timer is exact enough for this.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, effect.micros / 1_000);
    await this.kill();
    return NO_BYTES;
  }

  /** A start that still waits for its port ends without a failure, so that another one's is reported. */
  giveUpStart(): void {
    this.#isGivenUp = true;
  }

  async kill(): Promise<void> {
    const groups = this.#groups.splice(0);
    for (const group of groups) group.signal("SIGKILL");
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
    const ended = Promise.all(groups.map((group) => group.terminate(KILLED_WITHIN_MS)));
    if ((await unlessSilent(ended, STRAYS_AFTER_MS)) === null) killDescendants(this.node.dir);
    await ended;
  }

  #connectionFor(method: AbciMethod): AbciConnection | undefined {
    return this.#connections.get(METHODS[method].connection);
  }

  async #replyFor(method: AbciMethod, answer: Buffer | NoAnswer | null, withinMs: number): Promise<AppReply> {
    if (Buffer.isBuffer(answer)) return answer;
    if (answer?.isOversized)
      throw new Error(`the application's answer to ${method} has more than ${MESSAGE_BYTES_MAX >> 20} MiB, which is bft's limit`);
    const isRefusable = this.isGrpc && REFUSABLE_CALLS.some((name) => name === method);
    return isRefusable && answer?.error ? { kind: "refusal", text: answer.error } : this.#failureFor(answer, withinMs);
  }

  async #failureFor(answer: NoAnswer | null, withinMs: number): Promise<AppFailure> {
    if (answer === null) return { kind: "silent", text: `bft has waited for ${timeSpan(withinMs)}` };
    await Promise.race([...this.#groups.map(({ ended }) => ended), setTimeout(LAST_WORDS_MS)]);
    if (answer.error !== null) return { kind: "error", text: answer.error };
    return { kind: "ended", text: this.#ending === null ? "it has closed the connection" : `it has ended with ${this.#ending}` };
  }

  /** Starts the application without data, and returns the first bytes with which it answers these. */
  async askAnew(bytes: Buffer, signal: AbortSignal): Promise<Buffer | null> {
    this.#isGivenUp = false;
    const socket = (await this.#launch(true, START_MS, signal)) ?? (await this.#dial(this.#app.port, START_MS, signal));
    if ("kind" in socket) return null;
    using _socket = atEnd(() => socket.destroy());
    const first = new Promise((resolve) => {
      for (const event of ["data", "error", "end"]) socket.on(event, resolve);
    });
    socket.write(bytes);
    const answer = await unlessSilent(first, PROBE_MS);
    return Buffer.isBuffer(answer) ? answer : null;
  }

  async #start(wipes: boolean, withinMs: number, signal: AbortSignal): Promise<AppReply> {
    const failure = await this.#launch(wipes, withinMs, signal);
    if (failure !== null) return failure;
    for (const name of CONNECTIONS) {
      const connection = await this.#connect(() => this.#dial(this.#app.port, withinMs, signal), withinMs);
      if ("kind" in connection) return connection;
      this.#connections.set(name, connection);
    }
    return this.#greet(withinMs, signal);
  }

  async #launch(wipes: boolean, withinMs: number, signal: AbortSignal): Promise<AppFailure | null> {
    const { node } = this;
    const { commands, port } = this.#app;
    await this.kill();
    if (wipes) {
      killDescendants(node.dir);
      for (const path of [node.dir, logOf(node)]) rmSync(path, { recursive: true, force: true, maxRetries: 3 });
      cpSync(this.template, node.dir, { recursive: true, verbatimSymlinks: true });
    }
    this.logStart = sizeOfFile(logOf(node));
    this.#ending = null;
    for (const command of commands) {
      const words = [...command.words, ...((await command.moreWords?.()) ?? [])];
      const env = { ...command.env, [STARTED_IN]: node.dir };
      const group = await startGroup(this.#dir, { cwd: node.dir, ...command, words, env }, logOf(node));
      this.#groups.push(group);
      void group.ended.then((how) => this.#groups.includes(group) && this.#noteEnding(how));
      // Many applications end when a connection closes, so the first one to their own port must be one that stays.
      if (command.opens === undefined || (command.opens === port && command === commands.at(-1))) continue;
      const probe = await this.#dial(command.opens, withinMs, signal);
      if ("kind" in probe) return probe;
      probe.destroy();
    }
    return null;
  }

  /** The very first connection also finds out which protocol the application speaks. */
  async #connect(dial: () => Promise<Socket | AppFailure>, withinMs: number): Promise<AbciConnection | AppFailure> {
    const socket = await dial();
    if ("kind" in socket) return socket;
    if (this.isGrpc) return callsOverGrpc(socket);
    const connection = callsOverSocket(socket);
    if (this.isGrpc === null && (await unlessSilent(connection.probe(), Math.min(withinMs, PROBE_MS))) !== true) {
      connection.close();
      const { words, moreWords } = this.#app.engine;
      this.isGrpc = [...words, ...((await moreWords?.()) ?? [])].some((word) => /^(--abci=)?grpc$/.test(word));
      return this.#connect(dial, withinMs);
    }
    this.isGrpc = false;
    return connection;
  }

  /** An application can refuse Echo until it is ready (OnStart in abci/client/grpc_client.go). */
  async #greet(withinMs: number, signal: AbortSignal): Promise<AppReply> {
    const { greet } = this.#connections.get("query") ?? {};
    if (greet === undefined) return NO_BYTES;
    for (let waitedMs = 0; ; waitedMs += ECHO_EVERY_MS) {
      const echo = await unlessSilent(greet("Echo"), withinMs);
      const answer = Buffer.isBuffer(echo) ? await unlessSilent(greet("Flush"), withinMs) : echo;
      if (Buffer.isBuffer(answer)) return NO_BYTES;
      const method = answer === echo ? "Echo" : "Flush";
      if (method === "Flush" || !answer?.error || waitedMs >= withinMs) {
        const failure = await this.#failureFor(answer, withinMs);
        return { ...failure, text: `at the call ${method}: ${failure.text}` };
      }
      await setTimeout(ECHO_EVERY_MS, null, { signal });
    }
  }

  #noteEnding(how: string): void {
    this.#ending ??= how;
  }

  async #dial(port: number, withinMs: number, signal: AbortSignal): Promise<Socket | AppFailure> {
    for (let waitedMs = 0; waitedMs < withinMs && this.#ending === null && !this.#isGivenUp; waitedMs += POLL_MS) {
      const socket = connect({ host: LOOPBACK, port, noDelay: true, allowHalfOpen: true });
      if (await once(socket, "connect").catch(() => null)) return socket;
      await setTimeout(POLL_MS, null, { signal });
    }
    if (this.#ending !== null) return { kind: "ended", text: `it has ended with ${this.#ending}` };
    return { kind: "silent", text: `it has not opened its port within ${timeSpan(withinMs)}` };
  }
}

function unlessSilent<Answer>(answer: Promise<Answer>, withinMs: number): Promise<Answer | null> {
  return new Promise((resolve) => {
    let ticks = 0;
    const timer = setInterval(() => ++ticks >= TICKS && finish(null), withinMs / TICKS);
    function finish(value: Answer | null): void {
      clearInterval(timer);
      resolve(value);
    }
    void answer.then(finish);
  });
}
