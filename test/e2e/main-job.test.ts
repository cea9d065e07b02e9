import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

/** Most other tests use four replicas, and also crash them, restart them and let them lie. */
const FAULTS = 2;
const ALL = Array.from({ length: 3 * FAULTS + 1 }, (_, id) => id);

describe(`a real cluster with f = ${FAULTS}`, () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.ok("up", "--detach", "--f", String(FAULTS));
  });
  after(() => lab.close());

  it("a client can read what it has written", async () => {
    expect(await lab.value("set x 1")).to.equal("ok");
    const read = await lab.submit("get x");
    expect(read.results).to.deep.equal([{ ok: true, value: "1" }]);
    expect(read.agreed).to.have.length.at.least(FAULTS + 1);
  });

  it("the cluster survives f crashes", async () => {
    const dead = ALL.slice(0, FAULTS);
    for (const id of dead) await lab.kill(id);
    expect(await lab.value("get x")).to.equal("1");
    const written = await lab.submit("set after-kill 2");
    expect(written.results[0]?.value).to.equal("ok");
    expect(written.view, "the primary was replaced").to.be.at.least(1);
    for (const id of dead) expect(written.silent).to.include(id);
    await Promise.all(dead.map((id) => lab.restart(id)));
    for (const id of dead)
      await until(`replica ${id} has caught up`, async () => (await lab.status(id)).machine.lastExecuted >= written.seq);
  });

  it("restarted replicas can vote again", async () => {
    const others = ALL.slice(-FAULTS);
    for (const id of others) await lab.kill(id);
    expect(await lab.value("get after-kill")).to.equal("2");
    await Promise.all(others.map((id) => lab.restart(id)));
    expect(await lab.value("set after-second-kill 3")).to.equal("ok");
  });

  it("the cluster survives the loss of two successive primaries", async () => {
    const first = await lab.leader();
    await lab.kill(first);
    const { view } = await lab.submit("set successive 1");
    const second = await lab.leader();
    await lab.kill(second);
    const third = await lab.submit("set successive 2");
    expect(third.results[0]?.value).to.equal("ok");
    expect(third.view).to.be.greaterThan(view);
    await Promise.all([lab.restart(first), lab.restart(second)]);
    await lab.converge(ALL, third.seq);
    expect(await lab.value("get successive")).to.equal("2");
  });

  it("clients get correct answers while the primary lies", async () => {
    const behaviour = "equivocate";
    const primary = (await lab.status(ALL.length - 1)).machine.primary ?? -1;
    await lab.lie(primary, behaviour);
    for (const value of ["1", "2"]) {
      expect(await lab.value(`set ${behaviour} ${value}`)).to.equal("ok");
      expect(await lab.value(`get ${behaviour}`)).to.equal(value);
    }
    expect((await lab.status(primary)).liesTold, "number of lies").to.be.greaterThan(0);
    await lab.lie(primary, null);
    expect((await lab.status(primary)).behaviour).to.equal(null);
  });

  it(`at a given sequence number, all ${ALL.length} replicas execute the same batch`, async () => {
    const { seq } = await lab.submit("set last 1");
    await lab.converge(ALL, seq);
    const digests = await Promise.all(
      ALL.map(async (id) => {
        const slot = (await lab.status(id)).machine.slots.find((each) => each.seq === seq);
        return slot?.digest;
      }),
    );
    expect(new Set(digests).size).to.equal(1);
    expect(digests[0]).to.match(/^[0-9a-f]{64}$/);
  });
});
