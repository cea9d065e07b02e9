import type { WatchAction } from "@bft/cluster/model/observe";
import { expect } from "chai";
import { executed, explained, REQUEST, SEQ, waits } from "../../../cluster/test/explain/support.ts";
import { allUp, isPaused, reported, START_MS, type StatusOther, seen, status } from "../../../cluster/test/support/fixtures.ts";
import { notesOf } from "../../src/dashboard/overview/notes.ts";
import type { DashboardState } from "../../src/dashboard/state.ts";
import { explainLines } from "../../src/explain/lines.ts";
import { statusJson, statusLines } from "../../src/status/report.ts";
import { lineText } from "../../src/terminal/line.ts";

const drops = (count: number, other: StatusOther) => ({ dropped: { "client-window-full": count }, ...other });
const reports = (count: number, other: StatusOther) => reported(status(1, 4, drops(count, other)));
const factsAfter = (...actions: WatchAction[]) => statusJson(seen(actions)).poolDrops;
const notesAfter = (...actions: WatchAction[]) =>
  notesOf({ cluster: seen([...allUp(), ...actions]), busy: {} } as DashboardState).map(({ text }) => text);

describe("a pool that has dropped requests", () => {
  const LINE =
    "replica 1 found its pool of requests (or a client's share of it) full 120 ms ago; 1,204 requests dropped so far, counting copies";

  it("appears in bft status with the count, and the time of the latest drop", () => {
    const full = reports(1_204, { poolFullAgoMs: 120 });
    expect(factsAfter(...allUp(), full)).to.deep.equal([{ replica: 1, count: 1_204, agoMs: 120, isRecent: true }]);
    expect(statusLines(seen([full]), 160).map(lineText)).to.include(LINE);
  });

  it("leaves the dashboard's first page 5 s after the drop, even without a new status", () => {
    const full = reports(1, { poolFullAgoMs: 4_000 });
    expect(notesAfter(full)).to.deep.equal([
      "A pool of requests (or a client's share of it) was full in the last 5 s.",
      "Replica 1: 1 request dropped so far.",
    ]);
    expect(notesAfter(full, { kind: "tick", atMs: START_MS + 1_000 })).to.deep.equal([]);
    expect(notesAfter(full, isPaused(1))).to.deep.equal([]);
  });

  it("appears in bft explain if the drop is recent, or if the request still waits", () => {
    const four = (each: StatusOther, poolFullAgoMs: number) => ({
      replicas: [each, drops(1_204, { ...each, poolFullAgoMs }), each, each],
    });
    expect(explainLines(explained(SEQ, four(executed, 120)), 160).map(lineText)).to.include(`  ${LINE}`);
    expect(explained(SEQ, four(executed, 60_000)).poolDrops).to.deep.equal([]);
    expect(explained(REQUEST, four(waits, 60_000)).poolDrops).to.have.lengthOf(1);
  });
});
