import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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

  it("is not written after a failure", () => {
    expect(() => run("process.exitCode = 1")).to.throw();
    expect(existsSync(cache())).to.equal(false);
  });
});
