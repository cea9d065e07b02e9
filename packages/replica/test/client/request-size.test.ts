import { expect } from "chai";
import { whyTooLarge } from "../../src/client/request-failures.ts";
import { DEFAULT_LIMITS } from "../../src/index.ts";

describe("the size check for requests", () => {
  const limits = { ...DEFAULT_LIMITS, operationBytesMax: 10, batchOperationsMax: 3, batchBytesMax: 20 };

  for (const [what, operations, why] of [
    ["accepts operations that just fit", ["0123456789", "0123456789"], null],
    ["refuses too many operations", ["a", "b", "c", "d"], "a request can have at most 3 operations, but this one has 4"],
    ["refuses an operation that is too long", ["0123456789a"], "an operation can have at most 10 bytes, but this one has 11"],
    ["counts bytes, not characters", ["ééééé", "éééééé"], "an operation can have at most 10 bytes, but this one has 12"],
    [
      "refuses operations that are too long in total",
      ["0123456789", "0123456789", "a"],
      "a request can have at most 20 bytes, but this one has 21; split it into several requests",
    ],
  ] as const)
    it(what, () => {
      expect(whyTooLarge(operations, limits)).to.equal(why);
    });
});
