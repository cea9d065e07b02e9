import { byzantineQuorums, SERVICES } from "@bft/core";
import { expect } from "chai";
import { ActiveClients } from "../src/runtime/replication/active-clients.ts";
import { ReplicatedState } from "../src/runtime/replication/replicated-state.ts";
import { RequestPool } from "../src/runtime/replication/request-pool.ts";
import { executeRequests } from "../src/runtime/replication/requests.ts";
import { requestOf } from "./support/forge.ts";
import { SETTINGS } from "./support/settings.ts";

const request = (session, timestamp, other = {}) => ({
  ...requestOf("incr n 1").message,
  ...{ session, after: 0, timestamp, oldest: 1, previous: null, ...other },
});

/** Executes each request in a batch of its own, and returns what the last batch reports. */
function lastOutcome(...requests) {
  const config = { ...SETTINGS, self: 0, replicas: 4, faults: 1, clients: 2 };
  const parts = { config, state: new ReplicatedState(16), pool: new RequestPool(config), system: byzantineQuorums(4, 1) };
  const r = { ...parts, service: SERVICES.get("kv"), canEnd: true, activeClients: new ActiveClients() };
  return requests.map((each, index) => executeRequests(r, index + 11, [each])).at(-1);
}

describe("a committed request that has no effect", () => {
  const CASES = [
    ["was executed before", [request(1, 1), request(1, 1)], { because: "repeat", executedAt: 11 }],
    ["belongs to a session that another one has overtaken", [request(1, 1), request(2, 5)], { because: "other-session" }],
    ["is older than all that its client waits for", [request(1, 3, { oldest: 3 }), request(1, 2)], { because: "too-old" }],
    ["must follow a request that is not executed", [request(1, 1), request(1, 3, { previous: 2 })], { because: "postponed" }],
  ];
  for (const [title, requests, why] of CASES)
    it(`is reported with its reason if it ${title}`, () => {
      const { client, timestamp } = requests.at(-1);
      const skipped = [{ client, timestamp, operation: "incr n 1", count: 1, ...why }];
      expect(lastOutcome(...requests)).to.deep.equal({ requests: [], skipped });
    });

  it("is the only reason for the field skipped", () => {
    expect(lastOutcome(request(1, 1))).to.have.all.keys("requests");
  });
});
