import { replicaId, replicaPrincipal } from "@bft/core";
import { type LinkFault, SOUND_LINK } from "@bft/net";
import { expect } from "chai";
import { LinkControl, tracedFault } from "../../src/replica/link-control.ts";

const IMPAIRED = { delayMs: 0, jitterMs: 0, drop: 0.5, duplicate: 0, reorder: 0 };

/** The link control of replica 1 in a cluster of four, and the events that it reported. */
function bench() {
  const reported: (readonly [replicas: readonly number[], fault: LinkFault | null])[] = [];
  const control = new LinkControl(1, 4, ({ replicas, fault }) => reported.push([replicas, fault]));
  const sound = [0, 2, 3].map((replica) => ({ replica, connected: true, queuedBytes: 0, problem: null }));
  const faults = () => control.describe(sound).map(({ fault }) => fault);
  return { control, reported, faults };
}

describe("link control", () => {
  it("tells the trace the kinds of which a link drops every message", () => {
    const dropsOf = (fault: Partial<LinkFault>) => tracedFault({ ...SOUND_LINK, ...fault }).drops;
    expect(dropsOf({ drop: 1, kind: "prepare,commit" })).to.deep.equal(["prepare", "commit"]);
    expect(dropsOf({ drop: 1 })).to.deep.equal(["*"]);
    expect(dropsOf({ cut: true, drop: 1, kind: "commit" })).to.deep.equal(["*"]);
    expect(dropsOf({ drop: 0.99, kind: "commit" })).to.equal(undefined);
    expect(tracedFault(null)).to.deep.equal({ fault: null });
  });

  it("cuts exactly the named links and leaves all other faults unchanged", () => {
    const { control, reported, faults } = bench();
    control.apply({ kind: "impair", towards: [0], impairment: IMPAIRED });
    control.apply({ kind: "cut", towards: [0, 2] });
    const cut = { ...SOUND_LINK, cut: true };
    expect(faults()).to.deep.equal([{ ...cut, drop: 0.5 }, cut, null]);
    control.apply({ kind: "cut", towards: [2, 3] });
    expect(faults()).to.deep.equal([{ ...SOUND_LINK, drop: 0.5 }, cut, cut]);
    expect(reported, "one event for equal faults, and none for unchanged links").to.deep.equal([
      [[0], { ...SOUND_LINK, drop: 0.5 }],
      [[0], { ...cut, drop: 0.5 }],
      [[2], cut],
      [[0], { ...SOUND_LINK, drop: 0.5 }],
      [[3], cut],
    ]);
  });

  it("does not reconnect a cut link when the link's other faults change", () => {
    const { control, faults } = bench();
    control.apply({ kind: "cut", towards: [0] });
    control.apply({ kind: "impair", towards: [0, 3], impairment: IMPAIRED });
    control.apply({ kind: "impair", towards: [0, 3], impairment: { ...IMPAIRED, drop: 0, reorder: 1 } });
    expect(faults()).to.deep.equal([{ ...SOUND_LINK, cut: true, reorder: 1 }, null, { ...SOUND_LINK, reorder: 1 }]);
  });

  it("reports several repaired links in a single event", () => {
    const { control, reported, faults } = bench();
    control.apply({ kind: "cut", towards: [0, 3] });
    control.apply({ kind: "clear", towards: [0, 2, 3] });
    expect(faults()).to.deep.equal([null, null, null]);
    expect(reported.at(-1)).to.deep.equal([[0, 3], null]);
    control.apply({ kind: "clear", towards: [0, 2, 3] });
    expect(reported).to.have.length(2);
  });

  it("keeps a link's fault counts after the link is repaired", () => {
    const { control } = bench();
    control.apply({ kind: "cut", towards: [2] });
    control.filter(replicaPrincipal(replicaId(2)), new Uint8Array(1), () => expect.fail("it got through"));
    control.apply({ kind: "clear", towards: [2] });
    const [link] = control.describe([{ replica: 2, connected: true, queuedBytes: 7, problem: null }]);
    expect(link).to.deep.include({ replica: 2, connected: true, queuedBytes: 7, fault: null });
    expect(link?.faultCounts).to.deep.include({ cut: 1, dropped: 0 });
  });

  for (const [title, change, says] of [
    ["a link from a replica to itself", { kind: "cut", towards: [0, 1] }, "replica 1 has no link to replica 1"],
    ["a link to a replica that does not exist", { kind: "clear", towards: [4] }, "replica 1 has no link to replica 4"],
    [
      "a drop rate above 1",
      { kind: "impair", towards: [0], impairment: { ...IMPAIRED, drop: 2 } },
      "drop must be a number from 0 to 1, got 2",
    ],
  ] as const) {
    it(`rejects ${title}`, () => {
      const { control, reported, faults } = bench();
      expect(() => control.apply(change)).to.throw(RangeError, says);
      expect(faults()).to.deep.equal([null, null, null]);
      expect(reported).to.deep.equal([]);
    });
  }
});
