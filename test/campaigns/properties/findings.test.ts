import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { drawPlan, isSteered, type Plan, parseTranscript, shrinkSteps, simulate, writeTranscript } from "@bft/sim";
import { edited, type Recipe } from "@bft/testing/mutants/mutant";
import { originalOf } from "@bft/testing/mutants/original";
import { runThreads } from "@bft/testing/runner/threads";
import { identified, type SimulatedFinding } from "@bft/testing/simulated/finding";
import { startCampaign, type ThreadOrder } from "@bft/testing/simulated/searches";
import { shrunk } from "@bft/testing/simulated/shrink";
import { expect } from "chai";
import { GivenFindings, testIn } from "../../../packages/testing/test/subjects/support.ts";
import { matrix, SEED, scaled } from "../../support/profile.ts";
import { inProject } from "../../support/project.ts";

/** How many copies of each template must have a finding. */
const COPIES = scaled(1, 2);
const TEMPLATES = ["tendermint", "hotstuff", "pbft", "paxos", "simplex", "minimmit", "bullshark", "mysticeti"];
const never = () => false;
const work = (ms: number) => ({ unit: "work", ms }) as const;

/** Whatever the shrinker proposes can be saved. The dice decide which of its plans still fail. */
function expectReadableCandidates(plan: Plan, random: Random): void {
  const violation = { checker: "agreement", at: Number.POSITIVE_INFINITY, what: "", replicas: [], seq: null };
  const steps = shrinkSteps(plan, violation, 400);
  for (let step = steps.next(); step.done !== true; step = steps.next(random.chance(0.2) ? violation : null)) {
    const text = writeTranscript({ purpose: "a candidate", plan: step.value.candidate, violated: null, trace: null });
    const parsed = parseTranscript(text);
    expect(parsed.ok ? null : parsed.error, text).to.equal(null);
  }
}

describe("what is saved can be played, and a repair passes", () => {
  let dir: string;
  before(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-law-"));
  });
  after(() => rmSync(dir, { recursive: true }));

  /** A copy can loop for ever. That ends a command, but must not end this test, where the rules then simply throw. */
  function toleratingLoops(): Disposable {
    const ofMocha = process.listeners("uncaughtException");
    process.removeAllListeners("uncaughtException").on("uncaughtException", (error, origin) => {
      if (!/has not returned|more and more memory/.test(error.message)) for (const each of ofMocha) each(error, origin);
    });
    return {
      [Symbol.dispose]() {
        process.removeAllListeners("uncaughtException");
        for (const each of ofMocha) process.on("uncaughtException", each);
      },
    };
  }

  function template(name: string) {
    const file = join(dir, `${name}.ts`);
    writeFileSync(file, readFileSync(inProject("packages", "cli", "bundle", "protocols", `${name}.ts`)));
    return originalOf(file);
  }

  /** Saves a finding as `bft test` does, and replays it on the copy and on the original. */
  async function expectLawful(finding: SimulatedFinding, original: string, shrinkingMs: number): Promise<void> {
    const { id, plan } = finding;
    const folder = mkdtempSync(join(dir, "test-"));
    const saved = await testIn(folder, new GivenFindings(plan.protocol, [finding], shrinkingMs));
    const text = saved.findings[0]?.text ?? "";
    const same = await testIn(folder, new GivenFindings(plan.protocol));
    const repaired = await testIn(folder, new GivenFindings(original));
    const ids = same.findings.map((each) => each.id);
    expect(ids, `played again: ${same.replays[0]?.reason}\n${text}`).to.deep.equal([id]);
    expect(repaired.replays[0]?.outcome, `repaired: ${repaired.findings[0]?.what}\n${text}`).to.be.oneOf(["passed", "stale"]);
  }

  /** Returns the copy's first finding, if there is one soon. */
  async function tryCopy(
    name: string,
    { mutant, edit }: Recipe,
    seed: number,
    shrinkingMs: number,
  ): Promise<SimulatedFinding | null> {
    const original = await template(name);
    const protocol = join(dir, `${name}-${mutant.id}.ts`);
    writeFileSync(protocol, edited(original.source, edit));
    const order: ThreadOrder = {
      goal: "all findings",
      fixed: { protocol, f: 1 },
      options: { seed, bound: null, mayGrow: true },
    };
    const { first, failures } = await runThreads(
      { start: startCampaign, orders: [order] },
      { budget: work(1_500), until: "first-finding" },
    );
    expect(failures).to.deep.equal([]);
    if (first === null) return null;
    await expectLawful(first, original.protocol, 0);
    await expectLawful(first, original.protocol, shrinkingMs);
    expectReadableCandidates(first.plan, new Random(seed));
    return first;
  }

  async function copyOf(name: string, change: RegExp): Promise<Recipe> {
    const { recipes } = await template(name);
    return recipes.find(({ mutant }) => change.test(mutant.change)) ?? expect.fail(`no copy has ${change}`);
  }

  it("for each plan that the shrinker makes of a random one", () => {
    for (const seed of range(6, 6 * SEED)) expectReadableCandidates(drawPlan(seed, { size: "small" }), new Random(seed));
  });

  // The livelock needs a chosen seed and a minute, so CI tries only the forks.
  const FINDINGS = {
    async "for a fork"() {
      const found = await tryCopy("tendermint", await copyOf("tendermint", /certificate commit/), 1, 200);
      expect(found).to.not.equal(null);
    },
    async "for a fork that comes after the end of faults"() {
      const found = await tryCopy("mysticeti", await copyOf("mysticeti", /^certificates\.some\(.* → true/), 679925, 200);
      if (found === null || !isSteered(found.plan)) expect.fail("this seed must give a steered run");
      expect(found.violation.checker).to.not.equal("liveness");
    },
    async "for a livelock, also after bft sim shrink"() {
      const found = await tryCopy("tendermint", await copyOf("tendermint", /faults - 1 .*other\.round/), 1, 5_000);
      if (found === null || !isSteered(found.plan)) expect.fail("this seed must give a livelock");
      const { plan } = await shrunk(found.plan, found.violation, 500, {
        stopped: never,
        trying: (work) => work(),
        checking: (work) => work(),
      });
      const violation = simulate(plan).violation ?? expect.fail("the small plan passes");
      await expectLawful(identified({ plan, violation }), join(dir, "tendermint.ts"), 0);
    },
  };
  for (const [title, test] of matrix(Object.entries(FINDINGS), (_, index) => index < 2)) it(title, test);

  for (const name of matrix(TEMPLATES, (name) => name === "paxos"))
    it(`for random copies of ${name}`, async () => {
      const random = new Random(SEED, name);
      const { recipes } = await template(name);
      using _ = toleratingLoops();
      let found = 0;
      for (const recipe of random.sample(recipes, recipes.length))
        if (found < COPIES && (await tryCopy(name, recipe, 1 + random.below(1e6), 2_000)) !== null) found += 1;
      expect(found).to.be.above(0);
    });
});
