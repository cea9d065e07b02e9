import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { until } from "../../../../test/support/lab.ts";
import { FolderClient } from "../../src/client/folder-client.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { Folders } from "../support/folders.ts";

describe("FolderClient", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  it("ends open calls when it is closed, so that nothing keeps the program alive", async () => {
    const dir = folders.make();
    await createCluster({ dir: join(dir, "cluster"), faults: 1, service: "kv", basePort: null });
    const client = await FolderClient.open(join(dir, "cluster"));
    const submitted = client.submit(["get x"], { timeoutMs: 3_600_000 }).catch(String);
    await client.close();
    expect(await submitted).to.contain("it was closed");
  });

  it("finds a new cluster while it is idle, and tells only the next caller", async () => {
    const dir = join(folders.make(), "cluster");
    const create = () => createCluster({ dir, faults: 1, service: "kv", basePort: null });
    await create();
    await using client = await FolderClient.open(dir);
    renameSync(dir, `${dir}-old`);
    const { clusterId } = await create();
    await until("the client has the new cluster", () => client.config.clusterId === clusterId);
    const failure = () => client.submit(["get x"], { timeoutMs: 1 }).catch(({ code }) => code);
    expect([await failure(), await failure()]).to.deep.equal(["replaced", "no-quorum"]);
  });

  it("tells its callers about a new cluster, even if they are waiting or it can't connect yet", async () => {
    const parent = folders.make();
    const dir = join(parent, "cluster");
    await createCluster({ dir, faults: 1, service: "kv", basePort: null });
    const client = await FolderClient.open(dir);
    const submit = () => client.submit(["get x"], { timeoutMs: 60_000 }).catch((error: unknown) => error);
    try {
      const waiting = submit();
      renameSync(dir, join(parent, "old"));
      const { clusterId } = await createCluster({ dir, faults: 2, service: "kv", basePort: null });
      const keys = join(dir, "keys");
      renameSync(keys, `${keys}-away`);
      expect(await waiting).to.include({ code: "replaced", clusterId, wasSent: true });
      for (let i = 0; i < 2; i++) expect(await submit()).to.match(/r0\.json|c0\.json|keys/);
      renameSync(`${keys}-away`, keys);
      expect(await submit()).to.include({ code: "replaced", clusterId, wasSent: false });
      expect(client.config.replicas).to.have.length(7);
    } finally {
      await client.close();
    }
  });
});
