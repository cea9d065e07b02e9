import { bytesEqual, distinct, getOrCreate, groupBy, viewInEpoch } from "@bft/core";
import { chainKindOf } from "../recording/declaration.ts";
import type { MessageFields } from "../recording/notes.ts";
import type { Saying } from "../recording/reading.ts";
import { hasBatch, type SliceMessage, type TraceSlice } from "../recording/trace-slice.ts";

/** A message, a certificate or a part of a memory that names a batch. Its `details` can have the id of a block. */
export type BlockMention = Pick<Saying, "digest" | "view" | "seq"> & Readonly<{ details?: MessageFields }>;

/** Nobody can count more primes. */
const RIVALS_MAX = 3;

/**
 * The blocks of a report, and their ancestors. In a declared chain, `id` names a block, and `parent` its parent. In any
 * other file, the parent is a guess: the block at the previous number that the proposal mentions.
 */
export class ReportBlocks {
  readonly #slice: TraceSlice;
  readonly #isDeclared: boolean;
  /** True if votes must agree in the id of their block, so that those for one batch need not add up. */
  readonly #hasIds: boolean;
  readonly #proposals: ReadonlyMap<string, readonly SliceMessage[]>;
  readonly #byPlace: ReadonlyMap<string, readonly SliceMessage[]>;
  readonly #byId: ReadonlyMap<unknown, readonly SliceMessage[]>;
  readonly #mentionsIn: (details: MessageFields) => readonly BlockMention[];
  readonly #rivals = new Map<number, readonly SliceMessage[]>();
  readonly #roots = new Map<SliceMessage, string | null>();

  constructor(slice: TraceSlice, mentionsIn: (details: MessageFields) => readonly BlockMention[]) {
    const chainKind = chainKindOf(slice.protocol);
    const proposals = slice.messages.filter(({ phase, kind }) => phase === 0 || kind === chainKind);
    // A liar can give a block the id of another one, but no correct replica takes that.
    const isReal = ({ from, taken }: SliceMessage) => !slice.lies(from) || slice.correct.some((id) => taken.has(id));
    this.#slice = slice;
    this.#isDeclared = chainKind !== null;
    this.#hasIds = slice.certificates.some(({ same }) => same.includes("id"));
    this.#proposals = groupBy(proposals, ({ seq, digest }) => `${seq} ${digest}`);
    this.#byPlace = groupBy(proposals.filter(isReal), ({ seq, view }) => `${seq} ${viewInEpoch(view)}`);
    this.#byId = groupBy(proposals.filter(isReal), ({ details }) => details["id"]);
    this.#mentionsIn = mentionsIn;
  }

  isProposed(seq: number, digest: string): boolean {
    return this.#proposals.has(`${seq} ${digest}`);
  }

  /** The digest at the report's number: of the batch itself, or of the block that it extends. Null if unknown. */
  rootOf(about: BlockMention): string | null {
    const { digest, seq, details } = about;
    if (seq === null || seq === this.#slice.seq) return digest;
    if (seq < this.#slice.seq) return null;
    const id = this.#isDeclared ? details?.["id"] : undefined;
    const proposals = id === undefined ? this.#proposalsOf(about) : (this.#byId.get(id) ?? []);
    return onlyOf(proposals.map((each) => getOrCreate(this.#roots, each, () => this.#rootBehind(each))));
  }

  /** Null unless several blocks have this batch, view and number. Then 0 for the first of them, and so on. */
  twinIndexOf(about: BlockMention): number | null {
    const all = this.#hasIds ? distinct(this.#proposalsOf(about).map(({ details }) => details["id"])) : [];
    const real = all.filter((id) => this.#byId.has(id));
    const index = real.indexOf(about.details?.["id"]);
    return real.length > 1 && index >= 0 ? index : null;
  }

  /** The same for a later block, if its view has several on the same root, with different batches. */
  siblingIndexOf(about: BlockMention): number | null {
    const { seq, view, digest } = about;
    if (seq === null || seq <= this.#slice.seq || view === null) return null;
    const inPlace = this.#byPlace.get(`${seq} ${viewInEpoch(view)}`) ?? [];
    const digests = distinct(inPlace.filter((each) => this.rootOf(each) === this.rootOf(about)).map((each) => each.digest));
    return digests.length > 1 && digests.includes(digest) ? digests.indexOf(digest) : null;
  }

  /**
   * The same for blocks of another number whose ancestors are unknown, but from 1. Such a block is a message with a
   * batch. Null also if the mention fits several of them.
   */
  rivalIndexOf(about: BlockMention): number | null {
    const { seq, digest, details = {} } = about;
    if (seq === null || seq === this.#slice.seq || this.rootOf(about) !== null) return null;
    const rivals = getOrCreate(this.#rivals, seq, () => this.#blocksAt(seq));
    const agrees = ([field, value]: readonly [string, unknown]) => !(field in details) || isEqual(details[field], value);
    const [only, other] = rivals.filter((each) => each.digest === digest && Object.entries(each.details).every(agrees));
    return rivals.length > 1 && only !== undefined && other === undefined ? 1 + rivals.indexOf(only) : null;
  }

  #blocksAt(seq: number): readonly SliceMessage[] {
    const carriers = this.#slice.messages.filter((each) => each.seq === seq && hasBatch(each));
    const blocks = carriers.filter(({ kind }) => kind === carriers[0]?.kind);
    const versions = groupBy(blocks, ({ digest, details }) => JSON.stringify([digest, details]));
    return versions.size > RIVALS_MAX ? [] : [...versions.values()].map(([first]) => first);
  }

  /** Whether this proposal only passes on an equal one that its sender has got. */
  isEcho(message: SliceMessage): boolean {
    const { from, tick, phase, signed } = message;
    const isSource = (each: SliceMessage) =>
      each.from !== from && (each.taken.get(from) ?? tick + 1) <= tick && bytesEqual(each.signed.payload, signed.payload);
    return phase === 0 && this.#proposalsOf(message).some(isSource);
  }

  #proposalsOf({ digest, view, seq }: BlockMention): readonly SliceMessage[] {
    // Certificates count their views within the epoch.
    const isInView = (each: SliceMessage) => view !== null && viewInEpoch(each.view) === viewInEpoch(view);
    return this.#proposals.get(`${seq} ${digest}`)?.filter(isInView) ?? [];
  }

  #rootBehind({ seq, details }: SliceMessage): string | null {
    const named = this.#isDeclared ? (this.#byId.get(details["parent"]) ?? []) : this.#mentionsIn(details);
    const parents = named.filter((each) => each.seq === Number(seq) - 1);
    return onlyOf(parents.map((each) => this.rootOf(each)));
  }
}

function isEqual(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

function onlyOf(roots: readonly (string | null)[]): string | null {
  return distinct(roots).length === 1 ? (roots[0] ?? null) : null;
}
