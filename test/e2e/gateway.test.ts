import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { ClusterPaths } from "@bft/replica";
import { expect } from "chai";
import type { Redis } from "ioredis";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

/** Loaded only when a test needs it, because an import of its names can be empty if all tests run together. */
const ioredis = () => createRequire(import.meta.url)("ioredis") as typeof import("ioredis");

interface Gateway {
  readonly child: ChildProcess;
  readonly http: number;
  readonly redis: number;
}

interface Results {
  readonly ok: boolean;
  readonly results: readonly { readonly ok: boolean; readonly value: string | null; readonly error: string | null }[];
}

/** Use the system's Python and Perl, because the client libraries are installed only for them. */
const PYTHON = "/usr/bin/python3";
const PERL = "/usr/bin/perl";
const canPython = (code: string) => spawnSync(PYTHON, ["-c", code]).status === 0;
const canPerl = (...modules: readonly string[]) =>
  spawnSync(PERL, [...modules.map((name) => `-M${name}`), "-e", "1"]).status === 0;

describe("bft gateway", () => {
  let lab: Lab;
  let gateway: Gateway;
  let redis: Redis;

  async function start(...flags: readonly string[]): Promise<Gateway> {
    const child = lab.spawn("gateway", "--http", "0", "--redis", "0", "--json", "--timeout", `${PATIENCE_MS}ms`, ...flags);
    const [line] = await once(createInterface({ input: child.stdout as NodeJS.ReadableStream }), "line");
    const { http, redis } = JSON.parse(line) as Gateway;
    return { child, http, redis };
  }

  async function post(
    operations: readonly string[],
    headers: Record<string, string> = {},
    port = gateway.http,
  ): Promise<Results> {
    const body = JSON.stringify({ operations });
    const response = await fetch(`http://127.0.0.1:${port}/operations`, { method: "POST", headers, body });
    return (await response.json()) as Results;
  }

  before(async () => {
    lab = await Lab.open();
    await lab.up();
    gateway = await start();
    redis = new (ioredis().Redis)(gateway.redis);
  });
  after(async () => {
    redis.disconnect();
    await lab.close();
  });

  it("says over HTTP that a scan is cut, also in the remembered answer of an idempotency key", async () => {
    await lab.submit(...Array.from({ length: 150 }, (_, i) => `set u${100 + i} 1`));
    for (const headers of [{}, { "idempotency-key": "scan" }, { "idempotency-key": "scan" }]) {
      const { results } = await post(["scan u", "scan u1", "scan u24"], headers);
      expect(results.map((result) => Reflect.get(result, "mayBeCut"))).to.deep.equal([true, true, undefined]);
    }
    expect(await redis.keys("u???"), "the Redis protocol reads all pages").to.have.length(150);
  });

  it("lets Redis clients read and write data in the cluster", async () => {
    expect(await redis.set("greeting", "hello world")).to.equal("OK");
    expect(await lab.value("get greeting")).to.equal("hello world");
    await lab.submit("set seats 7");
    expect(await redis.decr("seats")).to.equal(6);
    const bytes = Buffer.from([0, 255, 13, 10, 32]);
    await redis.set(bytes, bytes);
    expect(await redis.getBuffer(bytes)).to.deep.equal(bytes);
    expect(await redis.multi().incr("seats").get("seats").exec()).to.deep.equal([
      [null, 7],
      [null, "7"],
    ]);
    const many = redis.pipeline();
    for (let i = 0; i < 2000; i++) many.set(`many:${i}`, i);
    await many.exec();
    const found: string[] = [];
    for await (const keys of redis.scanStream({ match: "many:*", count: 500 })) found.push(...keys);
    expect(new Set(found).size).to.equal(2000);
  });

  it("lets HTTP clients read what Redis clients write", async () => {
    await redis.set("x", "1");
    expect(await post(["incr x 1", "jump"])).to.deep.include({ ok: false });
    expect((await post(["get x"])).results).to.deep.equal([{ ok: true, value: "2", error: null }]);
    const health = await fetch(`http://127.0.0.1:${gateway.http}/health`);
    expect(await health.json()).to.deep.include({ ok: true, reachable: 4 });
  });

  it("executes requests with the same idempotency key only once", async () => {
    const headers = { "Idempotency-Key": "one" };
    const other = await start();
    const first = await post(["incr once 1"], headers, other.http);
    other.child.kill("SIGKILL");
    await once(other.child, "exit");
    expect((await post(["incr once 1"], headers)).results).to.deep.equal(first.results);
    expect(await redis.get("once")).to.equal("1");
  });

  it("leaves a lock to its owner if the clock of another gateway is an hour ahead", async () => {
    expect(await redis.set("lock", "a", "PX", 600_000, "NX")).to.equal("OK");
    const ahead = "const now = Date.now; Date.now = () => now() + 3_600_000";
    lab.env["NODE_OPTIONS"] = `--import=data:text/javascript,${encodeURIComponent(ahead)}`;
    const other = await start().finally(() => {
      delete lab.env["NODE_OPTIONS"];
    });
    const fast = new (ioredis().Redis)(other.redis);
    expect(await fast.set("lock", "b", "PX", 600_000, "NX")).to.equal(null);
    expect(await fast.pttl("lock")).to.be.within(1, 600_000);
    fast.disconnect();
    other.child.kill("SIGKILL");
  });

  it("rejects requests from web pages", async () => {
    await redis.set("x", "2");
    const response = await fetch(`http://127.0.0.1:${gateway.http}/health`, { headers: { origin: "http://evil.example" } });
    expect(response.status).to.equal(403);
    const socket = connect(gateway.redis, "127.0.0.1");
    socket.write("POST / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\nset x hacked\r\n");
    const said = (await socket.toArray()).join("");
    expect(said).to.equal("-ERR Protocol error: this port speaks the Redis protocol, not HTTP\r\n");
    expect(await redis.get("x")).to.equal("2");
  });

  it("explains what is wrong with invalid options", async () => {
    for (const [flags, message] of [
      [[], /^error: say what to serve: bft gateway --http 8080, --redis 6380, or both\n$/],
      [["--redis", "0", "--host", "0.0.0.0"], /^error: other hosts can reach 0\.0\.0\.0, so a token is needed/],
      [["--redis", `${gateway.redis}`], /^error: port \d+ is in use by another program; choose another one/],
    ] as const) {
      const { code, stderr } = await lab.run("gateway", ...flags);
      expect(stderr).to.match(message);
      expect(code).to.be.within(1, 2);
    }
  });

  it("bft gateway --token answers only programs that know the token", async () => {
    await redis.set("x", "2");
    const guarded = await start("--token", "secret");
    const unknown = new (ioredis().Redis)(guarded.redis, { lazyConnect: true, enableReadyCheck: false });
    unknown.on("error", () => undefined);
    expect(await unknown.get("x").catch((error: Error) => error.message)).to.match(/^NOAUTH/);
    unknown.disconnect();
    const known = new (ioredis().Redis)(guarded.redis, { password: "secret" });
    expect(await known.get("x")).to.equal("2");
    known.disconnect();
    expect(await post(["get x"], {}, guarded.http)).to.have.nested.property("error.code", "no-token");
    guarded.child.kill("SIGINT");
    expect(await once(guarded.child, "exit"), "Ctrl-C").to.deep.equal([0, null]);
  });

  /** Programs that all increment the same counter. Null means that the program cannot run here. */
  const programs: Readonly<Record<string, readonly string[] | null>> = {
    "Node.js with ioredis": [],
    "Python with http.client": canPython("import http.client") ? [PYTHON, "gateway-program.py", "http"] : null,
    "Python with redis-py": canPython("import redis") ? [PYTHON, "gateway-program.py", "redis"] : null,
    "Perl with HTTP::Tiny": canPerl("HTTP::Tiny", "JSON::PP") ? [PERL, "gateway-program.pl", "http"] : null,
    "Perl with Redis.pm": canPerl("Redis") ? [PERL, "gateway-program.pl", "redis"] : null,
  };
  const COUNT = 30;
  const answers: number[] = [];
  let submitted = 0;
  /** True after all faults have been injected. */
  let isOver = false;
  const running: Promise<void>[] = [];

  async function runNode(): Promise<void> {
    for (let i = 0; i < COUNT || !isOver; i++) {
      submitted += 1;
      answers.push(await redis.incr("total"));
      await redis.set("of-node", i);
      expect(await redis.get("of-node")).to.equal(`${i}`);
    }
  }

  async function runOther([command = "", script = "", kind = ""]: readonly string[]): Promise<void> {
    const port = kind === "http" ? gateway.http : gateway.redis;
    const args = [inProject("test", "support", script), kind, `${port}`, `${command.split("/").at(-1)}-${kind}`, `${COUNT}`];
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
    const exited = once(child, "exit");
    for await (const line of createInterface({ input: child.stdout })) {
      if (line === "submits") submitted += 1;
      else answers.push(Number(line));
    }
    expect(await exited).to.deep.equal([0, null]);
  }

  describe("bft gateway while primaries crash and lie", () => {
    before(async () => {
      for (const program of Object.values(programs)) {
        if (program === null) continue;
        running.push(program.length === 0 ? runNode() : runOther(program));
      }
      const all = Promise.all(running);
      await Promise.race([all, until("the programs work", () => answers.length > 10)]);
      const primary = await lab.leader();
      await lab.kill(primary);
      const before = answers.length;
      await Promise.race([all, until("there are answers without the primary", () => answers.length > before + 5)]);
      await lab.restart(primary);
      const next = (await lab.status((primary + 2) % 4)).machine.primary ?? 0;
      await lab.lie(next, "equivocate");
      const { evidence } = new ClusterPaths(lab.cluster);
      const isConvicted = () => existsSync(evidence) && readdirSync(evidence).length > 0;
      await Promise.race([all, until("the primary has lied to the replicas", isConvicted)]);
      isOver = true;
      await Promise.allSettled(running);
    });

    let at = 0;
    for (const [title, program] of Object.entries(programs)) {
      const index = program === null ? -1 : at++;
      const reason = program === null ? ` (pending: the program or its package is not installed)` : "";
      it(`a program in ${title} gets correct answers${reason}`, async function () {
        if (index < 0) return this.skip();
        await running[index];
      });
    }

    it("no acknowledged increment is lost or executed twice", async () => {
      expect(answers.length).to.be.at.least(running.length * COUNT);
      expect(new Set(answers).size, "each addition is counted once").to.equal(answers.length);
      expect(await redis.get("total")).to.equal(`${submitted}`);
    });

    it("bft check finds no violation afterwards", async () => {
      const { code, stdout, stderr } = await lab.run("check");
      expect(code, stdout + stderr).to.equal(0);
    });
  });
});
