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
