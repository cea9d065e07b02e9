// Installs the dependencies, and bundles the command line program. Each step runs only if it is necessary.
import { chmodSync, lstatSync, mkdirSync, rmSync, statSync, symlinkSync } from "node:fs";
import path from "node:path";
import { bundle } from "./lib/bundle.ts";
import { installIfNeeded } from "./lib/install.ts";
import { exclusively } from "./lib/lock.ts";
import { inRoot, packageNames } from "./lib/paths.ts";
import { writeRules } from "./lib/rules.ts";
import { runMain, say } from "./lib/say.ts";
import { confirmUntouched, isBuiltFrom, isUntouched, marksOf, STAMP, saveStamp, stampOf } from "./lib/sources.ts";

/** The program, and what the planted bugs need. */
export async function build() {
  await buildProgram();
  await exclusively(lock, async () => writeRules());
}

/** If two commands begin at once, the second one waits. */
const lock = inRoot("build", "lock");
const bin = inRoot("packages", "cli", "bin", "bft.js");

/** Keeps the programs that this process starts from building again, so that an edit can't change bft under a test. */
export function keepThisBuild() {
  process.env.BFT_BUILT = bin;
}

export async function buildProgram() {
  await exclusively(lock, async () => {
    await installIfNeeded();
    linkPackages();
    // Some programs drop the run bits when they unpack a ZIP.
    for (const file of [inRoot("bft"), bin]) if ((statSync(file).mode & 0o100) === 0) chmodSync(file, 0o755);
    await bundleIfChanged();
    confirmUntouched();
  });
}

async function bundleIfChanged() {
  if (isUntouched()) return;
  const stamp = stampOf();
  if (!isBuiltFrom(stamp)) {
    rmSync(inRoot(STAMP), { force: true });
    say("building bft ...");
    await bundle();
  }
  // If somebody has edited a source meanwhile, nobody knows which version was built.
  if (marksOf() === stamp.marks) saveStamp(stamp);
}

/**
 * The tests in the root import our packages. npm could not install bft from a git URL if package.json listed those packages,
 * because it does not know the protocol `workspace:`.
 */
function linkPackages() {
  for (const name of packageNames) link(inRoot("node_modules", "@bft", name), inRoot("packages", name));
  // Otherwise, `npx bft` would first install the clone as a package.
  link(inRoot("node_modules", ".bin", "bft"), bin);
}

function link(from: string, to: string) {
  const folder = path.dirname(from);
  mkdirSync(folder, { recursive: true });
  if (!lstatSync(from, { throwIfNoEntry: false })) symlinkSync(path.relative(folder, to), from, "dir");
}

if (import.meta.main)
  await runMain(async () => {
    await (process.argv[2] === "program" ? buildProgram() : build());
    return 0;
  });
