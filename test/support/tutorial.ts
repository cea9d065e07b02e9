import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Installation } from "./package.ts";

/** A fenced block, with the name in backticks that ends the sentence before it. */
const BLOCK = /(?:`([^`\n]+)`:\n\n)?^```(\w*)\n(.*?)\n```$/gms;

/** The words that a picture of a fork has in every run. */
const PICTURE = /replica \d +(?:replica|liar) \d.*^(?:view|round) \d.*EXECUTES \w.*EXECUTES \w/ms;

/** Longer than the default budget of a search. */
const COMMAND_MS = 400_000;

/**
 * Does what a tutorial tells its reader to do, and returns the commands. The language of a block says what it is:
 *
 * - `sh`: one command per line. It must succeed, unless its comment names other codes, as in "exits with 0 or 2".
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
    const { status, stdout, stderr } = spawnSync(line, { shell: true, cwd, env, encoding: "utf8", timeout: COMMAND_MS });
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

/** Replaces the page's budgets of seconds and minutes by work with a fixed seed, so that a busy host tries the same runs. */
export function withWork(page: string, units: number): string {
  return page
    .replace(/(?:--seed (\d+) )?--budget \d+[sm]\b/g, (_, seed = "1") => `--work ${units} --seed ${seed}`)
    .replaceAll("a larger --budget", "a larger --work");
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
