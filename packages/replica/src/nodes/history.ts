import { ascending, range } from "@bft/core";
import * as v from "valibot";
import { natural } from "../text.js";
import type { Answers } from "./answers.js";

/** Hashes are compared for this many of each replica's latest heights. */
export const HEIGHTS_MAX = 10_000;
const FACTS_MAX = 1000;

const side = v.object({ replica: natural, hash: v.string() });

export const factSchema = v.variant("kind", [
  v.object({ kind: v.literal("twin"), replica: natural }),
  /** `operation` is shortened for people, and `digest` is that of the whole operation. */
  v.object({ kind: v.literal("acknowledged"), replica: natural, height: natural, operation: v.string(), digest: v.string() }),
  v.object({ kind: v.literal("failure"), replica: natural, why: v.string() }),
  /** The block at the height `block` proves that `replica` signed twice at `height`. */
  v.object({
    kind: v.literal("evidence"),
    replica: natural,
    height: natural,
    block: natural,
    hadNoTwin: v.optional(v.literal(true)),
  }),
  /** If both sides are the same replica, it has changed its own block. */
  v.object({ kind: v.literal("conflict"), height: natural, sides: v.tuple([side, side]) }),
]);

type AnyFact = v.InferOutput<typeof factSchema>;

/** Something that a verdict must remember, even after all nodes have restarted. */
export type Fact<Kind = AnyFact["kind"]> = Extract<AnyFact, { kind: Kind }>;

/** What the replicas have reported so far. It does no I/O. */
export class History {
  readonly requests: Fact<"acknowledged">[] = [];
  readonly evidence: Fact<"evidence">[] = [];
  /** The first failure of each replica. */
  readonly failures: Fact<"failure">[] = [];
  /** How many requests no longer fit into `requests`. */
  olderRequests = 0;
  readonly #liars = new Set<number>();
  /** The lowest conflict of each pair of replicas. */
  readonly #conflicts = new Map<string, Fact<"conflict">>();
  readonly #hashes: readonly Map<number, string>[];

  constructor(replicas: number) {
    this.#hashes = range(replicas).map(() => new Map());
  }

  get liars(): readonly number[] {
    return ascending(this.#liars);
  }

  /** A conflict between honest replicas stays a fork, even if one of them gets a twin later. */
  get fork(): Fact<"conflict"> | null {
    return [...this.#conflicts.values()].sort((a, b) => a.height - b.height)[0] ?? null;
  }

  hashesAt(height: number): readonly (string | null)[] {
    return this.#hashes.map((hashes) => hashes.get(height) ?? null);
  }

  /** Keeps the hash, and returns the facts that follow from the block. Nothing follows from the block of a liar. */
  read(replica: number, height: number, { hash, evidence }: Pick<Answers["blockAt"], "hash" | "evidence">): readonly Fact[] {
    const known = this.hashesAt(height);
    const hashes = this.#hashes[replica];
    hashes?.set(height, hash);
    if (hashes && hashes.size > HEIGHTS_MAX) hashes.delete(hashes.keys().next().value ?? 0);
    if (this.#liars.has(replica)) return [];
    const conflicts = known.flatMap((other, id): Fact[] => {
      if (other === null || other === hash || this.#liars.has(id)) return [];
      const [earlier, later] = [
        { replica: id, hash: other },
        { replica, hash },
      ];
      return [{ kind: "conflict", height, sides: id <= replica ? [earlier, later] : [later, earlier] }];
    });
    // A twin that the accused replica gets later must not excuse it.
    const standingOf = (accused: number) => (this.#liars.has(accused) ? {} : ({ hadNoTwin: true } as const));
    const proofs = evidence.map((proof): Fact => ({ kind: "evidence", ...proof, block: height, ...standingOf(proof.replica) }));
    return [...conflicts, ...proofs];
  }

  /** Returns whether the fact is new, and counts. */
  add(fact: Fact): boolean {
    switch (fact.kind) {
      case "twin":
        this.#liars.add(fact.replica);
        return true;
      case "acknowledged":
        if (this.#liars.has(fact.replica)) return false;
        this.requests.push(fact);
        this.olderRequests += this.requests.splice(0, this.requests.length - FACTS_MAX).length;
        return true;
      case "failure":
        if (this.#liars.has(fact.replica) || this.failures.some(({ replica }) => replica === fact.replica)) return false;
        this.failures.push(fact);
        return true;
      case "evidence":
        if (this.evidence.some(({ replica, block }) => replica === fact.replica && block >= fact.block)) return false;
        this.evidence.push(fact);
        this.evidence.splice(0, this.evidence.length - FACTS_MAX);
        return true;
      case "conflict": {
        const pair = fact.sides.map(({ replica }) => replica).join();
        if ((this.#conflicts.get(pair)?.height ?? Number.POSITIVE_INFINITY) <= fact.height) return false;
        this.#conflicts.set(pair, fact);
        return true;
      }
    }
  }
}

export function evidenceText({ replica, height, block }: Fact<"evidence">): string {
  return `replica ${replica} signed twice at height ${height}; the evidence is in block ${block}`;
}

export function forkText({ height, sides: [a, b] }: Fact<"conflict">): string {
  const isClear = a.hash.slice(0, 8) !== b.hash.slice(0, 8);
  const [first, second] = [a, b].map(({ hash }) => (isClear ? hash.slice(0, 8) : hash));
  if (a.replica === b.replica) return `at height ${height}, replica ${a.replica} first had block ${first}, and later ${second}`;
  return `at height ${height}, replica ${a.replica} has block ${first}, but replica ${b.replica} has ${second}`;
}
