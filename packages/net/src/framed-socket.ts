import type { Socket } from "node:net";
import { replyTurns, requestTurnsOf } from "./client-turns.ts";
import { timeOfDay } from "./clock.ts";
import type { NetContext } from "./context.ts";
import type { Macs } from "./crypto/macs.ts";
import { bindingOf } from "./encryption.ts";
import { sealFrame } from "./envelope.ts";
import { encodeFrame, FrameParser, type FrameQueue, type LinkQueue } from "./frame.ts";
import {
  type Agreed,
  HANDSHAKE_FRAME_BYTES_MAX,
  type Handshake,
  type HandshakeRefusalCode,
  refusalFrame,
  type ToldByPeer,
} from "./handshake.ts";
import { realNextTick, setRealImmediate } from "./real-time.ts";
import { CLOSE_MS } from "./time-of-day.ts";

export type CloseReason =
  | HandshakeRefusalCode
  | ToldByPeer
  | "frame-too-large"
  | "client-not-reading"
  | "connection-replaced"
  | "too-many-bad-messages"
  | "pending-connections-full"
  /** A replica sent a frame on a connection that only we should write to. */
  | "link-unexpected-frame"
  | "peer-silent"
  | "closed-by-peer"
  | "socket-error"
  | "closed";

/** True if the reason shows that the peer misbehaved, or that a limit took effect. */
export function isRefusal(reason: CloseReason): boolean {
  return !["peer-silent", "closed-by-peer", "socket-error", "closed"].includes(reason);
}

/**
 * A ping has one byte. Its answer, the pong, has eight more bytes: the sender's time in milliseconds since 1970.
 * Frames with messages are always longer.
 */
const PING = 0xfe;
const PONG = 0xff;
const PONG_WITH_TIME_BYTES = 9;
/**
 * If the sender's wall clock differs from its time, a pong with the difference comes first, in six bytes.
 * Earlier releases ignore a pong of this length.
 */
const PONG_WITH_LEAD_BYTES = 7;
/**
 * Precedes the first pong. Without it, a gateway of release 0.14.0 would weaken WATCH and idempotency keys, and that
 * release would refuse to upgrade a service. This release ignores it.
 */
const PONG_WITH_REVISION = Uint8Array.of(PONG, 1);

const WRITE_BYTES_MAX = 256 << 10;

/**
 * Frames that are sent in one turn of the event loop share a write.
 * Each turn handles only a few received frames and then pauses the socket, so TCP slows down a peer that floods us.
 */
export class FramedSocket {
  badMessages = 0;
  /** The system's code for the error that ended the connection, such as ECONNREFUSED. */
  systemError: string | null = null;
  /** Returns 0 if the frame can be handled now, or else the milliseconds to wait. */
  admit: (body: Uint8Array) => number = () => 0;

  /** A process can have hundreds of connections of clients, whose frames it handles together. */
  isOfClient = false;
  macs: Macs | null = null;
  /** How far the peer's wall clock was ahead of the time that it told last. */
  clockLeadMs = 0;
  #nextLeadMs = 0;
  #hasToldRevision = false;
  #onTime: (timeMs: number) => void = () => undefined;

  readonly #context: NetContext;
  readonly #socket: Socket;
  readonly #queue: FrameQueue | LinkQueue;
  readonly #onClosed: (reason: CloseReason) => void;
  readonly #parser = new FrameParser(HANDSHAKE_FRAME_BYTES_MAX);
  /** The body can be a view of a larger buffer, so copy what you keep. */
  #onFrame: (body: Uint8Array) => void = () => undefined;
  #cancelTimeout: () => void = () => undefined;
  isClosed = false;
  #held = false;
  #isDue = false;
  #waiting: Uint8Array | null = null;
  #cancelSleep: (() => void) | null = null;
  #open = false;
  #flushing = false;
  #heardAt: number;
  readonly #onHeard = new Set<() => void>();
  #full = false;

  /** `queue` can outlive the socket. */
  constructor(context: NetContext, socket: Socket, queue: FrameQueue | LinkQueue, onClosed: (reason: CloseReason) => void) {
    this.#context = context;
    this.#socket = socket;
    this.#queue = queue;
    this.#onClosed = onClosed;
    this.#heardAt = context.clock.now();
    socket.on("data", this.onData);
    socket.on("drain", () => {
      this.#full = false;
      this.flushSoon();
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      this.systemError ??= code ?? null;
      this.close("socket-error");
    });
    socket.on("close", () => this.close("closed-by-peer"));
  }

  get socketBytes(): number {
    return this.#socket.writableLength;
  }

  get queuedBytes(): number {
    return this.#queue.bytes + this.socketBytes;
  }

  binding(): Uint8Array {
    return bindingOf(this.#socket);
  }

  /** The MAC is added only on writing, because a queued frame might leave over a later connection with other keys. */
  readonly #seal = (frame: Uint8Array): Uint8Array => {
    const { carriesMac } = this.#context.keyring;
    return this.macs === null || carriesMac === null ? frame : sealFrame(frame, this.macs, carriesMac);
  };

