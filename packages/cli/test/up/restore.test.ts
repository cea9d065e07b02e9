import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CliError } from "@bft/basics/cli-error";
import type { Backup } from "@bft/replica";
import { expect } from "chai";
import { prepareCluster } from "../support/prepare.ts";

describe("bft restore", () => {
  it("does not convert a cluster of the first release that is already in the folder", async () => {
    const dir = mkdtempSync(join(tmpdir(), "bft-restore-"));
    const config = join(dir, "cluster.json");
    const old = JSON.stringify({ version: 2, protocol: "pbft", replicas: [], clients: [] });
    try {
      writeFileSync(config, old);
      const refused = await prepareCluster({ dir, fresh: false, backup: {} as Backup }).catch((error: unknown) => error);
      expect(refused).to.be.instanceOf(CliError).and.include({ code: "cluster-exists" });
      expect(readFileSync(config, "utf8")).to.equal(old);
    } finally {
      rmSync(dir, { recursive: true });
    }
  });
});
