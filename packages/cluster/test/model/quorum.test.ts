import { Random } from "@bft/basics/random";
import { expect } from "chai";
import { coreOf, quorumOutlook } from "../../src/model/quorum.ts";
import { verdictOf } from "../../src/model/verdict.ts";
import { allUp, crashTolerantCluster, START_MS, seen, status, statusWithCuts } from "../support/fixtures.ts";

type Cuts = Parameters<typeof statusWithCuts>[0];

const withCuts = (cuts: Cuts, faults = 1) => seen(allUp(faults, statusWithCuts(cuts)), faults);
const idsOf = (replicas: readonly { readonly id: number }[]) => replicas.map(({ id }) => id);

describe("the connected quorum", () => {
  it("includes the primary if a link between the primary and one backup is cut", () => {
    for (const backup of [1, 2, 3]) {
      const cut = withCuts([[0, backup]]);
      expect(idsOf(coreOf(cut)), `0-${backup}`).to.deep.equal([0, 1, 2, 3].filter((id) => id !== backup));
      expect(verdictOf(cut)).to.include({ headline: "SERVES with 3 of 4", why: `replica ${backup} cut off` });
    }
  });

  it("includes the primary even if a larger quorum does not", () => {
    const withPrimary = coreOf(
      withCuts(
        [
          [0, 5],
          [0, 6],
        ],
        2,
      ),
    );
    expect(idsOf(withPrimary)).to.deep.equal([0, 1, 2, 3, 4]);
  });

  it("prefers replicas that are not changing their view", () => {
    const changing = (id: number) => ({ viewChange: id === 1 ? { view: 1, votes: [1] } : null });
    expect(idsOf(coreOf(seen(allUp(1, statusWithCuts([[1, 3]], changing)))))).to.deep.equal([0, 2, 3]);
  });

  it("is as large as possible, whatever links are cut", () => {
    const random = new Random(7);
    const ids = [0, 1, 2, 3, 4, 5, 6];
    const pairs = ids.flatMap((a) => ids.slice(a + 1).map((b) => [a, b] as const));
    for (let round = 0; round < 60; round++) {
      const density = random.below(100) / 100;
      const cuts = pairs.filter(() => random.chance(density));
      const groups = Array.from({ length: 2 ** ids.length }, (_, bits) => ids.filter((id) => bits & (1 << id)));
      const connected = groups.filter((group) => !cuts.some(([a, b]) => group.includes(a) && group.includes(b)));
      const ofPrimary = connected.filter((group) => group.length >= 5 && group.includes(0));
      const largest = Math.max(...(ofPrimary.length > 0 ? ofPrimary : connected).map((group) => group.length));
      const found = idsOf(quorumOutlook(withCuts(cuts, 2)).connected);
      expect(connected, JSON.stringify(cuts)).to.deep.include(found);
      expect(found.length, JSON.stringify(cuts)).to.equal(largest);
    }
  });

  it("only needs links to the leader if replicas trust it", () => {
    expect(idsOf(coreOf(crashTolerantCluster("raft", {}, [[1, 2]])))).to.deep.equal([0, 1, 2]);
  });

  it("is missing if the network itself has cut the cluster in half, but not if replicas have just started again", () => {
    const halves = (problem: string) => (id: number, n: number) => {
      const { links, ...other } = status(id, n);
      const isAcross = ({ replica }: { readonly replica: number }) => id < 2 !== replica < 2;
      return { ...other, links: links.map((link) => (isAcross(link) ? { ...link, connected: false, problem } : link)) };
    };
    expect(verdictOf(seen(allUp(1, halves("ETIMEDOUT"))))).to.include({
      serves: false,
      headline: "STALLED: links are cut or slow, quorum 3",
      why: "check the network between the hosts",
    });
    expect(verdictOf(seen(allUp(1, halves("ECONNREFUSED"))))).to.include({ kind: "waits", headline: "STARTING: 4 of 4 up" });
  });

  it("is missing if every replica has a broken link, and then the time that requests wait decides", () => {
    const cuts = [
      [0, 1],
      [2, 3],
    ] as const;
    const waiting = seen(
      allUp(
        1,
        statusWithCuts(cuts, () => ({ queued: 1 })),
      ),
    );
    expect(verdictOf(waiting)).to.include({ kind: "unknown", serves: null, headline: "UNKNOWN: depends on faulty links" });
    expect(verdictOf({ ...waiting, nowMs: START_MS + 12_000 })).to.include({
      kind: "stalled",
      serves: false,
      headline: "STALLED for 12 s",
      why: "heal the links with: bft heal",
    });
  });
});
