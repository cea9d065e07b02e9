import {
  clientId,
  clientPrincipal,
  type Effect,
  NOTHING_SAVED,
  type Principal,
  range,
  replicaId,
  replicaPrincipal,
} from "@bft/core";
import {
  type Begin,
  type ClassicName,
  classicCodec,
  INSTANCES_KEPT,
  type Packet,
  ValueProofs,
  type WireMessage,
} from "@bft/core/classics";
import { protocolNamed } from "@bft/core/protocols";
import { signAs, simPorts } from "@bft/lies";
import { expect } from "chai";
import { classicPlan } from "../src/plan/classic.ts";
import { serviceOf } from "../src/plan/service.ts";
import { settingsOf } from "../src/world/sim-replica.ts";

const SELF = 1;
const principal = (id: number) => replicaPrincipal(replicaId(id));
const signed = (signer: Principal, message: WireMessage) =>
  signAs(signer, simPorts(signer), message, classicCodec.encode(message));
const begin = (instance: number, input = 1): Begin => ({
  kind: "begin",
  instance,
  input,
  absent: [],
  isLying: false,
  seed: null,
  tosses: [],
});
const packet = (instance: number, round: number, ...messages: unknown[]): Packet => ({
  kind: "packet",
  instance,
  round,
  messages,
  proofs: [],
});
const reasonsIn = (effects: readonly Effect[]) => effects.flatMap((effect) => (effect.kind === "dropped" ? effect.reason : []));
const kindsOf = (effects: readonly Effect[]) => effects.map(({ kind }) => kind);
const VOTE = { kind: "vote", value: 1 };

function replicaOf(name: ClassicName, records: readonly Uint8Array[] = []) {
  const size = { replicas: 4, faults: 1 };
  const plan = classicPlan(name, { ...size, inputs: [] });
  const config = { ...settingsOf(plan, replicaId(SELF)), ...size };
  const machine = protocolNamed(name).replica(config, simPorts(principal(SELF)), serviceOf(plan), { ...NOTHING_SAVED, records });
  const take = (from: number, message: WireMessage) =>
    machine.step({ kind: "message", signed: signed(principal(from), message), via: principal(from) });
  return { machine, take };
}

describe("the machine of a classic", () => {
  it("writes an instance to its disk before it speaks, and says nothing more there after a restart", () => {
    const [first] = replicaOf("phase-king").take(SELF, begin(7));
    expect(first).to.include({ kind: "persist", sync: true });
    const { take } = replicaOf("phase-king", first?.kind === "persist" ? [first.record] : []);
    expect(kindsOf([...take(SELF, begin(7, 0)), ...take(0, packet(7, 1, VOTE))])).to.deep.equal(["dropped", "dropped"]);
    expect(kindsOf(take(SELF, begin(8)))).to.include("send");
    expect(reasonsIn(take(SELF, begin(8, 0)))).to.deep.equal(["old-instance"]);
  });

  it("accepts a signature only in its own instance and cluster, and only from its signer", () => {
    const chain = { kind: "chain", value: 0, signatures: [{ from: 0, value: 0 }] };
    const reasonsFor = (instance: number, cluster: number, key: number) => {
      const { take } = replicaOf("dolev-strong");
      take(SELF, begin(2));
      const made = new ValueProofs(instance, () => simPorts(principal(key), cluster)).packetOf(1, [chain]);
      return reasonsIn(take(3, { ...made, instance: 2 }));
    };
    expect(reasonsFor(2, 0, 0)).to.deep.equal([]);
    for (const reasons of [reasonsFor(1, 0, 0), reasonsFor(2, 1, 0), reasonsFor(2, 0, 3)])
      expect(reasons).to.deep.equal(["false-signature"]);
    expect(reasonsIn(replicaOf("dolev-strong").take(3, packet(1, 1, chain)))).to.deep.equal(["false-signature"]);
  });

  it("keeps instances apart, in any order, and keeps packets that come before their instance", () => {
    const { take } = replicaOf("phase-king");
    for (const from of [0, 2, 3]) take(from, packet(1, 1, VOTE));
    expect(kindsOf(take(SELF, begin(2)))).not.to.include("round-ended");
    expect(take(SELF, begin(1))).to.deep.include({ kind: "round-ended", instance: 1, round: 1, heard: [0, 2, 3] });
  });

  it("drops what no correct replica sends, and names the reason", () => {
    const { machine, take } = replicaOf("phase-king");
    take(SELF, begin(1));
    const odd = [null, 7, [], { kind: "constructor" }, { kind: "vote" }, { ...VOTE, value: 2 }, { ...VOTE, padding: "x" }];
    for (const each of [packet(1, 0, VOTE), packet(1, 7, VOTE), ...odd.map((message) => packet(1, 1, message))])
      expect(reasonsIn(take(0, each)), JSON.stringify(each)).to.deep.equal(["malformed"]);
    expect(reasonsIn([...take(0, packet(1, 1, VOTE)), ...take(0, packet(1, 1))])).to.deep.equal(["duplicate"]);
    expect(reasonsIn(take(0, begin(2)))).to.deep.equal(["wrong-sender"]);
    expect(machine.reasonToDrop(clientPrincipal(clientId(SELF)), begin(2))).to.equal("wrong-sender");
    expect(machine.reasonToLeaveUnread?.(principal(0), signed(principal(SELF), begin(2)))?.reason).to.equal("passed-on");
    expect(machine.reasonToLeaveUnread?.(principal(0), signed(principal(0), packet(1, 2, "x".repeat(300_000))))?.reason).to.equal(
      "too-large",
    );
  });

  it("limits what one sender has waiting, at no cost to the others", () => {
    const { machine, take } = replicaOf("ben-or");
    take(2, packet(1, 1, VOTE));
    for (const instance of range(1_100, 2)) take(0, packet(instance, 1, VOTE));
    expect(machine.inspect().retained.votes).to.equal(1_025);
    expect(kindsOf(take(SELF, begin(1)))).to.include("heard");
    const padded = range(22, 2).flatMap((round) => take(0, packet(1, round, ...new Array(1_000).fill(VOTE))));
    expect(reasonsIn(padded)).to.deep.equal(["too-much-waiting", "too-much-waiting"]);
  });

  it("forgets its oldest instance, says so, and never begins it again", () => {
    const { take } = replicaOf("bracha");
    for (const instance of range(INSTANCES_KEPT, 1)) take(SELF, begin(instance));
    expect(take(SELF, begin(INSTANCES_KEPT + 1))).to.deep.include({ kind: "instance-forgotten", instance: 1 });
    expect(reasonsIn(take(SELF, begin(1)))).to.deep.equal(["old-instance"]);
  });
});

describe("the proof of a signature", () => {
  it("differs for each scope", () => {
    const proofs = new ValueProofs(1, (id) => simPorts(principal(id)));
    const scopes = [{}, { scope: [0] }, { scope: [1] }, { scope: [true] }, { scope: ["true"] }, { scope: ["echo", 1] }];
    const all = scopes.map((scope) => proofs.proofOf({ from: 0, value: 1, ...scope })?.bytes.join());
    expect(new Set(all).size).to.equal(scopes.length);
  });
});
