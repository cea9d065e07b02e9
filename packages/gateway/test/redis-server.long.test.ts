import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { ClusterError } from "@bft/basics/errors";
import { expect } from "chai";
import * as fc from "fast-check";
import { matcher } from "../src/redis/glob.ts";
import { CommandParser, ProtocolError } from "../src/redis/parser.ts";
import { GAVE_UP_MS } from "../src/requests.ts";
import { encoded, lastWords, OneReplica, readReplies, replies, startRedis, transcript } from "./support.ts";

type Started = Awaited<ReturnType<typeof startRedis>>;

describe("the gateway's Redis port", () => {
  const open: Started[] = [];

  async function start(options: Parameters<typeof startRedis>[0] = {}): Promise<number> {
    const gateway = await startRedis(options);
    open.push(gateway);
    return gateway.port;
  }

  afterEach(() => {
    for (const gateway of open.splice(0)) gateway.close();
    // One test stops this clock.
    Reflect.deleteProperty(performance, "now");
  });

  it("reads commands that arrive in pieces", async () => {
    const sent = [`set x "\\u0000\\r\\n*1"`, "get x", `ping "${"a".repeat(5000)}"`];
    const bytes = Buffer.concat([...sent.map(encoded), Buffer.from('\r\nset y "a b"\n')]);
    const found = (pieces: readonly Buffer[]) => {
      const parser = new CommandParser();
      parser.isTrusted = true;
      return pieces.flatMap((piece) => {
        parser.push(piece);
        const commands: string[] = [];
        for (let words = parser.next(); words !== null; words = parser.next()) commands.push(words.toString());
        return commands;
      });
    };
    const whole = found([bytes]);
    expect(whole).to.have.length(4);
    expect(whole.at(-1)).to.equal("set,y,a b");
    await fc.assert(
      fc.property(fc.array(fc.nat(bytes.length), { maxLength: 20 }), (cuts) => {
        const places = [0, ...cuts.sort((a, b) => a - b), bytes.length];
        expect(found(places.slice(1).map((end, i) => bytes.subarray(places[i], end)))).to.deep.equal(whole);
      }),
    );
    expect(found([...bytes].map((byte) => Buffer.from([byte])))).to.deep.equal(whole);
  });

  it("parses any plain-text command that contains no quotation marks", async () => {
    const line = fc.string({ unit: fc.constantFrom('"', "'", "\\", " ", "\t", "a", "\\x41"), maxLength: 40 });
    await fc.assert(
      fc.property(line, (text) => {
        const parser = new CommandParser();
        parser.push(Buffer.from(`${text}\r\n`));
        try {
          const words = parser.next();
          expect(words === null).to.equal(text.trim() === "");
          expect(words?.length ?? 0).to.be.at.most(text.length);
        } catch (error) {
          expect(error).to.be.instanceOf(ProtocolError);
          expect(text).to.match(/["']/);
        }
      }),
      { numRuns: 5000 },
    );
  });

  it("keeps serving a program while 200 connections send invalid commands", async () => {
    const port = await start({ patienceMs: 500 });
    const hostile: readonly (readonly [string, RegExp])[] = [
      ["\u0000\u0001garbage\r\n\r\n", /^-ERR unknown command/],
      ["*2\r\n#3\r\nget\r\n", /^-ERR Protocol error: expected '\$', got '#'/],
      ["*3\r\n$3\r\nset\r\n$1\r\nx\r\n$2000000000\r\naaaa", /^-ERR Protocol error: invalid bulk length/],
      ["*3\r\n$3\r\nset\r\n$1\r\nx\r\n$60000\r\naaaa", /^-ERR Protocol error: the rest of the command did not arrive/],
      ["*100000000\r\n", /^-ERR Protocol error: invalid multibulk length/],
      ['set x "a\r\n', /^-ERR Protocol error: unbalanced quotes/],
      ["x".repeat(70_000), /^-ERR Protocol error: too big inline request/],
      ["GET / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n", /^-ERR Protocol error: this port speaks the Redis protocol, not HTTP/],
      ["POST / HTTP/1.1\r\n\r\nset x hacked\r\n", /^-ERR Protocol error: this port speaks the Redis protocol, not HTTP/],
      ["Host: 127.0.0.1\r\nset x hacked\r\n", /^-ERR Protocol error: this port speaks the Redis protocol, not HTTP/],
    ];
    const sockets = Array.from({ length: 200 }, (_, i) => {
      const [bytes, expected] = hostile[i % hostile.length] as (typeof hostile)[number];
      const socket = connect(port, "127.0.0.1");
      socket.write(bytes, "latin1");
      // Garbage is just an unknown command, so the connection stays open until the program quits.
      if (i % hostile.length === 0) socket.write("quit\r\n");
      return { said: lastWords(socket), expected };
    });
    const good = connect(port, "127.0.0.1");
    for (let i = 1; i <= 300; i++) {
      good.write(encoded("incr n"));
      expect(await readReplies(good, 1)).to.deep.equal([`:${i}\r\n`]);
    }
    for (const { said, expected } of sockets) expect(await said).to.match(expected);
    expect(await replies({ port }, ["get x"])).to.deep.equal(["$-1\r\n"]);
    good.destroy();
  });

  it("accepts typed commands of up to 64 KB, as Redis does", async () => {
    const port = await start();
    const socket = connect(port, "127.0.0.1");
    const typed = (length: number) => `set x ${"a".repeat(length - "set x ".length)}`;
    socket.write(`${typed(65_536)}\r\n${typed(65_536)}\nstrlen x\r\n`);
    expect(await readReplies(socket, 3)).to.deep.equal(["+OK\r\n", "+OK\r\n", ":65530\r\n"]);
    socket.write(typed(65_537));
    socket.write("\r\n");
    expect(await lastWords(socket)).to.match(/^-ERR Protocol error: too big inline request/);
  });

  it("keeps the connection open after an oversized command", async () => {
    const port = await start();
    const [large, after] = await replies({ port }, [`set x ${"a".repeat(500_000)}`, "get x"]);
    expect(large).to.match(/^-ERR the command is too large/);
    expect(after).to.equal("$-1\r\n");
  });

  it("names the limits that an oversized command has exceeded", async () => {
    const port = await start();
    const word = "a".repeat(65_536);
    const half = word.slice(32_768);
    const fitting = [`echo ${word}`, `command docs ${word} ${half}`, `command docs${" a".repeat(32_766)}`];
    for (const reply of await replies({ port }, fitting)) expect(reply).to.match(/^[$*]/);
    const oversized = [`echo ${word}a`, `command docs ${word} ${word}`, `command docs${" a".repeat(32_767)}`];
    const limits = "64 KiB in one word, 128 KiB in all words together, and 32768 words";
    const error = `-ERR the command is too large: it can have at most ${limits}\r\n`;
    expect(await replies({ port }, oversized)).to.deep.equal([error, error, error]);
  });

  it("stops reading from a program that does not read the answers", async () => {
    const replica = new OneReplica();
    const port = await start({ replica });
    await replies({ port }, [`set large ${"v".repeat(48_000)}`]);
    const greedy = connect(port, "127.0.0.1");
    greedy.pause();
    const ask = encoded("get large");
    greedy.write(Buffer.concat(new Array<Buffer>(20_000).fill(ask)));
    const good = connect(port, "127.0.0.1");
    let before = -1;
    const reads = () => replica.requests.flat().join("").split("get large").length;
    // Keep the good program busy until the gateway has stopped reading from the greedy one.
    for (let same = 0; same < 100; same = reads() === before ? same + 1 : 0) {
      before = reads();
      good.write(encoded("ping"));
      good.write(encoded("get x"));
      expect(await readReplies(good, 2)).to.deep.equal(["+PONG\r\n", "$-1\r\n"]);
    }
    expect(before).to.be.within(2, 2000);
    greedy.destroy();
    good.destroy();
  });

  it("keeps a transaction's commands in memory, but not the other data received with them", async () => {
    const port = await start();
    const socket = connect(port, "127.0.0.1");
    socket.write(encoded("multi"));
    await readReplies(socket, 1);
    const before = buffersInUse();
    const piece = Buffer.concat([Buffer.from(`${" ".repeat(15_000)}\n`.repeat(4)), encoded("get x")]);
    for (let i = 0; i < 1000; i++) {
      socket.write(piece);
      await readReplies(socket, 1);
    }
    expect(buffersInUse() - before).to.be.below(20 << 20);
    socket.destroy();
  });

  it("rejects a transaction if its commands have too many empty arguments", async () => {
    const port = await start();
    const reads = new Array<string>(9).fill(`mget ${'"" '.repeat(8000)}`);
    expect((await replies({ port }, ["multi", ...reads])).at(-1)).to.match(/^-ERR the transaction is too large/);
  });

  it("watches keys whose values together exceed the size of a request", async () => {
    const port = await start();
    const value = "v".repeat(40_000);
    const found = await replies({ port }, [`set x ${value}`, `set y ${value}`, "watch x y", "multi", "ping", "exec"]);
    expect(found.slice(2)).to.deep.equal(["+OK\r\n", "+OK\r\n", "+QUEUED\r\n", "*1\r\n+PONG\r\n"]);
  });

  it("matches a key quickly even if the pattern has thousands of characters in brackets", () => {
    const matches = matcher(Buffer.from(`*[${"a".repeat(60_000)}]`));
    const key = Buffer.alloc(237, "k");
    // If each character of the key were compared with each one in the brackets, this would exceed the test's time.
    for (let i = 0; i < 10_000; i++) expect(matches(key)).to.equal(false);
  });

  it("refuses connections beyond the limit", async () => {
    const port = await start({ connectionsMax: 2 });
    const first = [connect(port, "127.0.0.1"), connect(port, "127.0.0.1")];
    for (const socket of first) {
      socket.write(encoded("ping"));
      await readReplies(socket, 1);
    }
    expect(await lastWords(connect(port, "127.0.0.1"))).to.equal("-ERR max number of clients reached\r\n");
    for (const socket of first) socket.destroy();
  });

  it("executes no command without the required token", async () => {
    const replica = new OneReplica();
    const port = await start({ replica, token: "secret" });
    const refused = await replies({ port }, ["get x", "hello 3", "auth wrong", "auth me secret", "multi", "config get *"]);
    expect(refused.map((reply) => reply.split(" ")[0])).to.deep.equal([
      "-NOAUTH",
      "-NOAUTH",
      "-WRONGPASS",
      "-WRONGPASS",
      "-NOAUTH",
      "-NOAUTH",
    ]);
    expect(replica.requests.flat().filter((operation) => !operation.startsWith("sweep"))).to.deep.equal([]);
    const accepted = await replies({ port }, [
      "auth secret",
      "set x 1",
      "reset",
      "get x",
      "hello 2 auth default secret",
      "get x",
    ]);
    expect(accepted.map((reply) => reply.slice(0, 7))).to.deep.equal([
      "+OK\r\n",
      "+OK\r\n",
      "+RESET\r",
      "-NOAUTH",
      "*14\r\n$6",
      "$1\r\n1\r\n",
    ]);
    const [long] = await replies({ port }, [`auth ${"a".repeat(20_000)}`]);
    expect(long).to.equal("-ERR Protocol error: unauthenticated bulk length\r\n");
    const impatient = await start({ token: "secret", patienceMs: 300 });
    expect(await lastWords(connect(impatient, "127.0.0.1"))).to.match(/^-NOAUTH no token within/);
  });

  it("answers commands in order even if their values are large", async () => {
    const port = await start();
    const values = Array.from({ length: 12 }, (_, i) => String.fromCharCode(97 + i).repeat(40_000));
    await replies(
      { port },
      values.map((value, i) => `set k${i} ${value}`),
    );
    const reads = values.flatMap((_, i) => [`get k${i}`, `set k${i} changed`]);
    const found = await replies({ port }, [...reads, "get k0"]);
    expect(found.filter((_, i) => i % 2 === 0)).to.deep.equal([
      ...values.map((value) => `$40000\r\n${value}\r\n`),
      "$7\r\nchanged\r\n",
    ]);
    const [all] = await replies({ port }, [`mget ${values.map((_, i) => `k${i}`).join(" ")}`]);
    expect(all).to.match(/^\*12/);
  });

  it("says whether an unanswered command might still take effect", async () => {
    const replica = new OneReplica();
    const port = await start({ replica, timeoutMs: 200 });
    let answer = () => {};
    replica.answers = new Promise((resolve) => {
      answer = resolve;
    });
    replica.isLate = (operations) => !operations.every((each) => each.startsWith("sweep"));
    const [write, read] = await replies({ port }, ["incr n", "get n"]);
    expect(write).to.match(/^-UNCERTAIN no answer from the cluster within 0.2 s; the command might still take effect/);
    expect(read).to.match(/^-UNAVAILABLE [^;]* within 0.2 s\r/);
    answer();
    replica.answers = Promise.resolve();
    expect(await replies({ port }, ["get n"])).to.deep.equal(["$1\r\n1\r\n"]);
  });

  it("sends no writes to a cluster that doesn't answer", async () => {
    const replica = new OneReplica();
    let answer = () => {};
    replica.answers = new Promise((resolve) => {
      answer = resolve;
    });
    const port = await start({ replica, timeoutMs: 300 });
    const [write] = await replies({ port }, ["incr n"]);
    expect(write).to.match(/^-UNAVAILABLE the cluster does not answer within 0.3 s\r/);
    // This program gives up earlier, and closes its connection.
    await giveUp(port, "incr n");
    answer();
    expect(await replies({ port }, ["incr n"])).to.deep.equal([":1\r\n"]);
  });

  it("drops paused commands if their program stops waiting", async () => {
    const port = await start();
    await replies({ port }, ["client pause 100000 write"]);
    await giveUp(port, "incr n");
    expect(await replies({ port }, ["client unpause", "get n"], false)).to.deep.equal(["+OK\r\n", "$-1\r\n"]);
  });

  it("answers all commands of a program that closes its side", async () => {
    const port = await start();
    const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
    socket.end(Buffer.concat([...new Array<Buffer>(5000).fill(encoded("incr n")), ...["multi", "get n", "exec"].map(encoded)]));
    const received = (await socket.toArray()).join("");
    expect(received).to.match(/^:1\r\n:2\r\n/);
    expect(received.slice(-50)).to.match(/:5000\r\n\+OK\r\n\+QUEUED\r\n\*1\r\n\$4\r\n5000\r\n$/);
  });

  it("never returns an expired value, even if thousands expire at once while earlier requests are unanswered", async () => {
    const replica = new OneReplica();
    const deadline = Date.now();
    let now = deadline - 500;
    for (let i = 0; i < 4000; i += 500)
      await replica.submit(Array.from({ length: 500 }, (_, j) => `put k${i + j} ${deadline} always 1`));
    const port = await start({ replica, now: () => now });
    // The gateway sends a second request only within 50 ms of the last answer. A busy machine needs longer.
    const stoppedAt = performance.now();
    performance.now = () => stoppedAt;
    await replies({ port }, ["get k0"]);
    let answer = () => {};
    replica.answers = new Promise((resolve) => {
      answer = resolve;
    });
    const [early, late] = [connect(port, "127.0.0.1"), connect(port, "127.0.0.1")];
    early.write(encoded("get k3999"));
    await replica.receives((operation) => operation === "get k3999");
    now = deadline;
    late.write(encoded("get k3999"));
    await replica.receives((operation) => operation === `sweep ${deadline}`);
    answer();
    expect(await readReplies(early, 1)).to.deep.equal(["$1\r\n1\r\n"]);
    expect(await readReplies(late, 1)).to.deep.equal(["$-1\r\n"]);
    early.destroy();
    late.destroy();
  });

  it("doesn't touch database 0 after a program has selected another one", async () => {
    const port = await start();
    const found = await replies({ port }, [
      ...["set x 0", "select 1", "set x 1", "flushall", "multi", "exec", "select 0", "get x"],
      ...["multi", "select 3", "set x 3", "ping", "exec", "watch x", "reset", "get x"],
    ]);
    const no = "-ERR there is no database";
    expect(found.map((reply) => reply.replace(/( database).*/s, "$1"))).to.deep.equal([
      ...["+OK\r\n", "-ERR DB index is out of range\r\n", no, no, "+OK\r\n", "*0\r\n", "+OK\r\n", "$1\r\n0\r\n"],
      ...["+OK\r\n", "+QUEUED\r\n", "+QUEUED\r\n", "+QUEUED\r\n", `*3\r\n-ERR DB index is out of range\r\n${no}`],
      ...[no, "+RESET\r\n", "$1\r\n0\r\n"],
    ]);
  });

  it("releases and extends locks only for their owners", async () => {
    const port = await start();
    const [release, extend, reacquire] = [
      "c3f8721cbb97f72bc19e972846bd7aaf91901658",
      "a4e8783852e6b949f9ef3a97212805108459a890",
      "1cac51482acf5858da00f6d685d68f886cd6b6b2",
    ];
    const compared = (call: string) =>
      `"if redis.call(\\"GET\\", KEYS[1]) == ARGV[1]\\n then return redis.call(${call}) else return 0 end"`;
    const deadline = Date.now() + 1_000_000;
    const cases: readonly (readonly [command: string, reply: string | RegExp])[] = [
      [`set lock me nx pxat ${deadline}`, "+OK\r\n"],
      [`evalsha ${release} 1 lock you`, ":0\r\n"],
      [`evalsha ${extend} 1 lock you 10000 0`, ":0\r\n"],
      [`evalsha ${extend} 1 lock me 90000 0`, ":1\r\n"],
      ["pexpiretime lock", `:${deadline + 90_000}\r\n`],
      [`evalsha ${extend} 1 lock me 5000000 1`, ":1\r\n"],
      ["ttl lock", /^:(?:5000|4\d{3})\r/],
      [`evalsha ${reacquire} 1 lock me 2000000`, ":1\r\n"],
      ["ttl lock", /^:(?:2000|1\d{3})\r/],
      [`eval ${compared("'pexpire', KEYS[1], ARGV[2]")} 1 lock me 3000000`, ":1\r\n"],
      ["ttl lock", /^:(?:3000|2\d{3})\r/],
      ["persist lock", ":1\r\n"],
      [`evalsha ${extend} 1 lock me 1 0`, ":0\r\n"],
      [`evalsha ${extend} 1 lock me 1 1`, ":0\r\n"],
      [`evalsha ${release} 1 lock me`, ":1\r\n"],
      [`evalsha ${release} 1 lock me`, ":0\r\n"],
      [`eval ${compared("'del', KEYS[1]")} 1 lock me`, ":0\r\n"],
      ["evalsha e950836ed1e694540c503ef9972b8de518044d3b 1 lock me", ":-1\r\n"],
      ["evalsha 0000 1 lock me", "-NOSCRIPT No matching script. Please use EVAL.\r\n"],
      ['eval "return 1" 0', /^-ERR only scripts that release or extend a lock work here/],
      [`script load ${compared("'expire', KEYS[1], ARGV[2]")}`, /^\$40/],
      [`script exists ${release} 0000`, "*2\r\n:1\r\n:0\r\n"],
    ];
    const found = await replies(
      { port },
      cases.map(([command]) => command),
    );
    for (const [i, [command, reply]] of cases.entries())
      if (typeof reply === "string") expect(found[i], command).to.equal(reply);
      else expect(found[i], command).to.match(reply);
  });

  it("sends only the replies that a program wants", async () => {
    const port = await start();
    const commands = ["client reply off", "incr n", "client reply on", "client reply skip", "incr n", "incr n", "quit"];
    expect(await transcript({ port }, Buffer.concat(commands.map(encoded)).toString("latin1"))).to.equal("+OK\r\n:3\r\n+OK\r\n");
  });

  it("aborts a transaction after another program writes to a watched key", async () => {
    const port = await start();
    const [one, other] = [connect(port, "127.0.0.1"), connect(port, "127.0.0.1")];
    const ask = async (socket: Socket, ...commands: readonly string[]) => {
      socket.write(Buffer.concat(commands.map(encoded)));
      return (await readReplies(socket, commands.length)).at(-1);
    };
    await ask(one, "set x 1", "watch x");
    await ask(other, "set x 1");
    expect(await ask(one, "multi", "incr x", "exec")).to.equal("*-1\r\n");
    await ask(one, "watch x");
    await ask(other, "get x", "setnx x 5", "del nothing");
    expect(await ask(one, "multi", "incr x", "exec")).to.equal("*1\r\n:2\r\n");
    one.destroy();
    other.destroy();
  });

  it("aborts a transaction after a write that no Redis client waits for, such as one over HTTP", async () => {
    const gateway = await startRedis();
    open.push(gateway);
    const socket = connect(gateway.port, "127.0.0.1");
    socket.write("set x 1\r\nwatch x\r\n");
    await readReplies(socket, 2);
    await gateway.requests.execute(["set x 1"], { timeoutMs: 60_000 });
    socket.write("multi\r\nincr x\r\nexec\r\n");
    expect((await readReplies(socket, 3)).at(-1)).to.equal("*-1\r\n");
    socket.destroy();
  });

  it("doesn't say that a `FLUSHDB` had no effect if it has failed halfway", async () => {
    const replica = new OneReplica();
    for (let i = 0; i < 6000; i += 500) await replica.submit(Array.from({ length: 500 }, (_, j) => `set k${i + j} 1`));
    replica.check = () => {
      if (replica.requests.flat().includes("clear")) throw new ClusterError("refused", "the client has stopped");
    };
    expect(await replies({ port: await start({ replica }) }, ["flushdb"])).to.deep.equal([
      "-UNCERTAIN the client has stopped; a part of the command has taken effect\r\n",
    ]);
  });

  it("returns every key that exists throughout a `SCAN`", async () => {
    const port = await start();
    const names = Array.from({ length: 250 }, (_, i) => `stays-${i}`);
    await replies({ port }, [`mset ${names.map((name) => `${name} 1`).join(" ")}`]);
    const found = new Set<string>();
    let [cursor, turns] = ["0", 0];
    do {
      const [page = ""] = await replies({ port }, [`scan ${cursor} count 20`]);
      const [next = "0", ...keys] = [...page.matchAll(/\$\d+\r\n(.*)\r\n/g)].map(([, text = ""]) => text);
      for (const key of keys) found.add(key);
      cursor = next;
      await replies({ port }, [`set new-${turns} 1`, `del new-${turns - 3}`]);
      turns += 1;
    } while (cursor !== "0");
    expect(turns).to.be.above(10);
    for (const name of names) expect(found.has(name), name).to.equal(true);
    expect(await replies({ port }, ["scan 12345"])).to.deep.equal(["-ERR invalid cursor\r\n"]);
  });

  it("deletes an expired key even if no program reads it", async () => {
    const replica = new OneReplica();
    const port = await start({ replica });
    expect(await replies({ port }, ["set x 1 px 50"])).to.deep.equal(["+OK\r\n"]);
    const deadline = Number(/^put x (\d+)/m.exec(replica.requests.flat().join("\n"))?.[1]);
    expect(deadline).to.be.above(0);
    await replica.receives((operation) => operation.startsWith("sweep") && Number(operation.slice(6)) >= deadline);
    expect((await replica.submit(["get x"])).results).to.deep.equal([{ ok: true, value: null }]);
  });
});

/** Sends a command, and closes our side of the connection before there is an answer. */
async function giveUp(port: number, command: string): Promise<void> {
  const impatient = connect(port, "127.0.0.1");
  await once(impatient, "connect");
  impatient.write(encoded(command));
  // When this is answered, the gateway has read the command. Only then does the program begin to wait.
  await replies({ port }, ["ping"]);
  for (const readAt = performance.now(); performance.now() <= readAt + GAVE_UP_MS;) await setImmediate();
  impatient.end().resume();
  // When this is answered, the gateway has noticed the end of the other connection.
  await replies({ port }, ["ping"]);
}

/** Returns the size of all buffers that are still in use. */
function buffersInUse(): number {
  setFlagsFromString("--expose-gc");
  const collectGarbage: () => void = runInNewContext("gc");
  collectGarbage();
  // V8 frees buffers in the background. The next collection waits for that.
  collectGarbage();
  setFlagsFromString("--no-expose-gc");
  return process.memoryUsage().arrayBuffers;
}
