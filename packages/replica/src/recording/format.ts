import { crc32 } from "node:zlib";
import { orNull } from "@bft/basics/errors";
import type { Effect, Input, Principal, Signed } from "@bft/core";
import { type Envelope, principalOf, ROLE_CODES, SIGNATURE_BYTES } from "@bft/net";
import type { RingBounds } from "../disk/ring.ts";

/**
 * Each file (segment) of a recording is a sequence of items. An item has a length, a CRC-32, a kind and a body.
 * Numbers are big-endian.
 */
export const ITEM = { header: 1, base: 2, entries: 3, record: 4, baseEnd: 5, input: 6 } as const;

export const RECORDING_BOUNDS: RingBounds = { segmentBytesMax: 8 << 20, totalBytesMax: 64 << 20, segmentsMax: 256 };

const FRAME_BYTES = 8;
/** A larger id means that the data is damaged. */
const ID_MAX = 0xffff;

const INPUT = { start: 0, "timer-fired": 1, message: 2 } as const;

export interface RecordedInput {
  readonly at: number;
  readonly input: RawInput;
  /** One mark for each honest effect, even if the replica lied. */
  readonly marks: readonly EffectMark[];
}

export type RawInput =
  | { readonly kind: "start" }
  | { readonly kind: "timer-fired"; readonly timer: string }
  | ({ readonly kind: "message" } & RecordedMessage);

/** The payload is not decoded yet. The replica has checked the signature. */
export type RecordedMessage = Envelope & { readonly via: Principal };

export function encodeItem(kind: number, body: Uint8Array): Buffer {
  const item = Buffer.allocUnsafe(FRAME_BYTES + 1 + body.length);
  item[FRAME_BYTES] = kind;
  item.set(body, FRAME_BYTES + 1);
  frame(item);
  return item;
}

export function jsonItem(kind: number, value: unknown): Buffer {
  return encodeItem(kind, Buffer.from(JSON.stringify(value)));
}

export function inputBytesMax(input: Input, effects: readonly Effect[]): number {
  return FRAME_BYTES + 64 + contentBytes(input) + 5 * effects.length;
}

export function contentBytes(input: Input): number {
  if (input.kind === "start") return 0;
  if (input.kind === "timer-fired") return 4 * input.timer.length;
  return SIGNATURE_BYTES + input.signed.payload.length + (input.signed.attachment?.length ?? 0);
}

/** Returns the position after the item. `at` is the input's time. */
export function encodeInput(buffer: Buffer, start: number, at: number, input: Input, effects: readonly Effect[]): number {
  let end = buffer.writeUInt8(ITEM.input, start + FRAME_BYTES);
  end = buffer.writeDoubleBE(at, end);
  end = buffer.writeUInt8(INPUT[input.kind], end);
  if (input.kind === "timer-fired") end = writeBytes(buffer, end, Buffer.from(input.timer));
  if (input.kind === "message") {
    const { signer, signature, payload, attachment } = input.signed;
    end = writePrincipal(buffer, end, signer);
    end = writePrincipal(buffer, end, input.via);
    buffer.set(signature, end);
    end = writeBytes(buffer, end + SIGNATURE_BYTES, payload);
    end = buffer.writeUInt8(attachment === null ? 0 : 1, end);
    if (attachment !== null) end = writeBytes(buffer, end, attachment);
  }
  end = buffer.writeUInt32BE(effects.length, end);
  for (const effect of effects) {
    end = buffer.writeUInt8(CODES[effect.kind], end);
    end = buffer.writeUInt32BE(checksum(effect), end);
  }
  frame(buffer.subarray(start, end));
  return end;
}

function writePrincipal(buffer: Buffer, at: number, { role, id }: Principal): number {
  return buffer.writeUInt32BE(id, buffer.writeUInt8(ROLE_CODES[role], at));
}

function writeBytes(buffer: Buffer, at: number, bytes: Uint8Array): number {
  buffer.set(bytes, buffer.writeUInt32BE(bytes.length, at));
  return at + 4 + bytes.length;
}

function frame(item: Buffer): void {
  const body = item.subarray(FRAME_BYTES);
  item.writeUInt32BE(body.length, 0);
  item.writeUInt32BE(crc32(body), 4);
}

/** `end` is the position after the item in its segment. */
export type Item = Readonly<{ kind: number; body: Buffer; end: number }>;

