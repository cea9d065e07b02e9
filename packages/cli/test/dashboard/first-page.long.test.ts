import { widthOf } from "@bft/basics/format";
import { EMPTY_DIGEST, range, VIEWS_PER_EPOCH } from "@bft/core";
import { findingsOf } from "@bft/observe/account";
import { expect } from "chai";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { allUp, isDown, reported, runs, START_MS, slot, status } from "../../../cluster/test/support/fixtures.ts";
import { frameOf } from "../../src/dashboard/picture.tsx";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { DashboardAction, DashboardState, Size } from "../../src/dashboard/state.ts";
import { dashboardStore } from "../../src/dashboard/store.ts";
import { eventsAfter, killing, lying } from "../account/examples.ts";
import { watched } from "../account/watched.ts";
import { dashboard, screenOf, textOf } from "../support/screens.ts";

type Orders = Parameters<typeof eventsAfter>[0];

const SMALL = { columns: 80, rows: 24 };
const README: Orders = ["set x 1", killing(0), "set x 2", { kind: "restart", replicas: [0] }, lying("equivocate", 1), "set x 3"];

const after = (orders: Orders, protocol = "pbft", faults = 1, size: Size = SMALL) =>
  watched(eventsAfter(orders, protocol, faults, 2500), protocol, faults, size);
const given = (state: DashboardState, actions: readonly DashboardAction[]) =>
  actions.reduce((before, action) => reduce(before, action).state, state);
const atStep = (state: DashboardState, step: number) => ({ ...state, replay: { ...state.replay, step } });

describe("the dashboard's first page", () => {
  let lie: DashboardState;
  before(() => {
    lie = after(README);
  });

  it("explains the empty table before the first request", () => {
    expectSnapshot("empty", screenOf(dashboard(allUp())));
  });

  it("tells the whole story of a request once its replay rests", () => {
    expectSnapshot("request", screenOf(after(["set x 1"])));
  });

  it("says during a replay that the request has already finished, and ticks neither later phases nor a lie", () => {
    expectSnapshot("replay", screenOf(atStep(lie, 2)));
  });

  it("keeps its panels in place during a replay", () => {
    const changed = after(README.slice(0, 3));
    const edges = range(7).map((step) => screenOf(atStep(changed, step)).findIndex((row) => row.includes("─ history ─")));
    expect(new Set(edges).size).to.equal(1);
    expectSnapshot("view change", screenOf(atStep(changed, 2)));
  });

  it("tells in 80x24 who lied, who was deceived, why the lie failed, and why the liar is still the primary", () => {
    expectSnapshot("lie", screenOf(lie));
  });

  it("says that the request in the panel is older than a fault that the verdict names", () => {
    expect(textOf(lie)).to.not.contain("executed before");
    expect(textOf(after([...README, lying("collude", 0, 1)]))).to.contain("executed before replica 0 was set to lie");
    expect(textOf(after(README.slice(0, 2)))).to.contain("executed before replica 0 went down");
    expect(textOf(after(README.slice(0, 3)))).to.not.contain("executed before");
  });

  it("calls only the replica with the empty proposal deceived, after a fork", () => {
    const account = after([lying("collude", 0, 1), "set x 1"]).replay.account ?? expect.fail("no account");
    // The simulated liars propose two copies of the request where real ones propose nothing.
    const other = account.executions.find(({ replica }) => replica === 3)?.digest ?? "";
    const acts = JSON.parse(JSON.stringify(account.acts).replaceAll(other, EMPTY_DIGEST));
    const executions = account.executions.map((each) => (each.digest === other ? { ...each, digest: EMPTY_DIGEST } : each));
    const findings = findingsOf({ ...account, acts, executions });
    expect(findings.find(({ kind }) => kind === "deceived")?.text).to.equal("Replica 3 was deceived.");
  });

  it("lets no operation choose the colour of a sentence", () => {
    const frame = frameOf(after([lying("equivocate", 0), "set x The lie worked: y"], "pbft", 1, { columns: 140, rows: 50 }));
    expect(
      frame
        .flat()
        .filter(({ text }) => text.includes("The lie worked"))
        .map(({ tone }) => tone),
    )
      .to.include("plain")
      .and.not.include("bad");
  });

  it("keeps the counts of votes beside a long operation", () => {
    expectSnapshot("long operation", screenOf(after([lying("equivocate", 0), "set longer-key 22222"])));
  });

  it("keeps all five columns in a terminal of 60", () => {
    expectSnapshot("60 columns", screenOf({ ...lie, size: { columns: 60, rows: 24 } }));
  });

  it("has no symbol but slots, ticks, arrows, edges and punctuation", () => {
    expect(screenOf(lie).join("")).to.match(/^[ -~●○✓→←↑↓·…─│╭╮╰╯├┤]*$/);
  });

  it("uses magenta only if a replica lies", () => {
    const hasMagenta = (state: DashboardState) => frameOf(state).some((line) => line.some(({ tone }) => tone === "lying"));
    expect([after(README.slice(0, 4)), lie].map(hasMagenta)).to.deep.equal([false, true]);
  });

  it("tells a fork, and that the first primary has come back", () => {
    const fork = after([...README, lying("collude", 0, 1), "set x 4"]);
    const reports = [2, 3].map((id) =>
      reported(status(id, 4, { machine: { view: 1, primary: 1, lastExecuted: 4, slots: [slot(4, 4, { digest: `${id}` })] } })),
    );
    expectSnapshot("fork", screenOf(given(fork, reports)));
  });

  it("says where a request is stuck, and what helps", () => {
    expectSnapshot("stuck", screenOf(after([killing(2, 3), "set x 1"])));
  });

  it("says that Raft tolerates no liar", () => {
    expectSnapshot("liar in raft", screenOf(after([lying("silent", 1)], "raft")));
  });

  it("groups equal rows, and counts votes, with 16 replicas", () => {
    expectSnapshot("16 replicas", screenOf(after([killing(15), "set x 1"], "pbft", 5)));
  });

  it("fills each terminal with whole panels, in each protocol", () => {
    for (const protocol of ["pbft", "hotstuff", "tendermint", "raft", "multipaxos"]) {
      const state = after(["set x 1", killing(1), "set x 2"], protocol);
      for (const [columns, rows] of [
        [60, 20],
        [80, 24],
        [100, 36],
        [140, 45],
        [220, 60],
      ] as const) {
        const screen = screenOf({ ...state, size: { columns, rows } });
        const panels = screen.slice(
          screen.findIndex((row) => row.startsWith("╭")),
          -1,
        );
        const where = `${protocol} in ${columns}x${rows}`;
        expect(screen, where).to.have.length(rows);
        expect(panels.at(-1), where).to.match(/^╰.*╯$/);
        expect(
          panels.filter((row) => widthOf(row) !== columns || !/[│╮╯┤]$/.test(row)),
          where,
        ).to.deep.equal([]);
        expect(panels.join(), where).to.contain("request ✓").and.contain("─ history ─").and.contain("set x 2 → ok");
      }
    }
  });
});

