import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";

describe("bft play", () => {
  it("prints the address of its page if the system finds no browser", () => {
    const folder = mkdtempSync(join(tmpdir(), "bft-play-"));
    try {
      for (const opener of ["xdg-open", "open"]) writeFileSync(join(folder, opener), "#!/bin/sh\nexit 3\n", { mode: 0o755 });
      const play = ["-c", '"$@" 2>&1', "sh", process.execPath, inProject("packages", "cli", "bin", "bft.js"), "play"];
      const said = execFileSync("/bin/sh", play, { cwd: folder, env: { PATH: folder, DISPLAY: ":99" }, encoding: "utf8" });
      expect(said).to.match(/^open it in a browser to play: file:\/\/.*bft-play\.html$/m);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
