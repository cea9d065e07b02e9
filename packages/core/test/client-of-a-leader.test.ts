import type { Client, ReplicaId, View } from "@bft/core";
import { expect } from "chai";
import { accepted, clientWith, replyOf, submit, targets } from "./support/clients.ts";

/** Returns a client of three replicas that accepts a single reply and treats the replica that answered last as the leader. */
const clientOfThree = () => clientWith({ replicas: 3, answers: 1, liars: 0, quorum: 2, asks: "who-answered" }, [0, 1, 2]);
const asked = (client: Client, operation: string) => targets(submit(client, operation));
const reply = (from: number, timestamp: number, view: number) => replyOf(from, timestamp, { view: view as View });

describe("a client that trusts a single reply", () => {
  it("sends its next request only to the replica that answered", () => {
    const client = clientOfThree();
    expect(asked(client, "a")).to.deep.equal([0, 1, 2]);
    client.step(reply(1, 1, 1));
    expect(asked(client, "b")).to.deep.equal([1]);
  });

  it("accepts the first reply and doesn't wait for others", () => {
    const client = clientOfThree();
    asked(client, "a");
    const effects = client.step(reply(2, 1, 1));
    expect(accepted(effects)[0]).to.deep.include({ agreed: [2], disagreed: [], silent: [], seq: 1 });
  });

  it("reports the ballot of the accepted reply, even if another replica has asked for a higher one", () => {
    const client = clientOfThree();
    client.step({ kind: "link", replica: 2 as ReplicaId, up: true, hint: 5 });
    asked(client, "a");
    expect(accepted(client.step(reply(0, 1, 3)))[0]?.view).to.equal(3);
  });

  it("is not misled by a late reply from an old leader", () => {
    const client = clientOfThree();
    asked(client, "a");
    asked(client, "b");
    client.step(reply(1, 1, 5));
    client.step(reply(0, 2, 4));
    expect(asked(client, "c")).to.deep.equal([1]);
  });

  it("never waits longer than twice its initial retry interval before it resends a request", () => {
    const client = clientOfThree();
    asked(client, "a");
    const delays = [1, 2, 3].map(() =>
      client
        .step({ kind: "timer-fired", timer: "retry 1" })
        .flatMap((effect) => (effect.kind === "start-timer" ? [effect.delayMs] : [])),
    );
    expect(delays).to.deep.equal([[200], [200], [200]]);
  });

  it("resends a request to every replica if the leader is silent", () => {
    const client = clientOfThree();
    asked(client, "a");
    client.step(reply(0, 1, 1));
    expect(asked(client, "b")).to.deep.equal([0]);
    const again = client.step({ kind: "timer-fired", timer: "retry 2" });
    expect(targets(again)).to.deep.equal([0, 1, 2]);
    client.step({ kind: "link", replica: 0 as ReplicaId, up: false, hint: null });
    expect(asked(client, "c")).to.deep.equal([1, 2]);
  });
});
