import { deepStrictEqual } from "node:assert";
import { bytesEqual, decodeWire, encodeWire, fromHex, utf8Length, type WireValue, wireInteger } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { anyLengthText } from "../../../test/support/long-texts.ts";
import { SEEDS } from "../../../test/support/profile.ts";
import { quotedLength } from "../src/base/wire/text.ts";
import { plainDecode } from "./support/plain-decoder.ts";

function plainUtf8Length(text: string): number {
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x800 && (unit < 0xd800 || unit > 0xdfff)) bytes += 2;
    else if (unit >= 0x80) bytes += 1;
  }
  return bytes;
}

function plainQuotedLength(text: string): number {
  let bytes = 2 + plainUtf8Length(text);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x20) bytes += "\b\t\n\f\r".includes(text.charAt(i)) ? 1 : 5;
    else if (unit === 0x22 || unit === 0x5c) bytes += 1;
  }
  return bytes;
}

const { wireValue } = fc.letrec<{ wireValue: WireValue }>((tie) => ({
  wireValue: fc.oneof(
    { maxDepth: 4 },
    fc.oneof(fc.nat(300), fc.nat(), fc.maxSafeNat()).map(wireInteger),
    anyLengthText,
    fc.uint8Array(),
    fc.array(fc.nat(), { minLength: 30, maxLength: 35 }),
    fc.constantFrom(true, false, null),
    { arbitrary: fc.array(tie("wireValue"), { maxLength: 4 }), weight: 3 },
  ),
}));

/** Overlong forms, a surrogate, a code point that is too large, a byte order mark, and the heads of long numbers. */
const AWKWARD = ["c080", "e08080", "eda080", "f4908080", "efbbbf", "1800", "1bff"].map(fromHex);
const patch = fc.tuple(fc.nat(), fc.oneof(fc.uint8Array({ minLength: 1, maxLength: 2 }), fc.constantFrom(...AWKWARD)));

describe("the fast paths for bytes agree with plain loops", () => {
  it("on the size of a string, with and without quotes", async () => {
    await fc.assert(
      fc.property(anyLengthText, (text) => {
        expect(utf8Length(text)).to.equal(plainUtf8Length(text));
        expect(quotedLength(text)).to.equal(plainQuotedLength(text));
      }),
      { numRuns: 1000 },
    );
  });

  it("on each ASCII character in a long string", () => {
    for (let code = 0; code < 0x80; code++) {
      const text = String.fromCharCode(code).padStart(3000);
      expect(quotedLength(text)).to.equal(plainQuotedLength(text));
    }
  });

  it("on a difference in any byte, at any alignment", () => {
    for (let length = 254; length < 262; length++) {
      const bytes = Uint8Array.from({ length }, (_, i) => i);
      const other = Uint8Array.of(...bytes, ...bytes, 7).subarray(length, -1);
      for (const [at, byte] of bytes.entries()) {
        other[at] = byte ^ 0x80;
        expect(bytesEqual(bytes, other)).to.equal(false);
        other[at] = byte;
      }
      expect(bytesEqual(bytes, other)).to.equal(true);
    }
  });

  it("on the value of a payload, or the reason to refuse it", async () => {
    const outcomes = new Set<string>();
    const anyLimits = fc.record({ depthMax: fc.nat(5), itemsMax: fc.nat(60) });
    for (const seed of SEEDS)
      await fc.assert(
        fc.property(wireValue, fc.array(patch, { maxLength: 2 }), anyLimits, (value, patches, limits) => {
          const bytes = encodeWire(value);
          for (const [place, others] of patches) {
            const at = place % bytes.length;
            bytes.set(others.subarray(0, bytes.length - at), at);
          }
          const decoded = decodeWire(bytes, limits);
          deepStrictEqual(decoded, plainDecode(bytes, limits));
          outcomes.add(decoded.ok ? "ok" : decoded.error.code);
        }),
        { seed, numRuns: 3000 },
      );
    expect(outcomes, "success, and all eight reasons").to.have.lengthOf(9);
  });
});
