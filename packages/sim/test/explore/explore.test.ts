import { addProtocol, type OwnProtocol } from "@bft/core/protocols";
import { explore, parseTranscript, planFor, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.js";
import type { Batch, Replica } from "../../../core/src/own/interface.js";
import { searchPlainly } from "./plain.js";

const PBFT = { protocol: "pbft", f: 1 };
const PAGE: string = "./packages/core/src/pbft/pbft.js";
addProtocol(PAGE, ((await import(inProject(PAGE))) as { readonly default: OwnProtocol }).default);

/** Searches everything, and returns what others can see of each state: what the replicas have said and executed. */
function searched(liars: readonly number[], views = 1, pins: Parameters<typeof planFor>[0] = PBFT) {
  const visible = new Set<string>();
  const search = explore(planFor(pins, liars), views, (cluster) => visible.add(cluster.join("\n")));
  let step = search.next();
  let [states, unconfirmed] = [0, 0];
  while (step.done !== true) {
    ({ states, unconfirmed } = step.value);
    step = search.next();
  }
  return { found: step.value, states, unconfirmed, visible };
}

describe("a search through everything within a bound", () => {
  it("finds no broken rule in the first view of PBFT while its primary lies", () => {
    const { found, states, unconfirmed } = searched([0]);
    expect({ found, unconfirmed }).to.deep.equal({ found: null, unconfirmed: 0 });
    expect(states).to.be.greaterThan(100);
  }).timeout(60_000);

  for (const protocol of ["pbft", PAGE])
    it(`reaches the same visible states as a search without reductions, with three replicas and ${protocol}`, () => {
      const pins = { protocol, f: 0, replicas: 3 };
      const plain = searchPlainly(planFor(pins, []), 1);
      const { visible, states } = searched([], 1, pins);
      expect(plain.states).to.be.greaterThan(10 * states);
      expect([...visible].sort()).to.deep.equal([...plain.visible].sort());
    }).timeout(60_000);

  it("finds that a protocol with one replica too few breaks if its leader lies", () => {
    const { found } = searched([0], 1, { protocol: "pbft", f: 0, replicas: 3 });
    expect(found && simulate(found).violation?.checker).to.equal("certificates");
  }).timeout(60_000);

  it("finds the shortest run in which two liars break a rule, and the simulator repeats it from its transcript", () => {
    const { found } = searched([0, 3]);
    const text = writeTranscript({
      purpose: "two liars",
      plan: found as NonNullable<typeof found>,
      violated: "certificates",
      trace: null,
    });
    const parsed = parseTranscript(text);
    expect(parsed.ok && simulate(parsed.transcript.plan).violation?.checker).to.equal("certificates");
    // Each of the two correct replicas gets a proposal and a prepare, so different batches prepare.
    expect(found?.actions.filter(({ kind }) => kind === "tell")).to.have.length(4);
  }).timeout(60_000);

  /** Replica 0 proposes one batch after the other, and a quorum of votes decides each. */
  const toy = (mayVoteIn: (replica: Replica) => () => boolean): OwnProtocol => ({
    title: "a protocol with one view",
    tolerates: "lies",
    phases: ["proposal", "vote"],
    certificates: { voted: { of: "vote", same: ["seq", "digest"] } },
    start(replica) {
      const my = replica.remember({ proposed: 0, voted: 0 });
      const mayVote = mayVoteIn(replica);
      return {
        accepts: () => true,
        advance() {
          const seq = replica.executed + 1;
          const isAllowed = mayVote();
          const [decided] = replica.heard({ kind: "decided", seq }).values();
          if (decided !== undefined) return replica.execute(decided["batch"] as Batch, decided);
          const batch = replica.id === 0 && my.proposed < seq ? replica.take() : null;
          if (batch !== null) {
            my.proposed = seq;
            replica.tell({ kind: "proposal", seq, digest: batch.digest, batch });
          }
          const proposal = replica.heard({ kind: "proposal", seq }).get(0);
          if (proposal === undefined) return;
          const { digest } = proposal;
          if (my.voted < seq && isAllowed) {
            my.voted = seq;
            replica.tell({ kind: "vote", seq, digest });
          }
          const voted = replica.certificate("voted", { seq, digest });
          const { batch: proposed } = proposal;
          if (voted !== null) replica.execute(proposed as Batch, { kind: "decided", seq, batch: proposed, voted });
        },
      };
    },
  });

  it("notices a protocol that keeps something outside of remember()", () => {
    const forgetful = toy(() => {
      let calls = 0;
      return () => ++calls > 5;
    });
    addProtocol("./forgetful.js", forgetful);
    expect(() => searched([3], 1, { protocol: "./forgetful.js", f: 1 })).to.throw(RangeError, "outside of remember()");
  }).timeout(60_000);

  it("finds a state from which the cluster cannot answer its clients any more", () => {
    const withPatience = (ms: number) =>
      toy((replica) => {
        const my = replica.remember({ hasGivenUp: false });
        return () => {
          if (replica.waited("patience", ms)) my.hasGivenUp = true;
          return !my.hasGivenUp;
        };
      });
    addProtocol("./patient.js", withPatience(Number.POSITIVE_INFINITY));
    addProtocol("./hasty.js", withPatience(1_000));
    const [patient, hasty] = ["./patient.js", "./hasty.js"].map((protocol) => searched([], 1, { protocol, f: 1 }).found);
    expect(patient).to.equal(null);
    expect(hasty && simulate(hasty).violation?.checker).to.equal("liveness");
  }).timeout(60_000);

  it("refuses protocols whose states it cannot compare", () => {
    expect(() => searched([], 1, { protocol: "raft", f: 1 })).to.throw(RangeError, "cannot be compared");
  });
});
