import { Random } from "@bft/basics/random";
import { idempotencyOperation, multiText } from "@bft/core";
import type { History, HistoryOperation } from "@bft/observe";
import { expect } from "chai";
import * as fc from "fast-check";
import { scaled } from "../../../../test/support/profile.ts";
import { factsOf, together } from "../../src/linearizability/facts.ts";
import { check, kvLoad, type Load, linearizableHistory, Sequential, serviceNamed } from "./support.ts";

/** The operations that `bft gateway` needs, with deadlines that pass. The clients' clocks differ a little. */
function gatewayOperations(random: Random, i: number): readonly string[] {
  const [key, other] = [`k${random.below(3)}`, `k${random.below(3)}`];
  const now = 1000 + 10 * i - random.below(30);
  const operation = random.pick([
    `incr ${key} 1`,
    `append ${key} 1`,
    `length ${key}`,
    `put ${key} ${now + 50} nx ${i}`,
    `put ${key} keep xx ${i}`,
    `expire ${key} ${now + 20} always`,
    `deadline ${key}`,
    multiText({ if: { [key]: null }, do: [`set ${key} 1`, `incr ${other} 1`] }),
    multiText({ do: [`get ${key}`, `get ${other}`] }),
    "keys 10",
    "clear",
  ]);
  return random.chance(0.5) ? kvLoad(3, 3)(random, i) : random.chance(0.2) ? [`purge ${now}`, operation] : [operation];
}

const LOADS: Readonly<Record<string, Omit<Load, "requests" | "clients">>> = {
  "kv with unique values": { service: "kv", lost: 0.1, operations: kvLoad(3, 0) },
  "kv with few values": { service: "kv", lost: 0.1, operations: kvLoad(2, 3) },
  "kv with several operations per request": {
    service: "kv",
    lost: 0.1,
    operations: (random, i) => [...kvLoad(3, 0)(random, i), ...kvLoad(3, 2)(random, i)],
  },
  "kv with scans": {
    service: "kv",
    lost: 0.05,
    operations: (random, i) => (random.chance(0.1) ? [`scan ${random.pick(["", "k", "k1"])}`] : kvLoad(4, 0)(random, i)),
  },
  "kv, operations of the gateway": { service: "kv", lost: 0.05, operations: gatewayOperations },
  "counter, with idempotency keys": {
    service: "counter",
    lost: 0.1,
    operations: (random) => {
      const by = 1 + random.below(20);
      // Clients use each key many times, but always for the same addition.
      return [idempotencyOperation(`key-${by}`, `${by}`), `add ${by}`];
    },
  },
  counter: {
    service: "counter",
    lost: 0.05,
    operations: (random) => [random.chance(0.3) ? "get" : `add ${1 + random.below(2)}`],
  },
  bank: {
    service: "bank",
    lost: 0.05,
    operations: (random) => {
      const [from, to] = [random.below(3), random.below(3)];
      return [random.pick([`open a${from} 9`, `balance a${from}`, `transfer a${from} a${to} ${random.below(5)}`, "total"])];
    },
  },
};

/** Changes one answered read to return a value that no client ever writes. */
function withInvention(history: History, from: number): History {
  const reads = history.filter(({ operations, results }) => results !== null && /^(get|balance)/.test(operations[0] ?? ""));
  const chosen = reads[from % reads.length];
  return history.map((each) => (each === chosen ? { ...each, results: [{ ok: true, value: "-77" }] } : each));
}

