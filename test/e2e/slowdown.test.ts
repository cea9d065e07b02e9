import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

describe("bft sim slowdown", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  const typed = (command: string) => lab.run(...command.split(" ").slice(1));

  it("finds a slowdown in a user's own protocol, and prints commands that show it again", async () => {
    await lab.ok("new", "protocol", "mine", "--like", "pbft");
    const file = join(lab.dir, "mine.js");
    writeFileSync(file, readFileSync(file, "utf8").replace("backlog !== null", "false"));
    const found = await typed("bft sim slowdown --protocol ./mine.js --behaviour one-by-one --seeds 2 --jobs 1 --json");
    const { findings, worst } = JSON.parse(found.stdout);
    expect([found.code, findings, worst.length]).to.deep.equal([1, 1, 1]);
    const again = await typed(worst[0].repeat);
    expect(again.stdout).to.contain("one liar: 21.5 times as slow");
    expect(again.stdout).to.contain("a correct client waits 43 s; with a silent liar, 2 s");
    expect((await typed(worst[0].replay)).stdout).to.contain("starts to lie: one-by-one");
  });

  it("attacks a protocol that tolerates no liar only with clients, and says so", async () => {
    const { code, stdout } = await typed("bft sim slowdown --protocol raft --seeds 1");
    expect(code).to.equal(0);
    expect(stdout).to.contain("no large slowdown in 1 attack").and.contain("Raft tolerates no liar");
    expect(stdout).to.not.contain("one liar:");
  });

  it("refuses an unknown lie", async () => {
    const { code, stderr } = await typed("bft sim slowdown --behaviour trikle");
    expect(code).to.equal(2);
    expect(stderr).to.contain('there is no lie "trikle"');
  });
});
