import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCluster, loadCluster } from "@bft/replica";
import { expect } from "chai";
import Up from "../../src/commands/up.ts";
import { prepareCluster } from "../support/prepare.ts";
import { refusal } from "../support/refusal.ts";

describe("bft up with a broken service", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "bft-service-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const mistakes: readonly (readonly [title: string, source: string | null, says: RegExp])[] = [
    ["a missing file", null, /^there is no file .*mine\.js; /],
    ["a syntax error", "export default (store) => {\n  return +;\n};\n", /mine\.js:2:11: Unexpected ";"/],
    ["a module without a default export", "const x = 1;\n", /mine\.js has no default export; write: export default/],
    [
      "a call to the clock",
      "export default () => Date.now();\n",
      /mine\.js:1:22: Date is not available in a service: replicas would disagree/,
    ],
  ];
  for (const [title, source, says] of mistakes)
    it(`fails because of ${title} and leaves an existing cluster unchanged`, async () => {
      const [dir, file] = [join(folder, ".bft"), join(folder, "mine.js")];
      if (source !== null) writeFileSync(file, source);
      const refused = async (...args: readonly string[]) => {
        const { exitCode, message } = await refusal(Up, "--detach", "--dir", dir, "--service", file, ...args);
        expect(message).to.match(says);
        expect(exitCode).to.equal(1);
      };
      await refused();
      expect(existsSync(dir)).to.equal(false);
      await createCluster({ dir, faults: 1, service: "counter", basePort: null });
      const config = readFileSync(join(dir, "cluster.json"), "utf8");
      await refused("--fresh");
      expect(readFileSync(join(dir, "cluster.json"), "utf8"), "--fresh keeps the cluster").to.equal(config);
    });
});

describe("bft up --fresh", () => {
  const mistakes: readonly (readonly [title: string, option: string, value: string, says: RegExp])[] = [
    ["an invalid port", "--port", "65534", /^ports 65534 to 65537 do not exist/],
    ["an invalid port for metrics", "--metrics", "65534", /^ports 65534 to 65537 do not exist/],
    ["a missing protocol", "--protocol", "./missing.js", /missing\.js/],
    ["an unknown service", "--service", "bnak", /bnak/],
  ];
  for (const [title, option, value, says] of mistakes)
    it(`fails because of ${title} and leaves the existing cluster unchanged`, async () => {
      const folder = mkdtempSync(join(tmpdir(), "bft-fresh-"));
      try {
        const dir = join(folder, ".bft");
        const config = await createCluster({ dir, faults: 1, service: "counter", basePort: null });
        expect((await refusal(Up, "--detach", "--fresh", "--dir", dir, option, value)).message).to.match(says);
        expect(await loadCluster(dir)).to.deep.equal(config);
        expect(existsSync(join(dir, "replica-3")), "data of replica 3").to.equal(true);
      } finally {
        rmSync(folder, { recursive: true });
      }
    });

  it("rejects fast reads for a user's own protocol", async () => {
    const { exitCode, message } = await refusal(Up, "--detach", "--fresh", "--protocol", "./mine.js", "--reads", "fast");
    expect(message).to.match(/^--reads fast: \.\/mine\.js orders all reads; only PBFT has fast reads; omit --reads$/);
    expect(exitCode).to.equal(2);
  });

  it("starts no new cluster over the data of one whose cluster.json is gone", async () => {
    const dir = mkdtempSync(join(tmpdir(), "bft-nameless-"));
    try {
      for (const folder of ["replica-2/log-6b5eaa7a-1", "copies"]) mkdirSync(join(dir, folder), { recursive: true });
      writeFileSync(join(dir, "replica-2", "record.json"), '{"crc":1,"record":{}}');
      const failed = await prepareCluster({ dir, fresh: false }).catch((error: Error) => error.message);
      expect(failed).to.include("contains the data of replica 2, but not their cluster.json");
      expect((await prepareCluster({ dir, fresh: true })).created).to.equal(true);
    } finally {
      rmSync(dir, { recursive: true });
    }
  });

  it("deletes nothing in a folder without a cluster", async () => {
    const folder = mkdtempSync(join(tmpdir(), "bft-fresh-"));
    try {
      writeFileSync(join(folder, "service.js"), "mine");
      await createCluster({ dir: folder, faults: 1, service: "kv", basePort: null, fresh: true });
      expect(readFileSync(join(folder, "service.js"), "utf8")).to.equal("mine");
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
