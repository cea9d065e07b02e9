import { misuse } from "@bft/basics/cli-error";

/** Word processors, chats and web pages put these lookalikes of ASCII signs into commands. */
const DASH = "[\\u2010-\\u2015\\u2212\\ufe58\\ufe63\\uff0d]";
const QUOTE = "[\\p{Pi}\\p{Pf}„‚＂＇´′″「」『』〝〞〟]";
const SPACE = "[\\u00a0\\u1680\\u2000-\\u200b\\u202f\\u205f\\u2060\\u3000\\ufeff]";

const longDash = new RegExp(`^-?${DASH}(?:-|${DASH})*`, "u");
/** A negative number, standard input, and the flags that have a letter. Any other letter is a name, as in `--f`. */
const ONE_HYPHEN = /^(\d.*|[dhqrvV]?)$/;
const openQuote = new RegExp(`(?:^|=)${QUOTE}`, "u");
/** Matches a quote at the start or the end of a word, but not an apostrophe inside a word. */
const quotes = new RegExp(`(?<=^|[\\s=])${QUOTE}|${QUOTE}(?=\\s|$)`, "u");
const oddSpace = new RegExp(SPACE, "u");

/** Skips arguments with a normal space, which the user has quoted on purpose. */
export function refusePastedSigns(argv: readonly string[]): void {
  const end = argv.indexOf("--");
  const words = argv.slice(0, end < 0 ? argv.length : end).filter((word) => !word.includes(" "));
  if (words.some((word) => openQuote.test(word))) {
    const text = argv.map((word) => (word.includes(" ") ? `"${word}"` : word)).join(" ");
    const parts = text.split(quotes).map((part, index) => (index % 2 === 0 ? part : part.trim()));
    throw misuse(`use straight quotes: bft ${parts.join('"').replace(new RegExp(SPACE, "gu"), " ")}`);
  }
  const dashed = words.find((word) => longDash.test(word));
  if (dashed !== undefined) {
    const name = dashed.replace(longDash, "");
    throw misuse(`"${dashed}" begins with a dash instead of hyphens; type ${ONE_HYPHEN.test(name) ? "-" : "--"}${name}`);
  }
  for (const word of words) refuseOddSpace(word, word);
}

export function withoutOddQuotes(text: string): string {
  return new RegExp(`^${QUOTE}(.*?)${QUOTE}?$`, "su").exec(text)?.[1]?.trim() ?? text;
}

export function refuseOddSpace(text: string, part: string): void {
  if (oddSpace.test(part))
    throw misuse(`"${text}" contains a no-break space, as in text copied from a web page; replace it with a usual one`);
}
