import {
  byzantineQuorums,
  type ClientId,
  INTEGER_MAX,
  NO_OPERATION,
  type Request,
  SERVICES,
  type SeqNum,
  type Service,
} from "@bft/core";
import { expect } from "chai";
import { missingMarks } from "../src/runtime/earlier-releases/upgrade.ts";
import { ActiveClients } from "../src/runtime/replication/active-clients.ts";
import { continuedAfter, ReplicatedState } from "../src/runtime/replication/replicated-state.ts";
import { RequestPool } from "../src/runtime/replication/request-pool.ts";
import { executeRequests } from "../src/runtime/replication/requests.ts";
import { ports, requestOf } from "./support/forge.ts";
import { joinBy } from "./support/joins.ts";
import { SETTINGS } from "./support/settings.ts";

/** The replicated state of four replicas, and a function that executes the next batch. */
function cluster(hasLaterRules: boolean) {
  const state = new ReplicatedState(16, hasLaterRules);
  const config = { ...SETTINGS, self: 0 as never, replicas: 4, faults: 1, clients: 2 };
  const pool = new RequestPool(config);
  const r = {
    config,
    state,
    pool,
    system: byzantineQuorums(4, 1),
    service: SERVICES.get("kv") as Service,
    canEnd: true,
    activeClients: new ActiveClients(),
  };
  let seq = 0;
  const execute = (...requests: readonly Request[]) => executeRequests(r, ++seq as SeqNum, requests).requests.length;
  const skip = (batches: number) => {
    seq += batches;
  };
  return { state, execute, skip };
}

const CLIENT = 0 as ClientId;
const MARKED = 2 ** 48 + 7;
const join = (...place: Parameters<typeof joinBy>) => joinBy(...place).message;
const request = (session: number, after: number, timestamp: number) =>
  ({ ...requestOf("incr n 1").message, session, after, timestamp, oldest: timestamp }) as Request;
const theft = [request(1, 0, 1), request(1, INTEGER_MAX - 1, INTEGER_MAX)];

describe("the rules that earlier releases don't have", () => {
  it("a replica joins at most once in 2n batches, whatever timestamps it chooses, and others can join meanwhile", () => {
    const { state, execute, skip } = cluster(true);
    execute(join(0, 100, 1, 0));
    for (const timestamp of [101, 50, 102]) execute(join(0, timestamp));
    execute(join(1, 1));
    expect(state.epoch.number).to.equal(2);
    skip(3);
    execute(join(0, 101));
    expect(state.epoch).to.deep.equal({ number: 3, start: 9 });
  });

  it("the next owner of an identity starts over if a thief has used up the timestamps, and no old request executes again", () => {
    const { state, execute } = cluster(true);
    expect(execute(...theft)).to.equal(2);
    const after = state.clients.last(CLIENT).timestamp;
    expect(execute(request(2, after, after + 1), request(2, after, after + 2))).to.equal(2);
    expect(execute(...theft, request(2, after, after + 2))).to.equal(0);
    state.restore(state.snapshot());
    expect(state.clients.last(CLIENT)).to.include({ session: 2, timestamp: after + 2 });
  });

  it("an epoch that follows a long one begins after all its views, with the next leader", () => {
    const { state, execute, skip } = cluster(true);
    skip(1_200_000);
    execute(join(0, 1));
    expect(state.epoch.number).to.equal(5);
  });

  it("begin in an older cluster only when all replicas have joined with a mark, and then revive a used-up identity", () => {
    const { state, execute } = cluster(false);
    execute(...theft, join(3, 1));
    for (const id of [0, 1, 2]) execute(join(id, 1, MARKED));
    execute(join(3, 2));
    expect([state.hasLaterRules, state.epoch.number, state.clients.last(CLIENT).timestamp]).to.deep.equal([
      false,
      5,
      INTEGER_MAX,
    ]);
    // Release 87985b0a has this digest after the same requests.
    expect(state.digest(ports.hash)).to.equal("b00ceabea94ca352b08e2496e4d1455e3b69793ca9b3c0f81bd2d64e4e64f1a5");
    execute(join(3, 3, MARKED));
    const copy = new ReplicatedState(16, false);
    copy.restore(state.snapshot());
    expect([copy.hasLaterRules, copy.epoch.number, copy.clients.last(CLIENT).timestamp]).to.deep.equal([true, 6, 2 ** 51]);
  });

  it("don't wait for a replica whose timestamps a liar has used up", () => {
    const { state, execute } = cluster(false);
    execute(join(3, 1), join(3, INTEGER_MAX));
    for (const id of [0, 1, 2]) execute(join(id, 1, MARKED));
    expect(state.hasLaterRules).to.equal(true);
  });
});

describe("the state for a backup", () => {
  it("is the one after the batch of its no-op, and no other client can displace it", () => {
    const { state, execute } = cluster(true);
    execute(requestOf(NO_OPERATION, 0).message, requestOf("set x 1", 1, 1).message);
    const wanted = state.snapshot();
    for (const timestamp of [2, 3]) execute(requestOf(NO_OPERATION, 1, timestamp).message);
    state.held.age();
    expect([1, 2, 3].map((seq) => state.held.after(seq)?.seq)).to.deep.equal([1, undefined, 3]);
    expect(state.held.after(1)?.root).to.equal(wanted);
    state.held.age();
    expect(state.held.after(1)).to.equal(null);
  });
});

describe("a backup of a cluster of 0.6.0 whose leaders follow stake", () => {
  it("doesn't change the leaders of a cluster that 0.6.0 restores from it", () => {
    const { state, execute } = cluster(true);
    execute(joinBy(1, 1, 2 ** 49).message);
    state.adoptLeadersByStake();
    const config = { ...SETTINGS, self: 0 as never, replicas: 4, faults: 1, clients: 2, beganByHead: true };
    expect(missingMarks({ config, state })).to.equal(null);
    state.restore(continuedAfter(1, state.snapshot()));
    expect(missingMarks({ config, state })).to.deep.equal([0, 1, 2, 3]);
  });
});
