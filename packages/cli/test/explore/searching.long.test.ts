import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { clockBudget } from "@bft/testing/runner/clock";
import { expect } from "chai";
import { searchProtocol } from "../../src/explore/searching.ts";

const textOf = ({ closing }: Awaited<ReturnType<typeof searchProtocol>>) =>
  closing
    .map((line) => line.map(({ text }) => text).join(""))
    .join("\n")
    .replace(/\n {13}/g, " ");

describe("the closing lines of bft sim explore", () => {
  it("call only safety complete, and count the states from which liveness was checked", async () => {
    const order = {
      pins: { protocol: "hotstuff", liars: "0" },
      budget: clockBudget(3_600_000),
      bound: { views: 1, timeouts: 0 },
    };
    const text = textOf(await searchProtocol(order));
    expect(text).to.match(/^no violation found in .* on the clock, .* of CPU time\n/);
    expect(text).to.match(/\n +tried +\d+ states of the exhaustive search, and liveness from \d+ of them\n/);
    expect(text).to.match(
      /\n +depth +exhaustive only for the safety of the first sequence number within 1 view without timers, with 4 replicas, 0 liars and two requests, where nothing is executed yet\n/,
    );
    expect(text).to.match(
      /\n +next +--views 2 .*; not tried here: later views, liars, replicas that stop for good, replicas that stay deaf or mute, an adversary/,
    );
  });

  it("claim nothing if the search is interrupted at once", async () => {
    const result = await searchProtocol({ pins: {}, budget: clockBudget(3_600_000), stopped: () => true });
    expect([result.isComplete, result.isInterrupted]).to.deep.equal([false, true]);
    expect(textOf(result)).to.match(/^interrupted: nothing was searched in .*\n +next [^\n]*$/);
  });

  it("name a checker that was left out", async () => {
    const order = {
      pins: { protocol: "hotstuff", liars: "0" },
      budget: clockBudget(3_600_000),
      bound: { views: 1, timeouts: 0 },
    };
    expect(textOf(await searchProtocol({ ...order, without: ["liveness"] }))).to.include(
      "not tried here: what liveness would find",
    );
  });

  it("call nothing complete if the replicas leave the bound in their first step", async () => {
    const start: CustomProtocol["start"] = (replica) => {
      const my = replica.remember({ layer: 0 });
      return {
        advance() {
          replica.view = my.layer;
          if (my.layer === 0 && replica.isBusy) my.layer = 1;
        },
      };
    };
    addProtocol("./layers.js", { tolerates: "lies", clientsAsk: "all", certificates: {}, start });
    const result = await searchProtocol({
      pins: { protocol: "./layers.js" },
      budget: clockBudget(3_600_000),
      bound: { views: 1, timeouts: 1 },
    });
    expect(result.isComplete).to.equal(false);
    expect(textOf(result)).to.match(/^nothing was searched .*\n +next +the replicas are beyond 1 view after their first step/);
  });
});
