import type { TraceEvent } from "@bft/core";
import { drawPlan, formatterFor, type Pins, type Plan, parseTranscript, simulate, whyDifferent, writeTranscript } from "@bft/sim";
import { UNFIT } from "@bft/sim/program";
import { expect } from "chai";
import { behavioursOf } from "../../../lies/src/protocols/registry.ts";
import { habitsOf } from "../../src/program-runs/rounds/habits.ts";
import { type Mistake, type Options, SmallEngine } from "./small-engine.ts";
import { protocolOf } from "./support.ts";

function engine(name: string, options: Options = {}): string {
  protocolOf(name, () => new SmallEngine(options));
  return name;
}

/** Less time with faults, and for a stall, keeps these tests quick. */
function planOf(protocol: string, seed: number, pins: Pins = {}): Plan {
  const plan = drawPlan(seed, { protocol, trouble: 2_000, requests: 6, ...pins });
  return { ...plan, heal: { ...plan.heal, withinMs: 20_000 } };
}

/** The short time for a stall is sometimes too short for the correct engine, too. Such a seed shows nothing. */
function firstViolation(protocol: string, from: number) {
  for (let seed = from; seed < from + 500; seed++) {
    const report = simulate(planOf(protocol, seed));
    if (report.violation === null || simulate({ ...report.plan, protocol: engine("repaired") }).violation !== null) continue;
    return { ...report, violation: report.violation };
  }
  throw new Error(`500 seeds found nothing in ${protocol}`);
}

/** The search begins at a seed that has found the mistake. If plans change, it goes on from there. */
const MISTAKES: Readonly<Record<Mistake, readonly [from: number, finding: RegExp]>> = {
  "small quorum": [3, /^a fork at height/],
  "no lock": [
    1,
    /^a fork at height \d+: replica \d decided \w{8} in round \d, but replica \d had decided \w{8} in round \d at \d+ ms\.$/,
  ],
  "oldest lock": [1, /^a fork at height/],
  "counts messages": [14, /^a fork at height/],
  "trusts the leader": [35, /^a fork at height/],
  "trusts a short proof": [95, /^a fork at height/],
  "prepares twice": [2, /^replica \d is correct, but voted twice in round \d of height \d+: it sent a prepare for/],
  "never unlocks": [
    32,
    /Nothing new was decided since .* rounds began.* locked on \w{8} since round \d.*; .* locked on \w{8} since round/,
  ],
};

