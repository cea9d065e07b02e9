import {
  type Claimed,
  digestOfOrder,
  type Effect,
  type End,
  fromHex,
  getOrCreate,
  LatestMap,
  type MessageBase,
  mapFields,
  messageIdOf,
  mostVoters,
  type ReplicaId,
  type Signed,
  type Successor,
  successorOf,
  without,
} from "@bft/core";
import { fuzz } from "./fuzz.ts";
import {
  type Behaviour,
  type Effects,
  inGroup,
  isMessage,
  type Liar,
  type Lie,
  type Lies,
  startTimer,
  withoutMessages,
} from "./lie.ts";
import { twin } from "./twin.ts";

const RECORDS_BEFORE_AMNESIA_MAX = 32;
const REPLAYABLE_MAX = 64;
/** If every input caused a replay, two liars could keep each other busy forever. */
const REPLAY_CHANCE = 0.4;
const EARLIER_CHANCE = 0.3;
const INVENTED_END_CHANCE = 0.01;
const DELAY_IN_INPUTS = 4;
const NEW_MEMBERS = { needs: "new-members", share: 0 } as const;

/** The answer to `cas` is "yes" or "no", so the opposite is a lie that a client could believe. */
const OPPOSITES = new Map(Object.entries({ yes: "no", no: "yes" }));

