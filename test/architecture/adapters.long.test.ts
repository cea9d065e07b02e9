import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { ADAPTERS, adaptersAffectedBy, filesChangedSince, isOwnTest, lastRelease } from "../support/changed-adapters.ts";
import { scaled } from "../support/profile.ts";
import { inProject } from "../support/project.ts";

const { buildEngine, lint } = await import(inProject("bench/engines/builds.mjs"));

const runs = (command: string, ...args: readonly string[]) => spawnSync(command, args).status === 0;
const hasTools = (language: string) =>
  language === "go" ? runs("go", "version") : ["clippy", "fmt"].every((tool) => runs("cargo", tool, "--version"));

const files = filesChangedSince(lastRelease());
const changed = adaptersAffectedBy(files);
const rebuilt = adaptersAffectedBy(files?.filter((file) => !isOwnTest(file)) ?? null);

// A change to a skeleton can bring one of its known bugs back, so CI then adds its tests. The nightly tier has them anyway.
const changedSkeletons = ["go", "rust"].filter((name) => rebuilt.includes(name) || rebuilt.includes(`${name}-chained`));
for (const name of scaled(changedSkeletons, [])) await import(`../toolchains/adapters/${name}.test.ts`);

describe("the adapters, which need Go or Rust", function () {
  this.timeout(3_600_000);

  it("are tested in CI if their own or their shared code differs from the last release, or if git can't tell", () => {
    expect(lastRelease()).to.match(/^[0-9a-f]{8,}$/);
    expect(adaptersAffectedBy(["adapters/cometbft/README.md"])).to.deep.equal([]);
    expect(adaptersAffectedBy(["adapters/cometbft/lies.go"])).to.deep.equal(["cometbft"]);
    expect(adaptersAffectedBy(["adapters/go/bft.go"])).to.have.members(["cometbft", "go", "go-chained", "go-ibft"]);
    expect(adaptersAffectedBy(["adapters/go/bft_replay_test.go"])).to.deep.equal(["go"]);
    expect(adaptersAffectedBy(filesChangedSince("0000000"))).to.deep.equal(ADAPTERS);
  });

  for (const folder of scaled(changed, ADAPTERS)) {
    const language = existsSync(inProject("adapters", folder, "go.mod")) ? "go" : "rust";
    it(`${folder} passes ${language === "go" ? "gofmt and go vet" : "rustfmt and clippy"}, and builds`, async function () {
      if (!hasTools(language)) this.skip();
      const adapter = { folder, name: folder, language, version: "pinned" };
      await lint(adapter);
      expect(existsSync(join(await buildEngine(adapter, adapter.version), "replica"))).to.equal(true);
    });
  }
});
