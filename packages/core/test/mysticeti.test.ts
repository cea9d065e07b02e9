import { expect } from "chai";
import { countedBy, Drawn, FULL, give, madeBy, passedOn, verdictsOf } from "./support/dag.ts";
import { OneFileReplica, reasonsIn } from "./support/hosted.ts";

const drawn = (...rounds: string[]) => new Drawn("mysticeti", rounds);
const verdicts = (...rounds: string[]) => verdictsOf(drawn(...rounds).observer());
const replica = (id: number) => new OneFileReplica("mysticeti", id).machine;
const roundsOf = (lone: ReturnType<typeof replica>) => madeBy(lone).map(({ round }) => round);
/** Replica 1 leads round 1. In this second round, replica 3 does not vote for it. */
const THREE_VOTES = "0123 0123 0123 023";
const WITHOUT_0 = "- 123 123 123";

describe("Mysticeti", () => {
  it("SupportedProposer: a quorum of certificates commits a leader after three rounds, and two are too few", () => {
    expect(verdicts(FULL, FULL, "012 012 012 -")).to.equal("1 committed");
    expect(verdicts(FULL, FULL, "012 012 - -")).to.equal("");
  });

  it("IsCert: a block with two votes among its parents is no certificate", () => {
    expect(verdicts(FULL, THREE_VOTES, "012 012 123 123")).to.equal("");
  });

  it("SkippedProposer: a quorum that has not voted skips a leader, and two leave it undecided", () => {
    expect(verdicts(FULL, "023 0123 023 023", FULL, FULL)).to.equal("1 skipped, 2 committed");
    expect(verdicts(FULL, "023 0123 0123 023", FULL, FULL, FULL)).to.equal("");
  });

  it("TryIndirectDecide: the anchor of round r+3 commits a leader only if it has a path to a certificate", () => {
    const withAnchor = (links: string) => verdicts(FULL, THREE_VOTES, "012 123 123 123", `${links} 0123 0123 0123`, FULL, FULL);
    expect(withAnchor("013")).to.equal("1 committed, 2 committed, 3 committed, 4 committed");
    expect(withAnchor("123")).to.equal("1 skipped, 2 committed, 3 committed, 4 committed");
  });

  it("reports the blocks that the deciding rule has counted, and no later ones", () => {
    const counted = (...rounds: string[]) => countedBy(drawn(FULL, ...rounds).observer());
    expect(counted(THREE_VOTES, FULL)).to.deep.equal(["vote 2: 0,1,2", "certificate 3: 0,1,2"]);
    expect(counted("023 0123 023 023", FULL, FULL)).to.deep.equal(["non-vote 2: 0,2,3"]);
    const withAnchor = (links: string) => counted(THREE_VOTES, "012 123 123 123", `${links} 0123 0123 0123`, FULL, FULL);
    expect(withAnchor("013")).to.deep.equal(["certificate 3: 0", "anchor 4: 0"]);
    expect(withAnchor("123")).to.deep.equal(["anchor 4: 0"]);
  });

  it("counts the two certificates of a liar as one", () => {
    const dag = drawn(FULL, FULL, "012 012 - -");
    const observer = dag.observer();
    observer.deliver(
      passedOn(
        2,
        dag.block(
          0,
          3,
          [1, 2, 3].map((from) => dag.at(2, from).link),
        ),
      ),
    );
    expect([observer.status.dag?.blocks.length, verdictsOf(observer)]).to.deep.equal([11, ""]);
  });

  it("refuses a block without a quorum of the round before, or with two parents of one author", () => {
    for (const links of ["01", "0112"])
      expect(reasonsIn(drawn(FULL, links).observer().effects), links).to.deep.equal(["refused"]);
  });

  it("waits for the leader's block until the timer fires", () => {
    const waiting = new OneFileReplica("mysticeti", 3);
    waiting.ask("x");
    give(waiting.machine, ...drawn("0 - 2 -").blocks);
    expect(roundsOf(waiting.machine)).to.deep.equal([1]);
    waiting.fire("leader");
    expect(roundsOf(waiting.machine)).to.deep.equal([1, 2]);
  });

  it("Qiu, Xiao and Shao: a replica that is behind leaves out round r only if round r-2 is decided", () => {
    const late = replica(0);
    // All blocks wait for the first one. Replica 0 leads round 4, so the last commit is that of round 3.
    give(late, ...drawn(...Array<string>(6).fill(WITHOUT_0)).blocks.toReversed());
    expect(roundsOf(late)).to.deep.equal([1, 6]);
  });

  it("rests without requests, and makes no second block for a round after a restart", () => {
    const first = new OneFileReplica("mysticeti", 3);
    expect(roundsOf(first.machine)).to.deep.equal([]);
    first.ask("x");
    expect([roundsOf(first.machine), roundsOf(first.machine.restarted())]).to.deep.equal([[1], []]);
  });
});
