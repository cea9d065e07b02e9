import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { ClientEffect, ClientInput } from "@bft/core";
import { ClusterClient, mightTakeEffect } from "@bft/replica";
import { type Cluster, ClusterError, connect, type ExecutedRequest } from "bft-cli/client";
import { expect } from "chai";
import { prepareCluster } from "../../packages/cli/test/support/prepare.ts";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

const program = fileURLToPath(new URL("../support/client-program.ts", import.meta.url));

/** Returns the error of a call that must fail. */
async function failure(call: Promise<unknown>): Promise<ClusterError> {
  const error = await call.then(
    () => null,
    (reason: unknown) => reason,
  );
  expect(error).to.be.instanceOf(ClusterError);
  expect((error as ClusterError).constructor.name, "Node.js shows this name if nobody catches the error").to.equal(
    "ClusterError",
  );
  return error as ClusterError;
}

describe("the client library", () => {
  let lab: Lab;
  let cluster: Cluster;

  before(async () => {
    lab = await Lab.open();
    await lab.up({ reads: "fast" });
    cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
  });
  after(async () => {
    await cluster.close();
    await lab.close();
  });

  it("says that a scan is cut, as bft submit does", async () => {
    await cluster.submitAll(Array.from({ length: 150 }, (_, i) => `set user${100 + i} 1`));
    const executed = (await cluster.executed())[Symbol.asyncIterator]();
    const [cut, whole] = await cluster.submitAll(["scan user", "scan user24"]);
    expect([cut?.mayBeCut, cut?.value?.split("\n").length, whole?.mayBeCut]).to.deep.equal([true, 100, undefined]);
    for (let request = await executed.next(); !request.done; request = await executed.next())
      if (request.value.operations[0] === "scan user") {
        expect(request.value.results).to.deep.equal([cut, whole]);
        await executed.return?.();
      }
    for (const call of [cluster.submit, cluster.read])
      expect(await failure(call("scan user"))).to.deep.include({ code: "cut", mayHaveExecuted: false, cause: cut });
    expect(JSON.parse(await lab.ok("submit", "scan user", "--json")).results).to.deep.equal([cut]);
    for (const flags of [[], ["--quiet"], ["--race", "get x"]])
      expect((await lab.run("submit", "scan user", ...flags)).stderr, `${flags}`).to.include("only the first 100 keys");
  });

  it("returns one result per operation", async () => {
    expect(await cluster.submit("set x 1")).to.equal("ok");
    expect(await cluster.read("get x")).to.equal("1");
    expect(await cluster.submit("get nothing")).to.equal(null);
    const [first, second] = await cluster.submitAll(["set y 2", "jump"]);
    expect(first).to.deep.equal({ ok: true, value: "ok" });
    expect(second?.ok).to.equal(false);
  });

  it("names the mistake if a JavaScript program passes a value of the wrong type", async () => {
    const mistakes: readonly (readonly [call: () => Promise<unknown>, says: string])[] = [
      [
        () => cluster.submit(["set x 1"] as never),
        "an operation must be a string, not an array; for several operations, use submitAll",
      ],
      [() => cluster.read(undefined as never), 'an operation must be a string, not undefined, such as "set x 1"'],
      [() => cluster.submitAll("set x 1" as never), "submitAll needs an array of operations, not a string"],
      [() => cluster.submitAll([1] as never), 'an operation must be a string, not a number, such as "set x 1"'],
      [() => connect("data" as never), 'connect needs an object such as { dir: ".bft" }, not a string'],
      [() => cluster.submit("get x", { timeoutMs: "5s" as never }), "timeoutMs must be a number of milliseconds, not '5s'"],
    ];
    for (const [call, says] of mistakes) {
      const error = await call().catch((reason: unknown) => reason);
      expect(error).to.be.instanceOf(TypeError).with.property("message", says);
    }
    expect(await cluster.submit("get x", { timeoutMs: Number.POSITIVE_INFINITY })).to.equal("1");
  });

  for (const when of ["import", "connect", "submit"])
    it(`works if a test fakes all timers before ${when}`, async () => {
      const faking = fileURLToPath(new URL("../support/fake-timers-program.ts", import.meta.url));
      const idle = join(lab.dir, `idle-${when}`);
      await prepareCluster({ dir: idle, fresh: false });
      const { code, stdout } = await lab.node(faking, when, lab.cluster, idle);
      expect({ code, stdout }).to.deep.equal({ code: 0, stdout: "ok no-quorum no-quorum closed ok" });
    });

  it("works in a test's sandbox that lacks the symbols of `using`", async () => {
    const sandboxed = fileURLToPath(new URL("../support/sandbox-program.ts", import.meta.url));
    expect(await lab.node(sandboxed, lab.cluster)).to.include({ code: 0, stdout: "ok", stderr: "" });
  });

  it("handles 100 concurrent calls", async () => {
    const keys = Array.from({ length: 100 }, (_, i) => `many-${i}`);
    await Promise.all(keys.map((key) => cluster.submit(`set ${key} ${key}`)));
    expect(await Promise.all(keys.map((key) => cluster.submit(`get ${key}`)))).to.deep.equal(keys);
  });

  describe("with a file from bft client add", () => {
    const fileOf = async (name: string): Promise<string> => {
      const file = join(lab.dir, `${name}.json`);
      writeFileSync(file, (await lab.run("client", "add", name)).stdout, { mode: 0o600 });
      return file;
    };

    it("needs nothing else, even if the file was saved as UTF-16", async () => {
      const file = await fileOf("web1");
      writeFileSync(file, Buffer.from(`\ufeff${readFileSync(file, "utf8").replaceAll("\n", "\r\n")}`, "utf16le"));
      const elsewhere = await connect({ file, timeoutMs: PATIENCE_MS });
      expect(await elsewhere.submit("set z 3")).to.equal("ok");
      expect((await failure(elsewhere.executed())).code).to.equal("refused");
      await elsewhere.close();
    });

    it("refuses a second program while the first one is connected", async () => {
      const file = await fileOf("web2");
      expect((await lab.run("client", "add", "web2")).stdout).to.equal(readFileSync(file, "utf8"));
      const first = await connect({ file, timeoutMs: PATIENCE_MS });
      expect(await first.submit("incr n 0")).to.equal("0");
      // If the refusals are late, `connect` succeeds, and the first call fails.
      const intruding = connect({ file, timeoutMs: PATIENCE_MS }).then((other) =>
        other.submit("incr n 1").finally(() => other.close()),
      );
      expect(await failure(intruding)).to.include({ code: "client-in-use", mayHaveExecuted: false });
      expect(await first.submit("incr n 1")).to.equal("1");
      await first.close();
      const second = await connect({ file, timeoutMs: PATIENCE_MS });
      expect(await second.submit("incr n 1")).to.equal("2");
      await second.close();
    });

    it("learns that an open call might have been executed if its client stops, as after a revocation", async () => {
      const stop = () => expect.fail("the client stops");
      const stopping = {
        behaviour: "stop",
        disguise: () => (input: ClientInput, honest: readonly ClientEffect[]) =>
          input.kind === "message" && input.signed.kind === "reply" ? stop() : honest,
      };
      await using client = await ClusterClient.open(lab.cluster, stopping);
      const fate = () => client.submit(["incr liar 1"], { timeoutMs: PATIENCE_MS }).catch(mightTakeEffect);
      expect([await fate(), await fate()], "the second call is never sent").to.deep.equal([true, false]);
    });

    it("has no rights after bft client revoke, and stays without them after a change of the members", async () => {
      const file = await fileOf("stolen");
      const thief = await connect({ file, timeoutMs: PATIENCE_MS });
      await thief.submit("set z 3");
      expect(await lab.ok("client", "revoke", "stolen")).to.match(
        /^stolen \(client \d+\) has no rights after sequence number \d+$/m,
      );
      const refused = /the operator has ended its rights; a new file comes from bft client add/;
      expect((await failure(thief.submit("set z 4"))).message).to.match(refused);
      await thief.close();
      await lab.ok("replace", "3");
      const again = await connect({ file, timeoutMs: PATIENCE_MS });
      expect((await failure(again.submit("set z 4"))).message).to.match(refused);
      await again.close();
      expect(await cluster.submit("get z"), "other programs continue").to.equal("3");
      expect(await lab.ok("client", "list")).to.not.include("stolen");
      const next = await connect({ file: await fileOf("stolen"), timeoutMs: PATIENCE_MS });
      expect(await next.submit("get z")).to.equal("3");
      await fileOf("spare");
      expect((await lab.ok("client", "list")).match(/stolen|spare/g)).to.have.members(["stolen", "spare"]);
      await next.close();
      expect((await lab.run("client", "revoke", "nobody")).stderr).to.match(/no program has the name "nobody"/);
    });

    it("accepts a file in a secret of Kubernetes, which all users of the container can read", async () => {
      const file = await fileOf("web4");
      const secret = join(lab.dir, "secret");
      mkdirSync(join(secret, "..1"), { recursive: true });
      writeFileSync(join(secret, "..1", "web4.json"), readFileSync(file), { mode: 0o644 });
      symlinkSync("..1", join(secret, "..data"));
      symlinkSync(join("..data", "web4.json"), join(secret, "web4.json"));
      await (await connect({ file: join(secret, "web4.json"), timeoutMs: PATIENCE_MS })).close();
    });

    it("refuses files that are no use", async () => {
      const file = await fileOf("web3");
      chmodSync(file, 0o644);
      expect((await failure(connect({ file }))).message).to.match(/all users can read it; run: chmod 600 /);
      writeFileSync(file, "{}");
      expect((await failure(connect({ file }))).message).to.match(/is not a client file/);
      expect((await failure(connect({ file: join(lab.dir, "none.json") }))).message).to.match(/does not exist/);
    });
  });

  it("streams each executed request once and in order", async () => {
    const executed: ExecutedRequest[] = [];
    const ending = new AbortController();
    const requests = await cluster.executed({ signal: ending.signal });
    const following = (async () => {
      for await (const request of requests) executed.push(request);
    })();
    const operations = Array.from({ length: 10 }, (_, i) => `set followed-${i} ${i}`);
    for (const operation of operations) await cluster.submit(operation);
    await until("the last one is followed", () => executed.length >= operations.length);
    ending.abort();
    await following;
    expect(executed.flatMap((request) => request.operations)).to.deep.equal(operations);
    expect(executed[0]?.results).to.deep.equal([{ ok: true, value: "ok" }]);
  });

  it("reports whether a failed operation might have been executed", async () => {
    const refused = await failure(cluster.submit("jump"));
    expect(refused).to.include({ code: "refused-by-service", mayHaveExecuted: false });
    expect(await failure(cluster.submit("x".repeat(100_000)))).to.include({
      code: "operation-too-large",
      mayHaveExecuted: false,
    });
    const early = failure(cluster.submit("set z 1", { signal: AbortSignal.abort() }));
    expect(await early).to.include({ code: "aborted", mayHaveExecuted: false });
    await lab.pause(0, 1);
    expect(await failure(cluster.submit("set z 2", { timeoutMs: 500 }))).to.include({ code: "no-quorum", mayHaveExecuted: true });
    const late = failure(cluster.submit("set z 3", { signal: AbortSignal.timeout(200) }));
    expect(await late).to.include({ code: "aborted", mayHaveExecuted: true });
    await lab.resume(0, 1);
    expect(await cluster.submit("get x")).to.equal("1");
  });

  it("reports an error for each pending call if the program closes the connection", async () => {
    const other = await connect({ dir: lab.cluster });
    const call = failure(other.submit("set z 3"));
    await other.close();
    expect(await call).to.include({ code: "closed" });
  });

  it("says why it can't follow the executed calls", async () => {
    const other = await connect({ dir: lab.cluster, timeoutMs: 10_000.5 });
    expect(await failure(other.executed({ signal: AbortSignal.abort() }))).to.include({ code: "aborted" });
    await other.close();
    expect(await failure(other.executed())).to.include({ code: "closed" });
  });

  it("explains how to get more client identities if all are in use", async () => {
    const clients = await Promise.all(Array.from({ length: 31 }, () => connect({ dir: lab.cluster })));
    const error = await failure(connect({ dir: lab.cluster }));
    expect(error.code).to.equal("no-free-client");
    expect(error.message).to.include("restart it with: bft up --clients 64");
    await Promise.all(clients.map((client) => client.close()));
    await lab.down();
    await lab.ok("up", "--detach", "--clients", "64");
    const more = await Promise.all(Array.from({ length: 33 }, () => connect({ dir: lab.cluster })));
    expect(await more.at(-1)?.submit("get x", { timeoutMs: PATIENCE_MS })).to.equal("1");
    await Promise.all(more.map((client) => client.close()));
  });
});

