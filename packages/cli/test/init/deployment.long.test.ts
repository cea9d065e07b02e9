import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { treeOf } from "@bft/core";
import { createHostFolders } from "@bft/replica";
import { expect } from "chai";
import { parse, parseAllDocuments } from "yaml";
import Init from "../../src/commands/init.ts";
import { writeDeployment } from "../../src/init/deployment.ts";
import { hostsOf } from "../../src/init/hosts.ts";
import { refusal } from "../support/refusal.ts";

const SCHEMAS = {
  "v1 PersistentVolumeClaim": () => import("kubernetes-models/_schemas/IoK8sApiCoreV1PersistentVolumeClaim"),
  "v1 Pod": () => import("kubernetes-models/_schemas/IoK8sApiCoreV1Pod"),
  "v1 Secret": () => import("kubernetes-models/_schemas/IoK8sApiCoreV1Secret"),
  "v1 Service": () => import("kubernetes-models/_schemas/IoK8sApiCoreV1Service"),
  "apps/v1 StatefulSet": () => import("kubernetes-models/_schemas/IoK8sApiAppsV1StatefulSet"),
  "policy/v1 PodDisruptionBudget": () => import("kubernetes-models/_schemas/IoK8sApiPolicyV1PodDisruptionBudget"),
};

/** Returns the fields that do not match the schema of their kind, or that are not in it. `kubectl apply` rejects both. */
async function problemsOf(manifest: { readonly apiVersion: string; readonly kind: string }): Promise<readonly string[]> {
  const { validate } = await SCHEMAS[`${manifest.apiVersion} ${manifest.kind}` as keyof typeof SCHEMAS]();
  const unread = new Set<string>();
  validate(watched(manifest, "", unread));
  const errors = (validate as { readonly errors?: readonly { readonly instancePath: string }[] | null }).errors ?? [];
  return [...new Set([...errors.map(({ instancePath }) => instancePath), ...unread])];
}

/** The schemas allow additional fields. So `unread` contains the path of each field until the validator reads it. */
function watched(value: unknown, path: string, unread: Set<string>): unknown {
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, watched(inner, `${path}/${key}`, unread)] as const);
  for (const [key] of entries) unread.add(`${path}/${key}`);
  return new Proxy(Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries), {
    get(target, key) {
      unread.delete(`${path}/${String(key)}`);
      return Reflect.get(target, key);
    },
  });
}