/** Stops at the first item that is incomplete or damaged. */
export function* itemsIn(segment: Buffer): Generator<Item> {
  for (let at = 0; at + FRAME_BYTES < segment.length;) {
    const length = segment.readUInt32BE(at);
    const end = at + FRAME_BYTES + length;
    if (length === 0 || end > segment.length) return;
    const content = segment.subarray(at + FRAME_BYTES, end);
    if (crc32(content) !== segment.readUInt32BE(at + 4)) return;
    yield { kind: content.readUInt8(), body: content.subarray(1), end };
    at = end;
  }
}

export function decodeInput(body: Buffer): RecordedInput | null {
  let end = 0;
  const raw = (length: number): Buffer => {
    const from = end;
    end += length;
    if (end > body.length) throw new RangeError("past the end");
    return body.subarray(from, end);
  };
  const u8 = (): number => raw(1).readUInt8();
  const u32 = (): number => raw(4).readUInt32BE();
  const bytes = (): Buffer => raw(u32());
  const principal = (): Principal => {
    const found = principalOf(u8(), u32());
    if (found === null || found.id > ID_MAX) throw new RangeError("no such principal");
    return found;
  };
  const rawInput = (): RawInput => {
    const kind = u8();
    if (kind === INPUT.start) return { kind: "start" };
    if (kind === INPUT["timer-fired"]) return { kind: "timer-fired", timer: bytes().toString("utf8") };
    if (kind !== INPUT.message) throw new RangeError("no such kind of input");
    const [signer, via, signature, payload] = [principal(), principal(), raw(SIGNATURE_BYTES), bytes()];
    return { kind: "message", signer, via, signature, payload, attachment: u8() === 0 ? null : bytes() };
  };
  return orNull(() => {
    const at = raw(8).readDoubleBE();
    const input = rawInput();
    const count = u32();
    if (!Number.isFinite(at) || end + 5 * count !== body.length) return null;
    return { at, input, marks: Array.from({ length: count }, () => ({ code: u8(), sum: u32() })) };
  });
}

/** Recordings contain these numbers, so they must never change. */
const CODES: Readonly<Record<Effect["kind"], number>> = {
  persist: 0,
  send: 1,
  broadcast: 2,
  reply: 3,
  "start-timer": 4,
  "cancel-timer": 5,
  executed: 6,
  abstaining: 7,
  "votes-again": 8,
  "state-installed": 9,
  "checkpoint-stable": 10,
  "view-change-started": 11,
  "view-entered": 12,
  dropped: 13,
  evidence: 14,
  "epoch-began": 15,
  ended: 16,
  succeeded: 17,
  "told-itself": 18,
  decided: 19,
  "round-entered": 20,
  locked: 21,
  voted: 22,
  "block-received": 23,
  "block-added": 24,
  "leader-decided": 25,
  "instance-began": 26,
  "round-began": 27,
  told: 28,
  heard: 29,
  "round-ended": 30,
  tossed: 31,
  output: 32,
  "instance-ended": 33,
  "instance-forgotten": 34,
  "rules-failed": 35,
  waits: 36,
};
const KINDS = Object.keys(CODES);

/** Identifies an effect by its kind and a CRC-32 of its content. */
export type EffectMark = Readonly<{ code: number; sum: number }>;

/** Returns "unknown" for a kind that a later release has added. */
export function markKind({ code }: EffectMark): string {
  return KINDS[code] ?? "unknown";
}

/**
 * For a message, the checksum covers the signature instead of the payload. That works because signing is deterministic.
 * For an execution, it omits the results, because a different result would also show in replies and checkpoints.
 */
export function checksum(effect: Effect): number {
  switch (effect.kind) {
    case "persist":
      return crc32(effect.record);
    case "send":
    case "reply":
      return message(effect.signed, crc32(String(effect.to)));
    case "broadcast":
      return message(effect.signed, 0);
    case "told-itself":
      return message(effect.own, 0);
    case "succeeded":
      return message(effect.proof, 0);
    case "start-timer":
      return crc32(`${effect.timer} ${effect.delayMs}`);
    case "cancel-timer":
      return crc32(effect.timer);
    case "executed":
      return crc32(`${effect.seq} ${effect.view} ${effect.digest}`);
    case "leader-decided":
      return crc32(JSON.stringify({ ...effect, grounds: undefined }));
    case "checkpoint-stable":
      return effect.records.reduce((sum, record) => crc32(record, sum), crc32(`${effect.seq} ${effect.stateDigest}`));
    case "evidence":
      return message(effect.second, message(effect.first, crc32(String(effect.accused))));
    default:
      return crc32(JSON.stringify(effect));
  }
}

function message({ signature, attachment }: Signed, before: number): number {
  const sum = crc32(signature, before);
  return attachment === null ? sum : crc32(attachment, sum);
}
