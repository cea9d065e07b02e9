// Whether a search reaches a hard flaw within its limit depends on its seed, and each change to the search gives a seed other
// runs. So CI replays the run that the search once found, which tests the simulator and its checkers. The nightly tier searches.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Finding } from "@bft/search";
import { parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { scaled } from "./profile.ts";
import { inProject } from "./project.ts";

/** The verb for the title of a test that calls `knownFinding`. */
export const FINDS = scaled("replays", "finds");

/**
 * Replays `test/regression/findings/<name>.txt` in CI, and calls `search` in the nightly tier. With UPDATE_TRANSCRIPTS=1,
 * it first writes that file from the result of `search`. The caller must have added the protocol.
 */
export function knownFinding(name: string, search: () => Finding | null): Finding {
  const file = inProject("test", "regression", "findings", `${name.replace(/\W+/g, "-")}.txt`);
  const searched = () => search() ?? expect.fail(`the search has not found ${name}`);
  if (process.env["UPDATE_TRANSCRIPTS"] === "1") {
    const { plan, violation } = searched();
    writeFileSync(file, writeTranscript({ purpose: violation.what, plan, violated: violation.checker, trace: null }));
    return replayed(file);
  }
  return scaled(() => replayed(file), searched)();
}

function replayed(file: string): Finding {
  if (!existsSync(file)) expect.fail(`${file} is missing; to write it, run the test with UPDATE_TRANSCRIPTS=1`);
  const parsed = parseTranscript(readFileSync(file, "utf8"));
  if (!parsed.ok) return expect.fail(`${file}: ${parsed.error}`);
  const { plan, violated } = parsed.transcript;
  const violation = simulate(plan).violation ?? expect.fail(`the run in ${file} shows no violation`);
  expect(violation.checker, file).to.equal(violated);
  return { plan, violation };
}
