import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.ts";
import { beginningOf, Cluster } from "../src/targets/plain/cluster.ts";
import { Latecomers } from "../src/targets/plain/overturn/latecomers.ts";
import { Stances } from "../src/targets/plain/overturn/stance.ts";
import { Setting } from "../src/targets/plain/setting.ts";

const PROTOCOL = "./jolteon-with-latecomers.js";
const ALL = [0, 1, 2, 3];
/** Replica 2 leads round 2. */
const FOLLOWERS = [0, 1, 3];

/** Plays the first round of Jolteon, in which all replicas get all votes unless they are held back. */
function afterFirstRound() {
  const setting = new Setting({ protocol: PROTOCOL, f: 1 });
  const cluster = new Cluster(beginningOf({ setting, correct: ALL, liars: [] }), false);
  const latecomers = new Latecomers(cluster, new Stances(setting, setting.batches.slice(-1)));
  let delivered = 0;
  function deliverAll() {
    for (; delivered < cluster.log.length; delivered++) {
      const { envelope } = cluster.log[delivered];
      for (const to of ALL) if (!latecomers.holdsBack({ envelope, to })) cluster.apply({ kind: "message", envelope, to, at: 0 });
    }
  }
  for (const kind of ["start", "requests"]) for (const to of ALL) cluster.apply({ kind, to, at: 0 });
  deliverAll();
  return { cluster, latecomers, deliverAll };
}

function afterTimeouts() {
  const { cluster, latecomers, deliverAll } = afterFirstRound();
  for (const to of FOLLOWERS) cluster.apply({ kind: "timer", timer: cluster.node(to).nextTimer.name, to, at: 0 });
  deliverAll();
  return { cluster, latecomers, deliverAll };
}

describe("the search's latecomers", () => {
  before(async () => addProtocol(PROTOCOL, (await import(inProject("test", "fixtures", "protocols", "jolteon.js"))).default));

  it("stay in their view, while the next leader goes on with the quorum", () => {
    const { cluster, latecomers } = afterFirstRound();
    expect(ALL.map((id) => cluster.node(id).view)).to.deep.equal([1, 1, 2, 1]);
    expect(latecomers.release()).to.equal(undefined);
  });

  it("get the vote that decides a batch, although it takes them to another leader's view", () => {
    const { cluster, latecomers, deliverAll } = afterTimeouts();
    for (const _ of FOLLOWERS) cluster.apply({ kind: "message", ...latecomers.release(), at: 0 });
    deliverAll();
    expect(
      ALL.map((id) => cluster.node(id).executed),
      "both requests",
    ).to.deep.equal([2, 2, 2, 2]);
  });

  it("follow by timeouts, and then get the proposal before the votes that they have missed", () => {
    const { latecomers } = afterTimeouts();
    const released = ALL.map(() => latecomers.release().envelope.message);
    expect(released.map(({ kind, round }) => `${kind} ${round}`)).to.deep.equal([
      "propose 2",
      "propose 2",
      "propose 2",
      "vote 1",
    ]);
  });
});
