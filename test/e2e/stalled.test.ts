import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

describe("a cluster whose replicas are all up, but decide nothing", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  it("doesn't serve according to bft status, once a request waits", async () => {
    const idle =
      'tolerates: "lies", clientsAsk: "all", certificates: {}, start: (replica) => ({ advance() { replica.leader = 0; } })';
    writeFileSync(join(lab.dir, "idle.js"), `export default { ${idle} };\n`);
    await lab.ok("up", "--detach", "--protocol", "./idle.js");
    const hasRequest = async () => {
      await lab.run("submit", "set x 1", "--timeout", "1s");
      return (await lab.status(0)).machine.queued > 0;
    };
    await until("a request waits", hasRequest);
    const last = (await lab.ok("status")).trim().split("\n").at(-1);
    expect(last).to.match(/^(might serve: WAITING|does not serve: STALLED) for [\d.]+ s; \d+ requests? not executed yet/);
  });
});
