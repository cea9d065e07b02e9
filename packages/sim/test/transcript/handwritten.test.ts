import { parseTranscript, type Transcript, writeTranscript } from "@bft/sim";
import { expect } from "chai";

function read(text: string): Transcript {
  const parsed = parseTranscript(text);
  return parsed.ok ? parsed.transcript : expect.fail(parsed.error);
}

describe("a transcript with stakes that doesn't say who leads", () => {
  const TEXT = "protocol: tendermint\nstakes: 1, 2, 2, 3\nscript:\n0 ms  end of faults\nexpect: holds\n";
  const leadersIn = (text: string) => read(text).plan.settings.leaders ?? "by-stake";

  it("has the leaders of bft up if a person has written it", () => {
    expect(leadersIn(TEXT)).to.equal("by-stake");
    expect(leadersIn(writeTranscript(read(TEXT)))).to.equal("by-stake");
  });

  it("keeps its leaders by head if an earlier release has saved it, also when it is written again", () => {
    const saved = `${TEXT}course: 0/4/ed3bceb5 end\n`;
    expect(leadersIn(saved)).to.equal("by-head");
    expect(leadersIn(writeTranscript({ purpose: "again", plan: read(saved).plan, violated: null, trace: null }))).to.equal(
      "by-head",
    );
  });
});
