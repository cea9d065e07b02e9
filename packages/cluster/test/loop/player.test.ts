import { ClusterError } from "@bft/basics/errors";
import { expect } from "chai";
import { Player } from "../../src/loop/player.ts";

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

describe("a fault of nodes", () => {
  const LIE = { kind: "byzantine", replicas: [1], behaviour: "tx-omit", seed: 0 };

  function playerWith(cause: () => unknown): Player {
    const cluster = { quorums: { replicas: 4 }, facts: { hasNodes: true }, look: async () => ({}), cause: async () => cause() };
    return new Player(cluster, { served: 1, set() {}, warmUp() {} }, {}, new AbortController().signal);
  }

  it("counts if the replica doesn't start after it", async () => {
    const player = playerWith(() => {
      throw new ClusterError("start-failed", "replica 1 did not start");
    });
    await player.play([{ kind: "restart", replicas: [1], wipe: true }]);
    expect([player.caused, player.refusals.size]).to.deep.equal([["restart", "wipe"], 0]);
  });

  it("doesn't count as a double signature without evidence", async () => {
    for (const evidence of [[], [{ replica: 1 }]]) {
      const player = playerWith(() => ({ evidence, fork: null, whyNot: "nothing showed" }));
      await player.play([{ kind: "byzantine", replicas: [1], behaviour: "equivocate" }]);
      expect(player.caused).to.have.length(evidence.length);
    }
  });

  it("doesn't count as a lie if that has only ended its liar", async () => {
    const told = { seed: 0, block: "undecided", acceptedBy: [], refusedBy: [], droppedBy: [] };
    const player = playerWith(() => ({ lies: [{ lie: "tx-omit", told, obstacle: "replica 1 has failed" }] }));
    await player.play([LIE]);
    expect(player.caused).to.deep.equal([]);
    player.ruling = { kind: "violated", violation: {} };
    expect(player.caused).to.deep.equal(["app-lie"]);
  });

  it("stays in the plan if it is among the steps, also as a lie that has had no chance", async () => {
    const player = playerWith(() => {
      player.ruling = { kind: "violated", violation: {} };
      return { lies: [{ lie: "tx-omit", told: null, whyNot: "no turn", obstacle: null }] };
    });
    await player.playPlan({ loadSeed: 1, episodes: [{ moves: [[LIE]], stayDown: [] }] });
    expect([player.steps.at(-1), player.plan.episodes[0]?.moves]).to.deep.equal([LIE, [[LIE]]]);
  });
});
