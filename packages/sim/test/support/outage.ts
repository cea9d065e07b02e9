// An outage of a cluster with the settings of `bft up`, and how long a client waits once it is over.
import { type Fault, SOUND } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import { SimulatedCluster } from "../../src/interactive/simulated-cluster.ts";
import { quietPlan } from "../../src/plan/plan.ts";

const STEP_MS = 50;
/** No protocol's timeout grows beyond this. */
const WAIT_MS_MAX = 1_000_000;

export class Outage extends SimulatedCluster {
  readonly ids = range(this.world.plan.replicas);
  readonly random: Random;
  readonly #counts: { answered: number };

  constructor(protocol: string, seed: number, faults = 1) {
    const counts = { answered: 0 };
    super(
      { ...quietPlan({ protocol, faults, service: "kv", seed }), clients: 2 },
      {
        happened(event) {
          if (event.kind === "answered" && event.client === 0) counts.answered += 1;
        },
      },
    );
    this.#counts = counts;
    this.random = new Random(seed, "outage");
    this.write();
  }

  /** Returns the milliseconds until client 0 has the answer to a new request. */
  write(): number {
    const [began, answered] = [this.now, this.#counts.answered];
    this.obey({ kind: "submit", client: 0, operations: ["set x 1"] });
    while (this.#counts.answered === answered && this.now < began + WAIT_MS_MAX) this.runTo(this.now + STEP_MS);
    return this.now - began;
  }

  get leader(): number {
    return this.ids.flatMap((id) => this.status(id)?.primary ?? [])[0] ?? 0;
  }

  /** Some replicas, in a random order. */
  some(count: number, from: readonly number[] = this.ids): readonly number[] {
    return this.random.sample(from, count);
  }

  drop(from: readonly number[], to: readonly number[], kind?: string): Fault {
    return { kind: "link", from, to, oneWay: true, impairment: { ...SOUND, drop: 1, ...(kind && { kind }) } };
  }
}

/** The votes of each protocol's normal case. Without them, leaders are elected and replaced again and again. */
const VOTES: Readonly<Record<string, string>> = {
  pbft: "commit",
  multipaxos: "accepted,alive",
  raft: "appended",
  hotstuff: "vote",
  tendermint: "precommit",
};

/** Each begins an outage, and returns the replicas that stay down after it. */
export const OUTAGES: Readonly<Record<string, (cluster: Outage) => readonly number[]>> = {
  "each replica is alone"(cluster) {
    cluster.obey({ kind: "partition", groups: cluster.ids.map((id) => [id]) });
    return [];
  },
  "a minority is cut off"(cluster) {
    cluster.obey({ kind: "partition", groups: [cluster.some(cluster.ids.length >> 1)] });
    return [];
  },
  "a follower is cut off and misses a write, and the leader crashes"(cluster) {
    const { leader, ids } = cluster;
    cluster.obey({ kind: "partition", groups: [cluster.some(1, without(ids, leader))] });
    cluster.write();
    cluster.obey({ kind: "kill", replicas: [leader] });
    return [leader];
  },
  "too many replicas are down"(cluster) {
    const { faults } = cluster.world.plan;
    const down = cluster.some(faults + 1 + cluster.random.below(cluster.ids.length - faults));
    cluster.obey({ kind: "kill", replicas: down });
    return down.slice(0, cluster.random.below(faults + 1));
  },
  "too many replicas are paused"(cluster) {
    cluster.obey({ kind: "pause", replicas: cluster.some(cluster.world.plan.faults + 1) });
    return [];
  },
  "too many replicas hear nothing"(cluster) {
    cluster.obey(cluster.drop(cluster.ids, cluster.some(cluster.world.plan.faults + 1)));
    return [];
  },
  "too many replicas are not heard"(cluster) {
    cluster.obey(cluster.drop(cluster.some(cluster.world.plan.faults + 1), cluster.ids));
    return [];
  },
  "all votes are lost"(cluster) {
    cluster.obey(cluster.drop(cluster.ids, cluster.ids, VOTES[cluster.world.plan.protocol]));
    return [];
  },
  "nine in ten messages are lost"(cluster) {
    cluster.obey({ kind: "link", from: cluster.ids, to: cluster.ids, impairment: { ...SOUND, drop: 0.9 } });
    return [];
  },
};

/** Lets the outage last, ends it, and returns how long a new request then waits, and which replicas stay down. */
export function waitAfter(protocol: string, outage: string, outageMs: number, seed: number, faults = 1) {
  const cluster = new Outage(protocol, seed, faults);
  const down = OUTAGES[outage](cluster);
  const endMs = cluster.now + outageMs;
  // Several requests fill the leader's pipeline, so that a later one causes no new proposal.
  for (const _ of range(cluster.random.pick([0, 1, 5]))) {
    cluster.obey({ kind: "submit", client: 1, operations: ["set y 1"] });
    cluster.runTo(cluster.now + 100);
  }
  cluster.runTo(endMs);
  const up = without(cluster.ids, ...down);
  cluster.obey({ kind: "heal" });
  cluster.obey({ kind: "resume", replicas: up });
  cluster.obey({ kind: "restart", replicas: up.filter((id) => cluster.status(id) === null) });
  const ms = cluster.write();
  return { ms, down, cluster };
}
