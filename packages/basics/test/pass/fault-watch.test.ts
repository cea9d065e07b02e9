import { expect } from "chai";
import { parseFault } from "../../src/faults.ts";
import { FaultWatch, LinkEffects } from "../../src/pass/fault-watch.ts";

/** Each step is a fault, a message that a fault affects such as "0>3 commit", or a lie such as "2 lies". */
function idleIn(...steps: readonly string[]): readonly string[] {
  const [watch, links, lies] = [new FaultWatch<number>(), new LinkEffects(), [0, 0, 0, 0]];
  for (const [index, step] of steps.entries()) {
    const [fault, message] = [parseFault(step), /^(\d)>(\d) (\w+)$/.exec(step)];
    if (message !== null) links.add(Number(message[1]), Number(message[2]), message[3]);
    else if (!fault.ok) lies[Number.parseInt(step, 10)] += 1;
    else {
      if (watch.needsReading(fault.value)) watch.read({ links: links.all, lies });
      watch.note(fault.value, index, 4);
    }
  }
  if (watch.needsReading(null)) watch.read({ links: links.all, lies });
  const counts = Object.values(watch.counts(String, "")).flat();
  return counts.filter(({ seen }) => seen === 0).map(({ at, name = "lie" }) => `${at?.split(" ")[0]} ${name}`);
}

describe("the watch over faults that need a message", () => {
  it("credits each message to the partition that was in force", () => {
    expect(idleIn("partition 3", "0>3 commit", "heal")).to.deep.equal([]);
    expect(idleIn("partition 3", "0>3 commit", "heal", "partition 3", "heal")).to.deep.equal(["3 partition"]);
    expect(idleIn("partition 3", "heal", "partition 3", "0>3 commit")).to.deep.equal(["0 partition"]);
  });

  it("credits a partition, and not the faulty link behind it", () => {
    expect(idleIn("link 0 3 --delay 1s", "partition 3", "0>3 commit")).to.deep.equal(["0 link"]);
  });

  it("counts a message to a replica that is down only for a partition that reopens other links", () => {
    expect(idleIn("kill 3", "partition 3", "0>3 commit")).to.deep.equal(["1 partition"]);
    expect(idleIn("kill 3", "partition 3", "restart 3", "0>3 commit")).to.deep.equal([]);
    expect(idleIn("partition 1", "0>1 commit", "kill 3", "partition 3", "0>3 commit")).to.deep.equal([]);
  });

  it("wants a message of each kind that a link names", () => {
    expect(idleIn("link 0 3 --drop 1 --kind prepare,comit", "0>3 prepare")).to.deep.equal(["0 comit"]);
  });

  it("doesn't let one lie stand for another", () => {
    expect(idleIn("byzantine 1 silent", "1 lies", "byzantine 1 equivocate")).to.deep.equal(["2 lie"]);
    expect(idleIn("byzantine 1 silent", "byzantine 2 silent", "2 lies")).to.deep.equal(["0 lie"]);
  });
});
