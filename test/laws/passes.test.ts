import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.js";
import { inProject } from "../support/project.js";

describe("the law that a one-file protocol passes only if some replica has executed @long", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  async function obstaclesOf(source: string, code: number, work: number): Promise<readonly string[]> {
    writeFileSync(join(lab.dir, "mine.js"), source);
    const result = await lab.run("test", "./mine.js", "--without=liveness", `--work=${work}`, "--seed=1", "--json");
    const { tooShort, obstacles } = JSON.parse(result.stdout);
    expect([result.code, tooShort], result.stdout).to.eql([code, null]);
    return obstacles;
  }

  for (const [name, call, work] of [
    ["tendermint", "replica.execute(", 3],
    ["mysticeti", "replica.commit(", 6],
  ] as const)
    it(`holds for ${name}`, async () => {
      const source = readFileSync(inProject("packages", "cli", "bundle", "protocols", `${name}.js`), "utf8");
      expect(await obstaclesOf(source, 0, work)).to.eql([]);
      const [obstacle] = await obstaclesOf(source.replace(call, `if (replica.id < 0) ${call}`), 2, work);
      expect(obstacle).to.contain("no run has put agreement to the test");
    });
});
