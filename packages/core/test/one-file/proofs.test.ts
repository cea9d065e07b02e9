import type { Effect, MessageBase, Signed } from "@bft/core";
import { addProtocol, type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { unpacked } from "../../src/runtime/earlier-releases/first-runtime.ts";
import { batchOf, requestOf } from "../support/forge.ts";
import { LoneReplica } from "../support/lone-replica.ts";

type Rules = Required<ReturnType<CustomProtocol["start"]>>;
type Replica = Parameters<CustomProtocol["start"]>[0];
type Message = Parameters<Rules["onMessage"]>[0];

let count = 0;

/** Starts a replica whose whole protocol is `onMessage`. */
function replicaWith(self: number, onMessage: Rules["onMessage"] = () => undefined, tolerates: "crashes" | "lies" = "lies") {
  const name = `./test-${count++}.js`;
  let replica: Replica | undefined;
  addProtocol(name, {
    tolerates,
    start(given) {
      replica = given;
      return { onMessage };
    },
  });
  const machine = new LoneReplica(protocolNamed(name), self, { replicas: 4 });
  if (replica === undefined) throw new Error("the protocol has not started");
  return { machine, replica };
}

function signedIn(effects: readonly Effect<MessageBase>[]): readonly Signed[] {
  return effects.flatMap((effect) => (effect.kind === "broadcast" ? [effect.signed as Signed] : []));
}

/** Returns a message from replica 1 that contains an earlier vote as a proof. `changed` can tamper with the proof. */
function signed(message: Message, changed: (proofs: object) => void = () => undefined): Signed {
  const { machine, replica } = replicaWith(1);
  const inner = replica.broadcast({ kind: "vote", for: "ann" });
  changed(inner);
  replica.broadcast({ ...message, proofs: [inner] });
  const [, outer] = signedIn(machine.fire("tick"));
  if (outer === undefined) throw new Error("nothing was sent");
  return outer;
}

describe("a user's own protocol that tolerates lies", () => {
  it("lets a replica prove what another replica said", () => {
    const received: Message[] = [];
    const { machine } = replicaWith(2, (message) => received.push(message));
    machine.deliver(signed({ kind: "result" }));
    expect(received.map(({ kind, proofs }) => [kind, proofs[0].from, proofs[0].message])).to.deep.equal([
      ["result", 1, { kind: "vote", for: "ann" }],
    ]);
  });

  it("never sees a message with a forged proof", () => {
    const { machine } = replicaWith(2, () => expect.fail("the message was delivered"));
    const forged = signed({ kind: "result" }, (proof) => {
      const { claim } = proof as { claim: { signature: Uint8Array } };
      claim.signature = new Uint8Array(64);
    });
    expect(machine.deliver(forged)).to.deep.include({
      kind: "dropped",
      from: forged.signer,
      message: "own",
      reason: "malformed",
    });
  });

  for (const body of ['{"vote":{"from":2}}', '{"votes":{"":{"from":2}}}', '{"":{"from":2}}', '{"votes":[{"digest":"00"}]}'])
    it(`never sees an object that imitates a proof or batch: ${body}`, () => {
      const read = { batch: () => null, proof: () => null };
      expect(unpacked({ kind: "own", name: "result", body, batches: [], proofs: [] }, read)).to.equal(null);
    });

  it("never sees a message that needs too many signature checks", () => {
    const liar = replicaWith(1);
    const vote = liar.replica.broadcast({ kind: "vote" });
    const inner = liar.replica.broadcast({ kind: "votes", proofs: Array.from({ length: 900 }, () => vote) });
    const messages = [5, 6].map((length) => {
      liar.replica.broadcast({ kind: "result", proofs: Array.from({ length }, () => inner) });
      return signedIn(liar.machine.fire("tick")).at(-1) as Signed;
    });
    const dropped = messages.map((message) =>
      replicaWith(2)
        .machine.deliver(message)
        .map(({ kind }) => kind),
    );
    expect(dropped).to.deep.equal([[], ["dropped"]]);
  });

  it("drops a message if handling it throws an exception", () => {
    const fail = (message: Message) => message["missing"].field;
    const [effect] = replicaWith(2, fail).machine.deliver(signed({ kind: "result" }));
    expect(effect).to.deep.include({ kind: "dropped", message: "own" });
    expect((effect as { reason: string }).reason).to.match(/^the protocol's code failed: TypeError: .*field/);
    expect(() => replicaWith(2, fail, "crashes").machine.deliver(signed({ kind: "result" }))).to.throw(
      RangeError,
      /failed: TypeError/,
    );
  });

  it("stops waiting for a request that can no longer be executed", () => {
    const { machine, replica } = replicaWith(2);
    machine.deliver(requestOf("set x 1", 0, 1));
    expect(replica.waiting).to.equal(1);
    // The client no longer needs the answers to earlier requests.
    replica.execute(batchOf(requestOf("set x 2", 0, 2, 2)));
    machine.fire("tick");
    expect(replica.waiting).to.equal(0);
  });

  it("can restart after saving a large record or a proof of a message that contains proofs", () => {
    const { machine, replica } = replicaWith(2, (_message, _from, proof) => replica.save({ kind: "heard", proof }));
    replica.save({ kind: "state", text: "x".repeat(2 << 20) });
    const { replica: other, machine: sender } = replicaWith(1);
    const votes = other.broadcast({ kind: "votes", proofs: [other.broadcast({ kind: "vote" })] });
    other.broadcast({ kind: "result", proofs: [votes] });
    machine.deliver(signedIn(sender.fire("tick")).at(-1) as Signed);
    expect(machine.records).to.have.length(2);
    expect(() => machine.restarted()).not.to.throw();
  });

  it("can restart after it receives a message with text in place of a batch", () => {
    const { machine, replica } = replicaWith(2, ({ batch }) => replica.execute(batch));
    expect(machine.deliver(signed({ kind: "decided", batch: "none" })).map(({ kind }) => kind)).to.deep.equal(["dropped"]);
    expect(() => machine.restarted()).not.to.throw();
  });

  it("needs larger quorums than a protocol that tolerates only crashes", () => {
    const quorums = (["lies", "crashes"] as const).map((tolerates) => {
      addProtocol("./test-quorum.js", { tolerates, start: () => ({ onMessage: () => undefined }) });
      const { replicasFor, quorums } = protocolNamed("./test-quorum.js");
      return [replicasFor(2), quorums(replicasFor(2), 2).quorum];
    });
    expect(quorums).to.deep.equal([
      [7, 5],
      [5, 3],
    ]);
    const wrong = { tolerates: "anything", start: () => ({ onMessage: () => undefined }) } as unknown as CustomProtocol;
    expect(() => addProtocol("./test-wrong.js", wrong)).to.throw('./test-wrong.js: tolerates must be "crashes" or "lies"');
  });
});
