import { randomBytes } from "node:crypto";
import { CLIENTS_TURN_MS, LINK_LIMITS, type Principal } from "@bft/core";
import { type Clock, systemClock } from "./clock.ts";
import type { Encryption } from "./encryption.ts";
import { SESSION_BYTES, type Self } from "./handshake.ts";

export const DEFAULT_LIMITS = {
  ...LINK_LIMITS,
  queueBytesWhileDownMax: 1 << 20,
  /** In each turn of the event loop, a connection handles frames until it reaches one of these two limits. */
  framesPerTurn: 32,
  turnMs: 2,
  /** The same for the connections of all clients together. */
  clientsTurnMs: CLIENTS_TURN_MS as number,
  /** A connection is pending until its peer has authenticated. A driver has room for one more for each client. */
  pendingConnectionsMax: 64,
  handshakeTimeoutMs: 2_000,
  /**
   * If a second program connects as the same client, the first must answer a ping within this time, or loses its
   * connection.
   */
  aliveWithinMs: 1_000,
  /**
   * Between machines, a link pings its replica, because TCP takes minutes to notice that a machine has lost its power
   * or address.
   */
  linkCheckMs: 2_000,
  linkAnswerMs: 3_000,
  /** If a peer exceeds these rates, we pause reading from it. */
  clientMessagesPerSecond: 10_000,
  clientMessagesBurst: 2_000,
  replicaBytesPerSecond: 32 << 20,
  replicaBytesBurst: 8 << 20,
  badMessagesMax: 16,
  /** If more effects than this are waiting for the log, the driver stops reading from its peers. */
  waitingEffectsMax: 8_192,
  /** The delay before we redial a lost link. It doubles with each failure. */
  reconnectMinMs: 50,
  reconnectMaxMs: 1_000,
};

export type NetLimits = Readonly<typeof DEFAULT_LIMITS>;

/**
 * The returned function takes `count` tokens and returns 0.
 * If there are too few, it returns the milliseconds to wait instead.
 */
export function tokenBucket(clock: Clock, perSecond: number, burst: number): (count?: number) => number {
  let tokens = burst;
  let filledAt = clock.now();
  return (count = 1) => {
    const now = clock.now();
    tokens = Math.min(burst, tokens + ((now - filledAt) * perSecond) / 1000);
    filledAt = now;
    // A full bucket accepts any `count`. Otherwise, a `count` above `burst` would wait forever.
    const missing = Math.min(count, burst) - tokens;
    if (missing > 0) return (missing * 1000) / perSecond;
    tokens -= count;
    return 0;
  };
}

const DEFAULTS = {
  encryption: "none",
  clock: systemClock,
  random: Math.random,
  execution: 0,
  engine: "",
  rules: 0,
  asks: false,
} as const;

/** What all connections of a replica or client share. */
export interface NetContext extends Self {
  readonly encryption: Encryption;
  readonly limits: NetLimits;
  readonly clock: Clock;
  readonly random: () => number;
  readonly traffic: Record<"messagesIn" | "messagesOut" | "bytesIn" | "bytesOut" | "writes", number>;
  readonly refused: (peer: Principal | null, reason: string) => void;
}

export interface ConnectionOptions extends Pick<Self, "keyring">, Partial<Pick<NetContext, keyof typeof DEFAULTS>> {
  readonly limits?: Partial<NetLimits>;
}

export function contextOf(options: ConnectionOptions, refused: NetContext["refused"]): NetContext {
  // In V8, an object that begins with a spread and then grows can get a hidden class of its own.
  // That would slow down a process with many clients.
  const limits = Object.assign({}, DEFAULT_LIMITS, options.limits);
  const traffic = { messagesIn: 0, messagesOut: 0, bytesIn: 0, bytesOut: 0, writes: 0 };
  return Object.assign({}, DEFAULTS, options, { session: randomBytes(SESSION_BYTES), limits, traffic, refused });
}
