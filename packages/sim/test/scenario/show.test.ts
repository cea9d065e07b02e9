import { expect } from "chai";
import { type Entry, parseScenario, runScenario, SimStage } from "../../src/scenario/index.ts";

function sourceOf(steps: readonly string[], head: string): string {
  return `name: mine\nabout: x\nprotocols: [pbft]\n${head}\nsteps:\n${steps.map((step) => `  - ${step}\n`).join("")}`;
}

async function lastOf(steps: readonly string[], head = ""): Promise<Entry | undefined> {
  const parsed = parseScenario(sourceOf(steps, head));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const stage = new SimStage({ protocol: "pbft", faults: 1, service: "kv", seed: 1 }, parsed.scenario.sim);
  const { entries } = await runScenario(parsed.scenario, stage, false, () => undefined);
  return entries.findLast(({ step }) => step !== null);
}

function textsOf(entry: Entry | undefined): readonly string[] {
  return entry?.rows?.map(({ text }) => text) ?? [];
}

function problemsOf(steps: readonly string[], head = ""): string {
  const parsed = parseScenario(sourceOf(steps, head));
  return parsed.ok ? "" : parsed.problems.map(({ message }) => message).join("\n");
}

describe("the step show", () => {
  it("lists what has happened since the last show, or since a request", async () => {
    const before = ["{ submit: set x 1, as: first }", "show: executions", "submit: set x 2"];
    expect(textsOf(await lastOf([...before, "show: executions"]))).to.deep.equal(['replicas 0 to 3 execute 2: "set x 2"']);
    const both = await lastOf([...before, "{ show: executions, since: first, on: 2 }"]);
    expect(textsOf(both)).to.deep.equal(['replica 2 executes 1: "set x 1"', 'replica 2 executes 2: "set x 2"']);
  });

  it("fails if an expected row is missing, or an unwanted one is there", async () => {
    const entry = await lastOf(["submit: set x 1", "{ show: [views, executions], has: enter view 1, lacks: execute 1 }"]);
    expect(entry).to.include({ verdict: "failed", why: "expected a row with: enter view 1; expected no row with: execute 1" });
  });

  it("shortens a long list, but checks all of it", async () => {
    const entry = await lastOf(["{ submit: set x 1, times: 50 }", '{ show: executions, has: "execute 25:" }']);
    expect(entry?.verdict).to.equal("held");
    expect(textsOf(entry)).to.have.length(41).and.to.include("(10 more rows)");
  });

  it("refuses an unknown topic, and an unknown request", () => {
    expect(problemsOf(["show: view"])).to.contain("did you mean views");
    expect(problemsOf(["{ show: views, since: first }"])).to.contain('no earlier step submits a request as "first"');
  });
});

describe("the settings of a simulated scenario", () => {
  it("change the cluster", async () => {
    const entry = await lastOf(["{ show: state, on: 4 }"], "sim: { replicas: 5, checkpoint interval: 3 }");
    expect(textsOf(entry)[1]?.split(/ +/)).to.deep.equal(["4", "0", "0", "0", "6", "0", "0"]);
  });

  it("refuse too few replicas, and a repeated request with a name", () => {
    expect(problemsOf(["heal"], "sim: { replicas: 3 }")).to.equal("with f = 1, pbft needs at least 4 replicas");
    expect(problemsOf(["{ submit: get x, times: 2, as: read }"])).to.contain("a repeated request has no name");
  });
});
