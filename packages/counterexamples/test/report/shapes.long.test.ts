import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { parseTranscript } from "@bft/sim";
import { expect } from "chai";
import type { Counterexample } from "../../src/index.ts";
import { BLIND, collected, DEAF, FORGETFUL, lonely, PARTLY_MUTE, RESTLESS, RIVALS, WISHFUL, waiting } from "./shapes.ts";
import { textsIn, trueStory } from "./told.ts";

const CALM = `
script:
  0 ms  client 0 submits "set x a"
  0 ms  end of faults; 0, 1, 2, 3 must finish; clients are idle`;

const TWO_OFFERS = `
liars: 0 silent
drop: 1
without: liveness

script:
  0 ms  client 0 submits "set x a"
  1 ms  liar 0 tells 1: offer {batch: <batch of nothing>}
  2 ms  liar 0 tells 2: offer {batch: <batch of set x a>}
  3 ms  fire 1's timer calm
  4 ms  fire 2's timer calm
  5 ms  end of faults; none must finish`;

const LATE_END = `
script:
  0 ms  client 0 submits "set x a"
  1000 ms  end of faults; 0, 1, 2, 3 must finish; clients are idle`;

const TWO_RESULTS = `
liars: 0 silent
without: liveness

script:
  0 ms  client 0 submits "set x a"
  1 ms  liar 0 tells 1: done {acks: null, batch: <batch of nothing>}
  2 ms  liar 0 tells 2: done {acks: null, batch: <batch of set x a>}
  500 ms  end of faults; none must finish`;

const RESTART = `
liars: 0 silent
without: liveness

script:
  0 ms  client 0 submits "set x a"
  1 ms  liar 0 tells 1, 2: offer {batch: <batch of set x a>}
  2 ms  liar 0 tells 1: echo {value: <digest of set x a>}
  200 ms  kill 2
  300 ms  restart 2
  400 ms  liar 0 tells 2, 3: offer {batch: <batch of nothing>}
  401 ms  liar 0 tells 3: echo {value: <digest of nothing>}
  900 ms  end of faults; none must finish`;

const EXTRA_WISH = `
liars: 3 silent

script:
  0 ms  client 0 submits "set x a"
  500 ms  liar 3 tells 2: wish {round: 2}
  1000 ms  end of faults; 0, 1, 2 must finish; clients are idle`;

const EARLY_VOTE = `
liars: 3 silent

script:
  0 ms  client 0 submits "set x a"
  0 ms  liar 3 tells 0: ack {hash: <digest of set x a>}
  1000 ms  end of faults; 0, 1, 2 must finish; clients are idle`;

let files = 0;

function reportOn(file: CustomProtocol, run = CALM): Counterexample {
  const protocol = `./shape-${files++}.js`;
  addProtocol(protocol, { ...file, title: "Mine" });
  const parsed = parseTranscript(`purpose: a test\nprotocol: ${protocol}\nf: 1\n${run}\n`);
  return trueStory(parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error));
}

function cellsOf({ grid }: Counterexample): readonly string[] {
  return grid.rows.flatMap(({ cells }) => (cells ?? []).flatMap((cell, column) => cell.map(({ text }) => `${column}: ${text}`)));
}

function allWordsOf(report: Counterexample): string {
  const sentences = report.scenes.flatMap(({ label, beats }) => [label, ...beats.map(({ text }) => text)]);
  return [report.headline, ...sentences, ...cellsOf(report), ...report.grid.legend].join("\n");
}