describe("the client library while primaries crash and lie", () => {
  const PROGRAMS = 4;
  const CALLS = 8;
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.up({ service: "counter" });
  });
  after(() => lab.close());

  it("loses no acknowledged write", async () => {
    let submitted = 0;
    const answers: number[] = [];
    const run = async (killAfter: number | null): Promise<void> => {
      // A program that will be killed must not finish before that.
      const calls = killAfter === null ? CALLS : Number.MAX_SAFE_INTEGER;
      const child = spawn(process.execPath, [program, lab.cluster, `${calls}`], { stdio: ["ignore", "pipe", "inherit"] });
      const exited = once(child, "exit");
      let own = 0;
      for await (const line of createInterface({ input: child.stdout })) {
        if (line === "submits") submitted += 1;
        else answers.push(Number(line));
        if (line !== "submits") own += 1;
        if (own === killAfter) child.kill("SIGKILL");
      }
      const [code, signal] = await exited;
      expect(signal ?? code).to.equal(killAfter === null ? 0 : "SIGKILL");
      // Another program replaces the killed one, and can use its identity.
      if (killAfter !== null) await run(null);
    };
    const running = Promise.all(Array.from({ length: PROGRAMS }, (_, i) => run(i % 2 === 0 ? i + 1 : null)));
    await until("the programs work", () => answers.length > PROGRAMS);
    const primary = (await lab.status(1)).machine.primary ?? 0;
    await lab.kill(primary);
    const before = answers.length;
    // The programs might have ended already.
    await run(null);
    expect(answers.length, "answers without the primary").to.be.above(before);
    await lab.restart(primary);
    const next = (await lab.status((primary + 2) % 4)).machine.primary ?? 0;
    await lab.lie(next, "equivocate");
    await Promise.all([running, run(null)]);

    expect(answers.length).to.be.at.least(PROGRAMS * CALLS);
    expect(new Set(answers).size, "each addition is counted once").to.equal(answers.length);
    expect(Math.max(...answers)).to.be.at.most(submitted);
    const total = Number(await lab.value("get"));
    expect(total).to.be.within(Math.max(...answers), submitted);
  });
});
