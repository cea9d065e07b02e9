import { range } from "@bft/core";
import { expect } from "chai";
import { fairRequests, RequestPool } from "../src/runtime/replication/request-pool.ts";
import { SETTINGS } from "./support/settings.ts";

describe("a client's fair number of unanswered requests", () => {
  it("fits into the pool of a replica that still holds the last answered batch", () => {
    const limits = { batchOperationsMax: 400, batchBytesMax: 1 << 20, clientWindow: 175 };
    const config = { ...SETTINGS, ...limits, self: 0 as never, replicas: 32, faults: 10, clients: 16 };
    const payload = new Uint8Array(1_100);
    const fair = fairRequests(config, { payload });
    const answered = limits.batchOperationsMax / config.clients;
    const pool = new RequestPool(config);
    for (const timestamp of range(answered + fair))
      for (const client of range(config.clients)) {
        const request = { payload, message: { client, timestamp } } as never;
        if (!pool.full(request, null)) pool.add(request, null);
      }
    expect(pool.size).to.equal(config.clients * (answered + fair));
    expect(fair).to.be.above(100);
  });
});
