#!/usr/bin/env node
// Old versions of Node.js must be able to read this file, so it uses no new syntax, and loads the program last.
// It is CommonJS, because the everyday commands don't need the loader for ES modules, which is slow to start.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

const manifest = join(__dirname, "../oclif.manifest.json");
/** Only a clone has this file. */
const quickCheck = join(__dirname, "../../../scripts/lib/untouched.cjs");

async function start() {
  if (Number.parseInt(process.versions.node, 10) < 26)
    return fail(`bft needs Node.js 26 or newer, but this is ${process.versions.node}; see https://nodejs.org`);
  // The tests set this variable when they have built the program.
  if (process.env.BFT_BUILT !== __filename && existsSync(quickCheck) && !require(quickCheck).isProgramUntouched()) {
    const { buildIfChanged } = await import("../../../scripts/lib/before-start.ts");
    if (!(await buildIfChanged())) process.exit(1);
  }
  if (!existsSync(manifest))
    return fail(
      "this copy of bft was not built; in a clone, run npm run build and npm pack, and install the file that it writes",
    );
  require("../bundle/start.cjs");
}

function fail(why) {
  process.stderr.write(`error: ${why}\n`);
  process.exitCode = 1;
}

void start();
