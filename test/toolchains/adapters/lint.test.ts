import { spawnSync } from "node:child_process";
import { inProject } from "../../support/project.js";

const { engines } = await import(inProject("scripts/lib/adapters.mjs"));
const { lint } = await import(inProject("bench/engines/builds.mjs"));

const runs = (command: string, ...args: readonly string[]) => spawnSync(command, args).status === 0;
const hasTools = (language: string) =>
  language === "go" ? runs("go", "version") : ["clippy", "fmt"].every((tool) => runs("cargo", tool, "--version"));

describe("the adapters of real engines, which need Go or Rust @long", function () {
  this.timeout(1_800_000);

  for (const engine of engines())
    it(`${engine.folder} passes ${engine.language === "go" ? "gofmt and go vet" : "rustfmt and clippy"}`, async function () {
      if (!hasTools(engine.language)) this.skip();
      await lint(engine);
    });
});
