import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { remembering } from "@bft/cluster/check/memory";
import { type CheckReport, line, unlessEmpty, violated, wordFor } from "@bft/cluster/check/report";
import { judgeWholeRun } from "@bft/cluster/check/whole-run";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { range } from "@bft/core";
import { type ClusterConfig, ClusterPaths, traceNow } from "@bft/replica";
import { expect } from "chai";
import * as fc from "fast-check";
import { packSegments } from "../../../packages/replica/src/trace/segment-packer.ts";
import { storeThat } from "../../e2e/nodes/support.ts";
import { Lab, until } from "../../support/lab.ts";
import { scaled } from "../../support/profile.ts";
import { Broadcasts } from "./stays/classics.ts";
import { Chain } from "./stays/nodes.ts";
import { ReplicaTraces } from "./stays/replicas.ts";

const REPLICA = fc.nat(3);
/** More than the windows of requests and of evidence hold. */
const MANY = 1_001;

/** What can happen to a cluster, perhaps to one replica of it. */
type Actions<World> = Readonly<Record<string, (world: World, id: number) => void>>;

function wordOf({ checks }: CheckReport, name: string): string | undefined {
  return checks.filter((each) => each.name === name).map(wordFor)[0];
}

const AFTER_REPLICAS: Actions<ReplicaTraces> = {
  request: (traces) => traces.execute(),
  restart: (traces, id) => traces.restart(id),
  lie: (traces, id) => traces.behave(id, "silent"),
  "be honest": (traces, id) => traces.behave(id, null),
  "down and up": (traces) => range(4).map((id) => traces.restart(id)),
};

const AFTER_CLASSICS: Actions<Broadcasts> = {
  instance: (broadcasts) => broadcasts.run({ outputOf: () => 1 }),
  lie: (broadcasts, id) => broadcasts.run({ outputOf: () => 1, liars: [id] }),
  restart: (broadcasts, id) => broadcasts.restart(id),
  "roll over": (broadcasts) => broadcasts.rollOver(),
};

const AFTER_NODES: Actions<Chain> = {
  "many requests": (chain) => chain.grow(MANY),
  twin: (chain, replica) => chain.record({ kind: "twin", replica }),
  "much evidence"(chain, replica) {
    chain.record({ kind: "twin", replica });
    for (const _ of range(MANY)) chain.accuse(replica);
  },
  wipe: (chain, id) => chain.wipe(id),
  rejoin: (chain, replica) => chain.record({ kind: "rejoined", replica }),
  "down and up": (chain) => chain.downAndUp(),
};

/** By the name of the check that they break. */
const HARMS_OF_NODES: Actions<Chain> = {
  agreement: (chain, witness) => chain.grow(1, (id) => (id === witness ? { hash: "b" } : {})),
  durability: (chain, witness) => chain.grow(1, (id) => (id === witness ? { operations: [] } : {})),
  broke: (chain, replica) => chain.record({ kind: "failure", replica, why: "panic" }),
  evidence: (chain, id) => chain.accuse(id),
};

const HARMS_OF_CLASSICS: Actions<Broadcasts> = {
  agreement: (broadcasts, witness) => broadcasts.run({ outputOf: (id) => (id === witness ? 0 : 1), cutOff: (witness + 1) % 4 }),
  totality: (broadcasts, witness) => broadcasts.run({ outputOf: (id) => (id === witness ? null : 1) }),
  assumptions: (broadcasts, cutOff) => broadcasts.run({ outputOf: () => 1, cutOff }),
};

const numRuns = scaled(12, 60);

