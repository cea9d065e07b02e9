import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { replicaId, replicaPrincipal, toHex } from "@bft/core";
import { writeKeyFile } from "@bft/net";
import { type ClusterConfig, ClusterPaths, createHostFolders, type MemberChange } from "@bft/replica";
import { expect } from "chai";
import { newKey, renameKeys } from "../../../replica/src/cluster/keys.ts";
import { writeDeployment } from "../../src/init/deployment.ts";
import { hostsOf } from "../../src/init/hosts.ts";
import { addUnit, isDone, placeFor } from "../../src/members/hosts.ts";

describe("the folder for the host of a new replica", () => {
  const change: MemberChange = { kind: "replace", replicas: [1] };
  let home: string;
  let config: ClusterConfig;

  const at = (host: string) => {
    const [found] = hostsOf(host, 7000);
    if (found === undefined) throw new Error("no host");
    return placeFor({ dir: join(home, "operator"), config }, change, found, 1);
  };
  /** Writes what an interrupted `bft replace 1` leaves. */
  const begin = (name: string) => {
    const key = newKey(replicaPrincipal(replicaId(1)));
    const paths = new ClusterPaths(join(home, name));
    mkdirSync(paths.keys, { recursive: true });
    writeKeyFile(paths.nextReplicaKey(1), key);
    // The new replica has a client's identity until it is a member.
    const operator = new ClusterPaths(join(home, "operator"));
    mkdirSync(operator.clients, { recursive: true });
    writeFileSync(operator.clientGiven(3), "new replica 1");
    return key;
  };

  beforeEach(async () => {
    home = join(mkdtempSync(join(tmpdir(), "bft-place-")), "cluster");
    config = await createHostFolders({ dir: home, service: "kv", hosts: hostsOf("a,b,c,d", 7000) });
  });
  afterEach(() => rmSync(join(home, ".."), { recursive: true }));

  it("is new, or comes from the same command, which was interrupted", () => {
    const fresh = { folder: join(home, "e"), key: null, renamed: null };
    expect(at("e")).to.deep.equal(fresh);
    mkdirSync(join(home, "e", "keys"), { recursive: true });
    expect(at("e"), "without a key").to.deep.equal(fresh);
    const key = begin("e");
    expect(at("e").key).to.deep.equal(key);
  });

  it("never has the key of a replica that is already a member, because others might know it", () => {
    const publicKey = toHex(begin("e").publicKey);
    config = { ...config, replicas: config.replicas.map((each) => (each.id === 1 ? { ...each, host: "e", publicKey } : each)) };
    expect(at("e")).to.deep.equal({ folder: join(home, "e"), key: null, renamed: join(home, "e.old") });
  });

  it("shows that the change has taken effect, if the command was interrupted after that", () => {
    const done = () => isDone({ dir: join(home, "operator"), config }, change, hostsOf("e", 7000));
    const key = begin("e");
    expect(done()).to.equal(false);
    const publicKey = toHex(key.publicKey);
    config = { ...config, replicas: config.replicas.map((each) => (each.id === 1 ? { ...each, host: "e", publicKey } : each)) };
    expect(done()).to.equal(true);
    // The command ends with this. Whoever repeats it after that wants another key.
    renameKeys(new ClusterPaths(join(home, "e")), config);
    expect(done()).to.equal(false);
  });

  it("takes the place of an earlier one, which gets another name, because it has the only copy of a key", () => {
    for (const name of ["b.old", "b.old-2"]) {
      expect(at("b")).to.deep.equal({ folder: join(home, "b"), key: null, renamed: join(home, name) });
      mkdirSync(join(home, "b"));
    }
    expect(readdirSync(join(home, "b.old", "keys"))).to.deep.equal([".gitignore", "replica-1.json"]);
  });

  it("refuses a folder of the user that has the host's name", () => {
    mkdirSync(join(home, "e", "keys"), { recursive: true });
    writeFileSync(join(home, "e", "keys", "notes.txt"), "mine");
    expect(() => at("e")).to.throw(`${join(home, "e")} is in the way`);
  });

  it("leaves the folder of a replica that stays alone", () => {
    expect(() => at("a")).to.throw("replica 0 already runs on a:7000; name another host or port");
    expect(at("a:7001")).to.deep.equal({ folder: join(home, "a-7001"), key: null, renamed: null });
  });

  it("gets a unit for systemd if the others have one", () => {
    const host = { host: "b", port: 7000, folder: join(home, "e"), id: 1 };
    expect(addUnit(config, host)).to.equal(null);
    writeDeployment("systemd", { dir: home, hosts: hostsOf("a,b,c,d", 7000) });
    mkdirSync(host.folder);
    const [same = "", other = ""] = [host, { ...host, host: "a", port: 7001 }].map((each) => addUnit(config, each) ?? "");
    expect([same, other]).to.deep.equal([join(host.folder, "bft.service"), join(host.folder, "bft-7001.service")]);
    expect(readFileSync(same, "utf8")).to.equal(readFileSync(join(home, "b", "bft.service"), "utf8"));
  });
});
