// Installs, builds and checks the project, and then runs Mocha with a configuration from test/tiers.
import { statfsSync } from "node:fs";
import { build, keepThisBuild } from "./build.ts";
import { runChecks } from "./check.ts";
import { runTool } from "./lib/child.ts";
import "./lib/leftovers.ts";
import { inRoot } from "./lib/paths.ts";
import { runMain, say, UserError } from "./lib/say.ts";
import { select } from "./lib/selection.ts";
import { watch } from "./lib/watch.ts";

/** The tests' clusters write their files here. On a disk, they would spend much of their time waiting for writes. */
const MEMORY = "/dev/shm";
const MEMORY_BYTES_MIN = 4e9;

function hasRoomInMemory() {
  try {
    const { bavail, bsize } = statfsSync(MEMORY);
    return bavail * bsize >= MEMORY_BYTES_MIN;
  } catch {
    // Only Linux has this folder.
    return false;
  }
}

async function test(args: readonly string[]) {
  const { tier, extent, mochaArgs } = select(args);
  await build();
  const isChecked = tier === "quick" && extent === "tier";
  if (isChecked && (await runChecks()) > 0) throw new UserError("no test has run, because a check failed");
  keepThisBuild();
  if (hasRoomInMemory()) process.env.TMPDIR ??= MEMORY;
  // Node.js then strips the types of each file only once, and reuses its compiled code.
  process.env.NODE_COMPILE_CACHE = inRoot("build", "compile-cache");
  if (tier !== "nightly" && extent === "folders") {
    const next = tier === "quick" ? "long" : "nightly";
    const command = [`npm test -- --${next}`, ...args.filter((arg) => arg !== "--long")].join(" ");
    say(`this runs only the ${tier} tier, in which some folders have no tests; for the ${next} tier: ${command}`);
  }
  const { code } = await runTool("mocha/bin/mocha.js", mochaArgs);
  return code === 0 ? 0 : 1;
}

await runMain(async () => {
  const [, script = "", ...args] = process.argv;
  const once = args.filter((arg) => arg !== "--watch" && arg !== "-w");
  return once.length < args.length ? watch([script, ...once]) : test(args);
});
