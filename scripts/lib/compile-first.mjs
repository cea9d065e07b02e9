// @ts-check
// Lets Mocha take the source of a test, such as `some.test.ts`: this builds the project, and Mocha then loads the compiled test.
import { spawnSync } from "node:child_process";
import { realpathSync, statSync } from "node:fs";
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
  // If the last `stat` of this process saw a socket, the resolver of Node.js stops following links. After a test with sockets,
  // the next file would then load second copies of our packages, with classes of their own.
  statSync(inRoot());
  this.files = this.files.map((file) => (/\.tsx?$/.test(file) ? compiledPath(realpathSync(file)) : file));
  return loadFilesAsync.apply(this, args);
};
