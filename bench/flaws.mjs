// @ts-check
// `npm run bench -- flaws` measures the search of `bft sim explore` for docs/learn/play.md. For each published flaw and seed, it prints the
// processor time until the finding. `--repairs 5m` searches each repaired protocol instead. Names choose some of the flaws.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { run } from "../scripts/lib/child.ts";
import { inRoot } from "../scripts/lib/paths.ts";
import { runMain, UserError } from "../scripts/lib/say.ts";

/** @typedef {{ violation: { what: string } | null, processorMs: number }} Search */

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: "string", default: "5" }, jobs: { type: "string", default: "1" }, repairs: { type: "string" } },
});
const home = mkdtempSync(path.join(tmpdir(), "bft-flaws-"));

/** @param {readonly string[]} args */
async function flaws(...args) {
  const bin = inRoot("packages", "cli", "bin", "bft.js");
  const { code, output } = await run(process.execPath, [bin, "flaws", "--json", ...args], { capture: true, cwd: home });
  if (!output.startsWith("{")) throw new UserError(`bft flaws ${args.join(" ")} failed with exit code ${code}:\n${output}`);
  return JSON.parse(output);
}

/**
 * @param {string} name
 * @param {number} seed
 * @returns {Promise<{ published: Search, repaired: Search | null }>}
 */
function search(name, seed) {
  return flaws(name, "--seed", String(seed), "--jobs", values.jobs, "--budget", "1m", "--repair-budget", values.repairs ?? "1ms");
}

/** @param {Search} search */
const seconds = ({ processorMs }) => (processorMs / 1_000).toFixed(1);

/** @param {string} name */
async function timesOf(name) {
  const results = [];
  for (let seed = 1; seed <= Number(values.seeds); seed++) results.push((await search(name, seed)).published);
  const times = results.map((each) => (each.violation === null ? "missed" : seconds(each)).padStart(7));
  return { text: times.join(""), isGood: results.every(({ violation }) => violation !== null) };
}

/** @param {string} name */
async function repairOf(name) {
  const { repaired } = await search(name, 1);
  if (repaired === null) return { text: "not searched, because the flaw was missed", isGood: false };
  return { text: repaired.violation?.what ?? `no violation in ${seconds(repaired)} s`, isGood: repaired.violation === null };
}

await runMain(async () => {
  try {
    const all = (await flaws()).flaws.map((/** @type {{ name: string }} */ { name }) => name);
    let failures = 0;
    for (const name of positionals.length > 0 ? positionals : all) {
      const { text, isGood } = await (values.repairs === undefined ? timesOf(name) : repairOf(name));
      process.stdout.write(`${name.padEnd(20)}${text}\n`);
      if (!isGood) failures += 1;
    }
    return failures === 0 ? 0 : 1;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
});
