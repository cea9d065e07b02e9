import { CALM, drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../test/support/profile.ts";
import { HUNTED } from "./support/hunted.ts";

const seedsOf = (protocol: string) => seeds(HUNTED[protocol] ?? 0, 30);

/** The runs of CI's seeds must reach these numbers by themselves. */
function expectVariety(protocol: string, seen: Readonly<Record<string, number>>): void {
  for (const [what, count] of Object.entries(seen)) expect(count, what).to.be.greaterThan(HUNTED[protocol] / 4);
}

describe("a hunt with at most f liars", () => {
  const hunted = seedsOf("pbft");

  it(`finds no violation in ${hunted.length} runs with view changes, crashes, state transfers and lies`, () => {
    const seen = { executed: 0, view: 0, crashes: 0, transfers: 0, lies: 0 };
    for (const seed of hunted) {
      const { violation, stats } = simulate(drawPlan(seed, {}));
      if (violation !== null) expect.fail(`${violation.checker}: ${violation.what}\nsee: bft sim replay --seed ${seed}`);
      for (const key of Object.keys(seen) as (keyof typeof seen)[]) seen[key] += stats[key];
    }
    expect(seen.executed).to.be.greaterThan(5 * HUNTED.pbft);
    expectVariety("pbft", seen);
  });
});

describe("a hunt with many clients", () => {
  const hunted = seeds(3, 9);

  it(`finds no violation in ${hunted.length} runs`, () => {
    const sizes = { clients: 12, requests: 120, pipeline: 1, batch: 32, "batch-bytes": 8_192, steps: 0 };
    const crowd = { ...sizes, trouble: 300, "delay-ms": 50, "timeout-ms": 600, "retry-ms": 2_000, reads: "ordered" };
    const pinned = Object.entries(crowd)
      .map(([name, value]) => `--set ${name}=${value}`)
      .join(" ");
    // With so many requests in a batch, replicas omit some replies.
    let spared = 0;
    for (const seed of hunted) {
      const executed = new Set<string>();
      const replied = new Set<string>();
      const { violation } = simulate(drawPlan(seed, crowd), (event) => {
        if (event.kind === "executed")
          for (const { client, timestamp } of event.requests) executed.add(`${event.replica} ${client}/${timestamp}`);
        if (event.kind === "replied") replied.add(`${event.replica} ${event.client}/${event.timestamp}`);
      });
      spared += [...executed].filter((each) => !replied.has(each)).length;
      if (violation !== null)
        expect.fail(`${violation.checker}: ${violation.what}\nsee: bft sim replay --seed ${seed} ${pinned}`);
    }
    expect(spared).to.be.greaterThan(3);
  });
});

for (const protocol of ["hotstuff", "tendermint"] as const)
  describe(`a hunt in ${protocol} with at most f liars`, () => {
    const hunted = seedsOf(protocol);

    it(`finds no violation in ${hunted.length} runs`, () => {
      const seen = { executed: 0, crashes: 0, lies: 0 };
      for (const seed of hunted) {
        const { violation, stats } = simulate(drawPlan(seed, { protocol }));
        if (violation !== null)
          expect.fail(`${violation.checker}: ${violation.what}\nsee: bft sim replay --protocol ${protocol} --seed ${seed}`);
        for (const key of Object.keys(seen) as (keyof typeof seen)[]) seen[key] += stats[key];
      }
      expectVariety(protocol, seen);
    });
  });

for (const protocol of ["multipaxos", "raft"] as const) {
  describe(`a hunt in ${protocol}`, () => {
    const hunted = seedsOf(protocol);

    it(`finds no violation in ${hunted.length} runs`, () => {
      const seen = { executed: 0, view: 0, crashes: 0, transfers: 0 };
      for (const seed of hunted) {
        const { violation, stats } = simulate(drawPlan(seed, { protocol }));
        if (violation !== null)
          expect.fail(`${violation.checker}: ${violation.what}\nsee: bft sim replay --protocol ${protocol} --seed ${seed}`);
        expect(stats.lies, "nobody lies unless it is pinned").to.equal(0);
        for (const key of Object.keys(seen) as (keyof typeof seen)[]) seen[key] += stats[key];
      }
      expect(seen.executed).to.be.greaterThan(5 * HUNTED[protocol]);
      expectVariety(protocol, seen);
    });

    it("finds that one equivocating replica breaks agreement", () => {
      const found = Array.from({ length: 10 }, (_, i) =>
        simulate(drawPlan(i + 1, { ...CALM, protocol, f: 1, replicas: 3, liars: 1, behaviour: "equivocate" })),
      ).flatMap(({ violation }) => (violation?.checker === "agreement" ? [violation.what] : []));
      expect(found.length).to.be.at.least(3);
      expect(found.join()).to.match(/meet only in the liar/);
    });
  });
}

describe("collusion", () => {
  it("f+1 colluding liars can break agreement", () => {
    const violations = Array.from({ length: 20 }, (_, i) =>
      simulate(
        drawPlan(i + 1, { f: 1, replicas: 4, liars: 2, behaviour: "collude", drop: 0, crashes: 0, cuts: 0, "lying-clients": 0 }),
      ),
    ).flatMap(({ violation }) => (violation === null ? [] : [violation]));
    const agreement = violations.filter(({ checker }) => checker === "agreement");
    expect(agreement.length).to.be.at.least(3);
    for (const { what } of agreement) expect(what).to.match(/quorums .* meet .*2 replicas lie, but f = 1/);
  });

  it("causes no violation with f liars", () => {
    for (const seed of seeds(3, 10)) {
      const { violation } = simulate(drawPlan(seed, { f: 1, replicas: 4, liars: 1, behaviour: "collude" }));
      expect(violation, `seed ${seed}`).to.equal(null);
    }
  });
});
