import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Outcome } from "@bft/sim/scenario";
import { expect } from "chai";
import { isAlive, Lab, pidsIn, until } from "../support/lab.ts";

describe("bft scenario", () => {
  let lab: Lab;
  let temporary: string;

  beforeEach(async () => {
    lab = await Lab.open();
    temporary = join(lab.dir, "tmp");
    mkdirSync(temporary);
    lab.env["TMPDIR"] = temporary;
  });
  afterEach(() => lab.close());

  /** Runs a scenario, and expects that it leaves no files. */
  async function playAll(
    ...args: readonly string[]
  ): Promise<{ readonly code: number | null; readonly outcomes: readonly Outcome[] }> {
    const { code, stdout, stderr } = await lab.run("scenario", "run", "--json", ...args);
    expect(stdout, stderr).to.match(/^\{"scenario"/);
    expect(readdirSync(temporary), "remaining folders").to.deep.equal([]);
    return { code, ...(JSON.parse(stdout) as { readonly outcomes: readonly Outcome[] }) };
  }

  /** Runs a scenario on one protocol, and expects the result that the scenario describes. */
  async function play(...args: readonly string[]): Promise<Outcome> {
    const { code, outcomes } = await playAll(...args);
    expect(outcomes).to.have.length(1);
    const [outcome] = outcomes;
    if (outcome === undefined) throw new Error("no outcome");
    expect({ code, verdict: outcome.verdict }, stepsOf(outcome)).to.deep.equal({ code: 0, verdict: "held" });
    return outcome;
  }

  function stepsOf({ entries }: Outcome): string {
    return entries
      .map(({ step, verdict, did, why }) => `${step} ${verdict}: ${did}${why === null ? "" : ` [${why}]`}`)
      .join("\n");
  }

  /**
   * Expects that a replica lied, and that two correct replicas executed different batches at one sequence number. Their operations
   * can be the same, for example if one batch repeats a request.
   */
  function expectBroken(outcome: Outcome): void {
    expect(outcome.agreement, stepsOf(outcome)).to.equal("broken");
    const { divergence, liars } = outcome;
    if (divergence === null) throw new Error(`no divergence:\n${stepsOf(outcome)}`);
    expect(divergence.sides.map(({ replica }) => replica)).to.not.include.members([...liars]);
    expect(outcome.cost.lies, "number of lies").to.be.above(0);
  }

  it("in the fail-stop-bound scenario, a cluster tolerates f crashes but not f+1", async () => {
    const outcome = await play("fail-stop-bound", "--protocol", "pbft");
    expect(outcome.entries.filter(({ kind }) => kind === "kill").map(({ did }) => did)).to.deep.equal([
      "replica 1 is killed",
      "replica 2 is killed",
    ]);
    const stuck = outcome.requests.find(({ name }) => name === "stuck");
    expect(stuck?.answer?.latencyMs, "answered only after the restart").to.be.above(3000);
    expect(outcome).to.deep.include({ agreement: "held", linearizable: true, liars: [], violations: [] });
  });

  it("in the equivocating-primary scenario, only PBFT preserves agreement", async () => {
    const { code, outcomes } = await playAll("equivocating-primary", "--sim");
    expect(code, outcomes.map(stepsOf).join("\n")).to.equal(0);
    expect(outcomes.map(({ protocol, agreement }) => [protocol, agreement])).to.deep.equal([
      ["pbft", "held"],
      ["multipaxos", "broken"],
      ["raft", "broken"],
    ]);
    for (const outcome of outcomes) {
      expect(outcome.cost.lies, `lies told in ${outcome.protocol}`).to.be.above(0);
      if (outcome.agreement === "broken") expectBroken(outcome);
    }
    const honest = await playAll("equivocating-primary", "--sim", "--honest");
    for (const outcome of honest.outcomes) expect(outcome).to.deep.include({ agreement: "held", liars: [] });
  });

  it("in the lying-intersection scenario, Raft loses a write but PBFT does not", async () => {
    const raft = await play("lying-intersection", "--protocol", "raft");
    expectBroken(raft);
    const [one, other] = raft.divergence?.sides ?? [];
    expect(one?.operations).to.not.deep.equal(other?.operations);
    expect(raft).to.deep.include({ linearizable: false, liars: [2] });
    expect(raft.requests.at(-1)?.answer?.results).to.deep.equal([{ ok: true, value: null }]);
    const pbft = await play("lying-intersection", "--sim", "--protocol", "pbft");
    expect(pbft).to.deep.include({ agreement: "held", linearizable: true, liars: [3] });
    expect(pbft.cost.lies, "the lie was told").to.be.above(0);
    expect(pbft.requests.at(-1)?.answer?.results).to.deep.equal([{ ok: true, value: "1" }]);
  });

  it("in the beyond-the-bound scenario, f+1 liars break agreement", async () => {
    const outcome = await play("beyond-the-bound");
    expectBroken(outcome);
    expect(outcome.liars).to.deep.equal([0, 1]);
    expect(outcome.why).to.match(
      /The quorums \{0,1,[23]\} and \{0,1,[23]\}.* meet only in the liars 0 and 1: 2 replicas lie, but f = 1\./,
    );
  });

  it("in the lying-reply scenario, only a client that trusts the leader gets a wrong answer", async () => {
    const results = ({ requests }: Outcome) => requests.at(-1)?.answer?.results;
    const pbft = await play("lying-reply", "--sim", "--protocol", "pbft");
    expect(pbft.cost.lies, "the lie was told").to.be.above(0);
    expect(results(pbft)).to.deep.equal([{ ok: true, value: "1" }]);
    const raft = await play("lying-reply", "--protocol", "raft");
    expect(raft.cost.lies, "the lie was told").to.be.above(0);
    expect(results(raft)).to.not.deep.equal([{ ok: true, value: "1" }]);
    expect(raft).to.include({ agreement: "held", linearizable: false });
  });

  it("the exit code distinguishes unexpected results from scenarios that cannot run", async () => {
    const file = join(lab.dir, "mine.yaml");
    const head = "name: mine\nabout: A test.\nprotocols: [pbft]\nsteps:\n";
    writeFileSync(file, `${head}  - submit: set x 1\n  - submit: get x\n    gives: 2\n`);
    const failed = await lab.run("scenario", "run", file, "--sim");
    expect(failed.code, failed.stdout).to.equal(1);
    expect(failed.stdout).to.match(/NOT AS EXPECTED {2}the client submits "get x" and gets "1" \(sequence number 2, /);
    expect(failed.stdout).to.match(/expected the answer "2", got "1"/);
    expect(failed.stdout).to.match(/PBFT did NOT behave as expected/);
    writeFileSync(file, `${head}  - restart: 1\n`);
    const impossible = await lab.run("scenario", "run", file);
    expect(impossible.code, impossible.stdout).to.equal(2);
    expect(impossible.stdout).to.match(/replica 1 is still up/);
    writeFileSync(file, `${head}  - kil: 1\n`);
    const bad = await lab.run("scenario", "run", file);
    expect({ code: bad.code, stdout: bad.stdout }).to.deep.equal({ code: 2, stdout: "" });
    expect(bad.stderr).to.match(/mine\.yaml:5:5: "kil" is not a step; .*; did you mean kill\?\n/);
    const other = await lab.run("scenario", "run", "four-steps", "--protocol", "raft");
    expect(other.code).to.equal(2);
    expect(other.stderr).to.match(/the scenario four-steps does not run on raft; it runs on pbft/);
    expect(readdirSync(temporary)).to.deep.equal([]);
  });

  it("leaves no processes or files behind after Ctrl-C", async () => {
    const child = lab.spawn("scenario", "run", "fail-stop-bound", "--protocol", "pbft");
    let stdout = "";
    child.stdout?.on("data", (chunk: Buffer) => {
      stdout += chunk.toString();
    });
    const ended = new Promise<number | null>((resolve) => child.on("close", resolve));
    await until("a request waits without a quorum", () => /replica 2 is killed/.test(stdout));
    const pids = readdirSync(temporary).flatMap((folder) => pidsIn(join(temporary, folder, ".bft")));
    expect(pids.filter(isAlive)).to.not.deep.equal([]);
    child.kill("SIGINT");
    expect(await ended).to.equal(130);
    await until("all replicas have ended", () => pids.every((pid) => !isAlive(pid)));
    expect(readdirSync(temporary)).to.deep.equal([]);
  });
});
