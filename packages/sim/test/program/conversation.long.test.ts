import { replayOf, simulate, whyDifferent } from "@bft/sim";
import { at, kill, restart, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { ticking } from "./ticking.ts";

const planOf = ({ core }, trouble = {}) => worldOf(core.name, 1, { withinMs: 110_000, retryMs: 1_200, requests: 1, ...trouble });

function play({ protocol, counts }, trouble) {
  Object.assign(counts, { trips: 0, starts: 0 });
  const { violation, programRun } = simulate(planOf(protocol, trouble));
  const { answers } = programRun.journal;
  return { ...counts, lines: answers.length, run: JSON.stringify([violation, answers]), checker: violation?.checker };
}

/** Plays a run with batches, and checks that it is the same as without. */
function compared(options, trouble) {
  const [plain, batched] = [false, true].map((hasBatches) => play(ticking({ ...options, hasBatches }), trouble));
  expect(batched.run === plain.run, "the runs are the same").to.equal(true);
  return { ...batched, share: batched.trips / plain.trips };
}

const heartbeats = (ticks, id) => id === 0 && ticks % 10 === 0;
const irregular = (ticks, id) => id === 0 && (ticks * ticks) % 97 < 4;

describe("the ticks of a stalled program", () => {
  for (const uses of [["time"], []])
    it(`need few round trips if it is silent, and uses [${uses}]`, () => {
      expect(compared({ isSpeaking: () => false, uses }).share).to.be.below(0.2);
    });

  it("need few round trips between heartbeats, and between resends whose pauses double", () => {
    expect(compared({ isSpeaking: heartbeats }).share).to.be.below(0.4);
    expect(compared({ isSpeaking: (ticks) => Number.isInteger(Math.log2(ticks / 6)) }).share).to.be.below(0.4);
  });

  it("are taken back if a message comes between them, which soon ends the guessing", () => {
    expect(compared({ isSpeaking: irregular }).starts).to.be.within(12, 100);
  });

  it("give the same run with skewed clocks, twins and restarts", () => {
    const trouble = { clockRates: [1, 1.37, 0.8, 1], twins: [3], happens: at(500, kill(1), restart(1)) };
    expect(compared({ isSpeaking: heartbeats }, trouble).checker).to.equal("liveness");
  });

  it("cause a crash only at a tick that really comes", () => {
    const isSpeaking = (ticks, id) => id === 0 && (ticks < 200 ? ticks % 20 === 0 : ticks % 25 === 0);
    expect(compared({ isSpeaking, ticksOfSilenceMax: 26 }).checker).to.equal("liveness");
    expect(compared({ isSpeaking, ticksOfSilenceMax: 23 }).checker).to.equal("broke");
  });

  it("go one by one to a program that doesn't repeat", () => {
    let drawn = 0;
    const program = ticking({ isSpeaking: (ticks) => ticks % 10 === 0, noise: () => drawn++ });
    const { trips, lines, checker } = play(program);
    expect(trips).to.be.at.least(lines);
    expect(checker).to.equal("liveness");
  });
});

describe("a program that stops repeating only after bft has come to trust it", () => {
  let drawn = 0;
  const isSpeaking = (ticks, id) => heartbeats(ticks, id) || (id === 1 && ticks === 705);
  const plan = () => planOf(ticking({ isSpeaking, noise: (ticks) => (ticks === 600 ? drawn++ : 0) }).protocol);

  it("gets no verdict for the run in which a second process can't take over, rather than a crash", () => {
    expect(simulate(plan())).to.include({ violation: null }).and.have.property("unconfirmed");
  });

  it("keeps the verdict of a transcript", () => {
    expect(replayOf({ plan: plan(), purpose: "", violated: null, trace: null }).report.violation.checker).to.equal("liveness");
  });
});

describe("a long run of a program", () => {
  it("is repeated without processes, as far as its lines stay the same", () => {
    const program = ticking({ isSpeaking: heartbeats });
    const first = play(program);
    expect(play(program)).to.include({ trips: 0, run: first.run });
    const other = { happens: at(500, kill(0), restart(0)) };
    expect(play(program, other).run).to.equal(play(ticking({ isSpeaking: heartbeats, hasBatches: false }), other).run);
  });

  it("gets processes when bft asks whether the program repeats", () => {
    let offset = 0;
    const program = ticking({ isSpeaking: heartbeats, noise: (ticks) => (ticks > 1_050 ? offset : 0) });
    const first = simulate(planOf(program.protocol));
    offset = 1;
    expect(whyDifferent(first)).to.include("does not always do the same");
  });
});
