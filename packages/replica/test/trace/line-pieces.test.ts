import { expect } from "chai";
import * as fc from "fast-check";
import { anyLengthText } from "../../../../test/support/long-texts.ts";
import { lineOf } from "../../src/trace/format.ts";
import { linePieces, piecesBytesMax, writePieces } from "../../src/trace/line-pieces.ts";

const invoked = (operations: readonly string[]) =>
  ({ at: 1.5, kind: "invoked", client: 0, timestamp: 1, operations, readOnly: false }) as const;

describe("the pieces of an event's line", () => {
  it("have the same bytes as the event's JSON, even if an operation looks like a gap", async () => {
    const operation = fc.oneof({ arbitrary: anyLengthText, weight: 9 }, fc.constantFrom("\0gap", '"\0gap"', "\\u0000gap"));
    await fc.assert(
      fc.property(fc.array(operation, { maxLength: 4 }).map(invoked), (event) => {
        const pieces = linePieces(event);
        const buffer = Buffer.alloc(piecesBytesMax(pieces));
        const written = buffer.subarray(0, writePieces(buffer, 0, pieces));
        expect(written.equals(Buffer.from(lineOf(event)))).to.equal(true);
      }),
      { numRuns: 500 },
    );
  });

  it("include a long operation as it is", () => {
    const operation = `set k ${"é".repeat(5000)}`;
    expect(linePieces(invoked(["get k", operation]))).to.include(operation);
  });
});
