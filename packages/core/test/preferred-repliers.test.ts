import type { Client } from "@bft/core";
import { expect } from "chai";
import { accepted, clientWith, replyOf, submit, targets } from "./support/clients.ts";

/** Submits a request. Returns the IDs of the replicas that should reply to it, or null if all should. */
function askedOf(client: Client): readonly number[] | null {
  const [sent] = client.step({ kind: "submit", operations: ["x"], replies: "enough" }).filter(({ kind }) => kind === "send");
  if (sent?.kind !== "send" || sent.signed.kind !== "request") throw new Error("no request left");
  return sent.signed.message.repliers;
}

describe("a client's choice of replicas (unlike §4.1)", () => {
  /** Returns a client to which the `fast` replicas always answered first, and its next timestamp. */
  function clientThatPrefers(...fast: readonly number[]): { readonly client: Client; readonly next: number } {
    const client = clientWith();
    let next = 1;
    for (; next <= 4; next++) {
      expect(askedOf(client)).to.equal(null);
      for (const from of [...fast, 0, 1, 2, 3]) client.step(replyOf(from, next));
    }
    return { client, next };
  }

  it("a client that needs few replies learns to ask only the fastest backups, and f more than it needs", () => {
    const client = clientWith({ replicas: 7, answers: 3, liars: 2, quorum: 5 });
    for (let timestamp = 1; timestamp <= 4; timestamp++) {
      askedOf(client);
      for (const from of [6, 5, 0]) client.step(replyOf(from, timestamp));
    }
    expect(askedOf(client)).to.deep.equal([2, 3, 4, 5, 6]);
  });

  it("by default, a client wants a reply from every replica and asks them all", () => {
    const { client } = clientThatPrefers(0, 3);
    const [sent] = submit(client, "x").flatMap((effect) => (effect.kind === "send" ? [effect.signed.message] : []));
    expect(sent).to.include({ kind: "request", repliers: null });
  });

  it("a client asks every replica to answer a fast read", () => {
    const client = clientWith({ answers: 3, reads: "fast" });
    for (let timestamp = 1; timestamp <= 4; timestamp++) {
      askedOf(client);
      for (const from of [1, 3, 0, 2]) client.step(replyOf(from, timestamp));
    }
    expect(askedOf(client)).to.not.equal(null);
    const read = client.step({ kind: "submit", operations: ["get x"], readOnly: true, replies: "enough" });
    expect(targets(read)).to.deep.equal([0, 1, 2, 3]);
    expect(read.flatMap((effect) => (effect.kind === "send" ? [effect.signed.message] : []))[0]).to.include({ repliers: null });
  });

  /** Answers requests while the client asks every replica. Returns the number of these requests and the next timestamp. */
  function learning(client: Client, from: number): { readonly count: number; readonly next: number } {
    let next = from;
    for (; askedOf(client) === null; next++) for (const replica of [0, 1, 2, 3]) client.step(replyOf(replica, next));
    return { count: next - from, next };
  }

  it("after 128 requests, a client measures the speed of the replicas again", () => {
    const { client, next } = clientThatPrefers(0, 3);
    for (let timestamp = next; timestamp < next + 128; timestamp++) {
      expect(askedOf(client)).to.deep.equal([1, 2, 3]);
      for (const from of [2, 3]) client.step(replyOf(from, timestamp));
    }
    expect(learning(client, next + 128).count).to.equal(4);
  });

  it("if a preferred replica is silent, the next speed measurement lasts twice as long as before", () => {
    const { client, next: first } = clientThatPrefers(0, 1);
    const lengths: number[] = [];
    askedOf(client);
    for (let next = first, i = 0; i < 10; i++) {
      client.step({ kind: "timer-fired", timer: `retry ${next}` });
      for (const from of [0, 1]) client.step(replyOf(from, next));
      const learned = learning(client, next + 1);
      // The client also learns from the resent request.
      lengths.push(1 + learned.count);
      next = learned.next;
    }
    expect(lengths).to.deep.equal([8, 16, 32, 64, 128, 256, 512, 1024, 1024, 1024]);
  });

  it("a replica that wasn't asked doesn't count as silent", () => {
    const { client, next } = clientThatPrefers(0, 3);
    askedOf(client);
    client.step(replyOf(2, next));
    const effects = client.step(replyOf(3, next));
    expect(accepted(effects)[0]).to.deep.include({ agreed: [2, 3], silent: [1] });
  });

  it("if a preferred replica is silent, the client asks every replica", () => {
    const { client, next } = clientThatPrefers(0, 3);
    askedOf(client);
    client.step(replyOf(0, next));
    expect(targets(client.step({ kind: "timer-fired", timer: `retry ${next}` }))).to.deep.equal([1, 2, 3]);
    const [outcome] = accepted(client.step(replyOf(1, next)));
    expect(outcome).to.deep.include({ agreed: [0, 1], silent: [2, 3] });
  });

  it("if the preferred replicas disagree, the client immediately asks every replica", () => {
    const { client, next } = clientThatPrefers(0, 3);
    askedOf(client);
    client.step(replyOf(2, next));
    client.step(replyOf(1, next, { results: [{ ok: true, value: "another lie" }] }));
    const lie = client.step(replyOf(3, next, { results: [{ ok: true, value: "lie" }] }));
    expect(accepted(lie)).to.deep.equal([]);
    expect(targets(lie)).to.deep.equal([0]);
    expect(accepted(client.step(replyOf(0, next)))[0]).to.deep.include({ agreed: [0, 2] });
  });
});
