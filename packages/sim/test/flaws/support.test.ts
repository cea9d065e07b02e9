import { range } from "@bft/core";
import { expect } from "chai";
import { check, executes, FACTS, votes } from "../../../observe/test/checkers/support/trace.ts";
import { drawPlan } from "../../src/random-plans/draw.ts";
import { checkClusterSizes } from "../../src/random-plans/options.ts";
import { simulate } from "../../src/run/simulate.ts";
import { differenceFrom, tracedRun } from "../../src/transcript/transcript.ts";
import { added, planOf, play } from "./play.ts";
import { FORKS, type Proof } from "./proofs.ts";

const REQUEST = `
  0 ms  client 0 submits "set x a"
  2000 ms  end of faults; none must finish within 1000 ms`;

describe("what published protocols need from the simulator", () => {
  it("a fast path decides without the last phase, but only with all its votes", () => {
    const facts = { ...FACTS, protocol: added("zyzzyva", true) };
    const run = (ids: readonly number[]) => [...ids.map((id) => votes("prepare", id, 1, "A")), votes("commit", 1, 1, "A")];
    expect(check(facts, run([0, 1, 2, 3]), executes(0, 1, "A"))).to.equal("holds");
    expect(check({ ...facts, liars: [3] }, run([0, 1, 2]), executes(0, 1, "A"))).to.equal("holds");
    expect(check(facts, run([0, 1, 2]), executes(0, 1, "A"))).to.match(/^decisions: replica 0 executed A .* without a quorum/);
    const slow = { ...facts, protocol: added("ibft", true) };
    expect(check(slow, run([0, 1, 2, 3]), executes(0, 1, "A"))).to.match(/^decisions: /);
  });

  it("a vote counts even if a leader tells it only itself", () => {
    const { violation, stats } = play(planOf(added("two-phase-hotstuff", true), { script: `\n0 ms  kill 3${REQUEST}` }));
    expect([violation, stats.executed]).to.deep.equal([null, 1]);
  });

  it("a fork names the views that have decided, although the replicas are back in view 0 of the next height", () => {
    const { violation } = play({ ...planOf(added("dbft", false), FORKS["dbft"] as Proof), without: ["finality"] });
    expect(violation?.what).to.match(
      /executed "set x b" \(view 1\) at sequence number 1, but replica 2 had executed "set x a" \(view 0\)/,
    );
  });

  it("a user's protocol must make progress only if at most f replicas are missing", () => {
    const protocol = added("fast-hotstuff", true);
    const plans = range(30, 1).map((seed) => drawPlan(seed, { protocol, mode: "random", f: 1, replicas: 6, requests: 1 }));
    expect(Math.min(...plans.map(({ heal }) => heal.core.length))).to.equal(5);
  });

  it("a quorum that is wrong for a larger cluster is refused before any seed runs", () => {
    const protocol = added("ibft-quorum", false);
    expect(() => checkClusterSizes({ protocol })).to.throw(
      'with 6 replicas, the 3 votes of "prepares" and the 4 of a quorum need not share a correct replica; "prepares" needs 4 votes',
    );
    checkClusterSizes({ protocol, f: 1, replicas: 4 });
    checkClusterSizes({ protocol: added("ibft-quorum", true) });
  });

  it("links can lose any kind of message in the table, and a misspelt kind is refused", () => {
    const losing = (kind: string) =>
      play(planOf(added("ibft", true), { script: `\n0 ms  kill 1\n0 ms  lose every ${kind} from 0 to 2, 3${REQUEST}` }));
    expect([losing("block").stats.executed, losing("round-change").stats.executed]).to.deep.equal([1, 0]);
    expect(() => losing("view-change")).to.throw(/has no message "view-change"; its messages are: .*round-change/);
  });

  it("a saved trace has the messages outside the phases, and one from an earlier release still matches", () => {
    const plan = planOf(added("ibft", true), { script: `\n0 ms  kill 1${REQUEST}` });
    const run = tracedRun(plan, simulate);
    expect(run.trace.filter((line) => line.endsWith(": round-change of view 1"))).to.have.length(3);
    const difference = (trace: readonly string[]) => differenceFrom({ purpose: "", plan, violated: null, trace }, run);
    const earlier = run.trace
      .filter((line) => !line.includes("round-change"))
      .map((line) => line.replace("executes 1 in view 1", "executes 1 in view 0"));
    expect([difference(run.trace), difference(earlier)]).to.deep.equal([null, null]);
    expect(difference(earlier.slice(0, -1))).to.match(/^line \d+ of the trace/);
    expect(difference(run.trace.map((line) => line.replace("of view 1", "of view 2")))).to.match(/^line \d+ of the trace/);
  });
});
