import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "chai";
import type { Lab } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";

type Shown = Readonly<{ state: string; address: string; pid: number; height: number }>;

/** The part of `bft status --json` that tests of nodes use. */
export type NodesStatus = Readonly<{ replicas: readonly Shown[]; twins: readonly Shown[]; verdict: { headline: string } }>;

export async function statusOf(lab: Lab): Promise<NodesStatus> {
  return JSON.parse(await lab.ok("status", "--json"));
}

type Checked = Readonly<{ name: string; verdict: string; looked: string; why: string | null; tested?: false }>;

/** Runs `bft check`. `flaws` has the checks that don't hold, such as `liveness unknown`. */
export async function checkOf(lab: Lab, within = "45s") {
  const { stdout } = await lab.run("check", "--json", "--within", within);
  const { checks, unseen }: { checks: Checked[]; unseen: string[] } = JSON.parse(stdout);
  const flaws = checks.filter(({ verdict }) => verdict !== "holds").map(({ name, verdict }) => `${name} ${verdict}`);
  return {
    flaws: flaws.join(),
    text: stdout,
    unseen: unseen.join("; "),
    line: (name: string) => checks.find((each) => each.name === name),
  };
}

/** Posts JSON to one replica, as another client would. */
export async function clientOf(lab: Lab, replica: number) {
  const address = (await statusOf(lab)).replicas[replica]?.address;
  return async <Answer>(path: string, body: object): Promise<Answer> => {
    const response = await fetch(`http://${address}${path}`, { method: "POST", body: JSON.stringify(body) });
    const text = await response.text();
    expect(response.ok, text).to.equal(true);
    return JSON.parse(text);
  };
}

const handling = (handler: string) => ["20: finalizeBlock", `20: finalizeBlock, ${handler}`] as const;

/** Changes to the example application: the text to replace, and its replacement. */
const VARIANTS = {
  none: ["", ""],
  "names a validator by its address": ["field(1, key)", 'field(1, field(1, Buffer.from(address, "hex")))'],
  "removes a validator twice": ["validators.delete(address);", ""],
  "is not deterministic": ["sha256(state, transaction)", "sha256(state, transaction, Buffer.from(String(Math.random())))"],
  "includes nothing": handling("16: () => []"),
  "refuses everything": handling("8: () => [Buffer.from([8, 1])]"),
  "refuses at the second check": handling("16: () => [], 8: (request) => fields(request, 2).map(() => Buffer.from([8, 1]))"),
  "keeps three blocks": handling("11: ((height) => () => [Buffer.from([24, ...numberBytes(Math.max(0, ++height - 2))])])(0)"),
  "hangs up at a query": ["const response =", "if (kind === 6) return socket.destroy(); const response ="],
  "hangs up at once": ["const response =", "return socket.destroy(); const response ="],
} as const;

/** Writes the example application, and returns the flags that run CometBFT with it. */
export function cometWith(lab: Lab, variant: keyof typeof VARIANTS): string[] {
  const [right, wrong] = VARIANTS[variant];
  const source = readFileSync(inProject("docs", "examples", "nodes", "slashing-app.mjs"), "utf8");
  expect(source).to.contain(right);
  writeFileSync(join(lab.dir, "app.mjs"), source.replace(right, wrong));
  return ["--node", "cometbft", "--app", `echo "$CMTHOME" > inherited; "${process.execPath}" app.mjs`];
}

/** Plays the scenario `double-sign` on CometBFT with the example application. */
export function doubleSignWith(lab: Lab, variant: keyof typeof VARIANTS) {
  // The scenario keeps the folder of a failed node.
  lab.env["TMPDIR"] = lab.dir;
  return lab.run("scenario", "run", "double-sign", ...cometWith(lab, variant));
}

/** Writes a file for toy-store.ts, with only the fields of release 0.8.0. Returns the flags that run it. */
export function storeThat(lab: Lab, does: string): string[] {
  const program = JSON.stringify([process.execPath, fileURLToPath(new URL("toy-store.ts", import.meta.url))]);
  const file = `export default {
    title: "Store", tolerates: "crashes", wiring: "per-peer", idles: true, defaultApp: "works",
    commands: ({ clientPort }, { app }) => [{ words: [...${program}, String(clientPort), ...app.split(" ")], opens: clientPort }],
    height: (node) => node.http("/height"),
    blockAt: async (node, height) => ({ hash: "a", operations: [await node.http("/get/" + height).catch((error) => {
      throw Object.assign(error, { prunedBelow: Number(/oldest (\\d+)/.exec(error.message)?.[1]) || undefined });
    })] }),
    submit: async (node, word) => ({ height: await node.http("/put/" + word) }),
    sample: (word) => word,
  };`;
  writeFileSync(join(lab.dir, "store.mjs"), file);
  return ["--node", "./store.mjs", "--app", does, "--f", "0"];
}

/** The command of toy-application.ts. */
export function toyApplication(...words: readonly string[]): string {
  return [`"${process.execPath}" "${fileURLToPath(new URL("toy-application.ts", import.meta.url))}"`, ...words].join(" ");
}
