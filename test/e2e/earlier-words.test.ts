import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { builtModule } from "@bft/modules";
import { createCluster } from "@bft/replica";
import { parseScenario, runScenario, SimStage } from "@bft/sim/scenario";
import { expect } from "chai";
import { commandWords } from "../support/command-words.ts";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

/** For each earlier release, named by its file format, this contains what people wrote for it (see also upgrade.test.ts). */
const RELEASES = inProject("test", "releases");

/** With PBFT, these steps end before a message meets their partition. So all steps hold, but there is no pass. */
const IDLE_PARTITIONS: Readonly<Record<string, readonly number[]>> = { "every-fault.yaml": [12, 14], "lying-follower.yaml": [4] };

describe("what people wrote for an earlier release", () => {
  for (const release of readdirSync(RELEASES).filter((name) => /^\d+$/.test(name))) {
    const folder = join(RELEASES, release);

    for (const file of readdirSync(join(folder, "scenarios")))
      it(`the scenario ${file} of format ${release} goes as it expects`, async () => {
        const parsed = parseScenario(readFileSync(join(folder, "scenarios", file), "utf8"));
        if (!parsed.ok) throw new Error(parsed.problems.map(({ line, message }) => `line ${line}: ${message}`).join("\n"));
        const { scenario } = parsed;
        const { faults, service } = scenario;
        expect(scenario.plays).to.not.be.empty;
        for (const { protocol } of scenario.plays) {
          const stage = new SimStage({ protocol, faults, service, seed: 1 });
          const { verdict, entries, unmet } = await runScenario(scenario, stage, false, () => undefined);
          const idle = protocol === "pbft" ? (IDLE_PARTITIONS[file] ?? []) : [];
          expect(verdict, `${protocol}\n${JSON.stringify(entries, null, 1)}`).to.equal(idle.length > 0 ? "unknown" : "held");
          expect(unmet.map(({ text }) => Number(/step (\d+) \(partition /.exec(text)?.[1]))).to.eql(idle);
        }
      });
  }

  it("all commands, arguments and flags that the last release documents are accepted", () => {
    const known = new Set(commandWords());
    const words = readFileSync(join(RELEASES, "commands.txt"), "utf8").trim().split("\n");
    // A flag with a list of values can later accept other values, too.
    const isKnown = (each: string) => known.has(each) || known.has(each.replace(/\S+$/, "<value>"));
    expect(words.filter((each) => !isKnown(each))).to.deep.equal([]);
  });

  describe("modules", () => {
    let lab: Lab;
    before(async () => {
      lab = await Lab.open();
      cpSync(join(RELEASES, "3", "modules"), lab.dir, { recursive: true });
    });
    after(() => lab.close());
    const simulate = (...args: readonly string[]) => lab.run("sim", "run", "--seeds", "1", "--jobs", "1", ...args);

    it("services, protocols and lies work", async () => {
      const others = ["--service", "./votes.js", "--liars", "1", "--behaviour", "./attack.js"];
      expect(await simulate("--protocol", "./mine.js", ...others)).to.include({ code: 0, stderr: "" });
    });

    it("a finding in a copied flaw is replayed, with the same violation", async () => {
      execFileSync("tar", ["xzf", "e946-modules.tgz"], { cwd: lab.dir });
      const { code, stdout } = await lab.run("sim", "replay", "finding.txt", "--json");
      expect(code).to.equal(1);
      expect(stdout).to.match(/replicas 0 and 1 voted for cbe1778b… in view 1/);
    });

    it("so is a finding in a copied flaw of a DAG", async () => {
      execFileSync("tar", ["xzf", "74cc-modules.tgz"], { cwd: lab.dir });
      const { code, stdout } = await lab.run("sim", "replay", "finding.txt", "--json");
      expect(code).to.equal(1);
      expect(stdout).to.contain("A fork at sequence number 1: replicas 0, 2 and 3 executed");
    });

    it("the findings that a known.txt of release 0.7.0 marks stay known", async () => {
      execFileSync("tar", ["xzf", "f8cd-modules.tgz"], { cwd: lab.dir });
      const test = ["test", "./mine.ts", "--replay-only", "--jobs", "1"];
      await lab.ok(...test);
      writeFileSync(join(lab.dir, "bft-test", "mine.ts", "known.txt"), "");
      expect((await lab.run(...test)).code, "without their marks").to.equal(1);
    });

    it("so do those of release 0.8.0, also for a classic", async () => {
      rmSync(join(lab.dir, "bft-test"), { recursive: true, force: true });
      execFileSync("tar", ["xzf", "d4f8-modules.tgz"], { cwd: lab.dir });
      for (const [ids, ...subject] of [
        [["fork-85537999", "fork-d7c123d1"], "./mine.ts"],
        [["agreement-20f9ee8f", "validity-62595818"], "./generals.ts"],
      ] as const) {
        const { findings } = JSON.parse(await lab.ok("test", ...subject, "--replay-only", "--json"));
        expect(findings.map(({ id }: { id: string }) => id)).to.include.members([...ids]);
      }
    });

    it("so do those of release 0.9.0, whose stalls have a witness", async () => {
      rmSync(join(lab.dir, "bft-test"), { recursive: true, force: true });
      execFileSync("tar", ["xzf", "f817-modules.tgz"], { cwd: lab.dir });
      const { findings } = JSON.parse(await lab.ok("test", "./stalls.ts", "--replay-only", "--json"));
      expect(findings.map(({ id }: { id: string }) => id)).to.have.members(["stall-56848c98", "stall-89b8a5e1"]);
    });

    it("so do those of release 0.10.0", async () => {
      rmSync(join(lab.dir, "bft-test"), { recursive: true, force: true });
      execFileSync("tar", ["xzf", "048d-modules.tgz"], { cwd: lab.dir });
      for (const [subject, ...ids] of [
        ["./mine.ts", "fork-85537999", "fork-9b2e820c", "fork-d7c123d1"],
        ["./stalls.ts", "stall-56848c98"],
      ]) {
        const { findings } = JSON.parse(await lab.ok("test", subject, "--replay-only", "--json"));
        expect(findings.map(({ id }) => id)).to.have.members(ids);
      }
    });

    it("a field without effect is refused in a file, but not in a cluster's copy", async () => {
      const source = readFileSync(join(lab.dir, "paxos.js"), "utf8");
      writeFileSync(join(lab.dir, "own.js"), source.replace("export default {", "$& replicas: 3,"));
      const refused = await lab.run("up", "--detach", "--protocol", "./own.js");
      expect(refused.code).to.not.equal(0);
      expect(refused.stderr).to.match(/own\.js:\d+:\d+: "replicas" must be a function/);

      const protocolCode = builtModule(join(lab.dir, "own.js"));
      await createCluster({
        dir: lab.cluster,
        faults: 1,
        protocol: "./own.js",
        protocolCode,
        service: "kv",
        basePort: null,
      });
      await lab.ok("up", "--detach");
      expect(await lab.value("set x 1")).to.equal("ok");
      await lab.down();
    });
  });
});
