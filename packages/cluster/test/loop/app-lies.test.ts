import { Random } from "@bft/basics/random";
import { byzantineQuorums, range, sum } from "@bft/core";
import type { LieOutcome } from "@bft/nodes";
import { APP_LIES, countVariants } from "@bft/nodes/faults";
import { expect } from "chai";
import { drawPlan } from "../../src/loop/draw.ts";
import { LieDeck, whyNoFault } from "../../src/loop/lie-deck.ts";
import { drawLongPlan, withLieFirst } from "../../src/loop/lifetime.ts";
import { smallerPlans } from "../../src/loop/shrink.ts";
import { type Move, tellsLie } from "../../src/loop/steps.ts";

const variantsOf = (name: string) => sum(APP_LIES, (lie) => (lie.name === name ? countVariants(lie) : 0));

describe("the choice of lies to the application", () => {
  it("has the first variant of each lie, and then each other variant once", () => {
    const [deck, random] = [new LieDeck(), new Random(1)];
    const drawn = range(sum(APP_LIES, countVariants)).map(() => deck.draw(random));
    expect(new Set(drawn.slice(0, APP_LIES.length).map(({ lie }) => lie)).size).to.equal(APP_LIES.length);
    expect(drawn.slice(0, APP_LIES.length).filter(({ lie, seed }) => seed % variantsOf(lie) !== 0)).to.deep.equal([]);
    expect(new Set(drawn.map(({ lie, seed }) => `${lie} ${seed % variantsOf(lie)}`)).size).to.equal(drawn.length);
  });

  it("soon sets aside all lies that need what the chain lacks, and keeps the reason", () => {
    const [deck, random] = [new LieDeck(), new Random(1)];
    const missed = {
      replica: 1,
      wasRestarted: false,
      obstacle: null,
      told: null,
      whyNot: "none",
      lacking: "extensions",
    } as const;
    for (const lie of ["extension-late", "extension-false"]) deck.note({ ...missed, lie } satisfies LieOutcome);
    expect(range(40).filter(() => deck.draw(random).lie.startsWith("extension-"))).to.deep.equal([]);
    expect(deck.reasons).to.have.all.keys("extension-false", "extension-plausible", "extension-late", "extension-inject");
  });
});

describe("a lie that no honest validator has answered", () => {
  it("is no fault, and names the version as a cause if CometBFT has refused the block", () => {
    const told = { part: "proposal", block: "lacks it", wasInvalid: true, acceptedBy: [], refusedBy: [], droppedBy: [] };
    expect(whyNoFault({ lie: "tx-omit", told, obstacle: null })).to.match(/^tx-omit was neither refused nor decided: .*version/);
  });
});

describe("a double signature that is due", () => {
  const choices = { system: byzantineQuorums(4, 1), faults: ["wipe", "kill"], lies: ["equivocate"], upgrade: {} } as const;

  it("comes from the one replica that the plan makes faulty for good", () => {
    for (const seed of range(20)) {
      const plan = drawLongPlan(seed, choices);
      const { episodes, loadSeed } = withLieFirst(seed, choices, plan.episodes.slice(0, 30));
      const lasting = episodes.flatMap(({ moves }) => moves.flat()).filter((step) => step.kind === "byzantine" || "wipe" in step);
      const faulty = [...lasting.flatMap((step) => step.replicas), ...episodes.flatMap(({ stayDown }) => stayDown)];
      expect([lasting[0]?.kind, new Set(faulty).size, loadSeed]).to.deep.equal(["byzantine", 1, plan.loadSeed]);
    }
  });
});

describe("an episode with lies to the application", () => {
  const choices = { system: byzantineQuorums(4, 1), faults: ["app-lie", "kill", "partition"], lies: [], upgrade: {} } as const;

  it("begins with them, and keeps no other replica down than the liar", () => {
    const episodes = range(30).flatMap((seed) => drawPlan(seed, choices).episodes.filter(({ moves }) => moves.some(tellsLie)));
    expect(episodes).to.have.length.above(30);
    for (const { moves, stayDown } of episodes) {
      const lies = moves.filter(tellsLie);
      expect(moves.slice(0, lies.length)).to.deep.equal(lies);
      expect(new Set([...lies.flat().map((step) => ("replica" in step ? step.replica : -1)), ...stayDown]).size).to.equal(1);
    }
  });

  it("is first shrunk to the lie with which it has ended", () => {
    const moves = range(5).map((seed): Move => [{ kind: "byzantine", replicas: [1], behaviour: "tx-omit", seed }]);
    const [first] = smallerPlans({ loadSeed: 1, episodes: [{ moves, stayDown: [] }] }, [0, 2, 3]);
    expect(first?.episodes).to.deep.equal([{ moves: moves.slice(-1), stayDown: [] }]);
  });
});
