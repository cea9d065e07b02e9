import { CHECKER_GROUPS } from "@bft/observe";

/** What a check of `bft check` means, in a user's words. */
export function meaningOf(name: string): string | null {
  const group = Object.values(CHECKER_GROUPS).find((checkers) => Object.hasOwn(checkers, name));
  return group?.[name]?.summary ?? null;
}

/** These checks are named after what must not happen. On the screen, "equivocation holds" would say the opposite. */
const TITLES: Readonly<Record<string, string>> = { equivocation: "honest-votes", broke: "no-internal-error" };

export function titleOf(name: string): string {
  return TITLES[name] ?? name;
}
