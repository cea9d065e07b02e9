import {
  Certified,
  canonical,
  encodeWire,
  evidenceKind,
  type FieldType,
  type Kinds,
  kindsOf,
  type MessageTable,
  mismatchIn,
  objectOf,
  type Protocol,
  quorumsIn,
  type RuntimeProtocol,
  type Signed,
  type Tally,
  talliesOf,
  withoutNull,
} from "@bft/core";
import { Batch, claimOf, makeBatch } from "@bft/core/pbft";
import { type Invariant, invariantsOf, type Pins, type Plan } from "@bft/sim";
import { planFor } from "../../driver/plan.ts";
import { processesOf } from "../../replicas/processes.ts";
import { Certificate, Envelope, isPlain, type Message, withCertificates } from "./envelopes.ts";
import { Memo } from "./memo.ts";
import { ObservedTable } from "./observed-table.ts";
import { Skips } from "./questions.ts";

const HASHES_MAX = 20_000;

/** A module whose steps are counted. With false memory, even correct rules can loop for ever. */
export interface Interruptible {
  /** While `run` runs, such a loop throws an error, and doesn't end the command. */
  asLiar<T>(run: () => T): T;
}

/** Everything that all runs of one size of cluster share. */
export class Setting {
  readonly plan: Plan;
  readonly protocol: Protocol;
  readonly module: RuntimeProtocol & Partial<Interruptible>;
  readonly invariants: readonly Invariant[];
  readonly quorum: number;
  /** c, which is 0 unless the protocol declares it. */
  readonly crashes: number;
  readonly tallies: readonly Tally[];
  /** The kind of a proposal, and then the kinds of votes. */
  readonly phases: readonly string[];
  readonly viewField: string;
  readonly seqField: string;
  /** The search looks for a fork at the height after so many decisions. */
  readonly decidedBefore: number;
  /** One request of each client. Two are left at that height. */
  readonly requests: readonly Signed[];
  /** One batch for each request, and then the empty batch. */
  readonly batches: readonly Batch[];
  readonly kinds: Kinds;
  /** Null if the protocol declares its messages. */
  readonly observed: ObservedTable | null;
  /** What liars build their messages from. */
  readonly table: MessageTable;
  /** The value behind each result of `hash`. */
  readonly hashed = new Map<string, unknown>();
  /** The result of the latest call of `hash`. */
  latestHash: string | null = null;
  readonly skips = new Skips();
  /** Whether the protocol has been seen to keep something outside of `remember()`. */
  hasHiddenState = false;
  /** The shortest timer at whose end a replica has been seen to remember or execute something. */
  shortestWorkMs = Number.POSITIVE_INFINITY;
  #hashes = new Memo<string>();
  readonly #sha256: (bytes: Uint8Array) => string;
  readonly #pins: Pins;
  /** For each kind of evidence, the kind of its message. */
  readonly #owners: ReadonlyMap<string, string>;

  /** @throws RangeError if the protocol has no certificates, or does not work with these options */
  constructor(pins: Pins, decidedBefore = 0) {
    const plan = planFor(pins, [], 2 + decidedBefore);
    const { protocol, requests, partsOf } = processesOf(plan);
    if (protocol.plain === undefined) throw new RangeError(`${plan.protocol} has no certificates`);
    const { module, table } = protocol.plain;
    const system = quorumsIn(protocol, plan);
    const { ports } = partsOf(0);
    this.plan = plan;
    this.decidedBefore = decidedBefore;
    this.protocol = protocol;
    this.module = module;
    this.invariants = invariantsOf(plan);
    this.quorum = system.quorum;
    this.crashes = system.crashes ?? 0;
    this.tallies = talliesOf(module, system);
    this.phases = module.phases ?? [];
    this.viewField = module.words?.view ?? "view";
    this.seqField = module.words?.seq ?? "seq";
    this.requests = requests.map(({ signed }) => signed);
    this.batches = [...this.requests.map((each) => [claimOf(each)]), []].map((claims) => makeBatch(claims as never, ports));
    this.kinds = kindsOf(module, this.tallies);
    this.observed = table === null ? new ObservedTable() : null;
    this.table = table ?? (this.observed as ObservedTable).table;
    this.#sha256 = ports.hash;
    this.#pins = pins;
    const pairs = [...this.table.keys()].map((kind) => [evidenceKind(kind), kind] as const);
    this.#owners = new Map(pairs.filter(([evidence]) => module.addedKinds?.includes(evidence)));
  }

