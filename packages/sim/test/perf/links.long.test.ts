import { readFileSync } from "node:fs";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { measured } from "./support.ts";
import { wire } from "./wire.ts";

/** Packets per millisecond (Padhye et al. '98), with b = 1 and a timeout of four round trips, as in RFC 5348 §3.1. */
function rateOf(p: number, roundTripMs = 100): number {
  return 1 / (roundTripMs * Math.sqrt((2 * p) / 3) + 4 * roundTripMs * 3 * Math.sqrt((3 * p) / 8) * p * (1 + 32 * p * p));
}

const megabitsOf = (packetsPerMs: number) => (packetsPerMs * 1448 * 8) / 1000;

describe("The network of an experiment", () => {
  it("has the throughput of RFC 5348 §3.1, which falls with the loss and the round trip", () => {
    for (const [loss, roundTripMs] of [
      [0.001, 100],
      [0.01, 10],
      [0.01, 250],
      [0.05, 40],
    ] as const)
      expect(wire({ loss, roundTripMs }).throughput() / megabitsOf(rateOf(loss, roundTripMs))).to.be.within(0.75, 1.3);
  });

  it("gives the figures in docs/results.md#experiments-beside-published-measurements", () => {
    const rows = [0, 0.01, 0.05].flatMap((loss) => {
      const link = () => wire({ loss, megabitsPerSecond: 1000 });
      const row = (what: string, figures: readonly number[], digits: number) =>
        `| ${what} | ${100 * loss}% | ${figures.map((each) => each.toFixed(digits)).join(" | ")} |`;
      const rate = Math.min(rateOf(loss), 125_000 / 1538);
      return [
        row("200 bytes, in ms", [link().latencyMs(200, 10_000), 50 + (300 * loss) / (1 - 2 * loss)], 0),
        row("60 kB, in ms", [link().latencyMs(60_000, 500), 50 + 42 / rate], 0),
        row("a long transfer, in Mbit/s", [link().throughput(loss === 0 ? 1e11 : 30e6), megabitsOf(rate)], loss === 0 ? 0 : 2),
      ];
    });
    const page = readFileSync(inManual("results"), "utf8");
    expect(rows.filter((row) => !page.includes(row))).to.deep.equal([]);
  });

  it("repeats only the lost packets, and delivers each message once and in order", () => {
    const { sender, send, finish } = wire({ loss: 0.1 });
    const arrived: number[] = [];
    for (let i = 0; i < 100; i++) send(60_000, () => arrived.push(i));
    finish();
    expect(arrived).to.deep.equal([...Array(100).keys()]);
    expect(sender.bytesOut / (100 * 60_000 * (1538 / 1448))).to.be.closeTo(1 / 0.9, 0.02);
  });

  it("lets a run end, however many packets are lost", () => {
    const run = (loss: number) => measured({ protocol: "raft", replicas: 3, loss, durationMs: 20_000 }, 60_000).latencyMs;
    expect(run(0.1)?.p50).to.be.within(2_000, 6_000);
    expect(run(0.99)).to.equal(null);
  });

  it("sends and receives a long message at the same time", () => {
    // 60 kB are 42 packets, which need 51 ms at 10 Mbit/s. Only the last one passes the two links one after the other.
    expect(wire({ megabitsPerSecond: 10 }).latencyMs(60_000, 1)).to.be.closeTo(50 + 51.1 + 1.2, 0.1);
  });

  it("counts as sent only what has left an overloaded link", () => {
    const load = { clients: 16, rate: 200 };
    const { megabitsOut, keptUp } = measured({ replicas: 16, roundTripMs: [[2]], megabitsPerSecond: 10, load }, 10_000);
    expect(keptUp).to.equal(false);
    expect(megabitsOut).to.be.within(9, 10);
  });

  it("forgets what waits in the connections of a crashed replica, and sends it nothing", () => {
    const { links, send, finish } = wire({ loss: 0.01 });
    const arrived: string[] = [];
    send(60_000, () => arrived.push("before"));
    links.disconnect(1);
    send(100, () => arrived.push("after"));
    finish();
    expect(arrived).to.deep.equal(["after"]);
    const sent = (...faults: string[]) => measured({ faults }, 10_000).megabitsOut;
    expect(sent("kill 3 @0s") / sent()).to.be.closeTo(2 / 3, 0.05);
  });
});
