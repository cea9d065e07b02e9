import { asciiOf, widthOf } from "@bft/basics/format";
import type { ClusterModel } from "@bft/cluster/model/model";
import { observe } from "@bft/cluster/model/observe";
import { expect } from "chai";
import * as fc from "fast-check";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import {
  allUp,
  crashTolerantCluster,
  isDown,
  isPaused,
  reported,
  START_MS,
  type StatusOther,
  slot,
  status,
} from "../../../cluster/test/support/fixtures.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import { topOf } from "../../src/dashboard/sections/pulse.tsx";
import { type DashboardState, type Mode, pages } from "../../src/dashboard/state.ts";
import { span } from "../../src/terminal/line.ts";
import { showing } from "../account/examples.ts";
import { dashboard, screenOf, textOf } from "../support/screens.ts";

const HOSTILE = "\u001b[2J\u202e値\n<&\u0007";

/** A replica that reports as much as possible, all of it with hostile texts and large numbers. */
function strange(id: number, n: number) {
  const base = status(id, n);
  return status(id, n, {
    behaviour: id === 2 ? `lie ${HOSTILE}` : null,
    machine: {
      view: 12_345,
      primary: id % n,
      viewChange: id % 2 === 0 ? { view: 12_346, votes: [0, 1] } : null,
      wants: [{ replica: 1, view: 12_347 }],
      lastExecuted: 999_990 + id,
      lowWaterMark: 999_936,
      highWaterMark: 1_000_192,
      queued: 12_345,
      waiting: Array.from({ length: 32 }, (_, client) => ({ client, timestamp: 1_795_403_375_008_199 })),
      checkpointVotes: [{ seq: 1_000_064, replicas: [0, 1] }],
      abstaining: id === 1 ? { until: 1_000_064 } : null,
      transfer: { seq: 1_000_064, fetched: 123_456, missing: 654_321 },
      slots: Array.from({ length: 32 }, (_, index) =>
        slot(999_970 + index, n, {
          digest: id === 0 ? HOSTILE : "cd".repeat(32),
          contains: Array.from({ length: 16 }, (_, client) => ({ client, timestamp: 1_795_403_375_008_199 })),
          contrary: [0, 3],
          executed: index < 20,
          committed: index < 25,
        }),
      ),
    },
    links: base.links.map((link) => ({
      ...link,
      connected: link.replica !== 0,
      queuedBytes: 123_456_789,
      fault: { cut: link.replica === 1, delayMs: 50, jitterMs: 20, drop: 0.25, duplicate: 0.1, reorder: 0.1 },
      faultCounts: { cut: 1e9, dropped: 1e9, delayed: 1e9, duplicated: 1e9, reordered: 1e9, overflowed: 1e9 },
    })),
    refused: { [HOSTILE]: 1e9 },
    dropped: { [HOSTILE]: 1e9, duplicate: 3 },
    againstPeers: { [HOSTILE]: { [HOSTILE]: 1e9 } },
    timers: [
      { timer: "view-change", dueInMs: 123_456 },
      { timer: HOSTILE, dueInMs: -5 },
    ],
    convicted: [0, 3],
    metrics: `http://${HOSTILE}`,
  });
}

/** Returns an idle cluster with and without reports, and clusters of every protocol in which everything goes wrong. */
function clusters(): ClusterModel[] {
  const past = Array.from({ length: 200 }, (_, at) => ({ kind: "tick", atMs: START_MS + at * 1000 }) as const);
  const wrong = [1, 2, 3].map(
    (faults) => dashboard([...allUp(faults, strange), isDown(1), isPaused(3), ...past], { columns: 1, rows: 1 }, faults).cluster,
  );
  const trips = { kind: "round-trips", atMs: START_MS, tookMs: [1, 2, 123_456] } as const;
  return [
    dashboard([]).cluster,
    dashboard(allUp()).cluster,
    ...wrong.map((model) => [trips, ...past].reduce(observe, model)),
    ...(["raft", "multipaxos"] as const).map((protocol) => {
      const model = crashTolerantCluster(protocol);
      return [0, 1, 2].reduce((seen, id) => observe(seen, reported({ ...strange(id, 3), protocol })), model);
    }),
  ];
}

