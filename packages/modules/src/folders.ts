import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { ignoring, orNull } from "@bft/basics/errors";

const LITTER = [
  /^\._/,
  /^\.(?:DS_Store|AppleDouble|LSOverride|localized|Spotlight-V100|Trashes|TemporaryItems|fseventsd|directory)$/,
  /^(?:Icon\r|__MACOSX)$/,
  /^(?:(?:eh)?thumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information)$/i,
  // WSL turns the hidden streams of a Windows file into files.
  /[:\uf03a](?:Zone\.Identifier|encryptable)$/,
];

/** True for what a file manager leaves in the folders that it shows or copies. bft neither reads nor deletes it. */
export function isLitter(name: string): boolean {
  return LITTER.some((pattern) => pattern.test(name));
}

/** True for a folder that would be gone, with all its subfolders, if litter didn't keep it. */
export function holdsOnlyLitter(folder: string): boolean {
  const entries = orNull(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  const rest = entries.filter(({ name }) => !isLitter(name));
  return entries.length > 0 && rest.every((entry) => entry.isDirectory() && holdsOnlyLitter(join(folder, entry.name)));
}

/** Like `mkdir -p`. The recursive `mkdirSync` never returns where no folder can be made, such as in /proc. */
export function ensureFolder(path: string, mode = 0o777): void {
  if (!existsSync(path)) {
    if (dirname(path) !== path && !existsSync(dirname(path))) ensureFolder(dirname(path), mode);
    ignoring(["EEXIST"], () => mkdirSync(path, { mode }));
  }
  // This throws if the path is taken by a file.
  mkdirSync(path, { recursive: true, mode });
}
