import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Checkout } from "../support/checkout.ts";
import { finished, Lab } from "../support/lab.ts";

/** Its replicas wait for more heartbeats than the simulator plays. */
const PATIENT = `export default {
  tolerates: "lies",
  clientsAsk: "all",
  messages: { beat: { count: "number" } },
  certificates: {},
  start(replica) {
    const my = replica.remember({ beats: 0 });
    return {
      advance() {
        if (replica.isBusy && replica.waited("beat", 10, my.beats)) replica.tell({ kind: "beat", count: ++my.beats });
        const batch = my.beats > 1_000_000 ? replica.take() : null;
        if (batch !== null) replica.execute(batch);
      },
    };
  },
};`;

const runOf = (protocol: string, expected: string) => `protocol: ${protocol}
liars: 3 silent

script:
  0 ms  client 0 submits "set x a"
  5 ms  end of faults; clients are idle

expect: ${expected}
`;

describe("a run for which waiting longer might help", () => {
  let lab: Lab;
  let job: Checkout;
  beforeEach(async () => {
    lab = await Lab.open();
    job = new Checkout(lab.dir);
    job.write("mine.js", PATIENT);
  });
  afterEach(() => lab.close());
  const bft = (...words: string[]) => finished(job.spawn(...words));

  it("is unconfirmed in its replay, which gives the reason, and exits with 2", async () => {
    job.write("run.txt", runOf("./mine.js", "holds"));
    const { code, stdout } = await bft("sim", "replay", "run.txt");
    expect(stdout).to.match(/verdict: unconfirmed: .*waiting longer might help\. Replica 0 counts ticks/s);
    expect(code).to.equal(2);
  });

  it("lets bft sim run exit with 2", async () => {
    const { stdout } = await job.run(2, "sim", "run", "--protocol", "./mine.js", "--seeds", "1", "--liars", "0", "--json");
    const { done, violations, unconfirmed } = JSON.parse(stdout);
    expect([done, violations.length, unconfirmed.length]).to.deep.equal([1, 0, 1]);
  });

  it("exits with 2 if it is a saved stall, and is no passed test in JUnit", async () => {
    job.write("bft-test/mine.js/findings/stall-0123abcd.txt", runOf("../../../mine.js", "liveness violated"));
    const { code, stdout } = await bft("test", "./mine.js", "--replay-only", "--junit", "report.xml");
    expect(stdout).to.match(/could not test.*1 suspected stall is unconfirmed/);
    expect(code).to.equal(2);
    expect(readFileSync(join(lab.dir, "report.xml"), "utf8")).to.match(/<(error|skipped)/);
    expect((await bft("sim", "replay", "bft-test/mine.js/findings", "--protocol", "./mine.js")).code).to.equal(2);
  });
});
