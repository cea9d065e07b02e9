import {
  type Client,
  type ClientEffect,
  type ClientId,
  clientPrincipal,
  NOTHING_SAVED,
  type Outcome,
  type Protocol,
  type SeqNum,
  type SessionId,
  type Signed,
  type SignedOf,
  type Timestamp,
} from "@bft/core";
import { MULTIPAXOS } from "@bft/core/multipaxos";
import type { LastSession, Request } from "@bft/core/pbft";
import { RAFT } from "@bft/core/raft";
import { expect } from "chai";
import { accepted, clientWith, OK, replyOf, submit, targets } from "./support/clients.ts";
import { TestCluster } from "./support/cluster.ts";
import { CrashCluster } from "./support/crash-cluster.ts";
import { batchOf, byReplica, requestOf, signAs, slotOf } from "./support/forge.ts";
import { droppedIn, Lone, messagesIn } from "./support/lone.ts";

const SESSION = 7 as SessionId;
/**
 * Returns the first timestamp of `SESSION` if the last one before the session was `last`. A session skips as many timestamps as
 * its number says.
 */
const firstAfter = (last: number) => last + 1 + SESSION;

/** Returns a client in a program that has just taken over the key of client 0. */
const newProgram = (linksUp?: readonly number[]) => clientWith({ session: SESSION, after: null }, linksUp);

/** Returns the message in which replica `from` names the last request of client 0. */
function lastOf(from: number, timestamp: number, session = 3) {
  const message: LastSession = {
    kind: "last-session",
    client: 0 as ClientId,
    session: session as SessionId,
    timestamp: timestamp as Timestamp,
  };
  return { kind: "message" as const, signed: byReplica(from, message) as SignedOf<LastSession> };
}

const requestsIn = (effects: readonly ClientEffect[]) =>
  effects.flatMap((effect) => (effect.kind === "send" && effect.signed.kind === "request" ? [effect.signed.message] : []));
const timestampsIn = (effects: readonly ClientEffect[]) =>
  effects.flatMap((effect) => (effect.kind === "submitted" ? [effect.timestamp as number] : []));
const fellBackIn = (effects: readonly ClientEffect[]) =>
  effects.flatMap((effect) => (effect.kind === "fell-back" ? [[effect.from as number, effect.to as number]] : []));
const receive = (client: Client, ...answers: readonly ReturnType<typeof lastOf>[]) =>
  answers.flatMap((each) => client.step(each));

