import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";

// Protocol Buffers without a schema. A field keeps its bytes, so a message can be changed in one place only.

/** One field of a message. `value` is null for a number of fixed width. */
export interface Field {
  readonly number: number;
  readonly value: bigint | Buffer | null;
  /** The field as it was encoded, with its tag. */
  readonly raw: Buffer;
}

type Value = Uint8Array | string | bigint | number;

export const NO_BYTES: Buffer = Buffer.alloc(0);

export function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

/** @throws if the bytes are no message */
export function fieldsOf(message: Buffer): readonly Field[] {
  const reader = new BinaryReader(message);
  const fields: Field[] = [];
  while (reader.pos < reader.len) {
    const start = reader.pos;
    const [number, type] = reader.tag();
    const value = readValue(reader, type);
    fields.push({ number, value, raw: message.subarray(start, reader.pos) });
  }
  return fields;
}

function readValue(reader: BinaryReader, type: WireType): Field["value"] {
  if (type === WireType.Varint) return BigInt(reader.int64());
  if (type === WireType.LengthDelimited) return asBuffer(reader.bytes());
  if (type !== WireType.Bit32 && type !== WireType.Bit64) throw new RangeError("proto3 has no groups");
  reader.skip(type);
  return null;
}

export function listAt(fields: readonly Field[], wanted: number): readonly Buffer[] {
  return fields.flatMap(({ number, value }) => (number === wanted && Buffer.isBuffer(value) ? [value] : []));
}

export function bytesAt(fields: readonly Field[], wanted: number): Buffer {
  return listAt(fields, wanted).at(-1) ?? NO_BYTES;
}

export function integerAt(fields: readonly Field[], wanted: number): bigint {
  const value = fields.findLast(({ number }) => number === wanted)?.value;
  return typeof value === "bigint" ? value : 0n;
}

function writeField(writer: BinaryWriter, number: number, value: Value): BinaryWriter {
  if (typeof value === "bigint" || typeof value === "number") return writer.tag(number, WireType.Varint).int64(value);
  writer.tag(number, WireType.LengthDelimited);
  return typeof value === "string" ? writer.string(value) : writer.bytes(value);
}

export function encodeField(number: number, value: bigint | Uint8Array): Buffer {
  return asBuffer(writeField(new BinaryWriter(), number, value).finish());
}

/** proto3 leaves out a field that has its default value. */
export function encodeUnlessEmpty(number: number, value: bigint | Uint8Array): Buffer {
  return encodeMessage({ [number]: value });
}

/**
 * Encodes values by their fields' numbers. As in proto3, a default value is left out, except within a list. So a list
 * of one value also stands for a field that is there even if it is empty.
 */
export function encodeMessage(fields: Readonly<Record<number, Value | readonly Value[]>>): Buffer {
  const isList = (value: Value | readonly Value[]): value is readonly Value[] => Array.isArray(value);
  const isDefault = (value: Value) =>
    (typeof value === "bigint" || typeof value === "number" ? Number(value) : value.length) === 0;
  const writer = new BinaryWriter();
  for (const [number, value] of Object.entries(fields)) {
    if (isList(value)) for (const each of value) writeField(writer, Number(number), each);
    else if (!isDefault(value)) writeField(writer, Number(number), value);
  }
  return asBuffer(writer.finish());
}

/** The message with other values for one field. All other fields keep their bytes and their order. */
export function withValues(fields: readonly Field[], wanted: number, values: readonly Uint8Array[]): Buffer {
  const before = fields.filter(({ number }) => number < wanted).map(({ raw }) => raw);
  const after = fields.filter(({ number }) => number > wanted).map(({ raw }) => raw);
  return Buffer.concat([...before, ...values.map((value) => encodeField(wanted, value)), ...after]);
}

export function withLength(message: Uint8Array): Buffer {
  return asBuffer(new BinaryWriter().bytes(message).finish());
}

/** A new writer for each of these few bytes would cost more than the call that they begin. */
const headWriter = new BinaryWriter();

/** The parts of `withLength(encodeField(number, value))`, without a copy of the value. */
export function framedField(number: number, value: Uint8Array): readonly Uint8Array[] {
  const head = headWriter.tag(number, WireType.LengthDelimited).uint32(value.length).finish();
  return [headWriter.uint32(head.length + value.length).finish(), head, value];
}

/** Where the message behind a length begins and ends. Null while the length itself is incomplete. */
export function boundsOf(head: Buffer): Readonly<{ start: number; end: number }> | null {
  const first = head[0] ?? 0x80;
  if (first < 0x80) return { start: 1, end: 1 + first };
  if (head.every((byte) => byte >= 0x80)) return null;
  const reader = new BinaryReader(head);
  const length = Number(reader.uint64());
  return { start: reader.pos, end: reader.pos + length };
}
