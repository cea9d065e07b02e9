/** What an observer knows about the messages of one replica on one subject, such as its first votes in one round. */
export interface Testimony<Version> {
  /** True if the replica is set to lie. */
  readonly isLiar: boolean;
  /** What the messages say. Versions are compared with `===`. */
  readonly said: readonly Version[];
  /** What a correct replica could have said in its place. Null if the observer can't tell. */
  readonly truths: readonly Version[] | null;
  /** True if a correct replica has refused one of the messages as invalid. */
  readonly isRefused?: boolean;
}

/** The way in which messages are a lie. */
export type Falsehood = "two-faced" | "unfounded" | "refused";

/**
 * The definition of a lie, for accounts, charts, stories and the page. They differ only in what they know.
 * Null if the messages are no lie: a liar often tells the truth, and after silence a message could still come.
 */
export function falsehoodOf<Version>({ isLiar, said, truths, isRefused = false }: Testimony<Version>): Falsehood | null {
  if (!isLiar) return null;
  if (new Set(said).size > 1) return "two-faced";
  if (truths !== null && said.some((version) => !truths.includes(version))) return "unfounded";
  return isRefused ? "refused" : null;
}

/** The `truths` of an observer that learns them from the run. Until it has seen one, it can't tell. */
export function seenTruths<Version>(seen: readonly Version[]): readonly Version[] | null {
  return seen.length > 0 ? seen : null;
}
