import type { Socket } from "node:net";
import { bft } from "@bft/basics/commands";
import { readAs } from "@bft/basics/decode";
import { ClusterError, dirFlag } from "@bft/basics/errors";
import { dialAsOperator, OPERATOR } from "@bft/net";
import { type ClusterConfig, openKeyring, peersOf } from "../cluster/config.ts";
import { loadCluster } from "../cluster/directory.ts";
import { accessTo, ClusterPaths, isRemote } from "../cluster/paths.ts";
import { earlierClustersOf } from "../earlier-clusters/earlier-clusters.ts";
import { addressText, connected } from "../ports.ts";
import { replicaProcess } from "../processes/process-file.ts";
import { type Answer, type Asked, REQUESTS, type RequestName, readJsonLines, writeJsonLine } from "./protocol.ts";

const ANSWER_MS = 2_000;
/** A connection over the network needs five round trips before the first answer. */
const ANSWER_OVER_NETWORK_MS = 5_000;

type Line = Readonly<{ request: number; ok: boolean; error?: unknown }>;

export function invalidAnswer(): ClusterError {
  return new ClusterError("no-answer", "its answer is not valid");
}

/** What a replica answers when it is asked for its status. */
export type StatusAnswer = Answer<"status">;

export class AdminClient {
  readonly #socket: Socket;
  readonly #noAnswer: () => ClusterError;
  readonly #timeoutMs: number;
  /** Null means that the connection has closed. */
  readonly #requests = new Map<number, (answer: Line | null) => void>();
  #count = 0;