describe(`the laws of verdicts on generated records`, () => {
  let lab: Lab;
  let config: ClusterConfig;
  before(async () => {
    lab = await Lab.open();
    config = await lab.create();
  });
  after(() => lab.close());
  const newCluster = (): Cluster => ({ dir: mkdtempSync(join(lab.dir, "records-")), config });

  /** `harmed` makes a cluster in which one replica shows a harm. */
  async function expectToStay<World extends { check(): CheckReport }>(
    name: string,
    harmed: (witness: number) => World,
    actions: Actions<World>,
  ): Promise<void> {
    const sequels = fc.array(fc.tuple(fc.constantFrom(...Object.keys(actions)), REPLICA), { maxLength: 8 });
    const law = fc.property(REPLICA, sequels, (witness, sequel) => {
      const world = harmed(witness);
      for (const [action, id] of sequel) actions[action]?.(world, id);
      const report = world.check();
      const wanted = name === "assumptions" ? "unknown" : "violated";
      expect([report.verdict, wordOf(report, name)]).to.eql([wanted, wanted]);
    });
    await fc.assert(law, { numRuns });
  }

  function forked(witness: number, replies = true): ReplicaTraces {
    const traces = new ReplicaTraces(newCluster());
    traces.execute(witness, replies);
    return traces;
  }

  describe("what was violated stays violated", () => {
    it("on replicas, as long as their traces show it", () => expectToStay("agreement", forked, AFTER_REPLICAS));

    it("on replicas that have sent nothing since", () =>
      expectToStay("agreement", (witness) => forked(witness, false), AFTER_REPLICAS));

    it("on replicas, for ever once a check has seen it", async () => {
      function checked(witness: number): ReplicaTraces {
        const traces = forked(witness);
        traces.check();
        return traces;
      }
      await expectToStay("agreement", checked, { ...AFTER_REPLICAS, "roll over": (traces) => traces.rollOver() });
    });

    it("or is unknown, if the records of more than f liars are gone before any check", async () => {
      const law = fc.property(fc.subarray([0, 1, 2]), (liars) => {
        const traces = new ReplicaTraces(newCluster());
        for (const id of liars) traces.behave(id, "collude");
        traces.rollOver();
        traces.execute();
        expect(traces.check().verdict).to.equal(liars.length > 1 ? "unknown" : "holds");
      });
      await fc.assert(law, { numRuns });
    });

    for (const [name, harm] of Object.entries(HARMS_OF_CLASSICS))
      it(`on a classic: ${name}`, async () => {
        function harmed(witness: number): Broadcasts {
          const broadcasts = new Broadcasts(newCluster());
          harm(broadcasts, witness);
          broadcasts.check();
          return broadcasts;
        }
        await expectToStay(name, harmed, AFTER_CLASSICS);
      });

    for (const [name, harm] of Object.entries(HARMS_OF_NODES))
      it(`on nodes: ${name}`, async () => {
        function harmed(witness: number): Chain {
          const chain = new Chain();
          harm(chain, witness);
          return chain;
        }
        await expectToStay(name, harmed, AFTER_NODES);
      });

    it("but a request that slow replicas lacked is cleared by a check that finds it", () => {
      const cluster = newCluster();
      const kept = line("durability", "");
      remembering(cluster, [violated(kept, "lost", { seq: 5, mightRecover: true })]);
      expect(remembering(cluster, [unlessEmpty(kept, 0)])[0]?.verdict).to.equal("unknown");
      const verdicts = [6, 5, 6].map((firstSeq) => remembering(cluster, [kept], firstSeq)[0]?.verdict);
      expect(verdicts).to.eql(["unknown", "holds", "holds"]);
    });
  });

  describe("no empty pass", () => {
    function expectTested(report: CheckReport, isEmpty: boolean, promises: Readonly<Record<string, boolean>>): void {
      expect(report.verdict).to.equal(isEmpty ? "unknown" : "holds");
      for (const [name, isTested] of Object.entries(promises))
        expect(wordOf(report, name), name).to.equal(isTested ? "holds" : "not tested");
      if (Object.values(promises).includes(false)) expect(report.summary).to.not.contain("all");
    }

    it("on replicas", async () => {
      const law = fc.property(fc.nat(2), (batches) => {
        const traces = new ReplicaTraces(newCluster());
        for (const _ of range(batches)) traces.execute();
        expectTested(traces.check(), batches === 0, { agreement: batches > 0, validity: false });
      });
      await fc.assert(law, { numRuns });
    });

    it("on a classic", async () => {
      const law = fc.property(fc.array(fc.constantFrom("correct", "lying", "silent"), { maxLength: 3 }), (senders) => {
        const broadcasts = new Broadcasts(newCluster());
        for (const sender of senders)
          broadcasts.run({ outputOf: () => (sender === "silent" ? null : 1), liars: sender === "correct" ? [] : [0] });
        const hasOutputs = senders.some((sender) => sender !== "silent");
        expectTested(broadcasts.check(), !hasOutputs, {
          agreement: hasOutputs,
          totality: hasOutputs,
          validity: senders.includes("correct"),
        });
      });
      await fc.assert(law, { numRuns });
    });

    it("on nodes", async () => {
      const law = fc.property(fc.nat(2), fc.boolean(), (requests, areListed) => {
        const chain = new Chain();
        chain.grow(requests, () => (areListed ? {} : { operations: undefined }));
        expectTested(chain.check(), false, { durability: requests > 0 && areListed, evidence: false });
      });
      await fc.assert(law, { numRuns });
    });
  });
});

