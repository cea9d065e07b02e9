import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { NetConnectOpts } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import * as fc from "fast-check";
import { replies, startRedis, transcript } from "./support.ts";

/** Each conversation starts with an empty database. Deadlines are far in the future, so that no answer depends on the time. */
const CONVERSATIONS: Readonly<Record<string, string>> = {
  "GET and SET": `
    get x; set x 1; get x; set x ""; get x; set x; set x 1 2; get; get a b; set "" v; get ""`,
  "SET with conditions": `
    set x 1 xx; set x 1 nx; set x 2 nx; get x; set x 3 XX; get x; set x 4 nx xx; set x 5 nx get; set y 6 get nx; get y;
    set x 7 get; get x; set x 1 xx xx`,
  "SET with a deadline": `
    set x 1 ex 1000; ttl x; set x 2 keepttl; ttl x; get x; set x 3; ttl x; set x 1 ex 0; set x 1 ex -1; set x 1 ex a;
    set x 1 ex; set x 1 ex 10 px 10; set x 1 ex 10 keepttl; set x 1 px 0; set x 1 exat 99999999999; expiretime x;
    pexpiretime x; set x 1 pxat 99999999999999; pexpiretime x; expiretime x; set x 1 exat 1; exists x; get x;
    set x 1 ex 9223372036854775807; set x 1 ex 99999999999999999999; set x 1 foo; set x 5 get ex 1000; ttl x`,
  "SETNX, SETEX, GETSET, GETDEL, GETEX": `
    setnx x 1; setnx x 2; get x; setex x 1000 3; ttl x; setex x 0 3; setex x a 3; psetex x 1000000 4; ttl x; psetex x -5 4;
    getset x 5; ttl x; getset y 1; getdel x; getdel x; set x 1; getex x; getex x ex 1000; ttl x; getex x persist; ttl x;
    getex x persist ex 5; getex x ex; getex x foo; getex nothing ex 10; getex x exat 1; exists x; getex x ex 0`,
  counters: `
    incr n; incr n; incrby n 40; decr n; decrby n 1; get n; set n a; incr n; set n 1.5; incr n; set n " 1"; incr n;
    set n 01; incr n; set n -0; incr n; set n +1; incr n; set n 9223372036854775807; incr n; get n; decr n;
    set n -9223372036854775808; decr n; incrby n -1; incrby n 9223372036854775808; incrby n a;
    decrby n -9223372036854775808; set n 9223372036854775808; incr n; set n ""; incr n; incr; incrby n; set n -5;
    incrby n 5; decrby n 9223372036854775807; set n 5 ex 1000; incr n; ttl n`,
  decimals: `
    incrbyfloat x 1; incrbyfloat x 0.25; set x 1.5; incrbyfloat x -1.1; incrbyfloat x -0.4; set x 5.0e3; incrbyfloat x 2.0e2;
    set x 17179869184; incrbyfloat x 17179869184; set x " 1"; incrbyfloat x 1; set x a; incrbyfloat x 1; set x 1; incrbyfloat x a;
    incrbyfloat x ""; incrbyfloat x .5; incrbyfloat x; set x 3.0; incrbyfloat x 0.1; set x 1 ex 1000; incrbyfloat x 1; ttl x`,
  strings: String.raw`
    append x abc; append x def; get x; strlen x; strlen nothing; getrange x 0 2; getrange x -3 -1; getrange x 4 100;
    getrange x 0 -100; getrange x -1 -100; getrange x 5 2; getrange x -100 -1; getrange nothing 0 1; getrange x a 1;
    getrange x 0 -1; setrange x 1 XY; get x; setrange x 8 Z; get x; setrange x -1 a; setrange x a a; setrange x 20 "";
    setrange new 5 ""; exists new; setrange new 2 a; get new; append x ""; set u "\u00c3\u00a9"; strlen u; getrange u 0 0;
    getrange u 1 1; append u "\u00ff\u0000\r\n"; get u; strlen u; substr x 0 1; set x 1 ex 1000; append x 2; ttl x;
    setrange x 0 9; ttl x; getrange x 1; set one a; getrange one -1 -100`,
  "several keys": `
    mset a 1 b 2 a 3; mget a b c; mset a; mset a 1 b; mset; msetnx a 9 d 9; exists d; msetnx d 1 e 2 d 3; mget d e;
    exists a a b nothing; del a a b nothing; exists a; del; unlink d e; mget d; touch a; msetnx a 1 b; mset a 1 ex 5;
    msetnx q 1`,
  keys: String.raw`
    mset user:1 a user:2 b other c; type user:1; type nothing; dbsize; keys nothing; keys ?; keys other; keys o[a-z]her;
    keys o[^a]her; keys o[^t]her; keys o[\a-z]her; keys oth\er; keys *th*; keys oth*er*; keys other?; flushdb; dbsize; scan 0; scan a;
    scan 0 match; scan 0 count 0; scan 0 count a; scan 0 foo bar; set x 1; scan 0; scan 0 match y*; scan 0 type string;
    scan 0 type hash; scan 0 count 100 match x; flushall async; flushall foo; dbsize 1; keys`,
  deadlines: `
    expire x 100; ttl x; pttl x; set x 1; ttl x; pttl x; expire x 1000; ttl x; persist x; persist x; persist nothing;
    ttl x; pexpire x 1000000; ttl x; expireat x 99999999999; expiretime x; pexpireat x 99999999999999; pexpiretime x;
    expire x 100 nx; expire x 100 gt; expire x 100 lt; ttl x; expire x 50 gt; expire x 500 gt; expire x 1000 lt; ttl x;
    expire x 300 xx; persist x; expire x 100 xx; expire x 100 gt; expire x 100 lt; ttl x; expire x 100 nx xx;
    expire x 100 gt lt; expire x 100 nx gt; expire x 100 foo; expire x a; expire x 9223372036854775807;
    expire x -9223372036854775808; expire x 0; exists x; set x 1; expire x -1; get x; expiretime x; set x 1; expiretime x;
    pexpire x 9223372036854775807; expire; expire x; set x 1 ex 100; expire x 200 xx gt; expire x 300 XX LT; ttl x;
    set y 1; expireat y 1; exists y; expire x -1 gt; exists x; expire x -1 nx; exists x`,
  transactions: `
    multi; set x 1; incr x; get x; exec; exec; discard; multi; set x 9; discard; get x; multi; multi; exec; multi; foo;
    set x 9; exec; get x; multi; get; exec; multi; exec; multi; set x a; incr x; get x; exec; multi; ping; set x 1 ex a;
    mset a 1 b 2; mget a b; del a nothing; msetnx a 1 b 1; msetnx a 1 b 1; exec; multi; echo hi; exec; multi;
    set x 1 nx get; getdel x; get x; exec; multi extra; multi; exec extra; exec;
    flushall; multi; set a 1; dbsize; keys *; keys b*; scan 0; flushdb; dbsize; get a; flushall foo; exec`,
  WATCH: `
    set x 1; watch x; multi; incr x; exec; watch x; set x 5; multi; incr x; exec; get x; watch x; set x 5; multi; incr x;
    exec; watch x; set x 6; unwatch; multi; incr x; exec; multi; watch x; exec; watch x; watch x y; multi; exec;
    watch nothing; multi; get x; exec; watch nothing; set nothing 1; multi; get x; exec; watch; watch x; expire x 1000;
    multi; get x; exec; watch x; setnx x 9; multi; get x; exec; watch x; del none; multi; ping; exec; watch x; multi;
    discard; set x 7; multi; get x; exec; watch x; flushall; multi; ping; exec; watch x; flushall; multi; ping; exec;
    watch x; get x; append x 1; multi; ping; exec`,
  "the connection": `
    ping; ping hi; ping a b; PiNg; echo hi; echo; select 0; select 1000; select a; select -1; client setname me;
    client getname; client setname "a b"; client foo; client getname x; client; auth a; auth default a; auth a b c;
    config get appendonly nothing; config get; config foo; hello 4; hello a; hello 2 foo; hello 2 setname; foo; foo a b;
    foo a'b;
    FOO xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx;
    command foo; reset; client getname; "" a; client no-evict on; time x; quit x`,
  "RESP 3": `
    hello 3 setname me; get x; mget x; multi; get x; exec; config get appendonly; watch x; set x 1; multi; exec;
    client getname; hello 2; get nothing`,
};

