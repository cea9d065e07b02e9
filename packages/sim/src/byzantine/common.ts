import { type Effect, fromHex, type MessageBase, type Signed } from "@bft/core";
import { fuzz } from "./fuzz.js";
import { inGroup, type Lie, type Lies, leaves, withoutMessages } from "./lie.js";
import { lastMoment, toSome } from "./partial.js";
import { SUCCESSION_LIES } from "./succession.js";
import { twin } from "./twin.js";

/** Maximum number of records that a liar with amnesia writes. */
const RECORDS_MAX = 32;
/** Maximum number of messages to keep for replays. A new message replaces a random one, so some messages get very old. */
const KEPT_MAX = 64;
/** The probability that an input triggers a replay. If it were 1, two liars could keep each other busy forever. */
const REPLAY_CHANCE = 0.4;
/** A delayed message waits until the replica has received this many more inputs. */
const DELAY = 4;

/** The answer to `cas` is "yes" or "no", so the opposite is a lie that a client could believe. */
const OPPOSITES: ReadonlyMap<string, string> = new Map([
  ["yes", "no"],
  ["no", "yes"],
]);

export const COMMON_LIES = {
  silent: {
    summary: "receives everything and sends nothing",
    create: () => (_input, honest) => withoutMessages(honest),
  },
  /** A client accepts a result only after f+1 matching replies, because a faulty replica can send a wrong result (§4.1). */
  "wrong-reply": {
    summary: "executes correctly, but sends the client another result",
    create(liar) {
      const falsified = (value: string | null) => ({
        ok: true,
        value: value === null ? "a lie" : (OPPOSITES.get(value) ?? `${value} (a lie)`),
      });
      return (_input, honest) =>
        liar.changeReplies(honest, (reply) => ({ ...reply, results: reply.results.map(({ value }) => falsified(value)) }));
    },
  },
  /** The disk keeps a valid but outdated history. So after a restart, the replica votes again in old slots. */
  amnesia: {
    summary: "stops writing to its disk, so after a restart it contradicts its earlier messages",
    create({ random }) {
      let left = random.below(RECORDS_MAX + 1);
      return (_input, honest) =>
        honest.filter((effect) => {
          // After the first omitted record, omit checkpoints too, because they would include the omitted records.
          if (effect.kind === "checkpoint-stable") return left > 0;
          return effect.kind !== "persist" || left-- > 0;
        });
    },
  },
  "stale-replay": {
    summary: "resends old messages, its own and those of others, to random replicas",
    create(liar) {
      const { random, others } = liar;
      const kept: Signed[] = [];
      const keep = (signed: Signed): void => {
        if (kept.length < KEPT_MAX) kept.push(signed);
        else if (random.chance(0.1)) kept[random.below(KEPT_MAX)] = signed;
      };
      return (input, honest) => {
        liar.seen(input, honest).forEach(keep);
        if (kept.length === 0 || !random.chance(REPLAY_CHANCE)) return honest;
        return [...honest, ...liar.send([random.pick(others)], random.pick(kept))];
      };
    },
  },
  "edge-values": {
    summary: "puts edge values into its messages: 0, 2^32, 2^53, negative numbers, fractions, NaN",
    create(liar) {
      const { random, ports, protocol } = liar;
      return (_input, honest) =>
        honest.map((effect) => {
          const truth = random.chance(0.5) ? liar.own(effect) : null;
          const places = truth === null ? [] : integersIn(truth.payload);
          if (truth === null || places.length === 0) return effect;
          const payload = withBytesAt(truth.payload, random.pick(places), random.pick(EDGE_BYTES));
          const decoded = protocol.codec.decode(payload);
          // Replicas read only the payload. If it can't be decoded, `message` doesn't matter.
          const message = decoded.ok ? decoded.message : truth.message;
          const signed = { ...truth, kind: message.kind, message, payload, signature: ports.sign(payload) };
          return { ...effect, signed } as Effect<MessageBase>;
        });
    },
  },
  "fuzz-small": {
    summary: "sometimes sends messages with one wrong field: a number off by one, or another known digest",
    create: (liar) => fuzz(liar, "small"),
  },
  "fuzz-any": {
    summary: "in some rounds sends some replicas messages with a random value in one field",
    create: (liar) => fuzz(liar, "any"),
  },
  twin: {
    summary: "runs a second replica with its key and an empty disk; each of the two speaks to one half of the cluster",
    create: twin,
  },
  withhold: {
    summary: "sends nothing to one of the other replicas",
    create(liar) {
      const victim = liar.random.pick(liar.others);
      return liar.replacing((signed, to) => {
        const rest = to.filter((id) => id !== victim);
        return rest.length === to.length ? null : liar.send(rest, signed);
      });
    },
  },
  "show-to-few": {
    summary: "as leader shows each of its proposals to only some of the others",
    create: (liar) => toSome(liar, true, () => 1 + liar.random.below(liar.others.length)),
  },
  "vote-to-one": {
    summary: "sends each vote to only one of the others, often to another one",
    create: (liar) => toSome(liar, false, () => 1),
  },
  "last-moment": {
    summary: "holds its proposals and votes back until just before the others lose patience",
    create: lastMoment,
  },
  delay: {
    summary: "sends each message a few steps late",
    create() {
      const waiting: (readonly Effect<MessageBase>[])[] = [];
      return (_input, honest) => {
        waiting.push(honest.filter(leaves));
        const due = waiting.length > DELAY ? (waiting.shift() ?? []) : [];
        return [...withoutMessages(honest), ...due];
      };
    },
  },
  ...SUCCESSION_LIES,
} satisfies Readonly<Record<string, Omit<Lies[string], "holds">>>;

