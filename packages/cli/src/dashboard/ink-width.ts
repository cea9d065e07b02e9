import { widthOf } from "@bft/basics/format";

// biome-ignore lint/suspicious/noControlCharactersInRegex: this must match the codes for colours
const COLOURS = /\u001b\[[\d;]*m/g;

/** The bundle gives this to Ink instead of `string-width` (scripts/lib/bundle-plugins.ts). */
// biome-ignore lint/style/noDefaultExport: Ink imports it that way
export default function inkWidth(text: string): number {
  return widthOf(text.replace(COLOURS, ""));
}
