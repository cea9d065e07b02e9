import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { CliError } from "@bft/basics/cli-error";
import type { UpRequest } from "@bft/cluster/lifecycle/settings";
import { expect } from "chai";
import { verifyEvidence } from "../../src/evidence/evidence.ts";
import { refuseIdleCrypto } from "../../src/status/unauthenticated.ts";
import { prepareCluster } from "../support/prepare.ts";

describe("a cluster", () => {
  let dir: string;
  const up = (request: Partial<UpRequest>) => prepareCluster({ fresh: false, ...request, dir });

  beforeEach(() => {
    dir = mkdtempSync(path.join(tmpdir(), "bft-unusual-"));
  });
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it("uses a native library for signatures by default", async () => {
    expect((await up({})).config).to.include({ auth: "signatures", crypto: "native" });
  });

  it("cannot change its signature settings after creation", async () => {
    for (const [made, other, says] of [
      [{ auth: "none" }, { auth: "signatures" }, "uses --auth none, not signatures"],
      [{ auth: "signatures" }, { auth: "none" }, "uses --auth signatures, not none"],
      [{ crypto: "noble" }, { crypto: "native" }, "uses --crypto noble, not native"],
    ] as const) {
      const { config } = await up({ ...made, fresh: true });
      const before = readFileSync(path.join(dir, "cluster.json"), "utf8");
      const error = await up(other).catch((refused: unknown) => refused);
      expect(error).to.be.instanceOf(CliError);
      expect((error as Error).message)
        .to.contain(says)
        .and.contain("bft up --");
      expect(readFileSync(path.join(dir, "cluster.json"), "utf8"), "nothing has changed").to.equal(before);
      expect((await up(made)).config).to.deep.equal(config);
      expect((await up({})).config).to.deep.equal(config);
    }
  });

  it("cannot prove that a replica lied if messages are not signed", async () => {
    const config = path.join(dir, "cluster.json");
    await up({ auth: "none" });
    const refused = await verifyEvidence(config, config).catch((error: unknown) => error);
    expect(refused)
      .to.be.instanceOf(CliError)
      .and.have.property("message")
      .that.includes("this cluster does not sign its messages");
    await up({ auth: "signatures", fresh: true });
    expect((await verifyEvidence(config, config)).verdict).to.deep.equal({ ok: false, reason: "not-a-proof-file" });
  });

  it("does not let the user choose a signature library if signatures are disabled", () => {
    expect(() => refuseIdleCrypto("none", "noble")).to.throw(CliError, "omit one of them");
    for (const [auth, crypto] of [
      ["none", undefined],
      ["signatures", "noble"],
      [undefined, "noble"],
    ] as const)
      expect(() => refuseIdleCrypto(auth, crypto)).to.not.throw();
  });
});
