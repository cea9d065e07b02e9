import { bytes, digest, integer, list, shape, struct, text, type UnionOf } from "../../../base/wire/schema.ts";
import { seq, WIRE_LIMITS } from "../../replication/messages.ts";

/** The timer before a `fetch-blocks`. Its name is long, so that it doesn't collide with the protocol's own timers. */
export const FETCH_TIMER = "fetch-missing-blocks";
/** The most blocks that a replica asks another one for in a status interval. */
export const LINKS_ASKED_MAX = 256;
/** The most links in a `have-blocks`. */
export const LINKS_OFFERED_MAX = 1024;

const { messageBytesMax, replicasMax } = WIRE_LIMITS;
const replica = integer(replicasMax - 1);
const route = list(struct({ signer: replica, signature: bytes(64) }), replicasMax);
const signedBlock = { author: replica, payload: bytes(messageBytesMax), signature: bytes(64), route };

/** Only protocols with links have these messages. */
export const LINK_MESSAGES = {
  "fetch-blocks": shape(28, { ids: list(digest, LINKS_ASKED_MAX) }),
  "fetched-block": shape(29, signedBlock),
  /** For a replica that is stuck: the sender's blocks that it might need. */
  "have-blocks": shape(30, {
    links: list(struct({ round: integer(Number.MAX_SAFE_INTEGER), from: replica, id: digest }), LINKS_OFFERED_MAX),
  }),
  /** Like `executed-batch`, with the position after the batch (position.ts). */
  "executed-block": shape(31, { seq, bytes: bytes(messageBytesMax), position: text(17 * (replicasMax + 4)) }),
};
export type LinkMessage = UnionOf<typeof LINK_MESSAGES>;

/** A block in the log. */
export const BLOCK_RECORD = shape(7, signedBlock);
