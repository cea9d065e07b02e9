/** The ways to find suspects. `npm run bench -- reports --without each` measures what each is worth. */
export const TECHNIQUES = ["questions", "rarity", "writes"] as const;

export type Technique = (typeof TECHNIQUES)[number];
