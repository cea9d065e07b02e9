import { isIP, type Socket } from "node:net";
import { type ReplicaId, replicaPrincipal } from "@bft/core";
import { type ConnectionOptions, contextOf, type NetContext } from "./context.ts";
import { dial } from "./encryption.ts";
import { LinkQueue } from "./frame.ts";
import { type CloseReason, FramedSocket, isRefusal } from "./framed-socket.ts";
import { dialling } from "./handshake.ts";

export type PeerAddress = Readonly<{ id: ReplicaId; host: string; port: number }>;

/** How many milliseconds a replica's time is ahead of our `Clock`. Null if the replica doesn't answer. */
export type TimeAhead = number | null;

/** A `CloseReason`, or the code of a system error, such as ETIMEDOUT if nothing answers at the address. */
type Problem = string;

export interface LinkStatus {
  readonly replica: number;
  readonly connected: boolean;
  readonly queuedBytes: number;
  readonly problem: Problem | null;
}

export interface LinkEvents {
  /** For a client, `hint` is the replica's view. It is null when the link goes down. */
  readonly onChange: (up: boolean, hint: number | null) => void;
  readonly onFrame: (body: Uint8Array, connection: FramedSocket) => void;
  readonly onClosed?: (reason: CloseReason) => void;
}

/**
 * Our connection to one replica.
 * A full queue drops its oldest frames, because the protocols recover from lost messages.
 */
export class Link {
  readonly #context: NetContext;
  readonly #peer: PeerAddress;
  readonly #events: LinkEvents;
  readonly #queue = new LinkQueue();
  #connection: FramedSocket | null = null;
  #upSince: number | null = null;
  #failures = 0;
  #problem: Problem | null = null;
  #cancelRedial: () => void = () => undefined;
  #cancelCheck: () => void = () => undefined;
  #closed = false;

  constructor(context: NetContext, peer: PeerAddress, events: LinkEvents) {
    this.#context = context;
    this.#peer = peer;
    this.#events = events;
  }

  get isUp(): boolean {
    return this.#upSince !== null;
  }

  get status(): LinkStatus {
    const queuedBytes = this.#connection?.queuedBytes ?? this.#queue.bytes;
    return { replica: this.#peer.id, connected: this.isUp, queuedBytes, problem: this.#problem };
  }

  dial(): void {
    if (this.#closed || this.#connection !== null) return;
    this.#cancelRedial();
    this.#connection = connect(this.#context, this.#peer, this.#queue, this.#onUp, this.#onClosed);
  }

  async timeAhead(withinMs: number): Promise<TimeAhead> {
    if (this.#upSince === null || this.#connection === null) return null;
    return this.#connection.timeAhead(withinMs);
  }

  /** How far the replica's wall clock was ahead of its time at the last `timeAhead`. */
  get clockLeadMs(): number {
    return this.#connection?.clockLeadMs ?? 0;
  }

  send(frame: Uint8Array, isRelayedRequest = false): void {
    if (this.#closed) return;
    this.#queue.push(frame, isRelayedRequest);
    this.#keepBound();
    this.#connection?.flushSoon();
  }

  close(): void {
    this.#closed = true;
    this.#cancelRedial();
    this.#connection?.close("closed");
    this.#queue.dropOldest(0);
  }

  readonly #onUp = (connection: FramedSocket, hint: number): void => {
    const { clock, limits } = this.#context;
    this.#upSince = clock.now();
    this.#problem = null;
    const { onFrame, onChange } = this.#events;
    connection.isOfClient = this.#context.keyring.self.role === "client";
    connection.open(limits.clientFrameBytesMax, (body) => onFrame(body, connection));
    if (this.#context.encryption === "tls") this.#checkLater(connection);
    onChange(true, hint);
  };

  #checkLater(connection: FramedSocket): void {
    const { clock, limits } = this.#context;
    this.#cancelCheck = clock.setTimer(async () => {
      if (await connection.answers(limits.linkAnswerMs)) this.#checkLater(connection);
      else connection.close("peer-silent");
    }, limits.linkCheckMs);
  }

  readonly #onClosed = (reason: CloseReason): void => {
    this.#cancelCheck();
    const { clock, limits } = this.#context;
    const upSince = this.#upSince;
    this.#problem = this.#connection?.systemError ?? reason;
    this.#connection = null;
    this.#upSince = null;
    // Only a lasting connection resets the back-off, because a replica might accept us and disconnect at once.
    if (upSince !== null && clock.now() - upSince >= limits.reconnectMaxMs) this.#failures = 0;
    if (isRefusal(reason)) this.#refuse(reason);
    if (this.#closed) return;
    this.#events.onClosed?.(reason);
    this.#keepBound();
    this.#redialLater();
    if (upSince !== null) this.#events.onChange(false, null);
  };

  #redialLater(): void {
    const { limits, clock, random, keyring } = this.#context;
    // A replica that is not running dials the other replicas when it starts, and they then dial it at once (driver.ts).
    const willDialUs = keyring.self.role === "replica" && this.#problem === "ECONNREFUSED";
    const doubledMs = Math.min(limits.reconnectMaxMs, limits.reconnectMinMs * 2 ** Math.min(this.#failures, 30));
    const backOffMs = willDialUs ? limits.reconnectMaxMs : doubledMs;
    this.#failures++;
    // The delay is partly random, so that two replicas don't keep dialling each other at the same moment.
    this.#cancelRedial = clock.setTimer(() => this.dial(), backOffMs * (0.5 + random() / 2));
  }

  #keepBound(): void {
    const { queueBytesMax, queueBytesWhileDownMax } = this.#context.limits;
    const socketBytes = this.#connection?.socketBytes ?? 0;
    const dropped = this.#queue.dropOldest(this.#upSince === null ? queueBytesWhileDownMax : queueBytesMax - socketBytes);
    for (let i = 0; i < dropped; i++) this.#refuse("link-queue-full");
  }

  #refuse(reason: string): void {
    this.#context.refused(replicaPrincipal(this.#peer.id), reason);
  }
}