describe("the dashboard", () => {
  const modes: readonly Mode[] = [{ kind: "watch" }, { kind: "watch" }, { kind: "help" }];
  const models = clusters();
  const chart = {
    seq: 7,
    atMs: START_MS,
    tookMs: 1,
    columns: 80,
    result: { ok: true as const, lines: Array.from({ length: 100 }, () => [span(`${HOSTILE}${"─".repeat(300)}`)]) },
  };

  it("escapes control characters on every page", () => {
    return fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 200 }),
        fc.integer({ min: 1, max: 60 }),
        fc.constantFrom(...models),
        fc.constantFrom(...pages),
        fc.constantFrom(...modes),
        fc.nat(3),
        fc.option(fc.integer({ min: 1, max: 1_000_010 })),
        (columns, rows, cluster, page, mode, selected, cursor) => {
          const base = dashboard([], { columns, rows });
          const screen = screenOf({ ...base, cluster, page, mode, selected, cursor, chart });
          expect(screen).to.have.length(rows);
          for (const row of screen) expect(widthOf(row)).to.be.at.most(columns);
          // biome-ignore lint/suspicious/noControlCharactersInRegex: this must find control characters
          expect(screen.join("")).to.not.match(/[\u0000-\u001f\u202e]/);
        },
      ),
      { numRuns: 50 },
    );
  });

  const open = (page: DashboardState["page"], of: (id: number) => StatusOther, other: Partial<DashboardState> = {}) =>
    screenOf({ ...dashboard(allUp(1, (id, n) => status(id, n, of(id)))), page, ...other });

  it("shows every replica's slots on the slots page", () => {
    const screen = open("slots", (id) => ({
      machine: {
        lastExecuted: 3,
        slots: [
          slot(3),
          slot(4, 4, { executed: false, committed: id === 0, contrary: id === 0 ? [3] : [] }),
          slot(5, 4, { executed: false, committed: false, prepared: false, prepares: [0], commits: [], prePrepared: id < 2 }),
        ],
      },
    }));
    expectSnapshot("slots", screen);
    const before = open("slots", () => ({ machine: { lastExecuted: 3, slots: [] } }), { cursor: 2 }).join("\n");
    expectSnapshot("earlier slot", before);
    expect(open("slots", () => ({})).join("\n")).to.contain("no sequence number has been used yet");
    const down = dashboard([
      ...allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 3 } })),
      ...[0, 1, 2, 3].map((id) => isDown(id)),
    ]);
    for (const page of ["overview", "slots"] as const)
      expect(screenOf({ ...down, page }).join("\n"), page).to.contain(
        "no replica answers, so the sequence numbers are not known",
      );
  });

  it("shows the votes for the next checkpoint on the slots page", () => {
    const screen = open("slots", (id) => ({
      machine: { lastExecuted: 128, slots: [], checkpointVotes: id < 2 ? [{ seq: 128, replicas: [id] }] : [] },
    }));
    expect(screen.join("\n")).to.contain("h 0, H 256, next checkpoint 128 (2 of 3 votes)");
  });

  it("marks the low water mark on the slots page", () => {
    const screen = open("slots", () => ({ machine: { lastExecuted: 140, lowWaterMark: 128, highWaterMark: 384, slots: [] } }));
    const row = (sign: RegExp) => screen.find((line) => sign.test(line)) ?? "";
    const ruler = row(/ 70 +80 +90 +100 +110 +120 +130$/);
    expect(row(/^ +h +▴$/).indexOf("h")).to.equal(ruler.indexOf("130") - 2);
    expect(row(/^ +h +▴$/).indexOf("▴")).to.equal(ruler.indexOf("130") + 10);
  });

  it("shows the water marks on the slots page even if replica 0 is down", () => {
    const others = allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 3, slots: [slot(3)] } }));
    const screen = screenOf({ ...dashboard([...others, isDown(0)]), page: "slots" }).join("\n");
    expect(screen).to.contain("h 0, H 256, next checkpoint 128");
  });

  it("shows at least 40 slots in 80 columns", () => {
    const model = dashboard(
      allUp(3, (id, n) => status(id, n, { machine: { lastExecuted: 500, slots: [] } })),
      undefined,
      3,
    );
    const rows = screenOf({ ...model, page: "slots" }).filter((row) => /●{40}/.test(row));
    expect(rows).to.have.length(10);
  });

  it("shows the details of the selected replica", () => {
    const screen = open(
      "replica",
      (id) => ({
        convicted: id === 1 ? [2] : [],
        timers: [{ timer: "view-change", dueInMs: 1800 }],
        machine: { view: 3, primary: 3, lastExecuted: 40, queued: 1, waiting: [{ client: 2, timestamp: 17 }] },
        refused: { "signature-invalid": 12 },
        dropped: { duplicate: 4 },
        againstPeers: { "replica 3": { "signature-invalid": 12, duplicate: 4 } },
      }),
      { selected: 1, size: { columns: 80, rows: 40 } },
    ).join("\n");
    expectSnapshot("replica", screen);
  });

  it("suggests how to restart a replica that is down", () => {
    const state = dashboard([...allUp(), isDown(2)]);
    expect(screenOf({ ...state, page: "replica", selected: 2 }).join("\n"))
      .to.contain("replica 2  ○ down")
      .and.contain("press R, or run: bft restart 2");
  });

  it("shows the state and the faults of each link", () => {
    const fault = { cut: false, delayMs: 50, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
    const screen = open(
      "links",
      (id) => ({
        links: status(id).links.map((link) => ({
          ...link,
          connected: link.replica !== 3,
          fault: link.replica === 0 ? { ...fault, cut: true } : id === 0 && link.replica === 1 ? fault : null,
          faultCounts: { ...link.faultCounts, cut: link.replica === 0 ? 120 : 0, delayed: link.replica === 1 ? 7 : 0 },
          queuedBytes: link.replica === 3 ? 42_600 : 0,
        })),
      }),
      { selected: 0 },
    ).join("\n");
    expectSnapshot("links", screen);
  });

  it("has help for every page", () => {
    const state = dashboard(allUp(), { columns: 80, rows: 28 });
    for (const page of pages) expectSnapshot(`help for ${page}`, screenOf({ ...state, page, mode: { kind: "help" } }));
  });

  it("can be shown in ASCII", () => {
    const state = dashboard(
      [...allUp(1, (id, n) => status(id, n, { convicted: [id], machine: { lastExecuted: 9, slots: [slot(9, n)] } })), isDown(1)],
      { columns: 160, rows: 50 },
    );
    for (const page of pages)
      for (const mode of modes) expect(asciiOf(screenOf({ ...state, page, mode }).join(" ")), page).to.match(/^[ -~]*$/);
  });

  it("shows the page titles on a terminal with at least 17 rows", () => {
    const tabs = (rows: number) => screenOf({ ...dashboard(allUp(), { columns: 80, rows }), page: "slots", selected: 2 });
    expect(tabs(17).join("\n")).to.contain("─ overview ─ grid ─ replica 2 ─ links ─ chart ─ votes ─ metrics ─ events ─");
    expect(tabs(16).join("\n")).to.not.contain("─ grid ─");
  });
});