describe("the linearizability search on generated histories", () => {
  for (const [title, load] of Object.entries(LOADS))
    it(`accepts the history of a correct service (${title})`, async () => {
      await fc.assert(
        fc.property(fc.nat(), fc.integer({ min: 1, max: 6 }), (seed, clients) => {
          const random = new Random(seed);
          const history = linearizableHistory(random, { ...load, requests: 60, clients });
          expect(check(random.sample(history, history.length), load.service).verdict).to.equal("linearizable");
        }),
        { numRuns: scaled(15, 80) },
      );
    });

  for (const title of ["kv with unique values", "kv with few values", "bank"] as const)
    it(`rejects a history with an invented answer (${title})`, async () => {
      const load = LOADS[title];
      if (load === undefined) throw new Error(`there is no load ${title}`);
      await fc.assert(
        fc.property(fc.nat(), (seed) => {
          const history = linearizableHistory(new Random(seed), { ...load, lost: 0.02, requests: 60, clients: 4 });
          const verdict = check(withInvention(history, seed), load.service);
          if (verdict.verdict !== "violated") throw new Error(verdict.verdict);
          expect(verdict.explanation).to.contain('"-77"');
          if (load.service === "kv") expect(verdict.offending).to.have.lengthOf(1);
        }),
        { numRuns: scaled(10, 50) },
      );
    });

  it("checks ten thousand requests on twenty keys", () => {
    const load = { service: "kv", requests: 10_000, clients: 50, lost: 0.03, operations: kvLoad(20, 0) };
    const history = linearizableHistory(new Random(7), load);
    expect(history).to.have.lengthOf(10_000);
    expect(history.filter(({ returned }) => returned === null)).to.have.lengthOf.within(200, 400);
    const verdict = check(history);
    expect(verdict.verdict).to.equal("linearizable");
    // This is only a few steps per request, so the search hardly ever backtracks.
    expect(verdict).to.have.property("steps").that.is.below(100_000);
    expect(check(withInvention(history, 2000)).verdict).to.equal("violated");
  });

  it("checks ten thousand requests on one key", () => {
    const load = { service: "kv", requests: 10_000, clients: 10, lost: 0.03, operations: kvLoad(1, 0) };
    const verdict = check(linearizableHistory(new Random(7), load));
    expect(verdict.verdict).to.equal("linearizable");
    expect(verdict).to.have.property("steps").that.is.below(1_000_000);
  });

  describe("with one answer that depends on many unanswered requests", () => {
    const indexes = Array.from({ length: 40 }, (_, i) => i);
    const hasEffect = (i: number) => i % 2 === 1;
    const answer = (operations: readonly string[], ...values: readonly (string | null)[]): HistoryOperation => {
      const results = values.map((value) => ({ ok: true, value }));
      return { ...unanswered(99, ""), operations, invoked: 2, returned: 3, results };
    };
    const sets = indexes.map((i) => unanswered(i, `set k${i + 10} 1`));
    const gets = indexes.map((i) => `get k${i + 10}`);
    const seen = indexes.map((i) => (hasEffect(i) ? "1" : null));
    const sum = (amount: (i: number) => number) => String(indexes.filter(hasEffect).reduce((all, i) => all + amount(i), 0));
    const lines = indexes.filter(hasEffect).map((i) => `k${i + 10}=1`);
    for (const [title, service, history] of [
      ["a scan", "kv", [...sets, answer(["scan k"], lines.join("\n"))]],
      ["a request with many reads", "kv", [...sets, answer(gets, ...seen)]],
      ["a multi with many reads", "kv", [...sets, answer([multiText({ do: gets })], JSON.stringify(seen))]],
      [
        "a counter",
        "counter",
        [
          ...indexes.map((i) => unanswered(i, `add ${i + 1}`)),
          answer(
            ["get"],
            sum((i) => i + 1),
          ),
        ],
      ],
      [
        "a total",
        "bank",
        [
          ...indexes.map((i) => unanswered(i, `open a${i} ${7 * i + 1}`)),
          answer(
            ["total"],
            sum((i) => 7 * i + 1),
          ),
        ],
      ],
    ] as const)
      it(`lets the answer choose them (${title})`, () => {
        expect(check(history, service).verdict).to.equal("linearizable");
      });

    it("still rejects an answer that no choice explains", () => {
      const few = [...sets.slice(0, 6), unanswered(7, "set k10 2")];
      expect(check([...few, answer(["scan k"], "k10=1\nk12=1\nk12=2")]).verdict).to.equal("violated");
      expect(check([...few, answer(["scan k"], "k10=3")]).verdict).to.equal("violated");
      expect(
        check([...few, answer(["scan k"], "k10=2"), { ...answer(["get k10"], null), id: 98, invoked: 4, returned: 5 }]).verdict,
      ).to.equal("violated");
    });
  });

  it("gives up when its budget runs out", () => {
    // To find out which of these additions took effect, the search has to solve a subset-sum problem. It has no solution: 3 ** 20
    // occurs only once, and the smaller numbers do not add up to it.
    const lost = Array.from({ length: 40 }, (_, i) => unanswered(i, `add ${3 ** (i % 30)}`));
    const odd: HistoryOperation = {
      ...unanswered(99, "get"),
      invoked: 2,
      returned: 3,
      results: [{ ok: true, value: String(2 * 3 ** 20) }],
    };
    const verdict = check([...lost, odd], "counter", 20_000);
    expect(verdict).to.include({ verdict: "unknown", part: "everything" });
    expect(verdict).to.have.property("steps").that.is.at.most(20_100);
  });

  it("reports a violation in one part even if another part is too hard to check", () => {
    const opened = { ...unanswered(97, "open a 999999999999"), returned: 1, results: [{ ok: true, value: "999999999999" }] };
    const other = { ...unanswered(98, "open b 0"), returned: 1, results: [{ ok: true, value: "0" }] };
    const lost = Array.from({ length: 30 }, (_, i) => unanswered(i, `transfer a b ${3 ** (i % 20)}`));
    const hard = { ...unanswered(99, "balance b"), invoked: 2, returned: 3, results: [{ ok: true, value: String(2 * 3 ** 15) }] };
    const odd = { ...unanswered(96, "balance z"), returned: 3, results: [{ ok: true, value: "2" }] };
    const history = [opened, other, ...lost, hard];
    expect(check(history, "bank", 2000)).to.include({ verdict: "unknown", part: "keys a, b" });
    expect(check([...history, odd], "bank", 2000)).to.include({ verdict: "violated", part: "key z" });
  });
});

