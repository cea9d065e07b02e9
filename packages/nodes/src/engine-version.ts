import { readFileSync, statSync } from "node:fs";
import { orNull } from "@bft/basics/errors";
import { getOrCreate } from "@bft/core";
import { fileOfProgram } from "./system.ts";

// A version of CometBFT can print the number of an earlier one, as 0.38.27 does, and a chain needn't print any.
// But Go writes the versions of all modules into each program, in the form that `go version -m` shows.

const MODULE = "github.com/cometbft/cometbft";
/** A line with "=>" says that a fork replaces the module. */
const RELEASE = /^(v\d+\.\d+\.\d+)\t[^\n]*\n(?!=>)/;
const LINE_BYTES = 200;

/** By file and the time of its last change, because a chain's program has 100 MB or more. */
const versions = new Map<string, string | null>();

/** The release of CometBFT in a program. Null for a script, a fork, or a build between two releases. */
function cometbftIn(program: string): string | null {
  const file = fileOfProgram(program);
  if (file === null) return null;
  return orNull(() => getOrCreate(versions, `${statSync(file).ctimeMs} ${file}`, () => releaseIn(readFileSync(file))));
}

function releaseIn(program: Buffer): string | null {
  for (const start of [`\ndep\t${MODULE}\t`, `\nmod\t${MODULE}\t`]) {
    const at = program.indexOf(start);
    if (at >= 0) return RELEASE.exec(program.toString("latin1", at + start.length, at + LINE_BYTES))?.[1] ?? null;
  }
  return null;
}

/** Why `engine` must not continue on the data of the CometBFT that is built into `chain`. Null if nothing is known. */
export function whyOtherEngine(chain: string, engine: string): string | null {
  if (chain === engine) return null;
  const wanted = cometbftIn(chain);
  const found = wanted && cometbftIn(engine);
  if (found === null || found === wanted) return null;
  const why = `a lying validator runs ${engine}, which has the version ${found}, but your chain has CometBFT ${wanted}`;
  return `${why}, and versions can refuse each other's blocks; use: go install ${MODULE}/cmd/cometbft@${wanted}`;
}