describe("the dashboard's history", () => {
  const inView1 = (id: number, other = {}) => status(id, 4, { machine: { view: 1, primary: 1, isPrimary: id === 1 }, ...other });
  const BECAUSE = "request 0:7 was not executed within 1500 ms";

  it("keeps the reason for the latest view change in 80x24, after many later requests and events", () => {
    const later = range(400, 10).flatMap((count): DashboardAction[] => {
      const atMs = START_MS + 60_000 + 1000 * count;
      const executed = { kind: "executed", seq: count, view: 1, operations: 1, first: `set y ${count}` } as const;
      return [reported(inView1(2), atMs, [executed]), { kind: "note", atMs, text: `note ${count}`, tone: "plain" }];
    });
    expectSnapshot("many later events", screenOf(given(after(README.slice(0, 3)), later)));
  });

  it("tells a crash and a view change from before the dashboard was opened, in their order", () => {
    const past = (id: number) => [
      reported(inView1(id), START_MS - 9000, [{ kind: "link", replica: 0, up: false }]),
      reported(inView1(id), START_MS - 5000, [
        { kind: "view-change-started", view: 1, because: id === 1 ? "2 replicas ask for view 1 or later" : BECAUSE },
        { kind: "view-entered", view: 1, primary: 1 },
      ]),
    ];
    const state = dashboard([isDown(0), ...[1, 2, 3].flatMap((id) => [runs(id), ...past(id)])]);
    expectSnapshot("opened late", screenOf(state));
  });

  it("takes the reason from the traces if the replicas have forgotten it, and invents none", () => {
    const state = dashboard(allUp(1, (id) => inView1(id)));
    expectSnapshot("forgotten reason", screenOf(state));
    const news = { accounts: [], gone: [], reasons: [{ at: 1, replica: 2, view: 1, because: BECAUSE }] };
    expectSnapshot("reason from traces", screenOf(given(state, [{ kind: "accounts", news, atMs: START_MS }])));
  });

  it("does not make one outage of replicas that restart one after the other", () => {
    const restarts = [2, 3].flatMap((id) => [isDown(id, START_MS + 200 * id), runs(id, START_MS + 200 * id + 100)]);
    expectSnapshot("restarts", screenOf(dashboard([...allUp(), ...restarts])));
  });

  it("believes no view that only a liar reports", () => {
    const claim = reported(status(3, 4, { behaviour: "silent" }), START_MS, [{ kind: "view-entered", view: 7, primary: 3 }]);
    expect(textOf(dashboard([...allUp(), claim]))).to.not.contain("view 7");
  });

  it("believes nothing that a replica has reported while it lied, even after it has stopped", () => {
    const lied = reported(status(3, 4, { behaviour: "silent" }), START_MS, [
      { kind: "behaviour", behaviour: "silent" },
      { kind: "view-change-started", view: 1, because: "of a made-up reason" },
      { kind: "view-entered", view: 7, primary: 3 },
      { kind: "evidence", accused: 2, message: "prepare", seq: 1 },
    ]);
    const stopped = reported(inView1(3), START_MS + 5000, [{ kind: "behaviour", behaviour: null }]);
    expect(textOf(dashboard([...allUp(1, (id) => inView1(id)), lied, stopped])))
      .to.contain("Replica 3 stopped lying.")
      .and.not.match(/view 7|made-up|got proof/);
  });

  it("names no former primary of a view from before a reconfiguration", () => {
    const events = [
      { kind: "view-change-started", view: 5, because: BECAUSE },
      { kind: "view-entered", view: 5, primary: 5 },
    ] as const;
    const now = (id: number) => status(id, 4, { machine: { view: VIEWS_PER_EPOCH } });
    expect(textOf(dashboard([...allUp(1, now), reported(now(2), START_MS, events)])))
      .to.contain("replica 5 became the primary of view 5")
      .and.not.contain("was replaced");
  });

  it("tells no view change or timeout that only a liar has asked for", () => {
    const demanded = after([lying("endless-view-changes", 3), "set x 1", "set x 2"]);
    expect(textOf(demanded))
      .to.contain("set x 2 → ok")
      .and.not.match(/[Aa]fter a view change/);
    const hasty = after([lying("run-ahead", 0), "set x 1"], "hotstuff", 1, { columns: 80, rows: 60 });
    expect(textOf(hasty))
      .to.contain("set x 1 → ok")
      .and.not.match(/Replicas? 0[^.]* timed out/);
  });

  it("leaves no gap where the numbers between two requests were empty", () => {
    expectSnapshot("empty heights", screenOf(after(["set x 1", "set x 2"], "hotstuff")));
  });

  it("calls an empty proposal by that name, also without traces", () => {
    const empty = { kind: "executed", seq: 1, view: 0, operations: 0, first: "" } as const;
    expectSnapshot("empty proposal", screenOf(dashboard([...allUp(), reported(status(0), START_MS, [empty])])));
  });

  it("tells an election in Raft, and a timeout in HotStuff", () => {
    const leader = after([], "raft").cluster.replicas.findIndex((replica) => replica.status?.machine.isPrimary);
    expectSnapshot("election", screenOf(after([killing(leader), "set x 1", "set x 2"], "raft")));
    expectSnapshot("timeout in hotstuff", screenOf(after([killing(1), "set x 1"], "hotstuff")));
  });

  it("is drawn once a second while only requests come, but at once after a crash", () => {
    const store = dashboardStore(dashboard(allUp()), () => {});
    let frames = 0;
    store.subscribe(() => frames++);
    const tick = (count: number, action: DashboardAction) => {
      store.dispatch(action);
      store.dispatch({ kind: "tick", atMs: START_MS + 250 * count });
      store.flushNews();
    };
    for (const seq of range(8, 1)) {
      const executed = { kind: "executed", seq, view: 0, operations: 1, first: "set x 1" } as const;
      tick(seq, reported(status(0, 4, { machine: { lastExecuted: seq } }), START_MS + 250 * seq, [executed]));
    }
    expect(frames).to.equal(2);
    tick(9, isDown(3, START_MS + 2250));
    expect(frames).to.equal(3);
  });
});
