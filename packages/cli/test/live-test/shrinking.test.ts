import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Plan } from "@bft/cluster/loop/steps";
import { prepareFolder } from "@bft/testing/folder/files";
import type { FailedRun } from "@bft/testing/live/one-run";
import type { ClusterSetup } from "@bft/testing/live/system";
import { expect } from "chai";
import { LiveFindings } from "../../src/live-test/findings.js";

const SUBJECT: ClusterSetup = {
  system: { protocol: "raft", service: "kv" },
  size: { faults: 1 },
  load: { command: null, clients: 1 },
  upgrade: {},
  withinMs: null,
};
const MOVES = [0, 1, 2].map((replica) => [{ kind: "restart", replicas: [replica] }] as const);

function runOf(plan: Plan): FailedRun {
  const texts = { id: "fork-0123abcd", checker: "agreement", symptom: "", title: "", failure: "", what: "a fork" };
  return { kind: "violated", ...texts, replicas: [], plan, steps: [], logs: [], data: [], parting: null };
}

describe("the story of a finding on real processes", () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-shrinking-"));
    prepareFolder(dir);
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  async function storyAfter(ms: number): Promise<string> {
    const findings = new LiveFindings(dir, SUBJECT, () => undefined);
    findings.add(runOf({ loadSeed: 1, episodes: [{ moves: MOVES, stayDown: [] }] }));
    await findings.examine("fork-0123abcd", ms, async (plan) => {
      const moves = plan.episodes.flatMap((episode) => episode.moves);
      return MOVES.slice(1).every((move) => moves.includes(move)) ? runOf(plan) : { kind: "holds" };
    });
    return JSON.stringify(findings.entries[0]?.story);
  }

  it("says how far it has shrunk", async () => {
    expect(await storyAfter(600_000)).to.include('from 3 faults to 2"');
  });

  it("says that there was no time to shrink it", async () => {
    expect(await storyAfter(0)).to.include("not at all; shrinking did not finish");
  });
});
