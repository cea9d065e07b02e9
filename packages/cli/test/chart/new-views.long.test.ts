import { range } from "@bft/core";
import type { Plan } from "@bft/sim";
import { expect } from "chai";
import { chartIn, simRun, without } from "./support.ts";

const write = { kind: "submit", client: 0, operations: ["set x 1"], readOnly: false } as const;
const writes = range(100).map((index) => ({ ...write, at: 35 * index }));

describe("a replica that enters a view in a chart", () => {
  it("has an arrow for its new-view", () => {
    const { marks, notes } = chartIn(simRun({}, 1, without(0)), { kind: "view", view: 1 });
    expect(marks.filter(({ kind }) => kind === "entered-view")).to.have.length.above(2);
    expect(notes.join()).not.to.contain("with which");
  });

  it("has such an arrow even if the new-view is so large that it is sent in its short form", () => {
    const crash = (plan: Plan): Plan => ({
      ...plan,
      settings: { ...plan.settings, checkpointInterval: 128 },
      actions: [...writes, { at: 4000, kind: "crash", replica: 0, effects: 0, torn: 0 }, { ...write, at: 4100 }],
      heal: { at: 4200, core: [1, 2, 3], withinMs: 20_000 },
    });
    const { messages, notes } = chartIn(simRun({}, 1, crash), { kind: "view", view: 1 });
    const short = messages.filter(({ phase, detail }) => phase === "new-view" && detail === "in short form");
    expect(short.map(({ fate }) => fate)).to.include("taken");
    expect(messages.filter(({ lying }) => lying)).to.deep.equal([]);
    expect(notes.join()).not.to.contain("with which");
  });

  it("is named in a note if the chart is about a later view", () => {
    const { facts, events } = simRun({}, 1, without(0));
    const untilEntered = events.slice(0, events.findIndex(({ kind }) => kind === "view-entered") + 1);
    const at = untilEntered.at(-1)?.at ?? 0;
    const next = { at, kind: "view-change-started", replica: 2, view: 2, because: "its timer fired" } as const;
    const { notes } = chartIn({ facts, events: [...untilEntered, next] }, { kind: "view", view: 2 });
    expect(notes).to.include("The message with which replica 1 enters view 1 is not drawn.");
  });
});
