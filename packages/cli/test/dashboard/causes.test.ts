import { PROSPECTS } from "@bft/cluster/model/cause";
import { statusWords } from "@bft/cluster/model/verdict-words";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { allUp, crashTolerantCluster, isDown, seen } from "../../../cluster/test/support/fixtures.ts";
import { verdictSentences } from "../../src/dashboard/verdict-sentences.ts";

/** A value for each field that some cause has. */
const FIELDS = {
  ...{
    ahead: [],
    voters: [0, 1],
    replaying: null,
    liars: [0, 1],
    hasLied: true,
    isNetwork: false,
    own: [1],
    error: "it is busy",
  },
  ...{ seq: 4, replicas: [1, 2], differs: "batch", areCorrect: true, doubtful: [2], areLiars: true, waitedMs: 12_000 },
  ...{ unreached: [], remedy: { kind: "bring-back", restart: [2], resume: [] }, requests: 2, view: 1, votes: 1, leader: 0 },
  ...{ absence: "down", hasRequests: true, silent: [2], unready: [], failed: [], quietMs: 9000, checkpoint: 2 },
};

describe("each cause of a verdict", () => {
  const pbft = seen([...allUp(), isDown(2), isDown(3)]);
  const kinds = Object.keys(PROSPECTS);
  const ofLog = kinds.slice(0, kinds.indexOf("ready"));
  const CLUSTERS = [
    ["pbft", pbft, ofLog],
    ["raft", crashTolerantCluster("raft"), ofLog],
    ["stakes", { ...pbft, facts: { ...pbft.facts, protocol: "tendermint", stakes: [3, 3, 2, 2], faults: 3, quorum: 7 } }, ofLog],
    ["others", pbft, kinds.slice(ofLog.length)],
  ];
  for (const [name, cluster, own] of CLUSTERS)
    it(`has words in bft status and on the dashboard (${name})`, () => {
      const rows = own.flatMap((kind) => {
        const cause = { ...FIELDS, kind };
        const wordings = [statusWords(cause, cluster), verdictSentences(cause, cluster)];
        return [kind, ...wordings.map((words) => `  ${Object.values(words).flat().filter(Boolean).join(" | ")}`)];
      });
      expectSnapshot(name, rows);
    });
});
