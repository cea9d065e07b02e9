import type { MutationVerdict } from "@bft/testing/mutants/verdict";
import { expect } from "chai";
import { DIGEST_CHECK, mutantsLab, SOURCE, TENDERMINT } from "../support/mutants-lab.ts";

describe("bft test --mutants, with longer searches", () => {
  const { lab, textOf, write, run, choosing, verdictOf } = mutantsLab();

  it("searches other runs of the unchanged file in each shard, because the merge adds them up", async () => {
    write("shards.ts", SOURCE);
    const args = [...(await choosing("shards.ts", "replica.id === -3", "replica.id === -4")), "--work", "1"];
    async function baselineOf(shard: string) {
      const { views, workMs } = (await verdictOf(0, ...args, "--shard", shard)).baseline.searched;
      return { views, workMs };
    }
    expect(await baselineOf("1/2")).not.to.deep.equal(await baselineOf("2/2"));
  });

  it("lists first the survivor whose replicas act differently, and not the one with a needless check", async () => {
    write("order.ts", SOURCE);
    const args = [...(await choosing("order.ts", "replica.id === -3", 'hasQuorum("prevote")')), "--work", "15"];
    const { stdout } = await run(0, ...args, "--no-fail-if-short");
    expect(stdout).to.match(
      /^\S+ +hasQuorum\("prevote"\) → true\n.*; a replica acted differently\n.*=== -3.*\n.* survived .*; no difference seen\n/,
    );
  });

  it("catches two copies in one process, and doesn't hold the livelock of one against the original", async () => {
    write("twice.ts", TENDERMINT);
    const chosen = await choosing(
      "twice.ts",
      "the certificate commit",
      "faults → faults - 1 in power(replica.heard({ height, round: other",
    );
    // With seed 1, a lie makes the second copy throw before the search has reached its livelock.
    const args = chosen.with(chosen.indexOf("--seed") + 1, "2");
    expect(await verdictOf(0, ...args, "--work", "60")).to.include({ caught: 2, of: 2 });
  });

  it("stops at a finding of the unchanged file, which catches no copy once it is known", async () => {
    write("flawed.ts", SOURCE.replace(` && ${DIGEST_CHECK}`, ""));
    const args = await choosing("flawed.ts", "replica.id === -3");
    const { caught, baseline } = await verdictOf(1, ...args, "--work", "600");
    expect(baseline.findings).to.not.have.length(0);
    expect(caught).to.equal(0);

    // The bug has forks with several ids, and the search stops at the first that is not known.
    const known: string[] = [];
    let verdict: MutationVerdict | undefined;
    for (let { findings } = baseline; findings.length > 0; findings = verdict.baseline.findings) {
      for (const { id, file } of findings) {
        expect(known).to.not.include(id);
        known.push(id);
        write(`bft-test/flawed.ts/findings/${id}.txt`, textOf(file));
      }
      write("bft-test/flawed.ts/known.txt", known.map((id) => `${id} planted\n`).join(""));
      const { stdout } = await lab().run("test", ...args, "--work", "1", "--no-fail-if-short", "--mutants", "--json");
      verdict = JSON.parse(stdout) as MutationVerdict;
    }
    const [copy] = verdict?.mutants ?? [];
    expect(verdict?.outcome).to.equal("measured");
    expect(copy?.state).to.equal("survived");
    expect(copy?.searched.excused).to.be.above(0);
  });
});
