import { readFileSync } from "node:fs";
import { addProtocol } from "@bft/core/protocols";
import { signatureOf } from "@bft/counterexamples";
import { HarmSearch } from "@bft/search";
import { keptTranscript } from "@bft/sim";
import { identified } from "@bft/testing/simulated/finding";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { describeFinding } from "../../src/explore/finding-lines.ts";
import { lineText } from "../../src/terminal/line.ts";

describe("the search of bft test", () => {
  it("gives a finding the id of its transcript, even if a lie quotes votes that only a restart has caused", async () => {
    const protocol = "./forgets-its-lock.js";
    const source = readFileSync(inProject("test", "fixtures", "protocols", "jolteon.js"), "utf8");
    const forgetful = source.replaceAll("my.high", "high").replace("const my =", "let high = null; const my =");
    addProtocol(protocol, (await import(`data:text/javascript,${encodeURIComponent(forgetful)}`)).default);
    const search = new HarmSearch({ protocol, f: 1 }, { seed: 3, bound: null, mayGrow: true }, () => 0);
    let found = search.step();
    for (let i = 0; i < 10_000 && found === null; i++) found = search.step();
    if (found === null) expect.fail("nothing was found");
    const { plan, violation } = found;
    const { id, needs } = identified(found);
    expect(needs).to.include("restarts");
    expect(identified({ plan: keptTranscript("", plan, violation).plan, violation }).id).to.equal(id);
    expect(describeFinding(found).counterexample.map(lineText).join(" ")).to.match(/Replica \d restarts/);
    expect(signatureOf(plan, violation).needs, "this seed must give such a lie").to.deep.equal(["lies"]);
  });
});
