import { programSearchFor } from "@bft/search";
import { type Plan, simulate } from "@bft/sim";
import { ProgramError, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { scripted, sending, timer } from "../../sim/test/program/scripted.ts";
import { type Finding, failing } from "../src/driver/finding.ts";
import { lastingStall } from "../src/targets/programs/plainer.ts";

describe("a program that can't restart", () => {
  const fragile = () =>
    scripted("fails at its timer", ({ type }, id) => {
      if (type === "timer" && id < 2) throw new ProgramError("ended instead of answering");
      return type === "init" ? [sending("proposal", 0), timer(2)] : [];
    });

  it("stays down after a failure whose checker is left out, which is no stall", () => {
    const kinds: string[] = [];
    const plan = { ...worldOf(fragile().core.name, 1, {}), without: ["broke"] };
    expect(simulate(plan, ({ kind }) => void kinds.push(kind)).violation).to.equal(null);
    expect(kinds.slice(kinds.indexOf("broke")))
      .to.include("broke")
      .and.not.include("started");
  });

  it("doesn't abort a search that leaves out that checker", () => {
    const search = programSearchFor(fragile(), { without: ["broke"] }, { seed: 1 });
    while (search.target.runs < 3) expect(search.next()).to.equal(null);
  });
});

describe("leaving out the needless faults of a program's stall", () => {
  it("tries each change briefly, and runs only the result with the full limit", () => {
    let timeouts = 0;
    const { core } = scripted("never decides", ({ type }) => {
      timeouts += Number(type === "timer");
      return type === "init" || type === "timer" ? [timer(1_000)] : [];
    });
    const cue = { at: 0, kind: "cue", replica: 3, behaviour: "twice()", message: "vote", height: 1, round: 0 } as const;
    const faults = { happens: [cue], liars: [{ replica: 3, behaviour: "on-cue" }], network: { duplicate: 1 } };
    const world = worldOf(core.name, 1, { ...faults, withinMs: 192_000, retryMs: 10_000 });
    const plan: Plan = { ...world, settings: { ...world.settings, statusIntervalMs: 4_800 } };
    const whole = failing(plan) as Finding;
    const ofOneRun = timeouts;
    const plain = lastingStall(whole, []);
    expect(plain.plan.liars).to.deep.equal([]);
    expect(plain.violation.at).to.equal(whole.violation.at);
    expect(timeouts - ofOneRun).to.be.within(ofOneRun, 1.5 * ofOneRun);
  });
});
