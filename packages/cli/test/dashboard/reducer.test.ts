import { expect } from "chai";
import { faulty } from "../../../cluster/test/explain/support.ts";
import { allUp, isPaused, reported, START_MS, status } from "../../../cluster/test/support/fixtures.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { Command, DashboardState, Press } from "../../src/dashboard/state.ts";
import { dashboard, screenOf } from "../support/screens.ts";

const names: Readonly<Record<string, Press>> = {
  "<up>": { input: "", upArrow: true },
  "<down>": { input: "", downArrow: true },
  "<left>": { input: "", leftArrow: true },
  "<right>": { input: "", rightArrow: true },
  "<home>": { input: "", home: true },
  "<end>": { input: "", end: true },
  "<enter>": { input: "", return: true },
  "<esc>": { input: "", escape: true },
  "<back>": { input: "", backspace: true },
  "<tab>": { input: "", tab: true },
  "<backtab>": { input: "", tab: true, shift: true },
  "<c-c>": { input: "c", ctrl: true },
  "<c-w>": { input: "w", ctrl: true },
  "<c-u>": { input: "u", ctrl: true },
  "<c-k>": { input: "k", ctrl: true },
  "<a-k>": { input: "K", meta: true },
};

/** Presses keys, written as `jj<enter>x`, and collects the commands. */
function press(state: DashboardState, keys: string): { state: DashboardState; commands: Command[] } {
  const commands: Command[] = [];
  for (const [name] of keys.matchAll(/<[a-z-]+>|./g)) {
    const next = reduce(state, { kind: "key", press: names[name] ?? { input: name }, atMs: START_MS });
    state = next.state;
    for (const command of next.commands) {
      if (command.kind === "note") state = reduce(state, command).state;
      else commands.push(command);
    }
  }
  return { state, commands };
}

const up = dashboard(allUp());

const fault = (kind: "kill" | "restart" | "pause" | "resume", replica: number): Command => {
  return { kind: "fault", replica, fault: { kind, replicas: [replica] } };
};
const cut = (replica: number): Command => ({ kind: "fault", replica, fault: { kind: "partition", groups: [[replica]] } });
const lie = (behaviour: string | null): Command => {
  return { kind: "fault", replica: 2, fault: { kind: "byzantine", replicas: [2], behaviour } };
};

