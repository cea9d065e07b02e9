import { widthOf } from "@bft/basics/format";
import { range } from "@bft/core";
import { type Account, stepsOf } from "@bft/observe/account";
import { expect } from "chai";
import { allUp } from "../../../cluster/test/support/fixtures.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { DashboardState, Press } from "../../src/dashboard/state.ts";
import { accountsAfter, killing, lying, showing } from "../account/examples.ts";
import { dashboard as overview, screenOf } from "../support/screens.ts";

const dashboard: typeof overview = (...given) => ({ ...overview(...given), page: "votes" });

type Orders = Parameters<typeof accountsAfter>[0];

const told = (state: DashboardState, orders: Orders, from = 0) =>
  reduce(state, {
    kind: "accounts",
    news: { accounts: accountsAfter(orders).slice(from), gone: [], clockBeganMs: state.cluster.nowMs },
    atMs: 0,
  }).state;
const watching = (...orders: Orders) => told(dashboard(allUp()), orders);
const heading = (state: DashboardState) => screenOf(state).find((row) => row.startsWith("── sequence number ")) ?? "";
const press = (state: DashboardState, ...presses: (string | Partial<Press>)[]) =>
  presses.reduce((before, each) => {
    const key = typeof each === "string" ? { input: each } : { input: "", ...each };
    return reduce(before, { kind: "key", press: key, atMs: 0 }).state;
  }, state) as DashboardState;
const after = (state: DashboardState, ms: number) =>
  range(ms / 500, 1).reduce((before, tick) => reduce(before, { kind: "tick", atMs: tick * 500 }).state, state);

