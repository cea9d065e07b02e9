import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { type Program, ProgramError } from "@bft/sim/program";
import { commandFor, directCommand } from "@bft/testing/user-code/program-command";
import { transformSync } from "esbuild";
import type { Programs } from "../../packages/grader/src/programs.ts";
import { inProject } from "../../test/support/project.ts";

/** What one copy of a program read and answered. */
export type Transcript = readonly { readonly line: string; readonly answer: string }[];

/** Starts copies of one program. They have the limits of `bft grade`, so an endless loop ends only them. */
export interface Runner {
  readonly start: () => Program;
  /** Whether a new copy gives the same answers. @throws ProgramError if it gives none */
  readonly repeats: (transcript: Transcript) => boolean;
  readonly end: () => void;
}

export function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

export function plainRunner(start: () => Program): Runner {
  const repeats = (transcript: Transcript) => {
    const program = start();
    try {
      return transcript.every(({ line, answer }) => program.ask(line) === answer);
    } finally {
      program.end();
    }
  };
  return { start, repeats, end() {} };
}

/**
 * Writes the program to this file.
 * @param run the command that runs a program, with `{}` in place of its file
 */
export function runnerOf(programs: Programs, file: string, text: string, run?: string): Runner {
  const isJavaScript = run === undefined && /\.[cm]?js$/.test(file);
  writeFileSync(file, isJavaScript ? commonJs(text) : text);
  const hosted = (host: string) => hostedRunner(() => programs.start(`${host} '${file}'`));
  if (isJavaScript) return hosted(directCommand(`'${process.execPath}' '${inProject("bench", "grader", "host.ts")}'`));
  if (run === undefined && file.endsWith(".py"))
    return hosted(`${directCommand("python3")} '${inProject("bench", "grader", "host.py")}'`);
  return plainRunner(() => programs.start(run?.replaceAll("{}", file) ?? commandFor(file)));
}

function commonJs(text: string): string {
  try {
    return transformSync(text.replace(/^#!.*/, ""), { format: "cjs", target: "node20", logLevel: "silent" }).code;
  } catch {
    // The host cannot compile it either, and says why.
    return text;
  }
}

/** Runs all copies of a program in one process (runtime.ts or host.py). */
function hostedRunner(startHost: () => Program): Runner {
  let host: Program | null = null;
  let count = 0;
  /** If a copy breaks a limit, all others end with it. The program loses points for that, so nobody waits for it again. */
  let failure: unknown = null;
  const tell = (text: string): string => {
    if (failure !== null) throw failure;
    host ??= startHost();
    try {
      return host.ask(text);
    } catch (error) {
      host = null;
      // A variant that has answered differently might never read the rest of a transcript in a real world.
      if (!text.startsWith("*")) failure = error;
      throw error;
    }
  };
  const start = (): Program => {
    const number = count++;
    const ask = (line: string) => {
      const answer = tell(`${number} ${line}`);
      if (answer === "ended") throw new ProgramError("ended instead of answering");
      return answer;
    };
    const end = () => {
      try {
        tell(`${number} `);
      } catch {
        // The host has ended already.
      }
    };
    return { ask, end };
  };
  // To ask line by line takes ten times as long.
  const repeats = (transcript: Transcript) =>
    transcript.length === 0 ||
    tell(`* ${transcript.map(({ line }) => line).join("\t")}`) === hashOf(transcript.map(({ answer }) => `${answer}\n`).join(""));
  return { start, repeats, end: () => host?.end() };
}