describe("bft init: the files for other tools", () => {
  let home: string;
  let dir: string;
  before(async () => {
    home = mkdtempSync(join(tmpdir(), "bft-deployment-"));
    dir = join(home, "cluster");
    const hosts = hostsOf("bft-0,bft-1,bft-2,bft-3", 7000);
    await createHostFolders({
      dir,
      service: "kv",
      hosts,
      finish(unfinished) {
        for (const tool of ["systemd", "compose", "kubernetes"] as const) writeDeployment(tool, { dir: unfinished, hosts });
      },
    });
  });
  after(() => rmSync(home, { recursive: true }));

  it("systemd accepts the units", function () {
    if (!existsSync("/usr/bin/systemd-analyze")) this.skip();
    const units = [0, 1, 2, 3].map((id) => join(dir, `bft-${id}`, "bft.service"));
    expect(execFileSync("systemd-analyze", ["verify", ...units], { encoding: "utf8", stdio: "pipe" })).to.equal("");
  });

  it("a restored cluster takes the place of the old one, and leaves the old folders alone", () => {
    const hosts = hostsOf("a,b:1,b:2", 7000);
    const [first, second] = ["old", "new"].map((clusterId) => {
      const to = join(home, clusterId);
      for (const tool of ["systemd", "compose"] as const)
        writeDeployment(tool, {
          dir: to,
          hosts: tool === "systemd" ? hosts : hostsOf("a,b", 1),
          clusterId,
          suffix: `-${clusterId}`,
        });
      const units = ["a/bft", "b-2/bft-2"].map((name) => readFileSync(join(to, `${name}.service`), "utf8"));
      expect(units.map((unit) => /^ExecStart=.* (\S+)$/m.exec(unit)?.[1])).to.deep.equal([
        `/var/lib/bft-${clusterId}`,
        `/var/lib/bft-2-${clusterId}`,
      ]);
      return readFileSync(join(to, "compose.yaml"), "utf8");
    });
    rmSync(join(home, "old"), { recursive: true });
    rmSync(join(home, "new"), { recursive: true });
    expect(first, "Docker keeps containers for which nothing has changed").to.not.equal(second);
  });

  it("systemd does not try again and again if the user cannot run bft", () => {
    const unit = readFileSync(join(dir, "bft-0", "bft.service"), "utf8");
    const [, command = ""] = /^ExecStart=(.*)$/m.exec(unit) ?? [];
    const { status } = spawnSync("/bin/sh", ["-c", command], { env: { PATH: home } });
    expect(/^RestartPreventExitStatus=(.*)$/m.exec(unit)?.[1]?.split(" ")).to.include(`${status}`);
  });

  it("a unit names only the way to install bft that works for all users", () => {
    const unit = readFileSync(join(dir, "bft-0", "bft.service"), "utf8");
    // A clone would be linked, and ProtectHome hides it. npm can't build a git address that it installs globally.
    expect(unit.match(/npm install .*/g)).to.deep.equal(["npm install --global ./bft-cli-*.tgz"]);
  });

  it("Docker Compose builds the image for one service, and all use it", () => {
    const { services } = parse(readFileSync(join(dir, "compose.yaml"), "utf8"), { merge: true });
    const all = Object.values(services) as Record<string, unknown>[];
    expect(all.map(({ image, pull_policy }) => [image, pull_policy])).to.deep.equal(Array(5).fill(["bft", "never"]));
    expect(all.map(({ build }) => build)).to.deep.equal(["./image", undefined, undefined, undefined, undefined]);
  });

  it("Docker Compose accepts its file, and each container sees one folder", function () {
    if (spawnSync("sh", ["-c", "command -v docker-compose"]).status !== 0) this.skip();
    const text = execFileSync("docker-compose", ["-f", join(dir, "compose.yaml"), "--profile", "operator", "config"], {
      encoding: "utf8",
      stdio: "pipe",
    });
    // Version 1 prints each volume as a text, and later versions as fields.
    const services = Object.values<{ volumes: (string | { source: string })[] }>(parse(text).services);
    const volumes = services.flatMap(({ volumes }) =>
      volumes.map((each) => (typeof each === "string" ? each.replace(":/var/lib/bft:rw", "") : each.source)),
    );
    expect(volumes).to.deep.equal(["bft-0", "bft-1", "bft-2", "bft-3", "operator"].map((folder) => join(dir, folder)));
  });

  it("each pod of Kubernetes gets only its own key", () => {
    const text = readFileSync(join(dir, "kubernetes.yaml"), "utf8");
    const secrets = text.split("---\n").filter((part) => part.includes("kind: Secret"));
    const keys = secrets.map((part) =>
      [...part.matchAll(/^ {2}((?:replica|client|operator).*)\.json: /gm)].map(([, name]) => name),
    );
    expect(keys.slice(0, 4)).to.deep.equal([["replica-0"], ["replica-1"], ["replica-2"], ["replica-3"]]);
    expect(keys[4]).to.have.lengthOf(33);
    for (const id of [0, 1, 2, 3]) {
      const set = text.split("---\n").find((part) => part.includes(`kind: StatefulSet\nmetadata: { name: bft-${id},`)) ?? "";
      expect([...set.matchAll(/secretName: (\S+)/g)].map(([, name]) => name)).to.deep.equal([`bft-${id}`]);
    }
  });

  for (const [size, keys] of [
    ["small", 10],
    ["large", 40_000],
  ] as const)
    it(`each pod of Kubernetes begins with the data of a backup, if it is ${size}`, async () => {
      const restored = join(home, size);
      const hosts = hostsOf("bft-0,bft-1,bft-2,bft-3", 7000);
      // Random values cannot be compressed.
      const entries = Array.from({ length: keys }, (_, i): [string, string] => [`s/${i}`, randomBytes(16).toString("hex")]);
      const initial = treeOf(entries);
      const finish = (unfinished: string) => writeDeployment("kubernetes", { dir: unfinished, hosts });
      await createHostFolders({ dir: restored, service: "kv", hosts, initial, finish });
      const text = readFileSync(join(restored, "kubernetes.yaml"), "utf8");
      const manifests = parseAllDocuments(text).map((each) => each.toJS());
      const named = (kind: string) => manifests.find((each) => each.kind === kind && each.metadata.name === "bft-1");
      const [secret, state] = [join(restored, "secret"), join(restored, "state")];
      for (const folder of [secret, state]) mkdirSync(folder);
      for (const [file, content] of Object.entries<string>(named("Secret").stringData))
        writeFileSync(join(secret, file), content);
      const [shell, flags, script] = named("StatefulSet").spec.template.spec.initContainers[0].command;
      const copied = join(restored, "bft-1", "initial-state");
      expect(text.includes("kubectl cp"), "the user must copy the data").to.equal(size === "large");
      const own = script.replaceAll("/etc/bft", secret).replaceAll("/var/lib/bft", state);
      const pod = spawn(shell, [flags, own], { stdio: "ignore" });
      const ended = once(pod, "exit");
      if (size === "large") cpSync(copied, join(state, "initial-state"));
      expect(await ended).to.deep.equal([0, null]);
      expect(readFileSync(join(state, "initial-state")).equals(readFileSync(copied))).to.equal(true);
      rmSync(restored, { recursive: true });
    });

  it("a pod that starts again keeps its newer keys, and closes them to the group", () => {
    const manifests = parseAllDocuments(readFileSync(join(dir, "kubernetes.yaml"), "utf8")).map((each) => each.toJS());
    const named = (kind: string) => manifests.find((each) => each.kind === kind && each.metadata.name === "operator");
    const [secret, state] = [join(dir, "secret"), join(dir, "state")];
    mkdirSync(secret);
    for (const [file, content] of Object.entries<string>(named("Secret").stringData)) writeFileSync(join(secret, file), content);
    const [shell, flags, script] = named("Pod").spec.initContainers[0].command;
    const start = () => execFileSync(shell, [flags, script.replaceAll("/etc/bft", secret).replaceAll("/var/lib/bft", state)]);
    start();
    expect([".gitignore", ...readdirSync(join(state, "keys"))]).to.deep.equal(readdirSync(join(dir, "operator", "keys")));
    const [config, replaced, deleted] = [
      join(state, "cluster.json"),
      join(state, "keys/client-0.json"),
      join(state, "keys/client-1.json"),
    ];
    for (const file of [config, replaced]) writeFileSync(file, "newer");
    chmodSync(replaced, 0o660);
    rmSync(deleted);
    start();
    expect([config, replaced].map((file) => readFileSync(file, "utf8"))).to.deep.equal(["newer", "newer"]);
    expect([existsSync(deleted), statSync(replaced).mode & 0o777]).to.deep.equal([false, 0o600]);
  });

  it("names stay text, even if YAML has another meaning for them", async () => {
    const odd = join(dir, "odd");
    const hosts = hostsOf("no,null,y,on", 7000);
    await createHostFolders({ dir: odd, service: "kv", hosts });
    const code = "// \u2028 \u0085 \u007f \n";
    writeFileSync(join(odd, "no", "service.js"), code);
    writeDeployment("kubernetes", { dir: odd, hosts });
    const text = readFileSync(join(odd, "kubernetes.yaml"), "utf8");
    const manifests = parseAllDocuments(text, { version: "1.1" }).map((each) => each.toJS());
    for (const manifest of manifests) expect(await problemsOf(manifest), manifest.kind).to.deep.equal([]);
    expect(manifests[0]).to.nested.include({ "metadata.name": "no", "stringData.service\\.js": code });
    expect(text).to.not.match(/[\u007f-\u009f\u2028]/);
    const names = ["off", "1e3", "0x10", "2024-01-02", "1_000"];
    writeDeployment("compose", { dir: odd, hosts: hostsOf(names.join(), 7000) });
    const compose = parse(readFileSync(join(odd, "compose.yaml"), "utf8"), { version: "1.1", mapAsMap: true });
    expect([...compose.get("services").keys()]).to.deep.equal([...names, "operator"]);
  });

  it("Kubernetes accepts the manifests, and knows all their fields", async () => {
    const documents = parseAllDocuments(readFileSync(join(dir, "kubernetes.yaml"), "utf8")).map((each) => each.toJS());
    const kinds = new Set(documents.map(({ apiVersion, kind }) => `${apiVersion} ${kind}`));
    expect([...kinds]).to.have.members(Object.keys(SCHEMAS));
    for (const manifest of documents) expect(await problemsOf(manifest), manifest.kind).to.deep.equal([]);
    const [, service] = documents;
    const wrong = { ...service, spec: { ...service.spec, ports: "7000", publishNotReadyAddress: true } };
    expect(await problemsOf(wrong)).to.deep.equal(["/spec/ports", "/spec/publishNotReadyAddress"]);
  });

  for (const [tool, hosts, words] of [
    ["--compose", "10.0.0.1,b,c,d", "give each replica a name of its own instead of 10.0.0.1"],
    ["--compose", "a:1,a:2,c,d", "give each replica a name of its own instead of a"],
    ["--kubernetes", "node1.example,b,c,d", "which cannot have the name node1.example; use names such as bft-0"],
  ] as const)
    it(`${tool} rejects the hosts ${hosts}, and writes nothing`, async () => {
      const { message } = await refusal(Init, "--hosts", hosts, "--dir", join(home, "other"), tool);
      expect(message).to.include(words);
      expect(readdirSync(home)).to.deep.equal(["cluster"]);
    });
});
