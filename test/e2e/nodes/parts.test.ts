import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { checkOf, storeThat } from "./support.ts";

const STORE = fileURLToPath(new URL("toy-store.ts", import.meta.url));
/** It notes its start before it opens its port. */
const APP = `require("fs").appendFileSync(process.argv[2], "app\\n"); require("net").createServer().listen(process.argv[1], "127.0.0.1")`;

describe("the engine and the application of a node", function () {
  this.timeout(200_000);
  let lab: Lab;
  let seen = 0;

  /** The toy store becomes the engine, and gets an application. Returns the flags that run them. */
  function twoPrograms(fields = ""): string[] {
    const [node, app, starts, store] = [process.execPath, APP, join(lab.dir, "starts"), STORE].map((each) =>
      JSON.stringify(each),
    );
    storeThat(lab, "works");
    const file = `import store from "./store.mjs";
    export default { ...store, ${fields}
      commands: ({ clientPort, sparePorts: [port] }) => [
        { words: [${node}, "-e", ${app}, String(port), ${starts}], opens: port },
        { words: ["sh", "-c", 'echo engine >> "$0"; exec "$@"', ${starts}, ${node}, ${store}, String(clientPort), "works"], opens: clientPort },
      ],
    };`;
    writeFileSync(join(lab.dir, "two.mjs"), file);
    return ["--node", "./two.mjs", "--f", "0"];
  }

  /** The programs that have started since the previous call. */
  async function startedBy(...args: string[]): Promise<string> {
    await lab.ok(...args);
    const starts = readFileSync(join(lab.dir, "starts"), "utf8");
    const latest = starts.slice(seen);
    seen = starts.length;
    return latest.trim().replaceAll("\n", " ");
  }

  beforeEach(async () => {
    lab = await Lab.open();
    seen = 0;
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("restart alone, except for an engine that needs its application", async () => {
    expect(await startedBy("up", "--detach", ...twoPrograms())).to.equal("app engine");
    expect(await lab.ok("kill", "0", "--only", "engine")).to.contain("killed the engine of replica 0");
    expect(await startedBy("restart", "0", "--only", "engine")).to.equal("engine");
    expect(await startedBy("restart", "0", "--only", "app")).to.equal("app engine");
    await lab.ok("kill", "0", "--only", "engine");
    expect(await startedBy("restart", "0")).to.equal("app engine");
    const { flaws, text } = await checkOf(lab);
    expect(flaws, text).to.equal("");
  });

  it("restart alone in a scenario, if the engine survives its application", async () => {
    const steps = ["kill: 0 --only app", "restart: 0 --only app", "restart: 0 --only engine"];
    writeFileSync(join(lab.dir, "parts.yaml"), `name: parts\nabout: x\nf: 0\nsteps:\n  - ${steps.join("\n  - ")}\n`);
    const node = twoPrograms("survivesApp: true,").slice(0, 2);
    expect(await startedBy("scenario", "run", "./parts.yaml", ...node)).to.equal("app engine app engine");
  });

  it("are a fault of bft test", async () => {
    const flags = ["--faults", "kill-engine", "--budget", "1ms", "--no-fail-if-short", "--seed", "1", "--json"];
    const { live } = JSON.parse(await lab.ok("test", ...twoPrograms(), ...flags));
    expect(live.faults["kill-engine"]).to.equal(1);
    expect(readFileSync(join(lab.dir, "starts"), "utf8")).to.match(/^app\nengine\nengine\n/);
  });

  if (process.platform === "linux")
    it("end only together while their writes are tracked", async () => {
      await lab.ok("up", "--detach", ...twoPrograms());
      await lab.ok("restart", "0", "--track-writes");
      for (const command of ["kill", "restart"])
        expect((await lab.run(command, "0", "--only", "engine")).stderr).to.contain("while writes are tracked");
      await lab.ok("kill", "0", "--power-failure");
    });

  it("can't be told apart in a node of one program", async () => {
    await lab.ok("up", "--detach", ...storeThat(lab, "works"));
    for (const command of ["kill", "restart"])
      expect((await lab.run(command, "0", "--only", "engine")).stderr).to.contain("replica 0 is one program");
  });
});