describe("sessions: a program that takes over a client's key", () => {
  it("before its first request, a new program waits until a quorum sends the latest timestamp", () => {
    const client = newProgram([]);
    expect(targets(client.step({ kind: "link", replica: 2 as never, up: true, hint: null }))).to.deep.equal([2]);
    receive(client, lastOf(0, 40), lastOf(1, 40));
    expect(client.canSubmit).to.equal(false);
    expect(() => submit(client, "x")).to.throw(RangeError, "the client must know its session");
    receive(client, lastOf(2, 40));
    expect(timestampsIn(submit(client, "x"))).to.deep.equal([firstAfter(40)]);
  });

  for (const [title, lie] of [
    ["the highest possible timestamp", Number.MAX_SAFE_INTEGER],
    ["no timestamp", 0],
  ] as const)
    it(`a new program finds the correct latest timestamp even if f faulty replicas send ${title}`, () => {
      const client = newProgram();
      receive(client, lastOf(0, lie), lastOf(1, 40), lastOf(2, 40));
      const [request] = requestsIn(submit(client, "x"));
      expect(request).to.include({ session: SESSION, after: 40, timestamp: firstAfter(40) });
    });

  it("a new program that can reach only some replicas needs the latest timestamp from f+1 of them", () => {
    const client = newProgram([0, 1]);
    const wait = () => client.step({ kind: "timer-fired", timer: "session" });
    receive(client, lastOf(0, 40));
    const again = wait();
    expect(targets(again)).to.deep.equal([1]);
    expect(again).to.deep.include({ kind: "start-timer", timer: "session", delayMs: 100 });
    wait();
    wait();
    wait();
    expect(client.canSubmit, "only one replica has answered").to.equal(false);
    receive(client, lastOf(1, 40));
    wait();
    expect(client.canSubmit).to.equal(true);
  });

  it("a new program that can reach a quorum waits for its answers, because fewer replicas can be behind", () => {
    const client = newProgram([0, 1, 2]);
    receive(client, lastOf(0, 40), lastOf(1, 40));
    for (let tries = 0; tries < 10; tries++) client.step({ kind: "timer-fired", timer: "session" });
    expect(client.canSubmit).to.equal(false);
    receive(client, lastOf(2, 900, 5));
    expect(client.canSubmit).to.equal(true);
  });

  it("a new program doesn't count on the answer of a replica that is known to lie", () => {
    const client = newProgram([0, 1, 2]);
    receive(client, lastOf(0, 40), lastOf(1, 40));
    client.step({ kind: "liars", replicas: [2 as never] });
    for (let tries = 0; tries < 4; tries++) client.step({ kind: "timer-fired", timer: "session" });
    expect(timestampsIn(submit(client, "x"))).to.deep.equal([firstAfter(40)]);
  });

  it("a program ignores replies to another program's request", () => {
    const client = newProgram();
    receive(client, lastOf(0, 40), lastOf(1, 40), lastOf(2, 40));
    submit(client, "set b 2");
    const others = [0, 1, 2].flatMap((from) => client.step(replyOf(from, firstAfter(40), { session: 3 as SessionId })));
    expect(accepted(others)).to.deep.equal([]);
    expect(others.map((effect) => effect.kind === "dropped" && effect.reason)).to.deep.equal(Array(3).fill("other-session"));
    const own = [0, 1].flatMap((from) => client.step(replyOf(from, firstAfter(40), { session: SESSION })));
    expect(accepted(own).map(({ results }) => results)).to.deep.equal([OK]);
  });

  it("if a program loses its session before any result arrives, it resubmits its requests", () => {
    const client = newProgram();
    receive(client, lastOf(0, 40), lastOf(1, 40), lastOf(2, 40));
    submit(client, "a");
    submit(client, "b");
    expect(receive(client, lastOf(3, 10_000, 9), lastOf(1, 41)), "one of the two lies").to.deep.equal([]);
    const effects = receive(client, lastOf(2, 41));
    const again = requestsIn(effects);
    expect(again.map(({ operations }) => operations)).to.deep.equal([["a"], ["b"]]);
    expect(again[0]).to.include({ session: SESSION + 1, after: 41 });
    expect(fellBackIn(effects)).to.deep.equal([
      [firstAfter(40), again[0]?.timestamp],
      [firstAfter(40) + 1, again[1]?.timestamp],
    ]);
    expect(again[0]?.timestamp, "no timestamp is used twice").to.be.greaterThan(firstAfter(40) + 1);
  });

  it("if another program could have begun its session later, a program resubmits no requests", () => {
    const first = firstAfter(40);
    const other = 4;
    for (const [timestamp, again] of [
      [first + other, ["a"]],
      [first + other + 1, []],
    ] as const) {
      const client = newProgram();
      receive(client, lastOf(0, 40), lastOf(1, 40), lastOf(2, 40));
      submit(client, "a");
      const effects = receive(client, lastOf(0, timestamp, other), lastOf(1, timestamp, other));
      expect(requestsIn(effects).flatMap(({ operations }) => operations)).to.deep.equal(again);
      expect(requestsIn(submit(client, "b"))[0]).to.include({ after: timestamp });
    }
  });

  it("if most replicas were behind when a program asked them, it resubmits its requests", () => {
    const client = newProgram();
    const last = 3_000_000;
    receive(client, lastOf(0, last, 5), lastOf(1, 40), lastOf(2, 40));
    submit(client, "a");
    const again = requestsIn(receive(client, lastOf(1, last, 5), lastOf(2, last, 5)));
    expect(again.map(({ operations, after }) => [operations, after])).to.deep.equal([[["a"], last]]);
  });

  it("if a program loses its session after a result has arrived, it resubmits no requests", () => {
    const client = newProgram();
    receive(client, lastOf(0, 40), lastOf(1, 40), lastOf(2, 40));
    submit(client, "a");
    for (const from of [0, 1]) client.step(replyOf(from, firstAfter(40), { session: SESSION }));
    submit(client, "b");
    expect(requestsIn(receive(client, lastOf(0, 500), lastOf(1, 500)))).to.deep.equal([]);
    expect(requestsIn(submit(client, "c"))[0]).to.include({ after: 500 });
  });
});

