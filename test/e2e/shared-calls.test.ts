import { getEventListeners } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { range, type TraceEvent } from "@bft/core";
import { type Cluster, type ClusterError, connect } from "bft-cli/client";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

const fateOf = (call: Promise<unknown>) => call.catch(({ code, mayHaveExecuted }: ClusterError) => `${code} ${mayHaveExecuted}`);

describe("calls that share a request, while a replica is down", () => {
  let lab: Lab;
  let cluster: Cluster;

  before(async () => {
    lab = await Lab.open();
    await lab.upTuned({}, { reads: "fast" }, { viewChangeMs: PATIENCE_MS });
    // A replica that is killed at once leaves no trace, and bft check then has no verdict.
    await until("each replica has a trace", async () => {
      const { checks } = JSON.parse((await lab.run("check", "--json")).stdout);
      return checks.some(({ name, verdict }: Record<string, string>) => name === "trace" && verdict === "holds");
    });
    await lab.kill(3);
    cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
  });
  after(async () => {
    await cluster.close();
    await lab.close();
  });

  /** The sizes of the requests that have had this operation. */
  function requestsWith(operation: string): readonly number[] {
    const lines = readFileSync(join(lab.cluster, "history", "client-0.jsonl"), "utf8")
      .trim()
      .split("\n");
    const requests = lines.map((line) => JSON.parse(line) as TraceEvent).filter((event) => event.kind === "invoked");
    return requests.flatMap(({ operations }) => (operations.includes(operation) ? operations.length : []));
  }

  it("execute in order, and keep their own results and errors", async () => {
    const { signal } = new AbortController();
    const failing = [cluster.submit("jump"), cluster.submit("x".repeat(100_000))].map(fateOf);
    const counts = range(200).map((i) => cluster.submit("incr n 1", { signal, timeoutMs: PATIENCE_MS + i }));
    expect(await Promise.all(counts)).to.deep.equal(range(200, 1).map(String));
    expect(await Promise.all(failing)).to.deep.equal(["refused-by-service false", "operation-too-large false"]);
    expect(requestsWith("incr n 1")).to.deep.equal([201]);
    expect(getEventListeners(signal, "abort")).to.deep.equal([]);
  });

  it("share with fast reads only if they are fast reads", async () => {
    const calls = range(10).map((i) => (i % 2 === 0 ? cluster.read("get n") : cluster.submit("set other 1")));
    expect(await Promise.all(calls)).to.deep.equal(range(5).flatMap(() => ["200", "ok"]));
    expect([requestsWith("get n"), requestsWith("set other 1")]).to.deep.equal([[5], [5]]);
  });

  it("leave room for a fast read while a backlog of writes gets no answer", async () => {
    await lab.pause(2);
    const writes = range(70).map(() => cluster.submitAll(["set a 1", "set b 1"]));
    const read = cluster.read("get other");
    await until("the read is sent", () => requestsWith("get other").length > 0);
    await lab.resume(2);
    expect(await read).to.equal("1");
    await Promise.all(writes);
  });

  it("each have the room of a whole request, and one entry in executed()", async () => {
    const large = "x".repeat(60_000);
    await cluster.submit(`set large ${large}`);
    await lab.converge([0, 1, 2], (await lab.submit("get n")).seq);
    const executed = await cluster.executed();
    const both = ["set a 1", "set b 2"];
    const [, ...values] = await Promise.all([cluster.submitAll(both), ...range(8).map(() => cluster.submit("get large"))]);
    expect(values.map((value) => value === large)).to.deep.equal(new Array(8).fill(true));
    expect(requestsWith("get large")).to.deep.equal([8, 1, 3]);
    await cluster.submit("get end");
    const entries = [];
    for await (const { operations } of executed) {
      if (operations[0] === "get end") break;
      entries.push(operations);
    }
    expect(entries).to.have.deep.members([both, ...range(8).map(() => ["get large"])]);
  });

  it("are given up one by one, and never execute if they were not sent", async () => {
    await lab.pause(2);
    const aborting = new AbortController();
    const { signal } = aborting;
    const three = (key: string) =>
      [{ signal }, { timeoutMs: 50 }, {}].map((options) => fateOf(cluster.submit(`incr ${key} 1`, options)));
    const sent = three("sent");
    // Further calls wait: either all of these are sent and unanswered, or the client's window is full before that.
    const others = range(4).map(() => cluster.submitAll(["get a", "get b"]));
    await until("the first request is sent", () => requestsWith("incr sent 1").length > 0);
    const waiting = three("waiting");
    await waiting[1];
    aborting.abort();
    await lab.resume(2);
    expect(await Promise.all(sent)).to.deep.equal(["aborted true", "no-quorum true", "3"]);
    expect(await Promise.all(waiting)).to.deep.equal(["aborted false", "no-quorum false", "1"]);
    await Promise.all(others);
  });

  it("learn whether they were sent if the program closes the connection", async () => {
    await lab.pause(2);
    const sent = range(2).map(() => fateOf(cluster.submit("incr last 1")));
    await until("the request is sent", () => requestsWith("incr last 1").length > 0);
    const waiting = fateOf(cluster.submit("incr never 1"));
    await cluster.close();
    await lab.resume(2);
    expect(await Promise.all([...sent, waiting])).to.deep.equal(["closed true", "closed true", "closed false"]);
    expect(await lab.value("get never")).to.equal(null);
  });

  it("are judged by bft check", async () => {
    expect(await lab.ok("check", "--json")).to.match(/\d+ calls, \d+ of them unanswered, in \d+ requests/);
  });
});
