import { addProtocol } from "@bft/core/protocols";
import { parseTranscript } from "@bft/sim";
import { expect } from "chai";
import { primaryBackup } from "../../../../test/support/primary-backup.ts";
import { type Counterexample, explainPlan, signatureOf } from "../../src/index.ts";

const DEAF_LEADER = `protocol: ./stubborn-leader.js

script:
    0 ms  client 0 submits "set x a"
  100 ms  end of faults; 1, 2 must finish; 0 receive nothing`;

describe("the report of a leader that stays deaf", () => {
  const planOf = () => {
    const parsed = parseTranscript(DEAF_LEADER);
    if (!parsed.ok) throw new Error(JSON.stringify(parsed));
    return parsed.transcript.plan;
  };
  let report: Counterexample;
  const text = () => report.scenes.flatMap(({ beats }) => beats.map((each) => each.text)).join("\n");

  before(() => {
    addProtocol("./stubborn-leader.js", primaryBackup("beats unheard"));
    report = explainPlan(planOf()) as Counterexample;
  });

  it("names the fault that lasts, and says that a protocol need not promise to survive it", () => {
    expect(text()).to.contain("Nothing reaches replica 0 any more").and.contain("tolerates only crashes need not survive that");
    expect(text()).to.contain("To leave that fault out, mark this finding of bft test as known");
    expect(report.headline).to.not.contain("all messages arrive");
  });

  it("gets another id than a stall without that fault", () => {
    expect(signatureOf(planOf(), report.violation).needs).to.deep.equal(["one-way links"]);
  });
});