  /**
   * `onProven` must call `open`, `detach` or `refuse`.
   * Set `looksUp` if the socket was given a host name, not an IP address.
   * The handshake's timeout then starts only after the DNS lookup, because a slow name server isn't the peer's fault.
   */
  authenticate<Proven extends Agreed>(handshake: Handshake<Proven>, onProven: (proven: Proven) => void, looksUp = false): void {
    if (looksUp) this.#socket.once("lookup", () => this.#startTimeout());
    else this.#startTimeout();
    this.#onFrame = (body) => {
      const { done, value } = handshake.next(body);
      if (done !== true) return;
      this.#cancelTimeout();
      this.#onFrame = () => this.close("handshake-malformed");
      if (typeof value === "string") return this.refuse(value);
      this.macs = value.macs;
      onProven(value);
    };
  }

  #startTimeout(): void {
    if (this.isClosed) return;
    const { clock, limits } = this.#context;
    this.#cancelTimeout = clock.setTimer(() => {
      if (!this.#socket.connecting) return this.close("handshake-timeout");
      // Nothing answers at the address, so there is no peer to blame.
      this.systemError = "ETIMEDOUT";
      this.close("socket-error");
    }, limits.handshakeTimeoutMs);
  }

  /** Closes the connection, and tells the peer the reason if the peer can do something about it. */
  refuse(code: CloseReason): void {
    const frame = refusalFrame(code);
    if (frame !== null) this.writeNow(frame);
    this.close(code, frame !== null);
  }

  /** The caller owns the returned socket. Frames that have already arrived after the handshake are lost. */
  detach(): Socket {
    this.isClosed = true;
    this.#cancelTimeout();
    this.#socket.off("data", this.onData);
    // `#handle` might have paused the socket after the last frame.
    return this.#socket.resume();
  }

  /**
   * True if the peer has sent something recently, or answers a ping.
   * Also true after `hold`, because we couldn't see an answer.
   */
  async isAlive(withinMs: number): Promise<boolean> {
    if (this.isClosed) return false;
    return this.#held || this.#context.clock.now() - this.#heardAt < withinMs || this.answers(withinMs);
  }

  /**
   * Pings the peer, and returns whether any bytes arrive in time.
   * False after `hold`, because we couldn't see an answer.
   */
  answers(withinMs: number): Promise<boolean> {
    const { clock } = this.#context;
    if (this.isClosed || this.#held) return Promise.resolve(false);
    this.writeNow(Uint8Array.of(PING));
    return new Promise((resolve) => {
      const end = (alive: boolean) => {
        cancel();
        this.#onHeard.delete(heard);
        resolve(alive);
      };
      const heard = () => end(!this.isClosed);
      const cancel = clock.setTimer(() => end(false), withinMs);
      this.#onHeard.add(heard);
    });
  }

  /** How far the peer's time is ahead of our `Clock`. Null if the peer doesn't answer. */
  timeAhead(withinMs: number): Promise<number | null> {
    const { clock } = this.#context;
    const askedAt = clock.now();
    return new Promise((resolve) => {
      const cancel = clock.setTimer(() => resolve(null), withinMs);
      this.#onTime = (timeMs) => {
        cancel();
        const answeredAt = clock.now();
        // After a suspension or a sleep, the answer can be read before the overdue timer fires. It says nothing then.
        const isLate = answeredAt - askedAt > withinMs;
        // Assume that the peer read its clock halfway through the round trip.
        resolve(isLate ? null : timeMs - (askedAt + answeredAt) / 2);
      };
      this.writeNow(Uint8Array.of(PING));
    });
  }

  open(frameBytesMax: number, onFrame: (body: Uint8Array) => void): void {
    this.#parser.frameBytesMax = frameBytesMax;
    this.#onFrame = onFrame;
    this.#open = true;
    this.flushSoon();
  }

  writeNow(body: Uint8Array): void {
    if (this.isClosed) return;
    const frame = encodeFrame(body);
    this.#context.traffic.bytesOut += frame.length;
    this.#socket.write(frame);
  }

  send(frame: Uint8Array): void {
    this.#queue.push(frame);
    this.flushSoon();
  }

  flushSoon(): void {
    if (this.#flushing || this.#full || this.isClosed || !this.#open) return;
    this.#flushing = true;
    realNextTick(() => this.#flush());
  }

  hold(): void {
    this.#held = true;
    this.#socket.pause();
  }

  release(): void {
    if (!this.#held) return;
    this.#held = false;
    this.#handleSoon();
  }

  close(reason: CloseReason, flushes = false): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#cancelTimeout();
    this.#cancelSleep?.();
    this.#waiting = null;
    for (const heard of this.#onHeard) heard();
    if (flushes) this.#socket.destroySoon();
    else this.#socket.destroy();
    this.#onClosed(reason);
  }

  #flush(): void {
    this.#flushing = false;
    const { traffic } = this.#context;
    while (!this.isClosed && !this.#full) {
      const frames = this.#queue.take(WRITE_BYTES_MAX).map(this.#seal);
      if (frames[0] === undefined) return;
      const bytes = frames.length === 1 ? frames[0] : Buffer.concat(frames);
      traffic.messagesOut += frames.length;
      traffic.writes++;
      traffic.bytesOut += bytes.length;
      this.#full = !this.#socket.write(bytes);
    }
  }

  readonly onData = (chunk: Uint8Array): void => {
    if (this.isClosed) return;
    this.#context.traffic.bytesIn += chunk.length;
    this.#heardAt = this.#context.clock.now();
    for (const heard of this.#onHeard) heard();
    this.#parser.push(chunk);
    if (this.#cancelSleep !== null || this.#held) return;
    if (!this.isOfClient) return this.#handle();
    // A second chunk before the connection's turn pauses the socket, so that a flood can't pile up in the parser.
    if (this.#isDue) this.#socket.pause();
    this.#waitForTurn();
  };

  #waitForTurn(): void {
    const { keyring, limits } = this.#context;
    const turns = keyring.self.role === "client" ? replyTurns : requestTurnsOf(limits.clientsTurnMs);
    if (!this.#isDue) turns.add(this.#onTurn);
    this.#isDue = true;
  }

  readonly #onTurn = (shareMs: number): void => {
    this.#isDue = false;
    if (this.#cancelSleep === null) this.#handle(shareMs);
  };

  #handle(shareMs = Number.POSITIVE_INFINITY): void {
    this.#cancelSleep = null;
    const { clock, limits, traffic } = this.#context;
    // A replica can relay as many requests as all clients send, and its votes wait behind them.
    // So while clients keep this process busy, each replica gets as much time as they all do.
    const turns = this.isOfClient ? 1 : Math.max(1, requestTurnsOf(limits.clientsTurnMs).latestMs / limits.turnMs);
    const end = clock.now() + Math.min(shareMs, turns * limits.turnMs);
    const hasTime = (handled: number) => handled < turns * limits.framesPerTurn && clock.now() < end;
    // Even the shortest share handles one frame. An empty parser ends the loop below, and needs no further turn.
    for (let handled = 0; handled === 0 || this.#parser.isEmpty || hasTime(handled); handled++) {
      if (this.isClosed || this.#held) return;
      const body = this.#waiting ?? this.#parser.next();
      if (body === "frame-too-large") return this.close(body);
      if (body === null) return void this.#socket.resume();
      if (this.#open && body.length <= PONG_WITH_TIME_BYTES && (body[0] === PING || body[0] === PONG)) {
        this.#onPing(body);
        continue;
      }
      const waitMs = this.admit(body);
      this.#waiting = waitMs > 0 ? body : null;
      if (waitMs > 0) return this.#sleep(clock.setTimer(() => this.#handle(), waitMs));
      if (this.#open) traffic.messagesIn++;
      this.#onFrame(body);
    }
    this.#handleSoon();
  }

  #onPing(body: Uint8Array): void {
    if (body[0] === PING) {
      const pong = Buffer.alloc(PONG_WITH_TIME_BYTES, PONG);
      pong.writeBigUInt64BE(BigInt(Math.max(0, Math.round(timeOfDay.now()))), 1);
      // Skip the pong if the socket is full, or a peer that never reads could fill our memory with pongs.
      // The peer doesn't need this pong:
      // it accepts any bytes from us as a sign of life.
      if (this.#socket.writableNeedDrain) return;
      if (!this.#hasToldRevision) this.#tellRevision();
      this.#tellLead(Math.round(timeOfDay.clockLeadMs()));
      this.writeNow(pong);
    } else if (body.length === PONG_WITH_LEAD_BYTES) {
      this.#nextLeadMs = Buffer.from(body).readIntBE(1, 6);
    } else if (body.length === PONG_WITH_TIME_BYTES) {
      this.clockLeadMs = this.#nextLeadMs;
      this.#nextLeadMs = 0;
      this.#onTime(Number(Buffer.from(body).readBigUInt64BE(1)));
    }
  }

  #tellRevision(): void {
    this.#hasToldRevision = true;
    this.writeNow(PONG_WITH_REVISION);
  }

  #tellLead(leadMs: number): void {
    if (Math.abs(leadMs) <= CLOSE_MS || Math.abs(leadMs) >= 2 ** 47) return;
    const pong = Buffer.alloc(PONG_WITH_LEAD_BYTES, PONG);
    pong.writeIntBE(leadMs, 1, 6);
    this.writeNow(pong);
  }

  #handleSoon(): void {
    if (this.isClosed) return;
    if (!this.isOfClient) return this.#sleep(setRealImmediate(() => this.#handle()));
    this.#socket.pause();
    this.#waitForTurn();
  }

  /** Pauses the socket until a timer calls `#handle`. `cancel` stops that timer. */
  #sleep(cancel: () => void): void {
    this.#cancelSleep?.();
    this.#cancelSleep = cancel;
    this.#socket.pause();
  }
}
