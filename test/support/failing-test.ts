import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "./lab.ts";
import { expectSnapshot } from "./snapshot.ts";

// Only npm-test.test.ts runs this file.
async function inLab(name: string, check: () => void): Promise<void> {
  const lab = await Lab.open();
  try {
    writeFileSync(join(lab.dir, name), "");
    check();
  } finally {
    await lab.close();
  }
}

it("fails", () => inLab("failed", () => expectSnapshot("missing", "a screen")));
it("passes", () => inLab("passed", () => undefined));
describe("a group", () => {
  before(() => inLab("failed hook", () => expect.fail()));
  it("never runs", () => undefined);
});
