import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lookAt } from "@bft/cluster/look/look";
import { ClusterPaths, createCluster, takeLock } from "@bft/replica";
import { expect } from "chai";
import { statusLines } from "../../src/status/report.ts";
import { lineText } from "../../src/terminal/line.ts";

describe("the cluster status", () => {
  it("distinguishes busy replicas from those that are down", async () => {
    const dir = mkdtempSync(join(tmpdir(), "bft-status-"));
    const servers: Server[] = [];
    try {
      const config = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
      const paths = new ClusterPaths(dir);
      // This process pretends to be replicas 0 and 1. It accepts connections, but never answers.
      for (const id of [0, 1]) {
        takeLock(paths.process(id), { phase: { kind: "serving" } });
        const server = createServer((socket) => socket.on("error", () => socket.destroy()).resume());
        await new Promise<void>((resolve) => server.listen(paths.adminSocket(id), resolve));
        servers.push(server);
      }
      const model = await lookAt({ dir, config });
      const text = statusLines(model, 160).map(lineText);
      expect(text.filter((line) => /^ \d/.test(line)).map((line) => line.slice(0, 12).trim())).to.deep.equal([
        "0  ◌ busy",
        "1  ◌ busy",
        "2  ○ down",
        "3  ○ down",
      ]);
      expect(text.at(-1)).to.match(/quorum 3; bring one back with: bft restart 2/);
    } finally {
      await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
      rmSync(dir, { recursive: true, force: true });
    }
  });
});
