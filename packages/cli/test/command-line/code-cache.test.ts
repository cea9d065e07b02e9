import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "chai";

describe("the cache of compiled code", () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-cache-"));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  const cache = () => join(dir, "program.bytecode");
  function run(text: string): string {
    const file = join(dir, "program.cjs");
    writeFileSync(file, text);
    const module = new URL("../../src/command-line/code-cache.ts", import.meta.url);
    const code = `(await import("${module}")).runCached(${JSON.stringify(file)})`;
    return execFileSync(process.execPath, ["--input-type=module", "--eval", code], { encoding: "utf8", stdio: "pipe" });
  }

  it("is written once, and is not used for another text of the same length, which V8 would accept", () => {
    expect(run('console.log("one")')).to.equal("one\n");
    const { ino } = statSync(cache());
    expect([run('console.log("one")'), statSync(cache()).ino]).to.deep.equal(["one\n", ino]);
    expect(run('console.log("two")')).to.equal("two\n");
  });

  it("is not used if it is damaged, or comes from another Node.js", () => {
    const text = 'console.log("the text")';
    run(text);
    const whole = readFileSync(cache(), "latin1");
    for (const changed of [whole.replace("the text", "damaged!"), whole.replace(process.version, "v20.19.0x")]) {
      expect(changed).not.to.equal(whole);
      writeFileSync(cache(), changed, "latin1");
      const { ino } = statSync(cache());
      expect(run(text)).to.equal("the text\n");
      expect(statSync(cache()).ino, "it is written anew").not.to.equal(ino);
    }
  });

  it("lets Node.js keep its own cache in a folder that only the user can read", () => {
    const file = join(dir, "program.cjs");
    writeFileSync(file, "");
    const module = new URL("../../src/command-line/code-cache.ts", import.meta.url);
    const code = `(await import("${module}")).cacheModules(${JSON.stringify(file)}); await import("${pathToFileURL(file)}")`;
    execFileSync(process.execPath, ["--input-type=module", "--eval", code], { env: {} });
    expect(statSync(cache()).mode & 0o777).to.equal(0o700);
    expect(readdirSync(cache(), { recursive: true, withFileTypes: true }).filter((each) => each.isFile())).to.have.length(1);
  });

  it("is not written after a failure", () => {
    expect(() => run("process.exitCode = 1")).to.throw();
    expect(existsSync(cache())).to.equal(false);
  });
});
