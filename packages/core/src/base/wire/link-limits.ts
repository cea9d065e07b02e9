/** The limits of a connection. Real connections (net/src/context.ts) and simulated ones have the same. */
export const LINK_LIMITS = {
  /** Limits the body of each frame that a replica sends, or accepts from another replica. */
  frameBytesMax: 8 << 20,
  /** For frames between a client and a replica. The limit is low, because a client keeps many replies in memory. */
  clientFrameBytesMax: 1 << 20,
  /** Limits the frames that wait for one connected replica. */
  queueBytesMax: 32 << 20,
  /** A client with a longer queue is disconnected. */
  clientQueueBytesMax: 8 << 20,
};

/** How long a replica handles the connections of clients before it turns to other replicas and to its timers. */
export const CLIENTS_TURN_MS = 30;

/** What a frame's body has besides the payload and the attachment: the signer, the signature and the lengths. */
export const ENVELOPE_BYTES = 75;

/** The largest payload that fits into a frame between replicas. */
export const PAYLOAD_BYTES_MAX = LINK_LIMITS.frameBytesMax - ENVELOPE_BYTES;
