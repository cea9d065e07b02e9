import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { simulate } from "@bft/sim";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.ts";
import { differenceFrom, parseTranscript, tracedRun, writeTranscript } from "../src/transcript/transcript.ts";

const folder = ["packages", "sim", "test", "scenarios"] as const;
const files = readdirSync(inProject(...folder)).filter((file) => file.endsWith(".txt"));
/** PBFT on one page, as `bft sim replay` finds it in the folder of the project. */
const page: string = "./packages/core/src/protocols/one-file/pbft.ts";
addProtocol(
  page,
  ((await import(inProject("packages/core/src/protocols/one-file/pbft.ts"))) as { readonly default: CustomProtocol }).default,
);
/** Writes the current results into the files. Read the diff before you commit it. */
const updates = process.env["UPDATE_TRANSCRIPTS"] === "1";

describe("recorded scenarios", () => {
  it("are present in the test folder", () => expect(files).to.not.be.empty);

  for (const file of files) {
    it(file.replace(/\.txt$/, "").replaceAll("-", " "), () => {
      const path = inProject(...folder, file);
      const text = readFileSync(path, "utf8");
      const parsed = parseTranscript(text);
      if (!parsed.ok) expect.fail(`${path}, ${parsed.error}`);
      const { transcript } = parsed;
      const run = tracedRun(transcript.plan, simulate);
      if (updates) {
        const trace = transcript.trace === null ? null : run.trace;
        writeFileSync(path, writeTranscript({ ...transcript, violated: run.report.violation?.checker ?? null, trace }));
        return;
      }
      const difference = differenceFrom(transcript, run);
      if (difference !== null)
        expect.fail(
          `${difference}; see all of it: bft sim replay ${path}; if it should be so now: UPDATE_TRANSCRIPTS=1 npm test -- packages/sim/test/scenarios.long.test.ts`,
        );
      // A file that a person wrote can have comments. Rewriting it removes them, but must not change anything else.
      expect(writeTranscript(transcript)).to.equal(text.replace(/^#.*\n/gm, ""));
    });
  }
});
