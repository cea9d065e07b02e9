import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { commandFor, commandToType } from "../../src/user-code/program-command.ts";

describe("the command that runs a student's program", () => {
  const dir = mkdtempSync(join(tmpdir(), "bft-grade-"));
  after(() => rmSync(dir, { recursive: true }));

  function written(name: string, text = ""): string {
    const file = join(dir, name);
    writeFileSync(file, text);
    return file;
  }

  it("is the interpreter of its language", () => {
    const file = written("replica.pl");
    expect(commandFor(file)).to.match(/^perl .*replica\.pl'?$/);
  });

  it("names the Python that the first line of a script asks for", () => {
    const file = written("script.py", "#!/opt/mine/bin/python3.12 -u\n");
    chmodSync(file, 0o755);
    expect(commandFor(file)).to.match(/^\/opt\/mine\/bin\/python3\.12 -u .*script\.py'?$/);
  });

  it("has Python's hash seed if people are to type it, unless the program is compiled", () => {
    const files = [written("wrapper", "#!/bin/sh\n"), written("compiled", "\x7fELF")];
    for (const file of files) chmodSync(file, 0o755);
    expect([...files, "uv run replica.py", "cd mine && python3 replica.py"].map(commandToType)).to.deep.equal([
      `PYTHONHASHSEED=0 ${files[0]}`,
      files[1],
      "PYTHONHASHSEED=0 uv run replica.py",
      "PYTHONHASHSEED=0 sh -c 'cd mine && python3 replica.py'",
    ]);
  });

  it("is missing for a folder, and the error says so once", () => {
    expect(() => commandFor(dir)).to.throw(new RegExp(`^${dir} is a folder; name the program in it$`));
  });

  it("is its interpreter if a script has the line ends of Windows, or an error says so", () => {
    const [known, unknown] = ["replica.rb", "replica"].map((name) => {
      const file = written(name, "#!/usr/bin/env ruby\r\nputs 1\r\n");
      chmodSync(file, 0o755);
      return file;
    }) as [string, string];
    expect(commandFor(known)).to.match(/^ruby .*replica\.rb'?$/);
    expect(() => commandFor(unknown)).to.throw(/has the line ends of Windows.*: perl -pi -e /);
  });

  it("is missing if the program must be built first, and the error says how", () => {
    const [go, java] = [written("replica.go"), written("Replica.java")];
    expect(() => commandFor(go)).to.throw(
      `build ${go} first: go build -o ${join(dir, "replica")} ${go}; then: bft grade ${join(dir, "replica")}`,
    );
    expect(() => commandFor(java)).to.throw(`javac -d ${dir}/out ${java}; then: bft grade --run "java -cp ${dir}/out Replica"`);
  });
});
