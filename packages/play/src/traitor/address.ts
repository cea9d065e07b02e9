/** The game follows the chapters about logs. */
export const TRAITOR_CHAPTER = 9;

/** Levels count from 1. */
export function addressOfLevel(level: number): string {
  return `#chapter=${TRAITOR_CHAPTER}${level === 1 ? "" : `&level=${level}`}`;
}

/** Null if the address doesn't lead to the game. */
export function levelIn(address: string): number | null {
  const fields = new URLSearchParams(address.slice(1));
  return fields.get("chapter") === String(TRAITOR_CHAPTER) ? Number(fields.get("level") ?? 1) : null;
}
