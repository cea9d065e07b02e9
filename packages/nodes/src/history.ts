import { natural } from "@bft/basics/decode";
import { ascending, range } from "@bft/core";
import { sha256 } from "@bft/net";
import * as v from "valibot";
import type { Answers } from "./answers.ts";
import { LiarStanding, lieFactSchemas } from "./lies/standing.ts";
import { acknowledgedSchema, type Request, Requests } from "./requests.ts";
import { amnesiaSchema, Wipes, wipeSchema } from "./wipes.ts";

/** Hashes are compared for this many of each replica's latest heights. */
export const HEIGHTS_MAX = 10_000;
const EVIDENCE_MAX = 1000;
/** A block can be read before its request is acknowledged. So each replica's latest operations are kept. */
const DIGESTS_MAX = 20_000;

export const digestOf = (operation: string): string => sha256(Buffer.from(operation));

const side = v.object({ replica: natural, hash: v.string() });

export const factSchema = v.variant("kind", [
  v.object({ kind: v.literal("twin"), replica: natural }),
  ...lieFactSchemas,
  wipeSchema,
  amnesiaSchema,
  /** A wiped replica has passed the height of its wipe. */
  v.object({ kind: v.literal("rejoined"), replica: natural }),
  /** What a replica runs from now on. Null stands for what the cluster began with. */
  v.object({ kind: v.literal("programs"), replica: natural, program: v.nullable(v.string()), app: v.nullable(v.string()) }),
  v.object({ kind: v.literal("started"), replica: natural }),
  /** A running node has dropped its oldest blocks without saying so. */
  v.object({ kind: v.literal("prunes") }),
  acknowledgedSchema,
  /** A check has found the held requests up to this one. */
  v.object({ kind: v.literal("settled"), height: natural, digest: v.string() }),
  /** Since a restart, `replica` refuses the block of an acknowledged request, and nothing says that it prunes. */
  v.object({ kind: v.literal("vanished"), replica: natural, height: natural, digest: v.string() }),
  /** Whether the block of an acknowledged request contained it, when that block was read from `replica`. */
  v.object({ kind: v.literal("found"), replica: natural, height: natural, digest: v.string(), isPresent: v.boolean() }),
  /** A request has got no answer, although blocks came. */
  v.object({ kind: v.literal("overdue"), operation: v.string(), digest: v.string() }),
  /** The overdue request is in a block after all. */
  v.object({ kind: v.literal("included") }),
  v.object({ kind: v.literal("failure"), replica: natural, why: v.string() }),
  /** A node has ended without a command of bft, but perhaps not by its own fault. */
  v.object({ kind: v.literal("ended"), replica: natural, why: v.string(), wasKilled: v.boolean() }),
  /** The block at the height `block` proves that `replica` signed twice at `height`. */
  v.object({
    kind: v.literal("evidence"),
    replica: natural,
    height: natural,
    block: natural,
    hadNoTwin: v.optional(v.literal(true)),
    hadForgotten: v.optional(v.literal(true)),
  }),
  /** If both sides are the same replica, it has changed its own block. */
  v.object({ kind: v.literal("conflict"), height: natural, sides: v.tuple([side, side]) }),
]);

type AnyFact = v.InferOutput<typeof factSchema>;

/** Something that a verdict must remember, even after all nodes have restarted. */
export type Fact<Kind = AnyFact["kind"]> = Extract<AnyFact, { kind: Kind }>;

/** An acknowledged request that replicas lacked while they were honest. */
export interface Loss {
  readonly request: Fact<"acknowledged">;
  readonly replicas: readonly number[];
  /** True if its whole block is gone. */
  readonly hasVanished: boolean;
  /** True if too many replicas had lost their data before. */
  readonly isExcused: boolean;
}

/** The digests of the operations in one replica's latest blocks, by height. */
class RecentOperations {
  readonly byHeight = new Map<number, ReadonlySet<string>>();
  #size = 0;

  keep(height: number, digests: ReadonlySet<string>): void {
    this.#forget(height);
    for (const oldest of this.byHeight.keys()) {
      if (this.#size + this.byHeight.size <= DIGESTS_MAX) break;
      this.#forget(oldest);
    }
    this.byHeight.set(height, digests);
    this.#size += digests.size;
  }

  #forget(height: number): void {
    this.#size -= this.byHeight.get(height)?.size ?? 0;
    this.byHeight.delete(height);
  }
}

