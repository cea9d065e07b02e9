import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { differenceFrom, parseTranscript, simulate, tracedRun } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";

describe("The protocol that bft new protocol --tolerates lies writes", () => {
  const folder = mkdtempSync(join(tmpdir(), "bft-template-"));
  after(() => rmSync(folder, { recursive: true }));

  it("§4.5.2: brings replicas from different views into one, and answers", () => {
    const file = join(folder, "careful.ts");
    copyFileSync(inProject("packages", "core", "src", "protocols", "one-file", "pbft.ts"), file);
    allowCustomModules();
    const text = readFileSync(inProject("packages", "cli", "test", "new", "replicas-in-different-views.txt"), "utf8");
    const parsed = parseTranscript(text.replace("./careful.js", file));
    if (!parsed.ok) expect.fail(parsed.error);
    const run = tracedRun(parsed.transcript.plan, simulate);
    expect(differenceFrom(parsed.transcript, run)).to.equal(null);
    expect(run.report.stats.crashes).to.be.above(2);
  });
});
