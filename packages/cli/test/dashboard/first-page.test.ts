import { widthOf } from "@bft/cluster/base/text";
import { EMPTY_DIGEST, range, VIEWS_PER_EPOCH } from "@bft/core";
import { findingsOf, kindOfFinding } from "@bft/observe/account";
import { expect } from "chai";
import { allUp, isDown, reported, runs, START_MS, slot, status } from "../../../cluster/test/support/fixtures.js";
import { frameOf } from "../../src/dashboard/picture.js";
import { reduce } from "../../src/dashboard/reducer.js";
import type { DashboardAction, DashboardState, Size } from "../../src/dashboard/state.js";
import { dashboardStore } from "../../src/dashboard/store.js";
import { eventsAfter, killing, lying } from "../account/examples.js";
import { watched } from "../account/watched.js";
import { dashboard, rowsOf, screenOf, textOf } from "../support/screens.js";

type Orders = Parameters<typeof eventsAfter>[0];

const SMALL = { columns: 80, rows: 24 };
const README: Orders = ["set x 1", killing(0), "set x 2", { kind: "restart", replicas: [0] }, lying("equivocate", 1), "set x 3"];
const REASON =
  /View change: a request timed out after [\d.]+ m?s, so primary 0 was replaced\. The replicas take turns, so replica 1 became the primary of view 1\./;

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
    expect(textOf(dashboard(allUp())))
      .to.contain("AGREES · 4/4 up The cluster works, and no replica is faulty.")
      .and.match(/request ─*→ pre-prepare ─*→ prepare ─*→ commit ─*→ reply replica 0 primary ○○○ ○○○/)
      .and.contain("The proposal needs 3 matching votes (a quorum). Each circle fills with one vote.");
  });

  it("tells the whole story of a request once its replay rests", () => {
    expect(textOf(after(["set x 1"])))
      .to.match(/sequence number 1: set x 1 ─+ the last request.* finished in /)
      .and.match(/request ✓ ─*→ pre-prepare ✓ ─*→ prepare ✓ ─*→ commit ✓ ─*→ reply ✓/)
      .and.contain("replica 1 backup set x 1 ●●● 3 votes ✓ ●●● 3 votes ✓ executes it")
      .and.contain("The proposal got the needed quorum: 3 matching votes in prepare and commit.")
      .and.contain('The client accepted "ok" after 2 matching replies, since one could be a lie.');
  });

  it("says during a replay that the request has already finished, and ticks neither later phases nor a lie", () => {
    expect(textOf(atStep(lie, 2)))
      .to.contain("already finished · slow-motion replay")
      .and.match(/request ✓ ─*→ pre-prepare ─*→ prepare ─*→ commit ─*→ reply /)
      .and.contain("●●● 3 ✓ ○○○")
      .and.contain("The pre-prepare counts as the primary's vote.");
  });

  it("keeps its panels in place during a replay", () => {
    const changed = after(README.slice(0, 3));
    const edges = range(7).map((step) => screenOf(atStep(changed, step)).findIndex((row) => row.includes("─ history ─")));
    expect(new Set(edges).size).to.equal(1);
    expect(textOf(atStep(changed, 2))).to.match(/view-change ✓ ─*→ new-view .* replica 1 next primary ●●● 3 votes/);
  });

  it("tells in 80x24 who lied, who was deceived, why the lie failed, and why the liar is still the primary", () => {
    expect(textOf(lie))
      .to.contain("SERVES Works, although replica 1 lies. One more fault would be too many.")
      .and.contain("It is proven that replica 1 lied: it signed two conflicting messages.")
      .and.contain("It still stays the primary, as long as requests finish in time.")
      .and.match(/backup 3 deceived .* ●●○ only 2 ●○○ only 1 fetches set x 3/)
      .and.contain("The lie failed: a proposal needs 3 matching votes (the pre-prepare counts as one)")
      .and.match(REASON)
      .and.contain("Replica 0, the primary, went down.")
      .and.match(/sequence number 3 set x 3 → ok in .*, although replica 1 lied/);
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
    expect(kindOfFinding('Replica 1 lies: it proposes "set The lie failed: x" to replica 0.')).to.equal("lied");
  });

  it("keeps the counts of votes beside a long operation", () => {
    expect(textOf(after([lying("equivocate", 0), "set longer-key 22222"]))).to.contain("●●○ only 2 ●○○ only 1 fetches another");
  });

  it("keeps all five columns in a terminal of 60", () => {
    expect(textOf({ ...lie, size: { columns: 60, rows: 24 } }))
      .to.contain("commit ✓ reply ✓")
      .and.match(/3: deceived .* ●●○ ●○○ fetches/);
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
    expect(textOf(given(fork, reports)))
      .to.contain("DIVERGED A fork at sequence number 4: correct replicas 2 and 3 executed different things.")
      .and.contain("Replicas 0 and 1 lie, but the cluster tolerates only 1 liar. Answers cannot be trusted")
      .and.contain("pre-prepare ──→ prepare ✓ ───→ commit ✓ ────→ reply ")
      .and.contain("backup 3 set x 4 ●●● 3 votes ✓ ●●● 3 votes ✓ executes it")
      .and.contain("so there are two quorums: replicas 0, 1 and 2, and replicas 0, 1 and 3. The lie worked: ")
      .and.match(REASON)
      .and.match(/went down\. (It came back later|.* Replica 0 came back)\./)
      .and.contain("sequence number 4 a fork: ");
  });

  it("says where a request is stuck, and what helps", () => {
    expect(textOf(after([killing(2, 3), "set x 1"])))
      .to.contain("STALLED Only 2 of 4 replicas can vote, but a quorum is 3. Replicas 2 and 3 are down.")
      .and.contain("still waits in prepare")
      .and.contain("Missing: replicas 2 and 3 (down).");
  });

  it("says that Raft tolerates no liar", () => {
    expect(textOf(after([lying("silent", 1)], "raft"))).to.contain("Replica 1 lies, but Raft tolerates only crashes.");
  });

  it("groups equal rows, and counts votes, with 16 replicas @long", () => {
    const rows = rowsOf(after([killing(15), "set x 1"], "pbft", 5));
    expect(rows.filter((row) => /^(replica \d+|\d+ backups) /.test(row))).to.deep.equal([
      "replica 0 primary proposes set x 1 11 votes ✓ 11 votes ✓ executes it",
      "14 backups gets set x 1 11 votes ✓ 11 votes ✓ executes it",
      "replica 15 was down",
    ]);
  });

  it("fills each terminal with whole panels, in each protocol @long", () => {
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

  it("keeps the reason for the latest view change in 80x24, after many later requests and events @long", () => {
    const later = range(400, 10).flatMap((count): DashboardAction[] => {
      const atMs = START_MS + 60_000 + 1000 * count;
      const executed = { kind: "executed", seq: count, view: 1, operations: 1, first: `set y ${count}` } as const;
      return [reported(inView1(2), atMs, [executed]), { kind: "note", atMs, text: `note ${count}`, tone: "plain" }];
    });
    expect(textOf(given(after(README.slice(0, 3)), later)))
      .to.match(REASON)
      .and.contain("note 409");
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
    expect(textOf(state)).to.match(new RegExp(`Replica 0 went down\\. ${REASON.source}`));
  });

  it("takes the reason from the traces if the replicas have forgotten it, and invents none", () => {
    const state = dashboard(allUp(1, (id) => inView1(id)));
    expect(textOf(state)).to.contain("View change: the records no longer tell why. The replicas take turns");
    const news = { accounts: [], gone: [], reasons: [{ at: 1, replica: 2, view: 1, because: BECAUSE }] };
    expect(textOf(given(state, [{ kind: "accounts", news, atMs: START_MS }]))).to.match(REASON);
  });

  it("does not make one outage of replicas that restart one after the other", () => {
    const restarts = [2, 3].flatMap((id) => [isDown(id, START_MS + 200 * id), runs(id, START_MS + 200 * id + 100)]);
    expect(textOf(dashboard([...allUp(), ...restarts]))).to.contain(
      "Replica 2 went down. Replica 2 came back. Replica 3 went down. Replica 3 came back.",
    );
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
    expect(textOf(after(["set x 1", "set x 2"], "hotstuff"))).to.match(
      /height 1 set x 1 → ok .* height 2 an empty proposal, whose votes committed height 1 height 3 set x 2/,
    );
  });

  it("calls an empty proposal by that name, also without traces", () => {
    const empty = { kind: "executed", seq: 1, view: 0, operations: 0, first: "" } as const;
    expect(textOf(dashboard([...allUp(), reported(status(0), START_MS, [empty])]))).to.contain("1 an empty proposal, executed");
  });

  it("tells an election in Raft, and a timeout in HotStuff", () => {
    const leader = after([], "raft").cluster.replicas.findIndex((replica) => replica.status?.machine.isPrimary);
    expect(textOf(after([killing(leader), "set x 1", "set x 2"], "raft"))).to.contain(
      `Election: leader ${leader} was silent until the timeout.`,
    );
    expect(textOf(after([killing(1), "set x 1"], "hotstuff"))).to.match(/timed out, because height \d+ was not decided in time/);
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
