import type { Principal, Signed } from "@bft/core";
import type { PbftMessage, ViewChange } from "@bft/core/pbft";
import { expect } from "chai";
import { KnownSignatures } from "../../src/runtime/replication/known-signatures.ts";
import { MEMORY_BOUNDS } from "../../src/runtime/replication/memory-bounds.ts";
import { type Envelope, TestCluster } from "../support/cluster.ts";
import { byReplica, viewChangeOf } from "../support/forge.ts";
import { Lone } from "../support/lone.ts";

const SHORT = { wholeNewViewBytes: 0 };

/** Returns a cluster whose primary has crashed after a few requests, and the receivers of each whole new-view. */
function withoutPrimary(meddle: TestCluster["meddle"] = (envelope) => [envelope]) {
  const cluster = new TestCluster({ config: SHORT });
  const whole: (readonly [from: number, to: number])[] = [];
  cluster.meddle = (envelope) => {
    const kept = meddle(envelope);
    for (const { signed, from, to } of kept) if (signed.kind === "new-view") whole.push([from.id, to.id]);
    return kept;
  };
  for (const key of ["a", "b", "c"]) cluster.ask(`set ${key} 1`);
  cluster.kill(0);
  cluster.ask("set d 1");
  return { cluster, whole };
}

const isIn = (cluster: TestCluster, id: number, view: number) =>
  cluster.status(id).view === view && cluster.status(id).viewChange === null;

describe("a large new-view", () => {
  it("is sent to one replica, and the others put it together from the view-changes", () => {
    const { cluster, whole } = withoutPrimary();
    expect([1, 2, 3].map((id) => isIn(cluster, id, 1))).to.deep.equal([true, true, true]);
    expect(whole).to.deep.equal([[1, 2]]);
  });

  it("is passed on by one replica at a time to one that lacks a view-change", () => {
    const isLost = ({ signed, to }: Envelope) => signed.kind === "view-change" && to.role === "replica" && to.id === 3;
    const { cluster, whole } = withoutPrimary((envelope) => (isLost(envelope) ? [] : [envelope]));
    cluster.runUntil(() => isIn(cluster, 3, 1));
    expect(whole).to.deep.equal([
      [1, 2],
      [1, 3],
    ]);
  });

  it("reaches everybody even if its primary dies at once", () => {
    const isLost = ({ signed, to }: Envelope) => signed.kind === "short-new-view" || (signed.kind === "new-view" && to.id === 1);
    const cluster = new TestCluster({ config: SHORT, faults: 2 });
    cluster.meddle = (envelope) => (isLost(envelope) ? [] : [envelope]);
    cluster.ask("set a 1");
    cluster.kill(0);
    cluster.submit("set b 1");
    cluster.runUntil(() => isIn(cluster, 2, 1));
    cluster.kill(1);
    cluster.runUntil(() => [3, 4, 5, 6].every((id) => isIn(cluster, id, 1)));
  });

  it("is refused if the primary has not signed it", () => {
    const primary = new Lone(1, SHORT);
    const changes = [0, 2, 3].map((id) => viewChangeOf(id, 1)) as readonly Signed<ViewChange>[];
    primary.deliver(...changes);
    const [short] = primary.said("short-new-view");
    const [own] = primary.said("view-change");
    if (short === undefined) throw new Error("the primary has announced nothing");
    const enters = (message: PbftMessage) => {
      const backup = new Lone(2, SHORT);
      backup.deliver(...changes, ...(own === undefined ? [] : [byReplica(1, own)]), byReplica(1, message));
      return backup.replica.inspect().view === 1 && backup.replica.inspect().viewChange === null;
    };
    expect(enters({ ...short, signature: short.signature.map((byte, i) => (i === 0 ? byte ^ 1 : byte)) })).to.equal(false);
    expect(enters({ ...short, viewChanges: short.viewChanges.toReversed() })).to.equal(false);
    expect(enters(short)).to.equal(true);
  });
});

describe("known signatures", () => {
  it("are checked once for each signer and message", () => {
    const checked: string[] = [];
    const verify = new KnownSignatures(2, MEMORY_BOUNDS.knownVotes.bytes()).before((signer, payload, signature) => {
      checked.push(`${signer.id} ${payload} ${signature}`);
      return payload[0] === signature[0];
    });
    const ask = (id: number, payload: number, signature: number) =>
      verify({ role: "replica", id } as Principal, Uint8Array.of(payload), Uint8Array.of(signature));
    expect([ask(0, 1, 1), ask(0, 1, 1), ask(0, 2, 1), ask(0, 2, 1), ask(1, 1, 1)]).to.deep.equal([
      true,
      true,
      false,
      false,
      true,
    ]);
    expect(checked).to.deep.equal(["0 1 1", "0 2 1", "0 2 1", "1 1 1"]);
    expect([ask(1, 3, 3), ask(0, 1, 1)], "there is room for two").to.deep.equal([true, true]);
    expect(checked.slice(4)).to.deep.equal(["1 3 3", "0 1 1"]);
  });

  it("are not kept for long messages, with which a liar could fill the memory", () => {
    let checks = 0;
    const verify = new KnownSignatures(2, MEMORY_BOUNDS.knownVotes.bytes()).before(() => ++checks > 0);
    for (const _ of [1, 2]) verify({ role: "replica", id: 0 } as Principal, new Uint8Array(2000), Uint8Array.of(1));
    expect(checks).to.equal(2);
  });
});
