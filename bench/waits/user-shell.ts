import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { finished, type Lab } from "../../test/support/lab.ts";
import { openLab } from "../bench-command.ts";

/** Runs `./bft` of one clone in a temporary folder, as a user does. */
export class UserShell {
  readonly #clone: string;
  readonly #protocol: string;
  readonly #lab: Lab;

  private constructor(clone: string, protocol: string, lab: Lab) {
    this.#clone = clone;
    this.#protocol = protocol;
    this.#lab = lab;
  }

  static async open(clone: string, protocol: string): Promise<UserShell> {
    return new UserShell(clone, protocol, await openLab());
  }

  /** Returns the output. @throws at another exit code */
  async run(words: readonly string[], exitCodes: readonly number[] = [0]): Promise<string> {
    const { code, stdout, stderr } = await finished(this.#spawn(join(this.#clone, "bft"), words));
    if (!exitCodes.some((wanted) => wanted === code))
      throw new Error(`bft ${words.join(" ")} has ended with exit code ${code}: ${stdout}${stderr}`);
    return stdout;
  }

  /** Returns seconds, as the following methods do. */
  time(words: readonly string[], exitCodes?: readonly number[]): Promise<number> {
    return secondsFor(() => this.run(words, exitCodes));
  }

  timeEmptyProgram(): Promise<number> {
    return secondsFor(() => finished(this.#spawn(process.execPath, ["-e", "0"])));
  }

  up(faults: number): Promise<number> {
    return this.time(["up", "--detach", "--protocol", this.#protocol, "--f", `${faults}`]);
  }

  /** Ends the command as soon as it has printed this. */
  timeUntil(wanted: RegExp, words: readonly string[]): Promise<number> {
    return secondsFor(async () => {
      const child = this.#spawn(join(this.#clone, "bft"), words);
      let printed = "";
      for (const stream of [child.stdout, child.stderr])
        stream?.on("data", (chunk) => {
          printed += chunk;
          if (wanted.test(printed)) child.kill("SIGKILL");
        });
      await once(child, "close");
      if (!wanted.test(printed)) throw new Error(`bft ${words.join(" ")} has ended without a result: ${printed}`);
    });
  }

  leader(): Promise<number> {
    return this.#lab.leader();
  }

  pathOf(name: string): string {
    return join(this.#lab.dir, name);
  }

  write(name: string, text: string): void {
    writeFileSync(this.pathOf(name), text);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#lab.close();
  }

  #spawn(program: string, words: readonly string[]): ChildProcess {
    // Extra certificates slow every Node.js down, which would flatter the ratios. Users have neither of the others.
    const { NODE_EXTRA_CA_CERTS: _certificates, BFT_BUILT: _built, NODE_COMPILE_CACHE: _cache, ...env } = process.env;
    return spawn(program, words, { cwd: this.#lab.dir, env, stdio: ["ignore", "pipe", "pipe"] });
  }
}

async function secondsFor(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1000;
}
