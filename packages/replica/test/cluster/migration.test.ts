import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { clientId, MerkleStore, type SeqNum, StepBudget } from "@bft/core";
import { build, type Migration, migrationOf } from "@bft/modules/service-builder";
import { expect } from "chai";
import { asBuilt, isDue, withoutMigration } from "../../src/cluster/migration.ts";
import { buildsLike, mightCutScans, noteServiceInUse, openUserService } from "../../src/cluster/service.ts";
import { Folders } from "../support/folders.ts";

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

  const ASKS = "add --migrate to run it, or --no-migrate to skip it";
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
        expect(await isDueAs(moduleWith(LOOP.replace(old, edited))).catch(String), edited).to.include(ASKS);
    });

  it("is due only if it is the first, and needs a choice if bft can't tell", async () => {
    const first = await migration({});
    expect(isDue(await migration({ answer: "fixed" }), [first])).to.equal(false);
    const second = await migration({ key: "b" });
    expect(isDue(first, [])).to.equal(true);
    expect(() => isDue(second, [first])).to.throw("differs from the one of the earlier code");
    expect(() => isDue(first, [first, second])).to.throw("another one has run since");
    const otherFactor = await migration({ factor: 10 });
    expect(() => isDue(otherFactor, [first])).to.throw("code that it uses has changed; add --migrate");
    expect(() => isDue(first, null)).to.throw("can't tell whether migrate() has run before");
  });

  /** In each of these, the text of `migrate` has no factor. */
  const FACTORS = {
    "an argument of the function that makes it":
      "const by = (f) => (store) => store.put('a', f); export const migrate = by('100');",
    "a bound argument": "function by(f, store) { store.put('a', f); } export const migrate = by.bind(null, '100');",
    "a later assignment": "let f; f = '100'; export function migrate(store) { store.put('a', f); }",
    "a list that the module fills": "const f = []; f.push('100'); export function migrate(store) { store.put('a', f[0]); }",
    "a list that a helper fills":
      "const f = []; function add(x) { f.push(x); } add('100'); export function migrate(store) { store.put('a', f[0]); }",
    "a list that a declaration fills by another name":
      "const f = []; const g = f; export const n = g.push('100'); export function migrate(store) { store.put('a', f[0]); }",
    "a field of its object": "export default { execute() {}, f: '100', migrate(store) { store.put('a', this.f); } };",
  };
  for (const [what, part] of Object.entries(FACTORS))
    it(`needs a choice after a change of ${what}`, async () => {
      const source = part.includes("export default") ? part : `${part}\nexport default () => "ok";`;
      const done = [await migrationIn(source)];
      expect(isDue(await migrationIn(`// A comment\n${source}`), done)).to.equal(false);
      const changed = await migrationIn(source.replace("100", "10"));
      expect(() => isDue(changed, done)).to.throw(ASKS);
    });

  it("needs a choice after a helper is only renamed, because 500 must not become 50000", async () => {
    const source =
      "const cents = (euros) => String(100 * euros);\nexport default { execute() {}, migrate: (store) => store.put('a', cents(store.get('a'))) };";
    const [before, after] = [await migrationIn(source), await migrationIn(source.replaceAll("cents", "toCents"))];
    expect(() => isDue(after, [before])).to.throw(ASKS);
  });

  describe("that is skipped", () => {
    async function built() {
      const dir = folders.make();
      const file = join(dir, "count.js");
      writeFileSync(
        file,
        'export default (store) => store.scan().length;\nexport const migrate = (store) => store.put("new", "");',
      );
      return { dir, service: await build(file) };
    }

    it("changes no data, and leaves store.scan() without a limit", async () => {
      const { code } = (await built()).service;
      const service = openUserService({ code: withoutMigration(code), name: "count" });
      const store = new MerkleStore();
      for (let i = 0; i < 10_001; i++) store.put(String(i), "");
      service.migrate?.(store, new StepBudget());
      const context = { client: clientId(0), seq: 1 as SeqNum, steps: new StepBudget() };
      expect(service.execute(store, "", context).value).to.equal("10001");
      expect(asBuilt(withoutMigration(code))).to.equal(code);
    });

    it("by release 0.14.0 is still known, and the same file lifts the limit that this has left", async () => {
      const { dir, service } = await built();
      const skipped = service.code.replace("\n", "\n((load) => (meter) => ({ ...load(meter), migrate() {} }))");
      noteServiceInUse(dir, { ...service, code: skipped });
      expect([asBuilt(skipped), mightCutScans(dir)]).to.deep.equal([service.code, true]);
      expect(buildsLike(dir, service.code)).to.not.include(skipped);
      noteServiceInUse(dir, { ...service, code: withoutMigration(service.code) });
      expect(mightCutScans(dir)).to.equal(false);
    });
  });
});