describe("the replay, on the dashboard's page of votes", () => {
  it("plays each phase by itself, says that it is a replay, and stays at the end", () => {
    const state = watching("set x 1");
    const shown = [0, 1000, 3000, 5000, 7000, 60_000].map((ms) => /replay (.*?) ─/.exec(heading(after(state, ms)))?.[1]);
    expect(shown).to.deep.equal(["1/5: request", "2/5: pre-prepare", "3/5: prepare", "4/5: commit", "5/5: reply", "5/5: reply"]);
    expect(heading(state)).to.match(/number 1 · set x 1 · took [\d.]+ ms/);
  });

  it("pauses, steps, changes its speed, and begins again", () => {
    const state = watching("set x 1");
    expect(heading(after(press(state, " "), 10_000))).to.contain("1/5: request (paused)");
    expect(heading(press(state, { rightArrow: true }, { rightArrow: true }, { leftArrow: true }))).to.contain("2/5");
    expect(heading(after(press(state, "+", "+"), 2000))).to.contain("5/5");
    expect(heading(after(press(state, "-"), 4000))).to.contain("2/5");
    expect(heading(press(after(state, 10_000), " "))).to.contain("1/5: request ─");
  });

  it("plays the selected number until the user follows the newest one again", () => {
    const earlier = press(watching("set x 1", "set x 2"), "[");
    expect(heading(after(earlier, 30_000))).to.contain("number 1 ");
    expect(heading(press(earlier, { end: true }))).to.contain("number 2 ");
  });

  it("shows a new request at once, even in the middle of a lie", () => {
    const orders = [lying("equivocate", 0), "set x 1", lying("equivocate", 0), "set x 2", "set x 3"];
    const state = after(watching(...orders.slice(0, 2)), 2000);
    expect(heading(state)).to.match(/number 1 .* replay 2\/6/);
    expect(heading(told(state, orders))).to.match(/number 3 .* replay 1\/6/);
    expect(heading(told(press(state, " "), orders))).to.match(/number 1 .*paused; End: newest/);
  });

  it("stays with a fork until a client sends another request", () => {
    const state = watching(lying("collude", 0, 1), "set x 1");
    const [fork] = state.accounts as [Account];
    const shownAfter = (timestamp: number) => {
      const waiting = { ...fork, seq: 2, executions: [], request: fork.request && { ...fork.request, timestamp } };
      const { state: later } = reduce(state, { kind: "accounts", news: { accounts: [waiting], gone: [] }, atMs: 0 });
      return after(later, 30_000).replay.account?.seq;
    };
    const timestamp = fork.request?.timestamp ?? 0;
    expect([shownAfter(timestamp), shownAfter(timestamp + 1)]).to.deep.equal([1, 2]);
  });

  it("plays a sample while requests keep coming, lets a lie go first, and shows the last one when they end", () => {
    const quick = (orders: Orders) => accountsAfter(orders, "pbft", 1, 300);
    const feed = (accounts: readonly Account[]) =>
      accounts.reduce(
        (state, account, index) =>
          reduce(state, { kind: "accounts", news: { accounts: [account], gone: [] }, atMs: 500 * index }).state,
        dashboard(allUp()),
      );
    const many = quick(range(22, 1).map((count) => `set x ${count}`));
    expect(heading(feed(many.slice(0, 8)))).to.match(/number 1 .* replay 3\/5/);
    expect(heading(feed(many))).to.match(/number 19 .* sample, replay 2\/5/);
    expect(heading(reduce(feed(many), { kind: "tick", atMs: 12_000 }).state)).to.match(/number 22 .* replay 1\/5/);
    expect(heading(feed(quick(["set x 1", lying("equivocate", 0), "set x 2"])))).to.contain("number 2 ");
  });

  it("tells who was told what, who was deceived, and why the lie failed", () => {
    const orders: Orders = [
      "set x 1",
      killing(0),
      "set x 2",
      { kind: "restart", replicas: [0] },
      lying("equivocate", 1),
      "set x 3",
    ];
    for (const size of [
      { columns: 80, rows: 24 },
      { columns: 120, rows: 35 },
    ])
      expect(
        screenOf({ ...showing(dashboard(allUp()), orders), size })
          .join(" ")
          .replace(/\s+/g, " "),
      )
        .to.contain("1 ▲ lies A to 0 2, B to 3")
        .and.match(/3 △ deceived B A B A B 2\/3 (for )?B .* fetches A/)
        .and.contain("A = set x 3 B = two copies of set x 3")
        .and.contain("The lie failed: a proposal needs 3 matching votes (the pre-prepare counts as one)");
  });

  it("counts the requests for a view only at its primary", () => {
    const screen = screenOf(
      after(
        watching(
          {
            kind: "partition",
            groups: [
              [0, 1],
              [2, 3],
            ],
          },
          "set x 1",
        ),
        30_000,
      ),
    ).join(" ");
    expect(screen.match(/\d\/3/g)).to.deep.equal(["1/3"]);
    expect(screen.replace(/\s+/g, " ")).to.contain("to view 1").and.contain("but replica 1, the next primary, has only 1.");
  });

  it("stays at the phase in which a request is stuck, and names the missing votes", () => {
    const screen = screenOf(after(watching(killing(2, 3), "set x 1"), 30_000)).join("\n");
    expect(screen)
      .to.contain(" waits: prepare ")
      .and.match(/A A ○ ○ {2}2\/3/);
    expect(screen.replace(/\s+/g, " ")).to.contain("has only 2. Missing: replicas 2 and 3 (down).");
  });

  it("tells a view change, and does not make the dead primary a voter when it returns", () => {
    const orders = [killing(0), "set x 1"];
    const [before, later] = [
      accountsAfter(orders)[0],
      accountsAfter([...orders, { kind: "restart", replicas: [0] }, "get x"])[0],
    ];
    expect(
      before &&
        stepsOf(before)
          .map(({ name }) => name)
          .join(" "),
    ).to.equal("request view-change new-view pre-prepare prepare commit reply");
    expect(later?.executions.map(({ replica }) => replica)).to.include(0);
    expect(later?.acts).to.deep.equal(before?.acts);
  });

  it("suggests a common plan to two liars that break nothing, and shows what it does", () => {
    const textOf = (lie: string) =>
      screenOf(showing(dashboard(allUp()), [lying(lie, 0, 1), "set x 1"]))
        .join(" ")
        .replace(/\s+/g, " ");
    expect(textOf("equivocate")).to.contain("try: bft byzantine 0,1 collude");
    expect(textOf("collude"))
      .to.match(
        /The lie worked: replica \d executed (two copies of )?"set x 1", but replica \d executed (two copies of )?"set x 1"/,
      )
      .and.match(/number 1 · (two copies of )?set x 1 vs (two copies of )?set/);
  });

  it("shows the liar, its victims and the whole sentence with 4 to 16 replicas, from 80x24 to 200x50", () => {
    for (const faults of [1, 2, 5]) {
      const end = showing(dashboard(allUp(faults), undefined, faults), [lying("equivocate", 0), "set x 1"]);
      for (const [columns, rows] of [
        [80, 24],
        [120, 35],
        [200, 50],
      ] as const) {
        const screen = screenOf({ ...end, size: { columns, rows } });
        const text = screen.join(" ").replace(/\s+/g, " ");
        expect(screen).to.have.length(rows);
        expect(Math.max(...screen.map(widthOf))).to.be.at.most(columns);
        expect(text, `f = ${faults} in ${columns} columns`)
          .to.contain("▲ lies")
          .and.contain("client")
          .and.contain("The lie failed");
      }
    }
  });
});
