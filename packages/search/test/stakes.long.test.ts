import { range, stakeOf, totalStake } from "@bft/core";
import { addProtocol } from "@bft/core/protocols";
import { explore, type Finding, type Idea, viewSearchFor } from "@bft/search";
import { drawPlan, lyingReplicas, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { FINDS, knownFinding } from "../../../test/support/known-finding.ts";
import { defaultExportOf, oneFileSource } from "../../../test/support/one-file.ts";
import { seeds } from "../../../test/support/profile.ts";
import { quietPlan } from "../../sim/src/plan/plan.ts";
import { parseScenario } from "../../sim/src/scenario/parse/scenario.ts";
import { protocolOf } from "../../sim/test/program/support.ts";

const PINS = { protocol: "tendermint", stakes: [4, 3, 2, 1] };

/** Tendermint, but it locks and decides as soon as `rule` holds for the matching `votes`. */
async function counting(name: string, rule: string): Promise<string> {
  const isEnough = (kind: string) =>
    `proposal && ((votes) => ${rule})(replica.heard({ kind: "${kind}", height, round, digest: proposal.digest }))`;
  const rules = `
    if (my.step === "prevote" && ${isEnough("prevote")}) {
      [my.lockedDigest, my.lockedRound] = [proposal.digest, round];
      return vote("precommit", proposal.digest);
    }
    if (${isEnough("precommit")}) return replica.execute(proposal.batch);
  `;
  const source = oneFileSource("tendermint");
  const changed = source.replace("// L47 and L65", `${rules}$&`);
  expect(changed).not.to.equal(source);
  addProtocol(`./${name}.js`, await defaultExportOf(changed));
  return `./${name}.js`;
}

function searched(protocol: string, views: number, withoutIdeas: readonly Idea[] = [], without: readonly string[] = []) {
  const search = viewSearchFor({ protocol, f: 1, without }, { seed: 1, mayGrow: true, withoutIdeas });
  let found: Finding | null = null;
  while (found === null && search.views < views) found = search.next();
  return { found, search };
}

describe("the search, which nobody tells about stakes,", () => {
  it(`${FINDS} a quorum that counts heads`, async () => {
    const protocol = await counting("heads", "3 * votes.size > 2 * replicas");
    const { plan } = knownFinding("stakes-heads", () => searched(protocol, 20_000).found);
    expect(plan.stakes).to.have.length(4);
    expect(3 * stakeOf(plan, lyingReplicas(plan))).to.be.lessThan(totalStake(plan));
    expect(simulate(plan).violation?.checker).to.be.oneOf(["agreement", "agreements", "decisions", "finality"]);
  });

  it(`${FINDS} a quorum that rounds two thirds down, also among only four replicas`, async () => {
    const protocol = await counting("rounded", "power(votes) >= Math.round((2 * replica.totalStake) / 3)");
    knownFinding("stakes-rounded", () => searched(protocol, 20_000).found);
    // A lock with exactly two thirds has no polka, which breaks inner rules and can stall. But it allows no fork.
    const { plan } = knownFinding(
      "stakes-rounded-four",
      () => searched(protocol, 20_000, ["larger-clusters"], ["agreements", "decisions", "liveness"]).found,
    );
    expect(plan.stakes).to.have.length(4);
    expect(totalStake(plan) % 3).to.equal(2);
  });

  it("finds nothing if the same rule counts correctly", async () => {
    const { found, search } = searched(await counting("weighed", "3 * power(votes) > 2 * replica.totalStake"), 3_000);
    expect([found, search.unconfirmed, search.used.has("uneven-stakes")]).to.deep.equal([null, 0, true]);
  });
});

describe("a simulation with stakes", () => {
  it("has each group of liars that holds less than a third, and no other", () => {
    const liars = range(60, 1).map((seed) => lyingReplicas(drawPlan(seed, PINS)).join());
    expect(new Set(liars)).to.have.all.keys("", "1", "2", "3", "2,3");
  });

  it("lets replicas without a disk fetch the state and join, whatever the size of the stakes", () => {
    const faults = { mode: "random", liars: 0, wipes: 2, checkpoint: 1, size: "small" } as const;
    const pins = { ...PINS, stakes: [4e14, 3e14 + 1, 2e14, 1e14], ...faults };
    const reports = seeds(3, 12).map((seed) => simulate(drawPlan(seed, pins)));
    expect(reports.flatMap(({ violation }) => violation ?? [])).to.deep.equal([]);
    expect(reports.some(({ stats }) => stats.transfers > 0)).to.equal(true);
  });

  it("keeps them in its transcript, which must have the f that follows from them", () => {
    const plan = drawPlan(1, PINS);
    const text = writeTranscript({ purpose: "stakes", plan, violated: null, trace: [] });
    expect(parseTranscript(text)).to.have.deep.nested.property("transcript.plan.stakes", PINS.stakes);
    expect(parseTranscript(text.replace("\nf: 3", "\nf: 1")))
      .to.have.property("error")
      .that.contains('"f: 3"');
  });

  it("tells them to an engine that declares them, and refuses any other", () => {
    const lines: unknown[] = [];
    const run = (stakes: boolean) => {
      const ask = (line: string) => {
        lines.push(JSON.parse(line));
        return line.startsWith('{"type":"init"') ? JSON.stringify([{ do: "declare", tolerates: "lies", stakes }]) : "[]";
      };
      const { core } = protocolOf(`weighs ${stakes}`, () => ({ ask, end() {} }));
      const plan = quietPlan({ ...PINS, protocol: core.name, faults: 3, service: "kv", seed: 1 });
      simulate({ ...plan, heal: { ...plan.heal, at: 10 } });
    };
    run(true);
    expect(lines[1]).to.deep.include({ type: "init", n: 4, f: 3, stakes: PINS.stakes });
    expect(() => run(false)).to.throw(/does not declare that it accepts stakes/);
  });

  it("does not claim to try everything", () => {
    expect(() => explore(PINS, { views: 1, timeouts: 0, liars: 1 }).next()).to.throw(/equal weight/);
  });

  it("reads the commas of a scenario's stakes as they are written", () => {
    const parsed = (list: string) => parseScenario(`name: a\nabout: b\nstakes: ${list}\nsteps: [kill: 0]`);
    for (const list of ["[100,100,100,100]", "[100, '100', # two more\n  100, 100,]", "100,100,100,100", "\n- 100".repeat(4)])
      expect(parsed(list), list).to.have.deep.nested.property("scenario.stakes", [100, 100, 100, 100]);
    for (const list of ["[958,943, 873,694]", '["958,943","873,694"]', "958,943, 873,694", "\n- 958,943\n- 873,694"])
      expect(JSON.stringify(parsed(list)), list).to.contain("2 stakes (958943,873694) or 4 stakes");
  });

  for (const [rest, problem] of [
    ["f: 1\nsteps: [kill: 0]", "f follows from the stakes"],
    ["protocols: [pbft]\nsteps: [kill: 0]", "accepts no stakes"],
    ["steps: [kill: f backups]", "give their ids"],
    ["steps: [replace: 0]", "cannot change"],
  ] as const)
    it(`refuses a scenario with: ${problem}`, () => {
      expect(JSON.stringify(parseScenario(`name: a\nabout: b\nstakes: [4, 3, 2, 1]\n${rest}`))).to.contain(problem);
    });
});
