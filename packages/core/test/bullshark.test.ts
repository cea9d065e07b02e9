import { expect } from "chai";
import { countedBy, Drawn, FULL, give, madeBy, passedOn, verdictsOf } from "./support/dag.ts";
import { batchNamed } from "./support/forge.ts";
import { OneFileReplica, reasonsIn } from "./support/hosted.ts";

const drawn = (...rounds: string[]) => new Drawn("bullshark", rounds);
/** Replica 1 leads round 2, replica 2 round 4, and replica 3 round 6. */
const verdicts = (...later: string[]) => verdictsOf(drawn(FULL, FULL, ...later).observer());
const ONE_VOTE = "023 012 023 023";
const kinds = (said: readonly { kind: string }[]) => said.map(({ kind }) => kind);

describe("Bullshark", () => {
  it("the commit rule: f+1 votes commit an anchor, and f are too few", () => {
    expect([verdicts("012 012 - -"), verdicts(ONE_VOTE)]).to.deep.equal(["2 committed", ""]);
  });

  it("reports the votes that have committed an anchor, or else the later anchor", () => {
    const counted = (...later: string[]) => countedBy(drawn(FULL, FULL, ...later).observer());
    expect([counted(FULL), counted(ONE_VOTE, FULL, FULL)]).to.deep.equal([["vote 3: 0,1"], ["anchor 4: 2"]]);
  });

  it("needs three votes among six replicas, because a quorum of four can pass two by", () => {
    const full = "012345 ".repeat(6).trim();
    const after = (votes: string) => verdictsOf(drawn(full, full, votes).observer());
    expect([after("0123 0123 0234 0234 0234 0234"), after("0123 0123 0123 - - -")]).to.deep.equal(["", "2 committed"]);
  });

  it("orders an earlier anchor first if the committed one has a path to it, and skips it otherwise", () => {
    expect(verdicts(ONE_VOTE, FULL, FULL)).to.equal("2 committed, 4 committed");
    expect(verdicts(ONE_VOTE, "0123 0123 023 0123", FULL)).to.equal("2 skipped, 4 committed");
  });

  it("looks for that path from the next anchor, not from the last one", () => {
    expect(verdicts(ONE_VOTE, "0123 0123 023 0123", "013 013 012 013", FULL, FULL)).to.equal(
      "2 skipped, 4 committed, 6 committed",
    );
  });

  it("Narwhal: a quorum of acks makes a header a vertex", () => {
    const author = new OneFileReplica("bullshark", 3);
    author.ask("x");
    const ack = { kind: "ack", round: 1, id: drawn().block(3, 1, [], batchNamed("x")).id };
    expect([kinds(author.hear([0, ack])), kinds(author.hear([1, ack]))]).to.deep.equal([[], ["vertex"]]);
  });

  it("Narwhal: a replica signs one header of an author and round, also after a restart", () => {
    const signer = new OneFileReplica("bullshark", 3);
    expect(kinds(signer.hear([0, drawn().block(0, 1, []).message]))).to.include("ack");
    const restarted = signer.machine.restarted();
    restarted.deliver(passedOn(1, drawn().block(0, 1, [], batchNamed("x"))));
    expect([restarted.status.dag?.blocks.length, restarted.said("own")]).to.deep.equal([1, []]);
  });

  it("Narwhal: a replica signs no header whose parents are not certified", () => {
    const signer = new OneFileReplica("bullshark", 3);
    const headers = [0, 1, 2].map((from) => drawn().block(from, 1, []));
    give(signer.machine, ...headers);
    expect(
      signer.hear([
        0,
        drawn().block(
          0,
          2,
          headers.map(({ link }) => link),
        ).message,
      ]),
    ).to.deep.equal([]);
  });

  it("refuses a header with too few parents, and a vertex with the acks of another header", () => {
    const dag = drawn(FULL);
    const lies = [dag.block(0, 2, [dag.at(1, 0).link, dag.at(1, 1).link]), dag.vertexOf(dag.block(0, 1, []), dag.at(1, 1).id)];
    expect(reasonsIn(give(dag.observer([]), ...lies))).to.deep.equal(["refused", "refused"]);
  });

  it("leaves an even round without its anchor only when the timer fires", () => {
    const waiting = new OneFileReplica("bullshark", 3);
    give(waiting.machine, ...new Drawn("bullshark", [FULL, "0123 - 0123 012"], ["1/0"]).blocks);
    const last = () => madeBy(waiting.machine).at(-1)?.round;
    expect(last()).to.equal(2);
    waiting.fire("leader");
    expect(last()).to.equal(3);
  });
});
