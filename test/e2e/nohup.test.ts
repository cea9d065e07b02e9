import { spawn } from "node:child_process";
import { expect } from "chai";
import { Checkout, singleReplica } from "../support/checkout.ts";
import { plainEnvironment } from "../support/environment.ts";
import { finished, Lab } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { inProject } from "../support/project.ts";

/** The program itself hangs up on the job's process group, so the signal comes during the search. */
const HANG_UP =
  'if os.path.exists("bft-test/replica/known.txt") and not os.path.exists("done"): open("done", "w").close(); os.killpg(int(os.environ["JOB"]), signal.SIGHUP)';

const STARTS = {
  "./bft": ['nohup "$@"', inProject("bft")],
  // In a terminal, nohup opens the input like this.
  "an installed bft": ['nohup "$@" 0>/dev/null', process.execPath, inProject("packages", "cli", "bin", "bft.js")],
};

describe("a hang-up under nohup", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  for (const [name, [script, ...program]] of matrix(Object.entries(STARTS), (_, index) => index === 0))
    it(`ends neither the search of ${name} nor its programs`, async () => {
      const job = new Checkout(lab.dir);
      job.write("replica", singleReplica(HANG_UP));
      const command = [
        ...program,
        "test",
        "./replica",
        "--f",
        "0",
        "--jobs",
        "1",
        "--seed",
        "1",
        "--work",
        "1",
        "--no-fail-if-short",
        "--json",
      ];
      const options = { cwd: job.dir, env: plainEnvironment(), detached: true };
      const { code, stdout } = await finished(spawn("sh", ["-c", `export JOB=$$; exec ${script}`, "sh", ...command], options));
      expect(job.read("done")).to.equal("");
      expect({ code, ...JSON.parse(stdout) }).to.deep.include({ code: 0, findings: [], unconfirmedRuns: [] });
    });
});
