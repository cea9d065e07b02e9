import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { basename, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { isCustomModule, sum, truthy } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { findFilesWith } from "@bft/testing/base/bundled";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { bundled } from "../packages/cli/src/command-line/bundled.ts";
import { inProject } from "../test/support/project.ts";
import { withFigures } from "./page.ts";
import { type Section, sectionText } from "./report.ts";
import { experiments } from "./sections/experiments.ts";
import { floods } from "./sections/floods.ts";
import { liars } from "./sections/liars.ts";
import { overload } from "./sections/overload.ts";
import { peers } from "./sections/peers.ts";
import { protocols } from "./sections/protocols.ts";
import { recovery } from "./sections/recovery.ts";
import { state } from "./sections/state.ts";
import { waits } from "./sections/waits.ts";
import type { Settings } from "./settings.ts";

interface Benchmark {
  readonly measure: (settings: Settings) => Promise<Section>;
  /** On two idle cores. */
  readonly minutes: number;
  readonly question: string;
}

/** These run by default, and docs/results.md#performance shows them. */
const USUAL: Readonly<Record<string, Benchmark>> = {
  peers: { measure: peers, minutes: 8, question: "how do our protocols compare with etcd and CometBFT?" },
  protocols: { measure: protocols, minutes: 1.5, question: "what does each protocol cost?" },
  waits: { measure: waits, minutes: 7, question: "how long does a user wait for commands?" },
};

const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  ...USUAL,
  overload: { measure: overload, minutes: 18, question: "does a cluster keep working under too much load?" },
  state: { measure: state, minutes: 5, question: "does a large state slow a cluster down?" },
  recovery: { measure: recovery, minutes: 3, question: "how soon does a replica with a large state recover?" },
  liars: { measure: liars, minutes: 9, question: "which lie slows PBFT down most?" },
  floods: { measure: floods, minutes: 4, question: "can one member starve a client?" },
  experiments: { measure: experiments, minutes: 3, question: "do simulated clusters scale like real ones?" },
};

const { HARNESSES, namesText } = await import(inProject("scripts", "lib", "harnesses.ts"));

const HELP = `usage: npm run bench -- [benchmark ...] [flags]

${Object.entries(BENCHMARKS)
  .map(([name, { minutes, question }]) => `  ${name.padEnd(12)} ${`${minutes} min`.padStart(7)}  ${question}`)
  .join("\n")}

Without a name, these run: ${Object.keys(USUAL).join(", ")}. The times are rough, and for two idle cores.

  --all               run all benchmarks
  --before <folder>   measure another built clone in turns, to judge a change (peers, protocols, waits);
                      with --markdown, protocols skips that, and the page leaves it out;
                      overload also runs that clone's clients against our replicas, and its failovers
  --etcd <program>    etcd's server, if it is not on the PATH (peers)
  --cometbft <file>   the program of CometBFT 0.38, if it is not on the PATH (peers)
  --protocol <name>   measure this protocol instead of pbft (waits, overload, recovery, floods)
  --rows <text>       measure only the rows that contain this text (waits)
  --quick             measure briefly, to see whether a benchmark works (peers, protocols, waits, overload)
  --markdown <file>   write the results between the marks of a page, such as docs/results.md
  --json              print the results as JSON

Each of the following runs alone, and has its own arguments: npm run bench -- <name> [arguments]

${namesText("bench")}
`;

function refuse(why: unknown): never {
  process.stderr.write(`${why instanceof Error ? why.message : String(why)}\n`);
  process.exit(2);
}

function orRefuse<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    return refuse(error);
  }
}

function commitOf(clone: string): string {
  const git = spawnSync("git", ["describe", "--always", "--dirty", "--abbrev=8"], { cwd: clone, encoding: "utf8" });
  return git.status === 0 ? git.stdout.trim() : "(unknown)";
}

/** True if other programs use more than half a core. */
async function isBusy(): Promise<boolean> {
  const busyMs = () => sum(cpus(), ({ times }) => times.user + times.nice + times.sys);
  const before = busyMs();
  await setTimeout(1_000);
  return busyMs() - before > 500;
}

const [flag, text] = [{ type: "boolean", default: false }, { type: "string" }] as const;
const switches = { all: flag, quick: flag, json: flag, help: flag, list: flag };
const options = { ...switches, before: text, rows: text, etcd: text, cometbft: text, protocol: text, markdown: text };
const { values, positionals } = orRefuse(() => parseArgs({ allowPositionals: true, options }));
if (values.help || values.list) {
  process.stdout.write(HELP);
  process.exit();
}

const names = positionals.length > 0 ? positionals : Object.keys(values.all ? BENCHMARKS : USUAL);
const wanted = names.map((name) => {
  const others = Object.keys(HARNESSES.bench.named);
  if (others.includes(name)) refuse(`${name} runs alone, and must come first: npm run bench -- ${name}`);
  if (!Object.hasOwn(BENCHMARKS, name))
    refuse(`there is no benchmark "${name}"; choose from: ${[...Object.keys(BENCHMARKS), ...others].join(", ")}`);
  return { name, ...(BENCHMARKS[name] as Benchmark) };
});
const { protocol: named = "pbft", etcd = "etcd", cometbft = "cometbft", rows = null, quick: isQuick } = values;
const protocol = isCustomModule(named) ? resolve(named) : named;
findFilesWith(bundled);
allowCustomModules();
orRefuse(() => protocolNamed(protocol));
const before = values.before === undefined ? null : resolve(values.before);
if (before !== null && !existsSync(join(before, "packages", "cli", "oclif.manifest.json")))
  refuse(`${values.before} is not a built clone of bft; run npm run build there`);

const machine = `${cpus().length} cores (${cpus()[0]?.model ?? "?"}), ${Math.round(totalmem() / 2 ** 30)} GB, Node ${process.version}, ${process.platform}`;
// The page names no folders of this machine.
const shown = [
  ...positionals,
  values.all && "--all",
  isQuick && "--quick",
  values.protocol && `--protocol ${isCustomModule(named) ? `./${basename(named)}` : named}`,
  rows && `--rows "${rows}"`,
];
const origin = {
  command: truthy(["npm run bench --", ...shown, "--markdown docs/results.md"]).join(" "),
  date: new Date().toISOString().slice(0, 10),
  commit: commitOf(inProject()),
  before: before && commitOf(before),
  machine,
  wasBusy: await isBusy(),
  isQuick,
};

const { markdown } = values;
const pageWith = (file: string, measured: readonly Section[]) => withFigures(readFileSync(file, "utf8"), origin, measured);
if (markdown !== undefined) orRefuse(() => pageWith(markdown, []));

const sections: Section[] = [];
for (const { name, measure, minutes } of wanted) {
  process.stderr.write(`\nmeasuring ${name}${isQuick ? "" : `, for about ${minutes} min`}\n`);
  const progress = (step: number, steps: number, what: string) => void process.stderr.write(`  ${step}/${steps} ${what}\n`);
  const compares = markdown === undefined || name !== "protocols";
  const section = await measure({ protocol, before: compares ? before : null, rows, etcd, cometbft, isQuick, progress });
  sections.push(section);
  if (!values.json) process.stdout.write(`\n${sectionText(section)}`);
  // An interrupted run leaves what it has measured.
  if (markdown !== undefined) writeFileSync(markdown, pageWith(markdown, sections));
}
if (values.json) process.stdout.write(`${JSON.stringify({ ...origin, sections }, null, 2)}\n`);
