import { expect } from "chai";
import { crossed } from "../../../../test/support/profile.ts";
import { TestCluster } from "../support/cluster.ts";
import { emptyDisk } from "../support/cluster-types.ts";
import { provokeDoubleVote, votesOf } from "../support/double-votes.ts";
import { Safety } from "../support/safety.ts";

/** A scenario in which one replica is killed at each point in turn. */
interface Scenario {
  readonly title: string;
  readonly victim: number;
  readonly run: (cluster: TestCluster, keepAlive: () => void) => void;
}

const SCENARIOS: readonly Scenario[] = [0, 1].flatMap((victim): Scenario[] => [
  {
    title: `a ${victim === 0 ? "primary" : "backup"} that executes requests`,
    victim,
    run: (cluster, keepAlive) => {
      for (let i = 0; i < 10; i++) {
        cluster.submit(`set k${i % 3} ${i}`, i % 2);
        cluster.run(20);
        keepAlive();
      }
    },
  },
  {
    title: `replica ${victim} in a view change`,
    victim,
    run: (cluster, keepAlive) => {
      for (let i = 0; i < 3; i++) cluster.submit(`set k${i} ${i}`);
      cluster.run(100);
      keepAlive();
      cluster.meddle = (envelope) =>
        envelope.signed.message.kind === "commit" && envelope.signed.message.view === 0 ? [] : [envelope];
      cluster.submit("set prepared 1", 1);
      cluster.run(50);
      keepAlive();
      // View 0 never commits this request, so the views change, and the victim becomes the primary of one of them.
      for (let i = 0; i < 40; i++) {
        cluster.run(100);
        keepAlive();
      }
      cluster.meddle = (envelope) => [envelope];
      for (let i = 0; i < 6; i++) {
        cluster.submit(`set l${i} ${i}`);
        cluster.run(100);
        keepAlive();
      }
    },
  },
]);

const CATCH_UP: Scenario = {
  title: "a replica that fetches the state",
  victim: 3,
  run: (cluster, keepAlive) => {
    let cut = true;
    cluster.meddle = (envelope) =>
      cut &&
      (envelope.from.id === 3 || envelope.to.id === 3) &&
      envelope.from.role === "replica" &&
      envelope.to.role === "replica"
        ? []
        : [envelope];
    for (let i = 0; i < 12; i++) cluster.ask(["set a 1", "set b 1", "set c 1"].map((each) => `${each}${i}`));
    cut = false;
    for (let i = 0; i < 20; i++) {
      cluster.run(100);
      keepAlive();
    }
    for (let i = 0; i < 6; i++) {
      cluster.submit(`set d${i} 1`);
      cluster.run(50);
      keepAlive();
    }
  },
};

/** Kills the victim right after it writes record number `point`. Returns false if the victim writes fewer records. */
function killedAt(scenario: Scenario, point: number, compact: boolean): boolean {
  const cluster = new TestCluster({ compact, config: { checkpointInterval: 4, pipelineDepth: 2 } });
  const safety = new Safety(cluster, [0, 1, 2, 3]);
  let written = 0;
  let killed = false;
  cluster.crashAfter = (id) => {
    if (id !== scenario.victim || killed) return false;
    written += 1;
    killed = written === point;
    return killed;
  };
  const votes = votesOf(cluster, scenario.victim);
  const keepAlive = () => {
    if (cluster.replicas[scenario.victim] !== null) return;
    provokeDoubleVote(cluster, scenario.victim, votes);
    cluster.start(scenario.victim);
    safety.restarted(scenario.victim);
  };
  scenario.run(cluster, keepAlive);
  cluster.crashAfter = () => false;
  keepAlive();
  cluster.run(500);
  const answered = cluster.accepted(0);
  cluster.submit("set end 1");
  cluster.runUntil(() => cluster.accepted(0) > answered && equal(cluster), 60_000);
  expect(safety.checks).to.be.greaterThan(10);
  return killed;
}

function equal(cluster: TestCluster): boolean {
  return new Set([0, 1, 2, 3].map((id) => cluster.status(id).lastExecuted)).size === 1;
}

describe("recovery: a replica never contradicts itself after a crash", () => {
  for (const [scenario, compact] of crossed([...SCENARIOS, CATCH_UP], [true, false]))
    it(`${scenario.title} survives a crash after any disk write (${compact ? "compacted" : "full"} log)`, () => {
      let point = 1;
      while (killedAt(scenario, point, compact)) point += 1;
      expect(point).to.be.at.least(20);
    });
});

