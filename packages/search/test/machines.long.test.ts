import { Random } from "@bft/basics/random";
import { type MessageBase, range, type Signed } from "@bft/core";
import type { ViewChange } from "@bft/core/pbft";
import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { type Finding, planFor, viewSearchFor } from "@bft/search";
import { type Pins, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { SEEDS, scaled } from "../../../test/support/profile.ts";
import { Strategy } from "../src/driver/strategy.ts";
import { processesOf, signedBy } from "../src/replicas/processes.ts";
import { AsynchronousMachineView } from "../src/targets/machines/asynchronous.ts";
import { MachineCluster } from "../src/targets/machines/cluster.ts";
import { PbftForger } from "../src/targets/machines/pbft-forger.ts";
import { TUNING } from "../src/tuning/table.ts";

function searched(pins: Pins, views: number, liars: number | undefined, seed: number) {
  const search = viewSearchFor(pins, { seed, liars });
  let found: Finding | null = null;
  while (found === null && search.views < views) found = search.next();
  return { found, search };
}

/** Searches with each seed, and expects no finding. */
function searchesInVain(protocol: string, views: number) {
  return SEEDS.map((seed) => {
    const { found, search } = searched({ protocol, f: 1 }, views, undefined, seed);
    expect([found, search.unconfirmed]).to.deep.equal([null, 0]);
    return search;
  });
}

describe("the search view by view on real machines", () => {
  for (const protocol of PROTOCOL_NAMES)
    it(`breaks no rule of ${protocol}, and goes on from earlier views`, () => {
      const depths = searchesInVain(protocol, scaled(60, 240)).map(({ deepest }) => deepest);
      expect(Math.max(...depths)).to.be.greaterThan(3);
    });

  it("lets the twins of a lying primary show the backups different batches", () => {
    const processes = processesOf(planFor({ protocol: "pbft", f: 1 }, [0]));
    const counts = range(30).map((seed) => {
      const cluster = new MachineCluster(processes, new Random(seed), 0);
      const run = { cluster, forger: null, lost: [], disksToLose: 0, views: 0 };
      new AsynchronousMachineView(run, new Strategy(new Random(seed))).play();
      const slots = cluster.correct.flatMap(({ machine }) => machine?.inspect().slots ?? []);
      const proposed = slots.filter(({ seq, view, prePrepared }) => seq === 1 && view === 0 && prePrepared);
      return new Set(proposed.map(({ digest }) => digest)).size;
    });
    expect(counts).to.include(2);
  });

  it("uses the faults of disks, checkpoints and a timely adversary against PBFT", () => {
    expect(searchesInVain("pbft", scaled(450, 1_500)).flatMap(({ used }) => [...used])).to.include.members([
      "crashes-within-steps",
      "power-failures",
      "lost-disks",
      "checkpoints",
      "timely-order",
    ]);
  });

  it("forges a certificate from the votes that the liars have heard, but shows only one that PBFT accepts", () => {
    const processes = processesOf(planFor({ protocol: "pbft", f: 1 }, [0]));
    const sign = (signer: number, message: MessageBase) =>
      signedBy(signer, { kind: message.kind, message, payload: processes.protocol.codec.encode(message), attachment: null });
    const vote = (signer: number, kind: string, letter: string) =>
      sign(signer, { kind, view: 0, seq: 1, digest: letter.repeat(64) } as MessageBase);
    const truth = sign(0, { kind: "view-change", newView: 1, stableSeq: 0, checkpoints: [], prepared: [] } as MessageBase);
    const claimedAfter = (...heard: readonly Signed[]) => {
      const forger = new PbftForger(processes, TUNING);
      for (const signed of heard) forger.overhear(signed);
      const lies = range(10).map((seed) => forger.instead(truth, new Random(seed))?.message as ViewChange);
      return new Set(lies.flatMap(({ prepared }) => prepared.map(({ prePrepare }) => prePrepare.message.digest[0])));
    };
    expect(claimedAfter(vote(1, "prepare", "a"), vote(2, "prepare", "b"))).to.deep.equal(new Set());
    expect(claimedAfter(vote(1, "prepare", "a"), vote(2, "prepare", "b"), vote(3, "prepare", "b"))).to.deep.equal(new Set(["b"]));
  });

  it("breaks Raft with one liar, always in the same way, and the transcript repeats it", () => {
    const [found, again] = [1, 2].map(() => searched({ protocol: "raft", f: 1 }, 1_000, 1, 1).found as Finding);
    expect(again).to.deep.equal(found);
    const { plan, violation } = found as Finding;
    const parsed = parseTranscript(writeTranscript({ purpose: "a twin", plan, violated: violation.checker, trace: null }));
    expect(parsed.ok && simulate(parsed.transcript.plan).violation).to.deep.equal(violation);
  });
});
