import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect } from "chai";
import { inProject } from "./project.ts";

/** The snapshots of the running test's file, as a path from the project's root. */
let folder: string | null = null;

/** @param file of the test that begins */
export function startSnapshots(file: string | null): void {
  const test = file && relative(inProject(), file);
  folder = test && join(dirname(test), "snapshots", basename(test).replace(/\..*/, ""));
}

/**
 * Compares a whole screen with `snapshots/<test file>/<name>.txt`, beside the test. With UPDATE_SNAPSHOTS=1, it writes that
 * file instead. Spaces at the end of a line don't count, because editors remove them.
 */
export function expectSnapshot(name: string, screen: string | readonly string[]): void {
  if (folder === null) throw new TypeError("only a test can have a snapshot");
  const file = join(folder, `${name.replace(/\W+/g, "-")}.txt`);
  const path = inProject(file);
  const text = `${[screen].flat().join("\n").replace(/ +$/gm, "").trimEnd()}\n`;
  if (process.env["UPDATE_SNAPSHOTS"] === "1") {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  const saved = existsSync(path) ? readFileSync(path, "utf8") : "";
  expect(text, `the screen differs from ${file}; if the screen is right, run the test with UPDATE_SNAPSHOTS=1`).to.equal(saved);
}
