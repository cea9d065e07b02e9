import type { ReplicaLog } from "@bft/cluster/look/logs";
import { NO_OPERATION, range } from "@bft/core";
import { expect } from "chai";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { compareLogs } from "../../src/status/log.ts";
import { logLines } from "../../src/status/log-lines.ts";
import { lineText } from "../../src/terminal/line.ts";

/** Null stands for a batch that the replica has only in its state. */
function logOf(id: number, texts: readonly (string | null)[], state: ReplicaLog["state"] = "up"): ReplicaLog {
  const batches = texts.flatMap((operation, index) =>
    operation === null ? [] : { seq: index + 1, digest: operation, count: 1, operations: [{ operation, ok: true, value: "ok" }] },
  );
  return { id, state, lastExecuted: state === "down" ? null : texts.length, batches };
}

describe("bft status --log", () => {
  it("sees no difference in a replica that is behind, is down, or has fetched its state", () => {
    const { rows } = compareLogs([logOf(0, ["a", "b"]), logOf(1, ["a"]), logOf(2, [null, "b"]), logOf(3, [], "down")]);
    expect(rows.map(({ differs, entries }) => [differs, ...entries.map(({ kind }) => kind)])).to.deep.equal([
      [false, "executed", "executed", "in-state", "unknown"],
      [false, "executed", "not-yet", "executed", "unknown"],
    ]);
  });

  it("shows the latest ten rows, and an earlier difference", () => {
    const later = range(40).map(String);
    const { rows } = compareLogs([logOf(0, ["a", "b", ...later]), logOf(1, ["a", "c", ...later])]);
    expect(rows.map(({ seq }) => seq)).to.deep.equal([2, ...range(10, 33)]);
    expect(rows.filter(({ differs }) => differs)).to.have.length(1);
  });

  it("names bft's own operations in words", () => {
    const logs = compareLogs([logOf(0, ["\u0000succeed 3475", NO_OPERATION])]);
    const text = logLines(logs, "pbft", 80).map(lineText).join("\n");
    expect(text).to.contain("(the members changed)").and.contain("(an internal request of bft)").and.not.contain("u0000");
  });

  it("shows a skipped request with its reason, but no routine repeat of a DAG", () => {
    const skipping = (seq, why) => {
      const skipped = [{ client: 0, timestamp: seq, operation: "set b 1", count: 1, ...why }];
      return { seq, digest: "", count: 0, operations: [], skipped };
    };
    const batches = [skipping(2, { because: "repeat", executedAt: 1 }), skipping(3, { because: "other-session" })];
    const logs = [{ id: 0, state: "up", lastExecuted: 3, batches }];
    expect(logLines(compareLogs(logs), "pbft", 120).map(lineText).join("\n"))
      .to.contain("skipped as a repeat of # 1: set b 1")
      .and.contain('sequence number 3 skipped "set b 1" for good: its sender did not know of another request of the same client');
    expect(compareLogs(logs, false).rows.map(({ seq }) => seq)).to.deep.equal([3]);
  });

  it("fits a fork of seven replicas into 80 columns", () => {
    const alice = ["set seat free", "set seat Alice"];
    const bob = [null, "set seat \u001b[2JBob"];
    const correct = range(5, 1).map((id) => logOf(id, id < 4 ? alice : bob));
    const logs = compareLogs([logOf(0, alice, "lying"), ...correct, logOf(6, [], "down")]);
    expectSnapshot("log of a fork", logLines(logs, "pbft", 80).map(lineText));
  });
});
