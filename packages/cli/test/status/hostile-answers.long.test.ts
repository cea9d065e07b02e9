import { readAs } from "@bft/basics/decode";
import { verdictOf } from "@bft/cluster/model/verdict";
import type { ReplicaEvent } from "@bft/replica";
import { expect } from "chai";
import { reported, START_MS, seen, slot, status } from "../../../cluster/test/support/fixtures.ts";
import { reportSchema } from "../../../replica/src/admin/status.ts";
import { statusJson, statusLines } from "../../src/status/report.ts";
import { lineText } from "../../src/terminal/line.ts";
import { dashboard, screenOf } from "../support/screens.ts";

const EVENTS: readonly ReplicaEvent["event"][] = [
  { kind: "executed", seq: 1, view: 0, operations: 1, first: "set x 1" },
  { kind: "link", replica: 2, up: false },
  { kind: "link-fault", replicas: [1], fault: { cut: true, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 } },
  { kind: "evidence", accused: 1, message: "commit", seq: 3 },
];
const honest = {
  status: status(1, 4, {
    behaviour: "silent",
    timers: [{ timer: "status", dueInMs: 5 }],
    refused: { "signature-invalid": 1 },
    againstPeers: { "replica 2": { "signature-invalid": 1 } },
    machine: { slots: [slot(1)], viewChange: { view: 1, votes: [1] }, transfer: { seq: 1, fetched: 0, missing: null } },
  }),
  steadyMs: 2000,
  events: EVENTS.map((event) => ({ atMs: START_MS, steadyMs: 1000, event })),
};

/** All copies of `value` in which one part is replaced with `by`. */
function* variants(value: unknown, by: unknown): Generator<unknown> {
  yield by;
  if (typeof value !== "object" || value === null) return;
  for (const [key, part] of Object.entries(value))
    for (const other of variants(part, by))
      yield Array.isArray(value) ? value.with(Number(key), other) : { ...value, [key]: other };
}

describe("the status that a replica on another machine reports", () => {
  it("is read unchanged if it is valid", () => {
    expect(readAs(reportSchema, JSON.parse(JSON.stringify(honest)))).to.deep.equal(honest);
  });

  it("cannot break a command, whatever it contains", () => {
    let accepted = 0;
    for (const by of [undefined, null, -1, 1e300, "", "\u001b[2J", [], {}, [null], true])
      for (const answer of variants(honest, by)) {
        const read = readAs(reportSchema, answer);
        if (read === null) continue;
        accepted += 1;
        const actions = [reported(status(0)), { ...reported(read.status), id: 1, events: read.events }];
        const model = seen(actions);
        verdictOf(model);
        JSON.stringify(statusJson(model));
        expect(statusLines(model, 160).map(lineText).join("")).to.not.match(/\p{Cc}/u);
        // A screen takes much longer than a report, so only some of the numbers are tried there.
        if (typeof by !== "string" && accepted % 20 > 0) continue;
        expect(screenOf({ ...dashboard(actions), page: "replica", selected: 1 }).join("")).to.not.match(/\p{Cc}/u);
      }
    expect(accepted).to.be.above(100);
  });
});
