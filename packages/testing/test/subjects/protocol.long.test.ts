import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { simulate } from "@bft/sim";
import { worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { scripted, timer } from "../../../sim/test/program/scripted.js";
import { identified, type SimulatedFinding } from "../../src/simulated/finding.js";
import { campaignOf } from "../../src/simulated/searches.js";
import { GivenFindings, testIn } from "./support.js";

describe("the search of bft test", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-route-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("names the findings that it had no time to shrink", async () => {
    const { core } = scripted("decides alone", ({ type }, id) =>
      type === "init" ? [timer(10)] : [{ do: "decide", height: 1, value: `block ${id}` }],
    );
    const plan = worldOf(core.name, 1, {});
    const found = identified({ plan, violation: simulate(plan).violation ?? expect.fail("no violation") });
    const notesAfter = async (workMs: number) =>
      (await testIn(path.join(folder, `${workMs}`), new GivenFindings(core.name, [found], workMs))).notes.join();
    expect(await notesAfter(0.001))
      .to.include(`shrinking ${found.id}`)
      .and.include("bft sim shrink");
    expect(await notesAfter(10_000)).to.equal("");
  });

  it("gets the route of a kept finding whose script no longer applies", async () => {
    const protocol = "./routed.ts";
    addProtocol(protocol, FLAWED["dbft"]?.(false) as CustomProtocol);
    const routed: SimulatedFinding[] = [];
    const order = { fixed: { protocol, f: 1, without: ["liveness"] }, options: { seed: 1, bound: null } };
    const campaign = campaignOf(order, {
      now: () => 0,
      onFound: (each) => each.route && routed.push(identified(each)),
      onUnconfirmed() {},
    });
    for (let i = 0; i < 10_000 && routed.length === 0; i++) campaign.step();
    const found = routed[0] ?? expect.fail("nothing was found");
    const { findings } = await testIn(folder, new GivenFindings(protocol, [found]));
    const file = `${findings[0]?.file}`;
    writeFileSync(file, readFileSync(file, "utf8").replaceAll("\n", "\r\n"));

    const later = new GivenFindings("tendermint");
    await testIn(folder, later);
    expect(later.stale.map(({ route }) => route)).to.deep.equal([found.route]);
  });
});
