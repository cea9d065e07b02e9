import { widthOf } from "@bft/basics/format";
import { expect } from "chai";
import * as fc from "fast-check";
import {
  allUp,
  isDown,
  isPaused,
  reported,
  START_MS,
  slot,
  status,
  unauthenticated,
} from "../../../cluster/test/support/fixtures.ts";
import { frameOf } from "../../src/dashboard/picture.tsx";
import { pages, type Size } from "../../src/dashboard/state.ts";
import { lying, showing } from "../account/examples.ts";
import { dashboard, screenOf, textOf } from "../support/screens.ts";

function busy(faults: number) {
  const n = 3 * faults + 1;
  return allUp(faults, (id) =>
    status(id, n, {
      behaviour: id === 2 ? "wrong-reply" : null,
      machine: {
        lastExecuted: 999_990 + id,
        lowWaterMark: 999_936,
        highWaterMark: 1_000_192,
        queued: 12_345,
        slots: Array.from({ length: 32 }, (_, index) =>
          slot(999_970 + index, n, index > 25 ? { commits: [], committed: false, executed: false } : {}),
        ),
      },
      refused: { "signature-invalid": 12_345 },
    }),
  );
}

function withoutSignatures(size: Size) {
  const state = dashboard(allUp(), size);
  return { ...state, cluster: unauthenticated(state.cluster) };
}

