import { readFileSync } from "node:fs";
import { deserialize } from "node:v8";
import { brotliDecompressSync } from "node:zlib";
import { expect } from "chai";
import { filmedCommands } from "../../../../test/support/readme.ts";
import type { Frame } from "../../src/picture/svg-screen.ts";
import { lineText } from "../../src/terminal/line.ts";
import { FILM, filmOf, framesOf, RECORDING, type Recording } from "./film.ts";

const STALE = "the film is out of date; make it again with: npm run examples -- film";

describe("the film in README.md", () => {
  let recording: Recording;
  let frames: readonly Frame[];

  before(STALE, () => {
    recording = deserialize(brotliDecompressSync(readFileSync(RECORDING)));
    frames = framesOf(recording);
  });

  it("shows the commands of README's first block, up to the lie", () => {
    const typed = recording.moments.flatMap(({ action }) => (action.kind === "typed" ? action.line : []));
    expect(typed, STALE).to.deep.equal(filmedCommands().map(({ line }) => line));
  });

  it("is what the dashboard draws today", () => {
    expect(readFileSync(FILM, "utf8") === filmOf(recording, frames), STALE).to.equal(true);
  });

  it("shows a new primary, reaches the lie within 15 s, and shows why it failed", () => {
    const textOf = ({ lines }: Frame) => lines.map(lineText).join(" ").replace(/ +/g, " ");
    const firstWith = (words: string) => frames.find((frame) => textOf(frame).includes(words))?.atMs;
    expect(firstWith("replica 1 became the primary of view 1")).to.be.a("number");
    expect(firstWith("Replica 1 lies")).to.be.at.most(15_000);
    expect(firstWith("The lie failed")).to.be.a("number");
  });
});