/** What the replicas have reported so far. It does no I/O. */
export class History {
  readonly acknowledged = new Requests();
  readonly evidence: Fact<"evidence">[] = [];
  /** The first failure of each replica. */
  readonly failures: Fact<"failure">[] = [];
  /** The first end of each kind, for each replica. */
  readonly ends: Fact<"ended">[] = [];
  readonly wipes = new Wipes();
  readonly standing = new LiarStanding();
  readonly programs = new Map<number, Fact<"programs">>();
  /** The latest overdue request, unless another one was acknowledged since. */
  overdue: Fact<"overdue"> | null = null;
  /** The latest height at which an honest replica's block has any operation. */
  lastFilled = 0;
  prunes = false;
  /** The first loss that is excused, and the first one that is not. */
  readonly #losses = new Map<boolean, Loss>();
  readonly #twinned = new Set<number>();
  /** The lowest conflict of each pair of replicas. */
  readonly #conflicts = new Map<string, Fact<"conflict">>();
  readonly #hashes: readonly Map<number, string>[];
  readonly #recent: readonly RecentOperations[];

  constructor(replicas: number) {
    this.#hashes = range(replicas).map(() => new Map());
    this.#recent = range(replicas).map(() => new RecentOperations());
  }

  get requests(): readonly Fact<"acknowledged">[] {
    return this.acknowledged.all;
  }

  get olderRequests(): number {
    return this.acknowledged.dropped;
  }

