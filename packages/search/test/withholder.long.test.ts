import { addProtocol } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { inWords, parseTranscript } from "@bft/sim";
import { workSoFar } from "@bft/sim/work";
import { expect } from "chai";
import { defaultExportOf, oneFileSource } from "../../../test/support/one-file.ts";
import { finished } from "../../sim/src/base/pausable.ts";
import { confirmOnSmallest } from "../src/targets/plain/confirm.ts";
import { Setting } from "../src/targets/plain/setting.ts";
import { votesBlindly } from "../src/targets/plain/timely/withholder.ts";

const BLIND = "./blind.js";

/** PBFT on one page, but its replicas prepare and commit a digest without its batch. */
async function addBlindProtocol(): Promise<void> {
  const edits = [
    [/if \(batch === null\)\s+return false;/, ""],
    ["digest === null || batch === null ||", "digest === null ||"],
    ["const committed = proof &&", "const committed = proof?.batch &&"],
  ] as const;
  const source = oneFileSource("pbft");
  const code = edits.reduce((text, [before, after]) => text.replace(before, after), source);
  addProtocol(BLIND, await defaultExportOf(code));
}

describe("a digest whose batch nobody has", () => {
  before(addBlindProtocol);

  it("is proposed only to replicas that vote for it, and finding that out changes no other search", () => {
    const settings = [BLIND, "hotstuff", "tendermint"].map((protocol) => new Setting({ protocol, f: 1 }));
    const work = workSoFar();
    expect(settings.map(votesBlindly)).to.eql([true, false, false]);
    expect(workSoFar()).to.equal(work);
  });

  it("makes a stall that the search finds", () => {
    const search = viewSearchFor({ protocol: BLIND, f: 1 }, { seed: 1 });
    let found: Finding | null = null;
    while (found === null && search.views < 2_000) found = search.next();
    const { plan, violation } = found ?? expect.fail("nothing was found");
    expect(violation.checker).to.equal("liveness");
    const unknown = new Setting({ protocol: BLIND, f: 1 }).hash("a batch that nobody has");
    expect(JSON.stringify(inWords(plan))).to.match(new RegExp(`${unknown}|nobody has`));
  });

  it("makes a stall of seven replicas that is confirmed on four", () => {
    const parsed = parseTranscript(`protocol: ${BLIND}
      f: 2
      liars: 0 silent, 1 silent
      script:
      0 ms  client 0 submits "set x a"
      0 ms  liar 0 tells 2, 3, 4, 5, 6: pre-prepare {view: 0, seq: 1, digest: {$hash: "nothing"}, batch: null}
      1 ms  end of faults; clients are idle`);
    const { plan } = parsed.ok ? parsed.transcript : expect.fail(parsed.error);
    const found = finished(confirmOnSmallest(plan));
    expect([plan.replicas, found?.plan.replicas, found?.violation.checker]).to.eql([7, 4, "liveness"]);
  });
});
