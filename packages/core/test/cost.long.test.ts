import {
  callService,
  clientId,
  type ExecutedRequest,
  MerkleStore,
  type OperationResult,
  PrefixStore,
  SERVICES,
  type Service,
  type Store,
  seqNum,
} from "@bft/core";
import { MULTIPAXOS } from "@bft/core/multipaxos";
import { PBFT } from "@bft/core/pbft";
import { RAFT } from "@bft/core/raft";
import { expect } from "chai";
import { TestCluster } from "./support/cluster.ts";
import { CrashCluster } from "./support/crash-cluster.ts";

/** Counts the characters read from a store. This measures how much work a service does, however fast the machine is. */
class CountingStore extends PrefixStore {
  characters = 0;

  override get(key: string): string | undefined {
    const value = super.get(key);
    this.characters += value?.length ?? 0;
    return value;
  }

  override scan(from: string, to: string | null, limit: number): ReturnType<Store["scan"]> {
    const entries = super.scan(from, to, limit);
    for (const [key, value] of entries) this.characters += key.length + value.length;
    return entries;
  }
}

interface Request {
  readonly service: string;
  readonly operation: string;
  readonly entries: number;
  readonly value: string;
}

/** Runs one operation 1,024 times on a store whose entries all hold the same value. */
function ask({ service: name, operation, entries, value }: Request): {
  readonly store: CountingStore;
  readonly results: readonly OperationResult[];
} {
  const service = SERVICES.get(name) as Service;
  const whole = new MerkleStore();
  const store = new CountingStore(whole, "s/");
  for (let i = 0; i < entries; i++) store.put(`key-${i}`, value);
  const context = { client: clientId(0), seq: seqNum(1) };
  const results = callService({ service, store: whole }, store, context, new Array(1024).fill(operation));
  return { store, results };
}

const SCANS = { service: "kv", operation: "scan ", entries: 100, value: "v".repeat(65_536) };
const GETS = { service: "kv", operation: "get key-0", entries: 1, value: "v".repeat(65_536) };
const TOTALS = { service: "bank", operation: "total", entries: 10_000, value: "1" };

describe("the step budget of a request", () => {
  for (const request of [SCANS, GETS, TOTALS])
    it(`a ${request.service} request with 1,024 "${request.operation}" operations reads at most 10 million characters`, () => {
      const { store, results } = ask(request);
      expect(store.characters).to.be.within(1, 10_000_000);
      expect(results).to.have.length(1024);
      expect(results.at(-1)).to.deep.equal({
        ok: false,
        value: "the operations of this request used more than 1,000,000 steps; submit fewer operations per request",
      });
    });

  it("if no bytes are left for results, the error doesn't show a negative number", () => {
    const { results } = ask({ ...SCANS, value: "v".repeat(1000) });
    expect(results.filter(({ ok }) => ok)).to.have.length(2);
    for (const { value } of results) expect(value).not.to.match(/only -\d+ bytes/);
  });
});

const CONFIG = { batchOperationsMax: 1024, batchBytesMax: 1 << 20, operationBytesMax: 65_536, pipelineDepth: 1 };
const REQUESTS = 4;

interface Cluster {
  readonly effects: readonly (readonly { readonly kind: string; readonly requests?: readonly ExecutedRequest[] }[])[];
  submit(operations: readonly string[], client?: number): void;
  runUntil(condition: () => boolean): void;
}

/** Returns the requests that a replica executed, grouped by batch. */
function batchesOf(effects: Cluster["effects"][number]): readonly (readonly ExecutedRequest[])[] {
  return effects.flatMap(({ kind, requests = [] }) => (kind === "executed" && requests.length > 0 ? [requests] : []));
}

function runUntilExecuted(cluster: Cluster, requests: number): void {
  cluster.runUntil(() => cluster.effects.every((effects) => batchesOf(effects).flat().length === requests));
}

/** Once the store is filled, a request with these operations uses up its step budget. */
const COSTLY = new Array<string>(20).fill("scan ");
const FILLING = Array.from({ length: 16 }, (_, i) => `set key-${i} ${"v".repeat(60_000)}`);

for (const [title, open] of [
  [PBFT.title, () => new TestCluster({ config: CONFIG })],
  [MULTIPAXOS.title, () => new CrashCluster(MULTIPAXOS, { config: CONFIG })],
  [RAFT.title, () => new CrashCluster(RAFT, { config: CONFIG })],
] as readonly (readonly [title: string, open: () => Cluster])[]) {
  describe(`${title}: a client that floods the cluster`, () => {
    /** One client submits these operations four times, and another client then submits a small request. */
    function flooded(operations: readonly string[]): readonly (readonly (readonly ExecutedRequest[])[])[] {
      const cluster = open();
      cluster.submit(FILLING);
      runUntilExecuted(cluster, 1);
      for (let i = 0; i < REQUESTS; i++) cluster.submit(operations);
      cluster.submit(["set other 1"], 1);
      runUntilExecuted(cluster, 2 + REQUESTS);
      return cluster.effects.map(batchesOf);
    }

    function expectOtherServed(batches: readonly (readonly ExecutedRequest[])[] = []): void {
      // Two of the flooding client's requests might already be under way.
      expect(batches.flat().findIndex(({ client }) => client === 1)).to.be.within(1, 3);
    }

    it("each costly request is executed in its own batch, and another client is served before the flood ends", () => {
      const [first = [], ...others] = flooded(COSTLY);
      // The small request can share a batch with a costly one.
      const costly = first.map((batch) => batch.filter(({ client }) => client === 0).length).filter((count) => count > 0);
      expect(costly).to.deep.equal(new Array(1 + REQUESTS).fill(1));
      for (const other of others) expect(other).to.deep.equal(first);
      expectOtherServed(first);
    });

    it("another client is served before the flood of large requests ends", () => {
      expectOtherServed(flooded(new Array<string>(CONFIG.batchOperationsMax).fill("get nothing"))[0]);
    });
  });
}