describe("a dashboard frame", () => {
  it("fits a small cluster into an 80x24 terminal", () => {
    const executed = { kind: "executed", seq: 1, view: 0, operations: 1, first: "set x 1" } as const;
    const actions = allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 1, slots: [slot(1, n)] } }));
    const state = dashboard([
      ...actions,
      reported(status(0, 4, { machine: { lastExecuted: 1, slots: [slot(1)] } }), START_MS, [executed]),
      isDown(3),
    ]);
    const screen = screenOf(state);
    expect(screen).to.have.length(24);
    expect(screen[0]).to.match(/^ bft · PBFT · 4 replicas tolerate 1 fault +view 0 · primary 0 ?$/);
    expect(textOf(state))
      .to.contain("SERVES Works, although replica 3 is down. One more fault would be too many.")
      .and.contain("primary: replica 0 · down: replica 3 · backups: replicas 1 and 2")
      .and.contain("sequence number 1 set x 1, executed Replica 3 went down.");
    expect(screen.at(-1)).to.match(
      /^ s submit {2}↑↓ select {2}K kill replica 0 {2}L lie {2}Tab pages +\? help {2}q stop cluster$/,
    );
    const text = screenOf({ ...state, page: "metrics" }).join("\n");
    expect(text).to.contain("pbft kv · n = 4, f = 1, quorum 3").and.contain("faults 1 of 1");
    expect(text).to.match(/▸ +0 {2}◆ primary +0 +1 +0 +256 +0 +– +3\/3/);
    expect(text).to.match(/1 {2}● backup/);
    expect(text).to.match(/3 {2}○ down +– +–/);
    expect(textOf({ ...state, page: "events" })).to.contain("replica 3 is down");
  });

  it("keeps the keys for kill and lie in sight, also while it replays a request", () => {
    for (const columns of [80, 100, 120])
      for (const page of pages) {
        const state = showing(dashboard(allUp(), { columns, rows: 24 }), ["set x 1"]);
        expect(screenOf({ ...state, page }).at(-1)).to.match(/ K kill replica 0 .*L lie .*\? help/);
      }
  });

  it("shortens operations that repeat a letter many times, but keeps repeated digits", () => {
    for (const [first, shown] of [
      [`set y ${"v".repeat(30)}`, /set y vvv…/],
      ["set y 10000000000", /set y 10000000000/],
    ] as const) {
      const state = showing(dashboard(allUp(), { columns: 120, rows: 40 }), [first]);
      const screens = [...screenOf(state), ...screenOf({ ...state, page: "votes" })];
      const rows = screens.filter((row) => /─ sequence number |^▸ +1 |number 1 {2}set/.test(row));
      expect(rows).to.have.length(4);
      for (const row of rows) expect(row).to.match(shown);
    }
  });

  it("fits ten replicas into an 80x24 terminal", () => {
    const screen = screenOf({ ...showing(dashboard(busy(3), { columns: 80, rows: 24 }, 3), ["set x 1"]), page: "votes" });
    expect(screen.filter((row) => /^ +\d .* [Aa]{10} +7 ✓ .* → ok/.test(row))).to.have.length(10);
  });

  it("never exceeds the size of the terminal", () => {
    const clusters = [1, 2, 3, 4].map((faults) => ({ faults, actions: [...busy(faults), isDown(1), isPaused(3)] }));
    const modes = [
      { kind: "watch" },
      { kind: "help" },
      { kind: "behaviours", replica: 0, chosen: 2, filter: "" },
      { kind: "behaviours", replica: 0, chosen: 0, filter: "nothing has this in it" },
      {
        kind: "typing",
        text: "set x 値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値",
        cursor: 30,
        recalled: null,
      },
    ] as const;
    return fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 200 }),
        fc.integer({ min: 1, max: 60 }),
        fc.constantFrom(...clusters.keys()),
        fc.constantFrom(...modes.keys()),
        (columns, rows, clusterAt, modeAt) => {
          const [cluster, mode] = [clusters[clusterAt], modes[modeAt]];
          if (!cluster || !mode) throw new Error("drawn from nowhere");
          const screen = screenOf({ ...dashboard(cluster.actions, { columns, rows }, cluster.faults), mode });
          expect(screen).to.have.length(rows);
          for (const row of screen) expect(widthOf(row)).to.be.at.most(columns);
        },
      ),
      { numRuns: 40 },
    );
  });

  it("begins with a warning if messages are not authenticated", () => {
    const sizes = [
      { columns: 20, rows: 2 },
      { columns: 80, rows: 24 },
    ];
    for (const page of pages)
      for (const mode of [{ kind: "watch" }, { kind: "help" }] as const)
        for (const size of sizes) {
          const signed = { ...dashboard(busy(1), size), page, mode };
          const unsigned = { ...signed, cluster: unauthenticated(signed.cluster) };
          const screen = screenOf(unsigned);
          expect(screen[0]?.startsWith(" NOT AUTHENTICATED"), `${page} ${size.columns}x${size.rows}`).to.equal(true);
          expect(frameOf(unsigned)[0]?.map(({ tone }) => tone)).to.deep.equal(["badBar"]);
          expect(widthOf(screen[0] ?? ""), "the whole row").to.equal(size.columns);
          expect(screen).to.have.length(size.rows);
          expect(screenOf(signed).join("\n")).to.not.contain("NOT AUTHENTICATED");
        }
    const wide = screenOf(withoutSignatures({ columns: 120, rows: 24 }));
    expect(wide[0]).to.contain("messages are not signed, so anyone can impersonate anyone; only for measurements");
    expect(wide[1]).to.match(/^ bft · PBFT/);
    expect(screenOf(withoutSignatures({ columns: 80, rows: 24 }))[0]).to.match(
      /anyone can impersonate anyone; only for measurements *$/,
    );
  });

  it("names the signature library if it is written in JavaScript", () => {
    const state = dashboard(allUp());
    const { cluster } = state;
    const slow = { ...state, cluster: { ...cluster, facts: { ...cluster.facts, crypto: "noble" as const } } };
    expect(screenOf(slow)[0]).to.match(/1 fault · crypto noble +view 0/);
    expect(screenOf(state).join("\n")).to.not.contain("noble");
  });

  it("says that the cluster uses MACs", () => {
    const state = dashboard(allUp());
    const { cluster } = state;
    const withMacs = { ...state, cluster: { ...cluster, facts: { ...cluster.facts, auth: "macs" as const } } };
    expect(screenOf(withMacs)[0]).to.match(/1 fault · with MACs +view 0/);
    expect(screenOf({ ...withMacs, size: { columns: 62, rows: 24 } })[0]).to.match(/1 fault +view 0 · primary 0 *$/);
  });

  it("escapes control characters in a client's operation", () => {
    const screen = screenOf(showing(dashboard(allUp()), ["set x \u001b[2J\u202e"])).join("\n");
    expect(screen).to.contain("set x \\u001b[2J\\u202e");
    // biome-ignore lint/suspicious/noControlCharactersInRegex: this must find control characters
    expect(screen).to.not.match(/[\u0000-\u0009\u001b]/);
  });

  it("shows which replicas hold different batches when the primary equivocates", () => {
    const screen = screenOf({
      ...showing(dashboard(allUp()), [lying("equivocate", 0), "set x 1", "set x 2"]),
      page: "votes",
    }).join("\n");
    expect(screen)
      .to.match(/0 ▲ lies +A to 1 2, B to 3/)
      .and.match(/3 △ deceived +B /);
    expect(screen).to.contain("A = set x 2   B = set x 1").and.contain("set x 2 · replica 0 lied");
  });

  it("shows that a replica is restarting", () => {
    const state = { ...dashboard(allUp()), busy: { 2: "restarting" } };
    expect(textOf(state)).to.contain("restarting: replica 2");
    expect(screenOf({ ...state, page: "metrics" }).join("\n")).to.match(/2 {2}◌ restarting/);
  });

  it("can show the help text, or a list of lies to choose from", () => {
    const help = screenOf({ ...dashboard(allUp()), mode: { kind: "help" } }).join("\n");
    expect(help).to.contain("kill the replica");
    expect(help).to.contain("stop the whole cluster, and keep its data");
    const lies = screenOf({ ...dashboard(allUp()), mode: { kind: "behaviours", replica: 2, chosen: 2, filter: "" } });
    expect(lies.join("\n")).to.contain("How should replica 2 behave?");
    expect(lies.find((row) => row.startsWith("▸"))).to.contain("wrong-reply");
    expect(lies.join("\n")).to.match(
      /behave\? +3 of 4\n {2}no lie\n.*honest.*\n {2}start with these\n.*equivocate.*\n▸.*wrong-reply.*\n.*silent/,
    );
    expect(lies.at(-1)).to.equal(" ↑↓ choose  ←→ group  a-z find  Enter switch on  Esc cancel");
  });

  it("filters the list of lies by name", () => {
    const menu = (filter: string) =>
      screenOf({ ...dashboard(allUp()), mode: { kind: "behaviours", replica: 2, chosen: 0, filter } });
    const found = menu("reply");
    expect(found.join("\n")).to.match(/behave\? +find: reply_\n {2}start with these\n▸ {3}wrong-reply/);
    expect(found.at(-1)).to.contain("Esc show all");
    const explains = (screen: string[]) => screen.findIndex((row) => row.includes("must hold:"));
    expect(explains(found)).to.equal(explains(menu("")));
    expect(menu("xyz").join("\n")).to.contain('no lie contains "xyz"; Backspace deletes a letter');
  });

  it("keeps the selected lie visible if the list is longer than the screen", () => {
    const behaviours = Array.from({ length: 40 }, (_, index) => ({
      name: `lie-${index}`,
      group: "others",
      summary: "sends nothing",
      holds: "all",
    }));
    for (const chosen of [0, 1, 20, 40]) {
      const state = { ...dashboard(allUp(), { columns: 80, rows: 24 }), behaviours };
      const screen = screenOf({ ...state, mode: { kind: "behaviours", replica: 0, chosen, filter: "" } });
      const name = chosen === 0 ? "honest" : `lie-${chosen - 1}`;
      expect(
        screen.find((row) => row.startsWith("▸")),
        name,
      ).to.match(new RegExp(`^▸ +${name} `));
      expect(screen.filter((row) => row.includes("lie-"))).to.have.length.at.least(10);
    }
  });

  it("shows only the end of an operation that is too long to fit", () => {
    const text = `set x ${"0123456789".repeat(20)}`;
    const screen = screenOf({ ...dashboard(allUp()), mode: { kind: "typing", text, cursor: text.length, recalled: null } });
    expect(screen.at(-1)).to.match(/^ submit> .*789 $/);
  });
});
