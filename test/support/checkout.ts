import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { namesIn } from "@bft/basics/files";
import type { VerdictJson } from "@bft/testing/report/json";
import { expect } from "chai";
import { plainEnvironment } from "./environment.ts";
import { finished } from "./lab.ts";
import { inProject } from "./project.ts";

const ENV = { ...plainEnvironment(), NO_COLOR: "1", GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_NOSYSTEM: "1" };

/** A folder in which somebody runs git and `bft test`. */
export class Checkout {
  readonly dir: string;

  constructor(...parts: readonly string[]) {
    this.dir = join(...parts);
    mkdirSync(this.dir, { recursive: true });
  }

  git(...args: readonly string[]): string {
    const author = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
    return execFileSync("git", [...author, ...args], { cwd: this.dir, env: ENV, encoding: "utf8", stdio: "pipe" });
  }

  read(file: string): string {
    return readFileSync(join(this.dir, file), "utf8");
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.dir, file)), { recursive: true });
    writeFileSync(join(this.dir, file), text, { mode: 0o755 });
  }

  transcriptsIn(folder: string): readonly string[] {
    return namesIn(join(this.dir, folder)).filter((name) => name.endsWith(".txt"));
  }

  spawn(...args: readonly string[]): ChildProcess {
    return spawn(process.execPath, [inProject("packages", "cli", "bin", "bft.js"), ...args], { cwd: this.dir, env: ENV });
  }

  async run(code: number, ...args: readonly string[]): Promise<Readonly<Record<"stdout" | "stderr", string>>> {
    const result = await finished(this.spawn(...args));
    expect(result.code, result.stdout + result.stderr).to.equal(code);
    return result;
  }

  async test(code: number, ...args: readonly string[]): Promise<VerdictJson> {
    return JSON.parse((await this.run(code, "test", ...args, "--json")).stdout);
  }

  /** Searches until this folder has a transcript, and is then killed, as at the time limit of a job. */
  async testUntilFinding(folder: string, ...args: readonly string[]): Promise<void> {
    const search = this.spawn("test", ...args, "--work", "300");
    const ended = finished(search);
    while (this.transcriptsIn(folder).length === 0 && search.exitCode === null) await setTimeout(50);
    search.kill("SIGKILL");
    const { stdout, stderr } = await ended;
    expect(this.transcriptsIn(folder), stdout + stderr).to.not.deep.equal([]);
  }
}

/** A program that is correct if it is the only replica. It runs `statement` before it executes a request. */
export function singleReplica(statement: string): string {
  return `#!/usr/bin/env python3
import json, os, signal, sys
def first(lock): return lock["digest"]
def second(lock): return lock["digest"]
for text in sys.stdin:
    line = json.loads(text)
    actions = []
    if line["type"] == "init": done = set(line["executed"])
    elif line["type"] == "request" and line["id"] not in done:
        ${statement}
        done.add(line["id"])
        actions.append({"do": "execute", "request": line})
    print(json.dumps(actions), flush=True)
`;
}

/** Tendermint, which runs `statement` whenever it has work. */
export function tendermintWith(statement: string): string {
  const source = readFileSync(inProject("packages", "core", "src", "protocols", "one-file", "tendermint.ts"), "utf8");
  const changed = source.replace(/\badvance\(\).*\{/, `$& if (replica.isBusy) { ${statement} }`);
  expect(changed).to.not.equal(source);
  return `${changed}function first(lock) { return lock.digest; }\nfunction second(lock) { return lock.digest; }\n`;
}
