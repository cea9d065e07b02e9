import { type Principal, replicaPrincipal } from "@bft/core";
import { type Claimed, type FetchBatch, type Request, readBatch } from "@bft/core/pbft";
import { expect } from "chai";
import type { Envelope } from "../../core/test/support/cluster.ts";
import { byReplica, ports } from "../../core/test/support/forge.ts";
import { clusterWith, ofKind, refusals } from "./support.ts";

/** The requests in the batch of a proposal. */
function requestsIn({ signed }: ReturnType<typeof ofKind<"pre-prepare">>[number]): readonly Claimed<Request>[] {
  const { attachment } = signed;
  return attachment === null ? [] : (readBatch(attachment, ports.hash(attachment))?.requests ?? []);
}

const proposals = (sent: readonly Envelope[]) => ofKind(sent, "pre-prepare");
const receiversOf = (messages: readonly { readonly to: number }[]) => [...new Set(messages.map(({ to }) => to))].sort();
const client = (id: number) => ({ role: "client", id }) as Principal;

/** The sequence number, the view and the number of requests of each batch that replica 1 executed. */
const executedBy1 = (cluster: ReturnType<typeof clusterWith>["cluster"]) =>
  cluster.effectsOf(1, "executed").map(({ seq, view, requests }) => [seq, view, requests.length]);

