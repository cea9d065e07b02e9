import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Folders } from "../../replica/test/support/folders.ts";
import { decodeText, LineDecoder, TextError } from "../src/decode.ts";
import { replaceFile } from "../src/files.ts";

const UTF_8_MARK = Buffer.from([0xef, 0xbb, 0xbf]);
const TEXT = "set city Zürich\r\nget city\n";

/** Returns the message of the error, which must be a TextError. */
function problemOf(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    expect(error).to.be.instanceOf(TextError);
    return (error as TextError).message;
  }
  return expect.fail("it was accepted");
}

/** Decodes the text in pieces of `size` bytes. */
function linesOf(bytes: Buffer, size: number): string[] {
  const decoder = new LineDecoder();
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += size) lines.push(...decoder.add(bytes.subarray(at, at + size)));
  return [...lines, ...decoder.end()];
}

describe("text from people", () => {
  const utf16 = Buffer.from(`\ufeff${TEXT}`, "utf16le");
  const saved: Readonly<Record<string, Buffer>> = {
    "UTF-8": Buffer.from(TEXT),
    "UTF-8 with a byte-order mark": Buffer.concat([UTF_8_MARK, Buffer.from(TEXT)]),
    "little-endian UTF-16 with a byte-order mark": utf16,
    "big-endian UTF-16 with a byte-order mark": Buffer.from(utf16).swap16(),
  };
  for (const [name, bytes] of Object.entries(saved))
    it(`is read from ${name}, at once or in pieces`, () => {
      expect(decodeText(bytes)).to.equal(TEXT);
      for (const size of [1, 2, 7, 1000]) expect(linesOf(bytes, size)).to.deep.equal(["set city Zürich", "get city"]);
    });

  it("is refused in any other encoding, with the line and the column", () => {
    const latin1 = Buffer.from("a\nü\ufffd Z", "utf8");
    const bytes = Buffer.concat([latin1, Buffer.from("\xfcrich\n", "latin1")]);
    const place = "line 2, column 5 is not UTF-8; save or send the text as UTF-8";
    expect(problemOf(() => decodeText(bytes))).to.equal(place);
    for (const size of [1, 3, 1000]) expect(problemOf(() => linesOf(bytes, size))).to.equal(place);
    expect(problemOf(() => decodeText(Buffer.from("get x", "utf16le")))).to.match(/^line 1, column 2 contains a zero byte/);
  });

  it("can use the line breaks of any system", () => {
    for (const end of ["\n", "\r\n", "\r"])
      expect(linesOf(Buffer.from(["a", "", "b\u2028c", "d"].join(end)), 1)).to.deep.equal(["a", "", "b\u2028c", "d"]);
  });
});

describe("replacing a file", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("does not disturb a process in another container that has the same process id", () => {
    const folder = folders.make();
    const theirs = `file.new-${process.pid}`;
    writeFileSync(join(folder, theirs), "theirs");
    replaceFile(join(folder, "file"), "ours");
    const files = readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]);
    expect(Object.fromEntries(files)).to.deep.equal({ file: "ours", [theirs]: "theirs" });
  });

  it("leaves no temporary file behind if it fails", () => {
    const folder = folders.make();
    mkdirSync(join(folder, "file"));
    expect(() => replaceFile(join(folder, "file"), "ours")).to.throw("EISDIR");
    expect(readdirSync(folder)).to.deep.equal(["file"]);
  });
});
