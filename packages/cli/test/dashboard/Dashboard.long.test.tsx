import { stripVTControlCharacters } from "node:util";
import { expect } from "chai";
import { cleanup, render } from "ink-testing-library";
import { allUp, isDown, reported, START_MS, status } from "../../../cluster/test/support/fixtures.ts";
import { Dashboard, pressesOf } from "../../src/dashboard/run-dashboard.tsx";
import { type Command, type DashboardState, pages } from "../../src/dashboard/state.ts";
import { dashboardStore } from "../../src/dashboard/store.ts";
import { dashboard, screenOf } from "../support/screens.ts";

/** Ink and React need several turns of the event loop. */
async function drawn(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
}

function rowsOf(screen: string): string[] {
  return screen.split("\n").map((row) => row.trimEnd());
}

describe("the running dashboard", () => {
  afterEach(cleanup);

  function open(state: DashboardState = dashboard(allUp(), { columns: 100, rows: 24 })) {
    const commands: Command[] = [];
    const store = dashboardStore(state, (command) => commands.push(command));
    const { stdin, frames, lastFrame, unmount } = render(<Dashboard store={store} />);
    return { store, commands, stdin, frames, unmount, screen: () => stripVTControlCharacters(lastFrame() ?? "") };
  }

  it("takes keys that a busy host delivers together for keys", async () => {
    const { commands, stdin } = open();
    stdin.write("K3K");
    await drawn();
    expect(commands.map(({ fault }) => fault)).to.deep.equal([0, 3].map((id) => ({ kind: "kill", replicas: [id] })));
  });

  it("erases the character under the cursor with Delete, and the one before it with Backspace", async () => {
    const { store, stdin } = open();
    for (const key of ["s", "abcd", "\u001b[D", "\u001b[D", "\u001b[3~", "\u007f"]) {
      stdin.write(key);
      await drawn();
    }
    expect(store.state.mode).to.include({ text: "ad", cursor: 1 });
  });

  it("never takes pasted text for keys, whether the terminal marks it or not", async () => {
    for (const text of ["bft kill 0 # OK\nq\n", "\u001b[200~K\u001b[201~"]) {
      const { store, commands, stdin } = open();
      stdin.write(text);
      await drawn();
      expect(commands).to.deep.equal([]);
      expect(store.state.mode).to.include({ kind: "typing", text: text.startsWith("bft") ? "bft kill 0 # OK q" : "K" });
    }
  });

  it("handles several keys that arrive at once", async () => {
    const { store, commands, stdin, screen } = open();
    stdin.write("jjK");
    expect(commands).to.deep.equal([{ kind: "fault", replica: 2, fault: { kind: "kill", replicas: [2] } }]);
    stdin.write("s");
    stdin.write("set x 1");
    await drawn();
    expect(screen()).to.match(/ submit> set x 1 *$/);
    stdin.write("\r");
    expect(commands.at(-1)).to.deep.equal({ kind: "submit", operation: "set x 1" });
    stdin.write("s");
    stdin.write("get x\rsget y\r");
    expect(commands.slice(-2).map((command) => "operation" in command && command.operation)).to.deep.equal(["get x", "get y"]);
    await drawn();
    expect(rowsOf(screen())).to.deep.equal(rowsOf(screenOf(store.state).join("\n")));
  });

  it("ignores what follows Ctrl+Z, because it was meant for the shell", () => {
    const key = {} as Parameters<typeof pressesOf>[1];
    expect(pressesOf("jK\u001aK\r", key)).to.deep.equal([{ input: "j" }, { input: "K" }, { input: "z", ctrl: true }]);
  });

  it("draws a key at once, and news at the next flush", async () => {
    const { store, stdin, frames, screen } = open(
      dashboard(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 5 } }))),
    );
    await drawn();
    const before = frames.length;
    store.dispatch(isDown(3));
    await drawn();
    expect(frames).to.have.length(before);
    store.flush();
    await drawn();
    expect(frames).to.have.length(before + 1);
    expect(screen()).to.contain("down: replica 3");
    stdin.write("g");
    await drawn();
    expect(frames).to.have.length(before + 2);
    expect(screen()).to.contain("sequence numbers 1 to ");
  });

  it("draws no frame while everything would look the same", async () => {
    for (const page of pages) {
      const state = dashboard(
        allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 5 } })),
        { columns: 160, rows: 49 },
      );
      const { store, frames } = open({ ...state, page });
      let before = 0;
      for (let turn = 1; turn <= 5; turn++) {
        for (const id of [0, 1, 2, 3]) store.dispatch(reported(status(id, 4, { machine: { lastExecuted: 5 } }), START_MS + turn));
        store.dispatch({ kind: "tick", atMs: START_MS + turn });
        store.flush();
        await drawn();
        // The second report tells how many messages there are per second.
        if (turn === 1) before = frames.length;
      }
      expect(frames, page).to.have.length(before);
    }
  });

  it("scrolls a long page, but not beyond its end", async () => {
    const { stdin, screen } = open({ ...dashboard(allUp(), { columns: 100, rows: 16 }), page: "replica" });
    await drawn();
    expect(screen())
      .to.contain("127.0.0.1:40000")
      .and.match(/ PgDn: \d+ more/);
    for (const _ of [1, 2, 3, 4, 5]) {
      stdin.write("\u001b[6~");
      await drawn();
    }
    expect(screen())
      .to.contain("PgUp: back")
      .and.match(/\n metrics .*\n/);
    stdin.write("\u001b[5~");
    await drawn();
    expect(screen()).to.match(/ PgDn: \d+ more/);
    stdin.write("j");
    await drawn();
    expect(screen(), "the next replica").to.contain("127.0.0.1:40001");
  });

  it("ignores keys after it has been unmounted", async () => {
    const { commands, stdin, unmount } = open();
    unmount();
    stdin.write("q");
    await drawn();
    expect(commands).to.deep.equal([]);
  });
});
