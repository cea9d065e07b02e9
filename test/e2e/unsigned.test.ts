import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

const WARNING = "NOT AUTHENTICATED";

describe("message authentication", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  it("a cluster without signatures serves requests but warns its users", async () => {
    const up = await lab.run("up", "--detach", "--auth", "none");
    expect(up.code, up.stderr).to.equal(0);
    expect(up.stderr).to.include(WARNING);
    const submitted = await lab.run("submit", "set x 1");
    expect(submitted.stdout).to.match(/^result +ok\n/);
    expect(submitted.stderr).to.include(WARNING);
    expect((await lab.run("submit", "get x", "--quiet")).stderr).to.equal("");
    expect(await lab.ok("status")).to.match(new RegExp(`^${WARNING}: .*anyone can impersonate anyone`));
    expect((await lab.status(0)).signatures).to.deep.equal({ made: 0, checked: 0 });

    const { stderr: refusal } = await lab.run("grow");
    expect(refusal).to.match(/error: this cluster does not sign its messages .* cannot know who orders a change\n$/);

    await lab.lie(0, "equivocate");
    expect(await lab.value("set x 2")).to.equal("ok");
    expect((await lab.status(0)).liesTold, "number of lies").to.be.above(0);
    const convicted = await Promise.all([1, 2, 3].map(async (id) => (await lab.status(id)).convicted));
    expect(convicted, "unsigned messages convict no replica").to.deep.equal([[], [], []]);
    expect(existsSync(join(lab.cluster, "evidence"))).to.equal(false);
    for (const args of [["evidence"], ["evidence", "verify", "proof.json"]]) {
      const { code, stderr } = await lab.run(...args);
      expect(code, args.join(" ")).to.equal(2);
      expect(stderr).to.match(/^error: this cluster does not sign its messages .* bft up --fresh\n$/);
    }

    await lab.down();
    const { code, stderr } = await lab.run("up", "--detach", "--auth", "signatures");
    expect(code).to.equal(1);
    expect(stderr).to.match(/^error: the cluster in .* uses --auth none, not signatures; .*\n$/);
  });

  it("a cluster with --crypto noble signs its messages, and answers", async () => {
    const up = await lab.run("up", "--detach", "--crypto", "noble");
    expect(up.stderr).to.not.include(WARNING);
    expect(await lab.value("set x 1")).to.equal("ok");
    const status = await lab.ok("status");
    expect(status).to.include(", crypto noble").and.not.include(WARNING);
    expect((await lab.status(0)).signatures.made).to.be.above(0);
  });
});
