import { expect } from "chai";
import { range } from "../src/base/collections.ts";
import type { Signed } from "../src/base/messages.ts";
import type { ReplicaConfig } from "../src/runtime/replication/config.ts";
import type { Request } from "../src/runtime/replication/messages.ts";
import { RequestPool, requestKey } from "../src/runtime/replication/request-pool.ts";
import { requestOf } from "./support/client-messages.ts";

const CONFIG = { replicas: 4, clientWindow: 64, batchOperationsMax: 64, batchBytesMax: 100_000 } as ReplicaConfig;

const keyOf = (timestamp: number) => requestKey({ client: 0, timestamp });
const timestampsOf = (requests: readonly Signed<Request>[]) => requests.map(({ message }) => message.timestamp);

/** Each request must execute after the one with the previous timestamp. */
function poolWithChain(timestamps: readonly number[], config = CONFIG): RequestPool {
  const pool = new RequestPool(config);
  for (const timestamp of timestamps) {
    const request = requestOf(`set a ${timestamp}`, 0, timestamp);
    const previous = (timestamp === 1 ? null : timestamp - 1) as Request["previous"];
    pool.add({ ...request, message: { ...request.message, previous } }, null);
  }
  return pool;
}

describe("the pool of waiting requests", () => {
  it("proposes a request that was ordered too early only after the request before it, even if it is put back", () => {
    const pool = poolWithChain([2, 1], { ...CONFIG, batchOperationsMax: 1 });
    expect(pool.postpone(keyOf(2))).to.equal(true);
    // A lying primary orders it again, in a batch that has used up its steps.
    pool.putBack(keyOf(2));
    expect(timestampsOf(pool.take(false))).to.deep.equal([1]);
    expect(pool.take(false)).to.deep.equal([]);
    pool.remove(keyOf(1));
    expect(timestampsOf(pool.take(false))).to.deep.equal([2]);
  });

  it("proposes a chain that came in the wrong order in one batch, and in the right order", () => {
    const pool = poolWithChain([4, 3, 2, 1]);
    for (const timestamp of [4, 3, 2]) pool.postpone(keyOf(timestamp));
    expect(timestampsOf(pool.take(false))).to.deep.equal([1, 2, 3, 4]);
  });

  describe("after all clients of a batch have got their answers", () => {
    const LARGE = { ...CONFIG, batchOperationsMax: 1024 };

    /** Returns the batches of a leader with two places in its pipeline, as these clients' requests arrive one by one. */
    function batchesOfBurst(pool: RequestPool, clients: number): readonly number[] {
      const sizes: number[] = [];
      for (const client of range(clients)) {
        pool.add(requestOf("set a 1", client, 1), null);
        const { length } = sizes.length < 2 ? pool.take(sizes.length > 0) : [];
        if (length > 0) sizes.push(length);
      }
      const rest = pool.take(false).length;
      pool.clear();
      return [...sizes, rest];
    }

    it("fills the pipeline at once if they are few", () => {
      const pool = new RequestPool(LARGE);
      batchesOfBurst(pool, 16);
      expect(batchesOfBurst(pool, 16)).to.deep.equal([1, 1, 14]);
    });

    it("proposes the first request at once, and then waits for a large batch, if they are many", () => {
      const pool = new RequestPool(LARGE);
      expect(batchesOfBurst(pool, 102)).to.deep.equal([1, 1, 100]);
      expect(batchesOfBurst(pool, 102)).to.deep.equal([1, 90, 11]);
    });

    it("holds no request back once the pipeline is empty, and forgets the large batch", () => {
      const pool = new RequestPool(LARGE);
      batchesOfBurst(pool, 102);
      const bursts = range(16).map(() => batchesOfBurst(pool, 3));
      for (const burst of bursts.slice(0, 8)) expect(burst).to.deep.equal([1, 2]);
      expect(bursts.at(-1)).to.deep.equal([1, 1, 1]);
    });
  });

  it("relays only the oldest request to a leader that executes nothing", () => {
    const pool = poolWithChain(range(60, 1));
    expect(range(3).map(() => timestampsOf(pool.overdue()))).to.deep.equal([[1], [1], [1]]);
  });

  it("relays a whole window in three intervals, in order, if the leader executes what is relayed", () => {
    const pool = poolWithChain([1, ...range(59, 2).reverse()]);
    for (const timestamp of range(59, 2)) pool.postpone(keyOf(timestamp));
    const relayed = range(3).map(() => {
      const timestamps = timestampsOf(pool.overdue());
      for (const timestamp of timestamps) pool.remove(keyOf(timestamp));
      return timestamps;
    });
    expect(relayed).to.deep.equal([[1], range(8, 2), range(51, 10)]);
  });

  it("names a backlog until all its requests are executed, whatever arrives meanwhile", () => {
    const pool = poolWithChain(range(5, 1));
    const name = pool.backlog();
    expect(name).to.not.equal(null);
    for (const timestamp of range(4, 1)) {
      pool.remove(keyOf(timestamp));
      pool.add(requestOf("set b 1", 1, timestamp), null);
      expect(pool.backlog()).to.equal(name);
    }
    pool.remove(keyOf(5));
    expect(pool.backlog(), "the next one has only four").to.equal(null);
  });
});