  /** The same cluster at its first height, without what runs have taught this setting. */
  anew(): Setting {
    return new Setting(this.#pins);
  }

  planWith(liars: readonly number[]): Plan {
    return planFor(this.#pins, liars, this.requests.length);
  }

  /** The kinds of messages that have a certificate, a record or a list. */
  get kindsWithProofs(): readonly string[] {
    return this.forgeable.filter((kind) => [...(this.table.get(kind)?.fields.values() ?? [])].some(isProof));
  }

  /** The kinds whose content the file's own rules judge. `bft` checks the others, which only pass true things on. */
  get forgeable(): readonly string[] {
    return [...this.table.keys()].filter((kind) => !this.isRelay(kind));
  }

  /** Whether some kind of message has attached fields. */
  get hasEvidence(): boolean {
    return this.#owners.size > 0;
  }

  isRelay(kind: string): boolean {
    return this.module.addedKinds?.includes(kind) === true && !this.#owners.has(kind);
  }

  /** For evidence, the kind of its message, whose fate it shares. Otherwise, the kind itself. */
  ownerOf(kind: string): string {
    return this.#owners.get(kind) ?? kind;
  }

  /** Evidence counts only together with its signed part. */
  withSignedPart(lie: Envelope): readonly Envelope[] {
    const kind = this.#owners.get(lie.message.kind);
    if (kind === undefined) return [lie];
    const signed = objectOf([...(this.table.get(kind)?.fields.keys() ?? [])], (field) => lie.message[field]);
    return [lie, this.envelope(lie.from, { ...signed, kind }, lie.view)];
  }

  isVote({ message: { kind } }: Envelope): boolean {
    return this.phases.indexOf(kind) > 0 || this.tallies.some(({ of }) => of === kind);
  }

  hasAllRequests(executed: readonly Batch[]): boolean {
    return this.requestsIn(executed) === this.requests.length;
  }

  requestsIn(executed: readonly Batch[]): number {
    return this.requests.filter((_, i) => executed.includes(this.batches[i] as Batch)).length;
  }

  envelope(from: number, message: Message, view: number): Envelope {
    return new Envelope(from, message, view, message[this.viewField], message[this.seqField]);
  }

  /** Gives the same digests as a real replica, so that scripts can contain them. */
  hash(value: unknown): string {
    this.latestHash = this.#hashes.get(value, () => this.#newHash(value));
    return this.latestHash;
  }

  #newHash(value: unknown): string {
    if (this.hashed.size >= HASHES_MAX) {
      this.hashed.clear();
      this.#hashes = new Memo();
    }
    const withoutVotes = (certificate: Certificate) => {
      const { name, same } = Certificate.tallyOf(certificate);
      return new Certified(name, same, certificate, []);
    };
    const digest = this.#sha256(encodeWire(canonical(withCertificates(value, withoutVotes))));
    this.hashed.set(digest, value);
    return digest;
  }

  isAsDeclared(message: Message): boolean {
    if (this.observed !== null) return hasOnlyWholeNumbers(message);
    const type = this.table.get(message.kind);
    if (type === undefined) return false;
    const mismatch = mismatchIn(type, message, {
      lengthOf: (max) => (typeof max === "number" ? max : this.plan.replicas),
      isPart: (part, value) =>
        part.is === "batch"
          ? value instanceof Batch
          : value instanceof Certificate && Certificate.tallyOf(value).name === part.name,
    });
    return mismatch === null;
  }
}

/** A twin with false memory can compute anything, but no message can carry NaN. */
function hasOnlyWholeNumbers(value: unknown): boolean {
  return isPlain(value)
    ? Object.values(value).every(hasOnlyWholeNumbers)
    : typeof value !== "number" || Number.isSafeInteger(value);
}

/** Whether a field of this type can justify a claim. */
export function isProof(type: FieldType): boolean {
  const { is } = withoutNull(type);
  return is !== "simple" && is !== "batch";
}

/** Who lies in a run. A liar can run a copy of the protocol, its twin, to learn what it might say. */
export interface Roles {
  readonly setting: Setting;
  readonly liars: readonly number[];
  readonly correct: readonly number[];
  /** Whether all correct replicas restart before each try. */
  readonly restarts?: boolean;
}
