import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClusterPaths, createCluster, takeLock } from "@bft/replica";
import { expect } from "chai";
import Grow from "../../src/commands/grow.ts";
import ServiceUpgrade from "../../src/commands/service/upgrade.ts";
import Up from "../../src/commands/up.ts";
import { refusal } from "../support/refusal.ts";

describe("a command that starts or changes a cluster", () => {
  it("changes nothing while another one does", async () => {
    const home = mkdtempSync(join(tmpdir(), "bft-change-"));
    const [dir, service] = [join(home, "cluster"), join(home, "service.js")];
    try {
      writeFileSync(service, "export default { execute: () => 'ok' };");
      await createCluster({ dir, faults: 1, service: "kv", basePort: null });
      const paths = new ClusterPaths(dir);
      const locks = [takeLock(paths.process(0), { phase: { kind: "serving" } }), takeLock(paths.start)];
      for (const [command, ...args] of [[Grow], [Up, "--detach"], [ServiceUpgrade, service]] as const)
        expect((await refusal(command, ...args, "--dir", dir)).message).to.match(/^another command is starting or changing the /);
      for (const lock of locks) lock?.release();
    } finally {
      rmSync(home, { recursive: true });
    }
  });
});