const key = fc.constantFrom("a", "b", "c", '"a b"', '"\\u00ff"');
const value = fc.constantFrom(
  "1",
  "-5",
  "0",
  "10.5",
  "abc",
  '""',
  '"\\u0000\\u00ff"',
  '"x y"',
  "9007199254740993",
  "base64:AA==",
  '"\\u00c3\\u00a9"',
);
const integer = fc.constantFrom("0", "1", "-1", "2", "-3", "100", "x", "1.5");
// These times almost never repeat. If they did, the result of GT would depend on the millisecond.
const far = fc.oneof(
  fc.constantFrom("-1", "0", "x"),
  fc.integer({ min: 11, max: 100_000 }).map((time) => `${time * 100}`),
);
const rule = fc.constantFrom("", "nx", "xx", "gt", "lt", "xx gt", "foo");
const setting = fc.constantFrom(
  "",
  "nx",
  "xx",
  "get",
  "keepttl",
  "ex 1000",
  "nx get",
  "xx keepttl",
  "ex",
  "px 100000 xx",
  "ex 0",
  "get ex 1000",
);
const words = (...parts: readonly (string | fc.Arbitrary<string>)[]) =>
  fc.tuple(...parts.map((part) => (typeof part === "string" ? fc.constant(part) : part))).map((all) => all.join(" ").trim());
