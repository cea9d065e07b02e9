import { explainPlan } from "@bft/counterexamples";
import { planOf, STAGES } from "@bft/grader";
import { type Finding, type ProgramOptions, programSearchFor } from "@bft/search";
import { type Pins, PROBES, parseTranscript, shrinkSteps, simulate, writeTranscript } from "@bft/sim";
import { judge, type Program, type ProgramProtocol, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { FINDS, knownFinding } from "../../../test/support/known-finding.ts";
import { SEEDS, scaled } from "../../../test/support/profile.ts";
import { SmallEngine } from "../../sim/test/program/small-engine.ts";
import { SmallTendermint } from "../../sim/test/program/small-tendermint.ts";
import { protocolOf } from "../../sim/test/program/support.ts";

const SAFETY = { without: ["liveness"] };
const RUNS_MAX = 300;

function searched(program: ProgramProtocol, runs: number, pins: Pins = SAFETY, options: Partial<ProgramOptions> = {}) {
  const search = programSearchFor(program, pins, { seed: 1, ...options });
  let found: Finding | null = null;
  while (found === null && search.target.runs < runs) found = search.next();
  return { search, found };
}

function findingIn(...order: Parameters<typeof searched>): Finding {
  const { found, search } = searched(...order);
  expect(search.unconfirmed).to.equal(0);
  return found ?? expect.fail("nothing was found");
}

/** Changes the text of the engine's answers. */
function rewriting(change: (answer: string) => string, engine: Program = new SmallEngine()): Program {
  return { ask: (line) => change(engine.ask(line)), end() {} };
}

describe("the search for programs", () => {
  for (const mistake of ["oldest lock", "trusts the leader"] as const)
    it(`finds a fork in an engine with round changes and the mistake "${mistake}"`, () => {
      const program = protocolOf(mistake, () => new SmallEngine({ mistake }));
      expect(findingIn(program, 300).violation.checker).to.equal("agreement");
    });

  for (const mistake of [
    "any polka unlocks",
    "keeps its first lock",
    "believes the valid round",
    "takes no lock if the proposal was late",
  ] as const)
    it(`${FINDS} a fork in an engine with votes for nil and the mistake "${mistake}"`, () => {
      const program = protocolOf(mistake, () => new SmallTendermint(mistake));
      const { violation } = knownFinding(`engine ${mistake}`, () => findingIn(program, RUNS_MAX, SAFETY, { restarts: 0 }));
      expect(violation.checker).to.equal("agreement");
    });

  for (const mistake of [
    "forgets its lock in a crash",
    "saves no prevote",
    "saves no precommit",
    "saves after it sends",
  ] as const)
    it(`${FINDS} a fork, without a hint at restarts, in an engine that ${mistake}`, () => {
      const program = protocolOf(mistake, () => new SmallTendermint(mistake));
      const { violation } = knownFinding(`engine ${mistake}`, () =>
        findingIn(program, RUNS_MAX, { without: ["liveness", "equivocation"] }),
      );
      expect(violation.checker).to.equal("agreement");
    });

  it("stops a replica for good only in place of a liar, and not with --crashes 0", () => {
    const program = protocolOf("correct", () => new SmallEngine());
    const usedWith = (options: Partial<ProgramOptions>) => [...searched(program, 10, {}, options).search.used];
    expect(usedWith({ liars: 0 }))
      .to.include("stops-for-good")
      .and.not.to.include("liars");
    expect(usedWith({ liars: 0, crashes: 0 })).not.to.include("stops-for-good");
  });

  it("finds no fork in a correct engine, although twins, lies and restarts take effect", () => {
    const protocol = protocolOf("correct", () => new SmallTendermint());
    const used = SEEDS.flatMap((seed) => {
      const { found, search } = searched(protocol, scaled(60, 120), SAFETY, { seed });
      expect(found).to.equal(null);
      expect(search.target.counts.program.different).to.equal(null);
      return [...search.used, ...Object.keys(search.target.counts.program.lies)];
    });
    expect(used).to.include.members(["twin", "false-round", "restarts", "restarts-after-promises"]);
  });

  it("finds the stall of an engine that never resends, and few runs shrink it", () => {
    const { plan, violation } = findingIn(
      protocolOf("no gossip", () => new SmallTendermint()),
      50,
      {},
    );
    expect(violation.checker).to.equal("liveness");
    const steps = shrinkSteps(plan, violation, 40, PROBES);
    let step = steps.next();
    let unproven = plan;
    while (!step.done) {
      unproven = step.value.unproven ?? unproven;
      step = steps.next(simulate(step.value.candidate).violation);
    }
    expect(unproven, "what an interruption would have tried").to.deep.equal(step.value.plan);
    expect(step.value.plan.actions.length).to.be.below(plan.actions.length / 2);
  });

  it("writes a transcript that fails with other bytes too, and passes after the fix", () => {
    const { plan, violation } = findingIn(
      protocolOf("mine", () => new SmallEngine({ mistake: "no lock" })),
      50,
    );
    const parsed = parseTranscript(writeTranscript({ purpose: "a fork", plan, violated: violation.checker, trace: null }));
    if (!parsed.ok) return expect.fail(parsed.error);
    expect(parsed.transcript.plan.actions).to.deep.equal(plan.actions);
    expect(explainPlan(parsed.transcript.plan)?.headline).to.match(/^A fork at height/);
    const withVersion = (answer: string) => answer.replaceAll('"body":{', '"body":{"version":2,');
    protocolOf("mine", () => rewriting(withVersion, new SmallEngine({ mistake: "no lock" })));
    expect(simulate(parsed.transcript.plan).violation).to.deep.equal(violation);
    protocolOf("mine", () => new SmallEngine());
    expect(simulate({ ...parsed.transcript.plan, without: [] }).violation).to.equal(null);
  });

  it("names signatures if only bytes differ between two runs", () => {
    let count = 0;
    const sign = (answer: string) =>
      answer.replaceAll('"body":{', () => `"body":{"seal":"${String(count++).padStart(32, "A")}",`);
    const { search } = searched(
      protocolOf("randomised", () => rewriting(sign)),
      2,
    );
    expect(search.target.counts.program.different).to.include("Only encoded bytes differ, so look for randomised signatures");
  });

  it("uses the processes of a program with `resets` again, and notices what outlives `init`", () => {
    let starts = 0;
    const leaking = (): Program => {
      let engine: Program;
      let inits = 0;
      starts += 1;
      const ask = (line: string) => {
        if (line.startsWith('{"type":"init"')) engine = new SmallEngine({ declares: { resets: true, inits: inits++ } });
        return engine.ask(line);
      };
      return { ask, end() {} };
    };
    // With this seed, the repeated run has a twin.
    const { search } = searched(protocolOf("resets", leaking), 5, SAFETY, { seed: 2 });
    // One for the declaration, five for the runs, and five new ones for the repetition.
    expect(starts).to.equal(11);
    expect(search.target.counts.program.different).to.include('a variable outlives "init"');
  });
});

describe("the phases of a program", () => {
  it("end with the vote that decides, whatever replicas announce afterwards", () => {
    const announce = (answer: string) =>
      answer.replace(/\{"do":"decide","height":(\d+)/, '{"do":"send","to":"all","body":{"type":"decided","height":$1}},$&');
    const { phases, usual } = protocolOf("announces", () => rewriting(announce)).habits();
    expect(usual).to.include("decided");
    expect(phases).to.deep.equal(["proposal", "prepare", "commit"]);
  });

  it("can be stated, like its timeout", () => {
    const declares = { phases: ["prepare", "commit"], timeoutMs: 77 };
    expect(protocolOf("states", () => new SmallEngine({ declares })).habits()).to.deep.include(declares);
  });

  it("have votes for nil if a replica votes without a proposal", () => {
    expect(protocolOf("nil", () => new SmallTendermint()).habits()).to.deep.include({ votesNil: true, timeoutMs: 200 });
  });
});

describe("the trace of a program", () => {
  it("has its messages to itself, before the execution that they cause", () => {
    protocolOf("alone", () => new SmallEngine());
    const events: string[] = [];
    simulate(worldOf("alone", 1, { faults: 0, requests: 1, endsAt: 1 }), (event) => {
      if (event.kind === "took" && event.via === "replica 0") events.push(event.message.split(" ")[0] ?? "");
      if (event.kind === "executed") events.push(event.kind);
    });
    expect(events.slice(0, 4)).to.deep.equal(["proposal", "prepare", "commit", "executed"]);
  });
});

describe("a world that the grader's search makes", () => {
  it("shows the harm of a wrong program, and is the same each time", () => {
    const test = STAGES[6]?.tests[2] ?? expect.fail("there is no test 7.3");
    const world = test.worlds.findIndex(({ search }) => search !== undefined);
    const [one, other] = [1, 2].map(() => {
      const program = protocolOf("graded", () => new SmallEngine({ mistake: "no lock" }));
      return judge(planOf(program, test, world, 1), test).failure;
    });
    expect(one?.checker).to.equal("agreement");
    expect(other).to.deep.equal(one);
  });
});
