import { CALM, drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";

/** Returns why the others refused messages of a liar whose commits only some of them accept. */
function refusedIn(auth: "signatures" | "macs"): ReadonlySet<string> {
  const reasons = new Set<string>();
  const plan = drawPlan(1, { ...CALM, f: 1, clients: 1, requests: 10, liars: 1, behaviour: "split-macs", auth });
  const { violation } = simulate(plan, (event) => {
    if (event.kind === "lost") reasons.add(event.because);
  });
  expect(violation).to.equal(null);
  return reasons;
}

describe("the simulated network", () => {
  it("refuses an invalid MAC or signature, as a real replica does", () => {
    expect(refusedIn("macs")).to.include("mac-invalid").and.not.include("signature-invalid");
    expect(refusedIn("signatures")).to.include("signature-invalid").and.not.include("mac-invalid");
  });
});