const randomCommand = fc.oneof(
  words("get", key),
  { weight: 3, arbitrary: words("set", key, value, setting) },
  words(fc.constantFrom("setnx", "getset", "append"), key, value),
  words(fc.constantFrom("setex", "psetex"), key, far, value),
  words(fc.constantFrom("incr", "decr", "strlen", "getdel", "ttl", "persist", "type", "exists", "del", "getex", "watch"), key),
  words(fc.constantFrom("incrby", "decrby", "incrbyfloat"), key, integer),
  words(fc.constantFrom("getrange"), key, integer, integer),
  words("setrange", key, integer, value),
  words(fc.constantFrom("expire", "expireat"), key, far, rule),
  words("getex", key, fc.constantFrom("persist", "ex 1000", "ex 0", "exat 1", "foo")),
  words(fc.constantFrom("mset", "msetnx"), key, value, key, value),
  words(fc.constantFrom("mget", "del", "exists", "unlink", "touch"), key, key),
  {
    weight: 3,
    arbitrary: fc.constantFrom("multi", "exec", "exec", "discard", "unwatch", "dbsize", "ping", "foo", "get", "flushdb"),
  },
);

const BYTES = [
  "PING\r\n",
  "\r\n  ping  \n\n",
  'set x "a \\x41\\n\\"b"\r\nget x\r\n',
  "set x 'a\\'b \\n'\r\nget x\r\n",
  'set x "a"b\r\n',
  'set x "a\r\n',
  'set x a"b c"d\r\nget x\r\n',
  "*1\r\n$4\r\nPING\r\n",
  "*0\r\n*-1\r\n",
  "*a\r\n",
  "*\r\n",
  "*1 \r\n",
  "*1\r\n:4\r\n",
  "*1\r\nPING\r\n",
  "*1\r\n$a\r\n",
  "*1\r\n$-1\r\n",
  "*1\r\n$9999999999\r\n",
  "*9999999999\r\n",
  "$4\r\nPING\r\n",
  "*2\r\n$3\r\nget\r\n$0\r\n\r\n",
];

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;

describe("the gateway, compared with a local Redis server", () => {
  let dir = "";
  let redis: ChildProcess;
  let path = "";

  before(async function () {
    if (!hasRedis) return this.skip();
    dir = mkdtempSync(join(tmpdir(), "bft-redis-"));
    path = join(dir, "redis.sock");
    const flags = ["--port", "0", "--unixsocket", path, "--dir", dir, "--save", "", "--appendonly", "yes"];
    redis = spawn("redis-server", flags, { stdio: ["ignore", "pipe", "inherit"] });
    for await (const text of redis.stdout ?? []) if (String(text).includes("ready to accept connections")) break;
  });
  after(async () => {
    if (dir === "") return;
    redis.kill();
    await once(redis, "exit");
    rmSync(dir, { recursive: true });
  });

  /** Sends the same commands to the gateway and to Redis, each with an empty database. */
  async function compare(commands: readonly string[], ways: readonly boolean[]): Promise<void> {
    const gateway = await startRedis();
    try {
      const expected = await replies({ path }, ["flushall", ...commands]);
      // The versions and the connection numbers differ, and seconds can pass between SET and TTL.
      const plain = (command: string, reply: string) =>
        command.startsWith("ttl")
          ? reply.replace(/[1-9]\d+/, (seconds) => `${10 * Math.ceil(Number(seconds) / 10)}`)
          : reply.replace(/\$\d+\r\n7\.0\.\d+/, "version").replace(/id\r\n:\d+/, "id");
      const shown = (all: readonly string[]) =>
        commands.map((command, i) => `${command} ${JSON.stringify(plain(command, all[i + 1] ?? ""))}`);
      for (const together of ways) {
        const actual = await replies({ port: gateway.port }, ["flushall", ...commands], together);
        const right = shown(expected);
        const wrong = shown(actual).flatMap((line, i) => (line === right[i] ? [] : [`${line}, and Redis says ${right[i]}`]));
        expect(wrong, together ? "sent at once" : "sent one by one").to.deep.equal([]);
      }
    } finally {
      gateway.close();
    }
  }

  for (const [title, conversation] of Object.entries(CONVERSATIONS))
    it(`gives the same answers about ${title}`, () => compare(conversation.trim().split(/;\s+/), [true, false]));

  it("gives the same answers to unusual and malformed input", async () => {
    const gateway = await startRedis();
    try {
      const all = async (address: NetConnectOpts) => {
        const said: Record<string, string> = {};
        for (const bytes of BYTES) said[bytes] = await transcript(address, `${bytes}quit\r\n`);
        return said;
      };
      expect(await all({ port: gateway.port })).to.deep.equal(await all({ path }));
    } finally {
      gateway.close();
    }
  });

  it("gives the same answers to random commands", async () => {
    const version = fc.constantFrom("hello 2", "hello 3");
    await fc.assert(
      fc.property(version, fc.array(randomCommand, { minLength: 1, maxLength: 60, size: "max" }), (hello, commands) =>
        compare([hello, ...commands], [true]),
      ),
      { numRuns: 200 },
    );
  });
});
