import { expect } from "chai";
import { type Origin, withFigures } from "../page.ts";
import { row, type Section, sectionText } from "../report.ts";
import { LARGE, LONE, OPEN_CALLS, peersSection, SEPARATE } from "../sections/peers.ts";

const SECTIONS = [{ title: "A", about: "why", rows: [row("it", 3, "ms", 2)] }];
const ORIGIN = {
  command: "npm run bench",
  date: "2026-01-02",
  commit: "0123abcd",
  machine: "1 core",
  wasBusy: false,
  isQuick: false,
};

const MARKS = "before\n<!-- bench -->\nold\n<!-- /bench -->\nafter\n";
const page = (origin: Origin, sections: readonly Section[]) => withFigures(MARKS, origin, sections);

describe("the performance in docs/results.md", () => {
  it("has the figures with their command, commit and machine", () => {
    const text = page(ORIGIN, SECTIONS);
    expect(text).to.contain("```\nnpm run bench\n```").and.contain("| it | 3 ms | × 1.5 |");
    expect(text).to.contain("commit 0123abcd, on 1 core").and.not.contain("**");
  });

  it("replaces only the text between the marks, and refuses a page without them", () => {
    const text = page(ORIGIN, SECTIONS);
    expect(text)
      .to.match(/^before\n<!-- bench -->\n```.*\|\n<!-- \/bench -->\nafter\n$/s)
      .and.not.contain("old");
    expect(withFigures(text, ORIGIN, SECTIONS)).to.equal(text);
    expect(() => withFigures("somebody's notes", ORIGIN, SECTIONS)).to.throw("<!-- bench -->");
  });

  it("warns if the machine was busy, or if the run was short", () => {
    expect(page({ ...ORIGIN, wasBusy: true }, SECTIONS)).to.contain("**Other programs kept the machine busy");
    expect(page({ ...ORIGIN, isQuick: true }, SECTIONS)).to.contain("**This was a quick run");
  });
});

describe("the comparison with etcd and CometBFT", () => {
  function cluster(name: string, ...times: number[]) {
    const turns = times.map((ms) => ({
      medianMs: ms,
      perSecond: 1_000 / ms,
      serverUs: 10 * ms,
      clientsUs: 1,
      serverMb: 60,
      busiestUs: 20 * ms,
      totalUs: 40 * ms,
      largestMb: 70,
    }));
    return [LONE, OPEN_CALLS].map((load) => ({ name, load, turns }));
  }
  const withEtcd = [...cluster("etcd", 2, 1, 6), ...cluster("Raft", 9, 4, 3), ...cluster("PBFT", 10, 10, 10)];

  it("says how much faster each cluster is than the peer for the same faults and load, and begins with those of PBFT", () => {
    const text = page(ORIGIN, [peersSection([...withEtcd, ...cluster("CometBFT", 40, 40, 40)])]);
    expect(text).to.contain(
      "| a lone write: Raft | 4 ms | × 0.5 | busiest server 80 µs (× 2), mean 40 µs, clients 1 µs; 70 MB (× 1) |",
    );
    expect(text).to.contain("| 200 open calls: PBFT | 100 writes/s | × 4 |");
    expect(text).to.contain("PBFT: 10 ms for a lone write, 100 writes/s for 200 open calls").and.not.contain("not found");
  });

  it("compares PBFT without signatures with CometBFT too, but keeps it out of the headline", () => {
    const separate = (name: string, ms: number) => ({ name, load: SEPARATE, turns: cluster(name, ms)[0]?.turns ?? [] });
    const text = page(ORIGIN, [peersSection([separate("CometBFT", 2), separate("PBFT", 4), separate("PBFT --auth none", 1)])]);
    expect(text).to.contain("| 200 clients: PBFT --auth none | 1,000 writes/s | × 2 |");
    expect(text).to.contain("**PBFT: 250 writes/s for 200 clients.**");
  });

  it("states the warm-up, the floor of a large write, and the distance from that floor", () => {
    const large = { name: "PBFT", load: LARGE, turns: cluster("PBFT", 100)[0]?.turns ?? [] };
    const text = sectionText(peersSection([large], { sign: 20, check: 60, signValue: 300, checkValue: 100, hashValue: 50 }));
    expect(text).to.contain("warms up for 15 s with 200 clients, and for 2 s with each later load");
    expect(text).to.contain("a floor of 1,000 µs").and.contain("use 4,000 µs, or 4 times the floor");
  });

  it("names a missing peer, and gives no ratio to it", () => {
    const text = page(ORIGIN, [peersSection(withEtcd)]);
    expect(text).to.contain("CometBFT was not found").and.not.contain("etcd was not found");
    expect(text).to.contain("| a lone write: PBFT | 10 ms |  |");
  });

  it("prints the ratios to another clone, but keeps that clone out of the page", () => {
    const section = peersSection([...cluster("PBFT", 50, 40, 60).map((each) => ({ ...each, isEarlier: true })), ...withEtcd]);
    expect(sectionText(section)).to.contain("200 open calls: PBFT: writes/s × 5 (4.00 to 6.00), a server's CPU time × 0.2 ");
    expect(page(ORIGIN, [section])).to.equal(page(ORIGIN, [peersSection(withEtcd)]));
  });
});