export const COMMON_LIES = {
  silent: {
    summary: "receives everything and sends nothing",
    create: () => (_input, honest) => withoutMessages(honest),
  },
  /** This lie is the reason why a client waits for f+1 matching replies (§4.1). */
  "wrong-reply": {
    summary: "executes correctly, but sends the client another result",
    create(liar) {
      const falsified = (value: string | null) => ({
        ok: true,
        value: value === null ? "a lie" : (OPPOSITES.get(value) ?? `not ${value}`),
      });
      return (_input, honest) =>
        liar.changeReplies(honest, (reply) => ({ ...reply, results: reply.results.map(({ value }) => falsified(value)) }));
    },
  },
  amnesia: {
    summary: "stops writing to its disk, so after a restart it can contradict its earlier messages",
    create({ random }) {
      let left = random.below(RECORDS_BEFORE_AMNESIA_MAX + 1);
      return (_input, honest) =>
        honest.filter((effect) => {
          // A saved checkpoint would put the content of the omitted records on the disk after all.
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
      // A new message replaces a random one, so some messages get very old.
      const keep = (signed: Signed): void => {
        if (kept.length < REPLAYABLE_MAX) kept.push(signed);
        else if (random.chance(0.1)) kept[random.below(REPLAYABLE_MAX)] = signed;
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
          // Receivers decode `payload` themselves and ignore `message`.
          // So if the payload is unreadable, the true message can stay.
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
      return liar.replacing((signed, to) => (to.includes(victim) ? liar.send(without(to, victim), signed) : null));
    },
  },
  "show-to-few": {
    summary: "as leader shows each of its proposals to only some of the others",
    create: (liar) => toSome(liar, "proposals", () => 1 + liar.random.below(liar.others.length)),
  },
  "vote-to-one": {
    summary: "sends each vote to only one of the others, often to another one",
    create: (liar) => toSome(liar, "votes", () => 1),
  },
  "last-moment": {
    summary: "holds its proposals and votes back until just before the others lose patience",
    create: lastMoment,
  },
  delay: {
    summary: "sends each message a few steps late",
    create() {
      const waiting: Effects[] = [];
      return (_input, honest) => {
        waiting.push(honest.filter(isMessage));
        const due = waiting.length > DELAY_IN_INPUTS ? (waiting.shift() ?? []) : [];
        return [...withoutMessages(honest), ...due];
      };
    },
  },
  "false-end": {
    summary:
      "says that its cluster ended with another state, number or order; its proofs have too few signatures, or repeat some",
    occasion: NEW_MEMBERS,
    create: falseEnd,
  },
  "earlier-cluster": {
    summary: "repeats messages from before a reconfiguration, unchanged or signed again",
    occasion: NEW_MEMBERS,
    create(liar) {
      const { random, others, context } = liar;
      const { earlier = [] } = context;
      return (_input, honest) => {
        if (earlier.length === 0 || !random.chance(EARLIER_CHANCE)) return honest;
        const old = random.pick(earlier);
        // The signed messages inside `old` keep their signatures from before the change.
        const isUnchanged = random.chance(0.3);
        const signed = isUnchanged ? old : liar.sign(old.message, old.attachment);
        return [...honest, ...liar.send([random.pick(others)], signed)];
      };
    },
  },
} satisfies Readonly<Record<string, Omit<Lies[string], "holds">>>;

export function commonLies(holds: Partial<Record<keyof typeof COMMON_LIES, string>>) {
  const lies = mapFields(holds, (text, name) => ({ ...COMMON_LIES[name as keyof typeof holds], holds: text }));
  return lies as Lies<<M extends MessageBase>(liar: Liar<M>) => Behaviour<M>>;
}

export const LIES_OF_ANY: readonly Lie[] = inGroup(
  "edges and fuzz",
  commonLies(mapFields(COMMON_LIES, () => "what the protocol guarantees, if it tolerates lies")),
);

function toSome(liar: Liar, what: "proposals" | "votes", count: () => number): Behaviour {
  const told = new LatestMap<string, readonly ReplicaId[]>(256);
  return liar.replacing((signed, to) => {
    const { batches = [] } = signed.message as { readonly batches?: readonly unknown[] };
    const isProposal = signed.attachment !== null || batches.length > 0;
    if (isProposal !== (what === "proposals")) return null;
    // A resent message goes to the same few receivers. Otherwise, a left-out replica could get it by asking again.
    const some = getOrCreate(told, messageIdOf(signed), () => liar.random.sample(liar.others, count()));
    return liar.sendWithin(some, to, signed);
  });
}

/**
 * Delays each message by 50% to 95% of a timeout that the liar is running.
 * The other replicas probably use the same timeouts.
 */
function lastMoment(liar: Liar): Behaviour {
  const { random } = liar;
  const running = new Map<string, number>();
  const held = new LatestMap<string, Effect<MessageBase>>(64);
  let count = 0;
  return (input, honest) => {
    const due = input.kind === "timer-fired" ? held.get(input.timer) : undefined;
    if (input.kind === "timer-fired") {
      held.delete(input.timer);
      running.delete(input.timer);
    }
    const effects = honest.flatMap((effect): Effects => {
      if (effect.kind === "start-timer") running.set(effect.timer, effect.delayMs);
      if (effect.kind === "cancel-timer") running.delete(effect.timer);
      if (effect.kind === "reply" || liar.own(effect) === null || running.size === 0) return [effect];
      const timer = `lie: last moment ${count++ % 64}`;
      held.set(timer, effect);
      const share = random.pick([0.5, 0.8, 0.95]);
      return [startTimer(timer, share * random.pick([...running.values()]))];
    });
    return due === undefined ? effects : [due, ...effects];
  };
}

function falseEnd(liar: Liar): Behaviour {
  const { random, config, ports } = liar;
  const digest = () => ports.hash(Uint8Array.of(random.below(256)));
  const falsified = (end: End): End => {
    const lies = [{ seq: end.seq + 1 }, { seq: Math.max(1, end.seq - 1) }, { stateDigest: digest() }, { order: digest() }];
    return { ...end, ...random.pick(lies) } as End;
  };
  const weakened = ({ ends, ...proof }: Successor): Successor => {
    const [first, ...others] = ends as readonly [Claimed<End>];
    return { ...proof, ends: random.chance(0.5) ? others : [first, ...others.map(() => first)] };
  };
  const lie = liar.replacing(({ message }, to) => {
    const truth = liar.sign(message);
    const deceived = to.filter(() => random.chance(0.5));
    if (message.kind === "end") return liar.split(to, truth, deceived, liar.sign(falsified(message as End)));
    return message.kind === "successor" ? liar.split(to, truth, deceived, liar.sign(weakened(message as Successor))) : null;
  });
  const invented = () => {
    const stay = liar.others.filter(() => random.chance(0.8));
    const order = JSON.stringify({ replicas: config.replicas, faults: config.faults, stay, about: "a lie" });
    const seq = random.below(50);
    const end = liar.sign({ kind: "end", seq, stateDigest: digest(), order: digestOfOrder(order, ports) } as End);
    const signed = liar.sign<MessageBase>(
      successorOf(order, Array<Signed<End>>(mostVoters(liar.quorums, liar.quorums.quorum)).fill(end)),
    );
    return [...liar.send(liar.others, signed), { kind: "reply" as const, to: random.below(config.clients) as never, signed }];
  };
  return (input, honest) => [...lie(input, honest), ...(random.chance(INVENTED_END_CHANCE) ? invented() : [])];
}

type Place = Readonly<{ from: number; to: number }>;

/**
 * Finds the unsigned integers in CBOR (RFC 8949), at any depth.
 * Stops at an item that is cut off or has no definite length.
 */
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
