import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { range } from "@bft/core";
import type { Lab } from "../../test/support/lab.ts";
import { inProject } from "../../test/support/project.ts";
import { openLab, withCluster } from "../bench-command.ts";
import { median, type Row, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

const RUNS = 21;

interface Wait {
  readonly what: string;
  /** Returns seconds. */
  readonly measure: (settings: Settings) => Promise<number>;
}

const WAITS: readonly Wait[] = [
  {
    what: "bft submit, just after the primary was killed",
    measure: ({ protocol }) => withCluster(["--protocol", protocol], afterKill),
  },
  {
    what: "bft sim run: the first 50 of its 1,000 seeds",
    measure: () => inLab((lab) => timed(() => lab.ok("sim", "run", "--seeds", "50"))),
  },
  { what: "the experiment of bft new: the first plots", measure: () => inLab(firstPlots) },
  { what: "bft grade: the first verdict on the starter", measure: () => inLab(firstGrade) },
];

export async function waits(settings: Settings): Promise<Section> {
  const rows = await withCluster(["--protocol", settings.protocol], everydayRows);
  for (const [index, { what, measure }] of WAITS.entries()) {
    settings.progress(index + 1, WAITS.length, what);
    const seconds = await measure(settings);
    rows.push(row(what, seconds, "s"));
  }
  const about = `Each time is measured from the start of the command. The first rows are medians of ${RUNS} runs of ./bft, which alternate with runs of an empty Node.js program as a baseline.`;
  return { title: "How long you wait", about, rows };
}

/** The ratios depend much less on the machine than the times do. */
async function everydayRows(lab: Lab): Promise<Row[]> {
  // Reading extra certificates slows every Node.js down, and would flatter the ratios. Users don't skip the check for changed sources.
  const { NODE_EXTRA_CA_CERTS: _certificates, BFT_BUILT: _built, NODE_COMPILE_CACHE: _cache, ...env } = process.env;
  const commands = [["node", "-e", "0"], ...[["--help"], ["status"], ["submit", "set x 1"]].map((words) => ["bft", ...words])];
  const times = commands.map((): number[] => []);
  for (const _ of range(RUNS))
    for (const [index, [name, ...words]] of commands.entries()) {
      const program = name === "node" ? process.execPath : inProject("bft");
      times[index]?.push(await timed(() => promisify(execFile)(program, words, { cwd: lab.dir, env })));
    }
  const [bare = 0, ...others] = times.map(median);
  return [
    row("node -e 0", bare, "s"),
    ...others.map((seconds, index) => row(`bft ${commands[index + 1]?.[1]}`, seconds, "s", bare)),
  ];
}

async function afterKill(lab: Lab): Promise<number> {
  await lab.ok("submit", "set x 1");
  await lab.ok("kill", String(await lab.leader()));
  return timed(() => lab.ok("submit", "set x 2"));
}

async function firstPlots(lab: Lab): Promise<number> {
  await lab.ok("new", "experiment", "geo");
  return timed(() => untilPrinted(lab, /so far|wrote/, "experiment", "run", "geo.yaml"));
}

async function firstGrade(lab: Lab): Promise<number> {
  writeFileSync(join(lab.dir, "replica.js"), await lab.ok("grade", "--starter", "javascript"));
  return timed(() => untilPrinted(lab, /Stage 1/, "grade", "replica.js"));
}

async function untilPrinted(lab: Lab, wanted: RegExp, ...args: readonly string[]): Promise<void> {
  const child = lab.spawn(...args);
  let printed = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.on("data", (chunk) => {
      printed += chunk;
      if (wanted.test(printed)) child.kill("SIGKILL");
    });
  await once(child, "close");
  if (!wanted.test(printed)) throw new Error(`bft ${args.join(" ")} has ended without a result: ${printed}`);
}

async function inLab(work: (lab: Lab) => Promise<number>): Promise<number> {
  const lab = await openLab();
  return work(lab).finally(() => lab.close());
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1000;
}
