import { createHash } from "node:crypto";
import type { TraceEvent } from "@bft/core";
import { CALM, drawPlan, type Plan, simulate, type UntimedAction } from "@bft/sim";
import { expect } from "chai";
import { recover } from "../../src/world/recovery.ts";
import { type Flight, World } from "../../src/world/world.ts";

/** With these seeds, all replicas run on one machine, or each on a machine of its own. */
const ONE_MACHINE = 1;
const OWN_MACHINES = 5;

/** A quiet cluster of four replicas with one client that submits a request every 100 ms, plus the given actions. */
function planWith(actions: readonly ({ readonly at: number } & UntimedAction)[], changes: Partial<Plan> = {}): Plan {
  const quiet = drawPlan(1, {
    ...CALM,
    service: "kv",
    f: 1,
    replicas: 4,
    clients: 1,
    requests: 0,
    trouble: 5_000,
    "delay-ms": 5,
    reads: "ordered",
    checkpoint: 4,
  });
  const submissions = Array.from({ length: 40 }, (_, i) => ({
    at: 100 * i,
    kind: "submit" as const,
    client: 0,
    operations: [`set k ${i}`],
    readOnly: false,
  }));
  const all = [...submissions, ...actions].sort((a, b) => a.at - b.at);
  return { ...quiet, heal: { at: 5_000, core: [0, 1, 2, 3], withinMs: 60_000 }, actions: all, ...changes };
}

function traceOf(plan: Plan): { readonly events: TraceEvent[]; readonly report: ReturnType<typeof simulate> } {
  const events: TraceEvent[] = [];
  const report = simulate(plan, (event) => events.push(event));
  return { events, report };
}

function only<K extends TraceEvent["kind"]>(events: readonly TraceEvent[], kind: K): Extract<TraceEvent, { kind: K }>[] {
  return events.filter((event): event is Extract<TraceEvent, { kind: K }> => event.kind === kind);
}

const hashOf = (events: readonly TraceEvent[]) =>
  createHash("sha256")
    .update(events.map((event) => JSON.stringify(event)).join("\n"))
    .digest("hex");

