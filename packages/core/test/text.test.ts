import { utf8Length } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { anyCharacter } from "../../../test/support/characters.ts";
import { quotedLength } from "../src/base/wire/text.ts";

describe("quotedLength", () => {
  it("returns the number of bytes in the output of `JSON.stringify`", async () => {
    const controls = String.fromCharCode(...Array(0xa0).keys());
    for (const text of ["", "a", controls, "é€😀", '"\\"']) expect(quotedLength(text)).to.equal(utf8Length(JSON.stringify(text)));
    await fc.assert(
      fc.property(fc.string({ unit: anyCharacter }), (text) => quotedLength(text) === utf8Length(JSON.stringify(text))),
    );
  });
});
