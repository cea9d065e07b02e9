import { untimedEventText } from "@bft/core";
import { type Action, drawPlan, formatterFor, type Plan, simulate, whyDifferent } from "@bft/sim";
import { addSimProtocol, type Program, programProtocol } from "@bft/sim/program";
import { expect } from "chai";

type Init = Readonly<{ type: string; id: number; n: number; f: number; appended?: readonly number[]; seed?: number }>;

/** Makes a protocol of a program that answers all lines except its first one in the same way. Returns the first lines that its copies have read. */
function engine(name: string, answer: (line: Init) => readonly object[], later: readonly object[] = []): Init[] {
  const lines: Init[] = [];
  const ask = (text: string) => {
    const line: Init = JSON.parse(text);
    if (line.type !== "init") return JSON.stringify(later);
    lines.push(line);
    return JSON.stringify(answer(line));
  };
  const start = (): Program => ({ ask, end() {} });
  addSimProtocol(programProtocol(name, start));
  lines.length = 0;
  return lines;
}

/** What the disk of replica 0 gets and loses if this happens to the replica. Its program answers a timer once, after 200 ms. */
function diskIn(protocol: string, later: readonly object[], fault: Action): readonly string[] {
  engine(protocol, () => [CRASHES, { do: "timer", name: "tick", ms: 200 }], later);
  const lines: string[] = [];
  simulate({ ...drawPlan(1, { protocol, f: 1, requests: 0 }), actions: [fault] }, (event) => {
    if ((event.kind === "wrote" || event.kind === "unwritten") && event.replica === 0) lines.push(untimedEventText(event));
  });
  return lines;
}

/** Replica 0 is killed again and again, and starts again each time. */
function restarting(protocol: string): Plan {
  const plan = drawPlan(1, { protocol, f: 1, requests: 0 });
  const actions = [1, 2, 3, 4].flatMap((each): readonly Action[] => [
    { at: 100 * each, kind: "crash", replica: 0, effects: 0, torn: 0 },
    { at: 100 * each + 50, kind: "restart", replica: 0 },
  ]);
  return { ...plan, actions };
}

const CRASHES = { do: "declare", tolerates: "crashes" };

describe("an engine that declares what it tolerates", () => {
  it("gets 2f+1 replicas without liars if it tolerates only crashes", () => {
    const lines = engine("crashes", () => [CRASHES]);
    for (let seed = 1; seed <= 20; seed++) {
      const plan = drawPlan(seed, { protocol: "crashes" });
      expect([plan.replicas, plan.liars]).to.deep.equal([2 * plan.faults + 1, []]);
    }
    simulate(drawPlan(1, { protocol: "crashes" }));
    for (const { n, f } of lines) expect(n).to.equal(2 * f + 1);
  });

  it("gets a seed that differs at each start, and is the same when the run is repeated", () => {
    const lines = engine("seeded", () => [CRASHES]);
    const seedsIn = () => {
      simulate(restarting("seeded"));
      return lines.splice(0).map(({ seed }) => seed);
    };
    const seeds = seedsIn();
    expect(new Set(seeds)).to.have.length(3 + 4);
    expect(seedsIn()).to.deep.equal(seeds);
  });

  it("finds what it has appended since it last saved something", () => {
    const lines = engine("appending", ({ appended = [] }) =>
      appended.length === 2 ? [{ do: "save", state: 1 }] : [CRASHES, { do: "append", entry: appended.length }],
    );
    simulate(restarting("appending"));
    expect(lines.filter(({ id }) => id === 0).map(({ appended }) => appended)).to.deep.equal([[], [0], [0, 1], [], [0]]);
  });

  it("sees in the trace what a crash keeps from its disk, such as a vote that it has already sent", () => {
    const vote = [
      { do: "send", to: 1, body: "yes" },
      { do: "append", entry: { vote: 1 } },
    ];
    const crash = { at: 100, kind: "crash", replica: 0, effects: 1, torn: 0 } as const;
    expect(diskIn("hasty", vote, crash)).to.deep.equal(['has lost: append {"vote":1}']);
    const saves = [...vote].reverse();
    expect(diskIn("careful", saves, { ...crash, effects: 2 })).to.deep.equal(['appends {"vote":1}']);
  });

  it("sees in the trace what a power cut destroys on its disk", () => {
    const unsynced = [{ do: "save", state: 7, sync: false }];
    const cut = { at: 300, kind: "power-cut", replica: 0, effects: 0, torn: 1 } as const;
    expect(diskIn("lazy", unsynced, cut)).to.deep.equal(["saves 7, not synced", "has lost: save 7"]);
  });

  it("has no trace of what only built-in replicas do", () => {
    engine("plain", () => [CRASHES, { do: "timer", name: "tick", ms: 50 }], [{ do: "timer", name: "tick", ms: 50 }]);
    const format = formatterFor("plain");
    for (let seed = 1; seed <= 5; seed++) {
      const lines: (string | null)[] = [];
      const plan = drawPlan(seed, { protocol: "plain" });
      simulate({ ...plan, heal: { ...plan.heal, withinMs: 100 } }, (event) => lines.push(format(event)));
      const text = lines.filter((line) => line !== null).join("\n");
      expect(text).to.match(/replica 0 {3}starts: executed 0$/m);
      expect(text).to.not.match(/\bview|checkpoint|votes|hand-over|session/);
    }
  });

  it("is told if it does not do the same in a repeated run", () => {
    let starts = 0;
    engine("unseeded", () => [CRASHES, { do: "timer", name: "election", ms: ++starts }]);
    const plan = drawPlan(1, { protocol: "unseeded" });
    expect(whyDifferent(simulate(plan))).to.match(
      /^The program does not always do the same\. When it read .*"ms":2\}.* the first time/,
    );
  });
});

describe("a program that declares nothing", () => {
  it("reads what programs have always read", () => {
    const lines = engine("student", () => []);
    simulate(drawPlan(1, { protocol: "student" }));
    expect(Object.keys(lines[0] ?? {})).to.deep.equal(["type", "id", "n", "f", "saved", "executed"]);
    expect(lines[0]?.n).to.equal(3 * (lines[0]?.f ?? 0) + 1);
  });

  it("is tried in the same worlds, whatever its file is called", () => {
    const plansOf = (protocol: string) => {
      engine(protocol, () => []);
      return Array.from({ length: 20 }, (_, seed) => ({ ...drawPlan(seed, { protocol }), protocol: "" }));
    };
    expect(plansOf("replica.py")).to.deep.equal(plansOf("./replica.py"));
  });
});