describe("the report on a protocol that is unlike the templates", () => {
  it("draws rival blocks of a later height, and says who holds which", () => {
    const report = reportOn(RIVALS);
    expect(cellsOf(report)).to.include.members(["0: block a", "1: block #2'", "2: block #2''"]);
    expect(textsIn(report, "cause")).to.include(
      "Replica 1 has sent block for a no-op at height 2 (block #2'), and holds a different one from 2.",
    );
  });

  it("mentions no quorum, no view and no certificate of one vote if the file has no use for them", () => {
    expect(allWordsOf(reportOn(RIVALS))).not.to.match(/quorum|\bview\b|"seal"|only its own/);
  });

  it("gives the size of a quorum only if the rules read it", () => {
    const openingOf = (file: CustomProtocol) => textsIn(reportOn(file), "opening")[0];
    expect(openingOf(lonely(() => 3))).to.equal("Mine, slot 1: 4 replicas.");
    expect(openingOf(lonely(({ quorum }) => quorum))).to.equal("Mine, slot 1: 4 replicas, a quorum is 3.");
  });

  it("is about the first number that some replica lacks", () => {
    const report = reportOn(lonely(() => 3));
    expect(report.headline).to.match(/^A stall at slot 1: /);
    expect(textsIn(report, "cause")).to.include("Replica 0 has moved on.");
  });

  it("names a timer that fires before a message arrives, if the fork needs that", () => {
    expect(textsIn(reportOn(waiting(true), TWO_OFFERS), "cause")).to.include(
      `Replica 1's timer "calm", set to 2 s, fires after 2 ms, before it has got echo for "set x a" from 2. If that arrives first, the same run has no fork.`,
    );
    expect(allWordsOf(reportOn(waiting(false), TWO_OFFERS))).not.to.include("arrives first");
  });

  it("names the batch that nobody has, although the rounds go on", () => {
    const report = reportOn(BLIND);
    expect(report.violation.witness?.kind).to.equal("loop");
    expect(textsIn(report, "cause")).to.include(
      "All wait for the batch abababab, which nobody hands to them: fetch() keeps returning null.",
    );
  });

  it("names the message that arrives without effect", () => {
    expect(textsIn(reportOn(DEAF), "cause")).to.include(
      "The open in round 1 from 0 reaches 1, 2 and 3 without effect: they send and remember nothing new when it arrives.",
    );
  });

  it("draws a leader's vote for itself after its proposal, and with its batch", () => {
    const cells = cellsOf(reportOn(collected(true), LATE_END));
    expect(cells.filter((cell) => cell.startsWith("0: ")).slice(0, 2)).to.deep.equal([
      '0: offer "set x a"',
      '0: ack "set x a" to 0',
    ]);
  });

  it("draws the batch of a vote that comes before the proposal", () => {
    expect(cellsOf(reportOn(collected(true), EARLY_VOTE)).join("\n")).to.include('3: ack "set x a"');
  });

  it("doesn't say in a summary that each correct replica has sent a message", () => {
    expect(allWordsOf(reportOn(PARTLY_MUTE))).to.include("Some correct replicas send next.");
  });

  it("draws a step below the end of the faults if it comes later", () => {
    const { rows } = reportOn(collected(true), LATE_END).grid;
    const end = rows.findIndex(({ text }) => text.startsWith("The faults end"));
    const ackOf = (id: number) => rows.findIndex(({ cells }) => cells?.[id]?.some(({ text }) => text.startsWith("ack")));
    expect(end).to.be.above(ackOf(1)).and.below(ackOf(2));
  });

  it("draws each version of a result that a liar announces", () => {
    expect(cellsOf(reportOn(collected(false), TWO_RESULTS))).to.include.members([
      "0: shows batch n to 1",
      "0: shows batch a to 2",
    ]);
  });

  it("names only the field that a restart loses, although another one has the same batch", () => {
    expect(textsIn(reportOn(FORGETFUL, RESTART), "cause").join(" "))
      .to.include('Replica 2 restarts, and loses lock = "set x a".')
      .and.to.include("Without its restart, the same script has no fork.");
  });

  it("doesn't say that the replicas of a loop wait", () => {
    const report = reportOn(RESTLESS);
    expect(report.violation.witness?.kind).to.equal("loop");
    expect(allWordsOf(report))
      .to.include("New next messages are sent until the run ends.")
      .and.not.to.match(/WAITS|has sent/);
  });

  it("compares the wishes for the next round, and not those for a round that all have entered", () => {
    expect(textsIn(reportOn(WISHFUL, EXTRA_WISH), "cause").join(" ")).to.include(
      "Replicas 0 and 1 hold too few wish messages in round 2, but 2 holds enough.",
    );
  });
});
