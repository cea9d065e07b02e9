import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import simplex from "../src/protocols/one-file/simplex.ts";
import { batchNamed } from "./support/forge.ts";
import { certified, OneFileReplica } from "./support/hosted.ts";

addProtocol("./simplex.js", simplex);
const [A, B] = [batchNamed("a"), batchNamed("b")];
const headerOf = (view: number, { digest } = A) => ({ view, seq: 1, digest, parent: null });
const propose = (view: number, batch = A) => ({ kind: "propose", ...headerOf(view, batch), batch, notarization: null });
const fromThree = (message: { kind: string }) => [0, 1, 2].map((from) => [from, message] as const);
const kinds = (said: readonly { kind: string }[]) => said.map(({ kind }) => kind).filter((kind) => kind !== "entered");
const replica = (id = 3) => new OneFileReplica("./simplex.js", id);

describe("Simplex", () => {
  it("step 1: only the leader of a view proposes", () => {
    expect([kinds(replica(1).ask("x")), kinds(replica(2).ask("x"))]).to.deep.equal([["propose", "vote"], []]);
    expect(kinds(replica().hear([2, propose(1)]))).to.deep.equal([]);
  });

  it("step 2: a replica votes for the dummy block when its timer fires", () => {
    const waiting = replica();
    waiting.ask("x");
    expect(kinds(waiting.fire("view"))).to.deep.equal(["dummy"]);
  });

  it("step 3 and Lemma 3.2: a replica votes for one block per view", () => {
    const voter = replica();
    expect([kinds(voter.hear([1, propose(1)])), kinds(voter.hear([1, propose(1, B)]))]).to.deep.equal([["vote"], []]);
  });

  it("step 3: a block can pass over a view only if its dummy block is notarized", () => {
    const voter = replica();
    voter.hear(...fromThree({ kind: "vote", ...headerOf(1) }));
    expect(kinds(voter.hear([2, propose(2, B)]))).to.deep.equal([]);
    const skip = certified("skip", { kind: "dummy", view: 1 });
    expect(kinds(voter.hear([0, { kind: "skipped", skip }]))).to.deep.equal(["vote"]);
  });

  it("step 4 and Lemma 3.3: a replica asks to finalize a notarized block, unless its timer has fired in that view", () => {
    const [prompt, late] = [replica(), replica()];
    late.ask("x");
    late.fire("view");
    const votes = fromThree({ kind: "vote", ...headerOf(1) });
    expect([kinds(prompt.hear(...votes)), kinds(late.hear(...votes))]).to.deep.equal([["finalize"], []]);
    expect([prompt.machine.status.view, late.machine.status.view]).to.deep.equal([2, 2]);
  });

  it("step 5: a block is executed when it is final, not when it is notarized", () => {
    const learner = replica();
    learner.hear([1, propose(1)], ...fromThree({ kind: "vote", ...headerOf(1) }));
    expect(learner.executed).to.equal(0);
    learner.hear(...fromThree({ kind: "finalize", ...headerOf(1) }));
    expect(learner.executed).to.equal(1);
  });
});
