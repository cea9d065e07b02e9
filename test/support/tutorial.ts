import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Installation } from "./package.js";

/** A fenced block, with the name in backticks that ends the sentence before it. */
const BLOCK = /(?:`([^`\n]+)`:\n\n)?^```(\w*)\n(.*?)\n```$/gms;

/** The words that a picture of a fork has in every run. */
const PICTURE = /replica \d +(?:replica|liar) \d.*^(?:view|round) \d.*EXECUTES \w.*EXECUTES \w/ms;

/** Longer than the default budget of a search. */
const COMMAND_MS = 400_000;

/** A budget is time on the clock, so a busy machine can need several short searches. */
const SEARCHES_MAX = 10;

/**
 * Does what a tutorial tells its reader to do, and returns the commands. The language of a block says what it is:
 *
 * - `sh`: one command per line. It must succeed, unless its comment names other codes, as in "exits with 0 or 2".
 *   The comment can go on with "; if it passes, run it again", or "; if it shows no fork, run it again".
 * - `text`: lines that the last command has printed, in this order. `…` stands for any text.
 * - none: an example of the picture that the last command has printed.
 * - `diff`: changes to the named file, with empty lines between them.
 * - any other: the content of the named file.
 */
export function followTutorial(page: string, { dir, env }: Installation): readonly string[] {
  const commands: string[] = [];
  let cwd = dir;
  let printed = "";

  function type(line: string): void {
    commands.push(line);
    if (line.startsWith("cd ")) {
      cwd = join(cwd, line.slice(3));
      return;
    }
    const run = () => spawnSync(line, { shell: true, cwd, env, encoding: "utf8", timeout: COMMAND_MS });
    let result = run();
    for (let tries = 1; tries < SEARCHES_MAX && mustRepeat(line, result); tries++) result = run();
    const { status, stdout, stderr } = result;
    const codes = /# exits with ([^;]*)/.exec(line)?.[1] ?? "0";
    expect(status, `${line}\n${stdout}${stderr}`).to.be.oneOf(codes.split(" or ").map(Number));
    printed = stdout;
  }

  for (const [, name = "", language, text = ""] of page.matchAll(BLOCK)) {
    const file = join(cwd, name);
    if (language === "sh") text.split("\n").forEach(type);
    else if (language === "text") expect(printed, printed).to.match(patternOf(text));
    else if (language === "") for (const picture of [text, printed]) expect(picture, picture).to.match(PICTURE);
    else if (language === "diff") writeFileSync(file, text.split("\n\n").reduce(withChange, readFileSync(file, "utf8")));
    else writeFileSync(file, `${text}\n`);
  }
  return commands;
}

function mustRepeat(line: string, { status, stdout }: SpawnSyncReturns<string>): boolean {
  if (line.endsWith("; if it passes, run it again")) return status === 0;
  const harm = /; if it shows no (\w+), run it again$/.exec(line)?.[1];
  return harm !== undefined && status !== 2 && !stdout.includes(`A ${harm} at `);
}

function patternOf(output: string): RegExp {
  const escaped = output.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  const lines = escaped.replace(/ +/g, " +").replaceAll("…", ".*").split("\n");
  return new RegExp(lines.map((line) => `^${line}$`).join("[^]*?"), "m");
}

function withChange(source: string, change: string): string {
  const without = (sign: string) =>
    change
      .split("\n")
      .filter((line) => !line.startsWith(sign))
      .map((line) => line.slice(1))
      .join("\n");
  const around = source.split(without("+"));
  expect(around.length - 1, `the number of places for\n${change}\n`).to.equal(1);
  return around.join(without("-"));
}
