import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { finished, Lab, until } from "../support/lab.ts";
import { type ReadmeCommand, readmeBlocks } from "../support/readme.ts";

const [[up, ...first] = [], second = []] = readmeBlocks();

/** On a busy host, a primary can stall for seconds. It must not lose its place for that. */
const VIEW_CHANGE_MS = 4000;

describe("the commands in README.md, typed in their order", () => {
  let lab: Lab;
  let firstTerminal: ReturnType<typeof finished>;

  /** Returns what each command printed, with single spaces. */
  async function typed(commands: readonly ReadmeCommand[]) {
    const results = [];
    for (const { line, words } of commands) {
      const patience = words[0] === "up" ? ["--view-timeout", `${VIEW_CHANGE_MS}ms`] : [];
      const { code, stdout, stderr } = await lab.run(...words, ...patience);
      results.push({ line, command: words[0], code, stderr, text: stdout.replace(/\s+/g, " ") });
      // People type more slowly than a restarted replica catches up.
      if (words[0] === "restart") await lab.converge([0, 1, 2, 3], 2);
    }
    return results;
  }

  before(async () => {
    lab = await Lab.open();
    const config = await lab.create();
    const timeouts = { ...config.timeouts, viewChangeMs: VIEW_CHANGE_MS };
    writeFileSync(join(lab.cluster, "cluster.json"), JSON.stringify({ ...config, timeouts }));
    firstTerminal = finished(lab.spawn(...(up?.words ?? [])));
    await until("the cluster is up", async () => JSON.parse(await lab.ok("status", "--json")).verdict.kind === "agrees");
  });
  after(() => lab.close());

  it("show a request, a new primary and a lie, and each request is answered", async () => {
    const results = await typed(first.slice(0, -1));
    for (const { line, code, stderr } of results) expect({ line, code, stderr }).to.deep.equal({ line, code: 0, stderr: "" });
    const answers = results.filter(({ command }) => command === "submit").map(({ text }) => text);
    expect(answers).to.have.length(4);
    for (const answer of answers.slice(0, 3)) expect(answer).to.match(/^result ok /);
    expect(answers[1]).to.match(/view [1-9]/);
    expect(answers[2]).to.match(/Replica 1 lies.* The lie failed/);
    expect(answers[3]).to.match(/^result 3 /);
    expect(await lab.ok("check")).to.match(/^holds/);
  });

  it("then stop the cluster, which ends the command in the first terminal", async () => {
    const [stopped] = await typed(first.slice(-1));
    expect(stopped).to.include({ command: "down", code: 0 });
    expect((await firstTerminal).code).to.equal(0);
  });

  it("then break a new cluster with two liars, and say why", async () => {
    const [started, warned, , checked] = await typed(second);
    expect(started?.code).to.equal(0);
    expect(warned?.stderr).to.match(/^2 faults, but f = 1: .*\nsafety can break/);
    expect(checked?.code).to.equal(1);
    expect(checked?.text).to.match(/^violated: agreement.* meet only in the liars 0 and 1/);
  });
});
