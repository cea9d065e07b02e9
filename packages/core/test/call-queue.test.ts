import {
  CallQueue,
  callOrdered,
  clientId,
  idempotencyOperation,
  MerkleStore,
  multiText,
  type OperationResult,
  range,
  type SeqNum,
  type Service,
  succeeded,
} from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";

type Call = Readonly<{ operations: readonly string[] }>;

const LIMITS = { batchOperationsMax: 1024, batchBytesMax: 1 << 18, eagerRequests: 1, requestsMax: 64 };
const OK = succeeded("ok");
const NO_STEPS = { ok: false, value: "the operations of this request used more than 1,000,000 steps" };

const call = (...operations: readonly string[]): Call => ({ operations });
const many = (count: number, operation = "x") => range(count).map(() => call(operation));

function queueOf(calls: readonly Call[], limits: Partial<typeof LIMITS> = {}): CallQueue<Call> {
  const queue = new CallQueue<Call>({ ...LIMITS, ...limits });
  for (const each of calls) queue.add(each);
  return queue;
}

function due(queue: CallQueue<Call>) {
  const requests = [];
  while (queue.isDue()) requests.push(queue.take());
  return requests;
}

const sizes = (queue: CallQueue<Call>) => due(queue).map(({ calls }) => calls.length);

/** The operation `<name> <steps> <length of the result>` counts its executions. It throws if the length is 0. */
const costly: Service = {
  name: "costly",
  usage: "",
  execute(store, operation, context) {
    const [name = "", steps, length] = operation.split(" ");
    store.put(name, `${store.get(name) ?? ""}I`);
    context.steps.spend(Number(steps));
    if (length === "0") throw new Error(name);
    return succeeded(name.padEnd(Number(length)));
  },
};

function execute(store: MerkleStore, { operations }: Call): readonly OperationResult[] {
  return callOrdered({ service: costly, store }, store, { client: clientId(0), seq: 1 as SeqNum }, operations);
}

describe("the queue of a client's calls", () => {
  it("sends a lone call at once, and lets the calls that wait for its answer share a request", () => {
    const queue = queueOf([call("a")]);
    expect(queue.isDue()).to.equal(true);
    const first = queue.take();
    expect(first).to.deep.include({ operations: ["a"], shared: false });
    queue.add(call("b"));
    queue.add(call("c"));
    expect(queue.isDue()).to.equal(false);
    queue.answered(first, [OK]);
    expect(due(queue)[0]).to.deep.include({ operations: ["b", "c"], shared: true });
  });

  const alone = {
    "several operations": call("x", "y"),
    "an idempotency key": call(idempotencyOperation("key", "print")),
    "an operation that does less with fewer steps": call("keys 10"),
    "such an operation in a multi": call(multiText({ do: ["get x", "clear"] })),
  };
  for (const [what, each] of Object.entries(alone))
    it(`gives a call with ${what} a request of its own, which no call passes`, () => {
      const requests = due(queueOf([call("a"), call("b"), each, call("c")], { eagerRequests: 4 }));
      expect(requests.map(({ operations }) => operations)).to.deep.equal([["a", "b"], each.operations, ["c"]]);
      expect(requests.map(({ shared }) => shared)).to.deep.equal([true, false, false]);
    });

  it("keeps requests within the cluster's limits, and a long backlog in the client", () => {
    expect(sizes(queueOf(many(6), { batchOperationsMax: 3 }))).to.deep.equal([3, 3]);
    expect(sizes(queueOf(many(5, "é".repeat(200)), { batchBytesMax: 1024 }))).to.deep.equal([2, 2]);
    expect(sizes(queueOf(many(5000)))).to.deep.equal([256, 256, 256, 256]);
  });

  it("sends a whole window of single calls if they can't share", () => {
    expect(sizes(queueOf(Array.from({ length: 100 }, () => call("x", "y"))))).to.deep.equal(new Array(64).fill(1));
  });

  it("never sends a call that was given up, and says whether it might execute", () => {
    const [early, first, sent, crowded, kept] = [call("a"), call("b"), call("c"), call("d"), call("e")] as const;
    const queue = queueOf([early, first, sent, crowded, kept]);
    expect(queue.giveUp(early)).to.equal(false);
    const request = queue.take();
    expect(request.operations).to.deep.equal(["b", "c", "d", "e"]);
    expect(queue.giveUp(sent)).to.equal(true);
    expect([...queue.answered(request, [OK, NO_STEPS, NO_STEPS, NO_STEPS])]).to.deep.equal([[first, [OK]]]);
    expect(queue.giveUp(crowded)).to.equal(false);
    expect(queue.waiting).to.deep.equal([kept]);
  });

  it("doesn't repeat the calls of a request that has failed", () => {
    const queue = queueOf(many(3));
    expect(queue.failed(queue.take())).to.have.length(3);
    expect(queue).to.deep.include({ waiting: [], unansweredRequests: 0 });
  });

  it("lets calls that were crowded out share smaller requests", () => {
    const queue = queueOf(many(31, "x 95000 1"));
    const request = queue.take();
    expect(queue.answered(request, execute(new MerkleStore(), request)).size).to.equal(10);
    expect(sizes(queue)).to.deep.equal([1, 10, 10]);
  });

  it("gives each call the result and the effect that it has alone, whatever the other calls use", async () => {
    const cost = fc.tuple(fc.constantFrom(1, 1, 300_000, 999_999, 2_000_000), fc.constantFrom(0, 1, 1, 1, 140_000, 300_000));
    const property = fc.property(fc.array(cost, { minLength: 2, maxLength: 12 }), (costs) => {
      const calls = costs.map(([steps, length], name) => call(`${name} ${steps} ${length}`));
      const [sharing, lone] = [new MerkleStore(), new MerkleStore()];
      const queue = queueOf(calls);
      const told = new Map<Call, readonly OperationResult[]>();
      while (queue.isDue())
        for (const request of due(queue))
          for (const [each, results] of queue.answered(request, execute(sharing, request))) told.set(each, results);
      for (const each of calls) expect(told.get(each)).to.deep.equal(execute(lone, each));
      expect(sharing.scan("", null, 100)).to.deep.equal(lone.scan("", null, 100));
    });
    await fc.assert(property, { numRuns: 40 });
  });
});
