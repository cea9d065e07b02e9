import { ask, at, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { protocolOf } from "../../../sim/test/program/support.ts";
import { explainPlan } from "../../src/index.ts";

type OnTimer = (replica: number, count: number, log: (text: string) => void) => readonly object[];

/** The timer of replica i fires every 100 + i ms. */
function decisiveStepWith(name: string, onTimer: OnTimer) {
  protocolOf(name, () => {
    let [replica, count] = [0, 0];
    return {
      ask(text, onLog = () => {}) {
        const { type, id } = JSON.parse(text);
        if (type === "request") return "[]";
        if (type === "init") replica = id;
        const actions = type === "init" ? [{ do: "declare", tolerates: "lies" }] : onTimer(replica, ++count, onLog);
        return JSON.stringify([...actions, { do: "timer", name: "tick", ms: 100 + replica }]);
      },
      end() {},
    };
  });
  const world = worldOf(name, 1, { happens: at(1, ask(0, "set x 1")) });
  const step =
    explainPlan({ ...world, heal: { ...world.heal, withinMs: 1_000 } })?.decisiveStep ?? expect.fail("there is no decisive step");
  return { ...step, texts: step.log.map(({ text }) => text) };
}

const forking = (replica: number) => [{ do: "decide", height: 1, value: replica === 2 ? "b" : "a" }];

describe("the decisive step of a program", () => {
  it("is the second decision of a fork without votes, with both ends of a long log", () => {
    const step = decisiveStepWith("wordy", (replica, _, log) => {
      for (const text of ["\x1b[1ma\x1b[0m\r", "b\u202e", "\x1b]0;title\x07c", "d", "e", "f", "g", "h".repeat(999)]) log(text);
      return forking(replica);
    });
    expect(step).to.include({ replica: 2, at: 102, omitted: 2, isLogOfStep: true });
    expect(step.texts).to.eql(["a", "b", "c", "f", "g", `${"h".repeat(199)}…`]);
  });

  it("has earlier lines if it logs nothing itself", () => {
    const step = decisiveStepWith("quiet", (replica, count, log) => {
      if (count === 1) log(`replica ${replica} waits`);
      return count === 2 ? forking(replica) : [];
    });
    expect(step).to.deep.include({ at: 204, isLogOfStep: false, log: [{ at: 102, text: "replica 2 waits" }] });
  });

  it("doesn't let heartbeats hide the other lines of a stall", () => {
    const { texts } = decisiveStepWith("beating", (_, count, log) => {
      log(count === 2 ? "gives up" : `heartbeat ${count}`);
      return [];
    });
    expect(texts.join()).to.match(/^gives up,heartbeat \d+$/);
  });
});
