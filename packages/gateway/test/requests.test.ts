import { ClusterError } from "@bft/basics/errors";
import { type ClusterConfig, ReplacedError } from "@bft/replica";
import { expect } from "chai";
import { expiryOf } from "../src/expiry.ts";
import { healthOf, Requests } from "../src/requests.ts";
import { LIMITS, OneReplica } from "./support.ts";

/** A cluster whose first requests fail with these errors. */
class Failing extends OneReplica {
  readonly errors: Error[] = [];

  override async submit(operations: readonly string[]) {
    const error = this.errors.shift();
    if (error === undefined) return super.submit(operations);
    this.requests.push(operations);
    throw error;
  }
}

describe("the requests of a gateway", () => {
  let cluster: Failing;
  let requests: Requests;

  beforeEach(() => {
    cluster = new Failing();
  });
  afterEach(() => requests.close());

  function start(...errors: readonly Error[]): void {
    cluster.errors.push(...errors);
    requests = new Requests(cluster, { limits: LIMITS, viewTimeoutMs: 1_500, isKv: true, now: Date.now });
  }
  const execute = (operation: string) => requests.execute([operation], { timeoutMs: 60_000 }).catch((error: unknown) => error);

  it("leave time for other work while the client can't send any", async () => {
    start(...Array.from({ length: 1000 }, () => new ClusterError("window-full", "32 requests are outstanding")));
    expect(await requests.execute(["set x 1"], { timeoutMs: 120 }).catch((error: unknown) => error)).to.include({
      mayHaveExecuted: false,
    });
    expect(cluster.requests.length).to.be.within(1, 20);
  });

  it("tell a waiting program, or else the next one, that another cluster has replaced this one", async () => {
    start(new ReplacedError("x", "1", false));
    // Before a write, the cluster is asked whether it answers.
    expect(await execute("set x 1")).to.include({ code: "replaced", mayHaveExecuted: false });
    expect(cluster.requests).to.have.length(1);
    expect(await execute("get x")).to.deep.include({ results: [{ ok: true, value: null }] });

    requests.close();
    start(new ReplacedError("x", "2", false));
    while (cluster.errors.length > 0) await new Promise((resolve) => setImmediate(resolve));
    expect(await execute("get x")).to.include({ code: "replaced", mayHaveExecuted: false });
    expect(await execute("get x")).to.deep.include({ results: [{ ok: true, value: null }] });
  });

  it("are never sent after the closing gateway has reported them as not executed", async () => {
    requests = new Requests(cluster, { limits: LIMITS, viewTimeoutMs: 1_500, isKv: false, now: Date.now });
    const answer = execute("set x 1");
    requests.close();
    expect(await answer).to.include({ code: "closed", mayHaveExecuted: false });
    await new Promise((resolve) => setImmediate(resolve));
    expect(cluster.requests).to.deep.equal([]);
  });

  it("are judged by the size of the cluster that gets them", () => {
    start();
    const config = { protocol: "pbft", faults: 1, replicas: new Array(4) } as unknown as ClusterConfig;
    const client = { config, reachable: 4 };
    expect(healthOf(client, requests)).to.include({ ok: true, replicas: 4, needed: 3 });
    client.config = { ...config, faults: 2, replicas: new Array(7) };
    expect(healthOf(client, requests)).to.include({ ok: false, replicas: 7, needed: 5 });
  });

  it("look for expired keys again if there was no answer", () => {
    start();
    const expiry = expiryOf(true, () => undefined, Date.now);
    expiry.sweep().learn(undefined);
    expect(expiry.isDue(true)).to.equal(true);
    expect(expiry.wasClean(0)).to.equal(false);
    expiry.sweep().learn({ ok: true, value: "0 never" });
    expect(expiry.isDue(true)).to.equal(false);
    expiry.close();
  });
});
