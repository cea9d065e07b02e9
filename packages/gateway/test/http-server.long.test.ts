import { once } from "node:events";
import { Agent, request } from "node:http";
import { connect } from "node:net";
import { mock } from "node:test";
import { idempotencyOperation } from "@bft/core";
import { Validator } from "@seriousme/openapi-schema-validator";
import { expect } from "chai";
import { until } from "../../../test/support/lab.ts";
import { whyForeign } from "../src/http/foreign.ts";
import { openapi } from "../src/http/openapi.ts";
import { httpServer } from "../src/http/server.ts";
import { GAVE_UP_MS, Requests } from "../src/requests.ts";
import { closed, LIMITS, lastWords, OneReplica, portOf } from "./support.ts";

interface Answer {
  readonly status: number | undefined;
  readonly body: Record<string, unknown> & {
    readonly error?: { readonly code: string; readonly message: string; readonly mayHaveExecuted: boolean };
  };
}

describe("the gateway's HTTP port", () => {
  const closing: (() => void)[] = [];
  afterEach(() => {
    for (const close of closing.splice(0)) close();
  });

  async function start(
    service = "bank",
    token: string | null = null,
    timeoutMs = 10_000,
    connectionsMax = 256,
    now: () => number | null = Date.now,
  ) {
    const replica = new OneReplica(service);
    const requests = new Requests(replica, { limits: LIMITS, viewTimeoutMs: 1_500, isKv: service === "kv", now });
    const health = () => ({ ok: true, replicas: 4, reachable: 4, needed: 3, waitingMs: 0 });
    const description = openapi("1.0.0", service, "open", token !== null);
    const { server, finish, close } = httpServer({ token, requests, timeoutMs, health, openapi: description, connectionsMax });
    const port = await portOf(server);
    closing.push(() => {
      close();
      requests.close();
    });
    const ask = async (
      path: string,
      body: string | Buffer | null = null,
      headers: Record<string, string> = {},
    ): Promise<Answer> => {
      const asking = request({ port, host: "127.0.0.1", path, method: body === null ? "GET" : "POST", headers });
      asking.on("error", () => undefined);
      asking.end(body ?? undefined);
      const [response] = await once(asking, "response");
      let text = "";
      for await (const chunk of response) text += chunk;
      return { status: response.statusCode, body: JSON.parse(text) as Answer["body"] };
    };
    const execute = (operations: readonly string[], headers: Record<string, string> = {}) =>
      ask("/operations", JSON.stringify({ operations }), headers);
    return { ask, execute, finish, port, replica, requests, server };
  }

  it("answers 503 beyond its limit of connections, even to a large request, and serves again afterwards", async () => {
    const { execute, port, replica, server } = await start("kv", null, 10_000, 1);
    const first = connect(port, "127.0.0.1");
    await once(server, "connection");
    const refused = await Promise.all([1, 400_000].map((bytes) => execute([`set x ${"v".repeat(bytes)}`])));
    expect(refused.map(({ status, body }) => [status, body.error?.code, body.error?.mayHaveExecuted])).to.deep.equal([
      [503, "busy", false],
      [503, "busy", false],
    ]);
    expect(replica.requests.flat().filter((operation) => operation.startsWith("set"))).to.deep.equal([]);
    first.destroy();
    await until("it serves again", async () => (await execute(["set x 1"])).status === 200);
  });

  it("explains why the service refused an operation", async () => {
    const { execute } = await start();
    expect(await execute(["open ann 10", "transfer ann bob 5", "balance ann"])).to.deep.equal({
      status: 200,
      body: {
        ok: false,
        results: [
          { ok: true, value: "10", error: null },
          { ok: false, value: null, error: "there is no account bob" },
          { ok: true, value: "10", error: null },
        ],
        seq: 1,
      },
    });
  });

  it("drops all unsent requests of a program that has given up", async () => {
    const { execute, port, replica, requests, server } = await start("counter", null, 60_000);
    replica.answers = new Promise(() => undefined);
    for (const operation of ["add 1", "add 2"]) {
      execute([operation]).catch(() => undefined);
      await replica.receives((each) => each === operation);
    }
    const arrived = once(server, "request");
    const body = JSON.stringify({ operations: ["add 3"] });
    const socket = connect(port, "127.0.0.1");
    socket.write(`POST /operations HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${body.length}\r\n\r\n${body}`.repeat(2));
    await once((await arrived)[0], "close");
    const { silentMs } = requests;
    await until("the cluster seems stuck", () => requests.silentMs > silentMs + 2 * GAVE_UP_MS);
    expect((await lastWords(socket.end())).match(/"code":"[\w-]+"/g)).to.deep.equal(['"code":"closed"', '"code":"closed"']);
  });

  it("executes a request only once for each idempotency key", async () => {
    const { execute } = await start("counter");
    const headers = { "Idempotency-Key": "a-b-c" };
    const first = await execute(["add 5"], headers);
    await execute(["add 1"]);
    expect((await execute(["add 5"], headers)).body["results"]).to.deep.equal(first.body["results"]);
    expect((await execute(["get"])).body["results"]).to.deep.equal([{ ok: true, value: "6", error: null }]);
    expect((await execute(["add 7"], headers)).status).to.equal(409);
    expect((await execute(["add 7"], { "Idempotency-Key": "a b" })).status).to.equal(400);
  });

  it("says that the results are too long for an idempotency key", async () => {
    const { execute } = await start("kv");
    await execute([`set x ${"v".repeat(5000)}`]);
    const { status, body } = await execute(["get x"], { "Idempotency-Key": "a" });
    expect(status).to.equal(422);
    expect(body.error).to.include({ code: "results-too-long", mayHaveExecuted: false });
  });

  it("reads UTF-8, with or without a byte order mark, and nothing else", async () => {
    const { ask } = await start("kv");
    const body = '{"operations":["set x \u00e9"]}';
    for (const [bytes, status] of [
      [Buffer.from(body), 200],
      [Buffer.from(`\ufeff${body}`), 200],
      [Buffer.from(body, "latin1"), 400],
      [Buffer.from(`\ufeff${body}`, "utf16le"), 400],
    ] as const)
      expect((await ask("/operations", bytes)).status).to.equal(status);
  });

  it("refuses an operation that stores an answer under an idempotency key", async () => {
    const { execute } = await start("counter");
    const forged = await execute([idempotencyOperation("a", "f"), "get"]);
    expect(forged.status).to.equal(400);
    expect((await execute(["add 1"])).status).to.equal(200);
  });

  it("waits for the cluster's time before it sends an idempotency key, so that later keys can't push the key out", async () => {
    const times = [null, null];
    const { execute, replica } = await start("counter", null, 10_000, 256, () =>
      times.length > 0 ? (times.pop() ?? null) : 1_000,
    );
    const pay = async () => (await execute(["add 1"], { "idempotency-key": "payment" })).body["results"];
    const first = await pay();
    for (let i = 0; i < 10_100; i++)
      await replica.submit([idempotencyOperation(`k${i}`, "f", i % 2 === 0 ? 1_000 : null), "get"]);
    for (let i = 0; i < 5_000; i++) await replica.submit([idempotencyOperation(`old${i}`, "f"), "get"]);
    expect([first, await pay()]).to.deep.equal(new Array(2).fill([{ ok: true, value: "1", error: null }]));
  });

  it("executes nothing for an idempotency key while the cluster's time stays unknown", async () => {
    const { execute, replica } = await start("counter", null, 100, 256, () => null);
    const { status, body } = await execute(["add 1"], { "idempotency-key": "payment" });
    expect([status, body.error?.code, body.error?.mayHaveExecuted]).to.deep.equal([503, "no-quorum", false]);
    expect(replica.requests).to.deep.equal([]);
  });

  it("executes pipelined requests in order", async () => {
    const { port, replica } = await start("counter");
    const body = '{"operations":["add 1"]}';
    const head = `POST /operations HTTP/1.1\r\nHost: localhost:${port}\r\nContent-Length: ${body.length}\r\n`;
    const socket = connect(port, "127.0.0.1");
    socket.write(`${`${head}\r\n${body}`.repeat(50)}${head}Connection: close\r\n\r\n${body}`);
    const answers = (await socket.toArray()).join("");
    expect([...answers.matchAll(/"value":"(\d+)"/g)].map(([, value]) => Number(value))).to.deep.equal(
      Array.from({ length: 51 }, (_, i) => i + 1),
    );
    const flooding = connect(port, "127.0.0.1");
    flooding.write(`${head}\r\n${body}`.repeat(10_000));
    await closed(flooding);
    expect(replica.requests.length).to.be.below(1000);
  });

  it("rejects requests with a foreign `Host` or `Origin` header", async () => {
    const { execute, port, replica } = await start("counter");
    for (const headers of [
      { host: "evil.example" },
      { host: `evil.example:${port}` },
      { origin: "http://evil.example" },
      { origin: "null" },
      { origin: `http://localhost:${port + 1}` },
    ])
      expect((await execute(["add 1"], headers)).status, JSON.stringify(headers)).to.equal(403);
    expect(replica.requests).to.deep.equal([]);
    expect((await execute(["add 1"], { host: `localhost:${port}`, origin: `http://localhost:${port}` })).status).to.equal(200);
  });

  it("accepts every name of this machine, with any port", () => {
    for (const [host, origin] of [
      ["localhost", "http://localhost:80"],
      ["LOCALHOST:9", "http://localhost:9"],
      ["[::1]:8080", undefined],
      ["127.0.0.5:8080", undefined],
      ["app.localhost:8080", "https://app.localhost:8080"],
      [undefined, undefined],
    ] as const)
      expect(whyForeign(host, origin), `${host} ${origin}`).to.equal(null);
    expect(whyForeign("evil.example", undefined)).to.match(/answers requests for localhost, not for evil.example/);
    for (const host of ["localhost.evil.example", "evil.example:127.0.0.1", "127.0.0.1.evil.example", "", "evillocalhost"])
      expect(whyForeign(host, undefined), host).to.be.a("string");
  });

  it("rejects requests without the required token", async () => {
    const { ask, execute } = await start("counter", "secret");
    for (const headers of [{}, { authorization: "Bearer wrong" }, { authorization: "Basic secret" }])
      expect((await execute(["add 1"], headers)).status).to.equal(401);
    expect((await ask("/health")).status).to.equal(401);
    const headers = { authorization: "Bearer secret", host: "machine.example:80", origin: "https://proxy.example" };
    expect((await execute(["add 1"], headers)).status, "behind a proxy").to.equal(200);
  });

  for (const [title, path, body, status] of [
    ["an unknown path", "/", null, 404],
    ["the wrong method", "/operations", null, 405],
    ["a body that is not JSON", "/operations", "set x 1", 400],
    ["a body without operations", "/operations", "null", 400],
    ["an operation that is not text", "/operations", '{"operations":[1]}', 400],
    ["an empty list", "/operations", '{"operations":[]}', 400],
    ["an unknown property", "/operations", '{"operations":["total"],"idempotencyKey":"x"}', 400],
    ["a body that is too large", "/operations", JSON.stringify({ operations: ["x".repeat(600_000)] }), 413],
  ] as const)
    it(`answers ${title} with status ${status}`, async () => {
      const { ask } = await start();
      const answer = await ask(path, body);
      expect(answer.status).to.equal(status);
      expect(answer.body.error?.mayHaveExecuted).to.equal(false);
      expect(answer.body.error?.message).to.match(/POST|JSON|operations|at most/);
    });

  /** What a program receives for these bytes. Each program closes its side right after the request, and waits for the answer. */
  for (const [title, sent, received] of [
    [
      "HEAD like GET, without the body",
      "HEAD /health HTTP/1.1\r\nHost: localhost",
      /^HTTP\/1.1 200 .*content-length: \d\d+\r\n.*\r\n\r\n$/s,
    ],
    [
      "OPTIONS with the allowed methods",
      "OPTIONS /health HTTP/1.1\r\nHost: localhost",
      /^HTTP\/1.1 204 .*allow: GET, HEAD, OPTIONS\r\n/s,
    ],
    [
      "a wrong method with the right ones",
      "DELETE /operations HTTP/1.1\r\nHost: localhost",
      /^HTTP\/1.1 405 .*allow: POST, OPTIONS\r\n/s,
    ],
    ["a wrong method for *", "GET * HTTP/1.1\r\nHost: localhost", /^HTTP\/1.1 405 .*use OPTIONS \*/s],
    ["a request with a whole address", "GET http://localhost/health?x HTTP/1.1\r\nHost: evil.example", /^HTTP\/1.1 200 /],
    ["a foreign address", "GET http://evil.example/health HTTP/1.1\r\nHost: localhost", /^HTTP\/1.1 403 /],
    ["two hosts", "GET /health HTTP/1.1\r\nHost: localhost\r\nHost: evil.example", /^HTTP\/1.1 400 /],
    ["a program that speaks HTTP/1.0", "GET /health HTTP/1.0", /^HTTP\/1.1 200 /],
    [
      "a compressed body",
      "POST /operations HTTP/1.1\r\nHost: localhost\r\nContent-Encoding: gzip\r\nContent-Length: 0",
      /^HTTP\/1.1 415 .*accept-encoding: identity/s,
    ],
    [
      "a program that asks before it sends too much",
      "POST /operations HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 600000",
      /^HTTP\/1.1 413 /,
    ],
  ] as const)
    it(`answers ${title}`, async () => {
      const { port } = await start();
      const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
      socket.end(`${sent}\r\n\r\n`);
      expect((await socket.toArray()).join("")).to.match(received);
    });

  it("answers a program that stops sending after 10 seconds", async () => {
    const { port, server } = await start();
    mock.timers.enable({ apis: ["setTimeout"] });
    try {
      const socket = connect(port, "127.0.0.1");
      socket.write("POST /operations HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{");
      await once(server, "request");
      await new Promise((resolve) => setImmediate(resolve));
      mock.timers.tick(10_000);
      expect((await socket.toArray()).join("")).to.match(/^HTTP\/1.1 408 .*no data arrived for 10 s/s);
    } finally {
      mock.timers.reset();
    }
  });

  it("lets busy programs finish before it ends", async () => {
    const { port, replica, finish } = await start("counter");
    const agent = new Agent({ keepAlive: true });
    const answered: number[] = [];
    const program = async () => {
      for (;;) {
        const asking = request({ port, host: "127.0.0.1", path: "/operations", method: "POST", agent });
        asking.end('{"operations":["add 1"]}');
        const response = await Promise.race([once(asking, "response"), once(asking, "error")]).catch(() => null);
        if (response === null) return;
        answered.push(response[0].statusCode);
        await response[0].toArray();
      }
    };
    const programs = [program(), program(), program()];
    while (answered.length < 50) await new Promise((resolve) => setImmediate(resolve));
    await finish();
    await Promise.all(programs);
    expect(new Set(answered)).to.deep.equal(new Set([200]));
    expect(replica.requests.flat().length, "each executed operation was answered").to.equal(answered.length);
  });

  it("says that an unanswered request might still be executed", async () => {
    const { execute, replica } = await start("counter", null, 100);
    replica.answers = new Promise(() => undefined);
    const { status, body } = await execute(["add 1"]);
    expect(status).to.equal(504);
    expect(body.error).to.include({ code: "no-quorum", mayHaveExecuted: true });
  });

  it("serves a valid OpenAPI description", async () => {
    for (const token of [null, "secret"]) {
      const { ask } = await start("kv", token);
      const { body } = await ask("/openapi.json", null, { authorization: "Bearer secret" });
      expect(await new Validator().validate(body)).to.deep.include({ valid: true });
      expect(Object.keys(body["paths"] as object)).to.deep.equal(["/operations", "/health"]);
    }
  });
});
