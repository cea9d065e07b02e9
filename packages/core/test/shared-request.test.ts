import { type Client, type ClientInput, type ReplicaId, SESSIONS, sharingSession } from "@bft/core";
import type { Request } from "@bft/core/pbft";
import { expect } from "chai";
import { isShared, sessionAfter } from "../src/runtime/replication/shared-request.js";
import { clientWith } from "./support/clients.js";

function requestOf(client: Client, shared: boolean): Request {
  const sent = client.step({ kind: "submit", operations: ["a", "b"], shared }).find((effect) => effect.kind === "send");
  return sent?.signed.message as Request;
}

function link(replica: number, up: boolean, predatesSharing = false): ClientInput {
  return { kind: "link", replica: replica as ReplicaId, up, hint: null, predatesSharing };
}

describe("a shared request", () => {
  it("differs from a call with several operations, and gives up no reply that the client needs", () => {
    for (const number of [0, 1])
      for (const shared of [true, false]) {
        const request = requestOf(clientWith({ session: sharingSession(number) }), shared);
        expect(isShared(request)).to.equal(shared);
        expect(request.timestamp - request.oldest).to.be.oneOf([0, 1]);
      }
  });

  it("never comes from a session of an earlier release", () => {
    const client = clientWith();
    const request = requestOf(client, false);
    expect([client.canShare, request.oldest, isShared(request)]).to.deep.equal([false, 1, false]);
  });

  it("is still possible in the client's next session", () => {
    expect(sessionAfter(sharingSession(SESSIONS - 1))).to.equal(sharingSession(0));
  });

  it("is possible while a replica is down, but not while one has an earlier release", () => {
    const client = clientWith({ session: sharingSession(0) });
    const canShare = [link(3, false), link(2, true, true), link(2, false), link(2, true)].map((input) => {
      client.step(input);
      return client.canShare;
    });
    expect(canShare).to.deep.equal([true, false, false, true]);
  });
});
