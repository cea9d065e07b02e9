// npm run campaign -- nodes <evidence|fork|apps> [runs] [node]
// Measures the figures in docs/nodes/real-nodes.md, with the programs from the PATH.
import { median } from "@bft/core";
import { doubleSignWith } from "../../e2e/nodes/support.ts";
import { Lab } from "../../support/lab.ts";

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

const PROOFS: Readonly<Record<string, (amount?: number) => Promise<boolean>>> = {
  evidence: (runs = 20) => lies(runs, (run) => [`${run % 4}`], /.*the evidence is in block.*/),
  fork: (runs = 20) => lies(runs, (run) => [`${run % 4},${(run + 1) % 4}`, "collude"], /^fork: .*/m),
  apps: (runs = 3) => apps(runs),
};

const chosen = amount === undefined || Number(amount) > 0 ? PROOFS[proof] : undefined;
if (chosen === undefined) console.error(`usage: npm run campaign -- nodes <${Object.keys(PROOFS).join("|")}> [runs] [node]`);
process.exit((await chosen?.(amount === undefined ? undefined : Number(amount))) ? 0 : 1);
