import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

/** A lie that gives clients a false answer, and sends nothing to replica 3. */
const LIE = `export default (message: { kind: string }, to: number | "client") =>
  message.kind === "reply" ? { ...message, results: [{ ok: true, value: "a false answer" }] } : to === 3 ? null : undefined;`;

describe("a lie or a service defined by a user", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    writeFileSync(join(lab.dir, "attack.ts"), LIE);
    await lab.ok("new", "service", "service");
    await lab.ok("up", "--detach", "--service", "./service.js");
  });
  after(() => lab.close());

  it("bft explain suggests an operation of this service if there has been no request yet", async () => {
    const { stderr } = await lab.run("explain");
    expect(stderr).to.equal('error: there has been no request yet; submit one with: bft submit "vote ann"\n');
  });

  it("a lie can be told by a running replica", async () => {
    await lab.ok("byzantine", "1", "./attack.ts");
    await lab.value("vote bob");
    expect(await lab.value("result bob")).to.equal("1");
    expect((await lab.status(1)).behaviour).to.equal("./attack.ts");
    await until("it has lied", async () => (await lab.status(1)).liesTold > 0);
    await lab.lie(1, null);
  });

  it("the service that bft new creates can run and be benchmarked in a cluster", async () => {
    expect(await lab.ok("submit", "--quiet", "vote ann")).to.equal("ann has 1\n");
    await lab.bench(["--rate", "20"]);
  });

  it("a lie breaks Raft in a simulation that can be replayed", async () => {
    const raft = ["--protocol", "raft", "--liars", "1", "--behaviour", "./attack.ts", "--set", "replicas=3"];
    const { code, stdout, stderr } = await lab.run("sim", "run", "--seeds", "100", "--jobs", "1", "--json", ...raft);
    expect(code, stderr).to.equal(1);
    const { violations } = JSON.parse(stdout) as { readonly violations: readonly { readonly replay: string }[] };
    const again = await lab.run(...(violations[0]?.replay.split(" ").slice(1) ?? []));
    expect(again.stdout).to.match(/^verdict: answered violated/m);
  });

  it("a lie can be told in a scenario", async () => {
    const steps = "steps:\n  - byzantine: 1 ./attack.ts\n  - submit: set x 1\n  - submit: get x\n    gives: 1\n";
    writeFileSync(join(lab.dir, "mine.yaml"), `name: mine\nabout: A test.\nprotocols: [pbft]\n${steps}`);
    expect(JSON.parse(await lab.ok("scenario", "run", "mine.yaml", "--sim", "--json"))).to.be.an("object");
  });

  const mistakes: readonly (readonly [what: string, text: string | null, says: RegExp])[] = [
    ["does not exist", null, /^error: there is no file \.\/wrong\.js/],
    ["is not valid JavaScript", "export default\n  5 +", /^error: \.\/wrong\.js:2:6: /],
    ["does not export a function", "export const a = 1", /^error: \.\/wrong\.js has no lie; write: export default/],
  ];
  for (const [what, text, says] of mistakes)
    it(`a lie is rejected if its file ${what}`, async () => {
      if (text !== null) writeFileSync(join(lab.dir, "wrong.js"), text);
      const { code, stderr } = await lab.run("byzantine", "1", "./wrong.js");
      expect(stderr).to.match(says);
      expect(code).to.equal(2);
    });

  it("bft new creates a lie and a service that pass their own tests and the simulator's checks", async () => {
    await lab.ok("new", "lie", "lie");
    const { code, stdout } = await lab.node("--test", "lie.test.js", "service.test.js");
    expect(code, stdout).to.equal(0);
    const options = ["--f", "1", "--liars", "1", "--seeds", "4", "--jobs", "1"];
    await lab.ok("sim", "run", "--behaviour", "./lie.js", "--service", "./service.js", ...options);
  });

  it("bft new creates a service that passes its own test in a project that npm init made", async () => {
    const project = join(lab.dir, "project");
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), '{ "name": "project", "type": "commonjs" }');
    const bft = inProject("packages", "cli", "bin", "bft.js");
    const run = (...args: readonly string[]) => execFileSync(process.execPath, args, { cwd: project, encoding: "utf8" });
    expect(run(bft, "new", "service", "shop")).to.match(
      /^wrote shop\.mjs and shop\.test\.mjs\ntry +bft up --service \.\/shop\.mjs\n/,
    );
    expect(run("--test", "shop.test.mjs")).to.match(/pass 1/);
    const options = ["--service", "./shop.mjs", "--f", "1", "--seeds", "1", "--jobs", "1"];
    expect(run(bft, "sim", "run", ...options)).to.match(/^no violation/);
  });

  it("bft new creates a scenario that passes in the simulator", async () => {
    await lab.ok("new", "scenario", "story");
    await lab.ok("scenario", "run", "story.yaml", "--sim");
  });

  it("bft new never overwrites a file", async () => {
    writeFileSync(join(lab.dir, "precious.js"), "keep this");
    const { code, stderr } = await lab.run("new", "lie", "precious");
    expect(stderr).to.equal("error: precious.js exists; choose another name, or delete it first\n");
    expect(readFileSync(join(lab.dir, "precious.js"), "utf8")).to.equal("keep this");
    expect(code).to.equal(1);
  });
});