/** Takes lies from `COMMON_LIES`, with the protocol's own `holds` texts. */
export function commonLies<M extends MessageBase>(
  holds: Partial<Record<keyof typeof COMMON_LIES, string>>,
): Lies<Lie<M>["create"]> {
  const lies = Object.entries(holds).map(([name, text]) => [name, { ...COMMON_LIES[name as keyof typeof holds], holds: text }]);
  return Object.fromEntries(lies);
}

const TOLERATED = Object.keys(COMMON_LIES).map((name) => [name, "what the protocol promises, if it tolerates lies"]);

export const LIES_OF_ANY: readonly Lie[] = inGroup("edges and fuzz", commonLies(Object.fromEntries(TOLERATED)));

/** The bytes that encode one unsigned integer in CBOR. */
interface Place {
  readonly from: number;
  readonly to: number;
}

/** Finds the unsigned integers in CBOR (RFC 8949), at any depth. Stops at an item that is cut off or has no definite length. */
export function integersIn(payload: Uint8Array): readonly Place[] {
  const places: Place[] = [];
  let at = 0;
  while (at < payload.length) {
    const head = payload[at] as number;
    const major = head >> 5;
    const info = head & 31;
    const width = info < 24 ? 0 : 1 << (info - 24);
    const end = at + 1 + width;
    if (info > 27 || end > payload.length) return places;
    if (major === 0) places.push({ from: at, to: end });
    const value = width === 0 ? info : payload.subarray(at + 1, end).reduce((sum, byte) => 256 * sum + byte, 0);
    const isString = major === 2 || major === 3;
    at = isString ? end + value : end;
  }
  return places;
}

export function withBytesAt(bytes: Uint8Array, { from, to }: Place, others: Uint8Array): Uint8Array {
  return Uint8Array.from([...bytes.subarray(0, from), ...others, ...bytes.subarray(to)]);
}

/** Edge values as CBOR, including some that our codec never writes. */
export const EDGE_VALUES = {
  zero: "00",
  "2^32 - 1": "1affffffff",
  "2^32": "1b0000000100000000",
  "2^53 - 1": "1b001fffffffffffff",
  "2^53": "1b0020000000000000",
  "2^64 - 1": "1bffffffffffffffff",
  "-1": "20",
  "-2^53": "3b001fffffffffffff",
  "1.5": "f93e00",
  "-0.0": "f98000",
  NaN: "f97e00",
  Infinity: "f97c00",
  "1.0 as a double": "fb3ff0000000000000",
  "0 in two bytes": "1800",
  "1 as a big number": "c24101",
  undefined: "f7",
} as const;

const EDGE_BYTES = Object.values(EDGE_VALUES).map(fromHex);