describe("requests that must execute in order", () => {
  const submitInOrder = (client: Client, operation: string) =>
    requestsIn(client.step({ kind: "submit", operations: [operation], inOrder: true }));

  it("each request names its predecessor, except the first in a session", () => {
    const client = newProgram();
    receive(client, lastOf(0, 40), lastOf(1, 40), lastOf(2, 40));
    const first = firstAfter(40);
    const previous = ["a", "b"].flatMap((operation) => submitInOrder(client, operation).map((request) => request.previous));
    expect(previous).to.deep.equal([null, first]);
    expect(requestsIn(submit(client, "any time")).map((request) => request.previous)).to.deep.equal([null]);
    expect(submitInOrder(client, "c").map((request) => request.previous)).to.deep.equal([first + 1]);
    const again = requestsIn(receive(client, lastOf(0, 41), lastOf(1, 41)));
    expect(again.map(({ operations: [operation], previous }) => [operation, previous])).to.deep.equal([
      ["a", null],
      ["b", again[0]?.timestamp],
      ["any time", null],
      ["c", again[1]?.timestamp],
    ]);
  });

  /** Loses the first copies of the first request. Returns the results in the order of their timestamps. */
  const resultsAfterLoss = (
    cluster: Pick<TestCluster, "meddle" | "runUntil">,
    submitAt: (operation: string) => void,
    outcomes: () => readonly Outcome[],
  ): readonly (string | null | undefined)[] => {
    let lost = 0;
    cluster.meddle = (envelope) =>
      envelope.signed.kind === "request" && envelope.signed.message.timestamp === 1 && lost++ < 3 ? [] : [envelope];
    for (const operation of ["set x 1", "get x", "set x 2", "get x"]) submitAt(operation);
    cluster.runUntil(() => outcomes().length === 4);
    return outcomes()
      .toSorted((a, b) => a.timestamp - b.timestamp)
      .map(({ results }) => results[0]?.value);
  };

  it("PBFT keeps the order even if the first request arrives last", () => {
    const cluster = new TestCluster();
    const values = resultsAfterLoss(
      cluster,
      (operation) => cluster.submit(operation, 0, false, true),
      () => cluster.outcomes.get(0) ?? [],
    );
    expect(values).to.deep.equal(["ok", "1", "ok", "2"]);
  });

  for (const protocol of [RAFT, MULTIPAXOS] as readonly Protocol[])
    it(`${protocol.title} keeps the order even if the first request arrives last`, () => {
      const cluster = new CrashCluster(protocol);
      const values = resultsAfterLoss(
        cluster as unknown as Pick<TestCluster, "meddle" | "runUntil">,
        (operation) => cluster.submit(operation, 0, true),
        () => cluster.outcomes[0] ?? [],
      );
      expect(values).to.deep.equal(["ok", "1", "ok", "2"]);
    });
});

