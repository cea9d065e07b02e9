import path from "node:path";
import { printable, printableLines } from "@bft/basics/format";

// Students choose much of the text in the table of grades, and teachers open it in a spreadsheet. These functions make
// a text safe there. Each leaves its own result unchanged, so a table can be read and written any number of times.

/**
 * Where a spreadsheet would begin a formula. One that splits the file at semicolons or tabs doesn't see our quotation
 * marks, so it also begins a cell in the middle of ours.
 */
const BEFORE_FORMULA = /(^|[;\t\n])(?="*[=+\-@]|[ "]+=)/g;
const DISARMED = /(^|;)'(?="*[=+\-@]|[ "]+=)/g;

const MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}";
/** A spreadsheet saves `007` as 7, and `3-1` as a date. */
const CONVERTED = new RegExp(String.raw`^(?:\.?\d[\d .,:/e%+-]*|true|false|${MONTH}[ -]?\d+|\d+[ -]?${MONTH})$`, "i");
const KEPT_NUMBER = /^[1-9]\d{0,10}$/;

export function textCell(text: string): string {
  return printableLines(text).replace(BEFORE_FORMULA, "$1'");
}

/** The cell for the path of a program. */
export function nameCell(name: string): string {
  return CONVERTED.test(name) && !KEPT_NUMBER.test(name) ? `./${name}` : textCell(printable(name));
}

/** The path in a cell from `nameCell`, with escapes in place of control characters. */
export function nameIn(cell: string): string {
  return cell.replace(DISARMED, "$1");
}

/** The same for all spellings of one path. macOS and spreadsheets can compose accents differently. */
export function placeOf(cell: string): string {
  return path.resolve(nameIn(cell)).normalize();
}

/** Points as bft writes them, also if a spreadsheet has added decimals with a point or a comma. */
export function pointsCell(text: string): string {
  const trimmed = text.trim();
  return /^-?\d+(?:[.,]\d{1,2})?$/.test(trimmed) ? String(Number(trimmed.replace(",", "."))) : textCell(trimmed);
}