  get losses(): readonly Loss[] {
    return [...this.#losses.values()];
  }

  get liars(): readonly number[] {
    return ascending(new Set([...this.#twinned, ...this.standing.liars]));
  }

  #isLiar(replica: number): boolean {
    return this.#twinned.has(replica) || this.standing.liars.has(replica);
  }

  /** Whether the replica is a liar only because of a relay. Its failure is then no verdict, but must be noticed. */
  #hasOnlyFalsified(replica: number): boolean {
    return this.standing.liars.has(replica) && !this.#twinned.has(replica);
  }

  /** A conflict between honest replicas stays a fork, even if one of them gets a twin later. */
  get fork(): Fact<"conflict"> | null {
    return [...this.#conflicts.values()].sort((a, b) => a.height - b.height)[0] ?? null;
  }

  hashesAt(height: number): readonly (string | null)[] {
    return this.#hashes.map((hashes) => hashes.get(height) ?? null);
  }

  /** Whether the replica's block contained one of `requests` whenever it was read. Null if it never was. */
  wasPresent(request: Request, replica: number): boolean | null {
    return this.acknowledged.wasPresent(request, replica);
  }

  /** What the latest blocks say about a request. */
  lookUp({ height, digest }: Request): readonly Fact[] {
    return this.#recent.flatMap(({ byHeight }, replica): Fact[] => {
      const digests = byHeight.get(height);
      return digests === undefined ? [] : [{ kind: "found", replica, height, digest, isPresent: digests.has(digest) }];
    });
  }

  /** Keeps the hash, and returns the facts that follow from the block. Nothing follows from the block of a liar. */
  read(replica: number, height: number, { hash, evidence, operations }: Answers["blockAt"]): readonly Fact[] {
    const known = this.hashesAt(height);
    const hashes = this.#hashes[replica];
    hashes?.set(height, hash);
    if (hashes && hashes.size > HEIGHTS_MAX) hashes.delete(hashes.keys().next().value ?? 0);
    if (this.#isLiar(replica)) return [];
    const conflicts = known.flatMap((other, id): Fact[] => {
      if (other === null || other === hash || this.#isLiar(id)) return [];
      const [earlier, later] = [
        { replica: id, hash: other },
        { replica, hash },
      ];
      return [{ kind: "conflict", height, sides: id <= replica ? [earlier, later] : [later, earlier] }];
    });
    const proofs = evidence.map((proof): Fact => ({ kind: "evidence", ...proof, block: height, ...this.#standingOf(proof) }));
    return [...conflicts, ...proofs, ...(operations === undefined ? [] : this.#readOperations(replica, height, operations))];
  }

  /** A twin or a wipe that comes later must not excuse the accused replica. Nor does a relay, which signs nothing. */
  #standingOf({ replica, height }: Answers["blockAt"]["evidence"][number]): Pick<Fact<"evidence">, "hadNoTwin" | "hadForgotten"> {
    if (this.#twinned.has(replica)) return {};
    return this.wipes.excuses(replica, height) ? { hadForgotten: true } : { hadNoTwin: true };
  }

  #readOperations(replica: number, height: number, operations: readonly string[]): readonly Fact[] {
    const digests = new Set(operations.map(digestOf));
    this.#recent[replica]?.keep(height, digests);
    if (digests.size > 0) this.lastFilled = Math.max(this.lastFilled, height);
    const found = this.requests.filter((request) => request.height === height).flatMap((request) => this.lookUp(request));
    return this.overdue !== null && digests.has(this.overdue.digest) ? [...found, { kind: "included" }] : found;
  }

  #addFound(fact: Fact<"found" | "vanished">): boolean {
    const request = this.acknowledged.find(fact);
    const isPresent = fact.kind === "found" && fact.isPresent;
    if (request === undefined || !this.acknowledged.noteFound(request, fact.replica, isPresent)) return false;
    if (!isPresent && !this.#isLiar(fact.replica)) this.#addLoss(request, fact.replica, fact.kind === "vanished");
    return true;
  }

  #addLoss(request: Fact<"acknowledged">, replica: number, hasVanished: boolean): void {
    const firstHarmed = Math.min(request.height, this.fork?.height ?? request.height);
    const isExcused = firstHarmed <= (this.wipes.excess?.upTo ?? -1);
    const loss = this.#losses.get(isExcused) ?? { request, replicas: [], hasVanished, isExcused };
    if (loss.request === request) this.#losses.set(isExcused, { ...loss, replicas: ascending([...loss.replicas, replica]) });
  }

  /** The first evidence against an honest replica is never dropped. */
  #addEvidence(fact: Fact<"evidence">): boolean {
    if (this.evidence.some(({ replica, block }) => replica === fact.replica && block >= fact.block)) return false;
    if (this.evidence.push(fact) > EVIDENCE_MAX) this.evidence.splice(this.evidence[0]?.hadNoTwin ? 1 : 0, 1);
    return true;
  }

  #addEnd(end: Fact<"ended">): boolean {
    if (this.#hasOnlyFalsified(end.replica) && !end.wasKilled) return this.standing.noteFailure(end);
    const isKnown = this.ends.some(({ replica, wasKilled }) => replica === end.replica && wasKilled === end.wasKilled);
    if (isKnown || this.#isLiar(end.replica)) return false;
    this.ends.push(end);
    return true;
  }

  /** Returns whether the fact is new, and counts. */
  add(fact: Fact): boolean {
    switch (fact.kind) {
      case "twin":
        this.#twinned.add(fact.replica);
        return true;
      case "falsifies":
        this.standing.liars.add(fact.replica);
        return true;
      case "refusal":
        return !this.#isLiar(fact.replica) && !this.#isLiar(fact.proposer) && this.standing.noteRefusal(fact);
      case "unrefused":
        return this.standing.noteUnrefused(fact);
      case "challenged":
        return this.standing.noteChallenge(fact.lie);
      case "wiped":
      case "amnesia":
        if (fact.kind === "wiped") this.acknowledged.noteWipe(fact.replica);
        if (fact.kind === "wiped") this.standing.noteWipe(fact.replica, fact.upTo);
        // A loss explains no fork that came before it.
        this.wipes.add({ ...fact, isTooMuch: fact.isTooMuch && this.fork === null });
        return true;
      case "rejoined":
        return this.wipes.end(fact.replica);
      case "programs":
        this.programs.set(fact.replica, fact);
        return true;
      case "acknowledged":
        if (this.#isLiar(fact.replica)) return false;
        this.acknowledged.add(fact);
        this.overdue = null;
        return true;
      case "started":
        this.acknowledged.noteStart(fact.replica);
        return true;
      case "settled":
        this.acknowledged.release(fact);
        return true;
      case "prunes":
        this.prunes = true;
        return true;
      case "found":
      case "vanished":
        return this.#addFound(fact);
      case "overdue":
        this.overdue = fact;
        return true;
      case "included":
        this.overdue = null;
        return true;
      case "ended":
        return this.#addEnd(fact);
      case "failure":
        if (this.#hasOnlyFalsified(fact.replica)) return this.standing.noteFailure(fact);
        if (this.#isLiar(fact.replica) || this.failures.some(({ replica }) => replica === fact.replica)) return false;
        this.failures.push(fact);
        return true;
      case "evidence":
        return this.#addEvidence(fact);
      case "conflict": {
        const pair = fact.sides.map(({ replica }) => replica).join();
        if ((this.#conflicts.get(pair)?.height ?? Number.POSITIVE_INFINITY) <= fact.height) return false;
        this.#conflicts.set(pair, fact);
        return true;
      }
    }
  }
}

export function evidenceText({ replica, height, block, hadForgotten }: Fact<"evidence">): string {
  const cause = hadForgotten ? ", after it had lost what it signed" : "";
  return `replica ${replica} signed twice at height ${height}${cause}; the evidence is in block ${block}`;
}

export function forkText({ height, sides: [a, b] }: Fact<"conflict">): string {
  const isClear = a.hash.slice(0, 8) !== b.hash.slice(0, 8);
  const [first, second] = [a, b].map(({ hash }) => (isClear ? hash.slice(0, 8) : hash));
  if (a.replica === b.replica) return `at height ${height}, replica ${a.replica} first had block ${first}, and later ${second}`;
  return `at height ${height}, replica ${a.replica} has block ${first}, but replica ${b.replica} has ${second}`;
}

export function refusalText({ replica, proposer, height, round }: Fact<"refusal">): string {
  const whose = replica === proposer ? "its own proposal" : `the proposal of replica ${proposer}, which is honest too`;
  return `at height ${height}, round ${round}, the application of replica ${replica} refused ${whose}`;
}
