import { getOrCreate, isObject, LatestMap, mapFields, type ReplicaId, range, type Signed, without } from "@bft/core";
import {
  type Classic,
  type ClassicMessage,
  hasSignatures,
  holdsSignatures,
  INSTANCES_KEPT,
  inPackets,
  type Packet,
  possibleStatements,
  readMessage,
  statementIn,
  timingOf,
  type Value,
  type ValueProof,
  ValueProofs,
} from "@bft/core/classics";
import { commonLies } from "./common.ts";
import { askingLie, customLie } from "./custom-lie.ts";
import { type Behaviour, inGroup, type Liar, type Lie, type Lies } from "./lie.ts";

/** Where a message goes, and the signatures that the liar can show there. */
type Occasion = Readonly<{ to: ReplicaId; round: number; proofs: ValueProofs }>;

const holds = "the properties of the problem, if the cluster is as large as the protocol needs";

/** The first lie is the default. */
export function classicLies(classic: Classic): readonly Lie[] {
  const { values } = classic;
  const choosing = (liar: Liar, choose: (truth: Value) => Value) =>
    rewriting(liar, classic, (message, { proofs }) => [withValues(liar, classic, message, proofs, choose)]);
  const lies: Lies = {
    equivocate: {
      summary: "draws a value for each receiver, and tells that one",
      holds,
      create: (liar) => choosing(liar, () => liar.random.pick(values)),
    },
    "wrong-value": {
      summary: "always tells another value than it should",
      holds,
      create: (liar) => choosing(liar, (truth) => liar.random.pick(without(values, truth))),
    },
    ...(hasSignatures(classic) && {
      "old-signatures": {
        summary: "tells another value, with the signatures that it has got for it in earlier instances",
        holds,
        create: (liar) => withOldSignatures(liar, classic),
      },
    }),
    ...commonLies({ silent: holds, withhold: holds, "stale-replay": holds, "edge-values": holds }),
  };
  return inGroup("classics", lies);
}

/** A user's lie gets each message as the rules have told it, and its `round`. */
export function customClassicLie(classic: Classic, path: string): Lie {
  return {
    ...customLie(path),
    create(liar) {
      const ask = askingLie(path, liar);
      return rewriting(liar, classic, (message, { to, round }) => {
        const told = ask({ ...message, round } as ClassicMessage, to) ?? [message];
        return told.map((lie: unknown) => {
          const { round: _, ...fields } = isObject(lie) ? lie : { round };
          const read = readMessage(classic, liar.config.replicas, fields);
          // It is the receiver's job to refuse a malformed lie.
          return typeof read === "string" ? (fields as ClassicMessage) : read;
        });
      });
    },
  };
}

function packetsAmong(messages: readonly Signed[]): readonly Packet[] {
  return messages.flatMap(({ message }) => (message.kind === "packet" ? (message as Packet) : []));
}

/** Replaces each message in the liar's packets. */
function rewriting(
  liar: Liar,
  classic: Classic,
  change: (message: ClassicMessage, occasion: Occasion) => readonly ClassicMessage[],
): Behaviour {
  const known = new LatestMap<number, ValueProofs>(INSTANCES_KEPT);
  const signerFor = (id: number) => (id === liar.config.self ? liar.ports : null);
  const proofsIn = (instance: number) => getOrCreate(known, instance, () => new ValueProofs(instance, signerFor));
  const lie = liar.replacing((signed, [to]) => {
    if (to === undefined) return null;
    const { instance, round, messages } = signed.message as Packet;
    const proofs = proofsIn(instance);
    const told = messages.flatMap((message) => change(message as ClassicMessage, { to, round, proofs }));
    if (JSON.stringify(told) === JSON.stringify(messages)) return null;
    return inPackets(timingOf(classic), told).flatMap((content) => liar.tell([to], proofs.packetOf(round, content)));
  });
  return (input, honest) => {
    for (const { instance, proofs } of packetsAmong(liar.seen(input, honest))) proofsIn(instance).add(proofs);
    return lie(input, honest);
  };
}

/** A message with another value gets all signatures that the liar can show for that value. */
function withValues(
  { config }: Liar,
  classic: Classic,
  message: ClassicMessage,
  proofs: ValueProofs,
  choose: (truth: Value) => Value,
): ClassicMessage {
  const types = classic.messages[message.kind] ?? {};
  const isValue = (name: string) => types[name] === "value" || types[name] === "value | null";
  const changed = mapFields(message, (content, name) => (isValue(name) ? choose(content as Value) : content));
  return mapFields(changed, (content, name) => {
    const type = types[name];
    if (!holdsSignatures(type)) return content;
    const statement = statementIn(changed, type);
    if (JSON.stringify(statement) === JSON.stringify(statementIn(message, type))) return content;
    const signatures = range(config.replicas).map((from) => ({ from, ...statement }));
    return signatures.filter((signature) => proofs.proofOf(signature) !== null);
  }) as ClassicMessage;
}

function withOldSignatures(liar: Liar, classic: Classic): Behaviour {
  const { replicas } = liar.config;
  const old = new LatestMap<string, ValueProof>(replicas * possibleStatements(classic, replicas).length);
  const lie = rewriting(liar, classic, (message, { proofs }) => {
    proofs.add([...old.values()]);
    return [withValues(liar, classic, message, proofs, (truth) => liar.random.pick(without(classic.values, truth)))];
  });
  return (input, honest) => {
    for (const proof of packetsAmong(liar.seen(input, [])).flatMap(({ proofs }) => proofs))
      old.set(`${proof.from} ${proof.value}`, proof);
    return lie(input, honest);
  };
}
