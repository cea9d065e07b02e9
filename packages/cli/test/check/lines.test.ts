import { type CheckLine, line, orUnknown, reportOf } from "@bft/cluster/check/report";
import { expect } from "chai";
import { checkExitCode, checkLines } from "../../src/check/lines.ts";
import { lineText } from "../../src/terminal/line.ts";

const good = line("agreement", "12 executions of 3 sequence numbers");
const bad: CheckLine = {
  ...line("order", "12 executions"),
  verdict: "violated",
  why: "replica 1 executed 7 after 5,\nwhere 6 was due.",
  replicas: [1],
  seq: 7,
};
const open = orUnknown(line("liveness", "2 of 4 replicas take part"), "3 are needed");

function texts(checks: readonly CheckLine[], liars: readonly number[] = []): readonly string[] {
  return checkLines(reportOf(checks, liars), 80).map((row) => lineText(row).trimEnd());
}

describe("the report from bft check", () => {
  it("shows one row per check, followed by the verdict", () => {
    expect(texts([good])).to.deep.equal(["agreement  holds     12 executions of 3 sequence numbers", "holds"]);
  });

  it('explains every verdict other than "holds"', () => {
    expect(texts([good, bad, open], [3])).to.deep.equal([
      "agreement  holds     12 executions of 3 sequence numbers",
      "order      violated  12 executions",
      "                     replica 1 executed 7 after 5,",
      "                     where 6 was due.",
      "liveness   unknown   2 of 4 replicas take part",
      "                     3 are needed",
      "not judged, because set to lie in this run: replica 3",
      "violated: order",
    ]);
  });

  it("says from which time on it has judged the traces if older ones are gone", () => {
    const textOf = (time: string | null) =>
      checkLines(reportOf([good], [], { seq: 4512, time }), 200).map((row) => lineText(row).trimEnd())[1];
    const why = "because older records were deleted or are from before the host was last started";
    expect(textOf(null)).to.equal(`judged from sequence number 4512 on, ${why}`);
    expect(textOf("2026-01-02T03:04:05.678Z")).to.match(/^judged from \d\d:\d\d:05 \(sequence number 4512\) on, /);
  });

  it("reports a violation even if some of the data is missing", () => {
    expect(orUnknown(bad, "half of it is missing")).to.equal(bad);
    expect(reportOf([good, open], []).summary).to.equal("unknown: liveness; nothing is violated, 1 of 2 checks hold");
  });

  it('gives exit code 0 for "holds", 1 for "violated" and 2 for "unknown"', () => {
    expect([[good], [open, bad], [good, open]].map((checks) => checkExitCode(reportOf(checks, [])))).to.deep.equal([0, 1, 2]);
  });

  it("escapes control characters in hostile text", () => {
    expect(texts([{ ...bad, why: "\u001b[2Jgone" }]).join("\n")).to.match(/\\u001b\[2Jgone/);
  });

  it("has a complete and stable JSON form", () => {
    expect(reportOf([bad], [2])).to.deep.equal({
      verdict: "violated",
      summary: "violated: order",
      unmet: [],
      liars: [2],
      checks: [bad],
      since: null,
      before: null,
    });
  });
});
