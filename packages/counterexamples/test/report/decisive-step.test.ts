import { range, without } from "@bft/core";
import { parseTranscript } from "@bft/sim";
import type { Program } from "@bft/sim/program";
import { expect } from "chai";
import { protocolOf } from "../../../sim/test/program/support.js";
import { explainPlan } from "../../src/index.js";
import { textsIn } from "./told.js";

/** Who does what at each tick. Replicas 1 to 3 commit two values. Nobody votes for the late proposal of a third one. */
const SCRIPT: readonly (readonly [who: readonly number[], type: string, round: number, value: string])[] = [
  [[0], "proposal", 0, "aa"],
  [[0, 1, 2, 3], "prepare", 0, "aa"],
  [[0, 1, 2, 3], "commit", 0, "aa"],
  [[0], "decide", 0, "aa"],
  [[2], "proposal", 2, "bb"],
  [[1, 2, 3], "prepare", 2, "bb"],
  [[1, 2, 3], "commit", 2, "bb"],
  [[2], "proposal", 2, "cc"],
  [[1], "decide", 2, "bb"],
];
const TIMER = { do: "timer", name: "tick", ms: 100 };
const DECLARATION = { do: "declare", tolerates: "lies", uses: [], signs: true, phases: ["proposal", "prepare", "commit"] };

function scripted(): Program {
  let [id, tick] = [0, 0];
  function onTick(): readonly object[] {
    const [who = [], type, round, value] = SCRIPT[tick++] ?? [];
    if (!who.includes(id)) return [];
    if (type === "decide") return [{ do: "decide", height: 1, value }];
    const body = { type, height: 1, round };
    return [
      { do: "send", to: without(range(4), id), body: { ...body, vote: value } },
      { do: "vote", ...body, value },
    ];
  }
  return {
    ask(text) {
      const line = JSON.parse(text);
      if (line.type !== "init") return JSON.stringify(line.type === "timer" ? [TIMER, ...onTick()] : []);
      [id, tick] = [line.id, 0];
      return JSON.stringify([DECLARATION, TIMER]);
    },
    end() {},
  };
}

describe("the decisive step of an engine's fork", () => {
  it("leaves the decided value, and is no later proposal that nobody votes for", () => {
    const { core } = protocolOf("late proposal", scripted);
    const script = "script:\n  2000 ms  end of faults; none must finish within 1000 ms";
    const parsed = parseTranscript(`protocol: ${core.name}\nf: 1\nwithout: equivocation\n${script}`);
    if (!parsed.ok) expect.fail(parsed.error);
    const report = explainPlan(parsed.transcript.plan) ?? expect.fail("the run has no violation");
    expect(textsIn(report, "cause").join(" ")).to.match(/although it has sent commit for \S+ in round 0/);
  });
});
