import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { PageName } from "@bft/basics/manual";
import { expect } from "chai";
import { type Installation, installPackage } from "../support/package.ts";
import { inManual } from "../support/project.ts";
import { followTutorial, withWork } from "../support/tutorial.ts";

describe("the tutorials, with the installed package", function () {
  this.timeout(1_200_000);
  let installation: Installation;
  const follow = (page: PageName) => followTutorial(withWork(readFileSync(inManual(page), "utf8"), 2), installation);

  before(async () => {
    installation = await installPackage();
  });
  after(async () => {
    const { dir, env } = installation;
    for (const folder of ["tutorial", "classics"]) spawnSync("bft", ["down"], { cwd: join(dir, folder), env });
    await rm(dir, { recursive: true, force: true });
  });

  it("a protocol forks, stalls, is repaired, and runs as a cluster", () => {
    expect(follow("tutorial-protocol").at(-1)).to.match(/^bft test /);
  });

  it("the lesson on the classics shows what its commands print, and the dashboard shows the same rounds", () => {
    const dir = join(installation.dir, "classics");
    mkdirSync(dir);
    const lesson = readFileSync(inManual("classics"), "utf8")
      .replace("bft play", "bft play --no-open")
      .replace("bft down", "bft dashboard --svg screen.svg --watch 1s\nbft down");
    followTutorial(lesson, { ...installation, dir });
    expect(readFileSync(join(dir, "screen.svg"), "utf8")).to.match(/LIAR.*propose.*termination/s);
  });

  it("a bug in an engine is found, and becomes a test; this needs Go 1.27", function () {
    if (!/ go1\.27\b/.test(String(spawnSync("go", ["version"]).stdout))) this.skip();
    const page = readFileSync(inManual("engine"), "utf8");
    // With a new seed each time, the search could meet one of the findings of go-ibft that the page warns of.
    const steps = page.slice(0, page.indexOf("## Write the adapter")).replace(/--budget (\d+)s/g, "--work $1 --seed 1");
    expect(followTutorial(steps, installation).at(-1)).to.match(/^bft test .* --work 15 --seed 1$/);
  });
});
