// Each process of Mocha loads this file before the tests (.mocharc.cjs).

import { delimiter } from "node:path";
import { configureGlobal } from "fast-check";
import type { Context, RootHookObject } from "mocha";
import { bundled } from "../../packages/cli/src/command-line/bundled.ts";
import { findFilesWith } from "../../packages/testing/src/base/bundled.ts";
import { requireBuild } from "./built.ts";
import { removeReleasedFolders, watchFailures } from "./kept-folders.ts";
import { SEED } from "./profile.ts";
import { inProject } from "./project.ts";
import { startSnapshots } from "./snapshot.ts";

if (process.argv.includes("--watch") || process.argv.includes("-w"))
  throw new Error("Mocha cannot load a changed ES module again; to watch, run: npm test -- --watch <file or folder>");

findFilesWith((name) => {
  requireBuild();
  return bundled(name);
});
configureGlobal({ seed: SEED });

// Snapshots contain the time of day.
process.env["TZ"] = "UTC";

// Commands fold their output to this width, even in a pipe.
delete process.env["COLUMNS"];

// .ci/setup puts some programs there.
process.env["PATH"] += `${delimiter}${inProject("build", "tools", "bin")}`;

const FIRST_PORT = 15_000;
/** This leaves the ports from 29,080 on to the tests of `freePorts`. */
const PORTS_PER_WORKER = 1_760;
const WORKERS_MAX = 8;

// The ports of a stopped replica look free. If workers shared a range, another test could take them before the restart.
const worker = process.env["MOCHA_WORKER_ID"];
if (worker !== undefined) {
  const first = FIRST_PORT + (Number(worker) % WORKERS_MAX) * PORTS_PER_WORKER;
  process.env["BFT_PORTS"] = `${first}-${first + PORTS_PER_WORKER - 1}`;
}

export const mochaHooks: RootHookObject = {
  beforeAll(this: Context) {
    watchFailures(this.test?.parent ?? null);
  },
  beforeEach(this: Context) {
    startSnapshots(this.currentTest?.file ?? null);
  },
  afterEach: removeReleasedFolders,
  afterAll: removeReleasedFolders,
};
