import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { replicaId } from "@bft/core";
import { type ClusterConfig, createHostFolders } from "@bft/replica";
import { expect } from "chai";
import { hostsOf } from "../../src/init/hosts.ts";
import { narrator } from "../../src/run/narrator.ts";

describe("what bft run says", () => {
  let home: string;
  let cluster: ClusterConfig;
  before(async () => {
    home = mkdtempSync(join(tmpdir(), "bft-narrator-"));
    cluster = await createHostFolders({ dir: join(home, "cluster"), service: "kv", hosts: hostsOf("a,b,c,d", 7000) });
  });
  after(() => rmSync(home, { recursive: true }));

  it("is complete after a change of the members, and has no complaints about links that the replica itself closes", () => {
    const said: string[] = [];
    const output = { lines: () => undefined, object: (line: object) => said.push((line as { text: string }).text) };
    const { follow: narrate, look, end } = narrator(cluster, 0, output);
    let link: { readonly connected: boolean; readonly problem: string | null } = { connected: true, problem: null };
    const follow = (clusterId: string) =>
      narrate({
        cluster: { ...cluster, clusterId },
        listensAt: { host: null, port: 7000, metrics: null },
        peers: () => cluster.replicas.map(({ id, host, port }) => ({ id: replicaId(id), host, port })),
        links: () => [{ replica: 1, queuedBytes: 0, ...link }],
        whyWaiting: () => null,
      });
    const serving = ["reaches replica 1 at b:7000", "replica 0 serves requests"];
    const listening = "replica 0 of 4 (PBFT, f = 1, service kv) listens on port 7000; the others reach it at a:7000";
    follow("old");
    look();
    link = { connected: false, problem: "closed" };
    look();
    link = { connected: true, problem: null };
    follow("new");
    look();
    look();
    end();
    expect(said).to.deep.equal([listening, ...serving, listening, ...serving, "replica 0 has stopped"]);
  });
});
