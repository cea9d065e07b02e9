// @ts-check
// Lets Mocha take the source of a test, such as `some.test.ts`: this builds the project, and Mocha then loads the compiled test.
import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import Mocha from "mocha";
import { isBuildKept, keepThisBuild } from "../build.mjs";
import { compiledPath, inRoot } from "./paths.mjs";
import { say } from "./say.mjs";

if (process.argv.includes("--watch") || process.argv.includes("-w")) {
  say("error: Mocha cannot load a changed ES module again; to watch, run: npm test -- --watch <file or folder>");
  process.exit(2);
}

if (!isBuildKept()) {
  // Editors read Mocha's report from standard output, so the compiler must not write there.
  const { status } = spawnSync(process.execPath, [inRoot("scripts", "build.mjs")], { stdio: ["ignore", 2, 2] });
  if (status !== 0) process.exit(1);
  keepThisBuild();
}

const { loadFilesAsync } = Mocha.prototype;
Mocha.prototype.loadFilesAsync = function (...args) {
  this.files = this.files.map((file) => (/\.tsx?$/.test(file) ? compiledPath(realpathSync(file)) : file));
  return loadFilesAsync.apply(this, args);
};
