import { compactBytes } from "../../base/bytes.ts";
import type { Digest } from "../../base/ids.ts";
import type { Ports } from "../../base/messages.ts";
import { encodeWire } from "../../base/wire/cbor.ts";
import { decodeBytes, type Field, list, struct, viewedBytes } from "../../base/wire/schema.ts";
import type { SlotStatus } from "../machine.ts";
import { authorOf } from "./epochs.ts";
import {
  type Claimed,
  type Command,
  checkCommand,
  claimed,
  clientCodec,
  command,
  type Request,
  WIRE_LIMITS,
} from "./messages.ts";
import type { CarriedBatch } from "./protocol.ts";
import { namesOf } from "./request-pool.ts";

type Summary = Pick<SlotStatus, "requests" | "operations" | "contains">;

function summaryOf(commands: readonly Command[]): Summary {
  return { requests: commands.length, operations: operationsIn({ commands }), contains: namesOf(commands) };
}

/** The commands in one Paxos instance or one entry of Raft's log. A no-op has none. */
export class Value<C extends Command = Command> {
  readonly digest: Digest;
  /** The encoding on the network and on disk, which the digest covers. */
  readonly bytes: Uint8Array;
  #commands: readonly C[] | null;
  #summary: Summary | null = null;

  constructor(commands: readonly C[], bytes: Uint8Array, digest: Digest) {
    this.digest = digest;
    this.bytes = bytes;
    this.#commands = commands;
  }

  get commands(): readonly C[] {
    return this.#commands ?? (this.unpack() as readonly C[]);
  }

  get summary(): Summary {
    return this.#summary ?? summaryOf(this.commands);
  }

  /** The decoded commands take several times as much memory as the bytes. */
  pack(): void {
    this.#summary = this.summary;
    this.#commands = null;
  }

  protected unpack(): readonly Command[] {
    return readList(commandList, this.bytes) ?? [];
  }
}

/** A value whose bytes also contain the clients' signatures. */
export class Batch extends Value<Request> {
  #requests: readonly Claimed<Request>[] | null;

  constructor(requests: readonly Claimed<Request>[], bytes: Uint8Array, digest: Digest) {
    super(requests.map(messageOf), bytes, digest);
    this.#requests = requests;
  }

  get requests(): readonly Claimed<Request>[] {
    return this.#requests ?? readList(requestList, this.bytes) ?? [];
  }

  override pack(): void {
    super.pack();
    this.#requests = null;
  }

  protected override unpack(): readonly Request[] {
    return this.requests.map(messageOf);
  }
}

const messageOf = ({ message }: Claimed<Request>) => message;

const REQUESTS_MAX = WIRE_LIMITS.batchOperationsMax;
/** The payloads are views of the batch's bytes, so copy a payload that must outlive its batch. */
const requestList = list(
  claimed<Request>(() => clientCodec, "request", viewedBytes(Number.MAX_SAFE_INTEGER)),
  REQUESTS_MAX,
);
/** Requests without their signatures, because crash-tolerant protocols trust the leader. */
const commandList = list(struct(command, checkCommand), REQUESTS_MAX);

function readList<T>(field: Field<readonly T[]>, bytes: Uint8Array): readonly T[] | null {
  // In CBOR, a command with one operation has nine items, so `itemsMax` allows ten for each request.
  const decoded = decodeBytes(bytes, { depthMax: 4, itemsMax: 10 * REQUESTS_MAX }, (value) => field.read(value, "requests"));
  return decoded.ok ? decoded.message : null;
}

/** The SHA-256 of an empty list in CBOR. */
export const EMPTY_DIGEST = "76be8b528d0075f7aae98d6fa57a6d3c83ae480a8469e668d7b0af968995ac71";

export function makeBatch(requests: readonly Claimed<Request>[], { hash }: Pick<Ports, "hash">): Batch {
  const bytes = encodeWire(requestList.write(requests));
  return new Batch(requests, bytes, hash(bytes));
}

/** Checks neither the digest nor the clients' signatures. */
export function readBatch(bytes: Uint8Array, digest: Digest): Batch | null {
  const kept = compactBytes(bytes);
  const requests = readList(requestList, kept);
  if (requests === null || requests.some(({ message, signerId }) => authorOf(message).id !== signerId)) return null;
  return new Batch(requests, kept, digest);
}

export function makeValue(commands: readonly Command[], { hash }: Pick<Ports, "hash">): Value {
  const bytes = encodeWire(commandList.write(commands));
  return new Value(commands, bytes, hash(bytes));
}

/** A new leader proposes no-ops: in Multi-Paxos to fill gaps, in Raft to find out what is committed. */
export function noOp(ports: Pick<Ports, "hash">): Value {
  return makeValue([], ports);
}

export function readValue(bytes: Uint8Array, { hash }: Pick<Ports, "hash">): Value | null {
  const commands = readList(commandList, bytes);
  return commands && new Value(commands, compactBytes(bytes), hash(bytes));
}

export function carriedBatch(seq: number, value: Value | null): readonly CarriedBatch[] {
  return value === null ? [] : [{ seq, digest: value.digest, operations: value.commands.flatMap((each) => each.operations) }];
}

export function operationsIn({ commands }: Pick<Value, "commands">): number {
  return commands.reduce((sum, { operations }) => sum + operations.length, 0);
}

/** A protocol with two rounds of votes must also put its prepares into `progress`. */
export function slotOf(
  seq: number,
  view: number,
  value: (Pick<SlotStatus, "digest"> & { readonly summary: Summary | undefined }) | null,
  progress: Pick<SlotStatus, "commits" | "committed" | "executed"> & Partial<SlotStatus>,
): SlotStatus {
  return {
    seq,
    view,
    digest: value?.digest ?? null,
    ...(value?.summary ?? summaryOf([])),
    prePrepared: true,
    prepares: [],
    prepared: false,
    ...progress,
    contrary: progress.contrary ?? [],
  };
}
