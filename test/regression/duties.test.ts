import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import { type Finding, LongOutages, planFor, viewSearchFor } from "@bft/search";
import { drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";
import { moduleOf } from "../../bench/search/cases.ts";
import { FINDS, knownFinding } from "../support/known-finding.ts";
import { SEED, scaled, seeds } from "../support/profile.ts";

/** Loads a protocol with one change, or else with none. */
function load(name: string, protocol: string, find = "start(replica)", replace = find): string {
  const path = `./duties-${name}.js`;
  addProtocol(path, moduleOf({ name, protocol, about: "", what: "", find, replace }) as CustomProtocol);
  return path;
}

function searched(protocol: string, viewsMax: number, isMeant: (found: Finding) => boolean, seed = 1): Finding | null {
  const search = viewSearchFor({ protocol, f: 1 }, { seed });
  while (search.views < viewsMax) {
    const found = search.next();
    if (found !== null && isMeant(found)) return found;
  }
  return null;
}

describe("protocols that leave duties to bft", () => {
  it("get only the lies about the duties that they have", () => {
    const added = (protocol: string) =>
      behavioursOf(protocol).filter(({ name }) => !behavioursOf("hotstuff").some((each) => each.name === name));
    const names = ["two-paths", "two-chain"].map((protocol) => added(load(`lies-${protocol}`, protocol)).map(({ name }) => name));
    expect(names).to.deep.equal([
      ["withhold-certificates", "fill-pool"],
      ["swap-evidence", "withhold-certificates", "fill-pool"],
    ]);
  });

  for (const [protocol, behaviour] of [
    ["two-paths", "withhold-certificates"],
    ["two-paths", "fill-pool"],
    ["two-chain", "swap-evidence"],
    ["two-chain", "fill-pool"],
    ["two-chain", "any-message"],
  ] as const)
    it(`${protocol} holds against ${behaviour}`, () => {
      const path = load(`${protocol}-${behaviour}`, protocol);
      const runs = seeds(1, 6).map((seed) =>
        simulate(drawPlan(seed, { protocol: path, f: 1, liars: 1, size: "small", behaviour })),
      );
      expect(runs.flatMap(({ violation }) => violation ?? [])).to.deep.equal([]);
      expect(runs.some(({ stats }) => stats.lies > 0)).to.equal(true);
    }).timeout(600_000);

  for (const protocol of ["two-paths", "two-chain"])
    it(`the search finds nothing in ${protocol}`, () => {
      expect(searched(load(protocol, protocol), scaled(200, 1_000), () => true, SEED)?.violation).to.equal(undefined);
    }).timeout(600_000);

  it("the long outages find replicas that can't skip a view", () => {
    const protocol = load("no-skip", "two-paths", "ahead[faults]", "ahead[replicas]");
    const search = new LongOutages(planFor({ protocol, f: 1 }, []), { seed: 1 });
    let found: Finding | null = null;
    while (found === null && !search.isOver) found = search.next();
    expect(found?.violation.checker).to.equal("liveness");
  }).timeout(600_000);

  const MISTAKES = [
    ["a forgotten forward", "two-paths", "votes: small, forward: true", "votes: small, keep: true", true],
    ["a second vote that comes too early", "two-paths", ".size >= replicas - faults)", ".size >= replicas - faults - P)", false],
    // About half of all seeds need more views for this one.
    ["evidence that nobody checks", "two-chain", "viewOf(qc) === qcView", "true", true, 2],
    ["a decision across a gap", "two-chain", "block.view === parent.view + 1", "true", false],
  ] as const;
  for (const [index, [what, protocol, find, replace, isStall, seed]] of MISTAKES.entries())
    it(`${FINDS} ${what}`, () => {
      const isMeant = ({ violation }: Finding) => (violation.checker === "liveness") === isStall;
      const path = load(`mistake-${index}`, protocol, find, replace);
      expect(isMeant(knownFinding(`duties ${what}`, () => searched(path, 10_000, isMeant, seed)))).to.equal(true);
    }).timeout(600_000);
});
