import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { inManual, inProject } from "../../support/project.ts";
import { followTutorial } from "../../support/tutorial.ts";
import { hasGo } from "./has-go.ts";

const PATH = [inProject(), process.env["PATH"]].join(delimiter);
const env = { CARGO_TARGET_DIR: inProject("build", "cargo"), ...process.env, PATH };

const transcriptWith = (header: string) => `protocol: ./replica
f: 1
replicas: 4
${header}
script:
  1 ms  client 0 submits "set x 1"
  2 ms  end of faults; 0, 1, 2 must finish within 10000 ms
`;

/** A module that the adapter depends on. Its functions tell which replicas have counted. */
const DEPENDENCY = `package marks

import "os"

func Start(id int) { []func(){First, Other, Other, Last}[id]() }
func First()       { print() }
func Other()       { print() }
func Last()        { print() }

func Request() {
	switch os.Getenv("ENDING") {
	case "panic":
		Panic()
	case "exit":
		Exit()
	}
}
func Panic() { panic("planted") }
func Exit()  { os.Exit(3) }
`;

describe("debugging an engine", function () {
  this.timeout(1_800_000);
  let lab: Lab;
  let folder: string;

  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  function shell(command: string, code = 0): string {
    const { status, stdout, stderr } = spawnSync(command, { shell: true, cwd: folder, env, encoding: "utf8" });
    expect(status, `${command}\n${stdout}${stderr}`).to.equal(code);
    return stdout + stderr;
  }

  function edit(file: string, before: string, after: string): void {
    const source = readFileSync(join(folder, file), "utf8");
    expect(source).to.include(before);
    writeFileSync(join(folder, file), source.replace(before, after));
  }

  async function createSkeleton(language: string): Promise<void> {
    await lab.ok("new", "adapter", language, "--language", language);
    folder = join(lab.dir, language);
    writeFileSync(join(folder, "calm.txt"), transcriptWith(""));
  }

  const REPLAY = "bft sim replay calm.txt --protocol ./replica";

  describe("in Go, which needs Go 1.27", () => {
    before(async function () {
      if (!hasGo()) this.skip();
      await createSkeleton("go");
      mkdirSync(join(folder, "marks"));
      writeFileSync(join(folder, "marks/go.mod"), "module example.com/marks\n");
      writeFileSync(join(folder, "marks/marks.go"), DEPENDENCY);
      appendFileSync(join(folder, "go.mod"), "require example.com/marks v0.0.0\nreplace example.com/marks => ./marks\n");
      edit("adapter.go", '"sync"', '"example.com/marks"\n"sync"');
      edit("adapter.go", "a := &adapter{", "marks.Start(node.ID)\na := &adapter{");
      edit("adapter.go", "Request(string) {}", "Request(string) { marks.Request() }");
      edit("adapter.go", "Resets: false", "Resets: true");
      shell("./build.sh -coverpkg=example.com/marks/...");
    });

    function coveredIn(counters: string): readonly string[] {
      expect(readdirSync(join(folder, counters))).to.have.length(2);
      const table = shell(`go tool covdata textfmt -i ${counters} -o cover.out && go tool cover -func cover.out`);
      return table.match(/\w+(?=\s+100\.0%)/g) ?? [];
    }

    it("leads from a finding to go test and a coverage profile, as the manual says", () => {
      const commands = followTutorial(readFileSync(inManual("engine-debug"), "utf8"), { dir: lab.dir, env });
      expect(commands.at(-1)).to.equal("go tool cover -func cover.out");
      expect(readdirSync(join(lab.dir, "toy/.runtime/coverage"))).to.have.length(2);
    });

    it("covers a dependency, but not in a twin", () => {
      writeFileSync(join(folder, "twin.txt"), transcriptWith("twins: 3\n"));
      shell("GOCOVERDIR=twin bft sim replay twin.txt --protocol ./replica");
      expect(coveredIn("twin")).to.have.members(["Start", "First", "Other"]);
    });

    it("forgets a liar's lines when its process serves a correct replica", () => {
      const inits = [0, 3, 1, 3].map((id) => ({ type: "init", id, n: 4, f: 1, seed: 1, faulty: id === 3 }));
      writeFileSync(join(folder, "runs"), inits.map((line) => `${JSON.stringify(line)}\n`).join(""));
      shell("GOCOVERDIR=reused ./replica < runs");
      expect(coveredIn("reused")).to.have.members(["Start", "First", "Other"]);
    });

    for (const [ending, name] of Object.entries({ panic: "Panic", exit: "Exit" }))
      it(`covers the step that ends with ${ending}`, () => {
        shell(`GOCOVERDIR=${ending} ENDING=${ending} ${REPLAY}`, 1);
        expect(coveredIn(ending)).to.include(name);
      });

    it("doesn't blame the engine if the counters can't be written", () => {
      expect(shell(`GOCOVERDIR=calm.txt ${REPLAY}`, 2)).to.include("coverage can't be saved");
    });

    it("fails go test until a crash is fixed", () => {
      shell(`ENDING=panic ${REPLAY} --save-inputs testdata/crash.jsonl`, 1);
      expect(shell("ENDING=panic go test", 1)).to.include("panic: planted").and.include("ends at input 2 of 2");
      shell("echo litter > testdata/._crash.jsonl");
      expect(shell("go test -v")).to.include("survives input 2").and.not.include("._crash");
    });

    it("writes a CPU profile of a replay", () => {
      shell(`${REPLAY} --save-inputs calm.jsonl --replica 0`);
      shell("BFT_CPUPROFILE=cpu.out ./replica < calm.jsonl");
      expect(shell("gzip -dc < cpu.out")).to.include("nanoseconds");
    });
  });

  it("in Rust, cargo test names the input at which the engine differs or crashes; this needs cargo", async function () {
    if (spawnSync("cargo", ["--version"]).status !== 0) this.skip();
    await createSkeleton("rust");
    shell("./build.sh");
    shell(`${REPLAY} --save-inputs testdata/calm.jsonl --replica 0`);
    shell("echo litter > testdata/._calm.jsonl");
    expect(shell("cargo test --release -- --nocapture")).to.include("files in testdata: 1");
    edit("src/main.rs", "Event::Request(_) => continue", "Event::Request(_) => engine.time_out()");
    expect(shell("cargo test --release", 101)).to.include("acts differently at input 2 (request");
    edit("src/main.rs", "Event::Request(_) => engine.time_out()", 'Event::Request(_) => panic!("planted")');
    expect(shell("cargo test --release", 101)).to.include("the program ends at input 2 of");
  });
});
