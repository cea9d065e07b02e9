import { range, without } from "@bft/core";
import { expect } from "chai";
import { SimulatedCluster } from "../src/interactive/simulated-cluster.ts";
import { quietPlan } from "../src/plan/plan.ts";
import { addSimProtocol, simProtocolNamed } from "../src/protocols/registry.ts";
import { adapted, LAST_RELEASE, protocolIn } from "./releases/releases.ts";

const REST_MS = 30_000;
const TIMEOUT_MS = 1_500;
const STEP_MS = 10;
/** A fault can come at any moment of a status interval. */
const INTERVAL_MS = 250;

/** A cluster that has executed a request, and has then been idle for a long time. */
class Rested extends SimulatedCluster {
  readonly ids = range(this.world.plan.replicas);

  constructor(protocol: string, { faults = 1, checkpointInterval = 128 } = {}) {
    const plan = quietPlan({ protocol, faults, service: "kv", seed: 1 });
    super({ ...plan, clients: 1, settings: { ...plan.settings, checkpointInterval } }, { detail: true });
    this.write();
    this.rest();
  }

  get leader(): number {
    return this.status(0)?.primary ?? 0;
  }

  /** Returns the number of messages that were sent meanwhile. */
  rest(): number {
    const { sent } = this.world;
    this.runTo(this.now + REST_MS);
    return this.world.sent - sent;
  }

  count(kind: string): number {
    return this.events.filter((event) => event.kind === kind).length;
  }

  msUntil(isDone: () => boolean): number {
    const began = this.now;
    while (!isDone() && this.now < began + REST_MS) this.runTo(this.now + STEP_MS);
    expect(isDone()).to.equal(true);
    return this.now - began;
  }

  write(): number {
    const answered = this.count("answered");
    this.obey({ kind: "submit", client: 0, operations: ["set x 1"] });
    return this.msUntil(() => this.count("answered") > answered);
  }

  /** Lets a backup miss a request, and returns the time that it needs to catch up after a long rest. */
  catchUpAfter(repair: "heal" | "restart"): number {
    const victim = (this.leader + this.ids.length - 1) % this.ids.length;
    const replicas = [victim];
    const isLevel = () => new Set(this.ids.map((id) => this.status(id)?.lastExecuted)).size === 1;
    this.obey(
      repair === "heal" ? { kind: "partition", groups: [replicas, without(this.ids, victim)] } : { kind: "kill", replicas },
    );
    this.write();
    this.rest();
    expect(isLevel()).to.equal(false);
    this.obey({ kind: repair, replicas });
    const ms = this.msUntil(isLevel);
    expect(this.judge().violations).to.deep.equal([]);
    return ms;
  }

  failOver(): number {
    this.obey({ kind: "kill", replicas: [this.leader] });
    return this.write();
  }
}

describe("a cluster that rests", () => {
  for (const protocol of ["pbft", "hotstuff", "tendermint", "bullshark", "mysticeti"])
    describe(protocol, () => {
      it("sends a message in less than a tenth of the status intervals, and fires a timer in less than a quarter", () => {
        const resting = new Rested(protocol);
        const intervals = (resting.ids.length * REST_MS) / INTERVAL_MS;
        const firedBefore = resting.count("timer-fired");
        expect(resting.rest()).to.be.within(1, intervals / 10);
        expect(resting.count("timer-fired") - firedBefore).to.be.below(intervals / 4);
      });

      it("replaces a killed leader within one timeout", () => {
        expect(new Rested(protocol).failOver()).to.be.at.most(TIMEOUT_MS + 5 * STEP_MS);
      });

      for (const repair of ["heal", "restart"] as const)
        it(`lets a replica catch up after ${repair} within one status interval`, () => {
          expect(new Rested(protocol).catchUpAfter(repair)).to.be.at.most(INTERVAL_MS + 2 * STEP_MS);
        });
    });

  for (const protocol of ["raft", "multipaxos"])
    describe(protocol, () => {
      it("sends half of the heartbeats, and keeps its leader", () => {
        const resting = new Rested(protocol);
        const view = resting.status(0)?.view;
        const withAnswers = (2 * (resting.ids.length - 1) * REST_MS) / INTERVAL_MS;
        expect(resting.rest()).to.equal(withAnswers / 2);
        expect(resting.status(0)?.view).to.equal(view);
      });

      it("replaces a killed leader within the longest election timeout, which is twice the shortest", () => {
        const resting = new Rested(protocol);
        resting.obey({ kind: "kill", replicas: [resting.leader] });
        const ms = resting.msUntil(() => resting.ids.some((id) => resting.status(id)?.isPrimary));
        expect(ms).to.be.within(1_000, 3_000);
      });

      it("lets a replica catch up after restart within two status intervals", () => {
        expect(new Rested(protocol).catchUpAfter("restart")).to.be.at.most(2 * INTERVAL_MS + STEP_MS);
      });

      it("lets a replica catch up after heal within the one election that this replica causes", () => {
        expect(new Rested(protocol).catchUpAfter("heal")).to.be.at.most(3_000 + 2 * INTERVAL_MS);
      });
    });

  it("keeps telling a replica that is down and behind, but not the others", () => {
    const cluster = new Rested("pbft", { faults: 2 });
    cluster.obey({ kind: "kill", replicas: [6] });
    cluster.write();
    const oneEach = (6 * REST_MS) / INTERVAL_MS;
    expect(cluster.rest()).to.be.within(oneEach, 1.1 * oneEach);
  });

  it("rests again after the restart of a replica that has missed nothing", () => {
    const cluster = new Rested("pbft");
    cluster.obey({ kind: "restart", replicas: [2] });
    cluster.runTo(cluster.now + 4 * INTERVAL_MS);
    expect(cluster.rest()).to.be.at.most(16);
  });

  it("repeats lost checkpoint messages at once, although all statuses are the same", () => {
    const cluster = new Rested("pbft", { checkpointInterval: 2 });
    const stable = () => cluster.ids.map((id) => cluster.status(id)?.lowWaterMark);
    cluster.world.carryOut({ kind: "lose", message: "checkpoint", from: cluster.ids, to: cluster.ids });
    cluster.write();
    cluster.rest();
    expect(stable()).to.deep.equal([0, 0, 0, 0]);
    cluster.obey({ kind: "heal" });
    expect(cluster.msUntil(() => stable().every((seq) => seq === 2))).to.be.at.most(INTERVAL_MS + STEP_MS);
  });
});

describe("resting replicas beside those of the last release", () => {
  for (const protocol of ["pbft", "tendermint", "raft", "multipaxos"])
    it(`keep their leader, and help each other to catch up, in ${protocol}`, () => {
      const simulated = simProtocolNamed(protocol);
      const [today, earlier] = [simulated.core, protocolIn(LAST_RELEASE, protocol, LAST_RELEASE)];
      for (const isEarlier of [(id: number) => id > 0, (id: number) => id === 1]) {
        const replica: typeof today.replica = (config, ...rest) =>
          isEarlier(config.self)
            ? adapted(earlier.replica(config, ...rest), earlier, today, false)
            : today.replica(config, ...rest);
        const name = `${protocol} with ${LAST_RELEASE} at ${range(4).filter(isEarlier)}`;
        addSimProtocol({ ...simulated, core: { ...today, name, replica } });
        const cluster = new Rested(name);
        // Raft begins with an election.
        expect(cluster.count("view-change-started")).to.equal(protocol === "raft" ? 1 : 0);
        expect(cluster.catchUpAfter("restart")).to.be.at.most(2 * INTERVAL_MS + STEP_MS);
      }
    });
});
