import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Migration, migrationOf } from "@bft/modules/service-builder";
import { expect } from "chai";
import { isDue } from "../../src/cluster/migration.js";
import { Folders } from "../support/folders.js";

describe("a service's migration", () => {
  const folders = new Folders();
  after(() => folders.remove());

  async function migration({ factor = 100, key = "a", answer = "ok" }): Promise<Migration> {
    const file = join(folders.make(), "service.js");
    const helpers = `const FACTOR = ${factor};\nfunction scaled(value) { return String(FACTOR * value); }`;
    const migrate = `export function migrate(store) { store.put("${key}", scaled(store.get("a"))); }`;
    writeFileSync(file, `${helpers}\n${migrate}\nexport default () => "${answer}";\n`);
    return migrationOf((await build(file)).code) as Migration;
  }

  it("is due only if it is new, and needs a choice if bft can't tell", async () => {
    const first = await migration({});
    expect(isDue(await migration({ answer: "fixed" }), [first])).to.equal(false);
    const second = await migration({ key: "b" });
    expect(isDue(second, [first])).to.equal(true);
    expect(() => isDue(first, [first, second])).to.throw("another one has run since");
    const otherFactor = await migration({ factor: 10 });
    expect(() => isDue(otherFactor, [first])).to.throw("code that it uses has changed; add --migrate");
    expect(() => isDue(first, null)).to.throw("can't tell whether migrate() has run before");
  });
});
