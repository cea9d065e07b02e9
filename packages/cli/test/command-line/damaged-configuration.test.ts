import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClusterPaths, createCluster } from "@bft/replica";
import { expect } from "chai";
import { writeConfig } from "../../../replica/src/cluster/directory.ts";
import Down from "../../src/commands/down.ts";
import Restart from "../../src/commands/restart.ts";
import Status from "../../src/commands/status.ts";
import Submit from "../../src/commands/submit.ts";
import Up from "../../src/commands/up.ts";
import { refusal } from "../support/refusal.ts";

describe("a cluster with a damaged cluster.json", () => {
  let dir: string;
  beforeEach(() => {
    dir = join(mkdtempSync(join(tmpdir(), "bft-damaged-")), ".bft");
  });
  afterEach(() => rmSync(join(dir, ".."), { recursive: true }));

  const DAMAGES: Readonly<Record<string, (file: string) => void>> = {
    'is not valid (line 5, column 14: unexpected "o"); correct it, or discard your changes': (file) =>
      writeFileSync(file, readFileSync(file, "utf8").replace('"kv"', "one")),
    "is missing; restore its copy": (file) => rmSync(file),
  };
  for (const [problem, damage] of Object.entries(DAMAGES))
    it(`rejects commands and leaves all files unchanged if cluster.json ${problem}`, async () => {
      await createCluster({ dir, faults: 1, service: "kv", basePort: null });
      damage(join(dir, "cluster.json"));
      const before = contents(dir);
      for (const [command, ...args] of [[Up, "--detach"], [Status], [Submit, "get x"], [Restart, "0"], [Down]] as const) {
        const { exitCode, message } = await refusal(command, ...args, "--dir", dir);
        expect(message, command.name).to.include(`cluster.json ${problem} with: cp `);
        expect(exitCode, command.name).to.equal(1);
      }
      expect(contents(dir)).to.deep.equal(before);
    });

  it("can continue with an earlier cluster.json if the copy is damaged, too", async () => {
    const config = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
    const paths = new ClusterPaths(dir);
    for (const file of [paths.config, paths.copyOf(paths.config)]) writeFileSync(file, "{");
    const refused = async () => (await refusal(Up, "--detach", "--dir", dir)).message;
    expect(await refused()).to.include(
      "correct it, or copy it again from a backup of the folder, or delete all data and start again with: bft up --fresh",
    );
    const earlier = new ClusterPaths(paths.earlier(2));
    writeConfig(earlier, config);
    expect(await refused()).to.include(`or discard your changes with: cp ${earlier.config} ${paths.config}`);
  });
});

/** Returns the contents of all files in a folder, by path. */
function contents(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map((entry) => join(entry.parentPath, entry.name)).sort();
  return Object.fromEntries(paths.map((path) => [path, readFileSync(path, "latin1")]));
}
