import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { HarmSearch } from "@bft/search";
import { keptTranscript, signatureOf } from "@bft/sim";
import { prepareFolder } from "@bft/testing/folder/files";
import { identified, type SimulatedFinding } from "@bft/testing/simulated/finding";
import { huntOf } from "@bft/testing/simulated/searches";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.js";
import { violationLines } from "../../src/explore/finding-lines.js";
import { lineText } from "../../src/terminal/line.js";
import { Findings } from "../../src/test/findings.js";

describe("the search of bft test", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-hunt-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("gives a finding the id of its transcript, even if a lie quotes votes that only a restart has caused @long", async () => {
    const protocol = "./forgets-its-lock.js";
    const source = readFileSync(inProject("test", "yardstick", "protocols", "jolteon.js"), "utf8");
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
    expect(violationLines(found).map(lineText).join(" ")).to.match(/Replica \d restarts/);
    expect(signatureOf(plan, violation).needs, "this seed must give such a lie").to.deep.equal(["lies"]);
  });

  it("gets the route of a kept finding whose script no longer applies", async () => {
    const protocol = "./routed.ts";
    addProtocol(protocol, FLAWED["dbft"]?.(false) as CustomProtocol);
    const routed: SimulatedFinding[] = [];
    const hunt = huntOf({ protocol, f: 1, without: ["liveness"] }, { seed: 1, bound: null }, [], {
      now: () => 0,
      onFound: (each) => each.route && routed.push(identified(each)),
      onUnconfirmed() {},
    });
    for (let i = 0; i < 10_000 && routed.length === 0; i++) hunt.step();
    const found = routed[0] ?? expect.fail("nothing was found");
    const sighting = found;
    prepareFolder(folder);
    const first = new Findings(folder, protocol, []);
    first.add(sighting);
    const file = path.join(folder, "findings", `${first.finish(new Map())[0]?.file}`);
    writeFileSync(file, readFileSync(file, "utf8").replaceAll("\n", "\r\n"));

    const later = new Findings(folder, "tendermint", []);
    await later.replayKept(
      () => false,
      () => {},
    );
    expect(later.stale.map(({ route }) => route)).to.deep.equal([sighting.route]);
  });
});
