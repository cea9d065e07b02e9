import { sum, type TraceEvent } from "@bft/core";
import { drawPlan, type Plan, simulate } from "@bft/sim";
import { expect } from "chai";
import { added, planOf } from "../../../sim/test/flaws/play.ts";
import { FORKS, type Proof, STALLS } from "../../../sim/test/flaws/proofs.ts";
import { SmallEngine } from "../../../sim/test/program/small-engine.ts";
import { protocolOf } from "../../../sim/test/program/support.ts";
import { type Counterexample, explainPlan, REPORT_SIZE, rowsOf } from "../../src/index.ts";
import { claimsIn } from "./claims.ts";
import { told } from "./told.ts";

const sentencesOf = ({ scenes }: Counterexample) =>
  scenes.flatMap(({ label, beats }) => beats.map(({ text }) => `${label}: ${text}`));

function expectTrueAndShort(plan: Plan): readonly string[] {
  const { report, claims } = told(plan);
  expect(claims.filter(([, holds]) => !holds)).to.deep.equal([]);
  expect(claims.length).to.be.above(1);
  // The lies that the story leaves out come on top, and no screen prints a repeat by default.
  const story = report.scenes
    .filter(({ label }) => label !== "also")
    .map(({ beats }) => beats.filter(({ isRepeat }) => !isRepeat));
  expect(sum(story, (beats) => rowsOf(beats, REPORT_SIZE.columns).length)).to.be.at.most(REPORT_SIZE.rows);
  return sentencesOf(report);
}

const flawed = (name: string) => planOf(added(name, false), { ...FORKS, ...STALLS }[name] as Proof);
const toTheEnd = (name: string) => ({ ...flawed(name), without: ["finality", "decisions", "agreements"] });

/** The lines of a replica's cells, each with the label of its row. */
function columnOf({ grid }: Counterexample, replica: number): readonly string[] {
  const index = grid.columns.findIndex(({ replicas }) => replicas.includes(replica));
  return grid.rows.flatMap(({ label, cells }) => (cells?.[index] ?? []).map(({ text }) => `${label}: ${text}`));
}

describe("the picture of a fork's cause", () => {
  it("shows the memory that the sentence speaks of, and not that of the run's end", () => {
    const beats = explainPlan(toTheEnd("zyzzyva"))?.scenes.find(({ kind }) => kind === "cause")?.beats ?? [];
    const card = beats.find(({ text }) => text.startsWith("It has voted"))?.cards[3];
    expect(card?.executed).to.equal(null);
    expect(card?.remembers).to.include('voted = "set x b" of view 1');
  });
});

/** What a reader needs to understand each flaw. The scripts in proofs.ts say why. */
const CAUSES: Readonly<Record<string, readonly RegExp[]>> = {
  dbft: [
    /^view 0: Replica 2 executes "set x a"/,
    /^fatal: In view 1, .* for "set x b", although it has sent .* "set x a" in view 0/,
  ],
  "ibft-quorum": [
    /it runs as two copies with one key/,
    /5 replicas, "prepares", "seals" and "changes" take 3 votes/,
    /^fatal: .* commit once it has prepare for "set x a" from 0, 1 and 2\. Two groups of three/,
  ],
  zyzzyva: [
    /^view 1: .* liar 0 with nothing \(a lie: the truth is voted = "set x a" of view 0\)/,
    /^view 1: .* for "set x b"; 1 gets all four, but 2 and 3 get no quorum/,
    /^view 2: .* 3 with voted = "set x b" of view 1, certified = "set x a" of view 0/,
    /^fatal: In view 2, primary 3 sends order-request for "set x a", although it has sent response for "set x b" in view 1/,
    /^fatal: It has voted = "set x b" of view 1 \(in its memory\), and certified = "set x a" of view 0/,
  ],
  "ibft-seal": [/^fatal: Replica \d gives up lock = "set x ." of round 0 after commit/],
  "chained-hotstuff": [
    /^stuck: View \d+: leader 3 proposes .*; 1, 2 and 3 send vote to 0, which is down/,
    /^stuck: View \d+: leader 0 is down/,
    /^stuck: Before view 15, at most two views in a row bring a quorum of votes to a correct replica/,
  ],
  fab: [/^stuck: View \d+: leader \d gets a quorum of report, but proposes nothing/],
  "fast-hotstuff": [/ sends block for a child of "set x b"/, /^fatal: Replica \d executes "set x a"/],
  "dbft-four": [
    /^stuck: Each of 0 and 1 has sent change-view for view 2, and holds those of 0 and 1/,
    /^stuck: Replica 2 has sent commit for "set x a" in view 0, and lacks a quorum: it holds only its own/,
    /^stuck: Replica 3 has sent commit for "set x a" in view 1/,
  ],
  ibft: [
    /^stuck: Replica 1 remembers .*"set x a" of round 0/,
    /^stuck: Replica 2 remembers .*"set x b" of round 1/,
    /, but 0 is down/,
    /^stuck: Round \d+: proposer 1 proposes "set x a"; .* prepare, but not 2/,
  ],
};

