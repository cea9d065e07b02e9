import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect } from "chai";
import { readUpTo } from "../src/files.ts";

describe("reading a file up to a limit", () => {
  it("takes a file of exactly that size, and gives up on a larger or an endless one", () => {
    const file = fileURLToPath(import.meta.url);
    const bytes = readFileSync(file);
    expect(readUpTo(file, bytes.length)).to.deep.equal(bytes);
    expect(readUpTo(file, bytes.length - 1)).to.equal(null);
    expect(readUpTo("/dev/zero", 1 << 20)).to.equal(null);
  });
});
