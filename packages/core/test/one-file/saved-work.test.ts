import { NOTHING_SAVED, type ReplicaId, replicaPrincipal, SERVICES, type Service } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import type { Message, Replica } from "../../src/runtime/one-file/interface.ts";
import type { Status } from "../../src/runtime/one-file/replica/messages.ts";
import { Certified } from "../../src/runtime/one-file/replica/values.ts";
import { batchNamed } from "../support/forge.ts";
import { certified, reasonsIn, replicaWith, saying, vote } from "../support/hosted.ts";
import { portsOf } from "../support/keys.ts";
import { effectsIn } from "../support/lone-replica.ts";

describe("the host of a protocol with certificates saves work, and", () => {
  for (const skipsLateVotes of [true, false])
    it(`${skipsLateVotes ? "drops" : "delivers"} a vote for a certificate that exists, with skipsLateVotes: ${skipsLateVotes}`, () => {
      const { hosted } = replicaWith((replica) => ({ advance: () => void replica.certificate("qc", vote) }), {
        skipsLateVotes,
      });
      hosted.hear([0, vote], [1, vote], [2, vote], [0, { ...vote, view: 2 }], [0, vote]);
      expect(reasonsIn(hosted.machine.effects)).to.deep.equal(skipsLateVotes ? ["already-proven"] : []);
    });

  it("runs the rules for a further request only if they can notice it", () => {
    const runsFor = (look: (replica: Replica) => unknown) => {
      let runs = 0;
      const { hosted } = replicaWith((replica) => ({ advance: () => void [look(replica), runs++] }));
      runs = 0;
      for (const timestamp of [1, 2, 3]) hosted.ask("a", timestamp);
      return runs;
    };
    expect([runsFor(({ isBusy }) => isBusy), runsFor(({ waiting }) => waiting)]).to.deep.equal([1, 3]);
    expect(runsFor((replica) => replica.take())).to.equal(3);
  });

  it("does not check the votes in a certificate that it has already heard or told", () => {
    const { name, hosted } = replicaWith((replica) => ({ advance: () => replica.tell(vote) }));
    const checked: number[] = [];
    const ports = portsOf(replicaPrincipal(3 as ReplicaId));
    const verify: typeof ports.verify = (signer, ...signed) => checked.push(signer.id) > 0 && ports.verify(signer, ...signed);
    const machine = protocolNamed(name).replica(
      hosted.machine.config,
      { ...ports, verify },
      SERVICES.get("kv") as Service,
      NOTHING_SAVED,
    );
    machine.step({ kind: "start" });
    for (const signed of [saying(0, vote), saying(2, { kind: "proof", qc: certified("qc", vote, [0, 1, 3]) })])
      machine.step({ kind: "message", signed, via: signed.signer });
    expect(checked).to.deep.equal([1]);
  });

  it("still waits for the disk before it tells anything, and at a checkpoint", () => {
    const { hosted } = replicaWith((replica) => ({
      onMessage(message: Message) {
        if (message.kind === "propose") replica.tell(vote);
        if (message.kind === "decided") replica.execute(message["batch"], message);
      },
    }));
    hosted.hear([0, { kind: "propose" }]);
    for (let i = 1; i <= 8; i++) hosted.hear([0, { kind: "decided", batch: batchNamed("a", i) }]);
    const syncs = effectsIn(hosted.machine.effects, "persist").map(({ sync }) => sync);
    expect(syncs).to.deep.equal([true, ...Array(7).fill(false), true]);
  });

  it("still refuses a certificate in which a known vote has another replica's signature", () => {
    const { hosted, replicas } = replicaWith(() => ({ advance() {} }));
    hosted.hear([0, vote], [1, vote]);
    const votes = [0, 1, 2].map((from) => ({ ...saying(from, vote), from, message: vote }));
    const stolen = votes.map((each) => (each.from === 1 ? { ...each, signature: saying(0, vote).signature } : each));
    hosted.hear([2, { kind: "proof", qc: new Certified("qc", ["view"], vote, stolen) }]);
    expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["malformed"]);
    hosted.hear([2, { kind: "proof", qc: certified("qc", vote) }]);
    expect(replicas[0]?.heard({ kind: "proof" }).size).to.equal(1);
  });

  it("answers without waiting for the disk only if the decision has a proof that no liar can forge", () => {
    const syncs = (tolerates: "lies" | "crashes", isProven: boolean) => {
      const { hosted } = replicaWith(
        (replica) => ({ onMessage: (message) => replica.execute(message["batch"], isProven ? message : undefined) }),
        { tolerates },
      );
      hosted.hear([0, { kind: "decided", batch: batchNamed("a") }]);
      return effectsIn(hosted.machine.effects, "persist").map(({ sync }) => sync);
    };
    expect([syncs("lies", true), syncs("lies", false), syncs("crashes", true)]).to.deep.equal([[false], [true], [true]]);
  });

  it("asks for the votes again if a power failure has undone such a decision", () => {
    const { hosted } = replicaWith(
      (replica) => ({
        onMessage({ kind, batch }) {
          if (kind === "propose") replica.tell({ kind: "vote", view: 0, seq: 1, digest: batch.digest });
          if (kind === "decided") replica.execute(batch, { kind, batch });
        },
      }),
      { phases: ["propose", "vote"] },
    );
    hosted.hear([0, { kind: "propose", batch: batchNamed("a") }]);
    const synced = hosted.machine.records;
    hosted.hear([0, { kind: "decided", batch: batchNamed("a") }]);
    const getsStuck = (records: readonly Uint8Array[]) => {
      const restarted = hosted.machine.restarted(records);
      for (let i = 0; i < 8; i++) restarted.fire("status");
      return restarted.said("status").some((status) => (status as Status).isStuck);
    };
    expect([getsStuck(synced), getsStuck(hosted.machine.records)]).to.deep.equal([true, false]);
  });
});