describe("a simulated world", () => {
  it("always produces the same trace for the same seed", () => {
    const hashes = new Set<string>();
    for (let seed = 1; seed <= 4; seed++) {
      const plan = () => drawPlan(seed, { f: 1 });
      const { events } = traceOf(plan());
      expect(events.length).to.be.greaterThan(100);
      const hash = hashOf(events);
      expect(hashOf(traceOf(plan()).events), `seed ${seed}`).to.equal(hash);
      hashes.add(hash);
    }
    expect(hashes.size).to.equal(4);
  });

  it("gives the same result with and without a trace", () => {
    const plan = drawPlan(3, {});
    const { stats, violation } = simulate(plan);
    const { report } = traceOf(plan);
    expect(report.stats).to.deep.equal(stats);
    expect(report.violation).to.deep.equal(violation);
  });

  it("without faults, answers every request in view 0", () => {
    const { events, report } = traceOf(planWith([]));
    expect(report.violation).to.equal(null);
    expect(report.stats).to.include({ answered: 41, view: 0, crashes: 0, transfers: 0, lies: 0 });
    expect(only(events, "view-change-started")).to.deep.equal([]);
    expect(only(events, "executed").length).to.be.at.least(4 * 41);
  });

  it("replaces a crashed primary", () => {
    const { events, report } = traceOf(
      planWith([
        { at: 1_000, kind: "crash", replica: 0, effects: 3, torn: 2 },
        { at: 3_000, kind: "restart", replica: 0 },
      ]),
    );
    expect(report.violation).to.equal(null);
    expect(only(events, "crashed").map(({ replica }) => replica)).to.deep.equal([0]);
    expect(only(events, "view-entered").some(({ view }) => view === 1)).to.equal(true);
    const [, again] = only(events, "started").filter(({ replica }) => replica === 0);
    expect(again?.lastExecuted).to.be.greaterThan(0);
    expect(again?.abstaining).to.equal(false);
  });

  it("after all replicas lose power and restart, executes the same batches again", () => {
    const at = 1_050;
    const power = [0, 1, 2, 3].flatMap((replica) => [
      { at, kind: "power-cut" as const, replica, effects: 0, torn: 1000 },
      { at: 2_000, kind: "restart" as const, replica },
    ]);
    const { events, report } = traceOf(planWith(power));
    expect(report.violation).to.equal(null);
    expect(only(events, "power-lost")).to.have.length(4);
    const answered = Math.max(...only(events, "answered").map((event) => (event.at < at ? event.seq : 0)));
    const executed = only(events, "executed").filter(({ seq }) => seq === answered);
    for (const replica of [0, 1, 2, 3]) {
      const times = executed.filter((event) => event.replica === replica).map((event) => event.at > at);
      expect(times, `replica ${replica}`).to.deep.equal([false, true]);
    }
    expect(new Set(executed.map(({ digest }) => digest)).size).to.equal(1);
    expect(report.stats.answered).to.equal(41);
  });

  it("lets a replica that lost its disk fetch the state and vote again", () => {
    const { events, report } = traceOf(
      planWith([
        { at: 1_000, kind: "wipe", replica: 3 },
        { at: 2_000, kind: "restart", replica: 3 },
      ]),
    );
    expect(report.violation).to.equal(null);
    expect(only(events, "disk-lost").length).to.equal(1);
    const [, again] = only(events, "started").filter(({ replica }) => replica === 3);
    expect(again).to.include({ lastExecuted: 0, abstaining: true });
    expect(only(events, "state-installed").some(({ replica }) => replica === 3)).to.equal(true);
    expect(only(events, "votes-again").some(({ replica }) => replica === 3)).to.equal(true);
  });

  it("starts a replica only once it has its key, and then it still knows its votes", () => {
    const { events, report } = traceOf(
      planWith([
        { at: 1_000, kind: "mislay", replica: 3, file: "key" },
        { at: 2_000, kind: "restart", replica: 3 },
      ]),
    );
    expect(report.violation).to.equal(null);
    const [, again] = only(events, "started").filter(({ replica }) => replica === 3);
    expect(again).to.include({ at: 2_000, abstaining: false });
    expect(again?.lastExecuted).to.be.greaterThan(0);
  });

  it("continues in the latest cluster although all replicas find an old `cluster.json`", () => {
    const all = [0, 1, 2, 3];
    for (const seed of [ONE_MACHINE, OWN_MACHINES]) {
      const { events, report } = traceOf(
        planWith(
          [
            { at: 500, kind: "replace", replica: 3 },
            ...all.map((replica) => ({ at: 2_000, kind: "mislay", replica, file: "cluster.json" }) as const),
            ...all.map((replica) => ({ at: 2_100, kind: "restart", replica }) as const),
          ],
          { seed },
        ),
      );
      expect(report.violation).to.equal(null);
      const entered = only(events, "cluster-entered").filter(({ at }) => at === 2_100);
      expect(entered.map(({ replica }) => replica)).to.deep.equal([0, 1, 2]);
      expect(report.stats.answered).to.be.greaterThan(40);
    }
  });

  it("lets new replicas vote at once although others have left their places before", () => {
    for (const seed of [ONE_MACHINE, OWN_MACHINES]) {
      const { events, report } = traceOf(
        planWith(
          [
            { at: 300, kind: "grow", faults: 2 },
            { at: 1_800, kind: "shrink", faults: 1 },
            { at: 3_300, kind: "grow", faults: 2 },
          ],
          { seed },
        ),
      );
      expect(report.violation).to.equal(null);
      expect(only(events, "cluster-entered").filter(({ isNew }) => isNew)).to.have.length(6);
      expect(only(events, "abstaining")).to.deep.equal([]);
    }
  });

  it("knows that a new replica has lost nothing, even if a crash interrupts its first start", () => {
    const { events, report } = traceOf(
      planWith([], {
        seed: OWN_MACHINES,
        actions: [
          { at: 10, kind: "wipe", replica: 3 },
          { at: 10, kind: "ambush", moment: "enter", changes: 2, torn: 0, ms: 100 },
          { at: 20, kind: "install", replica: 3 },
          { at: 500, kind: "submit", client: 0, operations: ["set k 1"], readOnly: false },
        ],
      }),
    );
    expect(report.violation).to.equal(null);
    expect(only(events, "crashed").map(({ replica }) => replica)).to.deep.equal([3]);
    const started = only(events, "started").filter(({ replica }) => replica === 3);
    expect(started.map(({ abstaining }) => abstaining)).to.deep.equal([false]);
  });

  it("can cut one direction of a link and leave the other open", () => {
    const { events, report } = traceOf(
      planWith([
        { at: 1_000, kind: "cut", from: [2], to: [0, 1, 3] },
        { at: 4_000, kind: "mend" },
      ]),
    );
    expect(report.violation).to.equal(null);
    const lost = only(events, "lost");
    expect(new Set(lost.map(({ from, because }) => `${from}: ${because}`))).to.deep.equal(
      new Set(["replica 2: the link is cut"]),
    );
    expect(only(events, "delivered").some(({ at, to }) => at > 1_100 && at < 4_000 && to === "replica 2")).to.equal(true);
  });

  it("executes nothing new while the cluster is split in half", () => {
    const { events, report } = traceOf(
      planWith([
        { at: 1_000, kind: "cut", from: [2, 3], to: [0, 1] },
        { at: 1_000, kind: "cut", from: [0, 1], to: [2, 3] },
        { at: 4_500, kind: "mend" },
      ]),
    );
    expect(report.violation).to.equal(null);
    expect(only(events, "executed").filter(({ at }) => at > 1_050 && at < 4_500)).to.deep.equal([]);
    expect(report.stats.answered).to.equal(41);
  });

  it("delays the inputs of a slow replica, but keeps their order", () => {
    const busy = traceOf(planWith([{ at: 0, kind: "slow", replica: 3, inputMs: 40 }])).events;
    const free = traceOf(planWith([])).events;
    const executedBy3 = (events: readonly TraceEvent[]) =>
      only(events, "executed").find(({ replica, seq }) => replica === 3 && seq === 10)?.at ?? Number.NaN;
    expect(executedBy3(busy)).to.be.greaterThan(executedBy3(free) + 40);
    const seqs = only(busy, "executed").flatMap(({ replica, seq }) => (replica === 3 ? [seq] : []));
    expect(seqs).to.deep.equal([...seqs].sort((a, b) => a - b));
  });

  it("after the network heals, answers every request even if only a quorum is running", () => {
    const { events, report } = traceOf(planWith([], { heal: { at: 2_000, core: [1, 2, 3], withinMs: 60_000 } }));
    expect(report.violation).to.equal(null);
    expect(only(events, "healed")).to.have.length(1);
    expect(only(events, "crashed").map(({ replica }) => replica)).to.deep.equal([0]);
    expect(report.stats.view).to.be.at.least(1);
  });

  it("also recovers from faults that follow one after the other in the healed network, while clients are idle or busy", () => {
    const trials = [
      { kind: "wipe", replica: 3 },
      { kind: "kill", replica: 0 },
      { kind: "wipe", replica: 3 },
      { kind: "blackout" },
    ] as const;
    for (const clients of ["idle", "busy"] as const) {
      const heal = { at: 5_000, core: [0, 1, 2, 3], withinMs: 60_000, clients, trials };
      const { events, report } = traceOf(planWith([], { heal }));
      expect(report.violation).to.equal(null);
      expect(only(events, "healed").map(({ core }) => core.length)).to.deep.equal([4, 4, 3, 4, 4, 4]);
      expect(only(events, "power-lost")).to.have.length(4);
      expect(only(events, "votes-again").filter(({ replica }) => replica === 3)).to.have.length(2);
      const asked = only(events, "invoked").filter(({ at }) => at > 5_000).length;
      if (clients === "idle") expect(asked).to.equal(0);
      else expect(asked).to.be.greaterThan(20);
    }
  });

  it("keeps replicas outside the core running, but lets nothing reach them, if the plan says so", () => {
    const { events, report } = traceOf(planWith([], { heal: { at: 2_000, core: [1, 2, 3], withinMs: 60_000, deaf: [0] } }));
    expect(report.violation).to.equal(null);
    const later = events.filter(({ at }) => at > 2_100);
    expect(only(later, "sent").some(({ replica }) => replica === 0)).to.equal(true);
    expect(only(later, "delivered").some(({ to }) => to === "replica 0")).to.equal(false);
  });

  it("can isolate whoever first executes a batch, so that nothing from this replica arrives any more", () => {
    const { events, report } = traceOf(planWith([{ at: 0, kind: "isolate", seq: 3, ms: 1_000 }]));
    expect(report.violation).to.equal(null);
    const [first] = only(events, "executed").filter(({ seq }) => seq === 3);
    const lost = only(events, "lost").filter(({ because }) => because === "one end is isolated");
    expect(lost.length).to.be.greaterThan(10);
    for (const { at, from, to } of lost) {
      expect([from, to]).to.include(`replica ${first?.replica}`);
      expect(at - Number(first?.at)).to.be.within(0, 1_000);
    }
  });

  it("can lose all messages of one kind", () => {
    const { events, report } = traceOf(
      planWith([{ at: 0, kind: "lose", message: "checkpoint", from: [0, 1, 2, 3], to: [0, 1, 2, 3] }]),
    );
    expect(report.violation).to.equal(null);
    const lost = only(events, "lost").map(({ message, because }) => `${message.split(" ")[0]}: ${because}`);
    expect(new Set(lost)).to.deep.equal(new Set(["checkpoint: the link loses every checkpoint"]));
    expect(only(events, "checkpoint-stable").every(({ at }) => at >= 5_000)).to.equal(true);
    const unknown = planWith([{ at: 0, kind: "lose", message: "comit", from: [0], to: [1] }]);
    expect(() => traceOf(unknown)).to.throw(RangeError, 'pbft has no message "comit"; its messages are: request, reply');
  });

  it("reports a request that is not answered in time", () => {
    const { report } = traceOf(planWith([], { heal: { at: 2_000, core: [0, 1, 2, 3], withinMs: 10 } }));
    expect(report.violation?.checker).to.equal("liveness");
    expect(report.violation?.what).to.match(
      /^10 ms after the network healed, request 0\/\d+ \[.*\], submitted at \d+ ms, still has no answer/,
    );
  });

  it("drops malformed messages from both twins of a lying replica", () => {
    const flights: Flight[] = [];
    const plan = planWith([], { liars: [{ replica: 0, behaviour: "edge-values" }], twins: [0] });
    const world = new World(
      plan,
      () => {},
      false,
      (flight) => flights.push(flight),
    );
    world.run(() => recover(world));
    expect(flights.length).to.be.greaterThan(100);
    for (const { signed } of flights)
      expect(world.protocol.core.codec.decode(signed.payload), signed.kind).to.have.property("ok", true);
  });

  it("rejects a plan with an unknown protocol or service", () => {
    expect(() => simulate(planWith([], { protocol: "vote" }))).to.throw(RangeError, /unknown protocol "vote"/);
    expect(() => simulate(planWith([], { service: "shop" }))).to.throw(
      RangeError,
      /unknown service "shop"; available services: /,
    );
  });
});
