import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

const oneLine = (text: string) => text.replace(/\s+/g, " ");

describe("what the commands say about one request in a real cluster", () => {
  let lab: Lab;

  const saying = async (...command: string[]) => {
    const { stdout, stderr } = await lab.run(...command);
    return oneLine(stdout + stderr);
  };
  const untilSaid = (sentence: string, ...command: string[]) =>
    until(`bft ${command.join(" ")} says: ${sentence}`, async () => (await saying(...command)).includes(sentence));

  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  it("prints each key of a scan on a line of its own, but keeps the JSON", async () => {
    await lab.up();
    await lab.ok("submit", "set x 1", "set y 2");
    expect(await lab.ok("submit", "scan")).to.match(/^result +x=1\n +y=2\norder +sequence number 2, /);
    expect(JSON.parse(await lab.ok("submit", "scan", "--json")).results).to.deep.equal([{ ok: true, value: "x=1\ny=2" }]);
  });

  it("names no dead replica among those that a liar has told something", async () => {
    await lab.upTuned({}, {}, { viewChangeMs: 60_000 });
    await lab.ok("submit", "set x 1");
    await lab.converge([0, 1, 2, 3], 1);
    await lab.ok("kill", "2");
    await lab.run("byzantine", "0");
    await lab.run("submit", "get x", "--timeout", "3s");
    const lie = 'Replica 0 lies: it proposes "get x" to replica 1, but an empty proposal to replica 3.';
    await untilSaid(lie, "explain", "2");
    await untilSaid(lie, "trace", "--seq", "2");
  });

  it("counts view-changes at the next primary, and remembers the proposal, during a partition", async () => {
    await lab.up();
    await lab.run("partition", "0,1", "2,3");
    await lab.run("submit", "set x 1", "--timeout", "3s");
    await untilSaid("It takes 3 view-changes, but replica 1, the next primary, has only 1.", "explain");
    expect(await saying("trace")).to.match(/links to 2, 3: cut .* pre-prepare .* lost, its link is cut/);
    // Now no replica reports the proposal any more.
    await lab.run("kill", "0");
    await untilSaid("was proposed for sequence number 1 in view 0, but is not decided", "explain");
  });
});
