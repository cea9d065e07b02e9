import { existsSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { builtModule } from "@bft/modules";
import { createCluster, loadCluster } from "@bft/replica";
import { expect } from "chai";
import Init from "../../src/commands/init.ts";
import Up from "../../src/commands/up.ts";
import { protocolChanged } from "../../src/up/custom-service.ts";
import { prepareCluster } from "../support/prepare.ts";
import { refusal } from "../support/refusal.ts";

describe("A cluster with a user's own protocol", () => {
  const dir = mkdtempSync(join(tmpdir(), "bft-changed-"));
  after(() => rmSync(dir, { recursive: true }));

  it("says that it still uses the old code after the file has changed", () => {
    const protocol = join(dir, "mine.js");
    const write = (code: string) => writeFileSync(protocol, `export default { start: () => ({ advance() { ${code} } }) };\n`);
    write("return 1;");
    const copy = join(dir, "protocol.js");
    writeFileSync(copy, builtModule(protocol));
    expect(protocolChanged(dir, { protocol })).to.equal(null);
    expect(protocolChanged(dir, { protocol: "pbft" })).to.equal(null);
    for (const code of ["return 2;", "return ("]) {
      write(code);
      expect(protocolChanged(dir, { protocol }), code).to.match(
        /mine\.js has changed, but this cluster still uses the old version; .* --fresh/,
      );
    }
  });

  it("is not created if the protocol draws random numbers, but a stored one still starts", async () => {
    const [protocol, cluster, hosts] = [join(dir, "random.js"), join(dir, "stored"), join(dir, "hosts")];
    writeFileSync(protocol, "export default { start: () => ({ advance() { return Math.random(); } }) };\n");
    const stored = await createCluster({ dir: cluster, faults: 1, protocol, service: "kv", basePort: null });
    const says = /random\.js:1:53: Math\.random gives other values/;
    expect((await refusal(Up, "--detach", "--fresh", "--dir", cluster, "--protocol", protocol)).message).to.match(says);
    expect(await loadCluster(cluster)).to.deep.equal(stored);
    expect((await prepareCluster({ dir: cluster, fresh: false, protocol })).created).to.equal(false);
    expect((await refusal(Init, "--hosts", "a,b,c", "--dir", hosts, "--protocol", protocol)).message).to.match(says);
    expect(existsSync(hosts)).to.equal(false);
  });

  it("says so too if only a file that the protocol imports has changed", () => {
    const [protocol, rules] = [join(dir, "split.js"), join(dir, "rules.js")];
    writeFileSync(protocol, 'import { start } from "./rules.js";\nexport default { start };\n');
    // The protocol's own file is older than the cluster.
    utimesSync(protocol, 1, 1);
    writeFileSync(rules, "export const start = () => 1;\n");
    writeFileSync(join(dir, "protocol.js"), builtModule(protocol));
    expect(protocolChanged(dir, { protocol })).to.equal(null);
    writeFileSync(rules, "export const start = () => 2;\n");
    expect(protocolChanged(dir, { protocol })).to.match(/split\.js has changed, but this cluster still uses the old version/);
  });
});
