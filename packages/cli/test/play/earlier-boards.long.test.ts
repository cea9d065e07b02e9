import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Board } from "@bft/counterexamples/board";
import { movesIn } from "@bft/counterexamples/board-moves";
import { BOARD_LEVELS } from "@bft/play";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { addTemplate, boardOf } from "./levels.ts";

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

describe("bft play with a transcript whose protocol is missing", () => {
  function played(transcript: string) {
    const folder = mkdtempSync(join(tmpdir(), "bft-play-"));
    try {
      writeFileSync(join(folder, "saved.txt"), transcript);
      const args = [inProject("packages", "cli", "bin", "bft.js"), "play", "saved.txt", "--no-open"];
      return spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  it("opens a level that 0.9.0 has saved, and says which code it uses", () => {
    const { status, stdout } = played(read("no-signatures.txt"));
    expect(status).to.equal(0);
    expect(stdout).to.match(/there is no \.\/no-signatures\.ts, so the board uses a new copy .*no-signatures\.ts/);
  });

  it("doesn't take the template for a user's own file of the same name", () => {
    const { status, stderr } = played(
      'protocol: ./pbft.ts\nf: 1\nreplicas: 4\nscript:\n0 ms  client 0 submits "set x a"\n9 ms  end of faults; none must finish',
    );
    expect(status).to.equal(2);
    expect(stderr).to.include("there is no file ./pbft.ts");
  });
});
