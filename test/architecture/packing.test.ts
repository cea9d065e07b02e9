import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

const { textsIn } = await import(inProject("scripts/lib/adapters.ts"));

describe("a clone without symbolic links", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  it("packs the shared files and folders whose paths Git has written instead", () => {
    const shared = { "rust/build.sh": "cargo build\n", "rust/bft/src/lib.rs": "mod lines;\n" };
    const links = { "engine/build.sh": "../rust/build.sh", "engine/bft": "../rust/bft" };
    for (const [file, text] of Object.entries({ ...shared, ...links })) {
      mkdirSync(dirname(join(lab.dir, file)), { recursive: true });
      writeFileSync(join(lab.dir, file), text);
    }
    expect(textsIn(join(lab.dir, "engine"))).to.eql({ "build.sh": "cargo build\n", "bft/src/lib.rs": "mod lines;\n" });
  });
});