  constructor(socket: Socket, noAnswer: () => ClusterError, timeoutMs: number) {
    this.#socket = socket;
    this.#noAnswer = noAnswer;
    this.#timeoutMs = timeoutMs;
    readJsonLines(socket, (value) => {
      const answer = Object(value) as Line;
      this.#requests.get(answer.request)?.(answer);
    });
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      for (const listener of this.#requests.values()) listener(null);
    });
  }

  /** `timeoutMs` also applies to each answer. */
  static async connect(dir: string, id: number, timeoutMs = ANSWER_MS): Promise<AdminClient> {
    if (isRemote(dir, id)) return connectOverNetwork(dir, id, timeoutMs);
    const socket = await connected({ path: new ClusterPaths(dir).adminSocket(id) }, AbortSignal.timeout(timeoutMs));
    const error = () => noAnswer(dir, id, timeoutMs);
    if (socket !== null) return new AdminClient(socket, error, timeoutMs);
    const config = await loadCluster(dir).catch(() => null);
    const access = config === null ? "here" : accessTo(dir, config, id);
    // The replica runs on another host.
    // This folder belongs to a different replica, but somebody has added the operator's key.
    if (access === "network") return connectOverNetwork(dir, id, timeoutMs);
    throw access === "none" ? new NotOperatorError(id) : error();
  }

  static async use<T>(dir: string, id: number, work: (admin: AdminClient) => Promise<T>, timeoutMs?: number): Promise<T> {
    using admin = await AdminClient.connect(dir, id, timeoutMs);
    return await work(admin);
  }

  /** @throws ClusterError `refused` with the replica's reason, or `no-answer` */
  async ask<Name extends RequestName>(command: Name, asked: Asked<Name>, timeoutMs = this.#timeoutMs): Promise<Answer<Name>> {
    const { promise, resolve } = Promise.withResolvers<Line | null>();
    const timer = setTimeout(resolve, timeoutMs, null).unref();
    const request = this.#send({ command, ...asked }, resolve);
    const line = await promise;
    clearTimeout(timer);
    this.#requests.delete(request);
    if (line === null) throw this.#noAnswer();
    if (!line.ok) throw new ClusterError("refused", plainText(line.error));
    const answer = readAs(REQUESTS[command].answer, line);
    if (answer === null) throw invalidAnswer();
    return answer;
  }

  status(): Promise<StatusAnswer> {
    return this.ask("status", {});
  }

  /** For requests with many answers. Ignores invalid answers. */
  stream<Name extends RequestName>(
    command: Name,
    asked: Asked<Name>,
    onAnswer: (answer: Answer<Name>) => void,
    onClose: () => void,
  ) {
    this.#send({ command, ...asked }, (line) => {
      if (line === null) return onClose();
      const answer = readAs(REQUESTS[command].answer, line);
      if (answer !== null) onAnswer(answer);
    });
  }

  async kill(): Promise<void> {
    const ended = new Promise((resolve) => this.#socket.once("close", resolve));
    await this.ask("kill", {});
    await ended;
  }

  close(): void {
    this.#socket.destroy();
  }

  readonly [Symbol.dispose] = this.close;

  #send(command: object, listener: (answer: Line | null) => void): number {
    const request = this.#count++;
    this.#requests.set(request, listener);
    if (this.#socket.closed) void Promise.resolve(null).then(listener);
    else writeJsonLine(this.#socket, { request, ...command });
    return request;
  }
}

async function connectOverNetwork(dir: string, id: number, wantedMs: number): Promise<AdminClient> {
  const timeoutMs = Math.max(wantedMs, ANSWER_OVER_NETWORK_MS);
  const present = await loadCluster(dir);
  const replica = peersOf(present)[id];
  if (replica === undefined) throw new ClusterError("no-such-replica", `replica ${id} does not exist`);
  const error = (reason = "handshake-timeout") => new UnreachableError(id, addressText(replica), reason);
  const dial = async (config: ClusterConfig) => {
    const keyring = openKeyring(config, OPERATOR, new ClusterPaths(dir).operatorKey);
    const socket = await dialAsOperator({ keyring, encryption: config.encryption, replica, timeoutMs });
    return typeof socket === "string" ? socket : new AdminClient(socket, error, timeoutMs);
  };
  const dialled = await dial(present);
  if (typeof dialled !== "string") return dialled;
  if (dialled !== "told-handshake-cluster") throw error(dialled);
  // Tell the replica that the members changed while it was down. If all other members have been replaced, the replica
  // knows nobody to ask. But it still knows the operator's key, and the operator has the proofs of all changes.
  for (const { config, proof } of earlierClustersOf(dir, present, id)) {
    const admin = await dial(config);
    if (typeof admin === "string") continue;
    // Whether or not the replica answers, the caller must learn that it isn't in the present cluster yet.
    await admin.ask("succeed", { proof: Buffer.from(proof).toString("base64") }).catch(() => undefined);
    admin.close();
    break;
  }
  throw error(dialled);
}

function noAnswer(dir: string, id: number, timeoutMs: number): ClusterError {
  const at = dirFlag(dir);
  const state = replicaProcess(dir, id)?.state;
  if (state === undefined)
    return new ClusterError("not-running", `replica ${id} is not running; start it with: ${bft`restart ${id}`}${at}`);
  const sentences = {
    starting: `is still starting; check its progress with: ${bft`status`}${at}`,
    paused: `is paused; resume it with: ${bft`resume ${id}`}${at}`,
    running: `is busy and did not answer within ${timeoutMs / 1000} s; try again`,
  };
  return new ClusterError("no-answer", `replica ${id} ${sentences[state]}`);
}

/** Control characters could change what a terminal shows. */
function plainText(said: unknown): string {
  return String(said)
    .slice(0, 4_000)
    .replaceAll(/\p{Cc}/gu, " ");
}

const CLOSED = "the connection was closed: it ends or restarts, or a firewall is in the way";
/** The keys are results of `dialAsOperator`, or values of `LinkStatus.problem`. */
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused: nothing listens at this port",
  ECONNRESET: CLOSED,
  ETIMEDOUT: "timeout: its host is down, or a firewall discards the messages",
  ENOTFOUND: "name not found: no name server knows its host",
  EAI_AGAIN: "name not found: no name server answers",
  EHOSTUNREACH: "no way to its host",
  ENETUNREACH: "no way to its network",
  "peer-silent": "it no longer answers: its host is down or has another address, or a firewall discards the messages",
  "closed-by-peer": CLOSED,
  "handshake-timeout": "it accepts connections, but does not answer: it is busy or paused",
  "handshake-signature": "the program at this address cannot prove that it is this replica",
  "told-handshake-version":
    "its release of bft is too far from this one; stop all replicas, and start them and their clients with one release",
  "handshake-rules":
    'it follows other rules of execution; compare "rules" in cluster.json on both hosts with that of the operator, and use bft replace on the replica that differs',
  "told-handshake-cluster":
    "it has another cluster; if it was off while the members changed, bft status in the operator's folder tells it of that",
  "told-handshake-unknown-sender": "it does not know our key",
  "told-handshake-execution": "its release of bft, or of Node.js, can execute some operations differently",
  "told-handshake-engine":
    "it runs your code with another version of Unicode or V8, and could get other results; use the same version of Node.js on all hosts",
  "told-handshake-wrong-acceptor": "another replica answers there, so the address is wrong",
  "told-handshake-own-name": "this replica itself answers there, so the address is wrong",
  "told-replica-in-use": "it refuses this replica, because another host runs the same one; stop one of them",
};

export function whyUnreachable(reason: string): string {
  return REASONS[reason] ?? reason;
}

/** A replica on another host does not answer. */
export class UnreachableError extends ClusterError {
  /** One clause, such as `no answer at 10.0.0.3:7000 (connection refused: …)`. */
  readonly why: string;
  /** A key of `REASONS`, such as ECONNREFUSED. */
  readonly reason: string;

  constructor(id: number, address: string, reason: string) {
    const why = `no answer at ${address} (${whyUnreachable(reason)})`;
    super("no-answer", `nobody here knows whether replica ${id} runs: ${why}`);
    this.why = why;
    this.reason = reason;
  }
}

export class NotOperatorError extends ClusterError {
  constructor(id: number) {
    super("refused", `replica ${id} runs on another host, so use this command in the operator's folder`);
  }
}
