import { asciiOf, printable, wrappedRows } from "@bft/basics/format";
import { piecesOf } from "./commands.ts";

/** Escapes text only for a terminal. Files and programs get every byte unchanged. */
export function rowsFor(stream: { readonly isTTY?: boolean | undefined }, text: string): string {
  return stream.isTTY === true ? text.split("\n").map(printable).join("\n") : text;
}

/** Tables can't be laid out in fewer columns. */
const COLUMNS_MIN = 20;

/** The width of a terminal, or else the variable COLUMNS, which programs such as `watch` set for their pipes. */
export function columnsOf(stream: Partial<Pick<NodeJS.WriteStream, "isTTY" | "columns">>, env: NodeJS.ProcessEnv): number | null {
  const { isTTY = false, columns = 0 } = stream;
  if (isTTY && columns > 0) return columns;
  const given = /^\d{1,4}$/.test(env["COLUMNS"] ?? "") ? Number(env["COLUMNS"]) : 0;
  return given >= COLUMNS_MIN ? given : null;
}

/** Breaks between words, but not inside a command. A row can thus be longer than `columns`. */
export function wrapped(text: string, columns: number): string[] {
  const rows = wrappedRows(piecesOf(text), columns).map((row) => row.text);
  return rows.length === 0 ? [""] : rows;
}

/** A locale that names no character set, such as `C` or `de_DE`, has one byte for each character. */
export function isUtf8(env: NodeJS.ProcessEnv): boolean {
  const locale = env["LC_ALL"] || env["LC_CTYPE"] || env["LANG"] || "";
  return locale === "" || /utf-?8/i.test(locale);
}

/** Whether bft's own symbols must become ASCII. */
export function wantsAscii(env: NodeJS.ProcessEnv): boolean {
  return env["BFT_ASCII"] === "1" || env["TERM"] === "linux" || !isUtf8(env);
}

/** Replaces bft's own symbols in a text for people, if the user's terminal needs that. */
export function inLocale(text: string): string {
  return wantsAscii(process.env) ? asciiOf(text) : text;
}

/** On a terminal without UTF-8, escapes all other characters than ASCII as JSON does, so that no data is lost. */
export function escapedFor(stream: { readonly isTTY?: boolean | undefined }, text: string): string {
  if (stream.isTTY !== true || isUtf8(process.env)) return text;
  return text.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Makes sure that a terminal without UTF-8 gets only ASCII, whichever code writes to it. */
export function guardCharacterSet(stream: NodeJS.WriteStream): void {
  if (!stream.isTTY || isUtf8(process.env)) return;
  const write = stream.write.bind(stream);
  stream.write = (chunk: string | Uint8Array, ...others: never[]) =>
    write(typeof chunk === "string" ? escapedFor(stream, asciiOf(chunk)) : chunk, ...others);
}
