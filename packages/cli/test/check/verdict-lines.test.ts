import { type CheckLine, line, orUnknown, reportOf, violated } from "@bft/cluster/check/report";
import { meaningOf } from "@bft/cluster/check/rules";
import { ruleLines, TraceTally } from "@bft/cluster/check/trace";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { verdictLines } from "../../src/check/verdict-lines.ts";
import { lineText } from "../../src/terminal/line.ts";

const agreement = line("agreement", "12 executions");
const order = line("order", "12 executions");
const idle = ruleLines(new TraceTally(), [], "pbft").filter(({ name }) => name === "checkpoint-equality");

function texts(checks: readonly CheckLine[], more: string | null = "bft check --all") {
  return verdictLines(reportOf(checks, []), 100, more).map((row) => lineText(row).trimEnd());
}

describe("the verdict of bft check about a cluster", () => {
  it("comes first, and is followed by the promises", () => {
    expect(texts([agreement, order, ...idle])).to.deep.equal([
      "holds: 2 of 3 checks; not tested: checkpoint-equality",
      "  agreement  holds  correct replicas execute the same operations",
      "of 2 more checks, 1 holds and 1 had nothing to judge; to see all: bft check --all",
    ]);
  });

  it("tells a broken promise once, without the rules that broke with it", () => {
    expect(texts([violated(agreement, "they differ"), violated(order, "out of order")])).to.deep.equal([
      "violated: agreement",
      "  agreement  violated  correct replicas execute the same operations",
      "    they differ",
      "also violated: order; to see all: bft check --all",
    ]);
  });

  it("shows a rule that is violated or unknown although every promise holds", () => {
    expect(texts([agreement, violated(order, "out of order")])).to.include.members(["violated: order", "    out of order"]);
    expect(texts([agreement, orUnknown(order, "a trace is missing")])).to.include("    a trace is missing");
  });

  it('never says "holds" about a check that had nothing to judge', () => {
    expect(texts([agreement, ...idle], null).slice(3)).to.deep.equal([
      "  checkpoint-equality  not tested  correct replicas have the same state at each checkpoint",
      "                                   0 checkpoint events",
    ]);
  });

  it("can explain every rule of every protocol", () => {
    for (const protocol of ALL_PROTOCOL_NAMES)
      for (const { name } of ruleLines(new TraceTally(), [], protocol)) expect(meaningOf(name), name).to.be.a("string");
  });
});
