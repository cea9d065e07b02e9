import { range } from "@bft/core";
import { expect } from "chai";
import { type Fact, History } from "../../src/history.ts";
import { LogWitness } from "../../src/supervisor/log-witness.ts";
import { addressOf } from "./support.ts";

const REJECTED = "prevote step: state machine rejected a proposed block; this should not happen:the proposer may be misbehaving";
const proposalText = (height: number, earlier: number) =>
  `Proposal{${height}/1 (AB12:1:CD34, ${earlier}) 928F @ 2026-01-02T03:04:05Z}`;

/** The two lines about one proposal, in each format. */
const FORMATS = {
  CometBFT: (height: number, proposer: number, earlier = -1) => [
    `I[2026-01-02|03:04:05.678] received proposal  module=consensus proposal="${proposalText(height, earlier)}" proposer=${addressOf(proposer)}`,
    `E[2026-01-02|03:04:05.679] ${REJECTED} module=consensus height=${height} round=1 err=null`,
  ],
  "the Cosmos SDK": (height: number, proposer: number) => [
    `3:04AM \u001b[32mINF\u001b[0m received proposal \u001b[36mproposal=\u001b[0m"${proposalText(height, -1)}" \u001b[36mproposer=\u001b[0m${addressOf(proposer)}`,
    `3:04AM ERR ${REJECTED} err=null \u001b[36mheight=\u001b[0m${height} module=consensus \u001b[36mround=\u001b[0m1`,
  ],
  JSON: (height: number, proposer: number) => [
    JSON.stringify({ _msg: "received proposal", proposal: proposalText(height, -1), proposer: addressOf(proposer) }),
    JSON.stringify({ _msg: REJECTED, height, round: 1 }),
  ],
};

const LIES: Fact = { kind: "falsifies", replica: 1 };
const WIPED: Fact = { kind: "wiped", replica: 1, upTo: 12, isTooMuch: false, hasForgotten: false, usesStateSync: false };
const FAILS: Fact = { kind: "failure", replica: 1, why: "panic" };

function historyOf(...facts: readonly Fact[]): History {
  const history = new History(4);
  for (const fact of facts) history.add(fact);
  return history;
}

function refusalIn(lines: readonly string[], facts: readonly Fact[] = [], reader = 0) {
  const history = historyOf(...facts);
  const witness = new LogWitness({ history, addresses: range(4).map(addressOf), told: [], record: (fact) => history.add(fact) });
  for (const line of lines) witness.read(reader, line);
  return history.standing.refusal;
}

describe("a refusal of an honest proposal", () => {
  for (const [name, linesOf] of Object.entries(FORMATS))
    it(`is read in the log format of ${name}`, () => {
      expect(refusalIn(linesOf(7, 2))).to.deep.equal({ kind: "refusal", replica: 0, proposer: 2, height: 7, round: 1 });
    });

  it("is none if the proposer or the refuser is a liar", () => {
    expect(refusalIn(FORMATS.CometBFT(7, 1), [LIES])).to.equal(null);
    expect(refusalIn(FORMATS.CometBFT(7, 1), [{ kind: "twin", replica: 1 }])).to.equal(null);
    expect(refusalIn(FORMATS.CometBFT(7, 2), [LIES], 1)).to.equal(null);
  });

  it("is none if a slow replica logs a lie only after the liar has become honest", () => {
    expect(refusalIn(FORMATS.CometBFT(12, 1), [LIES, WIPED])).to.equal(null);
    expect(refusalIn(FORMATS.CometBFT(13, 1), [LIES, WIPED])).to.include({ proposer: 1 });
  });

  it("is none if the proposal repeats an earlier block, or if its own line is missing", () => {
    expect(refusalIn(FORMATS.CometBFT(7, 2, 0))).to.equal(null);
    expect(refusalIn([...FORMATS.CometBFT(7, 2).slice(0, 1), ...FORMATS.CometBFT(8, 1).slice(1)])).to.equal(null);
  });
});

describe("a log that has lost its level", () => {
  it("has no proposals after the restart, and a refusal that names no proposer", () => {
    const witness = new LogWitness({ history: historyOf(), addresses: range(4).map(addressOf), told: [], record() {} });
    for (const line of [FORMATS.CometBFT(6, 2)[0] ?? "", ...FORMATS.CometBFT(7, 2, 0)]) witness.read(0, line);
    expect(witness.coverage()).to.deep.equal({ count: 1, unmatched: [] });
    witness.restarted(0);
    witness.read(0, FORMATS.CometBFT(8, 1)[1] ?? "");
    expect(witness.coverage()).to.deep.equal({ count: 0, unmatched: [0] });
  });
});

describe("a replica that has lied to the application", () => {
  it("cannot make an honest one look failed by proposing a wrong hash", () => {
    const witness = new LogWitness({ history: historyOf(LIES), addresses: range(4).map(addressOf), told: [], record() {} });
    const invalid = 'consensus deems this block invalid; prevoting nil height=7 round=1 err="wrong Block.Header.AppHash"';
    const after = (proposer: number) => [FORMATS.CometBFT(7, proposer)[0] ?? "", invalid].map((line) => witness.read(0, line));
    expect([after(1), after(2)]).to.deep.equal([
      [null, "about a liar"],
      [null, null],
    ]);
  });

  it("has its failure noticed, but not judged", () => {
    const { failures, standing, liars } = historyOf(LIES, FAILS);
    expect([failures, [...standing.hurt.keys()], liars]).to.deep.equal([[], [1], [1]]);
  });

  it("has no excuse for a double signature", () => {
    const [fact] = historyOf(LIES).read(0, 9, { hash: "A", evidence: [{ replica: 1, height: 7 }] });
    expect(fact).to.include({ kind: "evidence", hadNoTwin: true });
  });

  it("is judged again after a wipe", () => {
    const { failures, standing, liars } = historyOf(LIES, FAILS, WIPED, FAILS);
    expect([failures, [...standing.hurt.keys()], liars]).to.deep.equal([[FAILS], [], []]);
  });

  it("stays a liar if it has also had a twin", () => {
    expect(historyOf(LIES, { kind: "twin", replica: 1 }, WIPED).liars).to.deep.equal([1]);
  });
});
