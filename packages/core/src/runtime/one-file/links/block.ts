import type { Ports } from "../../../base/messages.ts";
import { encodeWire } from "../../../base/wire/cbor.ts";
import { Batch } from "../../replication/batch.ts";
import { shortDigest } from "../../trace/statements.ts";
import type { Block, Link } from "../declared.ts";
import type { Message } from "../interface.ts";
import type { Fields } from "../json.ts";
import { canonical, pack, partsIn } from "../replica/values.ts";
import { type FieldType, LINK, type MessageTable } from "../table/table.ts";

/** A message with links, of any protocol. */
export type AnyBlock = Block<Message>;

/**
 * The id covers the epoch, the author and all fields. As in `Replica.hash`, the votes of a certificate don't count.
 * Nor does the order of the fields: a liar could otherwise make rival blocks with one certificate.
 * @param from the author's seat
 */
export function blockOf(table: MessageTable, epoch: number, from: number, message: Message, hash: Ports["hash"]): AnyBlock {
  const type = table.get(message.kind) as FieldType;
  const links: Link[] = [];
  const inOrder = { kind: message.kind, ...(inDeclaredOrder(type, message, links) as Fields) };
  const { name, body, certificates } = pack(inOrder, epoch, null);
  const proven = certificates.length === 0 ? "" : canonical(partsIn([inOrder]));
  const link = Object.freeze({ round: message["round"], from, id: hash(encodeWire([epoch, from, name, body, proven])) });
  return Object.freeze({ round: link.round, from, id: link.id, link, links, message });
}

/** Copies the value with its fields in the order of the table, and adds its links to `links`. */
function inDeclaredOrder(type: FieldType, value: unknown, links: Link[]): unknown {
  if (value === null) return null;
  if (type.is === "nullable") return inDeclaredOrder(type.of, value, links);
  if (type.is === "list") return (value as unknown[]).map((item) => inDeclaredOrder(type.of, item, links));
  if (type.is !== "record") return value;
  if (type === LINK) links.push(value as Link);
  const fields: Record<string, unknown> = {};
  for (const [name, of] of type.fields) fields[name] = inDeclaredOrder(of, (value as Fields)[name], links);
  return fields;
}

/** Null if a correct replica can make such a block. */
export function whyMalformed({ round, links }: AnyBlock, replicas: number): string | null {
  if (round < 1) return "has round 0, but rounds count from 1";
  const isWrong = (link: Link) => link.round < 1 || link.round > round || link.from >= replicas;
  return links.some(isWrong) ? "links to a later round, or to a round or replica that does not exist" : null;
}

export function batchIn({ message: { batch } }: AnyBlock): Batch | null {
  return batch instanceof Batch ? batch : null;
}

/** True if the block only certifies another one of its author and round. People see both as one. */
export function isSeal({ message, links, round, from }: AnyBlock): boolean {
  return !("batch" in message) && links[0]?.round === round && links[0].from === from;
}

/** The name of a block in traces. */
export function shortIdOf(block: AnyBlock): string {
  return shortDigest((isSeal(block) ? (block.links[0] as Link) : block).id);
}
