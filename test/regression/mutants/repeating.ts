import { isDeepStrictEqual } from "node:util";
import { drawPlan, parseTranscript } from "@bft/sim";
import { expect } from "chai";
import { HUNTED } from "../../../packages/sim/test/support/hunted.ts";
import { matrix } from "../../support/profile.ts";
import { type Catch, type Ground, hunt } from "./hunt.ts";
import type { Mutant } from "./mutant.ts";
import { groundBy, readCatches } from "./recorded.ts";

const recorded = readCatches();
const replayed = new Map<string, Catch | null>();

/** Repeats the mutant's recorded run, once for all tests. Null if it has none, or if that no longer catches it. */
export async function replay(mutant: Mutant): Promise<Catch | null> {
  const { name } = mutant;
  const known = recorded.get(name);
  if (known !== undefined && !replayed.has(name)) replayed.set(name, await hunt(mutant, groundBy(mutant, known)));
  return replayed.get(name) ?? null;
}

/** Whether the simulator's own tests have this run. They give the cluster more time to recover. */
function isCovered({ protocol }: Mutant, { seed, checker, plan }: Catch, ground: Ground): boolean {
  if (plan === undefined || !("text" in ground) || seed > (HUNTED[protocol] ?? 0) || checker === "liveness") return false;
  const saved = parseTranscript(ground.text);
  const hunted = drawPlan(seed, { protocol });
  return saved.ok && isDeepStrictEqual({ ...saved.transcript.plan, heal: hunted.heal }, hunted);
}

/** Repeats the recorded runs of these mutants. Call it inside `describe`. */
export function itCatches(mutants: readonly Mutant[]): void {
  // A few of the blind mutants survive (docs/maintainers/campaigns.md#planted-bugs).
  for (const mutant of mutants.filter(({ name, isBlind }) => isBlind !== true || recorded.has(name))) {
    const { name, section, what } = mutant;
    it(`the simulator catches the mutant ${name} (${section}), which ${what}`, async () => {
      expect(
        await replay(mutant),
        `no recorded run catches it; look for one with: npm run campaign -- mutants ${name}`,
      ).to.not.equal(null);
    });
  }

  it("the unchanged core breaks no rule in the same runs, up to the moment of the catch", async () => {
    const controls = new Map<string, { readonly name: string; readonly ground: Ground; readonly endMs: number }>();
    for (const mutant of mutants) {
      const known = recorded.get(mutant.name);
      if (known === undefined) continue;
      const ground = groundBy(mutant, known);
      if (isCovered(mutant, known, ground)) continue;
      const key = JSON.stringify(ground);
      const endMs = Math.max((await replay(mutant))?.atMs ?? 0, controls.get(key)?.endMs ?? 0);
      controls.set(key, { name: mutant.name, ground, endMs });
    }
    expect(controls.size).to.be.greaterThan(1);
    for (const { name, ground, endMs } of matrix([...controls.values()], (_, index) => index % 4 === 0))
      expect(await hunt(null, ground, { endMs }), `the run of ${name}`).to.equal(null);
  });
}
