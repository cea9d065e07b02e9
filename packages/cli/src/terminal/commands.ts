/** Commands inside sentences: people copy them, so they must be complete and stay on one line. */

const { BFT_PROGRAM: launcher = "", npm_lifecycle_event: npm } = process.env;
/** How the user runs bft, such as `./bft` in a clone, or `npx bft`. */
export const PROGRAM = (/[\s()&;]/.test(launcher) ? `'${launcher}'` : launcher) || (npm === "npx" ? "npx bft" : "bft");

/** What stands before a command that a sentence suggests. */
const SUGGESTING = ": |, then |, or |mean ";
const SUGGESTED = new RegExp(`(^|${SUGGESTING}|\\btry | it {2,})bft (?=[a-z-])`, "g");

/** Replaces `bft` with `PROGRAM` in suggested commands. */
export function asTyped(text: string): string {
  return text.replace(SUGGESTED, (_, before: string) => `${before}${PROGRAM} `);
}

const NAME = String.raw`(?:npx )?(?:\S*/)?bft(?= [a-z-])`;
const QUOTED = `"[^"]*"|'[^']*'`;
/** A suggested command lasts until the clause ends. */
const WHOLE = `(?<=${SUGGESTING}|^ *(?=[.~]?/|npx ))${NAME}(?:${QUOTED}|(?![;,.](?: |$)| {2}| [(#]).)+[;,.]?`;
/** A command that a sentence only mentions lasts while its words look like arguments. */
const MENTIONED = String.raw`${NAME} \S+(?: (?:${QUOTED}|[-\d<./]\S*)[;,.]?)*`;
const PIECE = new RegExp(`( *)(${WHOLE}|${MENTIONED}|[^ ]+)`, "g");

/** Splits a text wherever a line may break. `gap` is the spaces before a piece. */
export function piecesOf(text: string): readonly { readonly gap: string; readonly piece: string }[] {
  return Array.from(text.matchAll(PIECE), ([, gap = "", piece = ""]) => ({ gap, piece }));
}
