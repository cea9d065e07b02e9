import { type ClientId, clientPrincipal, type ReplicaId, replicaPrincipal, type Signed } from "@bft/core";
import type { PrePrepare, Request } from "@bft/core/pbft";
import { expect } from "chai";
import { TestCluster } from "../support/cluster.ts";
import { batchOf, commitOf, prePrepareOf, prepareOf, requestOf, signAs, slotOf } from "../support/forge.ts";
import { droppedIn, Lone, messagesIn } from "../support/lone.ts";

const relaysIn = (effects: Parameters<typeof messagesIn>[0]) =>
  effects.flatMap((effect) => (effect.kind === "send" && effect.signed.kind === "request" ? [effect.to as number] : []));

describe("§4.1: requests", () => {
  it("the primary proposes a client's request immediately", () => {
    const effects = new Lone(0).deliver(requestOf("set x 1"));
    expect(messagesIn(effects, "pre-prepare").map(({ view, seq }) => [view, seq])).to.deep.equal([[0, 1]]);
  });

  // §4.1: "otherwise, … it relays the request to the primary"
  it("a backup relays a request to the primary and starts the view-change timer", () => {
    const lone = new Lone(2);
    const effects = lone.deliver(requestOf("set x 1"));
    expect(relaysIn(effects)).to.deep.equal([0]);
    expect(lone.timers.get("view-change")).to.equal(1000);
  });

  it("the primary also proposes a request that a backup relays", () => {
    const effects = new Lone(0).deliverVia(replicaPrincipal(2 as ReplicaId), requestOf("set x 1"));
    expect(messagesIn(effects, "pre-prepare")).to.have.lengthOf(1);
  });

  it("a backup doesn't relay a request that another replica relayed", () => {
    const effects = new Lone(1).deliverVia(replicaPrincipal(2 as ReplicaId), requestOf("set x 1"));
    expect([relaysIn(effects), droppedIn(effects)]).to.deep.equal([[], ["not-primary"]]);
  });

  it("a second copy of a request is neither proposed nor relayed", () => {
    const backup = new Lone(2);
    backup.deliver(requestOf("set x 1"));
    expect(relaysIn(backup.deliver(requestOf("set x 1")))).to.deep.equal([]);
    expect(relaysIn(backup.fire("status"))).to.deep.equal([0]);
    const primary = new Lone(0);
    primary.deliver(requestOf("set x 1"), requestOf("set x 1"));
    expect(primary.said("pre-prepare")).to.have.lengthOf(1);
  });

  // §4.1: "if the request has already been processed, the replicas simply re-send the reply"
  it("a replica answers a repeated request with the stored reply", () => {
    const cluster = new TestCluster();
    const { results, seq } = cluster.ask("set x 1");
    const again = cluster.deliver(2, requestOf("set x 1", 0, 1));
    expect(messagesIn(again, "reply").map((reply) => [reply.timestamp, reply.seq, reply.results])).to.deep.equal([
      [1, seq, results],
    ]);
  });

  describe("replies to a batch (unlike in §4.1, only small batches are answered by every replica)", () => {
    /** Returns requests from different clients, each of which asks these replicas to reply. */
    const asking = (requests: number, repliers: readonly number[] | null) =>
      Array.from({ length: requests }, (_, client) => {
        const { message } = requestOf("set x 1", client, 1);
        return signAs(clientPrincipal(client as ClientId), { ...message, repliers: repliers as readonly ReplicaId[] | null });
      });
    /**
     * Returns the clients to which replica 1 replies when it executes the requests. `before` can deliver requests to the replica
     * first.
     */
    const repliedTo = (requests: ReturnType<typeof asking>, before: (lone: Lone) => void = () => {}) => {
      const lone = new Lone(1, { clients: 8 });
      before(lone);
      lone.deliver(...slotOf(0, 1, batchOf(...requests), 1));
      return lone.said("reply").map(({ client }) => client as number);
    };

    it("after a large batch, a replica doesn't reply if the client wants replies only from others", () => {
      expect(repliedTo(asking(5, [0, 2]))).to.deep.equal([]);
    });

    it("a replica replies if the client wants replies from all replicas or from this one", () => {
      expect(repliedTo(asking(5, [0, 1]))).to.deep.equal([0, 1, 2, 3, 4]);
      expect(repliedTo(asking(5, null))).to.deep.equal([0, 1, 2, 3, 4]);
    });

    it("every replica replies to a batch of up to four requests", () => {
      expect(repliedTo(asking(4, [0, 2]))).to.deep.equal([0, 1, 2, 3]);
    });

    it("a replica also replies if it received the request directly from the client", () => {
      const requests = asking(5, [0, 2]);
      expect(repliedTo(requests, (lone) => lone.deliver(requests[3] as Signed<Request>))).to.deep.equal([3]);
    });

    it("a direct request gets a reply even if a relayed copy arrived first", () => {
      const primary = new Lone(0, { clients: 8, pipelineDepth: 1 });
      const commit = () => {
        const { seq, digest } = primary.said("pre-prepare").at(-1) as PrePrepare;
        for (const id of [1, 2]) primary.deliver(prepareOf(id, 0, seq, digest), commitOf(id, 0, seq, digest));
      };
      const [first, ...others] = asking(6, [1, 2]) as [Signed<Request>, ...Signed<Request>[]];
      primary.deliver(first);
      for (const request of others) primary.deliverVia(replicaPrincipal(3 as ReplicaId), request);
      primary.deliver(others[2] as Signed<Request>);
      commit();
      expect(primary.said("reply").map(({ client }) => client as number)).to.deep.equal([0]);
      commit();
      expect(primary.said("reply").map(({ client }) => client as number)).to.deep.equal([0, 3]);
    });

    it("a replica that sent no reply sends one when the client repeats the request", () => {
      const requests = asking(5, [0, 2]);
      const lone = new Lone(1, { clients: 8 });
      lone.deliver(...slotOf(0, 1, batchOf(...requests), 1));
      expect(lone.said("reply")).to.deep.equal([]);
      lone.deliver(requests[3] as Signed<Request>);
      expect(lone.said("reply").map(({ client }) => client as number)).to.deep.equal([3]);
    });
  });

  it("a request that is committed several times executes only once", () => {
    const lone = new Lone(1, {});
    const request = requestOf("set x 1");
    lone.deliver(...slotOf(0, 1, batchOf(request, request), 1), ...slotOf(0, 2, batchOf(request), 1));
    const executed = lone.effects.flatMap((effect) => (effect.kind === "executed" ? [effect.requests.length] : []));
    expect(executed).to.deep.equal([1, 0]);
    expect(lone.said("reply")).to.have.lengthOf(1);
  });

  it("only the first of two requests with the same timestamp executes", () => {
    const lone = new Lone(1);
    lone.deliver(...slotOf(0, 1, batchOf(requestOf("set x 1")), 1), ...slotOf(0, 2, batchOf(requestOf("set x 2")), 1));
    expect(lone.said("reply").map(({ results }) => results)).to.deep.equal([[{ ok: true, value: "ok" }]]);
  });

  it("a request's operations execute in order and return one result each", () => {
    const { results } = new TestCluster().ask(["set x 1", "get x", "cas x 1 2", "frob", "get x"]);
    expect(results.map(({ ok, value }) => [ok, ok ? value : "refused"])).to.deep.equal([
      [true, "ok"],
      [true, "1"],
      [true, "yes"],
      [false, "refused"],
      [true, "2"],
    ]);
  });

  it("a client's requests can execute out of timestamp order (unlike the paper)", () => {
    const lone = new Lone(1);
    lone.deliver(...slotOf(0, 1, batchOf(requestOf("set x 3", 0, 3), requestOf("set x 1", 0, 1), requestOf("get x", 0, 2)), 1));
    expect(lone.said("reply").map(({ timestamp, results }) => [timestamp, results[0]?.value])).to.deep.equal([
      [3, "ok"],
      [1, "ok"],
      [2, "1"],
    ]);
  });

  /** Repeats each request, and checks whether the replica still has its reply. */
  const expectReplies = (lone: Lone, kept: Readonly<Record<number, boolean>>) => {
    for (const [timestamp, isKept] of Object.entries(kept)) {
      const effects = lone.deliver(requestOf("set x 1", 0, Number(timestamp)));
      expect([droppedIn(effects), messagesIn(effects, "reply").length], `timestamp ${timestamp}`).to.deep.equal([
        [isKept ? "request-already-executed" : "request-too-old"],
        isKept ? 1 : 0,
      ]);
    }
  };

  it("a replica discards replies that the client no longer needs (unlike the paper)", () => {
    const lone = new Lone(1);
    const requests = [5, 6, 7].map((timestamp) => requestOf("set x 1", 0, timestamp, timestamp === 7 ? 6 : 0));
    lone.deliver(...slotOf(0, 1, batchOf(...requests), 1));
    expectReplies(lone, { 5: false, 6: true, 7: true });
  });

  it("a replica drops a request that is older than the oldest stored reply", () => {
    const lone = new Lone(1, { clientWindow: 2 });
    const requests = [5, 6, 7].map((timestamp) => requestOf("set x 1", 0, timestamp));
    lone.deliver(...slotOf(0, 1, batchOf(...requests), 1));
    // The reply to 7 displaced the one to 5, and request 4 never arrived.
    expectReplies(lone, { 4: false, 5: false, 6: true, 7: true });
  });

  describe("limits", () => {
    it("a replica queues at most `clientWindow` direct requests from each client", () => {
      const lone = new Lone(2, { clientWindow: 3 });
      const dropped = [1, 2, 3, 4, 5].map((timestamp) => droppedIn(lone.deliver(requestOf("set x 1", 0, timestamp))));
      expect(dropped).to.deep.equal([[], [], [], ["client-window-full"], ["client-window-full"]]);
      expect(lone.replica.inspect().queued).to.equal(3);
      expect(droppedIn(lone.deliver(requestOf("set x 1", 1, 1))), "another client has its own window").to.deep.equal([]);
    });

    it("a client that floods the primary can still send requests through a backup", () => {
      const lone = new Lone(0, { clientWindow: 2, pipelineDepth: 1 });
      lone.deliver(...[1, 2, 3].map((timestamp) => requestOf("set x 1", 0, timestamp)));
      const effects = lone.deliverVia(replicaPrincipal(2 as ReplicaId), requestOf("set x 1", 0, 9));
      expect(droppedIn(effects)).to.deep.equal([]);
    });

    it("a client that sends large requests leaves as much memory free as it uses", () => {
      const lone = new Lone(2, { clients: 40, clientWindow: 64, batchBytesMax: 1 << 20, operationBytesMax: 65_536 });
      const operations = Array.from({ length: 15 }, () => "x".repeat(65_000));
      /** Returns how many requests of a client the replica accepts. */
      const accepted = (client: number) => {
        for (let timestamp = 1; timestamp <= 20; timestamp++)
          if (droppedIn(lone.deliver(requestOf(operations, client, timestamp)))[0] === "client-window-full") return timestamp - 1;
        return 20;
      };
      expect([0, 1, 2].map(accepted)).to.deep.equal([4, 2, 1]);
      expect(droppedIn(lone.deliver(requestOf("set x 1", 3)))).to.deep.equal([]);
    });

    it("an executed request makes room for another one", () => {
      const lone = new Lone(1, { clientWindow: 1 });
      const request = requestOf("set x 1");
      lone.deliver(request);
      lone.deliver(...slotOf(0, 1, batchOf(request), 1));
      expect(droppedIn(lone.deliver(requestOf("set x 2", 0, 2)))).to.deep.equal([]);
    });

    for (const [title, operations] of [
      ["too many operations", Array.from({ length: 17 }, () => "x")],
      ["an overlong operation", ["x".repeat(1025)]],
      ["an operation with too many UTF-8 bytes", ["é".repeat(513)]],
    ] as const)
      it(`a request must not contain ${title}`, () => {
        const { message, signer } = requestOf(operations);
        expect(new Lone(0).replica.reasonToDrop(signer, message)).to.equal("request-too-large");
      });

    it("backups accept a batch that contains the largest allowed request", () => {
      const cluster = new TestCluster({ config: { batchOperationsMax: 64, operationBytesMax: 1024, batchBytesMax: 65_536 } });
      const { results } = cluster.ask(Array.from({ length: 64 }, () => "x".repeat(1024)));
      expect(results).to.have.lengthOf(64);
      expect(cluster.status(1).view).to.equal(0);
    });
  });

  it("a client cannot send requests in another client's name", () => {
    const { message } = requestOf("set x 1", 0);
    expect(new Lone(0).replica.reasonToDrop(clientPrincipal(1 as ClientId), message)).to.equal("not-from-the-client");
  });

  it("a backup rejects a proposal that contains a forged request", () => {
    const request = requestOf("set x 1");
    const lone = new Lone(1);
    const forged = { ...request, signature: new Uint8Array(64) };
    expect(droppedIn(lone.deliver(prePrepareOf(0, 1, batchOf(forged))))).to.deep.equal(["request-signature-invalid"]);
    lone.deliver(request);
    // The replica ignores proposals from that primary until the next status interval.
    lone.fire("status");
    expect(droppedIn(lone.deliver(prePrepareOf(0, 1, batchOf(forged)))), "even if it knows the genuine request").to.deep.equal([
      "request-signature-invalid",
    ]);
    lone.fire("status");
    expect(droppedIn(lone.deliver(prePrepareOf(0, 1, batchOf(request))))).to.deep.equal([]);
  });
});
