import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { isCustomModule } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { sha256 } from "@bft/lies";
import { builtModule, decodeText, orNull, splitOrigin, unfinishedFor } from "@bft/replica";
import { isProgram } from "../command-line/custom-code.js";
import { writingTo } from "../command-line/output.js";

const NAME_LENGTH_MAX = 100;

/** Where `bft test` keeps all that it knows about a protocol: beside its file, or else in the current folder. */
export function folderFor(protocol: string): string {
  if (existsSync(protocol)) return path.join(path.dirname(protocol), "bft-test", path.basename(protocol));
  return path.join("bft-test", protocol.replace(/[^\w.-]+/g, "-").slice(-NAME_LENGTH_MAX));
}

export function pathsIn(folder: string): Readonly<Record<"findings" | "known" | "shards", string>> {
  const at = (name: string) => path.join(folder, name);
  return { findings: at("findings"), known: at("known.txt"), shards: at("shards") };
}

/** Creates the files that a user expects there, unless they exist. */
export function prepareFolder(folder: string): void {
  const templates = {
    [pathsIn(folder).known]: "# Findings that don't fail bft test. Each line has the id of one, and then the reason.\n",
    [path.join(folder, ".gitignore")]: "/shards\n*.new-*\n",
  };
  for (const [file, text] of Object.entries(templates)) if (!existsSync(file)) writeWhole(file, text);
}

/** A killed process leaves the old file or the new one. Other users, such as a later step of CI, can read it. */
export function writeWhole(file: string, text: string): void {
  writingTo(file, "--folder", () => {
    mkdirSync(path.dirname(file), { recursive: true });
    using unfinished = unfinishedFor(file);
    writeFileSync(unfinished.path, text);
    renameSync(unfinished.path, file);
  });
}

export function readBounded(file: string, bytesMax: number): string {
  const stats = statSync(file);
  if (!stats.isFile()) throw new Error("it is no file");
  if (stats.size > bytesMax) throw new Error(`it is too large (${stats.size} bytes)`);
  return decodeText(readFileSync(file));
}

/** A hash of a module with its imports, or of the files that a command names. Null if there are none here. */
export function codeOf(protocol: string): string | null {
  if (ALL_PROTOCOL_NAMES.includes(protocol)) return null;
  if (!isProgram(protocol) && isCustomModule(protocol)) return orNull(() => sha256(splitOrigin(builtModule(protocol)).code));
  const words = existsSync(protocol) ? [protocol] : protocol.split(/\s+/);
  const files = words.filter((word) => orNull(() => statSync(word).isFile()));
  return files.length === 0 ? null : sha256(files.map((file) => sha256(readFileSync(file))).join());
}
