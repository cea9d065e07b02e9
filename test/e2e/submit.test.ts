import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

describe("bft submit", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.up();
  });
  after(() => lab.close());
  afterEach(() => {
    delete lab.env["NODE_OPTIONS"];
  });

  /** Freezes the clock at this time for all later commands. */
  const setClock = (time: string) => {
    const file = join(lab.dir, "clock.cjs");
    writeFileSync(file, `Date.now = () => ${Date.parse(time)};\n`);
    lab.env["NODE_OPTIONS"] = `--require ${file}`;
  };

  it("executes every operation even if the clock goes backwards", async () => {
    setClock("2030-01-01T12:00:00Z");
    await lab.ok("submit", "set a 1");
    await lab.ok("submit", "set b 2");
    setClock("2029-01-01T12:00:00Z");
    await lab.ok("submit", "set c 3");
    const { results } = await lab.submit("get a", "get b", "get c");
    expect(results.map(({ value }) => value)).to.deep.equal(["1", "2", "3"]);
  });

  it("still works after the `clients` folder is deleted", async () => {
    await lab.submit("set d 1");
    rmSync(join(lab.cluster, "clients"), { recursive: true, force: true });
    await lab.submit("set d 2");
    expect(await lab.value("get d")).to.equal("2");
  });

  it("executes input lines in order", async () => {
    const lines = Array.from({ length: 100 }, (_, i) => [`set n ${i}`, "get n"]).flat();
    const { code, stdout, stderr } = await lab.feed(lines.join("\n"), "submit", "-", "--quiet", "--timeout", "45s");
    expect(code, stderr).to.equal(0);
    expect(stdout.trim().split("\n")).to.deep.equal(Array.from({ length: 100 }, (_, i) => ["ok", `${i}`]).flat());
  });

  it("stops at the first input line that is too long", async () => {
    const tooLong = `set long ${"x".repeat(70_000)}`;
    const { code, stderr } = await lab.feed(["set m 1", "set m 2", tooLong, "set m 3"].join("\n"), "submit", "-", "--quiet");
    expect(code).to.equal(1);
    expect(stderr).to.match(/^the first 2 operations were executed, and nothing after that was submitted\nerror: line 3: /);
    expect(await lab.value("get m")).to.equal("2");
  });

  it("says how to convert an argument that is not UTF-8", async () => {
    const { code, stderr } = await lab.run("submit", "set x Z\ufffdrich");
    expect([code, stderr.includes("iconv -f latin1 -t utf-8")]).to.deep.equal([2, true]);
  });

  it("after Ctrl-C, says how many input lines were executed", async () => {
    const child = lab.spawnWithInput("submit", "-", "--quiet");
    const results = createInterface({ input: child.stdout as Readable })[Symbol.asyncIterator]();
    child.stdin?.write("# two lines\nset i 1\nset i 2\n");
    for (const _ of [1, 2]) await results.next();
    child.kill("SIGINT");
    expect(await text(child.stderr as Readable)).to.match(
      /^stopped waiting; the first 2 operations \(up to line 3\) were executed, and /,
    );
  });

  it("says that nothing was submitted if the first input line is not text", async () => {
    const { stderr } = await lab.feed("\u0000", "submit", "-");
    expect(stderr).to.match(/^nothing was submitted\nerror: standard input /);
  });

  it("suggests the correct command for a mistyped operation, and sends nothing", async () => {
    for (const [typed, why] of [
      [["set", "q", "1"], "put quotes around an operation of several words"],
      [["put", "q", "1"], "put quotes around an operation of several words"],
      [["“set", "q", "1”"], "use straight quotes"],
      [["“set q 1”"], "these quotes are part of the operation; did you mean"],
    ] as const) {
      const { code, stderr } = await lab.run("submit", ...typed);
      expect([code, stderr]).to.deep.equal([2, `error: ${why}: bft submit "set q 1"\n`]);
    }
    expect((await lab.run("submit", "set q\u00a01 2")).stderr).to.contain("no-break space");
    expect((await lab.submit("get q")).results).to.deep.equal([{ ok: true, value: null }]);
  });

  it("orders any other text, and prints the refusal that the replicas have agreed on with an example", async () => {
    const before = (await lab.submit("get q")).seq;
    for (const [index, [typed, example]] of (
      [
        ["op", "set x 1"],
        ["PUT q 1", "set q 1"],
      ] as const
    ).entries()) {
      const { code, stdout, stderr } = await lab.run("submit", typed);
      expect(stdout)
        .to.match(/^result +refused: kv has no operation /)
        .and.contain(`sequence number ${before + index + 1},`);
      const why = typed === "op" ? "; kv also knows incr <key> <by>" : ", because operations are in lower case";
      expect([code, stderr]).to.deep.equal([1, `the replicas agreed to refuse it${why}; try: bft submit "${example}"\n`]);
    }
    expect((await lab.run("submit", "scan")).code).to.equal(0);
  });

  it("without a quorum, bft submit reports how many operations might still be executed", async () => {
    await lab.kill(1);
    await lab.kill(3);
    const { code, stderr } = await lab.feed("set o 1\nset o 2\nset o 3", "submit", "-", "--timeout", "1s");
    expect(code).to.equal(1);
    expect(stderr).to.match(
      /no operation was answered, the next 3 might still be executed, and nothing after that was submitted/,
    );
  });

  it("without a quorum, Ctrl-C ends bft submit, which says that the operation might still be executed", async () => {
    const before = (await lab.status(0)).machine.queued;
    const child = lab.spawn("submit", "set p 1", "--timeout", "10m");
    await until("replica 0 has the request", async () => (await lab.status(0)).machine.queued > before);
    const ended = once(child, "exit");
    child.kill("SIGINT");
    expect(await text(child.stderr as Readable)).to.match(/^stopped waiting; what was already sent might still be executed; /);
    expect((await ended)[1]).to.equal("SIGINT");
    await lab.restart(1);
    await lab.restart(3);
    await until("it is executed", async () => (await lab.value("get p")) === "1");
  });

  it("names all faults if a request fails", async () => {
    await lab.lie(1, "equivocate");
    await lab.ok("partition", "0");
    await lab.kill(2);
    await lab.pause(3);
    const faults =
      "replica 1 lies (equivocate); replica 2 is down; replica 3 is paused; links from replica 0 to replicas 1, 2 and 3 are cut";
    // On a busy host, a replica might not report its faults in time.
    await until("they are named", async () => (await lab.run("submit", "set q 1", "--timeout", "1s")).stderr.includes(faults));
    await lab.resume(3);
  });
});
