import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Mutant } from "@bft/testing/mutants/mutant";
import type { MutationVerdict } from "@bft/testing/mutants/verdict";
import { expect } from "chai";
import { finished, Lab } from "./lab.ts";
import { inProject } from "./project.ts";

export const TENDERMINT = readFileSync(inProject("packages", "core", "src", "protocols", "one-file", "tendermint.ts"), "utf8");
export const DIGEST_CHECK = "message.commit.digest === batch.digest";
/** Each copy of one of these lines has another fate. */
const ADDED = `
  if (replica.id === -1) for (;;);
  if (replica.id === -2) JSON.parse("{");
  if (replica.id === -3) String(replica.id === -4 ? 1 : null);
  if (replica.id === -5) String(5); // bft-mutants skip: it does nothing
`;
export const SOURCE = TENDERMINT.replace("advance() {", `$&${ADDED}`);

/** A lab for `bft test --mutants`. Call this inside `describe`. */
export function mutantsLab() {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  const textOf = (file: string) => readFileSync(join(lab.dir, file), "utf8");

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(lab.dir, file)), { recursive: true });
    writeFileSync(join(lab.dir, file), text);
  }

  async function run(code: number, ...args: readonly string[]) {
    const result = await finished(lab.spawn("test", ...args, "--mutants"));
    expect(result.code, result.stdout + result.stderr).to.equal(code);
    return result;
  }

  async function listOf(file: string): Promise<readonly Mutant[]> {
    const { stdout } = await run(0, file, "--list", "--json");
    return JSON.parse(`[${stdout.trim().replaceAll("\n", ",")}]`);
  }

  /** The arguments for a search of the copies whose changes begin like this. */
  async function choosing(file: string, ...changes: readonly string[]): Promise<readonly string[]> {
    const all = await listOf(file);
    const ids = changes.map((wanted) => all.find(({ change }) => change.startsWith(wanted))?.id);
    return [file, "--only", ids.join(), "--jobs", "1", "--seed", "1", "--f", "1"];
  }

  const verdictOf = async (code: number, ...args: readonly string[]): Promise<MutationVerdict> =>
    JSON.parse((await run(code, ...args, "--json")).stdout);

  return { lab: () => lab, textOf, write, run, listOf, choosing, verdictOf };
}
