import { readFileSync, rmSync } from "node:fs";
import { inProject } from "../../test/support/project.ts";
import type { UserShell } from "./user-shell.ts";

/** One thing that users wait for. Each has a folder of its own. */
export interface Wait {
  readonly what: string;
  /** The default is seconds. */
  readonly unit?: string;
  readonly runs: number;
  /** Caches matter too little for a first run that doesn't count. */
  readonly isLong?: boolean;
  prepare?(shell: UserShell): Promise<unknown>;
  measure(shell: UserShell): Promise<number>;
}

const SHORT = { runs: 9 };
const MEDIUM = { runs: 4 };
const LONG = { runs: 2, isLong: true };

type Setting = Readonly<{ title: string; prepare(shell: UserShell): Promise<unknown> }>;

const SMALL: Setting = {
  title: "4 replicas, one write",
  async prepare(shell) {
    await shell.up(1);
    await shell.run(["submit", "set x 1"]);
  },
};
const LARGE: Setting = {
  title: "16 replicas, after 2 s of bft bench",
  async prepare(shell) {
    await shell.up(5);
    await shell.run(["bench", "--duration", "2s"]);
  },
};

function command(line: string, pace: Pick<Wait, "runs" | "isLong">): Wait {
  return { what: `bft ${line}`, ...pace, measure: (shell) => shell.time(line.split(" ")) };
}

function onClusters(words: readonly string[]): readonly Wait[] {
  return [SMALL, LARGE].map(({ title, prepare }) => ({
    what: `bft ${words[0]}: ${title}`,
    ...SHORT,
    prepare,
    measure: (shell) => shell.time(words),
  }));
}

function up(faults: number): Wait {
  async function measure(shell: UserShell): Promise<number> {
    const seconds = await shell.up(faults);
    await shell.run(["down"]);
    rmSync(shell.pathOf(".bft"), { recursive: true });
    return seconds;
  }
  return { what: `bft up --f ${faults}`, ...MEDIUM, measure };
}

async function restart(shell: UserShell): Promise<number> {
  await shell.run(["kill", "3"]);
  return shell.time(["restart", "3"]);
}

async function submitAfterKill(shell: UserShell): Promise<number> {
  const leader = String(await shell.leader());
  await shell.run(["kill", leader]);
  return shell.time(["submit", "set x 2"]);
}

async function writeStarter(shell: UserShell, firstStage = ""): Promise<void> {
  const starter = await shell.run(["grade", "--starter", "javascript"]);
  shell.write("replica.js", starter.replace("request(line) {}", `request(line) {${firstStage}}`));
}

const LEDGER = readFileSync(inProject("docs", "examples", "nodes", "ledger-app.mjs"), "utf8");
const FIXED_LEDGER = LEDGER.replace("transactions.length <= 10_000", "transactions.every(isDeposit)");
const APP_SEEDS = ["1", "2", "3"];
const APP_SECONDS = 8;

function testApp(shell: UserShell, text: string, flags: readonly string[], exitCodes: readonly number[]): Promise<string> {
  shell.write("app.mjs", text);
  rmSync(shell.pathOf("bft-test"), { recursive: true, force: true });
  return shell.run(["test", "--app", "node app.mjs", ...flags], exitCodes);
}

/** Chains differ much in their load, so each figure rests on several seeds. So short a test can lack a verdict. */
async function blocksPerSecond(shell: UserShell): Promise<number> {
  let blocks = 0;
  for (const seed of APP_SEEDS) {
    const summary = await testApp(shell, FIXED_LEDGER, ["--seed", seed, "--budget", `${APP_SECONDS}s`], [0, 2]);
    blocks += Number(/simulated +(\d+) blocks/.exec(summary)?.[1]);
  }
  return blocks / APP_SECONDS / APP_SEEDS.length;
}

/** The search is so short that most of the time goes into shrinking and repeating the finding. */
async function untilShrunk(shell: UserShell): Promise<number> {
  const began = performance.now();
  for (const seed of APP_SEEDS) await testApp(shell, LEDGER, ["--seed", seed, "--work", "2", "--jobs", "1"], [1]);
  return (performance.now() - began) / 1000 / APP_SEEDS.length;
}

export const WAITS: readonly Wait[] = [
  { what: "node -e 0", ...SHORT, measure: (shell) => shell.timeEmptyProgram() },
  command("--help", SHORT),
  up(1),
  up(5),
  ...[["status"], ["submit", "set x 1"], ["trace"], ["explain"], ["check"]].flatMap(onClusters),
  { what: "bft restart", ...SHORT, prepare: SMALL.prepare, measure: restart },
  {
    what: "bft submit, just after the primary was killed",
    runs: 1,
    isLong: true,
    prepare: SMALL.prepare,
    measure: submitAfterKill,
  },
  command("play --no-open", SHORT),
  command("play no-commit-phase --no-open", SHORT),
  command("flaws", SHORT),
  command("flaws no-commit-phase", MEDIUM),
  command("scenario run checkpoints", MEDIUM),
  command("scenario run equivocating-primary", LONG),
  command("compare equivocating-primary --sim", MEDIUM),
  command("compare equivocating-primary", LONG),
  command("sim run --seeds 1", MEDIUM),
  command("sim run --seeds 50", LONG),
  command("sim explore --protocol pbft --views 1", LONG),
  command("test oral-messages", MEDIUM),
  {
    what: "bft experiment run, on the file of bft new: the first plots",
    ...LONG,
    prepare: (shell) => shell.run(["new", "experiment", "geo"]),
    measure: (shell) => shell.timeUntil(/so far|wrote/, ["experiment", "run", "geo.yaml"]),
  },
  { what: "bft test --app: ledger-app.mjs, fixed", unit: "blocks/s", ...LONG, measure: blocksPerSecond },
  { what: "bft test --app: ledger-app.mjs, until its crash is shrunk", ...LONG, measure: untilShrunk },
  {
    what: "bft grade: the starter",
    ...LONG,
    prepare: writeStarter,
    measure: (shell) => shell.time(["grade", "replica.js"], [1]),
  },
  {
    what: "bft grade: a replica that executes each request at once",
    ...LONG,
    prepare: (shell) => writeStarter(shell, "execute(line);"),
    measure: (shell) => shell.time(["grade", "replica.js"], [1]),
  },
];
