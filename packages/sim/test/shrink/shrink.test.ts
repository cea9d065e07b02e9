import type { Violation } from "@bft/observe";
import { type Action, endingSoonAfter, type Plan, parseTranscript, smallerClustersOf, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { type Shrunk, shrinkSteps } from "../../src/shrink/shrink.ts";
import { settingsFault } from "../../src/transcript/transcript.ts";
import { SAMPLE } from "../transcript/plans.ts";

function violationBy(checker: string, at = 1e9): Violation {
  return { checker, at, what: "it is wrong", replicas: [0], seq: null };
}

/** Shrinks a plan. Instead of a run, `rule` decides which violation a plan causes. */
function shrunk(
  plan: Plan,
  rule: (plan: Plan) => Violation | null,
  runsMax = 5000,
): Shrunk & { readonly tried: readonly Plan[] } {
  const first = rule(plan);
  if (first === null) throw new Error("the plan does not fail");
  const tried: Plan[] = [];
  const steps = shrinkSteps(plan, first, runsMax);
  let step = steps.next();
  while (!step.done) {
    tried.push(step.value.candidate);
    step = steps.next(rule(step.value.candidate));
  }
  return { ...step.value, tried };
}

/** A plan with a hundred actions, all of which have an effect. */
function big(): Plan {
  const actions: Action[] = Array.from({ length: 100 }, (_, i) =>
    i % 2 === 0
      ? { at: 100 * i, kind: "submit", client: i % 3, operations: [`set x ${i}`, `set y ${i}`, "get z"], readOnly: false }
      : { at: 100 * i, kind: i % 4 === 3 ? "crash" : "restart", replica: i % 7, effects: 2, torn: 1 },
  );
  return {
    ...SAMPLE,
    faults: 2,
    replicas: 7,
    clients: 3,
    settings: { ...SAMPLE.settings, clockRates: [1, 1.1, 0.9, 1, 1, 1, 1.2] },
    liars: [1, 3, 5].map((replica) => ({ replica, behaviour: "equivocate" })),
    twins: [],
    actions,
    heal: { at: 30_000, core: [0, 2, 4, 5, 6], withinMs: 20_000 },
  };
}

const always = () => violationBy("agreement");

describe("a variation of a fork", () => {
  const cutOf = (lines: string, checker = "agreement") => {
    const parsed = parseTranscript(`protocol: tendermint\n${lines}\n9 ms  end of faults`);
    const { plan } = parsed.ok ? parsed.transcript : expect.fail(parsed.error);
    return endingSoonAfter(plan, violationBy(checker, 5))(plan).heal.cutAfterMs;
  };

  it("ends soon after the faults, and at once if its script delivers each message", () => {
    expect(cutOf("script:")).to.be.above(0);
    expect(cutOf("drop: 1\nscript:\n5 ms  deliver prevote from 0 to 1")).to.equal(0);
    expect(cutOf("script:", "liveness")).to.equal(undefined);
  });
});

describe("the same attack on a smaller cluster", () => {
  it("has the new ids in its senders, certificates and moves", () => {
    const parsed = parseTranscript(`protocol: tendermint
      f: 2
      liars: 1 silent, 2 silent
      script:
      0 ms  deliver prevote {round: 0} from 3 to 4
      0 ms  deliver prevote {round: 0} from 6 to 4
      1 ms  end of faults
      once:
      when 6 enters view 1, liar 1 tells 3, 4, 5: proof {id: <id in block from 4>, qc: {$votes: [{$from: [1, 3, 6]}, {$from: 5}]}}`);
    const { plan } = parsed.ok ? parsed.transcript : expect.fail(parsed.error);
    // Replicas 2, 5 and 6 leave.
    const smaller = smallerClustersOf(plan)[0] ?? expect.fail("no smaller cluster");
    expect(writeTranscript({ purpose: "", plan: smaller, violated: null, trace: null }))
      .to.include("deliver prevote {round: 0} from 2 to 3\n      1 ms  end of faults")
      .and.include("when 2 enters view 1, liar 1 tells 2, 3: proof {id: <id in block from 3>, qc: {$votes: [{$from: [1, 2]}]}}");
  });
});

describe("shrinking", () => {
  it("reaches the smallest possible plan if every plan causes a violation", () => {
    const { plan, minimal, violation } = shrunk(big(), always);
    expect(minimal).to.equal(true);
    expect(violation.checker).to.equal("agreement");
    expect(plan).to.deep.equal({
      ...big(),
      faults: 1,
      replicas: 4,
      clients: 1,
      liars: [],
      twins: [],
      lyingClients: [],
      actions: [],
      network: { delayMsMin: 1, delayMsMax: 1, late: 0, lateMsMax: 0, drop: 0, duplicate: 0, echo: 0, reorder: false },
      settings: {
        ...big().settings,
        clockRates: [1, 1, 1, 1],
        reads: "ordered",
        compact: true,
        digestsPerStep: 200,
        batchBytesMax: 8_192,
        operationSteps: 0,
        answerBytesMax: 1 << 20,
        pipelineDepth: 1,
        batchOperationsMax: 1,
        clientWindow: 1,
        checkpointInterval: 128,
      },
      heal: { at: 0, core: plan.heal.core, withinMs: 20_000 },
    });
    expect(plan.heal.core).to.have.length.of.at.least(3);
  });

  it("keeps only the actions and operations that cause the violation", () => {
    const needed = (plan: Plan) => {
      const submits = plan.actions.findIndex((each) => each.kind === "submit" && each.operations.includes("set y 40"));
      const crashes = plan.actions.findLastIndex((each) => each.kind === "crash");
      return submits !== -1 && crashes > submits ? violationBy("exactly-once") : null;
    };
    const { plan } = shrunk(big(), needed);
    expect(plan.actions).to.have.length(2);
    expect(plan.actions[0]).to.deep.equal({ at: 0, kind: "submit", client: 0, operations: ["set y 40"], readOnly: false });
    expect(plan.actions[1]).to.deep.include({ at: 0, kind: "crash", effects: 0, torn: 0 });
  });

  it("replaces a power cut with a crash if the crash causes the same violation", () => {
    const powerCut: Action = { at: 5, kind: "power-cut", replica: 0, effects: 2, torn: 1000 };
    const [either, needed] = [
      (plan: Plan) =>
        plan.actions.some(({ kind }) => kind === "power-cut" || kind === "crash") ? violationBy("agreement") : null,
      (plan: Plan) => (plan.actions.some(({ kind }) => kind === "power-cut") ? violationBy("agreement") : null),
    ].map((rule) => shrunk({ ...big(), actions: [powerCut] }, rule).plan.actions);
    expect(either).to.deep.equal([{ at: 0, kind: "crash", replica: 0, effects: 0, torn: 0 }]);
    expect(needed).to.deep.equal([{ at: 0, kind: "power-cut", replica: 0, effects: 0, torn: 0 }]);
  });

  it("keeps f+1 liars if the violation needs them", () => {
    const tooMany = (plan: Plan) =>
      plan.liars.filter(({ behaviour }) => behaviour === "equivocate").length > plan.faults ? violationBy("agreement") : null;
    const { plan } = shrunk(big(), tooMany);
    expect(plan).to.include({ faults: 1, replicas: 4 });
    expect(plan.liars.map(({ behaviour }) => behaviour)).to.deep.equal(["equivocate", "equivocate"]);
  });

  it("renumbers the second copy of a twinned replica when the cluster gets smaller", () => {
    const actions: Action[] = [{ at: 5, kind: "cut", from: [6, 8], to: [0, 7] }];
    const plan = { ...big(), liars: [], twins: [1, 5], actions };
    const rule = ({ replicas, twins, actions }: Plan) => {
      const [cut] = actions;
      const copyIsCut = cut?.kind === "cut" && cut.from.includes(replicas + twins.length - 1);
      return twins.length > 0 && copyIsCut ? violationBy("agreement") : null;
    };
    const least = shrunk(plan, rule).plan;
    expect(least).to.include({ faults: 1, replicas: 4 });
    expect(least.twins).to.have.length(1);
    expect(least.actions[0]).to.deep.include({ from: [4] });
  });

  it("renumbers the receivers of messages when the cluster gets smaller", () => {
    const actions: Action[] = [
      { at: 1, kind: "restart", replica: 6 },
      { at: 2, kind: "deliver", message: "0123456789abcdef", receiver: 6 },
      { at: 3, kind: "tell", replica: 1, receiver: 6, payload: "00", attachment: "" },
    ];
    const { plan } = shrunk({ ...big(), actions }, (now) => (now.actions.length === 3 ? violationBy("agreement") : null));
    expect(plan.replicas).to.equal(4);
    const [restart, ...messages] = plan.actions;
    expect(restart).to.include({ replica: 3 });
    for (const message of messages) expect(message).to.include({ receiver: 3 });
  });

  it("removes both copies of a twinned replica together", () => {
    const actions: Action[] = [1, 2].map((at) => ({ at, kind: "cut", from: [7, 8, 0], to: [7, 8, 0] }));
    const { tried } = shrunk({ ...big(), liars: [], twins: [1, 5], actions }, (plan) =>
      plan.actions.length === 2 && plan.twins.length > 0 ? violationBy("agreement") : null,
    );
    expect(tried.some(({ replicas, twins }) => replicas === 4 && twins.length === 1)).to.equal(true);
    for (const { replicas, twins, actions } of tried) {
      for (const twin of twins) expect(twin).to.be.lessThan(replicas);
      for (const action of actions)
        if (action.kind === "cut") expect(Math.max(...action.from, ...action.to)).to.be.lessThan(replicas + twins.length);
    }
  });

  it("keeps only the network faults that cause the violation", () => {
    const { plan } = shrunk(big(), ({ network }) => (network.duplicate > 0 && network.late > 0 ? violationBy("validity") : null));
    expect(plan.network).to.deep.equal({ ...SAMPLE.network, drop: 0, echo: 0, reorder: false, delayMsMin: 1, delayMsMax: 1 });
  });

  it("rejects a smaller plan if it violates liveness instead of agreement", () => {
    const rule = ({ actions }: Plan) => violationBy(actions.length > 10 ? "agreement" : "liveness");
    expect(shrunk(big(), rule).plan.actions).to.have.length(11);
  });

  it("can switch from conflicting certificates to conflicting executions, but not back", () => {
    const rule = ({ network, settings }: Plan) =>
      violationBy(network.late > 0 || settings.compact ? "certificates" : "agreement");
    const { plan, violation } = shrunk(big(), rule);
    expect(violation.checker).to.equal("agreement");
    expect(plan.network.late).to.equal(0);
    expect(plan.settings.compact).to.equal(false);
  });

  it("does not slow down the cluster to reproduce a liveness violation", () => {
    const { tried } = shrunk(big(), () => violationBy("liveness"));
    const { pipelineDepth, batchOperationsMax, clientWindow } = SAMPLE.settings;
    for (const { settings, heal } of tried) {
      expect(settings).to.include({ pipelineDepth, batchOperationsMax, clientWindow });
      expect(heal.withinMs).to.equal(20_000);
    }
  });

  it("never exceeds f faulty replicas if the original plan respects this limit", () => {
    const liars = [{ replica: 1, behaviour: "equivocate" }];
    const actions: Action[] = [{ at: 50, kind: "wipe", replica: 2 }];
    const faulty = ({ liars, actions }: Plan) => (liars.length === 1 && actions.length === 1 ? violationBy("agreement") : null);
    expect(shrunk({ ...big(), liars, actions }, faulty).plan).to.include({ faults: 2, replicas: 7 });
  });

  for (const protocol of ["multipaxos", "raft"])
    it(`keeps a majority of replicas with intact disks (${protocol})`, () => {
      const actions: Action[] = [{ at: 50, kind: "wipe", replica: 6 }];
      const heal = { ...big().heal, core: [0, 1, 2, 3] };
      const plan = { ...big(), protocol, faults: 3, liars: [], actions, heal };
      const { tried, plan: least } = shrunk(plan, always);
      expect(least).to.include({ faults: 1, replicas: 3 });
      const lasting = shrunk(plan, (now) => (now.actions.length === 1 ? violationBy("agreement") : null));
      for (const { faults, replicas, heal, actions } of [...tried, ...lasting.tried]) {
        expect(replicas).to.be.at.least(2 * faults + 1);
        expect(2 * heal.core.length).to.be.greaterThan(replicas);
        for (const action of actions) if (action.kind === "wipe") expect(heal.core).to.not.include(action.replica);
      }
      expect(lasting.plan).to.include({ faults: 1, replicas: 3 });
    });

  it("requires progress only if the original plan does", () => {
    const { heal } = big();
    expect(shrunk({ ...big(), heal: { ...heal, core: [] } }, always).plan.heal.core).to.deep.equal([]);
  });

  it("tries only valid plans, and never repeats one", () => {
    const { tried } = shrunk(big(), (plan) => (plan.actions.length > 5 && plan.replicas > 3 ? violationBy("agreement") : null));
    for (const plan of tried) {
      expect(settingsFault(plan)).to.equal(null);
      expect(plan.replicas).to.be.at.least(3 * plan.faults + 1);
      expect(plan.heal.core.length).to.be.at.least(Math.ceil((plan.replicas + plan.faults + 1) / 2));
      const times = [...plan.actions.map(({ at }) => at), plan.heal.at];
      expect(times).to.deep.equal([...times].sort((a, b) => a - b));
      for (const action of plan.actions) {
        if ("client" in action) expect(action.client).to.be.lessThan(plan.clients);
        if ("replica" in action) expect(action.replica).to.be.lessThan(plan.replicas);
        if ("from" in action) expect(Math.min(action.from.length, action.to.length)).to.be.greaterThan(0);
      }
    }
    expect(new Set(tried.map((plan) => JSON.stringify(plan))).size).to.equal(tried.length);
  });

  it("returns the best plan found when it reaches the maximum number of runs", () => {
    const whole = shrunk(big(), always);
    const { plan, runs, minimal, tried } = shrunk(big(), always, 3);
    expect({ runs, minimal, tried: tried.length }).to.deep.equal({ runs: 3, minimal: false, tried: 3 });
    expect(plan).to.deep.equal(tried[2]);
    expect(whole.runs).to.be.greaterThan(3);
  });

  it("starts by removing everything after the violation", () => {
    const early = () => violationBy("agreement", 500);
    const { tried } = shrunk(big(), early, 1);
    expect(tried[0]?.actions.map(({ at }) => at)).to.deep.equal([0, 100, 200, 300, 400, 500]);
  });

  it("is deterministic", () => {
    expect(shrunk(big(), always)).to.deep.equal(shrunk(big(), always));
  });
});
