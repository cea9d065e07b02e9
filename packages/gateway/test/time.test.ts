import type { ClusterClient } from "@bft/replica";
import { expect } from "chai";
import { clusterTime } from "../src/time.ts";
import { OneReplica, replies, startRedis } from "./support.ts";

const HOUR = 3_600_000;

type Times = Awaited<ReturnType<ClusterClient["timesAhead"]>>;
const saying = (...times: Times) =>
  ({
    config: { protocol: "pbft", faults: 1, replicas: new Array(4) },
    timesAhead: async () => times,
  }) as unknown as ClusterClient;

describe("the time of a gateway", () => {
  const started: { close(): void }[] = [];
  const timeOf = async (...times: Times) => {
    const time = await clusterTime(saying(...times));
    started.push(time);
    return time.now;
  };
  afterEach(() => {
    for (const each of started.splice(0)) each.close();
  });

  it("comes from the replicas, so a lock keeps its owner even if the clock of another gateway is wrong", async () => {
    const replica = new OneReplica();
    const gateway = async (now: () => number | null) => {
      const redis = await startRedis({ replica, now });
      started.push(redis);
      return { port: redis.port, host: "127.0.0.1" };
    };
    const [first, second] = [await timeOf(HOUR, HOUR + 1, HOUR + 2, 9 * HOUR), await timeOf(HOUR, HOUR + 1, null, -HOUR)];
    expect(await replies(await gateway(first), ["set lock a nx px 600000"])).to.deep.equal(["+OK\r\n"]);
    expect(await replies(await gateway(second), ["set lock b nx px 600000", "get lock"])).to.deep.equal([
      "$-1\r\n",
      "$1\r\na\r\n",
    ]);
    const wrong = await gateway(() => (first() ?? 0) + HOUR);
    expect(await replies(wrong, ["set lock b nx px 600000"]), "the clocks matter").to.deep.equal(["+OK\r\n"]);
  });

  it("is ready once enough replicas have told theirs, without waiting for the others", async () => {
    const rounds: Times[] = [
      [1, null, null, null],
      [1, 1, 1, null],
      [1, 1, 1, 1],
    ];
    const client = { config: saying().config, timesAhead: async () => rounds.shift() ?? [1, 1, 1, 1] };
    started.push(await clusterTime(client));
    expect(rounds).to.deep.equal([[1, 1, 1, 1]]);
  });

  it("is unknown if the cluster does not answer, and no lock can begin or end then", async () => {
    const now = await timeOf(null, 1, null, null);
    expect(now()).to.equal(null);
    const redis = await startRedis({ now });
    started.push(redis);
    const { port } = redis;
    const [set = "", get] = await replies({ port, host: "127.0.0.1" }, ["set lock a px 1000", "get lock"]);
    expect(set).to.match(/^-UNAVAILABLE too few replicas have said what time it is/);
    expect(get).to.equal("$-1\r\n");
  });
});
