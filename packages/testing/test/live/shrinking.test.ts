import type { Plan } from "@bft/cluster/loop/steps";
import { range } from "@bft/core";
import { expect } from "chai";
import { examine } from "../../src/live/examine.ts";
import { liveFinding } from "../../src/live/finding.ts";
import type { FailedRun } from "../../src/live/one-run.ts";

const MOVES = [0, 1, 2].map((replica) => [{ kind: "restart", replicas: [replica] }] as const);

function runOf(plan: Plan): FailedRun {
  const texts = { id: "fork-0123abcd", checker: "agreement", symptom: "", title: "", failure: "", what: "a fork" };
  return { kind: "violated", ...texts, replicas: [], plan, steps: [], logs: [], data: [], parting: null };
}

describe("the story of a finding on real processes", () => {
  async function storyAfter(ms: number): Promise<string> {
    let finding = liveFinding(runOf({ loadSeed: 1, episodes: [{ moves: MOVES, stayDown: [] }] }));
    await examine(finding, ms, {
      async play(plan) {
        const moves = plan.episodes.flatMap((episode) => episode.moves);
        return MOVES.slice(1).every((move) => moves.includes(move)) ? runOf(plan) : { kind: "holds" };
      },
      onChange: (changed) => (finding = changed),
      onOther: () => expect.fail("there is only one finding"),
    });
    return JSON.stringify(finding.details?.counterexample);
  }

  it("says how far it has shrunk", async () => {
    expect(await storyAfter(600_000)).to.include('from 3 faults to 2"');
  });

  it("says that it needs no fault", () => {
    const { details } = liveFinding(runOf({ loadSeed: 1, episodes: [] }), { firstSize: 2 });
    expect(JSON.stringify(details)).to.include("from 2 faults to 0; it needs no fault");
  });

  it("shows the last lies, and counts all others", () => {
    const told = {
      replica: 1,
      lie: "mine",
      change: "lied",
      bytes: "",
      block: "undecided",
      acceptedBy: [],
      refusedBy: [],
      droppedBy: [],
    };
    const lies = range(9).map((height) => ({ ...told, height }));
    const story = JSON.stringify(liveFinding({ ...runOf({ loadSeed: 1, episodes: [] }), lies, lieCount: 300 }).details);
    expect(story).to.include("296 other lies not shown").and.include("at height 8, replica 1 lied");
  });

  it("says that there was no time to shrink it", async () => {
    expect(await storyAfter(0)).to.include("not at all; shrinking did not finish");
  });
});
