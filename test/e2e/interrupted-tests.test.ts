import { spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isAlive, Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

/** If a test file is named, `npm test` skips the checks. */
const INNER = ["test/support/endless-test.ts"];

describe("interrupting npm test", () => {
  let lab: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  /** Returns the process ids of all replicas that the inner test run has started so far. */
  function replicas(): number[] {
    return readdirSync(lab.dir, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith("process.json"))
      .map((name) => (JSON.parse(readFileSync(join(lab.dir, name), "utf8")) as { pid: number }).pid);
  }

  it("stops all replicas, even paused ones", async function () {
    if (!existsSync("/proc/self/environ")) this.skip();
    const run = spawn("npm", ["test", "--", ...INNER], {
      cwd: inProject(),
      env: { ...process.env, TMPDIR: lab.dir },
      stdio: "ignore",
    });
    try {
      await until("three replicas are up", () => replicas().length === 3);
      process.kill(replicas()[0] as number, "SIGSTOP");
    } finally {
      run.kill("SIGTERM");
    }
    const pids = replicas();
    try {
      await until("all replicas have ended", () => !pids.some(isAlive));
    } finally {
      for (const pid of pids.filter(isAlive)) process.kill(pid, "SIGKILL");
    }
  });
});