describe("an engine with its own bytes and signatures, in an ordinary search", () => {
  it("passes if it is correct, under twins and its own lies", () => {
    const protocol = engine("correct");
    const reports = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => simulate(planOf(protocol, seed)));
    expect(reports.flatMap(({ violation }) => violation?.what ?? [])).to.deep.equal([]);
    for (const lie of ["twin", "other-value"])
      expect(
        reports.some(({ stats }) => stats.tested?.lies[lie]),
        lie,
      ).to.equal(true);
    for (const { stats } of reports) expect(stats.tested?.heights).to.be.above(0);
  });

  for (const [mistake, [from, finding]] of Object.entries(MISTAKES))
    it(`fails if it has the mistake "${mistake}"`, () => {
      const { violation } = firstViolation(engine(mistake, { mistake: mistake as Mistake }), from);
      expect(violation.what).to.match(finding);
    });

  it("fails in the same way if the seed or its transcript runs again", () => {
    const { plan, violation } = firstViolation(engine("again", { mistake: "no lock" }), MISTAKES["no lock"][0]);
    expect(whyDifferent(simulate(plan))).to.equal(null);
    const parsed = parseTranscript(writeTranscript({ purpose: "a fork", plan, violated: "agreement", trace: null }));
    expect(parsed.ok && parsed.transcript.plan.actions).to.deep.equal(plan.actions);
    expect(parsed.ok && simulate(parsed.transcript.plan).violation).to.deep.equal(violation);
  });

  it("is measured first, so that faults meet its phases and timeouts", () => {
    const { journal } = protocolOf("measured", () => new SmallEngine());
    const habits = { phases: ["proposal", "prepare", "commit"], complaints: ["round-change"], timeoutMs: 200 };
    expect(habitsOf("measured", journal)).to.deep.equal({
      ...habits,
      usual: habits.phases,
      goesAlone: true,
      votesNil: false,
      namesValues: true,
      hasRoundsPerHeight: true,
      firstHeight: 1,
      isChained: false,
    });
  });

  it("complains with a vote for nil, even if it also casts one without faults", () => {
    const skip = { do: "send", to: "all", body: { type: "round-change", height: 0, round: 1, vote: "nil" } };
    const { journal } = protocolOf("skipping", () => {
      const inner = new SmallEngine();
      const ask = (line: string) => {
        const actions: { do: string }[] = JSON.parse(inner.ask(line));
        return JSON.stringify(actions.some((action) => action.do === "decide") ? [...actions, skip] : actions);
      };
      return { ask, end() {} };
    });
    expect(habitsOf("skipping", journal).complaints).to.deep.equal(["round-change"]);
  });

  it("has no correct replica restarted if it keeps no votes on disk", () => {
    const restarted = (protocol: string) =>
      Array.from({ length: 40 }, (_, seed) => drawPlan(seed, { protocol })).filter(({ actions, heal }) =>
        actions.some((each) => each.kind === "ambush" || (each.kind === "restart" && heal.core.includes(each.replica))),
      );
    expect(restarted(engine("forgetful"))).to.have.length(0);
    expect(restarted(engine("durable", { declares: { restarts: true } }))).to.have.length.above(5);
  });
});

describe("the lies of an engine", () => {
  const short = (plan: Plan): Plan => ({ ...plan, heal: { ...plan.heal, core: [] } });
  const effectOf = (protocol: string, behaviour: string) =>
    simulate(short(planOf(protocol, 1, { behaviour, trouble: 1_000 }))).stats;

  it("are those that it offers, and those that change no message", () => {
    const names = behavioursOf(engine("offering")).flatMap(({ name, group }) => (group === UNFIT ? [] : name));
    expect(names).to.include.members(["twin", "silent", "other-value", "short-proof", "versatile"]);
    expect(names).to.not.include.members(["equivocate"]);
  });

  it("count only if they have changed something", () => {
    const protocol = engine("opaque", { declares: { signs: false } });
    expect(effectOf(protocol, "equivocate")).to.deep.include({ lies: 0 }).and.nested.include({ "tested.lies.equivocate": 0 });
    expect(effectOf(protocol, "silent").tested?.lies["silent"]).to.be.above(0);
  });

  it("don't count a twin whose copies have said the same", () => {
    const plan = planOf(engine("harmless"), 1, { behaviour: "twin" });
    // The twin would lead at height 3, and only then can its copies propose different blocks.
    const countAt = (at: number) =>
      simulate({ ...plan, twins: [3], actions: [], heal: { at, core: [], withinMs: 0 } }).stats.tested?.lies["twin"];
    expect(countAt(70)).to.equal(0);
    expect(countAt(400)).to.be.above(0);
  });

  it("are marked in the trace, beside its rounds, locks and decisions", () => {
    const protocol = engine("traced");
    const events: TraceEvent[] = [];
    const plan = planOf(protocol, 1, { behaviour: "other-value", mode: "views" });
    // Nobody hears a proposal in the first round. After that, the liar often leads.
    const actions = [{ at: 0, kind: "hold", height: 1, attempt: 1, message: "proposal", from: [1], to: [0, 2, 3] } as const];
    const { programRun } = simulate(short({ ...plan, actions }), (event) => events.push(event));
    const text = events.map(formatterFor(protocol, (id) => programRun.lieIn(id))).join("\n");
    for (const words of [
      /receives proposal .* \(a lie: other-value\)/,
      /enters round 1 of height/,
      /locks \w{8} in round/,
      /decides \w{8} at height 1/,
    ])
      expect(text).to.match(words);
  });
});
