import { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import {
  type Attack,
  CLASSICS,
  type Classic,
  type ClassicName,
  hasInput,
  judge,
  type Output,
  play,
  possibleMessages,
  roundsOf,
  signaturesOfLiars,
  type Told,
  timingOf,
} from "@bft/core/classics";
import { addClassic } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import { expect } from "chai";
import { seeds } from "../../../test/support/profile.ts";
import { classicPlan, planOfAttack } from "../src/plan/classic.ts";
import { type Plan, quietPlan } from "../src/plan/plan.ts";
import { simulate } from "../src/run/simulate.ts";
import { replayOf } from "../src/transcript/replay.ts";
import { parseTranscript, type Transcript, writeTranscript } from "../src/transcript/transcript.ts";

function parsed(text: string): Transcript {
  const result = parseTranscript(text);
  if (!result.ok) throw new RangeError(result.error);
  return result.transcript;
}

function transcript(protocol: string, inputs: string, liars: string, ...script: readonly string[]): Transcript {
  const head = `purpose: a test\nprotocol: ${protocol}\nf: 1\nreplicas: ${inputs.split(" ").length}\ninputs: ${inputs}\nliars: ${liars}`;
  return parsed([head, "script:", ...script, "9000 ms  end of the run", "expect: holds"].join("\n"));
}

function verdictOf({ plan }: { readonly plan: Plan }): string {
  const { verdict } = simulate(plan).instance ?? {};
  return `${verdict?.kind}: ${verdict?.sentence}`;
}

function randomAttack(classic: Classic, replicas: number, random: Random): Attack {
  const size = { replicas, faults: 1 };
  const from = random.below(replicas);
  const correct = without(range(replicas), from);
  const lastRound = timingOf(classic) === "asynchronous rounds" ? 4 : null;
  const rounds = timingOf(classic) === "no rounds" ? [0] : range(lastRound ?? roundsOf(classic, size), 1);
  const script: Told[] = [];
  const attack = {
    ...size,
    liars: [from],
    inputs: range(replicas).map((id) => (id !== from && hasInput(classic.problem, id) ? random.below(2) : null)),
    script,
    // With synchronous rounds, a late message breaks the assumption, and no search tries one.
    missed: rounds
      .flatMap((round) => correct.map((to) => ({ round, from: random.pick(correct), to })))
      .filter(() => timingOf(classic) !== "synchronous rounds"),
    coins: rounds.flatMap((round) => correct.map((replica) => ({ round, replica, value: random.below(2) }))),
    lastRound,
  };
  for (const round of rounds) {
    const overheard = play(classic, attack).told.filter((told) => told.round <= round);
    const signatures = signaturesOfLiars(classic, attack, overheard);
    const possible = Object.keys(classic.messages).flatMap((kind) => [
      ...possibleMessages(classic, replicas, signatures, { kind }),
    ]);
    for (const to of correct)
      script.push(...possible.filter(() => random.chance(0.4)).map((message) => ({ round, from, to, message })));
    if (round === 0) script.unshift(...overheard.filter(({ to }) => to !== from && random.chance(0.5)));
  }
  return attack;
}

describe("classics in the simulator", () => {
  const sorted = (outputs: readonly Output[]) => outputs.toSorted((a, b) => a.replica - b.replica);
  const small = { "oral-messages": 3, "phase-king": 3, "dolev-strong": 4, bracha: 3, "ben-or": 4 };

  for (const [name, replicas] of Object.entries(small)) {
    const classic = CLASSICS[name as ClassicName];

    it(`plays the transcript of a random attack on ${name} as the search does`, () => {
      const broken = seeds(60, 400).filter((seed) => {
        const attack = randomAttack(classic, replicas, new Random(seed));
        const expected = play(classic, attack);
        const text = writeTranscript({ purpose: "a test", plan: planOfAttack(name, attack), violated: null, trace: null });
        const { instance, violation } = simulate(parsed(text).plan);
        expect(sorted(instance?.outputs ?? []), text).to.deep.equal(sorted(expected.outputs));
        // The simulator sees one round earlier that a replica waits in vain.
        const isOver = expected.isOver || (instance?.isOver === true && play(classic, { ...attack, lastRound: 5 }).isOver);
        expect(violation?.checker, text).to.equal(judge({ ...expected, isOver })[0]?.promise);
        return violation !== null;
      });
      expect(broken.length > 0).to.equal(name !== "dolev-strong");
    });

    it(`keeps the promises of ${name} against each lie`, () => {
      const size = { replicas: name === "ben-or" ? 6 : 4, faults: 1 };
      for (const { name: behaviour } of behavioursOf(name)) {
        const reports = range(8).map((seed) => {
          const plan = classicPlan(name, { ...size, inputs: range(size.replicas).map((id) => (seed >> (id % 3)) & 1) });
          const network = { ...plan.network, delayMsMax: 60, duplicate: 0.2, reorder: true };
          return simulate({ ...plan, seed, network, liars: [{ replica: seed % 3, behaviour }] });
        });
        for (const { instance } of reports)
          expect(instance?.verdict.kind, `${behaviour}: ${instance?.verdict.sentence}`).to.equal("holds");
        expect(
          reports.some(({ stats }) => stats.lies > 0),
          behaviour,
        ).to.equal(true);
      }
    });
  }

  const RETREAT = "150 ms  liar 2 tells 1: order {round: 2, value: 0, via: [0]}";
  const HOLDS = "holds: agreement, validity and termination hold";

  it("lets one traitor defeat three generals, but not four", () => {
    expect(verdictOf(transcript("oral-messages", "1 - -", "2 silent", RETREAT))).to.equal(
      "violated: replica 0 outputs 1, but replica 1 outputs 0",
    );
    expect(verdictOf(transcript("oral-messages", "1 - - -", "2 silent", RETREAT))).to.equal(HOLDS);
  });

  it("reports the next broken promise if one is left out", () => {
    const { plan } = transcript("oral-messages", "1 - -", "2 silent", RETREAT);
    expect(simulate({ ...plan, without: ["agreement"] }).violation?.checker).to.equal("validity");
  });

  it("calls a late or lost message of a correct replica a broken assumption, and passes no such transcript", () => {
    for (const script of [["0 ms  part 0 from 1"], ["0 ms  clog the links from 0 to 1", "120 ms  heal"]]) {
      const late = transcript("oral-messages", "1 - - -", "2 silent", ...script, RETREAT);
      expect(verdictOf(late)).to.equal("assumption-broken: a message from correct replica 0 to replica 1 missed round 1");
      const { report, misfit } = replayOf(late);
      expect(report.violation).to.equal(null);
      expect(misfit?.reason).to.contain("an assumption is broken");
    }
  });

  it("does not blame a replica that a liar has let wait while it hurried the others", () => {
    const hurry = [1, 2, 3].map((round) => `${round} ms  liar 3 tells 0: vote {round: ${round}, value: 1}`);
    expect(verdictOf(transcript("phase-king", "1 0 1 -", "3 silent", ...hurry))).to.equal(HOLDS);
  });

  it("calls a message that never arrives a broken assumption, not a breach of totality", () => {
    expect(verdictOf(transcript("bracha", "1 - - -", "none", "0 ms  partition 3"))).to.match(
      /^assumption-broken: .* to replica 3 did not arrive/,
    );
  });

  it("calls a replica that sleeps through its rounds a broken assumption", () => {
    expect(verdictOf(transcript("phase-king", "1 0 1 0", "none", "2 ms  pause 1"))).to.equal(
      "assumption-broken: replica 1 has not kept up with the others",
    );
  });

  it("counts liars, crashed replicas and absent ones together against f", () => {
    for (const script of [["0 ms  kill 1"], ["150 ms  kill 1", "160 ms  restart 1"]]) {
      expect(verdictOf(transcript("phase-king", "1 0 1 0", "3 silent", ...script))).to.equal(
        "assumption-broken: replica 3 lies and replica 1 is down, but f = 1",
      );
    }
  });

  it("judges the others if one replica crashes at any moment", () => {
    for (const [name, inputs] of Object.entries({ "phase-king": "1 0 1 0", bracha: "1 - - -" }))
      for (const effects of range(25, 1))
        expect(
          verdictOf(transcript(name, inputs, "none", `0 ms  kill 0 after ${effects} effects`, "5 ms  restart 0")),
          `${name} ${effects}`,
        ).to.match(/^holds/);
  });

  it("counts a replica that begins to lie within an instance, but no lie or crash after it", () => {
    const liarsWith = (line: string) => simulate(transcript("phase-king", "1 0 1 0", "none", line).plan).instance?.liars;
    expect(liarsWith("2 ms  byzantine 1 wrong-value")).to.deep.equal([1]);
    expect(verdictOf(transcript("phase-king", "1 0 1 0", "none", "900 ms  byzantine 1,2 silent", "950 ms  kill 0,3"))).to.equal(
      HOLDS,
    );
    expect(verdictOf(transcript("bracha", "- - - -", "0 silent", "900 ms  kill 1,2,3"))).to.match(/^holds/);
  });

  it("lets no script forge a signature", () => {
    const forged = "50 ms  liar 2 tells 1: chain {round: 1, value: 0, signatures: [{from: 0, value: 0}]}";
    expect(replayOf(transcript("dolev-strong", "1 - -", "2 silent", forged)).misfit).to.deep.equal({
      action: 0,
      reason: "replica 0 has not signed 0",
    });
  });

  it("finds rounds that repeat forever, but not if a coin could end them", () => {
    const endless = (hasCoin: boolean): Classic => ({
      ...CLASSICS["ben-or"],
      start: (replica) => ({ send: () => replica.tell({ kind: "vote", value: hasCoin ? replica.coin() : 0 }), receive() {} }),
    });
    const attack = { replicas: 3, faults: 1, liars: [], inputs: [0, 1, 1], script: [], missed: [], coins: [], lastRound: 2 };
    addClassic("./endless.js", endless(false));
    expect(verdictOf({ plan: planOfAttack("./endless.js", attack) })).to.match(/^violated: .* rounds 1 to 2 can repeat forever$/);
    addClassic("./endless.js", endless(true));
    expect(verdictOf({ plan: planOfAttack("./endless.js", attack) })).to.equal(
      "open: in round 3, replicas 0, 1 and 2 have no output yet",
    );
  });

  it("reports an error in the rules", () => {
    const failing: Classic = { ...CLASSICS["phase-king"], start: (replica) => ({ send() {}, receive: () => replica.output(7) }) };
    addClassic("./failing.js", failing);
    const { violation } = simulate(transcript("./failing.js", "1 0 1 0", "none").plan);
    expect(violation?.checker).to.equal("broke");
    expect(violation?.what).to.contain("not 7");
  });

  it("refuses inputs that don't fit the protocol, and plans that need a log", () => {
    expect(() => verdictOf(transcript("phase-king", "1 0 2 0", "none"))).to.throw(RangeError, "has no value 2");
    expect(() => verdictOf(transcript("phase-king", "1 0 - 0", "none"))).to.throw(
      RangeError,
      "replica 2 is correct, so it needs an input",
    );
    expect(() => verdictOf(transcript("pbft", "1 0 1 0", "none"))).to.throw(RangeError, "pbft is not a single-shot protocol");
    expect(() => simulate(quietPlan({ protocol: "bracha", faults: 1, service: "kv", seed: 1 }))).to.throw(
      RangeError,
      "needs a log",
    );
  });
});
