/**
 * The ways to find suspects. `npm run bench -- reports --without each` measures what each is worth.
 * - `questions` adds steps that the report's sentences don't blame.
 * - `rarity` compares the run with ordinary runs.
 * - `writes` adds the last write of each remembered field.
 */
export const TECHNIQUES = ["questions", "rarity", "writes"] as const;

export type Technique = (typeof TECHNIQUES)[number];
