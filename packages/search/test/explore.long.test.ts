import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { explore, planFor } from "@bft/search";
import { type Plan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.ts";
import type { Batch, Replica } from "../../core/src/runtime/one-file/interface.ts";
import { graphOf } from "../src/complete/graph.ts";
import { replicasOf } from "../src/complete/replicas.ts";
import { type Cluster, clustersOf, runTo, scripted } from "../src/complete/search.ts";
import { findSteps } from "../src/complete/steps.ts";
import type { Cause } from "../src/replicas/processes.ts";
import { classesOf, combinePlainly, searchPlainly } from "./plain.ts";

const PBFT = { protocol: "pbft", f: 1 };
const PAGE: string = "./packages/core/src/protocols/one-file/pbft.ts";
addProtocol(
  PAGE,
  ((await import(inProject("packages/core/src/protocols/one-file/pbft.ts"))) as { readonly default: CustomProtocol }).default,
);

type Pins = Parameters<typeof planFor>[0];

function searched(pins: Pins, liars: number) {
  const search = explore(pins, { views: 1, timeouts: 1, liars });
  let [step, progress] = [search.next(), { views: 0, states: 0, unconfirmed: 0 }];
  for (; step.done !== true; step = search.next()) progress = step.value;
  return { found: step.value, ...progress };
}

/** The steps of three replicas, of which these lie. */
function small(protocol: string, views: number, liars: readonly number[]) {
  const plan = planFor({ protocol, f: 0, replicas: 3 }, liars);
  const replicas = replicasOf(plan, { views, timeouts: views, liars: liars.length });
  Array.from(findSteps(replicas));
  return { plan, replicas, graph: graphOf(replicas, plan.heal.core) };
}

describe("a search through everything within a bound", () => {
  it("finds no broken rule in the first view of PBFT, whichever replica lies", () => {
    const { found, views, states, unconfirmed } = searched(PBFT, 1);
    expect({ found, views, unconfirmed }).to.deep.equal({ found: null, views: 1, unconfirmed: 0 });
    expect(states).to.be.greaterThan(100);
  });

  for (const [protocol, liars] of [
    ["pbft", [0]],
    [PAGE, []],
  ] as const)
    it(`reaches the same visible states as a search with single messages: ${protocol} with ${liars.length} of 3 replicas lying`, () => {
      const { plan, replicas, graph } = small(protocol, 1, liars);
      const plain = searchPlainly(plan, replicas);
      const { visible, states } = combinePlainly(graph, replicas.requests);
      expect(plain.states).to.be.greaterThan(10 * states);
      expect([...visible].sort()).to.deep.equal([...plain.visible].sort());
    });

  describe("with two views, of which a liar leads the second", () => {
    let two: ReturnType<typeof small>;
    before(() => {
      two = small("pbft", 2, [1]);
    });

    it("leaves out states, but reaches the same classes as a search that keeps all", () => {
      const kept = [...clustersOf(two.graph)].filter(({ isNew }) => isNew);
      const { classes, states } = combinePlainly(two.graph);
      expect(states).to.be.greaterThan(2 * kept.length);
      expect([...new Set(kept.map(({ cluster }) => classesOf(two.graph, cluster.states)))].sort()).to.deep.equal(
        [...classes].sort(),
      );
    });

    it("lets the liar make its new-view from votes that the others have really signed", () => {
      const { plan, replicas, graph } = two;
      const isNewView = (cause?: Cause) => cause?.kind === "message" && cause.signed.kind === "new-view";
      const repeats = ({ cluster: { from } }: { readonly cluster: Cluster }) =>
        isNewView(from?.step.causes[0]?.[0]) && from?.step.said.some(({ message }) => message.signed.kind === "prepare");
      const { cluster } = [...clustersOf(graph)].find(repeats) as { readonly cluster: Cluster };
      const script = scripted(plan, replicas, runTo(graph, cluster), false) as Plan;
      const entered: number[] = [];
      simulate(script, (event) => void (event.kind === "view-entered" && event.at < script.heal.at && entered.push(event.view)));
      expect(entered).to.deep.equal([1]);
    });
  });

  it("finds the shortest run in which one replica too few lets two execute different requests, and its transcript repeats it", () => {
    const plan = searched({ protocol: "pbft", f: 0, replicas: 3 }, 1).found as Plan;
    const parsed = parseTranscript(writeTranscript({ purpose: "too few replicas", plan, violated: "agreement", trace: null }));
    expect(parsed.ok && simulate(parsed.transcript.plan).violation?.checker).to.equal("agreement");
    // Each of the two correct replicas gets a proposal and a commit.
    expect(plan.actions.filter(({ kind }) => kind === "tell")).to.have.length(4);
  });

  /** Replica 0 proposes one batch after the other, and a quorum of votes decides each. */
  const toy = (mayVoteIn: (replica: Replica) => () => boolean): CustomProtocol => ({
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
      return () => ++calls > 3;
    });
    addProtocol("./forgetful.js", forgetful);
    expect(() => searched({ protocol: "./forgetful.js", f: 1 }, 1)).to.throw(RangeError, "outside of remember()");
  });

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
    const [patient, hasty] = ["./patient.js", "./hasty.js"].map((protocol) => searched({ protocol, f: 1 }, 0).found);
    expect(patient).to.equal(null);
    expect(hasty && simulate(hasty).violation?.checker).to.equal("liveness");
  });

  it("refuses protocols whose states it cannot compare", () => {
    expect(() => searched({ protocol: "raft", f: 1 }, 0)).to.throw(RangeError, "cannot be compared");
  });
});
