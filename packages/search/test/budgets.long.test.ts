import { quorumsIn, range, stakeOf, without } from "@bft/core";
import { addProtocol, protocolNamed } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { drawPlan, lyingReplicas, type Pins, type Plan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { FINDS, knownFinding } from "../../../test/support/known-finding.ts";
import { defaultExportOf, oneFileSource } from "../../../test/support/one-file.ts";
import { SEED, scaled } from "../../../test/support/profile.ts";

type Edit = readonly [before: string, after: string];

const ONE_CRASH: Edit = ["stakes: true,", "replicas: (f) => 3 * f + 3, crashes: () => 1,"];
const TWENTY_TWENTY: Edit = ["stakes: true,", "stakes: { liars: 20, crashes: 20 },"];
const waitingFor = (stake: string): Edit => ["...later])) >= quorum", `...later])) >= ${stake}`];
const STAKES = [4, 3, 2, 1, 3, 3];

async function variant(name: string, of: string, ...edits: readonly Edit[]): Promise<string> {
  let source = oneFileSource(of);
  for (const [before, after] of edits) {
    expect(source).to.contain(before);
    source = source.replace(before, after);
  }
  addProtocol(`./${name}.js`, await defaultExportOf(source));
  return `./${name}.js`;
}

const downIn = (plan: Plan) => without(range(plan.replicas), ...plan.heal.core, ...lyingReplicas(plan));
const hasBoth = (plan: Plan) => lyingReplicas(plan).length > 0 && downIn(plan).length > 0;

function searched(pins: Pins, views: number, seed = SEED, isWanted: (plan: Plan) => boolean = () => true) {
  const search = viewSearchFor(pins, { seed });
  let found: Finding | null = null;
  while ((found === null || !isWanted(found.plan)) && search.views < views) found = search.next();
  return { found, search };
}

function expectWithinBudgets(plan: Plan): void {
  const { faults, crashes = 0 } = quorumsIn(protocolNamed(plan.protocol), plan);
  expect(stakeOf(plan, lyingReplicas(plan))).to.be.at.most(faults);
  expect(stakeOf(plan, [...lyingReplicas(plan), ...downIn(plan)])).to.be.at.most(faults + crashes);
}

function expectStallWithBoth(name: string, pins: Pins): void {
  const { plan } = knownFinding(name, () => searched(pins, 3_000, 1, hasBoth).found);
  expect(hasBoth(plan)).to.equal(true);
  expectWithinBudgets(plan);
  expect(simulate(plan).violation?.checker).to.equal("liveness");
}

function expectNothing(pins: Pins): void {
  let { found, search } = searched(pins, scaled(100, 1_000));
  while (found === null && !search.used.has("stops-for-good") && search.views < 5_000) found = search.next();
  expect([found, search.unconfirmed, search.used.has("stops-for-good")]).to.deep.equal([null, 0, true]);
}

describe("the search with a budget for crashes", () => {
  it("finds nothing in a rule that waits for n-f votes, while the protocol declares no crashes", async () => {
    expectNothing({ protocol: await variant("two-paths", "two-paths") });
  });

  it(`${FINDS} a stall of that rule with a liar and a crashed replica, once it does`, async () => {
    expectStallWithBoth("budgets-promising", {
      protocol: await variant("promising", "two-paths", ["phases:", "crashes: () => 1, phases:"]),
    });
  });

  it("finds nothing if the rules wait for n-f-c votes", async () => {
    expectNothing({
      protocol: await variant("patient", "tendermint", ONE_CRASH, waitingFor("replicas - faults - replica.crashes")),
    });
  });

  it(`${FINDS} a stall of a rule that waits for more stake than is sure to vote`, async () => {
    const protocol = await variant("greedy", "tendermint", TWENTY_TWENTY, waitingFor("replica.totalStake - faults"));
    expectStallWithBoth("budgets-greedy", { protocol, stakes: STAKES });
  });

  it("finds nothing if that rule leaves out the crashed stake", async () => {
    const sure = waitingFor("replica.totalStake - faults - replica.crashes");
    expectNothing({ protocol: await variant("modest", "tendermint", TWENTY_TWENTY, sure), stakes: STAKES });
  });

  it("finds nothing in a DAG", async () => {
    const { found, search } = searched({ protocol: await variant("dag", "bullshark", ONE_CRASH) }, scaled(100, 300));
    expect([found, search.unconfirmed]).to.deep.equal([null, 0]);
  });
});

describe("a simulation with a budget for crashes", () => {
  for (const [name, edit, pins] of [
    ["by-heads", ONE_CRASH, {}],
    ["by-stake", TWENTY_TWENTY, { stakes: STAKES }],
    ["by-drawn-stake", TWENTY_TWENTY, {}],
  ] as const)
    for (const mode of ["random", "mixed"] as const)
      it(`has liars and crashed replicas at once, within both budgets: ${name}, ${mode}`, async () => {
        const protocol = await variant(name, "tendermint", edit);
        const drawn = range(80, 1).map((seed) => drawPlan(seed, { protocol, mode, size: "small", ...pins }));
        const plans = drawn.filter(({ heal }) => heal.core.length > 0);
        for (const plan of plans) expectWithinBudgets(plan);
        const first = plans.find(hasBoth) ?? expect.fail("no plan has both");
        expect(simulate(first).violation).to.equal(null);
      });

  it("keeps the f of its percentages in a transcript, and refuses that of a third", async () => {
    const plan = drawPlan(1, { protocol: await variant("written", "tendermint", TWENTY_TWENTY), stakes: STAKES });
    const text = writeTranscript({ purpose: "budgets", plan, violated: null, trace: [] });
    expect(parseTranscript(text)).to.have.nested.property("transcript.plan.faults", 3);
    expect(parseTranscript(text.replace("\nf: 3", "\nf: 5")))
      .to.have.property("error")
      .that.contains('"f: 3"');
  });
});
