import { printable, widthOf } from "@bft/cluster/base/text";
import { piecesOf } from "./commands.js";

/** Escapes text only for a terminal. Files and programs get every byte unchanged. */
export function rowsFor(stream: { readonly isTTY?: boolean | undefined }, text: string): string {
  return stream.isTTY === true ? text.split("\n").map(printable).join("\n") : text;
}

/** Breaks between words, but not inside a command. A row can thus be longer than `columns`. */
export function wrapped(text: string, columns: number): string[] {
  const rows: string[] = [];
  for (const { gap, piece } of piecesOf(text)) {
    const longer = (rows.at(-1) ?? "") + gap + piece;
    if (rows.length === 0) rows.push(longer);
    else if (widthOf(longer) <= columns) rows[rows.length - 1] = longer;
    else rows.push(piece);
  }
  return rows.length === 0 ? [""] : rows;
}

export function wantsAscii(env: NodeJS.ProcessEnv): boolean {
  const locale = env["LC_ALL"] || env["LC_CTYPE"] || env["LANG"] || "";
  return env["BFT_ASCII"] === "1" || env["TERM"] === "linux" || locale === "C" || locale === "POSIX";
}
