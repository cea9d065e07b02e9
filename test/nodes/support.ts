import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Lab } from "../support/lab.js";
import { inProject } from "../support/project.js";

type Shown = Readonly<{ state: string; address: string; pid: number; height: number }>;

/** The part of `bft status --json` that tests of nodes use. */
export type NodesStatus = Readonly<{ replicas: readonly Shown[]; twins: readonly Shown[]; verdict: { headline: string } }>;

export async function statusOf(lab: Lab): Promise<NodesStatus> {
  return JSON.parse(await lab.ok("status", "--json"));
}

/** Changes to the example application: the text to replace, and its replacement. */
const MISTAKES = {
  none: ["", ""],
  "names a validator by its address": ["field(1, key)", 'field(1, field(1, Buffer.from(address, "hex")))'],
  "removes a validator twice": ["validators.delete(address);", ""],
  "is not deterministic": ["sha256(state, transaction)", "sha256(state, transaction, Buffer.from(String(Math.random())))"],
} as const;

/** Plays the scenario `double-sign` on CometBFT with the example application. */
export function doubleSignWith(lab: Lab, mistake: keyof typeof MISTAKES) {
  const [right, wrong] = MISTAKES[mistake];
  const source = readFileSync(inProject("docs", "examples", "nodes", "slashing-app.mjs"), "utf8");
  expect(source).to.contain(right);
  writeFileSync(join(lab.dir, "app.mjs"), source.replace(right, wrong));
  // The scenario keeps the folder of a failed node.
  lab.env["TMPDIR"] = lab.dir;
  return lab.run("scenario", "run", "double-sign", "--node", "cometbft", "--app", `"${process.execPath}" app.mjs`);
}