describe("sessions: the client table", () => {
  /** Returns a request in `session`. Its program believes that the last timestamp before the session was `after`. */
  const requestIn = (
    session: number,
    after: number,
    timestamp: number,
    operation = "set x 1",
    previous: number | null = null,
  ): Signed<Request> =>
    signAs<Request>(clientPrincipal(0 as ClientId), {
      ...requestOf(operation, 0, timestamp).message,
      session: session as SessionId,
      after: after as Timestamp,
      oldest: timestamp as Timestamp,
      previous: previous as Timestamp | null,
    });
  /** Returns replica 1 after it was asked to execute these requests, each with its own sequence number. */
  const executing = (...requests: readonly Signed<Request>[]) => {
    const lone = new Lone(1);
    for (const [index, request] of requests.entries()) lone.deliver(...slotOf(0, index + 1, batchOf(request), 1));
    return lone;
  };
  const executedBy = (lone: Lone) =>
    lone.effects.flatMap((effect) =>
      effect.kind === "executed" ? effect.requests.map(({ timestamp }) => timestamp as number) : [],
    );

  it("a replica rejects a request that reuses another program's timestamp", () => {
    const lone = executing(requestIn(1, 0, 5, "set a 1"));
    const effects = lone.deliver(requestIn(2, 0, 5, "set b 2"));
    expect(messagesIn(effects, "reply")).to.deep.equal([]);
    expect(messagesIn(effects, "last-session")).to.deep.equal([{ kind: "last-session", client: 0, session: 1, timestamp: 5 }]);
    expect(droppedIn(effects)).to.deep.equal(["request-too-old"]);
  });

  it("a new session's first timestamp can be one higher than the latest executed timestamp", () => {
    expect(executedBy(executing(requestIn(1, 0, 900), requestIn(2, 900, 901)))).to.deep.equal([900, 901]);
  });

  it("once a new session begins, requests from the old one no longer execute", () => {
    const left = requestIn(1, 0, 6);
    expect(executedBy(executing(requestIn(1, 0, 5), requestIn(2, 5, 7), left))).to.deep.equal([5, 7]);
    expect(executedBy(executing(requestIn(2, 5, 7), left)), "the next session has not begun yet").to.deep.equal([6]);
  });

  it("a replica holds back a new session's request until the previous session's requests arrive", () => {
    const lone = new Lone(1);
    expect(droppedIn(lone.deliver(requestIn(2, 5, 7)))).to.deep.equal([]);
    lone.deliver(...slotOf(0, 1, batchOf(requestIn(1, 0, 5)), 1), ...slotOf(0, 2, batchOf(requestIn(2, 5, 7)), 1));
    expect(executedBy(lone)).to.deep.equal([5, 7]);
    expect(lone.said("reply").map(({ session, seq }) => [session, seq as SeqNum])).to.deep.equal([
      [1, 1],
      [2, 2],
    ]);
  });

  it("a request doesn't execute before its predecessor", () => {
    const [first, second] = [requestIn(1, 0, 5), requestIn(1, 0, 6, "set x 2", 5)];
    expect(executedBy(executing(second, first, second))).to.deep.equal([5, 6]);
    expect(
      executedBy(executing(requestIn(3, 0, 5), second)),
      "the request with that timestamp belongs to another session",
    ).to.deep.equal([5]);
  });

  it("a replica that lost its disk does not say which request was the last", () => {
    const question = signAs(clientPrincipal(0 as ClientId), { kind: "fetch-session", client: 0 as ClientId });
    const answers = (lost: boolean) => messagesIn(new Lone(1, {}, { ...NOTHING_SAVED, lost }).deliver(question), "last-session");
    expect([answers(true), answers(false)].map(({ length }) => length)).to.deep.equal([0, 1]);
  });

  it("a replica sends information about a client's latest session only to that client", () => {
    const lone = executing(requestIn(1, 0, 5));
    const question = signAs(clientPrincipal(0 as ClientId), { kind: "fetch-session", client: 0 as ClientId });
    expect(messagesIn(lone.deliver(question), "last-session").map(({ timestamp }) => timestamp)).to.deep.equal([5]);
    expect(droppedIn(lone.deliverVia({ role: "replica", id: 2 as never }, question))).to.deep.equal(["relayed"]);
  });
});