/** Cuts the power of all replicas once replica 2 has written `point` records. Only synchronised records survive. */
function powerLostAt(point: number): { readonly lost: boolean; readonly gone: number } {
  const cluster = new TestCluster({ compact: true, config: { checkpointInterval: 4, pipelineDepth: 2 } });
  const safety = new Safety(cluster, [0, 1, 2, 3]);
  const ids = [0, 1, 2, 3];
  let written = 0;
  let gone = 0;
  let lost = false;
  cluster.crashAfter = (id) => {
    if (lost || id !== 2) return lost;
    written += 1;
    lost = written === point;
    return lost;
  };
  for (let i = 0; i < 8 && !lost; i++) {
    cluster.submit([`set a ${i}`, `set b ${i}`], 0);
    cluster.run(100);
  }
  const answered = cluster.outcomes.get(0)?.length ?? 0;
  for (const id of ids) {
    cluster.kill(id);
    gone += cluster.losePower(id);
  }
  cluster.crashAfter = () => false;
  for (const id of ids) {
    cluster.start(id);
    safety.lostPower(id);
  }
  const { results } = cluster.ask(["get a", "get b"], 1, 60_000);
  expect(Number(results[0]?.value ?? -1), "answered requests are still executed").to.be.at.least(answered - 1);
  expect(results[1]).to.deep.equal(results[0]);
  cluster.runUntil(() => equal(cluster), 60_000);
  return { lost, gone };
}

describe("recovery: a power failure", () => {
  it("a power failure of the whole cluster doesn't undo answered requests", () => {
    let gone = 0;
    let point = 1;
    for (; ; point++) {
      const cut = powerLostAt(point);
      gone += cut.gone;
      if (!cut.lost) break;
    }
    expect(point).to.be.greaterThan(20);
    expect(gone, "records that the power failure deleted").to.be.greaterThan(10);
  });

  it("a fast read sees every write that was acknowledged before the power failure", () => {
    const cluster = new TestCluster({ reads: "fast" });
    cluster.ask("set a 1");
    for (const id of [0, 1, 2, 3]) {
      cluster.kill(id);
      cluster.losePower(id);
    }
    for (const id of [0, 1, 2, 3]) cluster.start(id);
    expect([0, 1, 2, 3].map((id) => cluster.status(id).lastExecuted)).to.deep.equal([0, 0, 0, 0]);
    cluster.submit("get a", 0, true);
    cluster.runUntil(() => cluster.accepted(0) === 2, 60_000);
    expect(cluster.outcomes.get(0)?.at(-1)?.results).to.deep.equal([{ ok: true, value: "1" }]);
  });

  it("a cluster recovers even if the only replica with the latest stable checkpoint never returns", () => {
    const cluster = new TestCluster();
    for (let i = 1; i < 8; i++) cluster.ask(`set k${i} 1`);
    // Replica 3 misses batch 8, and only replica 0 learns that checkpoint 8 is stable.
    cluster.meddle = (envelope) => {
      const { from, to, signed } = envelope;
      if (from.role !== to.role || to.id === 0) return [envelope];
      return to.id === 3 || signed.kind === "checkpoint" ? [] : [envelope];
    };
    cluster.ask("set k8 1");
    expect([0, 1, 2, 3].map((id) => cluster.status(id).lowWaterMark)).to.deep.equal([8, 0, 0, 0]);
    for (const id of [1, 2]) {
      cluster.kill(id);
      cluster.losePower(id);
      cluster.start(id);
    }
    cluster.meddle = (envelope) => (["status", "stable-checkpoint"].includes(envelope.signed.kind) ? [envelope] : []);
    cluster.run(300);
    cluster.kill(0);
    cluster.meddle = (envelope) => [envelope];
    expect(cluster.ask("get k8").results[0]?.value).to.equal("1");
  });

  it("a power failure can erase a replica's latest execution record, but not its votes", () => {
    const cluster = new TestCluster();
    cluster.ask("set a 1");
    cluster.run(100);
    const votes = votesOf(cluster, 1);
    cluster.kill(1);
    expect(cluster.losePower(1)).to.equal(1);
    cluster.start(1);
    expect(cluster.status(1)).to.deep.include({ lastExecuted: 0 });
    expect(cluster.status(1).slots[0]).to.deep.include({ seq: 1, prepared: true });
    expect(() => provokeDoubleVote(cluster, 1, votes)).to.not.throw();
    cluster.run(1000);
    expect(cluster.status(1).lastExecuted).to.equal(1);
  });
});

describe("recovery: the check for double votes", () => {
  it("the check catches a replica that restarts without its records", () => {
    const cluster = new TestCluster();
    const votes = votesOf(cluster, 1);
    cluster.ask("set a 1");
    expect(() => provokeDoubleVote(cluster, 1, votes)).to.not.throw();
    cluster.disks[1] = emptyDisk();
    expect(() => provokeDoubleVote(cluster, 1, votes)).to.throw(/voted twice in view 0, number 1/);
  });
});
