import { type StatusAnswer, traceNow } from "@bft/replica";
import { expect } from "chai";
import { withWallClock } from "../../src/look/look.ts";
import { eventDater, labelOf, modelNow, wallTimeOf, withoutRepeatedEvents } from "../../src/model/clock.ts";
import { withNodes } from "../../src/model/nodes.ts";
import { newModel, observe, type WatchAction } from "../../src/model/observe.ts";
import { facts, START_MS, status } from "../support/fixtures.ts";
import { viewOf } from "../support/node-views.ts";

const HOUR = 3_600_000;
const entered = (view: number) => ({ kind: "view-entered", view, primary: view }) as const;

describe("the times of the model", () => {
  const realNow = Date.now;
  const setWallClock = (aheadMs: number) => {
    Date.now = () => realNow() + aheadMs;
  };
  afterEach(() => {
    Date.now = realNow;
  });
  const hours = (ms: number) => Math.round(ms / HOUR) + 0;

  for (const step of [-1, 1])
    it(`go on evenly if the wall clock steps by ${step} h, and a watcher reports the step once`, () => {
      const seen: WatchAction[] = [];
      const report = withWallClock((action) => seen.push(action));
      const beforeMs = modelNow();
      setWallClock(step * HOUR);
      report({ kind: "tick", atMs: modelNow() });
      report({ kind: "tick", atMs: modelNow() });
      expect(seen.map(({ atMs }) => hours(atMs - beforeMs))).to.deep.equal([0, 0, 0]);
      expect(seen.map((each) => (each.kind === "wall-clock" ? hours(each.aheadMs) : each.kind))).to.deep.equal([
        step,
        "tick",
        "tick",
      ]);
    });

  it("order a replica's events by its steady clock, and keep their labels", () => {
    const [wallMs, steadyMs] = [Date.now(), traceNow()];
    const events = [
      { atMs: wallMs - 9000, steadyMs: steadyMs - 9000, event: entered(1) },
      { atMs: wallMs - HOUR, steadyMs, event: entered(2) },
    ];
    const answer: StatusAnswer = { status: status(0), steadyMs, events };
    const action = { kind: "status", id: 0, atMs: modelNow(), status: answer.status, events: eventDater(true)(answer) } as const;
    const { entries } = observe(newModel(facts()), action).feed;
    expect(entries.map(({ fact }) => "view" in fact && fact.view)).to.deep.equal([1, 2]);
    expect(entries.map((entry) => hours(labelOf(entry) - wallMs))).to.deep.equal([0, -1]);
  });

  it("date the events of another host by their age, whatever its clocks show", () => {
    const events = [{ atMs: 5, steadyMs: 1000, event: entered(1) }];
    const [dated] = eventDater(false)({ status: status(0), steadyMs: 1000 + 2 * HOUR, events });
    expect(hours(modelNow() - (dated?.atMs ?? 0))).to.equal(2);
  });

  it("take the past events of a replica only once, however often the dashboard connects", () => {
    const newsIn = withoutRepeatedEvents();
    const views = (...numbers: number[]) => {
      const events = numbers.map((view) => ({ atMs: view, steadyMs: 1000 + view, event: entered(view) }));
      return newsIn({ status: status(0), steadyMs: 2000, events }).events.map(({ event }) => event.view);
    };
    expect([views(1, 2), views(), views(1, 2, 3), views(4)]).to.deep.equal([[1, 2], [], [3], [4]]);
  });

  it("order the events of nodes by the supervisor's steady clock", () => {
    const event = (number: number, atMs: number) =>
      ({ number, atMs, steadyMs: traceNow() + number, text: `${number}`, tone: "plain" }) as const;
    const events = [event(1, Date.now()), event(2, Date.now() - HOUR)];
    const { feed } = withNodes(newModel(facts()), viewOf([], { events }), modelNow());
    expect(feed.entries.map(({ text }) => text)).to.deep.equal(["1", "2"]);
  });

  it("keep the labels from before a sleep, also in a new cluster's feed", () => {
    const note = (atMs: number): WatchAction => ({ kind: "note", atMs, text: "note", tone: "plain" });
    const woken = { kind: "wall-clock", atMs: START_MS + 5000, aheadMs: 8 * HOUR } as const;
    const actions = [note(START_MS), woken, note(START_MS + 9000), { kind: "tick", atMs: START_MS + 60_000 } as const];
    const model = actions.reduce(observe, newModel(facts(), START_MS));
    const labels = [10, 8990, 60_000].map((ms) => wallTimeOf(model, START_MS + ms) - START_MS);
    expect(labels).to.deep.equal([10, 8 * HOUR + 8990, 8 * HOUR + 60_000]);
    const replaced = observe(model, { kind: "replaced", atMs: START_MS, facts: facts() });
    expect(replaced.feed.entries.map(labelOf)).to.deep.equal([START_MS + 8 * HOUR]);
  });
});
