import { execFileSync, spawnSync } from "node:child_process";
import { expect } from "chai";
import { inProject } from "../support/project.js";

function select(...args: readonly string[]): { kind: string; files: string[]; options: string[] } {
  const program = `const { select } = await import("./scripts/lib/selection.mjs");
    console.log(JSON.stringify(select(${JSON.stringify(args)})));`;
  const options = { cwd: inProject(), encoding: "utf8", stdio: "pipe" } as const;
  return JSON.parse(execFileSync(process.execPath, ["--input-type=module", "--eval", program], options));
}

describe("the choice of tests", () => {
  it("gives every test either to npm test or to npm run test:long", () => {
    const [quick, long] = [select(), select("--long")];
    expect(quick.files).to.have.members(long.files).and.include("test/smoke/main-job.test.ts");
    expect(quick.options).to.deep.equal([...long.options, "--invert"]);
    expect(quick.files[0]).to.match(/^packages\/core\//);
  });

  it("takes a folder, and refuses one without tests", () => {
    const { kind, files } = select("./packages/net/");
    expect(kind).to.equal("quick");
    expect(new Set(files.map((file) => file.split("/test/")[0]))).to.deep.equal(new Set(["packages/net"]));
    expect(() => select("packages/nte")).to.throw("there are no tests in packages/nte");
  });

  it("is the package's own in its folder, and the run prints no titles @long", () => {
    const printed = execFileSync("npm", ["test", "--silent"], {
      cwd: inProject("packages", "nodes"),
      encoding: "utf8",
      stdio: "pipe",
    });
    expect(printed).to.match(/^[1-9]\d{1,2} passed, 0 failed\n$/);
  });

  it("names the whole command for the long tests, because npm keeps a bare --long for itself @long", () => {
    const options = { cwd: inProject("packages", "gateway"), encoding: "utf8" } as const;
    const { stderr } = spawnSync("npm", ["test", "--silent", "--", "test"], options);
    expect(stderr).to.match(/^long tests in \d+ files? did not run; run them with: npm test -- --long test$/m);
  });

  it("leaves out no test of a named file, or with a matching title", () => {
    expect(select("test/e2e/upgrade.test.ts").options).to.deep.equal([]);
    expect(select("--grep", "test").options).to.deep.equal(["--grep", "test"]);
  });
});
