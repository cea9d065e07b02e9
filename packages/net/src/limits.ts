import { WIRE_LIMITS } from "@bft/core";
import type { Clock } from "./clock.js";

export const DEFAULT_LIMITS = {
  /** Applies to the bodies of frames that we send, and of frames that a replica accepts from another. */
  frameBytesMax: WIRE_LIMITS.messageBytesMax,
  /**
   * Applies to the bodies of frames that a client and a replica accept from each other. The limit is low, because a client keeps
   * many replies in memory and a faulty replica can send large ones.
   */
  clientFrameBytesMax: 1 << 20,
  /** For each connected replica. A full queue drops its oldest frames. */
  queueBytesMax: 4 * WIRE_LIMITS.messageBytesMax,
  queueBytesWhileDownMax: 1 << 20,
  /** A client is disconnected if its queue exceeds this size. */
  clientQueueBytesMax: 8 << 20,
  /** In each turn of the event loop, a connection stops after this many frames or after `turnMs`, whichever comes first. */
  framesPerTurn: 32,
  turnMs: 2,
  /** A connection is pending until its peer has authenticated. */
  pendingConnectionsMax: 64,
  handshakeTimeoutMs: 2_000,
  /** If a second program connects as the same client, the first program must answer a ping within this time, or loses its connection. */
  aliveWithinMs: 1_000,
  /**
   * Between machines, a link pings its replica at this interval, and reconnects if there is no answer within `linkAnswerMs`. TCP alone
   * takes minutes to notice that a host has lost its power or has a new address.
   */
  linkCheckMs: 2_000,
  linkAnswerMs: 3_000,
  /** Limits each client's average rate. If a client sends faster, we pause reading from it. */
  clientMessagesPerSecond: 10_000,
  clientMessagesBurst: 2_000,
  replicaBytesPerSecond: 32 << 20,
  replicaBytesBurst: 8 << 20,
  /** A connection is closed after this many refused messages. */
  badMessagesMax: 16,
  /** If more effects than this are waiting for the log, the host stops reading from its peers. */
  waitingEffectsMax: 8_192,
  /** The first delay before a lost link is dialled again. It doubles with each failure, up to `reconnectMaxMs`. */
  reconnectMinMs: 50,
  reconnectMaxMs: 1_000,
};

export type NetLimits = { readonly [Name in keyof typeof DEFAULT_LIMITS]: number };

/**
 * Allows `perSecond` tokens per second on average, and up to `burst` at once. The returned function takes `count` tokens and
 * returns 0. If there are too few, it takes none and returns the milliseconds to wait.
 */
export function tokenBucket(clock: Clock, perSecond: number, burst: number): (count?: number) => number {
  let tokens = burst;
  let filledAt = clock.now();
  return (count = 1) => {
    const now = clock.now();
    tokens = Math.min(burst, tokens + ((now - filledAt) * perSecond) / 1000);
    filledAt = now;
    // Accept any `count` if the bucket is full. Otherwise, a `count` above `burst` would wait forever.
    const missing = Math.min(count, burst) - tokens;
    if (missing > 0) return (missing * 1000) / perSecond;
    tokens -= count;
    return 0;
  };
}
