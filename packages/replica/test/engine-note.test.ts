import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { ENGINE } from "../src/processes/process-file.ts";
import { noteEngine, refuseChangedResults } from "../src/replica/engine-note.ts";

describe("a replay of a user's service", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "bft-engine-"));
  });
  after(() => rmSync(folder, { recursive: true }));

  function replayAfter(engine: string, state: string | null) {
    const file = join(folder, "engine.json");
    noteEngine(file, state);
    writeFileSync(file, readFileSync(file, "utf8").replace(ENGINE, engine));
    return () => refuseChangedResults(file, () => "a");
  }

  it("must reach the same state if Node.js has changed", () => {
    expect(replayAfter("other", "a")).not.to.throw();
    expect(replayAfter("other", "b")).to.throw("gives other results");
    expect(replayAfter("other", null)).to.throw("after a crash");
    expect(replayAfter(ENGINE, null)).not.to.throw();
  });
});
