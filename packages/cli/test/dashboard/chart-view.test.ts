import { expect } from "chai";
import { allUp, START_MS, status } from "../../../cluster/test/support/fixtures.ts";
import { wantedChart } from "../../src/dashboard/chart-view.tsx";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { Command, DashboardState, DrawnChart } from "../../src/dashboard/state.ts";
import { span } from "../../src/terminal/line.ts";
import { dashboard, screenOf } from "../support/screens.ts";

const executed = (seq: number): DashboardState => ({
  ...dashboard(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: seq } }))),
  page: "chart",
});

const drawn = (seq: number, other: Partial<DrawnChart> = {}): DrawnChart => ({
  seq,
  atMs: START_MS,
  tookMs: 10,
  columns: 80,
  result: { ok: true, lines: [[span("the chart")]] },
  ...other,
});

const after = (state: DashboardState, chart: DrawnChart) => reduce(state, { kind: "chart", drawn: chart }).state;
const tick = (state: DashboardState, ms: number) => reduce(state, { kind: "tick", atMs: START_MS + ms });

describe("the dashboard's chart page", () => {
  it("requests one chart when the user opens the page", () => {
    const closed: DashboardState = { ...executed(12), page: "overview" };
    expect(tick(closed, 0).commands).to.deep.equal([]);
    const opened = reduce(closed, { kind: "key", press: { input: "c" }, atMs: START_MS });
    const wanted: Command[] = [{ kind: "chart", seq: 12, newest: true, columns: 80 }];
    expect(opened.commands).to.deep.equal(wanted);
    expect(tick(opened.state, 5000).commands).to.deep.equal([]);
  });

  it("shows the newest executed slot if no slot is selected", () => {
    const pointed = { ...executed(12), cursor: 4 };
    expect(wantedChart(pointed, START_MS)).to.equal(4);
    expect(tick(pointed, 0).commands).to.deep.equal([{ kind: "chart", seq: 4, newest: false, columns: 80 }]);
    expect(wantedChart(executed(12), START_MS)).to.equal(12);
    expect(wantedChart(executed(0), START_MS)).to.equal(null);
  });

  it("redraws the chart at most once per second", () => {
    const state = after(executed(13), drawn(12));
    expect(tick(state, 900).commands).to.deep.equal([]);
    expect(tick(state, 1000).commands).to.deep.equal([{ kind: "chart", seq: 13, newest: true, columns: 80 }]);
    const wider = { ...after(executed(12), drawn(12)), size: { columns: 100, rows: 24 } };
    expect(tick(wider, 1000).commands).to.deep.equal([{ kind: "chart", seq: 12, newest: true, columns: 100 }]);
  });

  it("redraws the chart soon if the terminal has another width", () => {
    const wider = { ...after(executed(12), drawn(12, { tookMs: 5000 })), size: { columns: 160, rows: 49 } };
    expect(tick(wider, 500).commands).to.deep.equal([{ kind: "chart", seq: 12, newest: true, columns: 160 }]);
  });

  it("spends at most a tenth of its time drawing", () => {
    const slow = after(executed(13), drawn(12, { tookMs: 200 }));
    expect(tick(slow, 1900).commands).to.deep.equal([]);
    expect(tick(slow, 2000).commands).to.have.length(1);
  });

  it("redraws the chart immediately if the user selects another slot", () => {
    const slow = after(executed(13), drawn(13, { tookMs: 5000 }));
    const left = reduce(slow, { kind: "key", press: { input: "", leftArrow: true }, atMs: START_MS + 1 });
    expect(left.commands).to.deep.equal([{ kind: "chart", seq: 12, newest: false, columns: 80 }]);
    expect(reduce(left.state, { kind: "key", press: { input: "", leftArrow: true }, atMs: START_MS + 2 }).commands).to.deep.equal(
      [],
    );
  });

  it("keeps redrawing the chart until every replica has executed the slot", () => {
    const behind = dashboard(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: id === 3 ? 11 : 12 } })));
    expect(tick(after({ ...behind, page: "chart" }, drawn(12)), 2000).commands).to.have.length(1);
    expect(tick(after(executed(12), drawn(12)), 2000).commands).to.deep.equal([]);
  });

  it("keeps the old chart on screen until the new one is ready", () => {
    const state = after(executed(12), drawn(12));
    const asked = reduce(state, { kind: "key", press: { input: "", return: true }, atMs: START_MS + 1 });
    expect(asked.commands).to.deep.equal([{ kind: "chart", seq: 12, newest: true, columns: 80 }]);
    expect(screenOf(asked.state).join("\n")).to.contain("the chart").and.contain("drawing the newest ...");
  });

  it("explains why there is no chart", () => {
    const failed = after(executed(12), drawn(12, { result: { ok: false, why: "replica 0 has no trace" } }));
    expect(screenOf(failed).join("\n"))
      .to.match(/ sequence number 12 +the newest at /)
      .and.contain(" replica 0 has no trace");
    expect(screenOf(executed(0)).join("\n")).to.contain("nothing has been executed yet");
  });
});
