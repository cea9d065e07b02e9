#!/usr/bin/env node
// Old versions of Node.js must be able to read this file, so it uses no new syntax, and loads the program last.
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const manifest = new URL("../oclif.manifest.json", import.meta.url);
/** Only a clone has this file. */
const builder = new URL("../../../scripts/lib/before-start.mjs", import.meta.url);

async function start() {
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major < 20 || (major === 20 && minor < 19))
    return fail(`bft needs Node.js 20.19 or newer, but this is ${process.versions.node}; see https://nodejs.org`);
  // The tests set this variable when they have built the program.
  if (existsSync(builder) && process.env.BFT_BUILT !== fileURLToPath(import.meta.url)) {
    const { buildIfChanged } = await import(builder);
    if (!(await buildIfChanged())) process.exit(1);
  }
  if (!existsSync(manifest))
    return fail(
      "this copy of bft was not built; in a clone, run npm run build and npm pack, and install the file that it writes",
    );
  await import("../bundle/start.js");
}

function fail(why) {
  process.stderr.write(`error: ${why}\n`);
  process.exitCode = 1;
}

void start();
