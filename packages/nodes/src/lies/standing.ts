import { natural } from "@bft/basics/decode";
import * as v from "valibot";

/** The facts about lies to the application that go into the journal. */
export const lieFactSchemas = [
  /** The replica's ABCI connection has got a relay. */
  v.object({ kind: v.literal("falsifies"), replica: natural }),
  /** The application of `replica` has refused a proposal of `proposer`. */
  v.object({ kind: v.literal("refusal"), replica: natural, proposer: natural, height: natural, round: natural }),
  /** Honest replicas have agreed to a lie whose file says that they must refuse it. */
  v.object({
    kind: v.literal("unrefused"),
    replica: natural,
    lie: v.string(),
    height: natural,
    what: v.string(),
    isExact: v.boolean(),
  }),
  /** An honest replica has refused such a lie. */
  v.object({ kind: v.literal("challenged"), lie: v.string() }),
] as const;

type LieFact<Kind> = Extract<v.InferOutput<(typeof lieFactSchemas)[number]>, { kind: Kind }>;

/** A replica that has failed after it had lied to the application. Its own lie might be the cause. */
export type HurtLiar = Readonly<{ replica: number; why: string }>;

/**
 * Who counts as a liar because of a relay, and what the lies have shown.
 *
 * A lie can damage the liar's own application, so the liar is not judged even after it has stopped. But it has never
 * signed twice, and a wipe rebuilds its state from the decided blocks alone. So a wipe makes it honest again, and a
 * failure after that is a bug, whoever has lied.
 */
export class LiarStanding {
  readonly liars = new Set<number>();
  readonly hurt = new Map<number, HurtLiar>();
  /** The first refusal of an honest proposal by an honest replica. */
  refusal: LieFact<"refusal"> | null = null;
  /** Of the lies that must be refused: those that were, and the first that was not. */
  readonly challenges = new Set<string>();
  unrefused: LieFact<"unrefused"> | null = null;
  /** Up to this height, a replica that is honest again might have lied. A slow replica can log that proposal later. */
  readonly #liedUpTo = new Map<number, number>();

  mightHaveLiedAt(replica: number, height: number): boolean {
    return this.liars.has(replica) || height <= (this.#liedUpTo.get(replica) ?? 0);
  }

  noteWipe(replica: number, upTo: number): void {
    if (this.liars.delete(replica)) this.#liedUpTo.set(replica, upTo);
    this.hurt.delete(replica);
  }

  /** These return whether the fact is news. */
  noteFailure({ replica, why }: HurtLiar): boolean {
    if (this.hurt.has(replica)) return false;
    this.hurt.set(replica, { replica, why });
    return true;
  }

  noteRefusal(fact: LieFact<"refusal">): boolean {
    if (this.refusal !== null || this.mightHaveLiedAt(fact.proposer, fact.height)) return false;
    this.refusal = fact;
    return true;
  }

  noteChallenge(lie: string): boolean {
    if (this.challenges.has(lie)) return false;
    this.challenges.add(lie);
    return true;
  }

  noteUnrefused(fact: LieFact<"unrefused">): boolean {
    if (this.unrefused !== null && (this.unrefused.isExact || !fact.isExact)) return false;
    this.unrefused = fact;
    return true;
  }
}
