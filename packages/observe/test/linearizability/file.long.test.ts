import { type HistoryFile, parseHistory } from "@bft/observe";
import { expect } from "chai";
import * as fc from "fast-check";

const good = {
  client: 0,
  id: 1,
  operations: ["get x"],
  readOnly: true,
  invoked: 1,
  returned: 2,
  results: [{ ok: true, value: null }],
};
const file = (operations: unknown, more: object = {}) => JSON.stringify({ version: 1, service: "kv", operations, ...more });

function errorOf(text: string): string {
  const parsed = parseHistory(text);
  if (parsed.ok) throw new Error("it was read");
  return parsed.error;
}

describe("`parseHistory`", () => {
  it("reads any valid history", async () => {
    const result = fc.record({ ok: fc.boolean(), value: fc.option(fc.string()) });
    const entry = fc.record({
      client: fc.nat(),
      operations: fc.array(fc.string(), { minLength: 1, maxLength: 3 }),
      readOnly: fc.boolean(),
      invoked: fc.integer({ min: 0, max: 99 }),
      lasts: fc.option(fc.nat(9)),
      result,
    });
    await fc.assert(
      fc.property(fc.string(), fc.array(entry), (service, entries) => {
        const history = entries.map(({ lasts, result, ...rest }, id) => ({
          ...rest,
          id,
          returned: lasts === null ? null : rest.invoked + lasts,
          results: lasts === null ? null : rest.operations.map(() => result),
        }));
        const written: HistoryFile = { service, history, lines: history.map(() => 1) };
        expect(parseHistory(JSON.stringify({ version: 1, service, operations: history }))).to.deep.equal({
          ok: true,
          file: written,
        });
      }),
      { numRuns: 200 },
    );
  });

  it("keeps the order of times that JavaScript would round to the same number", () => {
    for (const before of ["1798345000000000", "1798345000.000000", "-0.0000000000000000000", "0.100000000000000000"]) {
      const inOrder = ["000", "010", "060", "060"].map((last) => before + last);
      const times = before.startsWith("-") ? ["061", "060", "010", "010"].map((last) => before + last) : inOrder;
      const text = file([good, { ...good, id: 2 }]).replace(/(?<="invoked":|"returned":)\d/g, () => times.shift() as string);
      const parsed = parseHistory(text);
      const read = parsed.ok ? parsed.file.history.flatMap(({ invoked, returned }) => [invoked, Number(returned)]) : [];
      expect(read.slice(1).map((time, i) => Math.sign(time - Number(read[i])))).to.deep.equal([1, 1, 0]);
    }
  });

  const cases: readonly (readonly [title: string, text: string, error: string | RegExp])[] = [
    ["text that is not JSON", "{", "the file is not JSON"],
    ["200,000 nested lists", "[".repeat(200_000) + "]".repeat(200_000), "the file: expected an object, got a list"],
    ["a list instead of an object", "[]", "the file: expected an object, got a list"],
    ["an object without fields", "{}", "the file has no field version"],
    ["an unknown version", file([], { version: 2 }), "version: expected 1, the only supported version, got 2"],
    [
      "a file with an unknown field",
      file([], { more: 1 }),
      'the file has an unknown field "more"; the fields are version, service, operations',
    ],
    [
      "a field named `__proto__`",
      '{"version":1,"service":"kv","operations":[],"__proto__":{}}',
      /has an unknown field "__proto__"/,
    ],
    ["a service name that is not a string", file([], { service: 1 }), "service: expected a string, got 1"],
    ["an object instead of a list of operations", file({}), "operations: expected a list, got an object"],
    ["an operation that is null", file([good, null]), "operation 1: expected an object, got null"],
    ["an operation with a missing field", file([{ ...good, results: undefined }]), "operation 0 has no field results"],
    [
      "an operation with an unknown field",
      file([{ ...good, at: 1 }]),
      /^operation 0 has an unknown field "at"; the fields are client, id,/,
    ],
    ["a negative client number", file([{ ...good, client: -1 }]), "operation 0: client: expected a whole number >= 0, got -1"],
    ["an id that is not a whole number", file([{ ...good, id: 1.5 }]), "operation 0: id: expected a whole number >= 0, got 1.5"],
    ["an id that is too large", file([{ ...good, id: 2 ** 53 }]), /operation 0: id: expected a whole number/],
    [
      "a request whose operations are not a list",
      file([{ ...good, operations: "get x" }]),
      'operation 0: operations: expected a list, got "get x"',
    ],
    [
      "an operation that is not a string",
      file([{ ...good, operations: [7] }]),
      "operation 0: operations[0]: expected a string, got 7",
    ],
    [
      "a request without operations",
      file([{ ...good, operations: [], results: [] }]),
      "operation 0: operations: expected at least one",
    ],
    [
      "a request with too many operations",
      file([{ ...good, operations: Array(10_001).fill("") }]),
      /operation 0: operations: expected at most 10000 entries/,
    ],
    ["a file with too many requests", file(Array(200_001).fill(0)), /^operations: expected at most 200000 entries, got 200001$/],
    ["a number as `readOnly`", file([{ ...good, readOnly: 0 }]), "operation 0: readOnly: expected true or false, got 0"],
    [
      "an infinite time",
      file([good]).replace('"invoked":1', '"invoked":1e999'),
      "operation 0: invoked: expected a finite number, got null",
    ],
    ["a time that is a string", file([{ ...good, returned: "2" }]), 'operation 0: returned: expected a finite number, got "2"'],
    [
      "an answer that comes before the request",
      file([{ ...good, returned: 0 }]),
      "operation 0: returned: 0 is earlier than invoked, 1",
    ],
    [
      "an answer that comes one nanosecond before the request",
      file([good]).replace('1,"returned":2', '1798345000000000002,"returned":1798345000000000001'),
      "operation 0: returned: 1798345000000000001 is earlier than invoked, 1798345000000000002",
    ],
    ["a field that appears twice", file([good]).replace('"id":1', '"id":1,"id":2'), /^line 1: "id" appears twice/],
    [
      "a wrong field, and names its line",
      file([good, { ...good, id: -1 }]).replaceAll('{"client', '\n{"client'),
      /^operation 1 \(line 3\): id/,
    ],
    ["an answer without a time", file([{ ...good, returned: null }]), /operation 0: results: expected null if and only if/],
    ["a return time without an answer", file([{ ...good, results: null }]), /operation 0: results: expected null if and only if/],
    [
      "a request with a missing result",
      file([{ ...good, results: [] }]),
      "operation 0: results: expected one for each of the 1 operations, got 0",
    ],
    [
      "a result that is not an object",
      file([{ ...good, results: ["1"] }]),
      'operation 0: results[0]: expected an object, got "1"',
    ],
    ["a result without `ok`", file([{ ...good, results: [{ value: "1" }] }]), "operation 0: results[0] has no field ok"],
    [
      "a result whose `ok` is a string",
      file([{ ...good, results: [{ ok: "yes", value: "1" }] }]),
      'operation 0: results[0]: ok: expected true or false, got "yes"',
    ],
    [
      "a result whose `value` is a number",
      file([{ ...good, results: [{ ok: true, value: 1 }] }]),
      "operation 0: results[0]: value: expected a string, got 1",
    ],
    [
      "an id that the client has already used",
      file([good, { ...good, invoked: 3, returned: 4 }]),
      "operation 1: id: client 0 already used 1 for operation 0",
    ],
    ["a long string as a client, and quotes only its start", file([{ ...good, client: "x".repeat(10_000) }]), /got "x{59}…$/],
  ];
  for (const [title, text, error] of cases)
    it(`rejects ${title}`, () => {
      if (typeof error === "string") expect(errorOf(text)).to.equal(error);
      else expect(errorOf(text)).to.match(error);
    });

  it("never throws, whatever JSON the file contains", async () => {
    await fc.assert(
      fc.property(fc.json(), fc.jsonValue(), (text, value) => {
        expect(parseHistory(text)).to.have.property("ok");
        expect(parseHistory(file(value))).to.have.property("ok");
        expect(parseHistory(file([{ ...good, results: value }]))).to.have.property("ok");
      }),
      { numRuns: 500 },
    );
  });
});