function unanswered(id: number, operation: string): HistoryOperation {
  return { client: id, id, operations: [operation], readOnly: false, invoked: 1, returned: null, results: null };
}

describe("the facts about built-in services", () => {
  const words = fc.constantFrom("a", "b", "ab", "1", "2", "", " ", "a b");
  const operations: Readonly<Record<string, fc.Arbitrary<string>>> = {
    kv: fc
      .tuple(fc.constantFrom("get", "set", "del", "cas", "scan", "frob"), words, words, words)
      .map((all) => all.join(" ").trimEnd()),
    counter: fc.constantFrom("get", "add 1", "add -1", "add x", "frob"),
    bank: fc
      .tuple(fc.constantFrom("open", "balance", "transfer", "total"), words, words, words)
      .map((all) => all.join(" ").trimEnd()),
  };
  for (const [name, operation] of Object.entries(operations)) {
    const facts = factsOf(serviceNamed(name));
    const read = (before: readonly string[], next: string) => {
      const replica = new Sequential(serviceNamed(name));
      replica.execute(before);
      return { result: replica.execute([next])[0] ?? null, replica };
    };

    it(`identify operations that change nothing (${name})`, async () => {
      await fc.assert(
        fc.property(fc.array(operation), operation, operation, (before, next, probe) => {
          const { result, replica } = read(before, next);
          if (!facts.changesNothing(next, result)) return;
          expect(replica.execute([probe])).to.deep.equal([read(before, probe).result]);
        }),
        { numRuns: 1000 },
      );
    });

    it(`name all keys that an operation depends on (${name})`, async () => {
      await fc.assert(
        fc.property(fc.array(operation), operation, operation, (before, other, next) => {
          const [one, two] = [facts.touches(other), facts.touches(next)].map((each) => each && together([each]));
          if (!one || !two) return;
          const shared = one.keys.some((key) => two.keys.includes(key) || two.prefixes.some((prefix) => key.startsWith(prefix)));
          if (shared || one.prefixes.length > 0) return;
          expect(read([...before, other], next).result).to.deep.equal(read(before, next).result);
        }),
        { numRuns: 1000 },
      );
    });
  }
});
