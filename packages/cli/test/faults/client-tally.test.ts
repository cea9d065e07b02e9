import type { ClientEffect, ClientInput, ReplicaId, Timestamp } from "@bft/core";
import type { PbftMessage } from "@bft/core/pbft";
import { expect } from "chai";
import { monitorClient } from "../../src/faults/client-lies.ts";

function signed(signer: { role: "client" | "replica"; id: number }, message: object, payload: readonly number[] = []) {
  return {
    kind: (message as PbftMessage).kind,
    signer,
    message,
    payload: Uint8Array.from(payload),
    signature: new Uint8Array(64),
    attachment: null,
  };
}

function sends(to: number, timestamp: number, byte: number): ClientEffect {
  const message = {
    kind: "request",
    client: 0,
    timestamp: timestamp as Timestamp,
    operations: ["x"],
    readOnly: false,
    oldest: timestamp as Timestamp,
    repliers: null,
  };
  const request = signed({ role: "client", id: 0 }, message, [byte]);
  return { kind: "send", to: to as ReplicaId, signed: request } as unknown as ClientEffect;
}

function replies(from: number, timestamp: number, value: string, ok = true): ClientInput {
  const message = { kind: "reply", view: 0, client: 0, session: 0, timestamp, seq: 1, ordered: true, results: [{ ok, value }] };
  return { kind: "message", signed: signed({ role: "replica", id: from }, message) } as unknown as ClientInput;
}

const timer: ClientInput = { kind: "timer-fired", timer: "retry" };

describe("the tally of a lying client", () => {
  it("counts a lie each time the client acts differently from an honest client", () => {
    const monitor = monitorClient(2);
    const honest = [sends(0, 1, 1), sends(1, 1, 1)];
    monitor.observe(timer, honest, honest);
    monitor.observe(timer, honest, [...honest]);
    expect(monitor.tally).to.include({ liesTold: 0, messages: 4, requests: 1, timestamps: 1 });
    monitor.observe(timer, honest, [sends(0, 1, 1), sends(1, 1, 2)]);
    monitor.observe(timer, honest, []);
    expect(monitor.tally).to.include({ liesTold: 2, messages: 6, requests: 2, timestamps: 1 });
  });

  it("accepts an answer after f+1 matching replies from different replicas", () => {
    const monitor = monitorClient(2);
    for (const input of [
      replies(0, 1, "a"),
      replies(0, 1, "a"),
      replies(1, 1, "b"),
      replies(0, 2, "no", false),
      replies(3, 2, "no", false),
    ])
      monitor.observe(input, [], []);
    expect(monitor.tally).to.include({ replies: 5, answered: 1, refusedByService: 1, contradicted: 0 });
  });

  it("accepts a single reply if the protocol assumes honest replicas", async () => {
    const monitor = monitorClient(1);
    monitor.observe(timer, [], [sends(0, 1, 1)]);
    const answered = monitor.allAnswered();
    monitor.observe(replies(2, 1, "a"), [], []);
    await answered;
    expect(monitor.tally).to.include({ needed: 1, answered: 1, contradicted: 0 });
  });

  it("weighs the replies by stake", async () => {
    const monitor = monitorClient(40, { stakes: [40, 30, 20, 10] });
    monitor.observe(timer, [], [sends(0, 1, 1)]);
    const answered = monitor.allAnswered();
    monitor.observe(replies(0, 1, "a"), [], []);
    await answered;
    expect(monitor.tally).to.include({ answered: 1 });
  });

  it("signals when every request has an accepted answer", async () => {
    const monitor = monitorClient(2);
    const sent = [sends(0, 1, 1), sends(0, 2, 2)];
    let all = false;
    const answered = monitor.allAnswered().then(() => {
      all = true;
    });
    await Promise.resolve();
    expect(all, "nothing has been sent yet").to.equal(false);
    monitor.observe(timer, sent, sent);
    for (const input of [replies(0, 1, "a"), replies(1, 1, "a"), replies(0, 2, "b"), replies(1, 2, "c")])
      monitor.observe(input, [], []);
    await Promise.resolve();
    expect(all, "one has two different answers").to.equal(false);
    monitor.observe(replies(2, 2, "c"), [], []);
    await answered;
  });

  it("counts a contradiction if two different answers to one request each get f+1 replies", () => {
    const monitor = monitorClient(2);
    for (const input of [replies(0, 1, "a"), replies(1, 1, "a"), replies(2, 1, "b"), replies(3, 1, "b")])
      monitor.observe(input, [], []);
    expect(monitor.tally).to.include({ answered: 1, contradicted: 1 });
  });
});
