import { readFileSync, writeFileSync } from "node:fs";
import { loadCluster } from "@bft/replica";
import { type Cluster, connect } from "bft-cli/client";
import { expect } from "chai";
import { CountingClients } from "../support/counting-clients.ts";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

interface Change {
  readonly command: readonly string[];
  /** The number of replicas after the change. */
  readonly replicas: number;
  /** The replica that lies from now on, and the one that has just crashed. */
  readonly liar?: number;
  readonly killed?: number;
}

/** The code is the same for all protocols, so only PBFT needs every command. Tendermint has the same host as HotStuff. */
const CHANGES: Readonly<Record<string, readonly Change[]>> = {
  pbft: [
    { liar: 2, command: ["replace", "2"], replicas: 4 },
    { liar: 3, command: ["grow"], replicas: 7 },
    { killed: 5, command: ["shrink"], replicas: 4 },
  ],
  raft: [{ command: ["grow"], replicas: 5 }],
  multipaxos: [{ command: ["replace", "0"], replicas: 3 }],
  hotstuff: [{ command: ["replace", "3"], replicas: 4 }],
};

describe("a cluster whose members change under load", () => {
  let lab: Lab;
  let program: Cluster;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    await program.close();
    await lab.close();
  });

  for (const [protocol, changes] of Object.entries(CHANGES))
    it(`loses and repeats no request, and bft check finds no error (${protocol})`, async () => {
      await lab.up({ protocol, service: "counter" });
      program = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
      const executed = await program.executed();
      const followed: number[] = [];
      const following = (async () => {
        for await (const { results } of executed) followed.push(Number(results[0]?.value));
      })();
      const load = await CountingClients.start(lab.cluster, 2);
      const { pid, uptimeMs } = await lab.status(1);
      for (const { liar, killed, command, replicas } of changes) {
        if (liar !== undefined) await lab.lie(liar, "equivocate");
        if (killed !== undefined) await lab.kill(killed);
        await lab.ok(...command);
        expect((await loadCluster(lab.cluster)).replicas).to.have.length(replicas);
        const before = load.answered;
        await until("the clients get answers again", () => load.answered > before + 4);
      }
      const now = await lab.status(1);
      expect(now.pid).to.equal(pid);
      expect(now.uptimeMs, "the same process").to.be.at.least(uptimeMs);
      const { submitted, answers } = await load.stop();
      const counted = Array.from({ length: submitted }, (_, i) => i + 1);
      expect([...answers].sort((a, b) => a - b)).to.deep.equal(counted);
      await Promise.race([following, until("the program has heard of everything", () => followed.length >= submitted)]);
      expect(followed).to.deep.equal(counted);
      const folders = [lab.cluster, ...changes.map((_, i) => `${lab.cluster}/earlier/${i + 1}`)];
      for (const folder of folders) expect(await lab.ok("check", "--dir", folder), folder).to.match(/^holds: /m);
      if (protocol !== "raft") return;
      const file = `${lab.cluster}/cluster.json`;
      writeFileSync(file, readFileSync(file, "utf8").replace(/("stateDigest": ")\w{8}/, "$100000000"));
      const { code, stdout } = await lab.run("check", "--dir", `${lab.cluster}/earlier/1`);
      expect(code, stdout).to.equal(1);
      expect(stdout).to.include("the next cluster did not begin with the state with which this one ended");
    });
});
