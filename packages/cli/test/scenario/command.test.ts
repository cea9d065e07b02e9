import { CliError } from "@bft/basics/cli-error";
import { type Outcome, parseScenario, type Scenario, SimStage, type Stage } from "@bft/sim/scenario";
import { expect } from "chai";
import type { Signals } from "../../src/command-line/signals.ts";
import { type PlayOptions, playScenario } from "../../src/scenario/command.ts";

function scenarioOf(steps: string): Scenario {
  const parsed = parseScenario(`name: mine\nabout: x\nprotocols: [raft, pbft]\nsteps:\n${steps}`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.scenario;
}

/** Simulated stages, and a log of when they were opened and closed. */
function stages(change: (stage: Stage) => void = () => undefined) {
  const log: string[] = [];
  const stageFor: PlayOptions["stageFor"] = async (protocol) => {
    log.push(`open ${protocol}`);
    const stage = new SimStage({ protocol, faults: 1, service: "kv", seed: 1 });
    const close = stage.close.bind(stage);
    stage.close = async () => {
      log.push(`close ${protocol}`);
      await close();
    };
    change(stage);
    return stage;
  };
  return { log, stageFor };
}

const signals = () => ({ first: new Promise(() => {}), stopped: () => false }) as Signals;
const silent = { onStage: () => undefined, onEntry: () => undefined, withoutLies: false, signals };

describe("a scenario run", () => {
  it("starts a new cluster for each protocol", async () => {
    const { log, stageFor } = stages();
    const reported: Outcome[] = [];
    const onOutcome = async (outcome: Outcome) => void reported.push(outcome);
    const outcomes = await playScenario({
      ...silent,
      scenario: scenarioOf("- submit: set x 1"),
      protocol: null,
      stageFor,
      onOutcome,
    });
    expect(outcomes?.map(({ protocol, verdict }) => [protocol, verdict])).to.deep.equal([
      ["raft", "held"],
      ["pbft", "held"],
    ]);
    expect(reported).to.deep.equal(outcomes);
    expect(log).to.deep.equal(["open raft", "close raft", "open pbft", "close pbft"]);
  });

  it("can be limited to one protocol", async () => {
    const { log, stageFor } = stages();
    const scenario = scenarioOf("- submit: set x 1");
    const outcomes = await playScenario({ ...silent, scenario, protocol: "pbft", stageFor });
    expect(outcomes?.map(({ protocol }) => protocol)).to.deep.equal(["pbft"]);
    const error = await playScenario({ ...silent, scenario, protocol: "multipaxos", stageFor }).catch(
      (reason: unknown) => reason,
    );
    expect(error).to.be.instanceOf(CliError);
    expect(String(error)).to.match(/mine does not run on multipaxos; it runs on raft, pbft$/);
    expect(log).to.deep.equal(["open pbft", "close pbft"]);
  });

  it("shuts down the cluster if an error stops the scenario", async () => {
    const { log, stageFor } = stages((stage) => {
      stage.submit = () => Promise.reject(new Error("the disk is full"));
    });
    const scenario = scenarioOf("- submit: set x 1");
    const error = await playScenario({ ...silent, scenario, protocol: null, stageFor }).catch((reason: unknown) => reason);
    expect(String(error)).to.match(/the disk is full/);
    expect(log).to.deep.equal(["open raft", "close raft"]);
  });
});
