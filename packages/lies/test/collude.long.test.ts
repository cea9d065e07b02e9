import { Random } from "@bft/basics/random";
import { EMPTY_DIGEST } from "@bft/core";
import { expect } from "chai";
import type { TestCluster } from "../../core/test/support/cluster.ts";
import { clusterWith, digestsOf, executedDigests, ofKind, watched } from "./support.ts";

/** Sequence numbers at which correct replicas executed different batches. */
function disagreements(cluster: TestCluster): number[] {
  return [...executedDigests(cluster)].filter(([, digests]) => digests.size > 1).map(([seq]) => seq);
}

/** Delays messages by up to `delayMs`, and loses some of them. */
function disturb(cluster: TestCluster, random: Random, delayMs: number, loss: number): void {
  const before = cluster.meddle;
  cluster.meddle = (envelope) =>
    random.chance(loss) ? [] : before(envelope).map((each) => ({ ...each, delayMs: random.below(delayMs) }));
}

/** Two clients submit ten operations each. */
function work(cluster: TestCluster, ms: number): void {
  for (let i = 0; i < 10; i++) for (const client of [0, 1]) cluster.submit(`set x ${client}-${i}`, client);
  cluster.run(ms);
}

describe("colluding liars", () => {
  it("a lying primary proposes two batches for one sequence number", () => {
    const { cluster, sent } = clusterWith([0], "collude");
    cluster.ask("set x 1");
    const proposals = ofKind(sent, "pre-prepare").filter(({ message }) => message.seq === 1 && message.view === 0);
    expect(proposals.map(({ to }) => to).sort()).to.deep.equal([1, 2, 3]);
    expect(digestsOf(sent, "pre-prepare", 1).size).to.equal(2);
    for (const vote of ofKind(sent, "commit").filter(({ message }) => message.seq === 1))
      expect(vote.message.digest).to.equal(proposals.find(({ to }) => to === vote.to)?.message.digest);
  });

  for (const name of ["collude", "equivocate"])
    it(`in a real cluster, \`${name}\` proposes an empty batch beside each single request`, () => {
      const { cluster, sent } = clusterWith([0], name, { isWatched: true });
      // A lone `collude` loses its view at once.
      for (const seq of name === "collude" ? [1] : [1, 2]) {
        cluster.ask(`set x ${seq}`);
        expect([...digestsOf(sent, "pre-prepare", seq)])
          .to.have.length(2)
          .and.include(EMPTY_DIGEST);
      }
      expect(disagreements(cluster)).to.deep.equal([]);
    });

  for (const other of [1, 2, 3])
    it(`two liars among four replicas break agreement (replicas 0 and ${other})`, () => {
      const { cluster, sent } = clusterWith([0, other], "collude");
      cluster.submit("set x 1");
      cluster.run(100);
      expect(disagreements(cluster)).to.deep.equal([1]);
      expect(digestsOf(sent, "pre-prepare", 1).size).to.equal(2);
      const voters = ofKind(sent, "prepare").map(({ signed }) => signed.signer.id);
      expect(new Set(voters), "the accomplice prepares both").to.deep.equal(new Set([other]));
      expect(digestsOf(sent, "prepare", 1).size).to.equal(2);
    });

  it("two liars among four replicas convince two clients that each came first", () => {
    const { cluster } = clusterWith([0, 1], "collude");
    for (const client of [0, 1]) cluster.submit("incr x 1", client);
    cluster.run(100);
    const results = [0, 1].map((client) => cluster.outcomes.get(client)?.[0]?.results);
    expect(results).to.deep.equal([[{ ok: true, value: "1" }], [{ ok: true, value: "1" }]]);
  });

  it("two lying backups break agreement after one of them becomes the primary", () => {
    const { cluster } = clusterWith([1, 2], "collude");
    const before = cluster.meddle;
    cluster.meddle = (envelope) => (envelope.signed.kind === "pre-prepare" && envelope.from.id === 0 ? [] : before(envelope));
    cluster.submit("set x 1");
    cluster.run(5_000);
    expect(disagreements(cluster)).to.deep.equal([1]);
    expect(new Set([0, 3].map((id) => cluster.effectsOf(id, "executed")[0]?.view))).to.deep.equal(new Set([1]));
  });

  it("the safety check detects a violation of agreement", () => {
    const { cluster } = clusterWith([0, 1], "collude");
    watched(cluster);
    cluster.submit("set x 1");
    expect(() => cluster.run(100)).to.throw(/executed at 1 what another one did not/);
  });

  it("three liars among seven replicas break agreement", () => {
    const { cluster } = clusterWith([0, 3, 5], "collude", { faults: 2 });
    cluster.submit("set x 1");
    cluster.run(100);
    expect(disagreements(cluster)).to.deep.equal([1]);
  });

  it("two liars among five replicas do not break agreement", () => {
    // Any two quorums share at least three replicas, so they share a correct one.
    const { cluster } = clusterWith([0, 1], "collude", { faults: 1, replicas: 5 });
    const safety = watched(cluster);
    work(cluster, 5_000);
    expect(disagreements(cluster)).to.deep.equal([]);
    expect(safety.checks).to.be.greaterThan(10);
  });

  for (const [faults, liars] of [
    [1, [0]],
    [1, [2]],
    [2, [0, 1]],
    [2, [1, 4]],
  ] as const)
    it(`agreement holds despite f liars (f = ${faults}, replica ${liars.join(" and replica ")})`, () => {
      let lied = 0;
      // These networks differ in their delays and losses.
      for (let seed = 1; seed <= 6; seed++) {
        const { cluster, sent } = clusterWith(liars, "collude", { faults, seed });
        const safety = watched(cluster);
        disturb(cluster, new Random(seed), 1 + 40 * (seed % 3), 0.05 * (seed % 4));
        work(cluster, 8_000);
        expect(disagreements(cluster), `seed ${seed}`).to.deep.equal([]);
        expect(safety.checks).to.be.greaterThan(20);
        if ([1, 2, 3].some((seq) => digestsOf(sent, "pre-prepare", seq).size > 1)) lied += 1;
        cluster.meddle = (envelope) => [envelope];
        cluster.runUntil(() => cluster.accepted(0) === 10 && cluster.accepted(1) === 10, 300_000);
      }
      if (liars.some((id) => id === 0)) expect(lied).to.equal(6);
    });

  it("on a lossy network, two liars among four replicas usually break agreement", () => {
    let broken = 0;
    for (let seed = 1; seed <= 12; seed++) {
      const { cluster } = clusterWith([0, 2], "collude", { seed });
      disturb(cluster, new Random(seed), 1 + 40 * (seed % 3), 0.05 * (seed % 4));
      work(cluster, 8_000);
      if (disagreements(cluster).length > 0) broken += 1;
    }
    expect(broken).to.be.at.least(9);
  });
});
