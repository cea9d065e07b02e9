import {
  BadShape,
  boolean,
  bytes,
  codecOf,
  type Field,
  integer,
  list,
  type Message,
  orNull,
  type Struct,
  struct,
  text,
} from "../../../base/wire/schema.ts";
import { jsonIn } from "../../../base/wire/text.ts";
import { MAX_ROUNDS } from "../check.ts";
import type { Value } from "../interface.ts";
import { MAX_TOLD } from "../step.ts";

/** The most replicas that can run a classic. */
export const CLASSIC_REPLICAS_MAX = 64;
/** Limits the encoded form of a packet. */
export const PACKET_BYTES_MAX = 256 << 10;
const LIST_MAX = 2_048;
const VALUE_LENGTH_MAX = 128;

/** Data whose form only the protocol's table knows travels as JSON. */
function json<T>(lengthMax: number, expected: string, accepts: (parsed: unknown) => boolean): Field<T> {
  return {
    write: (content) => JSON.stringify(content),
    read(written, name) {
      const parsed = jsonIn(text(lengthMax).read(written, name));
      if (!accepts(parsed)) throw new BadShape(`${name}: expected ${expected}`);
      return parsed as T;
    },
  };
}

const value = json<Value>(VALUE_LENGTH_MAX, "a value", (parsed) => typeof parsed === "string" || Number.isSafeInteger(parsed));
const isShortList = (parsed: unknown) => Array.isArray(parsed) && parsed.length <= MAX_TOLD;
const replica = integer(CLASSIC_REPLICAS_MAX - 1);
const instance = integer();
const round = integer(MAX_ROUNDS);

/** The bytes behind a `Signature`. `value` is its `statementKey`, which includes the scope. */
export type ValueProof = Struct<typeof proof>;
const proof = { from: replica, value, bytes: bytes(64) };

/**
 * All that one replica tells another in one round. Without rounds, a packet has round 0 and one message.
 * In synchronous rounds, a replica that has nothing to say sends an empty packet, so that nobody waits for it.
 */
export type Packet = Message<"packet", typeof packet>;
const packet = {
  instance,
  round,
  messages: json<readonly unknown[]>(PACKET_BYTES_MAX, `a list of at most ${MAX_TOLD} messages`, isShortList),
  proofs: list(struct(proof), LIST_MAX),
};

/** The message with which a replica's own driver begins an instance. It never travels. */
export type Begin = Message<"begin", typeof begin>;
const begin = {
  instance,
  input: orNull(value),
  /** These two are only for the trace. `absent` are the replicas that take no part. */
  absent: list(replica, CLASSIC_REPLICAS_MAX),
  isLying: boolean,
  /** The secret behind the replica's coin. Without it, the coin shows the `tosses`, and otherwise the first value. */
  seed: orNull(text(64)),
  tosses: list(struct({ round, value }), LIST_MAX),
};

/** What the machine of a classic gets. */
export type WireMessage = Begin | Packet;

export const classicCodec = codecOf<WireMessage>(
  { begin: { code: 40, fields: begin }, packet: { code: 41, fields: packet } },
  { depthMax: 3, itemsMax: 5 * LIST_MAX },
);

/** The only record on a replica's disk. */
type Begun = Message<"begun", { instance: typeof instance }>;

export const recordCodec = codecOf<Begun>({ begun: { code: 1, fields: { instance } } }, { depthMax: 1, itemsMax: 4 });
