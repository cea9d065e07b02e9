import {
  type AnyBlock,
  blockOf,
  Certified,
  getOrCreate,
  isObject,
  LatestMap,
  LINK,
  linkedKindsOf,
  type MessageTable,
  mapFields,
  objectOf,
  type ProtocolMessage,
  type ReplicaId,
  type Signed,
  without,
} from "@bft/core";
import { Batch, makeBatch } from "@bft/core/pbft";
import { type Behaviour, type Effects, inHalves, type Liar } from "../lie.ts";
import { rivalBatch } from "./rivals.ts";
import { batchOf, Certificate, isOwn, read, type Said, write } from "./said.ts";
import { Speaker } from "./speaker.ts";

/**
 * The lie `collude` for a DAG. The liar answers a correct replica's block with a copy under its own name, which only
 * that half of the correct replicas gets. So it votes as each half does. Only the first half's copies have requests,
 * unless those have rivals.
 */
export function colluding(liar: Liar): Behaviour {
  const { protocol, ports, config } = liar;
  const table = protocol.plain?.table as MessageTable;
  const linked = linkedKindsOf(table);
  const speaker = Speaker.of(liar);
  const accomplices = liar.others.filter((id) => liar.context.accomplices.includes(id));
  const halves = inHalves(without(liar.others, ...accomplices));
  const empty = makeBatch([], ports);
  /** The copies that have no certificate yet, by id. */
  const copies = new LatestMap<string, Readonly<{ block: AnyBlock; half: readonly ReplicaId[] }>>(64);
  const originals = new LatestMap<string, Map<ReplicaId | undefined, Said>>(16);
  let latest: Batch = empty;

  function blockBy(author: number, said: Said, { epoch }: ProtocolMessage): AnyBlock {
    const seat = (author + config.replicas - (epoch % config.replicas)) % config.replicas;
    return blockOf(table, epoch, seat, forBlockId(said) as Said, ports.hash);
  }

  /** Waits for a block of each half. A half that got its copy first would pass it on to the other. */
  function copy(author: ReplicaId, said: Said, own: ProtocolMessage): Effects {
    const byAuthor = getOrCreate(originals, `${own.epoch} ${said["round"]}`, () => new Map()).set(author, said);
    if (!halves.some(([first]) => first === author) || !halves.every(([first]) => byAuthor.has(first))) return [];
    return halves.flatMap((half) => {
      const lie = { ...byAuthor.get(half[0]), batch: half === halves[0] ? latest : (rivalBatch(liar, latest) ?? empty) };
      const block = blockBy(config.self, lie, own);
      copies.set(block.id, { block, half });
      return liar.tell([...half, ...accomplices], write(lie, own));
    });
  }

  /** Where blocks need a certificate, the liar votes for every one. */
  function vote(author: ReplicaId, said: Said, own: ProtocolMessage): Effects {
    const fields: Said = { ...said, ...blockBy(author, said, own).link };
    const votes = Object.values(speaker.rules).map(({ of, same }) => ({ ...objectOf(same, (name) => fields[name]), kind: of }));
    return votes.flatMap((each) => liar.tell([author], write(each, own)));
  }

  /** Sends a copy's certificate, in the kind of block that has a field for it. */
  function certify(said: Said, own: ProtocolMessage): Effects {
    const id = String(said["id"]);
    const made = copies.get(id);
    const certificate = speaker.certificates.find(({ common }) => common["id"] === id);
    if (made === undefined || certificate === undefined) return [];
    copies.delete(id);
    const { round, link } = made.block;
    const place = certificate.proof.name;
    return [...table.values()].flatMap(({ name: kind, fields }) => {
      const field = [...fields.keys()].find((name) => fields.get(name) === LINK);
      if (field === undefined || !fields.has(place)) return [];
      return liar.tell(made.half, write({ kind, round, [field]: link, [place]: certificate }, own));
    });
  }

  function answer(signed: Signed): Effects {
    const { message: own, signer } = signed;
    if (!isOwn(own)) return [];
    const said = read(own, protocol, ports);
    const batch = linked.has(said.kind) ? batchOf(said) : null;
    if (batch === null) return certify(said, own);
    if (batch.summary.requests > 0) latest = batch;
    return [...vote(signer.id as ReplicaId, said, own), ...copy(signer.id as ReplicaId, said, own)];
  }

  const silenced = speaker.saying(() => () => []);
  return (input, honest) => {
    // Its own replica's blocks must not get out in other ways either.
    const rest = silenced(input, honest).filter((effect) => liar.own(effect)?.kind !== "have-blocks");
    if (input.kind !== "message" || honest.some((effect) => effect.kind === "dropped" && effect.reason === "malformed"))
      return rest;
    const isRequest = input.signed.kind === "request" && input.via.role === "client";
    return [...rest, ...(isRequest ? liar.send(halves.flat(), input.signed) : answer(input.signed))];
  };
}

/** Replaces the liar's certificates by those of the runtime. They need no votes, which don't count for a block's id. */
function forBlockId(value: unknown): unknown {
  if (value instanceof Certificate) return new Certified(value.proof.name, Object.keys(value.common), value.common, []);
  if (Array.isArray(value)) return value.map(forBlockId);
  return isObject(value) && !(value instanceof Batch) ? mapFields(value, forBlockId) : value;
}
