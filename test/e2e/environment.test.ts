import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { plainEnvironment } from "../support/environment.ts";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

describe("bft in an unusual environment", () => {
  let lab: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
  });
  afterEach(() => lab.close());

  it("ignores the variables with which its libraries debug themselves", async () => {
    const scenarios = await lab.ok("scenario", "list");
    await lab.up();
    Object.assign(lab.env, { DEV: "true", LOG_TOKENS: "1", LOG_STREAM: "1", DEBUG: "*", ESBUILD_BINARY_PATH: "/bin/false" });
    expect(await lab.ok("scenario", "list")).to.equal(scenarios);
    writeFileSync(join(lab.dir, "mine.js"), "export default 1;");
    expect((await lab.run("play", "--protocol", "./mine.js")).stderr).to.match(/^error: \.\/mine\.js has no protocol[^\n]*\n$/);
    const { code, stdout, stderr } = await lab.run("dashboard", "--svg", "a.svg", "--watch", "100ms");
    expect(code).to.equal(0);
    expect(stdout + stderr).to.not.match(/development mode|devtools|\bat /);
  });

  it("says that a file system is read-only", function () {
    const folder = join(lab.dir, "mounted");
    mkdirSync(folder);
    const inside = (...command: readonly string[]) =>
      spawnSync("unshare", ["-rm", "sh", "-c", 'mount -t tmpfs -o ro tmpfs "$0" && cd "$0" && "$@"', folder, ...command], {
        encoding: "utf8",
        env: plainEnvironment(),
      });
    // Only Linux can mount a file system for a single process, and not in every container.
    if (inside("true").status !== 0) this.skip();
    for (const args of ["up --detach", "init --hosts a,b,c,d", "sim run --seeds 1"]) {
      const { stderr } = inside(process.execPath, inProject("packages", "cli", "bin", "bft.js"), ...args.split(" "));
      expect(stderr, args).to.match(/^error: [^\n]*: the file system is read-only; [^\n]*\n$/);
    }
  });
});
