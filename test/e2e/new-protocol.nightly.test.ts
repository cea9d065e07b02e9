import { cpSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "chai";
import type { Plugin } from "esbuild";
import { Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

/** The change that adds a protocol to the registry. */
const REGISTRY = { from: "[PBFT, MULTIPAXOS, RAFT]", to: "[PBFT, MULTIPAXOS, RAFT, SEQUENCER]" };
const TOY = inProject("packages", "core", "test", "toy", "sequencer.ts");

const register: Plugin = {
  name: "register",
  setup({ onLoad }) {
    onLoad({ filter: /[/\\]core[/\\]src[/\\]protocols[/\\]index\.ts$/ }, ({ path }) => {
      const registry = readFileSync(path, "utf8");
      expect(registry).to.include(REGISTRY.from);
      return { contents: `import { SEQUENCER } from "${TOY}";\n${registry.replace(REGISTRY.from, REGISTRY.to)}`, loader: "ts" };
    });
  },
};

describe("a toy protocol added to the registry", () => {
  const program = inProject("build", "new-protocol");
  let lab: Lab;

  before(async () => {
    const cli = inProject("packages", "cli");
    rmSync(program, { recursive: true, force: true });
    for (const part of ["bin", "scenarios", "package.json", "oclif.manifest.json"])
      cpSync(join(cli, part), join(program, part), { recursive: true });
    symlinkSync(join(cli, "node_modules"), join(program, "node_modules"));
    const { bundleCli } = await import(pathToFileURL(inProject("scripts", "lib", "bundle.ts")).href);
    await bundleCli(join(program, "bundle"), [register]);
    lab = await Lab.open(program);
  });
  after(async () => {
    await lab?.close();
    rmSync(program, { recursive: true, force: true });
  });

  it("works with the usual bft commands", async () => {
    await lab.ok("up", "--detach", "--protocol", "sequencer");
    expect(await lab.ok("submit", "--quiet", "set x 1")).to.equal("ok\n");
    await lab.ok("kill", "1");
    expect(await lab.ok("submit", "--quiet", "get x"), "two replicas out of three are a majority").to.equal("1\n");
    await lab.ok("restart", "1");
    await until("it has caught up", async () => /was executed by all 3 replicas/.test(await lab.ok("explain", "2")));
    expect(await lab.ok("status"))
      .to.match(/^sequencer /)
      .and.include("leader");
    // Replica 1 has not voted for this one, so the vote of replica 2 was needed.
    expect(await lab.ok("trace", "--seq", "2"))
      .to.match(/^propose +/m)
      .and.match(/^acknowledge +/m);
    expect(JSON.parse(await lab.ok("check", "--json"))).to.include({ verdict: "holds" });
    const picture = join(lab.dir, "dashboard.svg");
    await lab.ok("dashboard", "--svg", picture);
    expect(readFileSync(picture, "utf8")).to.include("Sequencer").and.include("acknowledge");
  });

  it("the simulator detects that the protocol cannot replace its leader", async () => {
    const found = async (...args: readonly string[]) => {
      const options = ["--set", "wipes=0", "--set", "trials=0", "--seeds", "4", "--jobs", "1", "--keep-going", "--json"];
      const { stdout } = await lab.run("sim", "run", "--protocol", "sequencer", ...options, ...args);
      const { violations } = JSON.parse(stdout) as { violations: { violation: { checker: string } }[] };
      return new Set(violations.map(({ violation }) => violation.checker));
    };
    expect(await found()).to.deep.equal(new Set(["liveness"]));
    expect(await found("--liars", "1", "--behaviour", "wrong-reply")).to.include("answered");
  });
});
