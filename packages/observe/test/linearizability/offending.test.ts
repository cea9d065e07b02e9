import { Random } from "@bft/basics/random";
import type { History, HistoryOperation } from "@bft/observe";
import { expect } from "chai";
import { factsOf } from "../../src/linearizability/facts.ts";
import { partsOf } from "../../src/linearizability/partition.ts";
import { check, historyFrom, kvLoad, type Line, linearizableHistory, serviceNamed } from "./support.ts";

function violation(history: History, service = "kv") {
  const verdict = check(history, service);
  if (verdict.verdict !== "violated") throw new Error(`${verdict.verdict}, a violation was expected`);
  return verdict;
}

const texts = (history: History) => history.map(({ operations, results }) => `${operations} -> ${results?.[0]?.value ?? "?"}`);

describe("the minimal offending part of a history", () => {
  it("contains only the requests that prove a stale read", () => {
    const noise = linearizableHistory(new Random(3), {
      service: "kv",
      requests: 300,
      clients: 5,
      lost: 0.02,
      operations: kvLoad(5, 0),
    });
    const stale = historyFrom([
      [100, 1000, 1001, "set k1 old -> ok"],
      [100, 1002, 1003, "set k1 new -> ok"],
      [101, 1004, 1005, "get k1 -> old"],
      [101, 1006, 1007, "get k1 -> new"],
    ]);
    const verdict = violation([...noise, ...stale]);
    expect(verdict.part).to.equal("key k1");
    expect(texts(verdict.offending)).to.deep.equal(["set k1 old -> ok", "set k1 new -> ok", "get k1 -> old"]);
    expect(verdict.explanation).to.equal(
      "No order of these 3 requests on key k1 explains all answers, if each request took effect between its submission and its answer. " +
        'The longest valid order is client 100\'s request 0 ("set k1 old"), then client 100\'s request 1 ("set k1 new"). ' +
        'Next, client 101\'s request 2 ("get k1") must take effect, but it got "old" instead of "new".',
    );
  });

  it("comes with the correct answer to the offending read", () => {
    const verdict = violation(
      historyFrom([
        [0, 1, 2, "set x 1 -> ok"],
        [0, 3, 4, "get x -> a lie"],
      ]),
    );
    expect(texts(verdict.offending)).to.deep.equal(["get x -> a lie"]);
    expect(verdict.explanation).to.equal(
      "This request on key x got an answer that would be wrong at any time. " +
        'Client 0\'s request 1 ("get x") got "a lie" instead of "1".',
    );
  });

  it("comes with the correct answer, even if some earlier writes are omitted", () => {
    const lines: Line[] = [
      [0, 1, 2, "set x 1 -> ok"],
      [0, 3, 4, "set x 2 -> ok"],
      [0, 5, 6, "set x 3 -> ok"],
      [0, 7, 8, "get x -> 1"],
    ];
    const { offending, explanation } = violation(historyFrom(lines));
    expect(offending).to.have.lengthOf(3);
    expect(explanation).to.match(/it got "1" instead of "3"\.$/);
  });

  it("names each request once, and expects the answer that follows from the order it shows", () => {
    const lines: Line[] = [
      [1, 1, null, "incr x 1"],
      [2, 2, null, "incr x 1"],
      [9, 10, 11, "get x -> 2"],
      [9, 20, 21, "get x -> 1"],
    ];
    expect(violation(historyFrom(lines)).explanation).to.contain(
      'The longest valid order is client 1\'s request 0 ("incr x 1"), then client 2\'s request 1 ("incr x 1"), ' +
        'then client 9\'s request 2 ("get x"). Next, client 9\'s request 3 ("get x") must take effect, but it got "1" instead of "2".',
    );
    const [first] = lines;
    const { explanation } = violation(historyFrom([first as Line, [2, 10, 11, "get x -> 5"]]));
    expect(explanation).to.match(/order is client 1's request 0 \("incr x 1"\)\. .* it got "5" instead of "1"\.$/);
  });

  it("keeps a write whose value was read", () => {
    const verdict = violation(
      historyFrom([
        [0, 1, 2, "set x 1 -> ok"],
        [1, 3, 4, "get x -> 1"],
        [1, 5, 6, "get x -> -"],
      ]),
    );
    expect(texts(verdict.offending)).to.deep.equal(["set x 1 -> ok", "get x -> ?"]);
    expect(verdict.offending.map(({ id }) => id)).to.deep.equal([0, 2]);
  });

  it("ends with the first answer that cannot be explained", () => {
    const lines: Line[] = [
      [0, 1, 9, "set x 1 -> ok"],
      [1, 2, 3, "get x -> 1"],
      [1, 4, 5, "get x -> -"],
      [2, 10, 11, "set x 2 -> ok"],
      [2, 12, 13, "get x -> 1"],
    ];
    const { offending } = violation(historyFrom(lines));
    expect(offending.map(({ id, returned }) => [id, returned])).to.deep.equal([
      [0, null],
      [1, 3],
      [2, 5],
    ]);
  });

  it("omits requests that change nothing", () => {
    const lines: Line[] = [
      [0, 1, 2, "add 1 -> 1"],
      [0, 3, 4, "get -> 1"],
      [0, 3, 4, 'add x -> !counter has no operation "add x"; expected: get | add <integer>'],
      [0, 5, 6, "add 1 -> 1"],
    ];
    expect(texts(violation(historyFrom(lines), "counter").offending)).to.deep.equal(["add 1 -> 1", "add 1 -> 1"]);
  });
});

describe("the history partitioner", () => {
  const parts = (service: string, ...requests: readonly string[][]) => {
    const history: HistoryOperation[] = requests.map((operations, id) => {
      return { client: 0, id, operations, readOnly: false, invoked: 1, returned: null, results: null };
    });
    const found = partsOf(history, factsOf(serviceNamed(service)));
    return Object.fromEntries(found.map(({ name, operations }) => [name, operations.map(({ id }) => id)]));
  };

  it("separates kv keys that no request uses together", () => {
    expect(parts("kv", ["get x"], ["set y 1"], ["del x"])).to.deep.equal({ "key x": [0, 2], "key y": [1] });
    expect(parts("kv", ["get x"], ["set y 1"], ["get y", "get x"], ["get z"])).to.deep.equal({
      "keys x, y": [0, 1, 2],
      "key z": [3],
    });
    expect(parts("kv", ["get aa"], ["get ab"], ["get b"], ["scan a"])).to.deep.equal({
      "keys a, aa, ab": [0, 1, 3],
      "key b": [2],
    });
    expect(parts("kv", ["get aa"], ["get ac"], ["scan ab"])).to.deep.equal({ "key aa": [0], "key ac": [1], "key ab": [2] });
    expect(parts("kv", ["get a"], ["get b"], ["get c"], ["get d"], ["scan "])).to.deep.equal({
      'keys "", a, b and 2 more': [0, 1, 2, 3, 4],
    });
    expect(parts("kv", ["frob"], ["get"], ["get x"])).to.deep.equal({ "key x": [2], "no key": [0, 1] });
  });

  it("separates bank accounts that no request uses together", () => {
    expect(parts("bank", ["balance a"], ["transfer b c 1"])).to.deep.equal({ "key a": [0], "keys b, c": [1] });
    expect(parts("bank", ["balance a"], ["total"])).to.deep.equal({ everything: [0, 1] });
    expect(parts("counter", ["get"], ["add 1"])).to.deep.equal({ everything: [0, 1] });
  });
});
