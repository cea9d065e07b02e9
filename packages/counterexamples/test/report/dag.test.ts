import type { TraceEvent } from "@bft/core";
import { addProtocol } from "@bft/core/protocols";
import { type Plan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { defaultExportOf, oneFileSource } from "../../../../test/support/one-file.ts";
import { ask, at, cut } from "../../../sim/src/plan/actions.ts";
import { quietPlan } from "../../../sim/src/plan/plan.ts";
import { accountFor, type Counterexample, explainPlan } from "../../src/index.ts";

/** One request for Mysticeti, in which `rule` decides the leaders. */
async function planWith(name: string, rule: string, actions: Plan["actions"] = []): Promise<Plan> {
  const source = oneFileSource("mysticeti");
  const changed = source.replace(/function decideDirectly\(.*\{/, `$& ${rule}`);
  expect(changed).not.to.equal(source);
  addProtocol(name, await defaultExportOf(changed));
  const plan = quietPlan({ protocol: name, faults: 1, service: "kv", seed: 1 });
  return {
    ...plan,
    network: { ...plan.network, delayMsMin: 100, delayMsMax: 100 },
    actions: [...actions, ...at(10, ask(1, "set x a"))],
    heal: { at: actions.length > 0 ? 20_000 : 20, core: [0, 1, 2, 3], withinMs: 2_000, clients: "idle" },
  };
}

const causeOf = ({ scenes }: Counterexample) => scenes.at(-1)?.beats.map(({ text }) => text) ?? [];
const firstCellOf = ({ grid }: Counterexample, label: string) =>
  grid.rows.find((row) => row.label === label)?.cells?.[0]?.[0]?.text;

describe("the story of a DAG", () => {
  it("shows the leader that one replica has committed and another has skipped", async () => {
    const hasty = "if (proposalsAt(round).length > 0) return proposalsAt(round)[0];";
    const plan = await planWith("./hasty.js", hasty, at(0, cut([1], [0, 2, 3])));
    const report = explainPlan(plan) as Counterexample;
    expect(causeOf(report)[0])
      .to.match(/^The leader of round 1 is replica 1: /)
      .and.contain("replica 1 committed its block")
      .and.contain("skipped it");
    expect([firstCellOf(report, "replica 1"), firstCellOf(report, "1 decides")]).to.deep.equal(["◆■", "commit"]);
    expect(causeOf(report).join(" ")).to.contain("none links to the leader; 0, 2 and 3 don't");
    // The hasty rule gives no reason, so the report must not invent one.
    expect(causeOf(report).filter((text) => text.includes("Its rule"))).to.deep.equal([
      '- Its rule last said about that leader: "a quorum of the next round does not link to it".',
    ]);
    expect(accountFor(plan, report)).to.equal(null);
  });

  it("can come from a transcript whose script fires timers after the faults", async () => {
    const plan = await planWith("./steered.js", "");
    const actions = at(50, { kind: "fire", replica: 0, timer: "leader" });
    const text = writeTranscript({ purpose: "a livelock", plan: { ...plan, actions }, violated: null, trace: null });
    expect(parseTranscript(text)).to.have.deep.nested.property("transcript.plan.actions", actions);
  });

  it("shows the first leader that stays undecided, and how far the rounds have come", async () => {
    const plan = await planWith("./undecided.js", 'return "undecided";');
    const events: TraceEvent[] = [];
    simulate(plan, (event) => events.push(event));
    const top = Math.max(...events.flatMap((event) => (event.kind === "block-added" ? event.round : [])));
    const report = explainPlan(plan) as Counterexample;
    expect(causeOf(report)[0]).to.equal(`No leader is committed, and the blocks reach round ${top}.`);
    expect([report.harm, report.grid.columns[0]?.title, firstCellOf(report, "leader")]).to.deep.equal([
      "stall",
      "round 1",
      "undecided",
    ]);
    expect(report.headline).not.to.contain("wait for each other");
  });
});
