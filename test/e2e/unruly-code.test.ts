import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { replicaProcess } from "@bft/replica";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

/** A protocol with one leader. `top` is its first line. It runs `rule`, in line 7, when it has an offer. */
const protocolWith = (top: string, rule: string) => `${top}
export default { clientsAsk: "all", messages: { offer: { seq: "number", batch: "batch" } }, certificates: {}, start: (replica) => ({
  advance() {
    const seq = replica.executed + 1, offer = replica.heard({ kind: "offer", seq }).get(0), batch = replica.take();
    if (!offer && batch && replica.id === 0) replica.tell({ kind: "offer", seq, batch });
    if (!offer) return;
    ${rule}
    replica.execute(offer.batch, offer);
  },
}) };`;

const BLOCKS = 'fs.writeFileSync("blocks", ""); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';
const RUN = ["sim", "run", "--seeds", "1", "--jobs", "1"];
const EXPLORE = ["sim", "explore", "--seed", "1", "--jobs", "1"];

describe("A command that runs a user's code", () => {
  let lab: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
  });
  afterEach(() => lab.close());

  function search(command: readonly string[], top: string, rule: string): ChildProcess {
    writeFileSync(join(lab.dir, "mine.js"), protocolWith(top, rule));
    return lab.spawn(...command, "--protocol", "./mine.js");
  }

  async function endOf(child: ChildProcess): Promise<string> {
    const [stderr, [code]] = await Promise.all([text(child.stderr as never), once(child, "exit"), text(child.stdout as never)]);
    return `${code} ${stderr}`;
  }

  it("ends at process.exit, and names its line", async () => {
    expect(await endOf(search(RUN, 'import { exit } from "node:process";', "exit(0);"))).to.equal(
      "2 error: mine.js:7:5 calls process.exit, which would end a real replica; throw an error instead\n",
    );
  });

  it("ends at a package's promise that fails, as a real replica would", async () => {
    mkdirSync(join(lab.dir, "node_modules"));
    writeFileSync(join(lab.dir, "node_modules", "late.mjs"), "export const late = async () => null.a;");
    expect(await endOf(search(RUN, 'import { late } from "./node_modules/late.mjs";', "late();"))).to.match(
      /^2 error: a promise in \.\/mine\.js has failed, .*: TypeError: .* \(mine\.js:7:\d+\)\n$/,
    );
  });

  it("ends at a timer, however the code has reached it", async () => {
    expect(await endOf(search(RUN, 'import timers from "node:timers";', "timers.setTimeout(() => {});"))).to.match(
      /^2 error: mine\.js:7:\d+: only a real replica would run what setTimeout calls back/,
    );
  });

  it("ends at a rule that bft would never call", async () => {
    expect(await endOf(search(RUN, "", "}, acepts(offer) {"))).to.match(/^2 error: mine\.js:7:\d+: .*did you mean "accepts"/);
  });

  it("names an endless loop, even if the code catches errors", async () => {
    expect(await endOf(search(EXPLORE, "", "try { for (;;); } catch {}"))).to.match(
      /^2 error: the code at mine\.js:7:\d+ has not returned for 4 s; look for an endless loop there\n$/,
    );
  });

  it("names the line that fills the memory", async () => {
    expect(await endOf(search(RUN, "", "for (const all = []; ; ) all.push(new Array(1e6).fill(0));"))).to.match(
      /^2 error: the code at mine\.js:7:\d+ (uses more and more memory|has not returned)[^\n]*\n$/,
    );
  });

  it("says in one sentence that Node.js has run out of memory", async () => {
    lab.env["NODE_OPTIONS"] = "--max-old-space-size=100";
    expect(await endOf(search(EXPLORE, "", "new Array(3e7).fill(0.5).map(String);"))).to.equal(
      "2 error: bft ran out of memory while it ran the code of ./mine.js\n",
    );
  });

  it("ends at its budget while the code blocks", async () => {
    // The first replica that starts blocks.
    const top = `import fs from "node:fs"; if (fs.existsSync("loaded")) { ${BLOCKS} } fs.writeFileSync("loaded", "");`;
    expect(await endOf(search([...EXPLORE, "--budget", "1s"], top, ""))).to.equal(
      "2 error: the search has used up its budget without a result, because the code of ./mine.js blocks or is very slow\n",
    );
  });

  it("ends at SIGTERM while the code blocks", async () => {
    const child = search(EXPLORE, 'import fs from "node:fs";', BLOCKS);
    const end = endOf(child);
    await until("the rule blocks", async () => existsSync(join(lab.dir, "blocks")));
    child.kill("SIGTERM");
    expect(await end).to.equal("130 error: interrupted without a result, because the code of ./mine.js blocks or is very slow\n");
  });

  it("refuses what only simulated replicas share", async () => {
    expect(await endOf(search(RUN, "Math.seen = 0;", ""))).to.match(
      /^2 error: mine\.js:1:1: all simulated replicas share the changes to Math/,
    );
  });

  it("prints the output of the top level once", async () => {
    const top = 'console.error("loaded");';
    const lines = (await endOf(search([...RUN, "--set", "crashes=0"], top, ""))).slice(2).trimEnd().split("\n");
    expect(
      lines.filter((line) => line === "loaded"),
      "once in each thread",
    ).to.have.length(2);
  });

  it("names the line of a protocol's error in a real cluster", async () => {
    writeFileSync(
      join(lab.dir, "mine.js"),
      protocolWith('import { check } from "./lib.ts"; setInterval(() => {}, 1000);', "check(null);"),
    );
    writeFileSync(join(lab.dir, "lib.ts"), "type A = 1;\n\nexport const check = (a: any) => a.b;");
    await lab.ok("up", "--detach", "--protocol", "./mine.js");
    await lab.run("submit", "set x 1", "--timeout", "1s");
    const log = join(lab.cluster, "replica-0", "replica.log");
    await until("the log names the line", async () => readFileSync(log, "utf8").includes("(lib.ts:3:36)"));
    expect(readFileSync(log, "utf8")).to.not.match(/mine\.js:(?!7:)\d/);
    await until("the replica ends although it has a timer", () => replicaProcess(lab.cluster, 0) === null);
  });

  it("names the line of a service's error in the simulator and in a real cluster", async () => {
    mkdirSync(join(lab.dir, "lib"));
    writeFileSync(join(lab.dir, "lib", "a.ts"), "type A = 1;\n\nexport const size = (a: any) => a.length;");
    const body = 'store.put("a", "1"); return store.get("a") === "1" ? size(store.get("b")) : null.b;';
    const service = `import { size } from "./lib/a.ts"; export const examples = ["a"]; export default (store) => { ${body} };`;
    writeFileSync(join(lab.dir, "mine.js"), service);
    const error = "TypeError: Cannot read properties of undefined (reading 'length') (lib/a.ts:3:35)";
    const { stderr } = await lab.run(...RUN, "--service", "./mine.js");
    expect(stderr).to.include(`warning: an operation of ./mine.js has failed: ${error}\n`);
    await lab.ok("up", "--detach", "--service", "./mine.js");
    expect((await lab.submit("a")).results[0]?.value).to.not.include("a.ts");
    await until("a log names the line", async () => lab.logs().includes(error));
  });
});