describe("the laws of verdicts on real clusters", function () {
  this.timeout(400_000);
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  const checked = async (name: string) => wordOf(JSON.parse((await lab.run("check", "--json")).stdout), name);

  async function downAndUp(): Promise<void> {
    await lab.ok("down");
    await lab.ok("up", "--detach");
  }

  it("replicas have not shown liveness before any request", async () => {
    await lab.up();
    expect(await checked("liveness")).to.equal("not tested");
    await lab.submit("set x 1");
    expect(await checked("liveness")).to.equal("holds");
  });

  it("a wrong answer of replicas outlasts other members and lost traces, but not --fresh", async () => {
    await lab.up({ protocol: "raft" });
    await lab.submit("set x 1");
    await until("a client is misled", async () => {
      const leader = await lab.leader();
      await lab.lie(leader, "wrong-reply");
      const { results } = await lab.submit("get x");
      await lab.lie(leader, null);
      return results[0]?.value !== "1";
    });
    await lab.ok("replace", "2");
    expect(await checked("linearizability")).to.equal("violated");
    await lab.ok("down");
    const paths = new ClusterPaths(lab.cluster);
    for (const folder of [paths.history, ...range(3).map(paths.trace)]) rmSync(folder, { recursive: true, force: true });
    expect(await checked("linearizability")).to.equal("violated");
    await lab.ok("up", "--detach", "--fresh");
    await lab.submit("set x 1");
    await lab.ok("check");
  });

  it("a scenario sees a fork in the packed part of the traces", async () => {
    const cluster = { dir: lab.cluster, config: await lab.create() };
    const traces = new ReplicaTraces(cluster);
    traces.execute(2);
    for (const id of range(4)) {
      await packSegments(new ClusterPaths(lab.cluster).trace(id), undefined, 0);
      traces.restart(id);
    }
    const { violations } = await judgeWholeRun(cluster, traceNow());
    expect(violations.map(({ checker }) => checker)).to.contain("agreement");
  });

  it("a lost message of a classic outlasts a restart of its receiver, and of all", async () => {
    await lab.ok("up", "--detach", "--protocol", "bracha", "--round", "100ms");
    await lab.ok("partition", "3");
    expect((await lab.run("submit", "1")).stdout).to.contain("assumption broken");
    await lab.ok("restart", "3");
    expect(await lab.ok("trace")).to.contain("assumption broken");
    expect(await checked("totality")).to.equal("not tested");
    expect(await checked("assumptions")).to.equal("unknown");
    await downAndUp();
    expect(await checked("assumptions")).to.equal("unknown");
  });

  it("a write that a node has lost outlasts many requests, and a restart of all", async () => {
    const submit = async (count: number) => expect((await lab.feed(range(count).join("\n"), "submit", "-")).code).to.equal(0);
    await lab.ok("up", "--detach", ...storeThat(lab, "changes-first"));
    // After a restart, the supervisor reads only the latest 100 blocks again.
    await submit(300);
    await lab.ok("restart", "0");
    await submit(MANY);
    expect(await checked("durability")).to.equal("violated");
    await downAndUp();
    expect(await checked("durability")).to.equal("violated");
  });
});
