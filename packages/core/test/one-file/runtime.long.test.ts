import { type MessageBase, type ReplicaId, replicaPrincipal, type SeqNum, type SessionId } from "@bft/core";
import { claimOf, makeBatch } from "@bft/core/pbft";
import { type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import type { Message, Replica, Rules } from "../../src/runtime/one-file/interface.ts";
import type { Status } from "../../src/runtime/one-file/replica/messages.ts";
import { Writer } from "../../src/runtime/one-file/replica/values.ts";
import { EMPTY_DIGEST } from "../../src/runtime/replication/batch.ts";
import { joinRequest } from "../../src/runtime/replication/joining.ts";
import { ReplicatedState } from "../../src/runtime/replication/replicated-state.ts";
import { batchNamed, ports, requestOf, signAs } from "../support/forge.ts";
import { certified, OneFileReplica, reasonsIn, replicaWith, saying, signedBy, vote } from "../support/hosted.ts";
import { effectsIn, messagesIn } from "../support/lone-replica.ts";

describe("the host of a protocol with certificates", () => {
  const forged: Readonly<Record<string, Message>> = {
    "too few votes": { kind: "proof", qc: certified("qc", vote, [0, 1]) },
    "the same vote three times": { kind: "proof", qc: certified("qc", vote, [0, 0, 0]) },
    "votes of another kind": { kind: "proof", qc: certified("qc", { kind: "wish", view: 1 }) },
    "an invented object": { kind: "proof", qc: { view: 1, votes: [] } },
    "a list of certificates": { kind: "proof", all: [certified("qc", vote)] },
    "an invented batch": { kind: "proof", batch: { digest: "00" } },
    "a vote without its common fields": { kind: "vote" },
  };
  for (const [what, message] of Object.entries(forged))
    it(`drops a message with ${what}`, () => {
      const { hosted } = replicaWith(() => ({ onMessage: () => expect.fail("the message was delivered") }));
      hosted.hear([0, message]);
      expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["malformed"]);
    });

  it("delivers a certificate with the common fields of its votes", () => {
    const views: number[] = [];
    const { hosted } = replicaWith(() => ({ onMessage: ({ qc }) => void views.push(qc.view, qc.votes.length) }));
    hosted.hear([0, { kind: "proof", qc: certified("qc", vote) }]);
    expect(views).to.deep.equal([1, 3]);
  });

  it("ignores a replica until the next status interval if it has caused many signature checks in vain", () => {
    const views: number[] = [];
    const { hosted } = replicaWith(() => ({
      accepts: ({ kind, view, qc }) => kind === "vote" || view === qc.view,
      onMessage: ({ view }) => void views.push(view),
    }));
    const proof = (view: number, proven: number) => ({ kind: "proof", view, qc: certified("qc", { ...vote, view: proven }) });
    for (let view = 1; view <= 100; view++) hosted.hear([0, proof(0, view)], [1, proof(view + 100, view + 100)]);
    expect(views).to.have.lengthOf(100);
    expect(new Set(reasonsIn(hosted.machine.effects))).to.deep.equal(new Set(["refused", "budget-exceeded"]));
    hosted.hear([0, proof(1, 1)]);
    hosted.fire("status");
    hosted.hear([0, proof(2, 2)]);
    expect(views.slice(100)).to.deep.equal([2]);
  });

  it("answers only some of a replica's questions in a status interval, and does not even read the others", () => {
    const { machine } = replicaWith(() => ({ advance() {} })).hosted;
    const question = signedBy(0, { kind: "fetch-decisions", after: 0 as SeqNum });
    const unread = () => machine.replica.reasonToLeaveUnread?.(question.signer, question)?.reason;
    for (let i = 0; i < 40; i++) machine.deliver(question);
    expect([machine.said("status").length, unread()]).to.deep.equal([32, "budget-exceeded"]);
    machine.fire("status");
    expect(unread()).to.equal(undefined);
  });

  it("says later that it is stuck if batches usually take several status intervals", () => {
    const intervalsUntilStuck = (usual: number) => {
      const { hosted } = replicaWith((replica) => ({ onMessage: ({ batch }) => replica.execute(batch) }));
      const isStuck = () => messagesIn(hosted.machine.fire("status"), "status").some((status) => (status as Status).isStuck);
      hosted.ask("a");
      for (let i = 0; i < usual; i++) isStuck();
      hosted.hear([0, { kind: "decided", batch: batchNamed("a", 1) }]);
      hosted.ask("b", 2);
      return Array.from({ length: 8 }, isStuck).indexOf(true);
    };
    expect(intervalsUntilStuck(2)).to.be.greaterThan(intervalsUntilStuck(0));
  });

  it("judges the votes in a certificate as if they had arrived alone", () => {
    const heard: Message[] = [];
    const { hosted } = replicaWith(() => ({
      accepts({ kind, id }) {
        if (kind === "vote" && typeof id !== "string") throw new TypeError("a vote needs an id");
        return id !== "false";
      },
      onMessage: (message) => void heard.push(message),
    }));
    hosted.hear([0, { kind: "proof", qc: certified("qc", { ...vote, id: "false" }) }]);
    hosted.hear([0, { kind: "proof", qc: certified("qc", vote) }]);
    expect(reasonsIn(hosted.machine.effects)).to.deep.equal([
      "malformed",
      "the protocol's code failed: TypeError: a vote needs an id",
    ]);
    hosted.hear([0, { kind: "proof", qc: certified("qc", { ...vote, id: "right" }) }]);
    expect(heard).to.have.length(1);
  });

  it("recognizes an empty batch by its digest", () => {
    expect(makeBatch([], ports).digest).to.equal(EMPTY_DIGEST);
  });

  it("undoes everything that a message has changed if the protocol's code throws an error", () => {
    const { hosted, replicas } = replicaWith((replica) => {
      const my = replica.remember({ heard: 0 });
      return {
        onMessage({ kind, bad }) {
          if (kind !== "news") return;
          my.heard += 1;
          replica.tell({ kind: "answer", heard: my.heard });
          if (bad) throw new Error("bad");
        },
      };
    });
    expect(hosted.hear([0, { kind: "news", bad: true }])).to.deep.equal([]);
    expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["the protocol's code failed: Error: bad"]);
    expect(replicas[0]?.heard({ kind: "news" }).size).to.equal(0);
    expect(hosted.hear([1, { kind: "news", bad: false }])).to.deep.equal([{ kind: "answer", heard: 1 }]);
  });

  it("stops a protocol that never comes to rest", () => {
    const endless = (replica: Replica) => {
      const my = replica.remember({ turns: 0 });
      return {
        advance() {
          my.turns += 1;
        },
      };
    };
    expect(() => replicaWith(endless)).to.throw(RangeError, /advance\(\) never comes to rest; it keeps changing turns/);
  });

  it("refuses rules that could never do anything, such as a misspelt one", () => {
    const misspelt = () => ({ accepts: () => true, advanse() {} }) as Rules;
    expect(() => replicaWith(misspelt)).to.throw(
      RangeError,
      /must return an object with the rule advance\(\), but has returned accepts, advanse/,
    );
    expect(() => replicaWith(() => undefined as unknown as Rules)).to.throw(RangeError, /but has returned nothing/);
  });

  it("remembers after a restart what was assigned and told", () => {
    const { hosted, replicas } = replicaWith((replica) => {
      const my = replica.remember({ best: null as Message | null, seen: 0 });
      return {
        onMessage({ kind, qc }) {
          if (kind !== "proof") return;
          my.best = qc;
          my.seen += 1;
          replica.tell({ kind: "vote", view: my.seen });
        },
      };
    });
    hosted.hear([0, { kind: "proof", qc: certified("qc", vote) }]);
    const restarted = hosted.machine.restarted();
    const replica = replicas[1] as Replica;
    expect(restarted.status.lastExecuted).to.equal(0);
    expect(replica.remember({ seen: 0 }).seen).to.equal(1);
    expect(replica.remember({ best: null as Message | null }).best?.["votes"]).to.have.length(3);
    expect([...replica.heard({ kind: "vote" })]).to.deep.equal([[3, { kind: "vote", view: 1 }]]);
  });

  it("says nothing for a replica that has lost its disk", () => {
    const { name } = replicaWith((replica) => ({ advance: () => replica.tell({ kind: "vote", view: 1 }) }));
    expect(new OneFileReplica(name, 3).machine.said("own" as never)).to.have.length(1);
    const lost = new OneFileReplica(name, 3, { state: null, records: [], lost: true });
    expect(lost.machine.said("own" as never)).to.have.length(0);
    expect(lost.machine.said("request" as never), "it asks to join again").to.have.length(1);
  });

  it("shows lies the messages of the protocol, and sends what they return", () => {
    const { plain } = protocolNamed(replicaWith(() => ({ advance() {} })).name);
    const truth = saying(1, { kind: "proof", view: 7, qc: certified("qc", vote) }).message;
    const seen = plain?.read(truth) as Message;
    expect([seen.kind, seen["view"]]).to.deep.equal(["proof", 7]);
    expect(plain?.write(seen, truth)).to.deep.equal(truth);
    const lie = plain?.write({ ...seen, view: 8 } as Message, truth);
    const views: number[] = [];
    const { hosted } = replicaWith(() => ({ onMessage: ({ view, qc }) => void views.push(view, qc.view) }));
    hosted.machine.deliver(signedBy(1, lie as typeof truth));
    expect(views).to.deep.equal([8, 1]);
  });

  it("starts a timer that had no end as soon as it has one", () => {
    const { hosted } = replicaWith((replica) => ({
      advance() {
        if (replica.waited("vote", replica.heard(vote).size > 0 ? 50 : Number.POSITIVE_INFINITY)) replica.tell({ kind: "late" });
      },
    }));
    expect(effectsIn(hosted.machine.effects, "start-timer").map(({ timer }) => timer)).to.not.include("vote");
    hosted.hear([0, vote]);
    expect(effectsIn(hosted.machine.effects, "start-timer")).to.deep.include({ kind: "start-timer", timer: "vote", delayMs: 50 });
    expect(hosted.fire("vote")).to.deep.equal([{ kind: "late" }]);
  });

  it("keeps a timer only while the rules ask for it", () => {
    const { hosted } = replicaWith((replica) => ({
      advance() {
        const { size } = replica.heard({ kind: "start" });
        if (size === 1 && replica.waited("slow", 50, size)) replica.tell({ kind: "late" });
      },
    }));
    hosted.hear([0, { kind: "start" }]);
    expect(hosted.machine.timers.get("slow")).to.equal(50);
    expect(hosted.fire("slow")).to.deep.equal([{ kind: "late" }]);
    hosted.hear([1, { kind: "start" }]);
    expect(hosted.machine.timers.has("slow")).to.equal(false);
  });

  it("does not execute what follows a request to join in the same step, not even after a restart", () => {
    const joiner = { self: 1 as ReplicaId, session: 5 as SessionId, state: new ReplicatedState(16) };
    const join = makeBatch([claimOf(signAs(replicaPrincipal(joiner.self), joinRequest(joiner)))], ports);
    const { hosted } = replicaWith((replica) => ({
      onMessage: ({ kind, batch }) => {
        if (kind === "go") for (const each of [join, batch]) replica.execute(each, { kind: "decided", batch: each });
      },
    }));
    hosted.hear([0, { kind: "go", batch: batchNamed("a") }]);
    expect(hosted.executed).to.equal(1);
    expect(hosted.machine.restarted().status.lastExecuted).to.equal(1);
  });

  it("keeps the latest messages of each kind from a replica that sends too many, and all those of others", () => {
    const { hosted, replicas } = replicaWith(() => ({ advance() {} }));
    const has = (kind: string, view: number) => [...(replicas[0] as Replica).heard({ kind, view }).keys()];
    hosted.hear([0, { kind: "wish", view: 1 }], [1, vote]);
    for (let view = 1; view <= 100; view++) hosted.hear([0, { ...vote, view }]);
    expect([has("wish", 1), has("vote", 1), has("vote", 69)]).to.deep.equal([[0], [1], [0]]);
    for (let i = 0; i < 300; i++) hosted.hear([0, { kind: `kind ${i}` }]);
    expect(hosted.machine.status.retained.votes).to.equal(256 + 1);
  });

  it("keeps only a limited number of bytes from each replica", () => {
    const { hosted, replicas } = replicaWith(() => ({ advance() {} }));
    const has = (view: number) => replicas[0]?.heard({ kind: "long", view }).size;
    for (let view = 1; view <= 30; view++) hosted.hear([0, { kind: "long", view, text: "x".repeat(1_000_000) }]);
    expect([has(1), has(30)]).to.deep.equal([0, 1]);
  });

  it("drops a message that is nested so deeply that it could not be saved", () => {
    const { hosted } = replicaWith((replica) => {
      const my = replica.remember({ last: null as Message | null });
      return { onMessage: (message) => void Object.assign(my, { last: message }) };
    });
    for (const depth of [100, 2_500, 100_000]) {
      const body = `${'{"a":'.repeat(depth)}0${"}".repeat(depth)}`;
      hosted.machine.deliver(signedBy(0, { ...saying(0, { kind: "block" }).message, body }));
    }
    expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["malformed", "malformed"]);
  });

  it("describes a decision even if a liar has added odd fields to its proof", () => {
    const { hosted } = replicaWith((replica) => ({ onMessage: (message) => replica.execute(message["batch"], message) }));
    hosted.hear([0, { kind: "decided", batch: batchNamed("a"), odd: { kind: { toString: 0 } } }]);
    expect(hosted.machine.status.slots).to.have.lengthOf(1);
  });

  it("forgets a certificate that an undone event has formed, so that a later vote can form it", () => {
    const { hosted } = replicaWith(
      (replica) => ({
        onMessage({ kind, bad }) {
          if (kind === "vote" && replica.certificate("qc", vote) !== null) replica.tell({ kind: "proven" });
          if (bad) throw new Error("bad");
        },
      }),
      { skipsLateVotes: true },
    );
    expect(hosted.hear([0, vote], [1, vote], [2, { ...vote, bad: true }])).to.deep.equal([]);
    expect(hosted.hear([2, vote])).to.deep.equal([{ kind: "proven" }]);
  });

  it("leaves out the requests of a batch in progress, even if they arrive after the batch", () => {
    const except = [batchNamed("a", 1)];
    const taken: unknown[] = [];
    const { hosted } = replicaWith((replica) => ({ advance: () => void taken.push(replica.take({ except })) }));
    hosted.ask("a", 1);
    expect(taken).to.deep.equal([null, null]);
  });

  it("writes the JSON of earlier releases", () => {
    const value = { 'a "b"': ["ü\n\\", -0, -7, true, null, undefined, [{}]], gone: undefined, at: new Date(0), "": "\ud800" };
    expect(new Writer("a test", null).object(value)).to.equal(JSON.stringify(value));
  });

  describe("with a window", () => {
    const windowed: Partial<CustomProtocol> = {
      window: true,
      phases: ["propose", "vote"],
      certificates: { qc: { of: "vote", same: ["seq"] } },
    };

    it("drops messages about other numbers, and votes that a certificate no longer needs", () => {
      const { hosted } = replicaWith((replica) => ({ advance: () => void replica.certificate("qc", { seq: 2 }) }), windowed);
      const drops = (from: number, seq: number) => {
        const before = hosted.machine.effects.length;
        hosted.hear([from, { kind: "vote", seq }]);
        return reasonsIn(hosted.machine.effects.slice(before));
      };
      expect([drops(0, 1_000), drops(0, 0)]).to.deep.equal([["above-window"], ["below-window"]]);
      expect([drops(0, 2), drops(1, 2), drops(2, 2), drops(0, 2), drops(0, 3)]).to.deep.equal([
        [],
        [],
        [],
        ["already-proven"],
        [],
      ]);
    });

    describe("TOCS '02: checks the clients' signatures only if fewer than f+1 replicas vouch for them", () => {
      const heard: Message[] = [];
      const waiting = () => {
        heard.length = 0;
        const { hosted } = replicaWith(() => ({ onMessage: (message) => void heard.push(message) }), windowed);
        const requests = [1, 2].map((timestamp) => claimOf(requestOf(`set a ${timestamp}`, timestamp - 1, 1)));
        const forged = requests.map((request) => ({ ...request, signature: new Uint8Array(64) }));
        const batch = makeBatch(forged, ports);
        hosted.hear([0, { kind: "propose", seq: 1, digest: batch.digest, batch }]);
        return { hosted, vote: { kind: "vote", seq: 1, digest: batch.digest } };
      };

      it("accepts a proposal once another replica votes for it", () => {
        const { hosted, vote: valid } = waiting();
        hosted.hear([1, { ...valid, digest: EMPTY_DIGEST }], [0, valid]);
        expect(heard.map(({ kind }) => kind)).to.deep.equal(["vote", "vote"]);
        hosted.hear([2, valid]);
        expect(heard.map(({ kind }) => kind)).to.deep.equal(["vote", "vote", "vote", "propose"]);
      });

      it("drops a proposal with a false signature if nobody votes for it in time", () => {
        const { hosted, vote: valid } = waiting();
        hosted.fire("signatures of the clients");
        hosted.hear([1, valid], [2, valid]);
        expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["malformed"]);
        expect(heard.map(({ kind }) => kind)).to.deep.equal(["vote", "vote"]);
      });
    });

    it("remembers something for each number, also after a restart, until a quorum has signed a later state", () => {
      const { hosted, replicas } = replicaWith((replica) => {
        const log = replica.rememberEach({ name: "" });
        return {
          onMessage({ kind, seq, name, batch }) {
            if (kind === "propose") log(seq).name = name;
            if (kind === "decided") replica.execute(batch, { kind, batch });
          },
        };
      }, windowed);
      hosted.hear([0, { kind: "propose", seq: 3, name: "three" }], [0, { kind: "propose", seq: 12, name: "twelve" }]);
      hosted.machine.restarted();
      const after = replicas[1]?.rememberEach({ name: "" });
      expect([after?.(3).name, after?.(4).name, after?.(12).name]).to.deep.equal(["three", "", "twelve"]);
      for (let i = 1; i <= 8; i++) hosted.hear([0, { kind: "decided", batch: batchNamed(`k${i}`, i) }]);
      hosted.agree((hosted.machine.said("checkpoint" as never) as unknown as [MessageBase])[0], 0, 1);
      const [replica] = replicas;
      expect([replica?.low, replica?.stable?.["seq"]]).to.deep.equal([8, 8]);
      const now = replica?.rememberEach({ name: "" });
      expect([now?.(3).name, now?.(12).name]).to.deep.equal(["", "twelve"]);
    });
  });

  it("shortens its log once a quorum has the same state", () => {
    const { hosted } = replicaWith((replica) => ({
      onMessage: ({ batch }) => replica.execute(batch, { kind: "decided", batch }),
    }));
    for (let i = 1; i <= 8; i++) hosted.hear([0, { kind: "decided", batch: batchNamed(`k${i}`, i) }]);
    expect(hosted.executed).to.equal(8);
    const [own] = hosted.machine.said("checkpoint" as never) as unknown as [MessageBase];
    expect(own).to.include({ kind: "checkpoint", seq: 8 });
    hosted.agree(own, 0, 1);
    expect(hosted.machine.state?.seq).to.equal(8);
    expect(hosted.machine.restarted().status).to.include({ lastExecuted: 8, lowWaterMark: 8 });
  });
});
