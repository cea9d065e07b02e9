// How much the tests try. CI does little work with a fixed seed, so that a commit always gets the same verdict. The nightly tier
// runs the same files at their full size, with a new seed.
//
// A test that says "some run shows this" must not depend on the luck of a new seed. So `seeds` and `SEEDS` always begin with the
// seeds of CI: if those runs show it, then the runs of every night show it too.

const profile = process.env["BFT_TEST_PROFILE"] || "ci";
if (profile !== "ci" && profile !== "nightly") throw new RangeError(`BFT_TEST_PROFILE must be ci or nightly, not ${profile}`);

const seed = process.env["BFT_TEST_SEED"] || "1";
if (!/^[1-9]\d{0,4}$/.test(seed)) throw new RangeError(`BFT_TEST_SEED must be a number from 1 to 99999, not ${seed}`);

/** The seed of fast-check and of all campaigns. A test that uses it must pass with every seed. */
export const SEED = Number(seed);

/** The seed of CI, and then `SEED` if that is another one. */
export const SEEDS: readonly number[] = [...new Set([1, SEED])];

/** Chooses a size, such as a number of runs or a list of protocols. */
export function scaled<T>(ci: T, nightly: T): T {
  return profile === "ci" ? ci : nightly;
}

/** Returns the seeds of a campaign: 1 to `ciCount`, and then the consecutive seeds that belong to `SEED`. */
export function seeds(ciCount: number, nightlyCount: number): readonly number[] {
  const from = (first: number, length: number) => Array.from({ length }, (_, index) => first + index);
  return [...new Set([...from(1, ciCount), ...from(1 + (SEED - 1) * nightlyCount, scaled(ciCount, nightlyCount))])];
}

/** Returns all rows of a matrix in the nightly tier, and the chosen ones in CI. */
export function matrix<Row>(rows: readonly Row[], isInCi: (row: Row, index: number) => boolean): readonly Row[] {
  const chosen = rows.filter(isInCi);
  if (chosen.length === 0) throw new RangeError("CI must run at least one row of each matrix");
  return scaled(chosen, rows);
}

/** Returns all pairs in the nightly tier. CI gets the fewest pairs in which each row and each column occurs. */
export function crossed<Row, Column>(rows: readonly Row[], columns: readonly Column[]): readonly (readonly [Row, Column])[] {
  const shorter = Math.min(rows.length, columns.length);
  return rows.flatMap((row, i) => matrix(columns, (_, j) => i % shorter === j % shorter).map((column) => [row, column] as const));
}