const metrics = (state: DashboardState) => screenOf({ ...state, page: "metrics" });

describe("the dashboard's overview and its page of metrics", () => {
  it("cuts off neither operations nor events in 80 columns", () => {
    const text = "no answer within 10 s: replicas 0, 1, 2 and 3 are down; 0 of 4 replicas are up, and 3 must agree";
    const events = [{ kind: "executed", seq: 1, view: 0, operations: 3, first: "set x 1" }] as const;
    const machine = { lastExecuted: 1, slots: [slot(1, 4, { operations: 3 })] };
    const actions = [...allUp(1, (id, n) => status(id, n, { machine })), reported(status(0, 4, { machine }), START_MS, events)];
    const { state } = reduce(dashboard(actions), { kind: "note", atMs: START_MS, text, tone: "warn" });
    const screen = screenOf(state).join("\n");
    expect(screen).to.not.contain("…");
    expect(screenOf(showing(state, ["set x 1"])).join("\n")).to.contain(" set x 1 → ok in ");
    expect(textOf(state)).to.contain(text);
  });

  it("shows the newest event at every size", () => {
    const note = (state: DashboardState, at: number) =>
      reduce(state, { kind: "note", atMs: START_MS + at, text: `note ${at}`, tone: "plain" }).state;
    for (let rows = 18; rows <= 60; rows++)
      for (const convicted of [[], [0]]) {
        const state = dashboard(
          allUp(1, (id, n) => status(id, n, { convicted })),
          { columns: 100, rows },
        );
        const screen = screenOf(Array.from({ length: 60 }, (_, at) => at).reduce(note, state));
        expect(screen.at(-3), `${rows} rows`).to.contain("note 59");
      }
  });

  it("first offers to resume a replica that is paused", () => {
    expect(screenOf(dashboard([...allUp(), isPaused(0)])).join("\n")).to.contain("P resume replica 0  K kill");
  });

  it("shows which replicas want a new view", () => {
    const machine = { view: 1, viewChange: { view: 1, votes: [1, 2] } };
    const timers = [{ timer: "view-change", dueInMs: 4000 }];
    const actions = [...allUp(), isDown(0), ...[1, 2].map((id) => reported(status(id, 4, { machine, timers }), START_MS + 100))];
    const state = dashboard([...actions, { kind: "tick", atMs: START_MS + 600 }]);
    expectSnapshot("view change", screenOf(state));
    expectSnapshot("view change in metrics", metrics(state));
    const third = dashboard([...actions, reported(status(3, 4, { machine, timers }), START_MS + 100)]);
    expect(metrics(third).join("\n"), "replica 1 has heard of two").to.contain("3 replicas ask for it");
    expect(metrics(third).join("\n")).to.contain("replica 1 has only 2 of 3 view-changes for its new-view");
    const changing = { ...machine, viewChange: { view: 1, votes: [1, 2, 3] } };
    const heard = dashboard([
      ...actions,
      ...[1, 3].map((id) => reported(status(id, 4, { machine: changing, timers }), START_MS + 100)),
    ]);
    expect(metrics(heard).join("\n")).to.contain("3 replicas ask for it").and.contain("waiting for the new-view of replica 1");
  });

  it("names a replica that is still changing its view after the others have finished", () => {
    const late = { view: 1, viewChange: { view: 1, votes: [1, 2, 3] } };
    const state = dashboard(allUp(1, (id, n) => status(id, n, { machine: id === 3 ? late : { view: 1, primary: 1 } })));
    expect(textOf(state)).to.contain("Replica 3 still waits to enter view 1.");
    expect(metrics(state).join("\n")).to.contain(" view change  to view 1: replicas 0, 1 and 2 are in it, replica 3 still asks");
  });

  it("shows when a waiting request will trigger a view change", () => {
    const waits = allUp(1, (id, n) =>
      status(id, n, { machine: { queued: 1 }, timers: id === 2 ? [{ timer: "view-change", dueInMs: 2000 }] : [] }),
    );
    const at = (ms: number) => dashboard([...waits, { kind: "tick", atMs: START_MS + ms }]);
    expect(textOf(at(500))).to.not.contain("asks for view");
    expect(textOf(at(900))).to.contain("Replica 2 asks for view 1 in 1.1 s, unless its request is executed.");
    expect(metrics(at(900)).join("\n")).to.contain(" view change  replica 2 asks for view 1 in 1.1 s, unless its request");
  });

  it("shows state transfers and convicted replicas", () => {
    const actions = allUp(1, (id, n) =>
      status(id, n, {
        convicted: id === 0 ? [] : [0],
        machine: { lastExecuted: 1, transfer: id === 3 ? { seq: 128, fetched: 30, missing: 10 } : null },
      }),
    );
    expectSnapshot("transfer and proof", screenOf(dashboard(actions)));
    expectSnapshot("transfer and proof in metrics", metrics(dashboard(actions)));
    for (const page of ["slots", "links"] as const)
      expect(screenOf({ ...dashboard(actions), page }).join("\n"), page).to.match(/◆ {2}0✗ /);
    expect(screenOf({ ...dashboard(actions), page: "replica" }).join("\n"))
      .to.contain("replica 0✗")
      .and.contain("a proven liar");
  });

  it("shows the throughput and the round-trip times of the last two minutes", () => {
    const low = { columns: 80, rows: 13 };
    const seconds = Array.from({ length: 130 }, (_, at) => at);
    const actions = seconds.flatMap((at) => {
      const atMs = START_MS + at * 1000;
      const statuses = [0, 1, 2, 3].map((id) =>
        reported(status(id, 4, { operationsExecuted: at < 60 ? 0 : (at - 60) * 100 }), atMs),
      );
      const trips = at < 100 ? [] : [{ kind: "round-trips", atMs, tookMs: [4, 8, 400] } as const];
      return [...statuses, ...trips, { kind: "tick", atMs } as const];
    });
    const row = metrics(dashboard(actions, low)).find((line) => line.startsWith(" op/s")) ?? "";
    expect(row).to.match(/^ op\/s 100 +·{5,6}[▁▂▃▄▅▆▇]?▇{6,7}│ 100 +round trip 8 ms +·{9,10}▆{3,4}│ 10 ms *$/);
    expect(metrics(dashboard(allUp(), low)).join("\n")).to.match(/op\/s – +·+│ 10 +round trip – +·+│ 10 ms/);
  });

  it("draws a single operation as a low bar, on a scale with round numbers", () => {
    const actions = [0, 1].flatMap((at) => {
      const atMs = START_MS + at * 1000;
      return [
        ...[0, 1, 2, 3].map((id) => reported(status(id, 4, { operationsExecuted: at }), atMs)),
        { kind: "tick", atMs } as const,
      ];
    });
    const rows = metrics(dashboard(actions, { columns: 160, rows: 15 })).slice(4, 7);
    expect(rows.join("\n")).to.match(/^ +│ 10 .*\n +│ .*\n op\/s 1 +·+▂│ 0 /);
    const tops = [0, 1, 10, 11, 20.1, 99, 1000, 1001].map(topOf);
    expect(tops).to.deep.equal([10, 10, 10, 20, 50, 100, 1000, 2000]);
  });
});
