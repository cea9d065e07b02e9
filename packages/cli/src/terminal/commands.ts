/** Chooses where a line may break: not inside a command, because people copy those. It changes no text. */

/** What stands before a command that a sentence suggests. */
const SUGGESTING = ": |, then |, or |mean ";
const NAME = String.raw`(?:npx )?(?:\S*/)?bft(?= [a-z-])`;
const QUOTED = `"[^"]*"|'[^']*'`;
/** A suggested command lasts until the clause ends. */
const WHOLE = `(?<=${SUGGESTING}|^ *(?=[.~]?/|npx ))${NAME}(?:${QUOTED}|(?![;,.](?: |$)| {2}| [(#]).)+[;,.]?`;
/** A command that a sentence only mentions lasts while its words look like arguments. */
const MENTIONED = String.raw`${NAME} \S+(?: (?:${QUOTED}|[-\d<./]\S*)[;,.]?)*`;
/** Sticky, because a search would start again at each of the spaces that end a text, in quadratic time. */
const PIECE = new RegExp(`( *)(${WHOLE}|${MENTIONED}|[^ ]+)`, "gy");

/** Splits a text wherever a line may break. `gap` is the spaces before a piece. */
export function piecesOf(text: string): readonly { readonly gap: string; readonly piece: string }[] {
  return Array.from(text.matchAll(PIECE), ([, gap = "", piece = ""]) => ({ gap, piece }));
}
