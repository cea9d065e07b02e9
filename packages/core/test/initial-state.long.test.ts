import {
  continuedAfter,
  type Machine,
  type MessageBase,
  rootDigest,
  type SavedState,
  type SeqNum,
  type SessionId,
} from "@bft/core";
import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { TestCluster } from "./support/cluster.ts";
import { CrashCluster } from "./support/crash-cluster.ts";
import { ports } from "./support/forge.ts";

type Initial = SavedState["state"];
type Cluster = TestCluster | CrashCluster<MessageBase>;

let sessions = 0;

function clusterOf(protocol: string, initial: Initial = null): Cluster {
  // The clients ask the replicas which timestamps are free.
  const options = { initial, session: { session: sessions++ as SessionId, after: null } };
  const cluster = protocol === "pbft" ? new TestCluster(options) : new CrashCluster(protocolNamed(protocol), options);
  cluster.run(1_000);
  return cluster;
}

function machines({ replicas }: Cluster): readonly Machine<MessageBase>[] {
  return replicas.filter((each): each is Machine<never> => each !== null) as unknown as readonly Machine<MessageBase>[];
}

/** Returns the state with which a new cluster can continue. */
function stateOf(cluster: Cluster): Initial {
  const [machine] = machines(cluster);
  if (machine === undefined) throw new Error("no replica is up");
  return { seq: 0 as SeqNum, root: continuedAfter(machine.inspect().lastExecuted, machine.state()) };
}

function valueAfter(cluster: Cluster, operation: string, client = 0): string | null | undefined {
  return cluster.ask(operation, client).results[0]?.value;
}

describe("a cluster that starts with the state of another one", () => {
  for (const protocol of ALL_PROTOCOL_NAMES)
    it(`keeps the data when replicas crash and lose their disks (${protocol})`, () => {
      const first = clusterOf(protocol);
      for (let i = 0; i < 5; i++) first.ask(`set k${i} ${i}`, i % 2);
      const { timestamp } = first.ask("get k0");
      const second = clusterOf(protocol, stateOf(first));
      expect(second.ask("get k0").timestamp, "no timestamp is used twice").to.be.above(timestamp);
      expect(valueAfter(second, "incr k4 1")).to.equal("5");
      // Replica 0 leads at first. The others go on without it.
      second.kill(0);
      expect(valueAfter(second, "incr k4 1", 1)).to.equal("6");
      second.start(0);
      // No checkpoint has been taken yet, so the new disk needs the initial state, too.
      second.kill(2);
      second.wipe(2);
      second.start(2);
      for (let i = 0; i < 40; i++) second.ask(`set l${i} ${i}`, i % 2);
      second.run(20_000);
      const states = machines(second).map((machine) => rootDigest(machine.state(), ports.hash));
      expect(states).to.have.length(second.replicas.length);
      expect(new Set(states).size).to.equal(1);
      expect(valueAfter(clusterOf(protocol, stateOf(second)), "get k4")).to.equal("6");
    });
});
