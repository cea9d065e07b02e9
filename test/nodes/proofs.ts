// npm run nodes -- <evidence|fork|apps|faults> [runs, or minutes of faults] [node]
// Measures the figures in docs/nodes.md, with the programs from the PATH.
import { randomInt } from "node:crypto";
import { median } from "@bft/core";
import { Lab } from "../support/lab.js";
import { doubleSignWith, statusOf } from "./support.js";

const [proof = "", amount, node = "cometbft"] = process.argv.slice(2);
const LIMIT_SECONDS = 30;
const SHARE_NEEDED = 0.95;

async function inLab<T>(work: (lab: Lab) => Promise<T>): Promise<T> {
  const lab = await Lab.open();
  try {
    return await work(lab);
  } finally {
    await lab.run("down");
    await lab.close();
  }
}

/** Each run has a new cluster. */
async function lies(runs: number, wordsFor: (run: number) => readonly string[], wanted: RegExp): Promise<boolean> {
  const times: number[] = [];
  for (let run = 0; run < runs; run++)
    await inLab(async (lab) => {
      await lab.ok("up", "--detach", "--node", node);
      const beganMs = performance.now();
      const { stdout, stderr } = await lab.run("byzantine", ...wordsFor(run));
      const seconds = Math.round((performance.now() - beganMs) / 100) / 10;
      console.log(`${seconds} s: ${wanted.exec(stdout)?.[0] ?? stdout + stderr}`);
      if (wanted.test(stdout) && seconds <= LIMIT_SECONDS) times.push(seconds);
    });
  console.log(`${times.length} of ${runs} within ${LIMIT_SECONDS} s; median ${median(times)} s, at most ${Math.max(...times)} s`);
  return times.length >= SHARE_NEEDED * runs;
}

async function apps(runs: number): Promise<boolean> {
  let wrong = 0;
  for (const mistake of ["none", "removes a validator twice", "is not deterministic"] as const)
    for (let run = 0; run < runs; run++) {
      const { code, stdout, stderr } = await inLab((lab) => doubleSignWith(lab, mistake));
      const isRight = code === (mistake === "none" ? 0 : 1);
      console.log(`mistake: ${mistake}; exit code ${code}${isRight && run > 0 ? "" : `\n${stdout}${stderr}`}`);
      if (!isRight) wrong++;
    }
  return wrong === 0;
}

/** One fault at a time, with a request and a check during it and after it. Each check must hold. */
async function faults(lab: Lab, minutes: number): Promise<boolean> {
  await lab.ok("up", "--detach", "--node", node);
  const { length } = (await statusOf(lab)).replicas;
  const counts = { faults: 0, checks: 0, wrong: 0 };
  for (const endMs = performance.now() + minutes * 60_000; performance.now() < endMs; counts.faults++) {
    const id = randomInt(length);
    const pairs = [
      [`kill ${id}`, `restart ${id}`],
      [`pause ${id}`, `resume ${id}`],
      [`partition ${id}`, "heal"],
      [`partition ${id} --one-way`, "heal"],
      [`link ${id} ${(id + 1) % length} --delay 200ms --jitter 100ms`, "heal"],
      ...(length > 3 ? [["byzantine 1", "byzantine 1 --off"]] : []),
    ];
    for (const command of pairs[counts.faults % pairs.length] ?? []) {
      await lab.ok(...command.split(" "));
      // A system can lose a request that it has not acknowledged.
      const { stderr } = await lab.run("submit", `key=${counts.checks++}`);
      const { code, stdout } = await lab.run("check");
      console.log(`${command}: ${code === 0 ? "holds" : stdout} ${stderr}`.trim());
      if (code !== 0) counts.wrong++;
    }
  }
  console.log(`${counts.faults} faults, ${counts.checks} checks, of which ${counts.wrong} did not hold`);
  return counts.wrong === 0;
}

const PROOFS: Readonly<Record<string, (amount?: number) => Promise<boolean>>> = {
  evidence: (runs = 20) => lies(runs, (run) => [`${run % 4}`], /.*the evidence is in block.*/),
  fork: (runs = 20) => lies(runs, (run) => [`${run % 4},${(run + 1) % 4}`, "collude"], /^fork: .*/m),
  apps: (runs = 3) => apps(runs),
  faults: (minutes = 10) => inLab((lab) => faults(lab, minutes)),
};

const chosen = amount === undefined || Number(amount) > 0 ? PROOFS[proof] : undefined;
if (chosen === undefined) console.error(`usage: npm run nodes -- <${Object.keys(PROOFS).join("|")}> [runs or minutes] [node]`);
process.exit((await chosen?.(amount === undefined ? undefined : Number(amount))) ? 0 : 1);
