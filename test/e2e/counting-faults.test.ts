import { expect } from "chai";
import { Lab } from "../support/lab.ts";

describe("a command that takes a real cluster beyond f faults", () => {
  let lab: Lab;

  /** Runs a command that must be carried out, and returns its warning. */
  async function warningOf(command: string): Promise<string> {
    const { code, stdout, stderr } = await lab.run(...command.split(" "));
    expect(code, stdout + stderr).to.equal(0);
    return stderr;
  }

  before(async () => {
    lab = await Lab.open();
    await lab.up();
  });
  after(() => lab.close());

  it("is carried out, promises nothing, and names the commands that repair the cluster", async () => {
    expect(await warningOf("kill replica 0")).to.equal("");
    const { stdout, stderr } = await lab.run("byzantine", "1");
    expect(stdout).to.contain("replica 1 now lies").and.not.contain("must hold");
    expect(stderr).to.match(/^2 faults, but f = 1: replica 0 is down and replica 1 lies\nrequests might get no answer/);
    expect(stderr).to.match(/^to get back: bft restart 0.*, then bft byzantine 1 --off/m);
    expect(await warningOf("byzantine 1 off")).to.equal("");
    expect((await lab.status(1)).behaviour).to.equal(null);
  });

  it("can be pause, kill or partition, and the word all undoes it", async () => {
    expect(await warningOf("pause 2")).to.match(/^2 faults, but f = 1: replica 0 is down and replica 2 is paused/);
    expect(await warningOf("resume all")).to.equal("");
    expect(await warningOf("kill 3")).to.match(/^2 faults, but f = 1: replicas 0 and 3 are down/);
    expect(await lab.ok("restart", "all")).to.match(/^started replica 0 .*\nrestarted replica 1 .*\n.*\nstarted replica 3 /);
    expect(await lab.value("set x 1")).to.equal("ok");
    await lab.converge([0, 1, 2, 3], 1);
    expect(await warningOf("partition 0,1 2,3")).to.match(/^2 faults, but f = 1: cut links divide replicas 0 to 3/);
    expect(await warningOf("heal")).to.equal("");
  });
});
