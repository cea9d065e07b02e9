import { Agent, request } from "node:http";
import { ClusterError } from "@bft/basics/errors";
import {
  type ClientId,
  clientPrincipal,
  type Digest,
  type Input,
  type MessageBase,
  type ReplicaId,
  type SeqNum,
  type Timestamp,
  type View,
} from "@bft/core";
import { expect } from "chai";
import { type MetricsServer, serveMetrics } from "../../src/metrics/server.ts";
import { STATUS } from "./support.ts";
import { parsePage } from "./text-format.ts";

interface Answer {
  readonly code: number;
  readonly type: string;
  readonly allow: string | null;
  readonly body: string;
}

describe("the metrics server", () => {
  const servers: MetricsServer[] = [];
  let asked = 0;

  const place = { host: "127.0.0.1", port: 0, token: null, remedy: "use another one" };
  const disk = async () => ({ availableBytes: 5, stateBytes: 4 });
  let whyWaiting: string | null = null;

  async function serve(token: string | null = null): Promise<{ readonly server: MetricsServer; readonly port: number }> {
    const status = () => {
      asked += 1;
      return STATUS;
    };
    const server = await serveMetrics(
      { ...place, token },
      { cluster: "c1", replica: "1" },
      { status, disk, whyWaiting: () => whyWaiting },
    );
    servers.push(server);
    return { server, port: Number(new URL(server.url).port) };
  }

  beforeEach(() => {
    asked = 0;
    whyWaiting = null;
  });
  afterEach(async () => {
    for (const server of servers.splice(0)) await server.close();
  });

  it("answers `GET /metrics` with the metrics page", async () => {
    const { server, port } = await serve();
    server.note({ kind: "view-change-started", view: 1 as View, because: "" });
    server.note({ kind: "view-change-started", view: 2 as View, because: "" });
    server.note({ kind: "view-entered", view: 2 as View, primary: 2 as ReplicaId });
    expect(asked).to.equal(0);
    const { code, type, body } = await ask(port, {});
    expect([code, type, asked]).to.deep.equal([200, "text/plain; version=0.0.4; charset=utf-8", 1]);
    const value = (name: string) => parsePage(body).find((each) => each.name === name)?.samples[0]?.value;
    expect(value("bft_operations_executed_total")).to.equal(34);
    expect(value("bft_view_changes_started_total")).to.equal(2);
    expect(value("bft_views_entered_total")).to.equal(1);
    expect(value("bft_evidence_found_total")).to.equal(0);
    expect(value("nodejs_eventloop_lag_max_seconds")).to.be.at.least(0);
    expect(value("process_start_time_seconds")).to.be.within(1.6e9, 1e11);
    expect((await ask(port, { path: "/metrics?name=x" })).code).to.equal(200);
    expect((await ask(port, { host: `localhost:${port}` })).code).to.equal(200);
  });

  it("measures how long each request takes that this replica got", async () => {
    const { server, port } = await serve();
    const request = (timestamp: number) => ({
      client: 0 as ClientId,
      timestamp: timestamp as Timestamp,
      operations: [],
      results: [],
    });
    const take = (timestamp: number) => {
      const signed = {
        kind: "request",
        signer: clientPrincipal(0 as ClientId),
        message: { kind: "request", ...request(timestamp) },
      };
      server.take({ kind: "message", signed, via: signed.signer } as unknown as Input<MessageBase>);
    };
    take(1);
    take(2);
    take(1);
    const executed = { kind: "executed", seq: 1 as SeqNum, view: 0 as View, digest: "" as Digest } as const;
    server.note({ ...executed, requests: [request(1), request(3)] });
    const { body } = await ask(port, {});
    const duration = parsePage(body).find(({ name }) => name === "bft_request_duration_seconds");
    const valuesOf = (part: string) => duration?.samples.filter(({ name }) => name.endsWith(part)).map(({ value }) => value);
    expect([valuesOf("_count"), valuesOf("_bucket")?.at(-1)]).to.deep.equal([[1], 1]);
    expect(valuesOf("_sum")?.[0]).to.be.greaterThan(0);
  });

  it("rejects unsupported requests without reading the replica's status", async () => {
    const { port } = await serve();
    const codes = [];
    for (const path of ["/", "/metric", "/metrics/", "//metrics", "/metrics/../status"])
      codes.push((await ask(port, { path })).code);
    expect(codes).to.deep.equal([404, 404, 404, 404, 404]);
    for (const method of ["POST", "HEAD", "DELETE", "OPTIONS"]) {
      const { code, allow } = await ask(port, { method });
      expect([code, allow], method).to.deep.equal([405, "GET"]);
    }
    for (const host of ["evil.example", `evil.example:${port}`, "127.0.0.1", `127.0.0.1:${port + 1}`])
      expect((await ask(port, { host })).code, host).to.equal(403);
    expect(asked).to.equal(0);
  });

  it("listens on a single loopback address", async function () {
    // Other systems have no second loopback address to try.
    if (process.platform !== "linux") this.skip();
    const { port } = await serve();
    const error = await ask(port, { address: "127.0.0.2" }).catch((each: NodeJS.ErrnoException) => each.code);
    expect(error).to.equal("ECONNREFUSED");
  });

  it("reports which port is already in use", async () => {
    const { port } = await serve();
    const measured = { status: () => STATUS, disk, whyWaiting: () => null };
    const serving = serveMetrics({ ...place, port }, { cluster: "c1", replica: "2" }, measured);
    const error = await serving.catch((each: unknown) => each);
    expect(error).to.be.instanceOf(ClusterError);
    expect((error as ClusterError).code).to.equal("port-busy");
    expect((error as ClusterError).message).to.match(
      new RegExp(`^port ${port} for the metrics of replica 2 is in use by another program; use another one$`),
    );
  });

  it("says on its health page whether the replica serves, and why not", async () => {
    const { port } = await serve();
    const health = async () => {
      const { code, body } = await ask(port, { path: "/health" });
      return [code, JSON.parse(body) as object];
    };
    expect(await health()).to.deep.equal([200, { ok: true, why: null }]);
    whyWaiting = "it reaches nobody";
    expect(await health()).to.deep.equal([503, { ok: false, why: "it reaches nobody" }]);
  });

  it("answers other machines only if they send the token", async () => {
    const { port } = await serve("secret");
    const host = "replica1.example";
    for (const token of [undefined, "Bearer wrong", "Basic secret"])
      for (const path of ["/metrics", "/health"]) expect((await ask(port, { host, path, token })).code).to.equal(401);
    expect((await ask(port, { host, token: "Bearer secret" })).code).to.equal(200);
    const open = serveMetrics(
      { ...place, host: "0.0.0.0" },
      { cluster: "c1", replica: "1" },
      { status: () => STATUS, disk, whyWaiting: () => null },
    );
    expect(await open.catch((each: unknown) => each), "without a token").to.be.instanceOf(RangeError);
  });

  it("closes without waiting for idle connections", async () => {
    const { server, port } = await serve();
    await ask(port, { keepAlive: true });
    await server.close();
    servers.splice(0);
    expect(await ask(port, {}).catch((each: NodeJS.ErrnoException) => each.code)).to.equal("ECONNREFUSED");
  });
});

interface Question {
  readonly address?: string;
  readonly method?: string;
  readonly path?: string;
  readonly host?: string;
  readonly keepAlive?: boolean;
  readonly token?: string | undefined;
}

function ask(
  port: number,
  { address = "127.0.0.1", method = "GET", path = "/metrics", host = `127.0.0.1:${port}`, keepAlive = false, token }: Question,
): Promise<Answer> {
  const agent = keepAlive ? new Agent({ keepAlive: true }) : false;
  return new Promise((resolve, reject) => {
    const asking = request(
      { host: address, port, method, path, headers: { host, ...(token && { authorization: token }) }, agent },
      (response) => {
        const { statusCode: code = 0, headers: said } = response;
        let body = "";
        response.setEncoding("utf8").on("data", (chunk: string) => {
          body += chunk;
        });
        response.on("end", () => resolve({ code, type: said["content-type"] ?? "", allow: said.allow ?? null, body }));
      },
    );
    asking.on("error", reject).end();
  });
}