describe("the story of a violation", () => {
  for (const [name, causes] of Object.entries(CAUSES))
    it(`tells the flaw of ${name} in a few true sentences`, () => {
      const sentences = expectTrueAndShort(flawed(name));
      for (const cause of causes)
        expect(
          sentences.some((each) => cause.test(each)),
          `${cause}\n${sentences.join("\n")}`,
        ).to.equal(true);
    });

  const small = { f: 1, requests: 8, clients: 1, trouble: 1_000, scene: "none" } as const;
  for (const pins of [
    { protocol: "pbft", liars: 2, behaviour: "collude" },
    { protocol: "raft", liars: 1, behaviour: "equivocate" },
    { protocol: "multipaxos", liars: 1, behaviour: "equivocate" },
  ])
    it(`is true and short for a random run of ${pins.protocol} with too many liars`, () => {
      let seed = 1;
      while (simulate(drawPlan(seed, { ...small, ...pins })).violation === null && seed < 20) seed += 1;
      expectTrueAndShort(drawPlan(seed, { ...small, ...pins }));
    });

  it("tells the fork of an engine from its reports of votes, locks and decisions", () => {
    const protocol = "an engine without its lock";
    protocolOf(protocol, () => new SmallEngine({ mistake: "no lock" }));
    const storyAt = (seed: number) =>
      explainPlan(drawPlan(seed, { protocol, trouble: 2_000, requests: 6, without: ["liveness"] }));
    let report: Counterexample | null = null;
    for (let seed = 1; report === null && seed < 100; seed++) report = storyAt(seed);
    const text = sentencesOf(report as Counterexample).join("\n");
    const [, height] = /^a fork at height (\d+)/.exec(report?.violation.what ?? "") ?? [];
    expect(report?.headline).to.match(new RegExp(`^A fork at height ${height}: replicas? \\d.* executed .*, but replica`));
    expect(text)
      .to.match(/^round \d+: .* send commit/m)
      .and.to.match(/ remembers? lock = .* of round \d/);
  });

  it("would be refuted by the events of another run", () => {
    const events: TraceEvent[] = [];
    const plan = flawed("zyzzyva");
    simulate({ ...plan, actions: plan.actions.filter(({ kind }) => kind === "submit") }, (event) => events.push(event));
    const refuted = claimsIn(told(plan).report, plan, events).flatMap(([text, holds]) => (holds ? [] : text));
    expect(refuted).to.include("view 0: doesn't reach 2").and.to.include('view 1: Replica 1 executes "set x b"');
    expect(refuted).to.include.members(["view 1, 1: hears 0,1,2,3", "view 1, 1: EXECUTES b"]);
  });

  it("has a verdict with operations in place of digests", () => {
    const fork = told(flawed("dbft")).report;
    expect(fork.violation.what).to.match(/[0-9a-f]{8}…/);
    expect(fork.verdict).to.include('"set x a"').and.to.include('"set x b"').and.to.not.include("…");
  });

  it("begins with the operations on both sides of a fork", () => {
    expect(told(toTheEnd("zyzzyva")).report.headline).to.match(
      /^A fork at sequence number 1: replica 1 executed "set x b", but replicas? [23].* executed "set x a"\.$/,
    );
  });

  it("begins with the operation and the answer, if a client has accepted a wrong one", () => {
    const { report } = told(drawPlan(3, { ...small, protocol: "raft", liars: 1, behaviour: "wrong-reply" }));
    const [, client] = /^client (\d) accepted/.exec(report.violation.what) ?? [];
    expect(report.headline).to.match(new RegExp(`^A wrong answer: client ${client} was told .+ for "\\w+ .*, which doesn't fit`));
  });

  it("doesn't announce a fork if the run ends at an inner rule", () => {
    const { harm, headline } = told(flawed("ibft-quorum")).report;
    expect(harm).to.equal(null);
    expect(headline).to.match(/^Users notice nothing yet: .*"agreements".* a fork could follow/);
  });

  it("has a grid with who heard what, who holds which lock, and where the replicas part", () => {
    const { report } = told(toTheEnd("zyzzyva"));
    expect(columnOf(report, 1)).to.include.members(["view 1: votes b", "view 1: hears 0,1,2,3", "view 1: EXECUTES b"]);
    expect(columnOf(report, 2)).to.include.members(["view 0: misses it", "view 1: hears 0,1,2", "view 1: no quorum"]);
    const third = ["view 0: certified = a@0", "view 2: proposes a", "view 2: EXECUTES a"];
    expect(columnOf(report, 3).filter((each) => third.includes(each))).to.deep.equal(third);
  });

  it("marks no cause if the next leader would make the same fork without that step", () => {
    const { report } = told(toTheEnd("zyzzyva"));
    expect(sentencesOf(report).join("\n")).to.include('fatal: In view 2, primary 3 sends order-request for "set x a"');
    expect(JSON.stringify(report.grid)).not.to.include("^ the cause");
  });

  it("names the two quorums that have shared only a liar, and the step that relies on the second", () => {
    const { report } = told(toTheEnd("ibft-quorum"));
    const [, replica = "", second = "", first = ""] =
      /^fatal: In round 0, replica (\d) sends commit once it has prepare .* from (.*)\. But replica \d executes after commit for .* from (.*) in round 0\. The two groups share only the liar 1:/m.exec(
        sentencesOf(report).join("\n"),
      ) ?? [];
    expect([first, second].sort()).to.deep.equal(["0, 1 and 2", "1, 3 and 4"]);
    expect(second).to.include(replica);
    // Without this step, the two groups still part in the next round.
    expect(columnOf(report, Number(replica))).not.to.include("round 0: ^ the cause");
  });

  it("points at the step in which a replica drops its lock, not at its later vote", () => {
    const { report } = told(toTheEnd("ibft-seal"));
    const lines = [1, 2].flatMap((id) => columnOf(report, id));
    expect(lines[lines.indexOf("round 0: ^ the cause") - 1]).to.equal("round 0: drops lock");
  });

  it("shows one turn of a stall's loop, with the same locks before and after it", () => {
    const plan = flawed("ibft");
    const { report } = told({ ...plan, heal: { ...plan.heal, withinMs: 600_000 } });
    const [, after, before] =
      /^Round (\d+) begins like round (\d+), with the same values of lock\.$/.exec(report.grid.rows.at(-1)?.text ?? "") ?? [];
    expect(Number(after) - Number(before)).to.equal(4);
    expect(columnOf(report, 1)).to.include.members([`round ${before}: lock = a@0`, `round ${after}: lock = a@0`]);
    expect(columnOf(report, 2)).to.include.members([`round ${before}: lock = b@1`, `round ${after}: lock = b@1`]);
  });

  it("shows each sender in the view of its message, and marks the leader", () => {
    const { scenes } = told(flawed("zyzzyva")).report;
    const [changes] = scenes.find(({ label }) => label === "view 1")?.beats ?? [];
    expect(changes?.cards.map(({ view }) => view)).to.deep.equal(["view 1", "view 1", "view 1, primary", "view 1"]);
  });

  it("doesn't exist for a run without a violation", () => {
    expect(explainPlan(planOf(added("dbft", true), FORKS["dbft"] as Proof))).to.equal(null);
  });

  it("breaks rows neither inside an operation, nor inside a sentence that fits into one", () => {
    const sentences = ["One.", "Two.", 'It votes for "set x a" twice.'].map((text) => ({ text, tone: "plain" as const }));
    const rows = rowsOf(sentences, 18).map((row) => row.map(({ text }) => text).join(" "));
    expect(rows).to.deep.equal(["One. Two.", "It votes for", '  "set x a" twice.']);
  });
});
