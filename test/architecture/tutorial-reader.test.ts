import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { followTutorial } from "../support/tutorial.ts";

describe("the test of a tutorial", () => {
  let dir: string;
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), "bft-tutorial-"));
  });
  after(() => rm(dir, { recursive: true }));

  const block = (language: string, text: string) => `In \`file\`:\n\n\`\`\`${language}\n${text}\n\`\`\`\n`;
  const beginning = block("js", "one\ntwo") + block("diff", " one\n-two\n+three") + block("sh", "cat file");
  const endingWith = (language: string, text: string) => () =>
    followTutorial(beginning + block(language, text), { dir, env: process.env });

  it("saves and changes files, and runs commands", () => {
    expect(endingWith("text", "one\nth…")()).to.deep.equal(["cat file"]);
  });

  it("fails at a wrong output, exit code, picture or change", () => {
    expect(endingWith("text", "three\none")).to.throw("to match");
    expect(endingWith("sh", "true # exits with 1")).to.throw("to be one of");
    expect(endingWith("", "one")).to.throw("to match");
    expect(endingWith("diff", "-two")).to.throw("the number of places");
  });
});
