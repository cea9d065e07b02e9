import { type Service, StepBudget, type TraceEvent } from "@bft/core";
import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { type Action, addService, CALM, drawPlan, simulate, type UntimedAction } from "@bft/sim";
import { expect } from "chai";
import { matrix } from "../../../../test/support/profile.ts";
import { quietPlan } from "../../src/plan/plan.ts";
import { operated } from "../../src/world/clusters.ts";

type Entered = Extract<TraceEvent, { kind: "cluster-entered" }>;

const ONE_MACHINE = 1;
/** With this seed, each replica has its own machine. So it can't follow the others before it talks to them. */
const MACHINES = 13;

/** A quiet cluster with busy clients, in which only these things happen. */
function playing(
  protocol: string,
  f: number,
  untimedActions: readonly ({ readonly at: number } & UntimedAction)[],
  seed = ONE_MACHINE,
) {
  const usual = {
    service: "kv",
    f,
    replicas: protocolNamed(protocol).replicasFor(f),
    clients: 3,
    requests: 80,
    trouble: 8_000,
  };
  const plan = drawPlan(seed, { ...CALM, mode: "random", protocol, ...usual, bursts: 0, "delay-ms": 5, "timeout-ms": 1_000 });
  const actions = [...plan.actions, ...untimedActions].sort((a: Action, b: Action) => a.at - b.at);
  const events: TraceEvent[] = [];
  const report = simulate({ ...plan, actions }, (event) => events.push(event));
  const entered = events.filter((event): event is Entered => event.kind === "cluster-entered");
  /** For each cluster after the first one, in order: its size, its members, and which of them are new. */
  const clusters = [...new Set(entered.map(({ seq }) => seq))].map((start) => {
    const members = entered.filter(({ seq }) => seq === start).toSorted((a, b) => a.replica - b.replica);
    const [{ replicas, faults }] = members as [Entered];
    const idsOf = (some: readonly Entered[]) => [...new Set(some.map(({ replica }) => replica))];
    return { replicas, faults, members: idsOf(members), joined: idsOf(members.filter(({ isNew }) => isNew)) };
  });
  return { events, clusters, violation: report.violation };
}

const upTo = (count: number) => [...Array(count).keys()];

describe("simulated clusters that follow each other", () => {
  it("a user's service can still execute operations after a change of its code", () => {
    class ProtocolMessage implements Service {
      readonly name = "own";
      readonly usage = "";
      execute() {
        return { ok: true, value: this.name };
      }
    }
    addService("./own.ts", new ProtocolMessage());
    const plan = quietPlan({ protocol: "pbft", faults: 1, service: "./own.ts", seed: 1 });
    const next = operated(plan, 0).builder?.serviceOf("1", () => "");
    expect(next?.execute(undefined as never, "any", { steps: new StepBudget() } as never)).to.deep.equal({
      ok: true,
      value: "own",
    });
  });

  it("a restart does not start a new replica before the operator does", () => {
    const replace = { at: 1_000, kind: "replace", replica: 1 } as const;
    const joined = playing("pbft", 1, [replace]).events.find((event) => event.kind === "cluster-entered" && event.isNew);
    expect(joined).to.not.equal(undefined);
    const restart = { at: (joined?.at ?? 0) - 0.5, kind: "restart", replica: 1 } as const;
    expect(playing("pbft", 1, [replace, restart]).violation).to.equal(null);
  });

  for (const protocol of matrix(ALL_PROTOCOL_NAMES, (name) => ["pbft", "raft", "hotstuff", "mysticeti"].includes(name))) {
    const [small, large] = [1, 2].map((faults) => protocolNamed(protocol).replicasFor(faults)) as [number, number];

    it(`the operator replaces a replica, and lets the cluster grow and shrink (${protocol})`, () => {
      const { clusters, violation } = playing(protocol, 1, [
        { at: 1_000, kind: "replace", replica: 1 },
        { at: 3_000, kind: "grow", faults: 2 },
        { at: 5_000, kind: "shrink", faults: 1 },
      ]);
      expect(violation).to.equal(null);
      expect(clusters).to.deep.equal([
        { replicas: small, faults: 1, members: upTo(small), joined: [1] },
        { replicas: large, faults: 2, members: upTo(large), joined: upTo(large).slice(small) },
        { replicas: small, faults: 1, members: upTo(small), joined: [] },
      ]);
    });

    it(`a replica that was down during two changes follows them when it is back (${protocol})`, () => {
      const { events, clusters, violation } = playing(
        protocol,
        2,
        [
          { at: 500, kind: "crash", replica: 0, effects: 0, torn: 0 },
          { at: 1_000, kind: "replace", replica: 2 },
          { at: 3_000, kind: "shrink", faults: 1 },
          { at: 6_000, kind: "restart", replica: 0 },
        ],
        MACHINES,
      );
      expect(violation).to.equal(null);
      expect(clusters.map(({ members }) => members)).to.deep.equal([upTo(large), upTo(small)]);
      const own = events.filter((event) => event.kind === "cluster-entered" && event.replica === 0);
      expect(own.map(({ at }) => at >= 6_000)).to.deep.equal([true, true]);
    });
  }

  it("a replica that lost its disk begins with the first cluster, and does not vote until it has joined the last one", () => {
    const { events, violation } = playing(
      "pbft",
      1,
      [
        { at: 1_000, kind: "replace", replica: 1 },
        { at: 3_000, kind: "wipe", replica: 2 },
        { at: 4_000, kind: "restart", replica: 2 },
      ],
      MACHINES,
    );
    expect(violation).to.equal(null);
    const own = events.filter((event) => event.at >= 3_000 && "replica" in event && event.replica === 2);
    const turns = own.filter(({ kind }) => ["started", "cluster-entered", "votes-again"].includes(kind));
    expect(turns.map(({ kind }) => kind)).to.deep.equal(["started", "cluster-entered", "started", "votes-again"]);
  });
});
