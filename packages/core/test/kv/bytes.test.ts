import { isWireText, keyBytes, keyText, valueBytes, valueText } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../test/support/characters.ts";

const utf8 = (text: string) => new Uint8Array(Buffer.from(text));
/** Random bytes, random text, and bytes that look like our own encoding. */
const bytes = fc.oneof(
  fc.uint8Array({ maxLength: 40 }),
  fc.string({ unit: anyCharacter, maxLength: 20 }).map(utf8),
  fc.uint8Array({ maxLength: 20 }).map((inner) => utf8(`base64:${Buffer.from(inner).toString("base64")}`)),
);

describe("storing arbitrary bytes in a state that holds only text", () => {
  for (const [title, text, expected] of [
    ["text is stored unchanged", "größe:1 ✓\n", "größe:1 ✓\n"],
    ["text that only looks like base64 is stored unchanged", "base64:eA==", "base64:eA=="],
    ["text that begins with a byte order mark is stored as base64", "\ufeffa", "base64:77u/YQ=="],
    ["control characters are stored as base64 to keep results short", "\0", "base64:AA=="],
    ["text that would decode to other bytes is stored as base64", "base64:AA==", "base64:YmFzZTY0OkFBPT0="],
  ] as const)
    it(title, () => {
      expect(valueText(utf8(text))).to.equal(expected);
    });

  it("the text for a key is never empty and has no spaces", () => {
    expect([utf8("user:1"), utf8("my key"), utf8("")].map(keyText)).to.deep.equal(["user:1", "base64:bXkga2V5", "base64:"]);
  });

  it("keys and values come back unchanged", async () => {
    await fc.assert(
      fc.property(bytes, (each) => {
        expect(keyBytes(keyText(each))).to.deep.equal(each);
        expect(valueBytes(valueText(each))).to.deep.equal(each);
        for (const text of [keyText(each), valueText(each)]) expect(isWireText(`s/${text}`)).to.equal(true);
        expect(keyText(each)).to.match(/^[^ ]+$/);
      }),
      { numRuns: 2000 },
    );
  });

  it("every key in an operation survives conversion to bytes and back", async () => {
    const key = fc
      .oneof(fc.string({ unit: anyCharacter }), bytes.map(keyText))
      .filter((text) => /^[^ ]+$/u.test(text) && text.isWellFormed());
    await fc.assert(
      fc.property(key, (text) => {
        expect(keyText(keyBytes(text))).to.equal(text);
      }),
      { numRuns: 2000 },
    );
  });
});
