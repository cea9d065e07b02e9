import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { BUILT_IN_NAMES } from "@bft/core/protocols";
import { sha256 } from "@bft/lies";
import { portableCode } from "@bft/modules";
import { namesFile, wordsIn } from "./places.ts";

const isFile = (word: string) => orNull(() => statSync(word).isFile()) === true;
const isModule = (protocol: string) => namesFile(protocol) && /\.[cm]?[jt]s$/.test(protocol);

function filesOf(protocol: string): readonly string[] {
  if (BUILT_IN_NAMES.includes(protocol)) return [];
  return (namesFile(protocol) ? [protocol] : wordsIn(protocol)).filter(isFile);
}

/** A hash of a module with its imports, or one of each file that a command names. Null if there are none here. */
export function codeOf(protocol: string): string | null {
  if (isModule(protocol)) {
    const code = portableCode(protocol);
    return code && sha256(code);
  }
  // An interpreter such as /usr/bin/python3 belongs to the machine.
  const isInterpreter = (file: string) =>
    path.isAbsolute(file) &&
    protocol.startsWith(`${file} `) &&
    /\/bin\/(python|node|java|ruby|perl|env|sh|bash)[\d.]*$/.test(file);
  const files = filesOf(protocol).filter((file) => !isInterpreter(file));
  return files.map(hashOfFile).join(" ") || null;
}

/** Git can check out a script with either kind of line ends. */
function hashOfFile(file: string): string {
  const bytes = readFileSync(file);
  return sha256(bytes.includes(0) ? bytes : bytes.toString("latin1").replaceAll("\r\n", "\n"));
}

/** The hash to compare with that of a shard. Null unless all files that the shard had are here. */
export function codeToCompare(protocol: string, { code }: Readonly<{ code: string | null }>): string | null {
  const here = codeOf(protocol);
  return here?.split(" ").length === code?.split(" ").length ? here : null;
}
