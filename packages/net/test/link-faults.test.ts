import { LINK_DELAY_MS_MAX, type LinkFault, LinkFaults, type LinkFaultsOptions, SOUND_LINK } from "@bft/net";
import { expect } from "chai";
import { client, replica } from "./support/cluster.ts";
import { ManualClock } from "./support/manual-clock.ts";

const QUIET = { cut: 0, dropped: 0, delayed: 0, duplicated: 0, reordered: 0, overflowed: 0 };

/** The faults of the link to replica 1, with a manual clock. The random numbers are those in `dice`, then always 0.5. */
class Bench {
  readonly clock = new ManualClock();
  /** The numbers of the frames that were delivered. */
  readonly arrived: number[] = [];
  readonly dice: number[] = [];
  readonly faults: LinkFaults;
  readonly #to = replica(1);
  #sent = 0;

  constructor(options: Pick<LinkFaultsOptions, "limits"> = {}) {
    this.faults = new LinkFaults({ clock: this.clock, random: () => this.dice.shift() ?? 0.5, ...options });
  }

  set(fault: Partial<LinkFault> | null): void {
    this.faults.set(this.#to.id, fault === null ? null : { ...SOUND_LINK, ...fault });
  }

  /** Sends the next frames, which are numbered 1, 2, 3, … */
  send(count = 1, bytes = 1, kind = "prepare"): void {
    for (let i = 0; i < count; i++) {
      this.#sent++;
      const frame = new Uint8Array(bytes).fill(this.#sent);
      this.faults.filter(this.#to, frame, () => this.arrived.push(frame[0] ?? -1), kind);
    }
  }

  get counts() {
    return this.faults.countsOf(this.#to.id);
  }
}

describe("LinkFaults", () => {
  it("delivers frames immediately if there is no fault", () => {
    const bench = new Bench();
    bench.send(3);
    expect(bench.arrived).to.deep.equal([1, 2, 3]);
    expect(bench.counts).to.deep.equal(QUIET);
    expect(bench.faults.faultOf(replica(1).id)).to.equal(null);
  });

  it("delays only the chosen kind of message, which the other kinds overtake, but a cut stops all kinds", () => {
    const bench = new Bench();
    bench.set({ delayMs: 50, kind: "commit" });
    bench.send(1, 1, "commit");
    bench.send(1, 1, "prepare");
    expect(bench.arrived).to.deep.equal([2]);
    bench.set(null);
    bench.set({ cut: true, drop: 1, kind: "commit" });
    bench.send(1, 1, "prepare");
    expect(bench.arrived).to.deep.equal([2, 1]);
  });

  it("affects each kind of a list, and no kind whose name is only a part of one", () => {
    const bench = new Bench();
    bench.set({ drop: 1, kind: "pre-prepare,commit" });
    for (const kind of ["pre-prepare", "prepare", "commit", "committed"]) bench.send(1, 1, kind);
    expect(bench.arrived).to.deep.equal([2, 4]);
    expect(bench.counts.dropped).to.equal(2);
  });

  it("delivers nothing over a cut link until the link is repaired", () => {
    const bench = new Bench();
    bench.set({ cut: true });
    bench.send(3);
    expect(bench.arrived).to.deep.equal([]);
    expect(bench.counts).to.deep.equal({ ...QUIET, cut: 3 });
    bench.set(null);
    bench.send();
    expect(bench.arrived).to.deep.equal([4]);
    expect(bench.counts, "the counts remain").to.deep.equal({ ...QUIET, cut: 3 });
  });

  it("cuts one link without affecting any other", () => {
    const bench = new Bench();
    bench.set({ cut: true });
    for (const to of [replica(0), replica(2), client(1)])
      bench.faults.filter(to, Uint8Array.of(to.id), () => bench.arrived.push(to.id));
    expect(bench.arrived).to.deep.equal([0, 2, 1]);
  });

  it("drops a frame if the random number is below `drop`", () => {
    const bench = new Bench();
    bench.set({ drop: 0.25 });
    bench.dice.push(0.24, 0.25, 0, 0.99);
    bench.send(4);
    expect(bench.arrived).to.deep.equal([2, 4]);
    expect(bench.counts).to.deep.equal({ ...QUIET, dropped: 2 });
  });

  it("drops no frame if `drop` is 0, and every frame if `drop` is 1", () => {
    const bench = new Bench();
    bench.set({ drop: 1, delayMs: 1 });
    bench.dice.push(0.999_999);
    bench.send();
    bench.set({ drop: 0, delayMs: 1 });
    bench.dice.push(0);
    bench.send();
    bench.clock.advance(1);
    expect(bench.arrived).to.deep.equal([2]);
  });

  it("delivers a frame twice if the random number is below `duplicate`", () => {
    const bench = new Bench();
    bench.set({ duplicate: 0.5 });
    bench.dice.push(0.49, 0.5);
    bench.send(2);
    expect(bench.arrived).to.deep.equal([1, 1, 2]);
    expect(bench.counts).to.deep.equal({ ...QUIET, duplicated: 1 });
  });

  it("delays each frame by exactly `delayMs`", () => {
    const bench = new Bench();
    bench.set({ delayMs: 50 });
    bench.send();
    bench.clock.advance(30);
    bench.send();
    bench.clock.advance(19);
    expect(bench.arrived).to.deep.equal([]);
    expect(bench.counts, "a frame is counted when it is delivered").to.deep.equal(QUIET);
    bench.clock.advance(1);
    expect(bench.arrived).to.deep.equal([1]);
    bench.clock.advance(30);
    expect(bench.arrived).to.deep.equal([1, 2]);
    expect(bench.counts).to.deep.equal({ ...QUIET, delayed: 2 });
  });

  it("adds a random delay of up to `jitterMs` without reordering frames", () => {
    const bench = new Bench();
    bench.set({ delayMs: 50, jitterMs: 20 });
    bench.dice.push(0.9, 0, 0.5);
    bench.send();
    bench.clock.advance(1);
    bench.send();
    bench.clock.advance(57);
    expect(bench.arrived, "frame 2 must not overtake frame 1").to.deep.equal([]);
    bench.clock.advance(10);
    expect(bench.arrived).to.deep.equal([1, 2]);
    bench.send();
    bench.clock.advance(59);
    expect(bench.arrived).to.deep.equal([1, 2]);
    bench.clock.advance(1);
    expect(bench.arrived).to.deep.equal([1, 2, 3]);
    expect(bench.counts).to.deep.equal({ ...QUIET, delayed: 3 });
  });

  it("reorders frames by holding some of them back", () => {
    const bench = new Bench();
    bench.set({ reorder: 0.5 });
    // Frames 1 and 3 are held back. Frame 2 overtakes frame 1, but no frame overtakes frame 3.
    bench.dice.push(0.4, 0.5, 0.6, 0.4, 0.9);
    bench.send(2);
    expect(bench.arrived).to.deep.equal([2]);
    bench.clock.advance(25);
    expect(bench.arrived).to.deep.equal([2, 1]);
    expect(bench.counts).to.deep.equal({ ...QUIET, reordered: 1 });
    bench.send();
    bench.clock.advance(50);
    expect(bench.arrived).to.deep.equal([2, 1, 3]);
    expect(bench.counts, "it was late, but not overtaken").to.deep.equal({ ...QUIET, reordered: 1 });
  });

  it("can both delay and reorder frames", () => {
    const bench = new Bench();
    bench.set({ delayMs: 10, reorder: 0.5 });
    bench.dice.push(0.4, 0.5, 0.6);
    bench.send(2);
    bench.clock.advance(10);
    expect(bench.arrived).to.deep.equal([2]);
    bench.clock.advance(25);
    expect(bench.arrived).to.deep.equal([2, 1]);
    expect(bench.counts).to.deep.equal({ ...QUIET, delayed: 2, reordered: 1 });
  });

  it("keeps frames in order when the delay becomes shorter", () => {
    const bench = new Bench();
    bench.set({ delayMs: 100 });
    bench.send();
    bench.clock.advance(10);
    bench.set({ delayMs: 1 });
    bench.send();
    bench.clock.advance(89);
    expect(bench.arrived).to.deep.equal([]);
    bench.clock.advance(1);
    expect(bench.arrived).to.deep.equal([1, 2]);
  });

  it("keeps frames in order when a timer fires late", () => {
    const bench = new Bench();
    bench.set({ delayMs: 10 });
    bench.send();
    bench.clock.suspend(20);
    bench.set({ drop: 0.1 });
    bench.send();
    expect(bench.arrived).to.deep.equal([]);
    bench.clock.advance(0);
    expect(bench.arrived).to.deep.equal([1, 2]);
  });

  it("delivers held frames immediately and in order when the link is repaired", () => {
    const bench = new Bench();
    bench.set({ delayMs: 1_000 });
    bench.send(3);
    bench.set(null);
    expect(bench.arrived).to.deep.equal([1, 2, 3]);
    expect(bench.clock.running).to.equal(0);
    bench.set({ delayMs: 10 });
    bench.send();
    bench.clock.advance(10);
    expect(bench.arrived, "the old due times no longer apply").to.deep.equal([1, 2, 3, 4]);
  });

  it("repairs the link if the new settings contain no fault", () => {
    const bench = new Bench();
    bench.set({ delayMs: 1_000 });
    bench.send();
    bench.set({});
    expect(bench.arrived).to.deep.equal([1]);
    expect(bench.faults.faultOf(replica(1).id)).to.equal(null);
  });

  it("drops the held frames when the link is cut", () => {
    const bench = new Bench();
    bench.set({ delayMs: 1_000 });
    bench.send(3);
    bench.set({ delayMs: 1_000, cut: true });
    bench.clock.advance(2_000);
    expect(bench.arrived).to.deep.equal([]);
    expect(bench.counts).to.deep.equal({ ...QUIET, cut: 3 });
    expect(bench.faults.faultOf(replica(1).id)).to.deep.equal({ ...SOUND_LINK, delayMs: 1_000, cut: true });
  });

  it("delivers nothing after it is closed", () => {
    const bench = new Bench();
    bench.set({ delayMs: 10 });
    bench.send();
    bench.faults.close();
    bench.send();
    bench.clock.advance(1_000);
    expect(bench.arrived).to.deep.equal([]);
    expect(bench.clock.running).to.equal(0);
  });

  it("holds back a limited number of frames, and drops the rest", () => {
    const bench = new Bench({ limits: { framesMax: 2, bytesMax: 1_000 } });
    bench.set({ delayMs: 10 });
    bench.send(3);
    bench.clock.advance(10);
    bench.send();
    bench.clock.advance(10);
    expect(bench.arrived).to.deep.equal([1, 2, 4]);
    expect(bench.counts).to.deep.equal({ ...QUIET, delayed: 3, overflowed: 1 });
  });

  it("drops a frame that would push the held frames over the byte limit", () => {
    const bench = new Bench({ limits: { framesMax: 100, bytesMax: 1_000 } });
    bench.set({ delayMs: 10 });
    bench.send(2, 600);
    bench.send(1, 400);
    bench.clock.advance(10);
    bench.send(1, 1_000);
    bench.clock.advance(10);
    expect(bench.arrived).to.deep.equal([1, 3, 4]);
    expect(bench.counts.overflowed).to.equal(1);
  });

  for (const [fault, says] of [
    [{ delayMs: -1 }, `delayMs must be a number from 0 to ${LINK_DELAY_MS_MAX}, got -1`],
    [{ delayMs: LINK_DELAY_MS_MAX + 1 }, `delayMs must be a number from 0 to ${LINK_DELAY_MS_MAX}, got ${LINK_DELAY_MS_MAX + 1}`],
    [{ jitterMs: Number.NaN }, `jitterMs must be a number from 0 to ${LINK_DELAY_MS_MAX}, got NaN`],
    [{ drop: 1.01 }, "drop must be a number from 0 to 1, got 1.01"],
    [{ duplicate: -0.1 }, "duplicate must be a number from 0 to 1, got -0.1"],
    [{ reorder: Number.POSITIVE_INFINITY }, "reorder must be a number from 0 to 1, got Infinity"],
  ] as const) {
    it(`rejects an invalid fault: ${says}`, () => {
      const bench = new Bench();
      expect(() => bench.set(fault)).to.throw(RangeError, says);
      bench.send();
      expect(bench.arrived).to.deep.equal([1]);
    });
  }
});
