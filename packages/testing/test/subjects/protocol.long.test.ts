import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { simulate } from "@bft/sim";
import { worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { scripted, timer } from "../../../sim/test/program/scripted.ts";
import { identified, type SimulatedFinding } from "../../src/simulated/finding.ts";
import { campaignOf } from "../../src/simulated/searches.ts";
import { ProtocolSubject } from "../../src/subjects/protocol.ts";
import { GivenFindings, testIn } from "./support.ts";

function forkOf(name: string): SimulatedFinding {
  const { core } = scripted(name, ({ type }, id) =>
    type === "init" ? [timer(10)] : [{ do: "decide", height: 1, value: `block ${id}` }],
  );
  const plan = worldOf(core.name, 1, {});
  return identified({ plan, violation: simulate(plan).violation ?? expect.fail("no violation") });
}

describe("the search of bft test", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-route-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("names the findings that it had no time to shrink", async () => {
    const found = forkOf("decides alone");
    const notesAfter = async (workMs: number) =>
      (await testIn(path.join(folder, `${workMs}`), new GivenFindings(found.plan.protocol, [found], workMs))).notes.join();
    expect(await notesAfter(0.001))
      .to.include(`shrinking ${found.id}`)
      .and.include("bft sim shrink");
    expect(await notesAfter(10_000)).to.equal("");
  });

  it("gives most of its time for shrinking to the finding that the report shows first", async () => {
    const found = forkOf("decides at once");
    const given = ["fork-bbbbbbbb", "fork-aaaaaaaa"].map((id) => ({ ...found, id }));
    const shrinking: string[] = [];
    const subject = new GivenFindings(found.plan.protocol, given, 0.001);
    await testIn(folder, subject, { onProgress: (text) => shrinking.push(text()) });
    expect(shrinking[0]).to.equal("shrinking fork-aaaaaaaa");
  });

  it("shrinks the first new finding before it searches on", async () => {
    const cluster = { fixed: { protocol: "tendermint", f: 1 }, typed: {}, faults: { liars: 2 } };
    const stop = new AbortController();
    const subject = new ProtocolSubject("tendermint", cluster, () => ({ counterexample: [] }));
    let isShrinking = false;
    const { findings } = await testIn(folder, subject, {
      budget: { unit: "clock", ms: 600_000 },
      signal: stop.signal,
      onProgress(text) {
        // The test ends as soon as the search goes on.
        if (text().startsWith("shrinking")) isShrinking = true;
        else if (isShrinking) stop.abort();
      },
    });
    expect(findings[0]).to.include({ harm: "fork" }).and.not.have.property("unshrunk");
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
