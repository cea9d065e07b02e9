import { expect } from "chai";
import { Player } from "../../src/loop/player.js";

describe("a power failure before which no request has got through", () => {
  async function played(): Promise<Player> {
    const cluster = { quorums: { replicas: 3 }, cause: async () => [] };
    // The load is never started. This only spares the test the wait for an answer.
    const load = { servedFromNow: () => () => true };
    const player = new Player(cluster, load, {}, new AbortController().signal);
    await player.play([{ kind: "served" }, { kind: "kill", replicas: [0, 1, 2], powerFailure: true }]);
    return player;
  }

  it("counts as a kill in a run that holds", async () => {
    const { caused, refusals } = await played();
    expect(caused).to.deep.equal(["kill"]);
    expect([...refusals.keys()]).to.deep.equal(["power-failure"]);
  });

  it("counts as tried in a run with a violation", async () => {
    const player = await played();
    player.ruling = { kind: "violated", violation: {} };
    expect(player.caused).to.deep.equal(["power-failure"]);
  });
});

describe("a lie of one of our own replicas", () => {
  /** The replica has told two lies under an earlier behaviour. */
  async function played(liesTold: number, end: object): Promise<Player> {
    let status = { liesTold: 2, earlierLies: 2 };
    const cluster = {
      quorums: { replicas: 4 },
      facts: { hasNodes: false },
      async cause({ behaviour }: { behaviour?: string }) {
        status = behaviour ? { ...status, liesTold } : { liesTold: 0, earlierLies: 0 };
      },
      look: async () => ({ replicas: [{ id: 1, status }] }),
    };
    const player = new Player(cluster, {}, {}, new AbortController().signal);
    await player.play([{ kind: "byzantine", replicas: [1], behaviour: "equivocate" }, end]);
    return player;
  }
  const repair = { kind: "byzantine", replicas: [1], behaviour: null };

  it("doesn't count if it was never told", async () => {
    const { caused, refusals } = await played(2, repair);
    expect([caused, [...refusals]]).to.deep.equal([[], [["lie", "no liar had a chance to tell its lie"]]]);
  });

  it("counts if it was told, even if a kill ends it", async () => {
    const [repaired, killed] = [await played(3, repair), await played(3, { kind: "kill", replicas: [1] })];
    expect([repaired.caused, killed.caused, killed.refusals.size]).to.deep.equal([["lie"], ["lie", "kill"], 0]);
  });
});