describe("the dashboard reducer", () => {
  const selections: readonly [keys: string, selected: number][] = [
    ["j", 1],
    ["jj<down>", 3],
    ["jjjjjj", 3],
    ["jk", 0],
    ["<up>", 0],
    ["2", 2],
    ["n<end>", 3],
    ["3<home>", 0],
    ["7", 0],
  ];
  for (const [keys, selected] of selections) {
    it(`selects replica ${selected} after ${keys}`, () => expect(press(up, keys).state.selected).to.equal(selected));
  }

  const turns: readonly [keys: string, page: string][] = [
    ["<tab>", "slots"],
    ["<tab><tab>", "replica"],
    ["<tab><tab><tab>", "links"],
    ["<backtab>", "events"],
    ["<tab><backtab>", "overview"],
    ["<tab><tab><tab><tab>", "chart"],
    ["<tab>".repeat(8), "overview"],
    ["v", "votes"],
    ["m", "metrics"],
    ["e", "events"],
    ["g", "slots"],
    ["n", "links"],
    ["c", "chart"],
    ["nc", "chart"],
    ["go", "overview"],
    ["2<enter>", "replica"],
    ["2<enter><esc>", "overview"],
    ["g<enter><esc>", "slots"],
    ["gc<esc>", "slots"],
    ["gic<esc>", "slots"],
    ["n<enter><tab><esc>", "overview"],
    ["g<esc>", "overview"],
    ["<esc>", "overview"],
    ["g?<esc>", "slots"],
    ["gsn<esc>", "slots"],
  ];
  for (const [keys, page] of turns) {
    it(`opens the page "${page}" after ${keys}`, () => expect(press(up, keys).state.page).to.equal(page));
  }

  it("lets the user select and kill a replica from every page", () => {
    for (const page of ["", "g", "i", "n", "c", "v", "m", "e"])
      expect(press(up, `${page}2K`).commands, page).to.deep.equal([fault("kill", 2)]);
    for (const page of ["", "g", "i", "n"]) expect(press(up, `${page}<down><down>`).state.selected, page).to.equal(2);
  });

  const executed = dashboard(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 300 } })));
  const points: readonly [keys: string, cursor: number | null][] = [
    ["g", null],
    ["g<left>", 299],
    ["g<left><left><right>", 299],
    ["g<left><right><right>", null],
    ["g<home>", 45],
    ["g<home><left>", 45],
    ["g<home><end>", null],
    ["c<left>", 299],
    ["<left>", null],
  ];
  for (const [keys, cursor] of points) {
    it(`selects ${cursor === null ? "the newest slot" : `slot ${cursor}`} after ${keys}`, () =>
      expect(press(executed, keys).state.cursor).to.equal(cursor));
  }

  it("selects no slot if none is in use yet", () => {
    expect(press(up, "g<left><home>").state.cursor).to.equal(null);
  });

  it("shows a message if the user selects a replica that does not exist", () => {
    expect(press(up, "7").state.cluster.feed.entries.at(-1)?.text).to.equal(
      "replica 7 does not exist; this cluster has replicas 0 to 3",
    );
  });

  const commands: readonly [keys: string, commands: readonly Command[]][] = [
    ["2K", [fault("kill", 2)]],
    ["1R", [fault("restart", 1)]],
    ["P", [fault("pause", 0)]],
    ["q", [{ kind: "quit" }]],
    ["<c-c>", [{ kind: "quit" }]],
    ["s<c-c>", []],
    ["2L<c-c>", []],
    ["?<c-c>", []],
    ["?q", []],
    ["?K", []],
    ["s<c-c><c-c>", [{ kind: "quit" }]],
    ["?qq", [{ kind: "quit" }]],
    ["k<a-k><c-k>", []],
    ["1rpxl", []],
    ["2L<enter>", [lie("equivocate")]],
    ["2L<down><enter>", [lie("wrong-reply")]],
    ["2L<up><enter>", [lie(null)]],
    ["2L<down><down><down><enter>", [lie(null)]],
    ["2L<end><enter>", [lie("silent")]],
    ["2L<right><enter>", [lie(null)]],
    ["2L<right><left><enter>", [lie("equivocate")]],
    ["2L<right><right><enter>", [lie("equivocate")]],
    ["2Lsil<enter>", [lie("silent")]],
    ["2LREPLY<enter>", [lie("wrong-reply")]],
    ["2Lhon<enter>", [lie(null)]],
    ["2Lq<enter>", [lie("equivocate")]],
    ["2Lsilly<enter>", []],
    ["2Lsilly<left><right><down><up><back><back><enter>", [lie("silent")]],
    ["2Lsil<esc><enter>", [lie("silent")]],
    ["2Lsilly<c-u><down><enter>", [lie("equivocate")]],
    ["2L<esc>", []],
    ["2Lsil<esc><esc>q", [{ kind: "quit" }]],
    ["sset x 1<enter>", [{ kind: "submit", operation: "set x 1" }]],
    [
      "/get x<enter>/get y<enter>",
      [
        { kind: "submit", operation: "get x" },
        { kind: "submit", operation: "get y" },
      ],
    ],
    ["s   <enter>", []],
    ["sget x<enter>q", [{ kind: "submit", operation: "get x" }, { kind: "quit" }]],
    ["sK?q<esc>", []],
    ["2X", [cut(2)]],
    ["z", []],
    ["7K", []],
    ["7KK", []],
    ["72K", [fault("kill", 2)]],
    ["12K", [fault("kill", 2)]],
  ];
  for (const [keys, expected] of commands) {
    const kinds = expected.map((command) => (command.kind === "fault" ? command.fault.kind : command.kind));
    it(`requests ${kinds.join(", ") || "nothing"} after ${keys}`, () => expect(press(up, keys).commands).to.deep.equal(expected));
  }

  describe("with 31 replicas", () => {
    const many = dashboard(allUp(10), undefined, 10);

    it("takes two digits for one number, on every page and for every fault", () => {
      for (const page of ["", "g", "i", "n", "c", "v", "m", "e"])
        expect(press(many, `${page}10K`).commands, page).to.deep.equal([fault("kill", 10)]);
      expect(press(many, "30R12P4X").commands).to.deep.equal([fault("restart", 30), fault("pause", 12), cut(4)]);
      expect(press(many, "21L").state.mode).to.include({ kind: "behaviours", replica: 21 });
    });

    it("hits no replica if the number is none", () => {
      for (const keys of ["31K", "40K", "100K", "99L<enter>"]) expect(press(many, keys).commands, keys).to.deep.equal([]);
      expect(screenOf(press(many, "31").state).at(-1)).to.contain("replica 31 does not exist");
    });

    it("begins a new number after a pause or another key", () => {
      const later = { kind: "key", press: { input: "2" }, atMs: START_MS + 5000 } as const;
      expect(reduce(press(many, "1").state, later).state.selected).to.equal(2);
      expect(press(many, "1o2").state.selected).to.equal(2);
    });

    it("shows the row of the selected replica in the table", () => {
      expect(screenOf(press(many, "m27").state).join("\n")).to.match(/▸ 27 +● backup/);
    });
  });

  it("resumes a paused replica when the user presses P", () => {
    expect(press(dashboard([...allUp(), isPaused(0)]), "P").commands).to.deep.equal([fault("resume", 0)]);
  });

  it("reconnects an isolated replica when the user presses X", () => {
    const others = [0, 2, 3];
    const state = dashboard(allUp(1, (id, n) => status(id, n, { links: faulty(id, n, id === 1 ? others : [1], { cut: true }) })));
    expect(press(state, "1X").commands).to.deep.equal([{ kind: "fault", replica: 1, fault: { kind: "heal" } }]);
    expect(press(state, "2X").commands).to.deep.equal([cut(2)]);
  });

  it("opens the list of lies with the current lie selected", () => {
    const lying = dashboard([...allUp(), reported(status(1, 4, { behaviour: "silent" }))]);
    expect(press(lying, "1L").state.mode).to.deep.equal({ kind: "behaviours", replica: 1, chosen: 3, filter: "" });
  });

  const typed: readonly [keys: string, text: string, cursor: number][] = [
    ["sset x 12<back>", "set x 1", 7],
    ["sget<left><left>X", "gXet", 2],
    ["sabc<home><back>Z", "Zabc", 1],
    ["sset x 1<c-w>", "set x ", 6],
    ["sset x 1<left><c-u>", "1", 0],
    ["s値<back>a", "a", 1],
    ["sone<enter>stwo<enter>s<up>", "two", 3],
    ["sone<enter>stwo<enter>s<up><up>", "one", 3],
    ["sone<enter>stwo<enter>s<up><up><up>", "one", 3],
    ["sone<enter>s<up><down>", "", 0],
    ["sone<enter>stwo<enter>sone<enter>s<up><up>", "two", 3],
  ];
  for (const [keys, text, cursor] of typed) {
    it(`shows the input "${text}" after ${keys}`, () =>
      expect(press(up, keys).state.mode).to.include({ kind: "typing", text, cursor }));
  }

  it("closes the input line after Enter and Escape", () => {
    for (const keys of ["sabc<esc>", "s<enter>", "sget x<enter>"])
      expect(press(up, keys).state.mode.kind, keys).to.equal("watch");
  });

  it("remembers that a replica is restarting until the restart ends", () => {
    const busy = reduce(up, { kind: "busy", replica: 1, doing: "restarting" }).state;
    expect(busy.busy).to.deep.equal({ 1: "restarting" });
    expect(reduce(busy, { kind: "busy", replica: 1, doing: null }).state.busy).to.deep.equal({});
  });

  it("does not modify the previous state", () => {
    const frozen = JSON.stringify(up);
    press(up, "2KsL1<enter><esc>Lj<enter>?");
    expect(JSON.stringify(up)).to.equal(frozen);
  });
});
