import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { shellWord } from "@bft/basics/errors";
import { range } from "@bft/core";
import { type Program, ProgramError } from "@bft/sim/program";
import { filesOf } from "./limits.ts";

/**
 * The copies from one server have their objects at the same addresses.
 * With a single server, a program that depends on addresses would seem to be deterministic.
 */
const SERVERS = 3;

/** Python, with those options that a copy inherits, if a file follows. */
const PYTHON = /^((\S*\/)?python[\d.]*|'[^']*\/python[\d.]*')( +-[uBO]+)* +(?=[^-\s])/;
/** Plain or quoted words, without variables, redirections or further commands. */
const ONLY_WORDS = /^(?!\w+=)([^'"\\$`;&|<>()\n]|'[^']*'|"[^"\\$`]*"|\\')*$/;

/** The command that runs `server` for this program. Null unless `command` only runs a Python file. */
export function serverCommand(command: string, server: string): string | null {
  if (!PYTHON.test(command) || !ONLY_WORDS.test(command)) return null;
  return command.replace(PYTHON, (python) => `exec ${python}${shellWord(server)} `);
}

/** A running fork-server.py. It answers lines like a program, under the same limits. */
export type ForkServer = Program & { readonly pid: number };

/** The files of a new copy: its two pipes, and the folder for its stderr. */
export type CopyFiles = Readonly<Record<"input" | "output" | "folder", string>>;

/** Starts the copies of one Python program. Starting Python for each would take most of a grading's time. */
export class ForkServers {
  readonly #servers: ForkServer[];
  #latest = 0;

  constructor(start: () => ForkServer) {
    this.#servers = range(SERVERS).map(start);
  }

  /** The process id of a new copy, which leads a process group. Null if the servers can't run this program. */
  fork(files: CopyFiles): number | null {
    // Any server but the latest. In a fixed order, a repeated run could get the same servers every time.
    this.#latest = (this.#latest + randomInt(1, SERVERS)) % SERVERS;
    const server = this.#servers[this.#latest];
    try {
      const pid = Number(server?.ask(JSON.stringify({ ...files, group: server.pid })));
      // bft will kill this process, so a number that Python has printed for another reason must not count.
      return existsSync(filesOf(files.folder, pid).notes) ? pid : null;
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      return null;
    }
  }

  end(): void {
    for (const server of this.#servers.splice(0)) server.end();
  }
}