describe("lies about proposals", () => {
  it("`silent-primary` sends no proposals as the primary, but still votes when it is a backup", () => {
    const { cluster, sent } = clusterWith(0, "silent-primary");
    expect(cluster.ask("set x 1").view).to.equal(1);
    expect(proposals(sent)).to.deep.equal([]);
    expect(ofKind(sent, "prepare").map(({ message }) => message.view)).to.include(1);
  });

  it("`silent-primary` sends no new-view message", () => {
    const { cluster, sent } = clusterWith(1, "silent-primary");
    cluster.kill(0);
    expect(cluster.ask("set x 1").view).to.equal(2);
    expect(cluster.effectsOf(1, "view-entered").map(({ view }) => view)).to.deep.equal([1, 2]);
    expect(ofKind(sent, "new-view")).to.deep.equal([]);
  });

  it("`wrong-batch` sends batches that do not match the signed digest", () => {
    const { cluster, sent } = clusterWith(0, "wrong-batch");
    expect(cluster.ask("set x 1").view).to.equal(1);
    expect(proposals(sent)).not.to.deep.equal([]);
    for (const proposal of proposals(sent)) {
      expect(requestsIn(proposal)).not.to.deep.equal([]);
      expect(ports.hash(proposal.signed.attachment as Uint8Array)).not.to.equal(proposal.message.digest);
    }
    for (const backup of [1, 2, 3]) expect(refusals(cluster, backup)).to.include("batch-digest-mismatch");
  });

  it("after `seq-gap`, the next primary fills the gap with a null request", () => {
    const { cluster, sent } = clusterWith(0, "seq-gap");
    expect(cluster.ask("set x 1")).to.include({ view: 1, seq: 2 });
    const numbers = proposals(sent).filter(({ message }) => message.view === 0);
    expect(new Set(numbers.map(({ message }) => message.seq))).to.deep.equal(new Set([2]));
    expect(executedBy1(cluster)).to.deep.equal([
      [1, 1, 0],
      [2, 0, 1],
    ]);
  });

  it("`seq-jump` skips to a sequence number within or beyond the window", () => {
    const jumps = new Set<number>();
    for (let seed = 1; seed <= 12; seed++) {
      const { cluster, sent } = clusterWith(0, "seq-jump", { seed });
      cluster.submit("set x 1");
      cluster.settle();
      const jumped = proposals(sent)[0]?.message.seq as number;
      jumps.add(jumped);
      if (jumped > 16) expect(refusals(cluster, 2)).to.include("above-window");
      expect(cluster.effectsOf(2, "executed")).to.deep.equal([]);
    }
    expect(jumps).to.deep.equal(new Set([9, 25, 1_000_001, Number.MAX_SAFE_INTEGER]));
  });

  it("`seq-off-by-one` sends one backup a sequence number that is too high", () => {
    const { cluster, sent } = clusterWith(0, "seq-off-by-one");
    const { view, digest } = { view: cluster.ask("set x 1").view, digest: proposals(sent)[0]?.message.digest };
    expect(view).to.equal(0);
    cluster.run(1_000);
    const copies = proposals(sent).filter(({ message }) => message.digest === digest);
    const [lied, honest] = [2, 1].map((seq) => receiversOf(copies.filter(({ message }) => message.seq === seq)));
    expect(lied).to.have.length(1);
    expect([...(lied ?? []), ...(honest ?? [])].sort()).to.deep.equal([1, 2, 3]);
    expect(cluster.status(lied?.[0] as number).lastExecuted, "the victim catches up").to.equal(1);
  });

  it("`view-off-by-one` signs proposals for the wrong view", () => {
    const { cluster, sent } = clusterWith(0, "view-off-by-one");
    cluster.submit("set x 1");
    cluster.settle();
    expect(new Set(proposals(sent).map(({ message }) => message.view))).to.deep.equal(new Set([1]));
    for (const backup of [1, 2, 3]) expect(refusals(cluster, backup)).to.include("view-ahead");
  });

  for (const [faults, receivers] of [
    [1, 1],
    [2, 3],
  ] as const)
    it(`\`too-few\` sends each proposal to only ${receivers} of ${3 * faults} backups`, () => {
      const { cluster, sent } = clusterWith(0, "too-few", { faults });
      expect(cluster.ask("set x 1").view).to.equal(1);
      expect(receiversOf(proposals(sent).filter(({ message }) => message.view === 0))).to.have.length(receivers);
      expect(executedBy1(cluster).map(([, view]) => view)).to.deep.equal([1]);
    });

  it("`withhold-body` withholds the batch from some or all backups", () => {
    const bodies = new Set<number>();
    for (let seed = 1; seed <= 8; seed++) {
      const { cluster, sent } = clusterWith(0, "withhold-body", { seed });
      cluster.submit("set x 1");
      cluster.settle();
      expect(receiversOf(proposals(sent))).to.deep.equal([1, 2, 3]);
      const withBody = proposals(sent).filter(({ signed }) => signed.attachment !== null).length;
      bodies.add(withBody);
      expect(cluster.effectsOf(1, "executed")).to.have.length(withBody === 0 ? 0 : 1);
      const { seq, digest } = proposals(sent)[0]?.message ?? {};
      cluster.deliver(0, byReplica<FetchBatch>(3, { kind: "fetch-batch", seq, digest } as FetchBatch) as never);
      expect(ofKind(sent, "batch")).to.deep.equal([]);
    }
    expect(bodies).to.deep.equal(new Set([0, 2]));
  });

  it("`invent-operation` proposes a request that no client signed", () => {
    const signedByLiar = new Set<boolean>();
    const timestamps = new Set<number>();
    const reasons = new Set<string>();
    for (let seed = 1; seed <= 8; seed++) {
      const { cluster, sent } = clusterWith(0, "invent-operation", { seed });
      cluster.submit("set x 1");
      cluster.settle();
      const proposed = proposals(sent).flatMap((proposal) => requestsIn(proposal as never) as Claimed<Request>[]);
      const invented = proposed.find(({ payload, signature }) => !ports.verify(client(0), payload, signature));
      if (invented === undefined) throw new Error(`seed ${seed}: every proposed request has its client's signature`);
      timestamps.add(invented.message.timestamp);
      signedByLiar.add(ports.verify(replicaPrincipal(0 as never), invented.payload, invented.signature));
      for (const id of [1, 2, 3]) for (const reason of refusals(cluster, id)) reasons.add(reason);
    }
    expect(timestamps, "changed operations, and one more request").to.deep.equal(new Set([1, 2]));
    expect(reasons).to.include("request-signature-invalid");
    expect(signedByLiar).to.deep.equal(new Set([true, false]));
  });

  it("`repeat-request` cannot make a replica execute a request twice", () => {
    const { cluster, sent } = clusterWith(0, "repeat-request");
    for (const n of [1, 2, 3]) expect(cluster.ask(`set x ${n}`).view).to.equal(0);
    const third = proposals(sent).find(({ message }) => message.seq === 3);
    expect(requestsIn(third as never).map(({ message }) => message.timestamp)).to.deep.equal([1, 2, 3]);
    expect(executedBy1(cluster)).to.deep.equal([
      [1, 0, 1],
      [2, 0, 1],
      [3, 0, 1],
    ]);
  });

  it("as the primary, `censor` proposes only one client's requests", () => {
    const { cluster, sent } = clusterWith(0, "censor");
    cluster.submit("set x 1", 0);
    expect(cluster.ask("set y 1", 1).view).to.equal(0);
    cluster.runUntil(() => cluster.accepted(0) > 0);
    const proposed = proposals(sent).flatMap((proposal) => requestsIn(proposal).map(({ message }) => message.client));
    expect(new Set(proposed)).to.deep.equal(new Set([1]));
    expect(cluster.outcomes.get(0)?.[0]?.view).to.equal(1);
  });

  it("as a backup, `censor` relays only one client's requests", () => {
    const { cluster, sent } = clusterWith(2, "censor");
    const record = cluster.meddle;
    cluster.meddle = (envelope) => (envelope.from.role === "client" && envelope.to.id !== 2 ? [] : record(envelope));
    for (const id of [0, 1]) cluster.submit("set x 1", id);
    cluster.run(400);
    expect(new Set(ofKind(sent, "request").map(({ message }) => message.client))).to.deep.equal(new Set([1]));
  });

  it("`slow-primary` delays each proposal by 80% of the timeout", () => {
    const { cluster, sent } = clusterWith(0, "slow-primary");
    const times: number[] = [];
    const record = cluster.meddle;
    cluster.meddle = (envelope) => {
      const before = proposals(sent).length;
      const result = record(envelope);
      if (proposals(sent).length > before) times.push(cluster.now);
      return result;
    };
    expect(cluster.ask("set x 1").view).to.equal(0);
    expect(times).to.deep.equal([800, 800, 800]);
    expect(cluster.now).to.equal(800);
  });

  it("backups replace `slow-primary` after 16 late requests", () => {
    const { cluster } = clusterWith(0, "slow-primary");
    const views = Array.from({ length: 17 }, (_, i) => cluster.ask(`set x ${i}`).view as number);
    expect(views.slice(0, 16)).to.deep.equal(new Array(16).fill(0));
    expect(views[16]).to.equal(1);
    const before = cluster.now;
    for (let i = 0; i < 20; i++) cluster.ask(`set y ${i}`);
    expect(cluster.now - before).to.be.lessThan(800);
  });
});
