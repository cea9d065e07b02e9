import { type Client, SESSIONS, sharingSession } from "@bft/core";
import type { Request } from "@bft/core/pbft";
import { expect } from "chai";
import { isShared, sessionAfter } from "../src/runtime/replication/shared-request.ts";
import { clientWith } from "./support/clients.ts";

function requestOf(client: Client, shared: boolean): Request {
  const sent = client.step({ kind: "submit", operations: ["a", "b"], shared }).find((effect) => effect.kind === "send");
  return sent?.signed.message as Request;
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
    expect([request.oldest, isShared(request)]).to.deep.equal([1, false]);
  });

  it("is still possible in the client's next session", () => {
    expect(sessionAfter(sharingSession(SESSIONS - 1))).to.equal(sharingSession(0));
  });
});
