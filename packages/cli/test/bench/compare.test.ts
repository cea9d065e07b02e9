import { expect } from "chai";
import { compareCommands } from "../../src/bench/compare.ts";
import { Output } from "../../src/command-line/output.ts";

class Collected extends Output {
  readonly objects: unknown[] = [];
  override lines(): void {}
  override object(value: unknown): void {
    this.objects.push(value);
  }
}

/** A program that reports this many operations per second, like `bft bench --json`. */
const reports = (speed: number) => `echo '{"clients":{"operationsPerSecond":${speed}}}' #`;

describe("bft bench --compare", () => {
  const output = new Collected(true);
  const errorOf = (...commands: readonly string[]) => compareCommands(commands, 2, output).catch((error: Error) => error.message);

  it("prints the ratio of two commands, whatever their order in a round", async () => {
    await compareCommands([reports(200), reports(300)], 2, output);
    const [result] = output.objects as [{ readonly rounds: readonly unknown[]; readonly ratio: unknown }];
    expect(result.rounds).to.deep.equal(Array(2).fill({ first: 200, second: 300, ratio: 1.5 }));
    expect(result.ratio).to.deep.equal({ median: 1.5, min: 1.5, max: 1.5 });
  });

  it("says which command reported nothing, and why", async () => {
    expect(await errorOf(reports(1), "echo no cluster here #")).to.equal(
      "echo no cluster here # reported no throughput: no cluster here",
    );
    expect(await errorOf("bft bench")).to.include("--compare takes two commands in quotes");
  });
});
