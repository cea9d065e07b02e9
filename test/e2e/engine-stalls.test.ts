import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

/** Ticks, logs to standard output, and never decides. With an argument, replica 2 delivers a block twice instead. */
const TOY = `
let id, ticks;
const tick = { do: "timer", name: "tick", ms: 200 };
function answer(line) {
  if (line.type === "init") {
    [id, ticks] = [line.id, 0];
    const hints = { resets: true, signs: true, deliversOnce: true, phases: ["proposal", "vote"], timeoutMs: 400 };
    const proposal = { do: "send", to: "all", body: { type: "proposal", height: 1, round: 0 } };
    return [{ do: "declare", tolerates: "lies", uses: ["time"], ...hints }, tick, proposal];
  }
  if (line.type !== "timer") return [];
  console.log("tick", ++ticks);
  return process.argv[2] && id === 2 ? [tick, { do: "decide", height: 1, value: "v" }] : [tick];
}
require("readline").createInterface(process.stdin).on("line", (line) => console.log(JSON.stringify(answer(JSON.parse(line)))));
`;

describe("the stall of an engine with ticks, which bft test had no time to shrink", function () {
  this.timeout(300_000);
  let lab: Lab;
  let report = "";
  let file = "";
  let whole = "";
  const read = (name) => readFileSync(join(lab.dir, name), "utf8");
  const write = (name, text) => writeFileSync(join(lab.dir, name), text);
  const replace = (name) => lab.run("sim", "shrink", name, "--protocol", "node toy.cjs", "--replace", "--json");

  before(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
    write("toy.cjs", TOY);
    report = (await lab.run("test", "node toy.cjs", "--work", "1", "--seed", "1", "--jobs", "1")).stdout;
    [, file] = /shrink it +\S*bft sim shrink (\S+) --protocol .node toy.cjs. --replace$/m.exec(report) ?? expect.fail(report);
    whole = read(file);
  });
  after(() => lab.close());

  it("has a report with the last tick of the log, although ticks come in batches", () => {
    const [, ms, ticks] = /(\d+) ms \| tick (\d+)/.exec(report) ?? expect.fail(report);
    expect(Number(ms)).to.be.at.least(255_000);
    expect(Number(ticks)).to.be.at.least(1_275);
  });

  it("is replaced by the printed command, and keeps its id, its route and the user's words", async () => {
    write(file, `\uFEFF# see ticket 7\n${whole.replace(/^purpose:.*/, "purpose: our first stall")}`.replaceAll("\n", "\r\n"));
    const { code, stdout } = await replace(file);
    expect({ code, ...JSON.parse(stdout) }).to.include({ code: 0, replaced: true, minimal: true, file });
    const lines = read(file).split("\n");
    expect(lines).to.include.members(["# see ticket 7", "purpose: our first stall", /^# route.*/m.exec(whole)[0]]);
    expect(lines.length).to.be.below(whole.split("\n").length);
    const { findings } = JSON.parse((await lab.run("test", "node toy.cjs", "--replay-only", "--json")).stdout);
    expect(file).to.include(findings[0].id);
  });

  it("stays as it is if it was saved for another finding", async () => {
    write("stall-00000000.txt", whole);
    const { code, stdout } = await replace("stall-00000000.txt");
    expect([code, JSON.parse(stdout).error.code, read("stall-00000000.txt")]).to.eql([1, "other-finding", whole]);
  });

  it("gives way to a second delivery, whose step the report quotes", async () => {
    write(
      "calm.txt",
      "protocol: node toy.cjs\nf: 1\nreplicas: 4\n\nscript:\n  1 ms  end of faults; 0, 1, 2, 3 must finish within 900 ms\n",
    );
    const { stdout } = await lab.run("sim", "replay", "calm.txt", "--protocol", "node toy.cjs twice");
    expect(stdout).to.include("delivered-once violated");
    expect(stdout).to.match(/^Replica 2 logged in the decisive step, at 400 ms:\n {2}\| tick 2$/m);
  });
});
