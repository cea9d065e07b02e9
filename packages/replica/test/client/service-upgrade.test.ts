import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClientId, callOrdered, codeOperations, MerkleStore, PrefixStore, type SeqNum, toHex } from "@bft/core";
import { OPERATOR } from "@bft/net";
import { expect } from "chai";
import { changeServiceCode } from "../../src/client/service-upgrade.ts";
import { openKeyring } from "../../src/cluster/config.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { buildUserService, codeDigest, serviceOf } from "../../src/cluster/service.ts";
import { Folders } from "../support/folders.ts";

describe("changeServiceCode", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  it("leaves the built-in services as they are", async () => {
    const dir = folders.make();
    await createCluster({ dir, faults: 1, service: "kv", basePort: null });
    const built = { name: "mine", usage: "", code: "export default () => 'mine';", sources: [] };
    const refused = await changeServiceCode(dir, built).catch((error: Error) => error.message);
    expect(refused).to.match(/^the service kv is part of bft, so its code cannot change; .*bft restore --service$/);
  });

  it("a replica executes the code that the operator has signed, also after a restart", async () => {
    const dir = folders.make();
    const build = (code: string) => {
      const path = join(folders.make(), "mine.js");
      writeFileSync(path, code);
      return buildUserService(path);
    };
    const config = await createCluster({ dir, faults: 1, service: await build("export default () => 'old';"), basePort: null });
    const { code } = await build(`export default () => "new ${"😀".repeat(9_000)}".slice(0, 3);`);
    const keyring = openKeyring(config, OPERATOR, new ClusterPaths(dir).operatorKey);
    const sign = (command: string) => toHex(keyring.sign("bft operator", Buffer.from(command)));
    const store = new MerkleStore();
    const context = { client: 0 as ClientId, seq: 1 as SeqNum };
    const executeAfterStart = (...operations: readonly string[]) => {
      const service = serviceOf(dir, config, () => undefined);
      return operations.map((each) => callOrdered({ service, store }, new PrefixStore(store, "s/"), context, [each])[0]?.value);
    };
    expect(executeAfterStart("x", ...codeOperations(0, code, codeDigest(code), sign), "x")).to.deep.equal([
      "old",
      null,
      null,
      null,
      "version 1",
      "new",
    ]);
    expect(executeAfterStart("x")).to.deep.equal(["new"]);
    store.put("u/1/0", "() => 'another'");
    expect(() => executeAfterStart("x")).to.throw("somebody else has sent other code");
  });
});
