import { range } from "@bft/core";
import { expect } from "chai";
import { expectSnapshot } from "../../../../test/support/snapshot.js";
import { compareLogs, type ReplicaLog } from "../../src/status/log.js";
import { logLines } from "../../src/status/log-lines.js";
import { lineText } from "../../src/terminal/line.js";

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

  it("fits a fork of seven replicas into 80 columns", () => {
    const alice = ["set seat free", "set seat Alice"];
    const bob = [null, "set seat \u001b[2JBob"];
    const correct = range(5, 1).map((id) => logOf(id, id < 4 ? alice : bob));
    const logs = compareLogs([logOf(0, alice, "lying"), ...correct, logOf(6, [], "down")]);
    expectSnapshot("log of a fork", logLines(logs, "pbft", 80).map(lineText));
  });
});
