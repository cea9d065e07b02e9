// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are source code.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import {
  buildUserService,
  ClusterPaths,
  changedSource,
  createCluster,
  isMadeFrom,
  loadCluster,
  removeCluster,
  serviceOf,
} from "@bft/replica";
import { expect } from "chai";
import type { BuiltService } from "../../src/user-service/build.ts";
import { Folder } from "./support/folder.ts";
import { run } from "./support/service.ts";

describe("a cluster with a user's own service", () => {
  let folder: Folder;
  let dir: string;
  let built: BuiltService;

  beforeEach(async () => {
    folder = new Folder();
    dir = folder.file(".bft");
    folder.write("words.js", "export const greet = (name) => `hello ${name}`;");
    built = await buildUserService(
      folder.write("mine.js", 'import { greet } from "./words.js";\nexport default (s, o) => greet(o);'),
    );
    await createCluster({ dir, faults: 1, service: built, basePort: null });
  });
  afterEach(() => folder.remove());

  async function load() {
    const config = await loadCluster(dir);
    const { module } = config;
    if (module === null) throw new Error("the cluster has no service of its own");
    return { module, load: () => serviceOf(dir, config, () => undefined) };
  }

  it("loads the service's code from the cluster's folder", async () => {
    expect((await loadCluster(dir)).service).to.equal("mine");
    const service = (await load()).load();
    expect(service.name).to.equal("mine");
    expect(run(service as never, "Ann").value).to.equal("hello Ann");
  });

  it("keeps running the original code after a source file changes", async () => {
    const { module, load: again } = await load();
    expect(changedSource(dir, module)).to.equal(null);
    folder.write("words.js", "export const greet = (name) => `goodbye ${name}`;");
    expect(changedSource(dir, module)).to.equal(folder.file("words.js"));
    expect(run(again() as never, "Ann").value).to.equal("hello Ann");
    rmSync(folder.file("words.js"));
    expect(changedSource(dir, module)).to.equal(null);
  });

  it("knows which module its service was built from", async () => {
    const { module } = await load();
    expect(isMadeFrom(dir, module, folder.file("mine.js"))).to.equal(true);
    expect(isMadeFrom(dir, module, folder.file("words.js"))).to.equal(false);
  });

  it("does not load the service's code if the code's digest has changed", async () => {
    const { load: again } = await load();
    const file = new ClusterPaths(dir).service;
    writeFileSync(file, `${readFileSync(file, "utf8")} `);
    expect(again).to.throw(
      ClusterError,
      /service\.js is not the service that this cluster was created with: its digest is [0-9a-f]{12}…, not [0-9a-f]{12}…; restore its copy with: cp .*copies\/service\.js .*service\.js$/,
    );
  });

  it("explains how to restore missing service code", async () => {
    const { load: again } = await load();
    rmSync(new ClusterPaths(dir).service);
    expect(again).to.throw(ClusterError, /the service cannot be read .*; restore its copy with: cp /);
  });

  it("leaves no files behind when it is deleted", async () => {
    const paths = new ClusterPaths(dir);
    mkdirSync(dirname(paths.lie("attack.js")));
    for (const file of [paths.lie("attack.js")]) writeFileSync(file, readFileSync(paths.service));
    removeCluster(dir);
    expect(readdirSync(dir)).to.deep.equal([]);
  });
});

describe("an unknown service", () => {
  it("is rejected when a cluster is created", async () => {
    const folder = new Folder();
    const dir = folder.file(".bft");
    const refusal = await createCluster({ dir, faults: 1, service: "bnak", basePort: null }).catch((error: unknown) => error);
    expect(refusal).to.be.instanceOf(ClusterError);
    expect((refusal as ClusterError).message).to.equal(
      "unknown service bnak; available services: kv, bank, counter; you can also give the path of your own module",
    );
    expect(existsSync(dir)).to.equal(false);
    folder.remove();
  });

  it("is rejected if cluster.json names it", async () => {
    const folder = new Folder();
    const dir = folder.file(".bft");
    await createCluster({ dir, faults: 1, service: "bank", basePort: null });
    const { config } = new ClusterPaths(dir);
    writeFileSync(config, readFileSync(config, "utf8").replace('"bank"', '"bnak"'));
    const refusal = await loadCluster(dir).catch((error: unknown) => error);
    expect((refusal as ClusterError).message).to.match(
      /not valid \(service: unknown service bnak; available services: kv, bank, counter\)/,
    );
    folder.remove();
  });
});
