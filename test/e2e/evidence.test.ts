import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TraceEvent } from "@bft/core";
import {
  type ClusterConfig,
  ClusterTrace,
  type CreateClusterOptions,
  crossExamine,
  EvidenceFolder,
  type KeptProof,
  loadCluster,
  traceNow,
  verifyProofText,
} from "@bft/replica";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

/** Replicas must prove a lie within this time. They usually need less than a hundredth of it. */
const CONVICTED_WITHIN_MS = 5_000;

interface EvidenceJson {
  readonly proofs: readonly KeptProof[];
  readonly messages: number;
  readonly witnesses: readonly number[];
}

describe("evidence in a real cluster", () => {
  let lab: Lab;
  let config: ClusterConfig;

  async function start(options: Partial<CreateClusterOptions>, timeouts: Partial<ClusterConfig["timeouts"]> = {}): Promise<void> {
    lab = await Lab.open();
    await lab.upTuned({}, options, timeouts);
    config = await loadCluster(lab.cluster);
  }

  async function evidence(): Promise<EvidenceJson> {
    return JSON.parse(await lab.ok("evidence", "--json")) as EvidenceJson;
  }

  /** Replicas record messages with a short delay. */
  function contradictionRecorded(): Promise<void> {
    return until("the recordings hold both messages", () => crossExamine(lab.cluster, config).proofs.length > 0);
  }

  const accusedIn = (proofs: readonly KeptProof[]) => [...new Set(proofs.map(({ accused }) => accused))];

  describe("with PBFT", () => {
    // Replica 0 must still be the primary when it begins to lie, even on a busy machine.
    before(() => start({}, { viewChangeMs: 15_000 }));
    after(() => lab.close());

    it("bft evidence convicts a backup that sent conflicting votes, but no honest replica", async () => {
      await lab.submit("set x 1");
      await until("all replicas have recorded messages", () => crossExamine(lab.cluster, config).witnesses.length === 4);
      const before = await evidence();
      expect(before.proofs, "no replica has lied yet").to.deep.equal([]);
      expect(before.witnesses).to.deep.equal([0, 1, 2, 3]);
      expect(before.messages).to.be.above(10);

      await lab.lie(3, "double-vote");
      for (const value of [1, 2, 3]) await lab.submit(`set x ${value}`);
      await lab.lie(3, null);
      await contradictionRecorded();
      const { proofs } = await evidence();
      expect(accusedIn(proofs)).to.deep.equal([3]);
      const folder = join(lab.cluster, "evidence");
      for (const name of readdirSync(folder))
        expect(verifyProofText(readFileSync(join(folder, name), "utf8"), config), name).to.include({ ok: true });
      await lab.ok("evidence", "verify", proofs[0]?.file ?? "");
    });

    it("correct replicas convict an equivocating primary with a proof that can't be forged", async () => {
      await lab.lie(0, "equivocate");
      await lab.submit("set x 2");
      await until("a correct replica holds a proof", async () => {
        const held = await Promise.all([1, 2, 3].map(async (id) => (await lab.status(id)).convicted));
        return held.some((each) => each.includes(0));
      });
      // Replicas write their traces several times per second.
      let found: TraceEvent | undefined;
      let events: readonly TraceEvent[] = [];
      await until("the trace contains the proof", () => {
        events = [...new ClusterTrace(lab.cluster, config, traceNow()).events()];
        found = events.find((event) => event.kind === "evidence" && event.replica !== 0 && event.accused === 0);
        return found !== undefined;
      });
      const lie = events.find((event) => event.kind === "behaves" && event.behaviour === "equivocate");
      expect((found?.at ?? 0) - (lie?.at ?? 0))
        .to.be.above(0)
        .and.below(CONVICTED_WITHIN_MS);

      expect(await lab.ok("evidence"))
        .to.include("convicted: replicas 0 and 3")
        .and.match(/^replica 0 .*§4\.2/m);
      let proofs: readonly KeptProof[] = [];
      // The recordings hold both proposals only after a short delay.
      await until("the two proposals are a proof, too", async () => {
        await lab.ok("evidence");
        proofs = new EvidenceFolder(join(lab.cluster, "evidence"), config).proofs();
        return proofs.some(({ rule }) => rule === "two-pre-prepares");
      });
      expect(accusedIn(proofs)).to.deep.equal([0, 3]);

      await lab.restart(1);
      expect((await lab.status(1)).convicted, "a proof outlives the process that found it").to.deep.equal([0, 3]);

      const [, command = ""] = /To check a proof: bft (.*) <file>/.exec(await lab.ok("evidence")) ?? [];
      expect(await lab.ok(...command.split(" "), proofs[0]?.file ?? "")).to.match(/^replica 0 is convicted/);

      // This folder contains only the proof and the public configuration of the cluster.
      const elsewhere = join(lab.dir, "elsewhere");
      mkdirSync(elsewhere);
      const [proof, publicConfig, forged] = ["proof.json", "cluster.json", "forged.json"].map((name) =>
        join(elsewhere, name),
      ) as [string, string, string];
      copyFileSync(proofs[0]?.file ?? "", proof);
      copyFileSync(join(lab.cluster, "cluster.json"), publicConfig);
      await lab.down();
      const judged = JSON.parse(await lab.ok("evidence", "verify", proof, "--cluster", publicConfig, "--json")) as object;
      expect(judged).to.deep.include({ ok: true, accused: 0 });
      const changes: readonly ((text: string) => string)[] = [
        (text) => text.replace('"accused": 0', '"accused": 1'),
        (text) => text.replace(/("payload": ".)(.)/, (_, head: string, next: string) => head + (next === "A" ? "B" : "A")),
      ];
      for (const change of changes) {
        writeFileSync(forged, change(readFileSync(proof, "utf8")));
        const { code, stdout } = await lab.run("evidence", "verify", forged, "--cluster", publicConfig);
        expect(code).to.equal(1);
        expect(stdout).to.include("proves nothing");
      }
    });
  });

  describe("with Raft", () => {
    before(() => start({ protocol: "raft" }));
    after(() => lab.close());

    it("bft evidence convicts a leader that sent conflicting proposals", async () => {
      await lab.submit("set x 1");
      const leader = await lab.leader();
      await lab.lie(leader, "equivocate");
      await lab.run("submit", "set x 2", "--timeout", "2s");
      await contradictionRecorded();
      const { proofs } = await evidence();
      expect(proofs[0]).to.deep.include({ accused: leader, rule: "two-proposals" });
    });
  });
});
