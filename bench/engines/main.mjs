// @ts-check
// `npm run bench -- engines` builds, lints and searches the engines in `adapters`, and prints the table of docs/results.md#real-engines.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { engines } from "../../scripts/lib/adapters.ts";
import { inRoot, root } from "../../scripts/lib/paths.ts";
import { runMain, say, UserError } from "../../scripts/lib/say.ts";
import { buildEngine, lint } from "./builds.mjs";
import { tableOf, verdictOf } from "./table.mjs";

const STEPS = ["lint", "pinned", "before", "after"];
const BUDGET = "10m";
const USAGE = `npm run bench -- engines [engine or bug ...] [--only ${STEPS.join(",")}] [--budget 10m,before=2m] [--seed 1] [--jobs 1]`;

function parseWords() {
  const text = (/** @type {string} */ value) => /** @type {const} */ ({ type: "string", default: value });
  const options = { only: text(STEPS.join(",")), budget: text(BUDGET), seed: text("1"), jobs: text("1") };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch {
    throw new UserError(`the command is: ${USAGE}`);
  }
}

function readOptions() {
  const { values, positionals: names } = parseWords();
  const steps = values.only.split(",");
  if (!steps.every((step) => STEPS.includes(step))) throw new UserError(`--only takes some of ${STEPS.join(",")}`);
  const known = engines().flatMap(({ folder, bugs }) => [folder, ...bugs.map(({ id }) => id)]);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UserError(`${unknown} is no engine and no bug; there are: ${known.join(", ")}`);
  return { names, steps, budgets: budgetsIn(values.budget), flags: ["--seed", values.seed, "--jobs", values.jobs] };
}

/** @param {string} text such as `10m,before=2m`; a time without a step is for all other steps */
function budgetsIn(text) {
  const entries = text.split(",").map((entry) => {
    const [, step = "others", time] = /^(?:(pinned|before|after)=)?(\d[\w.]*)$/.exec(entry) ?? [];
    if (time === undefined)
      throw new UserError("--budget takes a time, or times for steps, such as pinned=10m,before=2m,after=5m");
    return [step, time];
  });
  const { others = BUDGET, pinned = others, before = others, after = others } = Object.fromEntries(entries);
  return { pinned, before, after };
}

/**
 * @param {string} cwd
 * @param {...string} args
 */
function sim(cwd, ...args) {
  const command = [inRoot("packages/cli/bin/bft.js"), "sim", ...args, "--protocol", "./replica"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: "utf8", maxBuffer: 2 ** 28 });
  if ((status !== 0 && status !== 1) || stdout === "")
    throw new UserError(`bft sim ${args[0]} failed in ${cwd}:\n${stdout}${stderr}`);
  return stdout;
}

/**
 * @param {string} folder
 * @param {string} transcript
 */
function outcomeIn(folder, transcript) {
  // A fix often makes the transcript stale, and the table says so.
  const verdict = sim(folder, "replay", transcript, "--json", "--no-strict").trimEnd().split("\n").at(-1);
  return JSON.parse(verdict ?? "").outcome;
}

/**
 * Several bugs can have one fixed version, which is searched once.
 * @type {Map<string, import("./table.mjs").Search>}
 */
const searches = new Map();

/**
 * @param {string} folder
 * @param {readonly string[]} flags
 * @param {string} [fixed] the folder of a version that should pass the finding
 */
function searchIn(folder, flags, fixed) {
  const key = `${path.relative(root, folder)} ${flags.join(" ")}`;
  const earlier = searches.get(key);
  if (earlier !== undefined) return earlier;
  say(`searching ${key} ...`);
  // The table gives the time of each search, however short it was.
  const result = sim(folder, "explore", "--json", "--no-fail-if-short", ...flags);
  const { violation, transcript, program, processorMs, unconfirmedRuns } = JSON.parse(result);
  if (violation === null && unconfirmedRuns.some((/** @type {{ unjudged?: unknown }} */ run) => run.unjudged !== undefined))
    throw new UserError(`a run got no verdict in ${folder}, so the search has no result:\n${JSON.stringify(unconfirmedRuns)}`);
  if (violation !== null) {
    say(`  ${violation.what.split("\n")[0]}`);
    say(`  see it: cd ${path.relative(root, folder)} && bft sim replay ${transcript} --protocol ./replica`);
  }
  const finding = violation && `${violation.what}\n${sim(folder, "replay", transcript, "--events")}`;
  if (finding !== null) writeFileSync(path.join(folder, ".bft-sim", "finding.txt"), finding);
  const afterFix = finding === null || fixed === undefined ? null : outcomeIn(fixed, path.resolve(folder, transcript));
  const search = { seconds: processorMs / 1000, heights: program.heights, finding, afterFix };
  searches.set(key, search);
  return search;
}

await runMain(async () => {
  const { names, steps, budgets, flags } = readOptions();
  const results = [];
  let surprises = 0;
  for (const engine of engines()) {
    const isWhole = names.length === 0 || names.includes(engine.folder);
    /** @param {"pinned" | "before" | "after"} step @param {import("../../scripts/lib/adapters.ts").Bug} [bug] */
    const search = async (step, bug) => {
      if (!steps.includes(step) || (step === "after" && engine.noCleanResult)) return null;
      const version = bug && step !== "pinned" ? bug[step] : engine.version;
      // The search of the pinned version tells all lies, so it also serves the bugs that this version has fixed.
      const isPinned = version === engine.version && isWhole && steps.includes("pinned");
      const own = isPinned ? ["--budget", budgets.pinned] : ["--budget", budgets[step], ...(bug?.flags ?? [])];
      const fixed = bug && step === "before" ? await buildEngine(engine, bug.after) : undefined;
      const result = searchIn(await buildEngine(engine, version), [...flags, ...own], fixed);
      const { text, isExpected } = verdictOf(result, bug && step === "before" ? bug.shows : null, engine);
      say(`${isExpected ? "as expected" : "UNEXPECTED "}  ${bug?.id ?? engine.name}, ${version}: ${text.replaceAll("*", "")}`);
      surprises += isExpected ? 0 : 1;
      return result;
    };
    if (isWhole && steps.includes("lint")) {
      say(`linting ${engine.name} ...`);
      await lint(engine);
    }
    const pinned = isWhole ? await search("pinned") : null;
    const bugs = [];
    for (const bug of engine.bugs.filter(({ id }) => isWhole || names.includes(id)))
      bugs.push({ bug, before: await search("before", bug), after: await search("after", bug) });
    if (isWhole || bugs.length > 0) results.push({ engine, pinned, bugs });
  }
  process.stdout.write(`${tableOf(results)}\n`);
  return surprises === 0 ? 0 : 1;
});
