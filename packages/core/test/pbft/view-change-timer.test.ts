import { expect } from "chai";
import { TestCluster } from "../support/cluster.ts";
import { batchNamed, requestOf, slotOf, viewChangeOf } from "../support/forge.ts";
import { droppedIn, Lone } from "../support/lone.ts";

describe("§4.4: the view-change timer", () => {
  const started = (lone: Lone) => lone.said("view-change").map(({ newView }) => newView as number);

  it("the timer runs while a backup waits for a request to be executed", () => {
    const lone = new Lone(1);
    expect(lone.timers.has("view-change")).to.equal(false);
    lone.deliver(requestOf("set a 1"));
    expect(lone.timers.get("view-change")).to.equal(1000);
    lone.deliver(...slotOf(0, 1, batchNamed("a"), 1));
    expect(lone.timers.has("view-change")).to.equal(false);
  });

  it("the timer doesn't run on the primary", () => {
    const lone = new Lone(0);
    lone.deliver(requestOf("set a 1"));
    expect(lone.timers.has("view-change")).to.equal(false);
  });

  it("the timer restarts for the next request when the oldest one executes", () => {
    const lone = new Lone(1);
    lone.deliver(requestOf("set a 1", 0, 1), requestOf("set b 1", 0, 2));
    const effects = lone.deliver(...slotOf(0, 1, batchNamed("a", 1), 1));
    expect(effects.flatMap((effect) => (effect.kind === "start-timer" ? [effect.delayMs] : []))).to.deep.equal([1000]);
  });

  it("a request that can no longer execute causes no view change", () => {
    const lone = new Lone(1, { clientWindow: 1 });
    lone.fire("view-change");
    lone.deliver(requestOf("set a 1", 0, 1), ...slotOf(0, 1, batchNamed("b", 2), 1), ...slotOf(0, 2, batchNamed("c", 3), 1));
    lone.fire("view-change");
    expect(started(lone)).to.deep.equal([]);
  });

  it("the timer for the next view starts when a quorum wants that view", () => {
    const lone = new Lone(3);
    lone.deliver(requestOf("set a 1"));
    for (const [view, delay] of [
      [1, 1000],
      [2, 2000],
      [3, 4000],
      [4, 8000],
    ] as const) {
      lone.fire("view-change");
      expect(started(lone).at(-1)).to.equal(view);
      if (view === 3) break;
      expect(lone.timers.has("view-change"), `alone in view ${view}`).to.equal(false);
      lone.deliver(viewChangeOf(0, view));
      expect(lone.timers.has("view-change"), `two in view ${view}`).to.equal(false);
      lone.deliver(viewChangeOf(2, view));
      expect(lone.timers.get("view-change"), `a quorum in view ${view}`).to.equal(delay);
    }
  });

  it("the timeout doubles with each failed view, up to 64 times its length", () => {
    const lone = new Lone(3);
    const delays: number[] = [];
    for (let view = 1; view <= 30; view++) {
      lone.fire("status");
      lone.deliver(viewChangeOf(1, view), viewChangeOf(2, view));
      expect(lone.view).to.equal(view);
      delays.push(lone.timers.get("view-change") ?? 0);
    }
    // Replica 3 is the primary of view 3, so it has nothing to wait for there.
    expect(delays.slice(0, 5)).to.deep.equal([1000, 2000, 0, 8000, 16_000]);
    expect(Math.max(...delays)).to.equal(1000 * 2 ** 6);
  });

  it("the timeout halves after eight status intervals in one view (unlike the paper)", () => {
    const lone = new Lone(3, { batchOperationsMax: 1 });
    lone.deliver(requestOf("set a 1"), requestOf("set b 1", 0, 2));
    for (const view of [1, 2]) {
      lone.fire("view-change");
      lone.deliver(viewChangeOf(0, view), viewChangeOf(view === 1 ? 2 : 1, view));
    }
    lone.enter(2);
    expect(lone.timers.get("view-change")).to.equal(2000);
    for (let interval = 1; interval <= 20; interval++) lone.fire("status");
    lone.deliver(...slotOf(2, 1, batchNamed("a", 1), 3));
    expect(lone.timers.get("view-change"), "while requests wait, the links might be slow").to.equal(2000);
    lone.deliver(...slotOf(2, 2, batchNamed("b", 2), 3));
    for (let interval = 1; interval <= 8; interval++) lone.fire("status");
    lone.deliver(requestOf("set c 1", 0, 3));
    expect(lone.timers.get("view-change")).to.equal(1000);
  });
});

describe("§4.5.2: joining a view change", () => {
  const joined = (...changes: readonly (readonly [id: number, view: number])[]) => {
    const lone = new Lone(3);
    lone.deliver(...changes.map(([id, view]) => viewChangeOf(id, view)));
    return lone.said("view-change").map(({ newView }) => newView as number);
  };

  it("f replicas cannot make another replica join a view change", () => {
    expect(joined([2, 1], [2, 2], [2, 3], [2, 9])).to.deep.equal([]);
  });

  // §4.5.2: "f+1 valid view-change messages from other replicas for views greater than its current view"
  it("if f+1 other replicas want different later views, a replica joins the lowest of those views", () => {
    expect(joined([2, 9], [1, 5])).to.deep.equal([5]);
  });

  it("a replica ignores view-changes for its current view and earlier ones", () => {
    const lone = new Lone(3);
    lone.enter(2);
    expect(droppedIn(lone.deliver(viewChangeOf(1, 1), viewChangeOf(2, 2)))).to.deep.equal(["view-old", "view-old"]);
    lone.deliver(viewChangeOf(0, 3));
    expect(lone.said("view-change")).to.deep.equal([]);
  });

  it("if f = 2, a replica joins a view change that three others want", () => {
    const lone = new Lone(3, { replicas: 7, faults: 2 });
    lone.deliver(viewChangeOf(4, 1), viewChangeOf(5, 1));
    expect(lone.view).to.equal(0);
    lone.deliver(viewChangeOf(6, 1));
    expect(lone.view).to.equal(1);
  });

  it("f faulty replicas cannot depose a correct primary", () => {
    const cluster = new TestCluster();
    for (let view = 1; view <= 30; view++) {
      for (const to of [0, 1, 2]) cluster.deliver(to, viewChangeOf(3, view) as Parameters<TestCluster["deliver"]>[1]);
      cluster.ask(`set k ${view}`);
      cluster.run(100);
    }
    expect([0, 1, 2].map((id) => cluster.status(id).view)).to.deep.equal([0, 0, 0]);
  });
});