/** `onUp` must call `open`, `detach` or `close`. */
function connect(
  context: NetContext,
  { id, host, port }: PeerAddress,
  queue: LinkQueue,
  onUp: (connection: FramedSocket, hint: number) => void,
  onClosed: (reason: CloseReason) => void,
): FramedSocket {
  const looksUp = isIP(host) === 0;
  // By default, the GNU C library waits 5 s for a dead name server in every lookup, before it asks the next one.
  if (looksUp) process.env["RES_OPTIONS"] ??= "timeout:1 attempts:5";
  // Only a client reads much from the connections that it dials. An operator needs the socket's stream.
  const onData = context.keyring.self.role === "client" ? (chunk: Uint8Array) => connection.onData(chunk) : undefined;
  const socket = dial(context.encryption, host, port, () => handshake.next(), onData);
  const connection: FramedSocket = new FramedSocket(context, socket, queue, onClosed);
  const handshake = dialling(context, id, connection);
  connection.authenticate(handshake, ({ hint }) => onUp(connection, hint), looksUp);
  return connection;
}

interface DialOptions extends ConnectionOptions {
  readonly replica: PeerAddress;
  readonly timeoutMs: number;
}

/** The caller owns the returned socket. */
export async function dialAsOperator(options: DialOptions): Promise<Socket | Problem> {
  const answer = await shakeHands(options);
  return typeof answer === "string" ? answer : answer.connection.detach();
}

/**
 * Asks a replica whether it has ever heard from us. core/src/runtime/start-up/first-start.ts explains the returned
 * number.
 */
export async function askWhetherNew(options: DialOptions): Promise<number | Problem> {
  const answer = await shakeHands({ ...options, asks: true });
  if (typeof answer === "string") return answer;
  answer.connection.close("closed");
  return answer.hint;
}

function shakeHands(options: DialOptions): Promise<{ connection: FramedSocket; hint: number } | Problem> {
  const { replica, timeoutMs } = options;
  const context = contextOf({ ...options, limits: { handshakeTimeoutMs: timeoutMs } }, () => undefined);
  return new Promise((resolve) => {
    const up = (connection: FramedSocket, hint: number) => resolve({ connection, hint });
    const connection = connect(context, replica, new LinkQueue(), up, (reason) => resolve(connection.systemError ?? reason));
  });
}
