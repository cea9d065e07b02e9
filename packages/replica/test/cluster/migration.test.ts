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
    const helpers = `const FACTOR = ${factor};\nfunction scaled(value) { return String(FACTOR * value); }`;
    const migrate = `export function migrate(store) { store.put("${key}", scaled(store.get("a"))); }`;
    return migrationIn(`${helpers}\n${migrate}\nexport default () => "${answer}";\n`);
  }

  async function migrationIn(source: string): Promise<Migration> {
    const file = join(folders.make(), "service.js");
    writeFileSync(file, source);
    return migrationOf((await build(file)).code) as Migration;
  }

  const LOOP = "for (const [key, value] of store.scan()) if (value) store.put(key, JSON.stringify({ value }) + 1n);";
  const FORMS = {
    function: (body: string) => `export function migrate(store) { ${body} }\nexport default () => "ok";`,
    method: (body: string) => `export default { execute: () => "ok", migrate(store) { ${body} } };`,
  };
  for (const [form, moduleWith] of Object.entries(FORMS))
    it(`is not due again after new braces, or a new name elsewhere in the module, as a ${form}`, async () => {
      const done = [await migrationIn(moduleWith(LOOP))];
      const isDueAs = async (source: string) => isDue(await migrationIn(source), done);
      const braced = `${LOOP.replace("if (value)", "{ if (value) {")} } }`;
      expect(await isDueAs(moduleWith(braced))).to.equal(false);
      const constant = "const value = String(1);\nexport const examples = [value];";
      expect(await isDueAs(`${constant}\n${moduleWith(LOOP)}`)).to.equal(false);
      const edits = { "[key, value]": "[value, key]", "{ value }": "{ key: value }", "1n": "2n", ".put": ".delete" };
      for (const [old, edited] of Object.entries(edits))
        expect(await isDueAs(moduleWith(LOOP.replace(old, edited))), edited).to.equal(true);
    });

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
