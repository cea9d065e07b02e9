import { ClusterError } from "@bft/basics/errors";
import { ClusterClient } from "@bft/replica";
import { expect } from "chai";
import { until } from "../../support/lab.ts";
import { LiarLab, NO_VIEW_CHANGE } from "./support/liar-lab.ts";
import { OCCASIONS } from "./support/occasions.ts";

/** Only these replicas ever lie, so `bft check` can judge the others. With f = 2, three liars are one too many. */
const LIARS = [0, 1, 2];
const ACCOMPLICES = [0, 2];

describe("colluding replicas", () => {
  let liars: LiarLab;

  before(async () => {
    liars = await LiarLab.open(2);
  });
  after(() => liars.close());

  for (const behaviour of OCCASIONS.together) {
    it(`clients get correct answers while two of seven replicas collude (${behaviour})`, async () => {
      await liars.lieAsPrimary(behaviour, ACCOMPLICES);
    });
  }

  it("all replicas have the same state after two of them have colluded", () => liars.expectAllWell());

  it("bft byzantine can make several replicas collude", async () => {
    const { code, stdout, stderr } = await liars.lab.run("byzantine", "0,2", "collude");
    expect(code).to.equal(0);
    expect(stderr).to.equal("");
    expect(stdout).to.match(/replicas 0 and 2 now lie by a shared plan: collude/);
    expect(stdout).to.match(/undo +bft byzantine 0,2 --off/);
    expect((await liars.lab.run("status")).stdout).to.contain("replica 2 is set to lie: it tries to make correct replicas");
    await liars.work();
    await liars.behave(ACCOMPLICES, null);
  });

  it("a replica that colludes later joins the plan of the first", async () => {
    await liars.lab.ok("byzantine", "2", "collude");
    expect(await liars.lab.ok("byzantine", "0", "collude")).to.match(/replicas 0 and 2 now lie by a shared plan/);
    await liars.behave(ACCOMPLICES, null);
  });

  it("bft byzantine names the command for what is no lie", async () => {
    const { stderr } = await liars.lab.run("byzantine", "1", "crash");
    expect(stderr).to.equal('error: there is no lie "crash"; did you mean bft kill 1\n');
  });

  it("a replica reports an error if it is told to collude with a nonexistent replica", async () => {
    const refused = await liars.behave([0], "silent", [0, 9]).then(
      () => null,
      (error: unknown) => error,
    );
    expect(refused)
      .to.be.instanceOf(ClusterError)
      .with.property("message")
      .that.matches(/replica 9 does not exist/);
    expect((await liars.lab.status(0)).behaviour).to.equal(null);
  });

  it("bft byzantine explains that replica numbers must be separated by commas", async () => {
    const { code, stderr } = await liars.lab.run("byzantine", "0", "1");
    expect(code).to.equal(2);
    expect(stderr).to.equal("error: separate several replicas with commas: bft byzantine 0,1\n");
    expect((await liars.lab.run("byzantine", "0", "1", "collude")).stderr).to.match(/commas: bft byzantine 0,1 collude\n$/);
    expect((await liars.lab.run("byzantine", "0", "--of")).stderr).to.match(/there is no flag --of; did you mean --off/);
    const swapped = await liars.lab.run("byzantine", "equivocate", "1");
    expect(swapped.stderr).to.equal("error: name the replica before the lie: bft byzantine 1 equivocate\n");
  });

  it("bft byzantine allows more than f liars, but prints a warning", async () => {
    const { code, stdout, stderr } = await liars.lab.run("byzantine", "--json", "0,1,2", "wrong-reply");
    expect(code).to.equal(0);
    expect(stderr).to.match(/^3 faults, but f = 2: replicas 0, 1 and 2 lie\nsafety can break/);
    expect(JSON.parse(stdout)).to.deep.equal({ replica: 0, replicas: LIARS, behaviour: "wrong-reply", liars: LIARS });
    const off = await liars.lab.run("byzantine", "2,1", "--off");
    expect(off.code).to.equal(0);
    expect(off.stdout).to.match(/replicas 1 and 2 are honest again/);
    expect(off.stderr).to.equal("");
    for (const id of [1, 2]) expect((await liars.lab.status(id)).behaviour).to.equal(null);
  });
});

describe("f+1 colluding replicas", () => {
  let liars: LiarLab;

  // After a view change, the primary might be honest, and nobody would lie any more.
  before(async () => {
    liars = await LiarLab.open(1, NO_VIEW_CHANGE);
  });
  after(() => liars.close());

  it("bft check detects that they have broken agreement", async () => {
    await liars.behave([0, 1], "collude");
    let stdout = "";
    // The primary waits for a second request, so that each half can get another one. Any answer is allowed here, or none.
    await using client = await ClusterClient.open(liars.lab.cluster);
    await until("bft check finds the disagreement", async () => {
      await Promise.allSettled(["set x 1", "set x 2"].map((operation) => client.submit([operation], { timeoutMs: 2_000 })));
      const checked = await liars.lab.run("check");
      stdout = checked.stdout;
      return checked.code === 1 && /agreement +violated/.test(stdout);
    });
    expect(stdout).to.match(/replica [23] executed .*\s+but\s+replica\s+[23]\s+had\s+executed/);
    expect(stdout, "operations instead of digests").to.not.match(/\b[0-9a-f]{8}…/);
    expect(stdout).to.match(/meet\s+only\s+in\s+the\s+liars\s+0\s+and\s+1:\s+2\s+replicas\s+lie/);
  });
});
