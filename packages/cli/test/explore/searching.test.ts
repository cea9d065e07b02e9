import { expect } from "chai";
import { searchProtocol } from "../../src/explore/searching.js";

const textOf = ({ closing }: Awaited<ReturnType<typeof searchProtocol>>) =>
  closing.map((line) => line.map(({ text }) => text).join("")).join("\n");

describe("the closing lines of bft sim explore", () => {
  it("call only safety complete, and count the states from which liveness was checked", async () => {
    const order = { pins: { protocol: "hotstuff", liars: "0" }, budgetMs: 3_600_000, bound: { views: 1, timeouts: 0 } };
    const text = textOf(await searchProtocol(order));
    expect(text).to.match(/^no violation found in .* on the clock, .* of processor time\n/);
    expect(text).to.match(/complete +safety within 1 view without timers, for 4 replicas with 0 liars: \d+ states\n/);
    expect(text).to.match(/sampled +liveness from \d+ of these \d+ states/);
    expect(text).to.match(
      /not looked at +later views; liars; replicas that stop for good; an adversary that orders timely messages;/,
    );
  });

  it("claim nothing if the search is interrupted at once, and name a checker that was left out", async () => {
    const result = await searchProtocol({ pins: {}, budgetMs: 3_600_000, without: ["liveness"], stopped: () => true });
    expect([result.isComplete, result.isInterrupted]).to.deep.equal([false, true]);
    expect(textOf(result)).to.match(
      /^interrupted.*\n +complete +nothing\n +sampled +nothing\n +not looked at +what liveness would find; anything/,
    );
  });
});
