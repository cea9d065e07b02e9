import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { distinct, isCustomModule, truthy } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";

// What `bft test` keeps is read in other checkouts and from other folders, so it must name neither.

export const HOME = "bft-test";
const NAME_LENGTH_MAX = 100;

function besideFile(file: string): string {
  return path.join(path.dirname(file), HOME, path.basename(file));
}

/** False for a built-in name and for a command. The file can be missing, as in a job that has not built the engine. */
export function namesFile(protocol: string): boolean {
  if (ALL_PROTOCOL_NAMES.includes(protocol)) return false;
  return !/\s/.test(protocol) || existsSync(protocol) || existsSync(besideFile(protocol));
}

/** Where `bft test` keeps all that it knows about a protocol: beside its file, or else in the current folder. */
export function folderFor(typed: string): string {
  if (namesFile(typed)) return besideFile(nearby(typed));
  const named = (command: string) => path.join(HOME, command.replace(/[^\w.-]+/g, "-").slice(-NAME_LENGTH_MAX));
  // Release 0.7.0 took the name from the command as it was typed.
  return existsSync(named(typed)) ? named(typed) : named(protocolFromHere(typed));
}

/** The reverse of `folderFor`, for a file. Null for a folder that the user has chosen. */
export function fileBeside(folder: string): string | null {
  const whole = path.resolve(folder);
  if (path.basename(path.dirname(whole)) !== HOME) return null;
  return withDot(nearby(path.join(folder, "..", "..", path.basename(whole))));
}

/** Makes a path within the current folder relative. The shell's `$PWD` can lead there through a link. */
export function nearby(file: string): string {
  if (!path.isAbsolute(file)) return file;
  for (let folder = path.dirname(file); ; folder = path.dirname(folder)) {
    if (orNull(() => realpathSync(folder)) === process.cwd()) return withDot(path.relative(folder, file));
    if (folder === path.dirname(folder)) return file;
  }
}

function withDot(file: string): string {
  return path.isAbsolute(file) || /^\.\.?[\\/]/.test(file) ? file : `./${file}`;
}

/** A word of a command: in single quotes, in double quotes, or without. */
const WORD = /'([^']*)'|"([^"]*)"|(\S+)/g;

export function wordsIn(command: string): readonly string[] {
  return [...command.matchAll(WORD)].map(([, ...forms]) => forms.join(""));
}

/** The same protocol, without the path of the current folder. Several commands stay, because one can be `cd`. */
export function protocolFromHere(typed: string): string {
  if (namesFile(typed)) return nearby(typed);
  if (/[;&|\n]/.test(typed)) return typed;
  return wordsIn(typed).reduce((command, word) => command.replace(word, () => nearby(word)), typed);
}

/** What a protocol is called in every folder, such as `mine.ts`. */
export function titleOf(protocol: string): string {
  return namesFile(protocol) ? path.basename(protocol) : protocol;
}

/** How a transcript in this folder names the protocol. `moduleOfTranscript` finds it again. */
export function nameInTranscript(protocol: string, folder: string): string {
  const isBeside = namesFile(protocol) && path.resolve(folder) === path.resolve(besideFile(protocol));
  return isBeside ? `./${path.basename(protocol)}` : protocol;
}

/** The module beside the `bft-test` that holds this transcript. Null if the transcript means another protocol. */
export function moduleOfTranscript(file: string, named: string): string | null {
  const beside = fileBeside(path.join(path.dirname(file), ".."));
  if (beside === null || !/\.[cm]?[jt]s$/.test(beside) || !existsSync(beside) || !isCustomModule(named)) return null;
  return path.basename(named) === path.basename(beside) || !existsSync(named) ? beside : null;
}

/** The returned function makes the places in an error or a stack trace relative to the protocol's folder. */
export function placesShortener(protocol: string): (text: string) => string {
  const file = namesFile(protocol) ? protocol : "command";
  const real = path.dirname(orNull(() => realpathSync(file)) ?? path.resolve(file));
  const folders = distinct(truthy([real, path.resolve(path.dirname(file)), path.relative("", real)]));
  const escaped = folders.map((folder) => (folder + path.sep).replace(/[^\w]/g, "\\$&"));
  const pattern = new RegExp(`(?<=^|[\\s("'])(?:file://)?(?:${escaped.join("|")})`, "g");
  return (text) => text.replace(pattern, "");
}
