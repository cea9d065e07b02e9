import { readFileSync } from "node:fs";
import { Board } from "@bft/counterexamples/board";
import { movesIn } from "@bft/counterexamples/board-moves";
import { BOARD_LEVELS } from "@bft/play";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.js";
import { addTemplate, boardOf } from "./levels.js";

// The page of 0.9.0 has saved these transcripts, while its address was the link with the same level.

const read = (file: string) => readFileSync(inProject("packages", "cli", "test", "play", "boards-0.9.0", file), "utf8");
const scriptIn = (transcript: string) => /^script:$.*end of faults/ms.exec(transcript)?.[0] ?? expect.fail("no script");

describe("a board of 0.9.0", () => {
  for (const link of read("links.txt").trim().split("\n")) {
    const fields = new URLSearchParams(link.slice(1));
    const name = fields.get("board") ?? "";

    it(`has the same run from its link and from its saved file: ${name}`, async () => {
      const level = BOARD_LEVELS.find((each) => each.name === name) ?? expect.fail();
      const saved = read(`${name}.txt`);
      const linked = (await boardOf(level)).play(movesIn(JSON.parse(fields.get("moves") ?? "")) ?? expect.fail());
      const opened = new Board(saved.replace(`./${name}.ts`, await addTemplate(name))).play([]);
      expect(scriptIn(linked.transcript())).to.equal(scriptIn(saved));
      for (const { picture } of [linked, opened]) expect(saved).to.include(`purpose: ${picture.verdict.text}\n`);
    });
  }
});
