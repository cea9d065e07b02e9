import {
  type Effect,
  endOf,
  MerkleStore,
  type MessageBase,
  type ReplicaId,
  reconfigurationOperation,
  replicaPrincipal,
  rootDigest,
  type SavedState,
  SERVICES,
  type SeqNum,
  type Service,
  successorState,
} from "@bft/core";
import { ALL_PROTOCOL_NAMES, PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { CrashCluster, type CrashClusterOptions } from "./support/crash-cluster.ts";
import { ports } from "./support/forge.ts";
import { portsOf } from "./support/keys.ts";

const OPERATOR = "signed-by-the-operator";
const service: Service = {
  ...(SERVICES.get("kv") as Service),
  builder: {
    isFromOperator: () => false,
    isOrderForNow: (_text, signature) => signature === OPERATOR,
    digestOf: () => "",
    serviceOf: () => service,
  },
};

type Succeeded = Extract<Effect<MessageBase>, { kind: "succeeded" }>;

function clusterOf(protocol: string, options: CrashClusterOptions = {}) {
  return new CrashCluster(protocolNamed(protocol), { service, ...options });
}

function orderOf(protocol: string, faults: number, stay: readonly number[], about = "next") {
  return reconfigurationOperation(
    { replicas: protocolNamed(protocol).replicasFor(faults), faults, stay, leader: stay[0] ?? 0, about },
    () => OPERATOR,
  );
}

function succeeded(cluster: CrashCluster<MessageBase>, id: number): Succeeded | undefined {
  return cluster.effectsOf(id, "succeeded")[0];
}

type Copy = (first: NonNullable<SavedState["state"]>) => SavedState["state"];

/**
 * Ends the cluster, and returns the one that succeeds it.
 * @param copy what the replicas that do not stay have got from an old one
 */
function successorOf(
  protocol: string,
  old: CrashCluster<MessageBase>,
  faults: number,
  stay: readonly number[],
  copy: Copy = () => null,
) {
  const [result] = old.ask(orderOf(protocol, faults, stay)).results;
  expect(result).to.deep.equal({ ok: true, value: null });
  old.runUntil(() => old.up().every((id) => succeeded(old, id) !== undefined));
  const [first] = old.up().map((id) => succeeded(old, id));
  const { seq, stateDigest } = first as Succeeded;
  const initial = (id: number) => {
    const machine = stay.includes(id) ? old.replicas[id] : null;
    return machine ? { seq, root: successorState(machine.state()) } : copy({ seq, root: successorState(old.replica(1).state()) });
  };
  const session = { session: 7 as never, after: null };
  return clusterOf(protocol, { faults, initial, session, config: { start: { seq, stateDigest } } });
}

/** What a liar can write into the copy that it gives to a new replica. */
const FALSE_COPIES: Readonly<Record<string, (seq: number) => number>> = {
  "the first state of the next cluster": (seq) => seq,
  "an earlier state": (seq) => seq - 1,
  "a later state": (seq) => seq + 8,
};

function falsified({ seq, root }: NonNullable<SavedState["state"]>, claim: (seq: number) => number): SavedState["state"] {
  const tree = new MerkleStore(root);
  tree.put("s/k4", "a lie");
  return { seq: claim(seq) as SeqNum, root: tree.snapshot() };
}

describe("a cluster that ends, and another one that continues", () => {
  for (const protocol of ["pbft", "hotstuff", "tendermint"])
    for (const [what, claim] of Object.entries(FALSE_COPIES))
      it(`does not need its new replicas' copies to be true, even if all are from a liar that calls them ${what} (${protocol})`, () => {
        const old = clusterOf(protocol);
        for (let i = 0; i < 20; i++) old.ask(`set k${i} ${i}`, i % 2);
        const next = successorOf(protocol, old, 2, old.up(), (first) => falsified(first, claim));
        next.kill(0);
        next.runUntil(() => next.clients.every(({ canSubmit }) => canSubmit));
        expect(next.ask("incr k4 1").results[0]?.value).to.equal("5");
        next.start(0);
        next.runUntil(() => next.isLevel);
        expect(new Set(next.up().map((id) => rootDigest(next.replica(id).state(), ports.hash))).size).to.equal(1);
      });

  for (const protocol of ["raft", "multipaxos"])
    it(`ignores a damaged copy of its first state (${protocol})`, () => {
      const old = clusterOf(protocol);
      for (let i = 0; i < 5; i++) old.ask(`set k${i} ${i}`);
      const next = successorOf(protocol, old, 1, [1, 2], (first) => falsified(first, (seq) => seq));
      expect(next.status(0).lastExecuted).to.equal(0);
      next.runUntil(() => next.isLevel);
      expect(new Set(next.up().map((id) => rootDigest(next.replica(id).state(), ports.hash))).size).to.equal(1);
    });

  for (const protocol of PROTOCOL_NAMES)
    it(`continues even if one replica has just lost its disk, and another one is new (${protocol})`, () => {
      const old = clusterOf(protocol);
      const all = old.up();
      for (let i = 0; i < 5; i++) old.ask(`set k${i} ${i}`);
      const next = successorOf(
        protocol,
        old,
        1,
        all.filter((id) => id !== 1),
      );
      next.kill(0);
      next.wipe(0);
      next.start(0);
      next.runUntil(() => next.clients.every(({ canSubmit }) => canSubmit));
      expect(next.ask("get k4").results[0]?.value).to.equal("4");
      next.runUntil(() => next.isLevel && next.up().every((id) => next.status(id).abstaining === null));
    });

  for (const protocol of ALL_PROTOCOL_NAMES) {
    it(`all replicas end with the same state, and execute nothing more (${protocol})`, () => {
      const cluster = clusterOf(protocol);
      for (let i = 0; i < 5; i++) cluster.ask(`set k${i} ${i}`, i % 2);
      cluster.submit("set late 1", 1);
      cluster.ask(orderOf(protocol, 1, [0, 1, 2]));
      for (let i = 0; i < 3; i++) cluster.submit(`set later ${i}`, 1);
      const ids = cluster.up();
      cluster.runUntil(() => ids.every((id) => succeeded(cluster, id) !== undefined));
      cluster.run(5_000);
      const ends = ids.map((id) => {
        const { seq, stateDigest, order } = succeeded(cluster, id) as Succeeded;
        const state = cluster.replica(id).state();
        expect(endOf(state)).to.deep.equal({ seq, order });
        expect(rootDigest(successorState(state), ports.hash)).to.equal(stateDigest);
        expect(cluster.status(id).lastExecuted).to.equal(seq);
        return { seq, stateDigest, order };
      });
      for (const end of ends) expect(end).to.deep.equal(ends[0]);
    });

    it(`a larger cluster continues, and its new replicas fetch the state (${protocol})`, () => {
      const old = clusterOf(protocol);
      for (let i = 0; i < 20; i++) old.ask(`set k${i} ${i}`, i % 2);
      const all = old.up();
      const next = successorOf(protocol, old, 2, all);
      next.runUntil(() => next.clients.every(({ canSubmit }) => canSubmit));
      expect(next.ask("incr k4 1").results[0]?.value).to.equal("5");
      next.runUntil(() => next.isLevel);
      const states = next.up().map((id) => rootDigest(next.replica(id).state(), ports.hash));
      expect(new Set(states).size).to.equal(1);
      // The new replicas now count.
      next.kill(0);
      next.kill(1);
      expect(next.ask("get k4").results[0]?.value).to.equal("5");
      next.start(0);
      next.runUntil(() => next.status(0).lastExecuted >= next.status(2).lastExecuted);
    });
  }

  it("§2.2: a Multi-Paxos replica that has no state yet tells a leader about the higher ballot that it has promised", () => {
    const old = clusterOf("multipaxos");
    old.ask("set k 1");
    const next = successorOf("multipaxos", old, 1, [0, 2]);
    const first = next.status(0).view;
    const leader = first % 3;
    const candidate = leader === 0 ? 2 : 0;
    const says = (id: number, message: object) => {
      const signer = replicaPrincipal(id as ReplicaId);
      const payload = next.protocol.codec.encode(message as MessageBase);
      const signature = portsOf(signer).sign(payload);
      const signed = {
        ...(message as MessageBase),
        signer,
        message: message as MessageBase,
        payload,
        signature,
        attachment: null,
      };
      return next.deliver(1, signed).flatMap((effect) => (effect.kind === "send" ? [effect.signed.kind] : []));
    };
    const higher = first + 3 + candidate - leader;
    expect(says(candidate, { kind: "prepare", ballot: higher, from: 1 })).to.include("promise");
    expect(says(leader, { kind: "heartbeat", ballot: first, chosen: 0 })).to.deep.equal(["refused"]);
  });
});
