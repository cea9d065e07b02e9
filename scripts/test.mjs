// @ts-check
import { buildProgram, buildTests, keepThisBuild, requireNode } from "./build.mjs";
import { runChecks } from "./check.mjs";
import "./lib/leftovers.mjs";
import { runMocha } from "./lib/mocha.mjs";
import { runMain, say, UserError } from "./lib/say.mjs";
import { hasLongTests, select } from "./lib/selection.mjs";
import { adviceFor, ensureTools, isRoot } from "./lib/tools.mjs";
import { watch } from "./lib/watch.mjs";

/**
 * Counts a failed check as a failed test. If something does not compile, no test runs.
 * @param {import("./lib/selection.mjs").Selection} selection
 */
async function test(selection) {
  const { kind, files, isWhole } = selection;
  // The quick tests need nothing but Node.js.
  const tools = kind === "quick" ? null : ensureTools(files);
  await buildProgram();
  const checks = isWhole && kind !== "long" ? runChecks() : 0;
  await Promise.all([buildTests(), tools]);
  keepThisBuild();
  const counts = await runMocha(selection);
  if (counts.skipped > 0) for (const advice of adviceFor(files)) say(advice);
  const withLong = kind === "quick" ? files.filter(hasLongTests).length : 0;
  const command = isWhole ? "npm run test:long" : ["npm test -- --long", ...process.argv.slice(2)].join(" ");
  if (withLong > 0) say(`long tests in ${withLong} ${withLong === 1 ? "file" : "files"} did not run; run them with: ${command}`);
  return { ...counts, failed: counts.failed + (await checks) };
}

async function testAll() {
  requireNode();
  const args = process.argv.slice(1);
  const once = args.filter((arg) => arg !== "--watch" && arg !== "-w");
  const selection = select(once.slice(1));
  return once.length < args.length ? watch(once) : test(selection);
}

/** @param {import("./lib/mocha.mjs").Counts} counts */
function summaryLine({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
}

await runMain(async () => {
  const counts = await testAll().catch((error) => {
    if (!(error instanceof UserError)) throw error;
    say(`error: ${error.message}`);
    return { passed: 0, failed: 1, skipped: 0 };
  });
  // Some tests need Linux, root or a program that is not installed. CI as root on Linux must have all of them.
  const isIncomplete = counts.skipped > 0 && Boolean(process.env.CI) && process.platform === "linux" && isRoot();
  if (isIncomplete) say("error: CI must run all tests, but some were skipped; the report above names them");
  process.stdout.write(`${summaryLine(counts)}\n`);
  return counts.failed === 0 && counts.passed > 0 && !isIncomplete ? 0 : 1;
});
