import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClusterError, reasonOf } from "@bft/basics/errors";
import { makeFolder } from "@bft/basics/files";
import { type Beginning, clientId, clientPrincipal, type Digest, readReconfiguration, type SeqNum } from "@bft/core";
import { writeKeyFile } from "@bft/net";
import {
  type ClusterConfig,
  ClusterPaths,
  clientsToEnd,
  createCluster,
  loadCluster,
  planChange,
  prepareNewcomers,
  stepsTo,
} from "@bft/replica";
import { expect } from "chai";
import { clientsElsewhere, homeInFolder } from "../../src/client/home.ts";
import { writeConfig } from "../../src/cluster/directory.ts";
import { adoptNext, earlierClusters } from "../../src/earlier-clusters/earlier-clusters.ts";
import { nextCluster, orderFor, whoStays } from "../../src/earlier-clusters/next-cluster.ts";
import { keepClock, measuredClock } from "../../src/trace/replica-clock.ts";

let dir: string;
let config: ClusterConfig;

beforeEach(async () => {
  dir = join(await mkdtemp(join(tmpdir(), "bft-members-")), "cluster");
  config = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
});
afterEach(() => rm(join(dir, ".."), { recursive: true }));

/** What all replicas agree on after this change. */
async function afterReplacing(id: number, now = config): Promise<Beginning> {
  const plan = await planChange(dir, now, { kind: "replace", replicas: [id] }, { leader: 3, up: [0, 1, 2, 3] });
  const operation = orderFor(new ClusterPaths(dir), now, plan);
  const order = operation.slice(operation.indexOf("{"));
  expect(readReconfiguration(order)).to.deep.include({ replicas: 4, faults: 1, stay: [0, 1, 3], leader: 3 });
  return { seq: 7 as SeqNum, stateDigest: "ab".repeat(32) as Digest, order };
}

describe("the next cluster", () => {
  it("keeps everything but the replaced member, and has an id of its own", async () => {
    const next = nextCluster(config, await afterReplacing(2));
    const isSame = next.replicas.map(({ publicKey }, id) => publicKey === config.replicas[id]?.publicKey);
    expect(isSame).to.deep.equal([true, true, false, true]);
    expect(next).to.deep.include({ clients: config.clients, limits: config.limits, earlier: [config.clusterId] });
    expect(next.clusterId).to.not.equal(config.clusterId);
  });

  it("ends the rights of the clients that new replicas needed, so that others can use their identities", async () => {
    const paths = new ClusterPaths(dir);
    makeFolder(paths.clients);
    writeFileSync(paths.clientGiven(1), "new replica 2");
    const copy = join(dir, "..", "copy");
    cpSync(dir, copy, { recursive: true });
    expect(clientsToEnd(dir, [])).to.deep.equal([1]);
    const plan = await planChange(dir, config, { kind: "replace", replicas: [2] }, { leader: 3, up: [0, 1, 2, 3] });
    const operation = orderFor(new ClusterPaths(dir), config, { ...plan, endedClients: [1] });
    const beginning = { ...(await afterReplacing(2)), order: operation.slice(operation.indexOf("{")) };
    const { clients } = nextCluster(config, beginning);
    const changed = clients.filter(({ publicKey }, id) => publicKey !== config.clients[id]?.publicKey);
    expect(changed.map(({ id }) => id)).to.deep.equal([1]);
    for (const folder of [dir, copy]) adoptNext(folder, { config, proof: new Uint8Array() }, nextCluster(config, beginning));
    expect([...clientsElsewhere(dir)]).to.deep.equal([]);
    const { id, config: now, keyringIn, release } = homeInFolder(dir, await loadCluster(dir), false, new Set([0]));
    expect([id, keyringIn(now).self]).to.deep.equal([1, clientPrincipal(clientId(1))]);
    release();
    expect([...clientsElsewhere(copy)], "a copy of the folder does not have the new key").to.deep.equal([["ended 1", 1]]);
    expect(clientsToEnd(copy, [])).to.deep.equal([1]);
  });

  it("is refused while too few members with the data are up to begin it", async () => {
    const three = await createCluster({ dir: `${dir}-raft`, faults: 1, service: "kv", basePort: null, protocol: "raft" });
    const present = { leader: 1, up: [1, 2] };
    const growing = await planChange(`${dir}-raft`, three, { kind: "resize", faults: 2 }, present).catch(reasonOf);
    expect(growing).to.match(/^3 of the replicas that stay must be up, and there is no answer from replica 0;/);
    const { replicas } = await planChange(`${dir}-raft`, three, { kind: "replace", replicas: [0] }, present);
    expect(whoStays(three.replicas, replicas)).to.deep.equal([1, 2]);
  });

  it("does not begin if the order was signed for another cluster", async () => {
    const beginning = await afterReplacing(2);
    expect(() => nextCluster({ ...config, clusterId: "00".repeat(16) }, beginning)).to.throw(TypeError, "cannot be read");
  });

  it("is written to the folder only once, even if several processes try, or one crashes halfway", async () => {
    const next = nextCluster(config, await afterReplacing(2));
    const proof = Uint8Array.of(1, 2, 3);
    // This is left if the deletion of another cluster was interrupted.
    const left = new ClusterPaths(new ClusterPaths(dir).earlier(1));
    mkdirSync(left.dir, { recursive: true });
    writeConfig(left, { ...config, clusterId: "00".repeat(16) });
    for (let i = 0; i < 2; i++) adoptNext(dir, { config, proof }, next);
    expect(await loadCluster(dir)).to.deep.equal(next);
    expect(earlierClusters(dir, next)).to.deep.equal([{ config, proof }]);
    expect(await loadCluster(new ClusterPaths(dir).earlier(1))).to.deep.equal(config);
  });

  it("leaves the operator what a removed replica on another machine has recorded", async () => {
    const paths = new ClusterPaths(dir);
    const spread: ClusterConfig = { ...config, encryption: "tls" };
    writeConfig(paths, spread);
    const record = (id: number, text: string) => {
      for (const folder of [paths.trace(id), paths.recording(id)]) {
        mkdirSync(folder, { recursive: true });
        writeFileSync(join(folder, "000000"), text);
      }
      keepClock(paths, id, { boot: text, aheadMs: 1 });
    };
    const recorded = (cluster: string, id: number) => {
      const before = new ClusterPaths(cluster);
      const texts = [before.trace(id), before.recording(id)].map((folder) => readFileSync(join(folder, "000000"), "utf8"));
      return [...texts, measuredClock(before, id)?.boot];
    };
    let last = spread;
    for (const name of ["first", "second"]) {
      for (const id of [1, 2]) record(id, id === 1 ? "same" : name);
      const next = nextCluster(last, await afterReplacing(2, last));
      // A slow process does the same later.
      for (const late of ["", "late"]) {
        adoptNext(dir, { config: last, proof: new Uint8Array() }, next);
        if (late === "") record(2, "newest");
      }
      last = next;
    }
    const ids = [paths.earlier(1), paths.earlier(2), dir].map((cluster) => [recorded(cluster, 1), recorded(cluster, 2)]);
    const thrice = (text: string) => [text, text, text];
    expect(ids).to.deep.equal(["first", "second", "newest"].map((name) => [thrice("same"), thrice(name)]));
  });

  it("reports a damaged folder of an earlier cluster, and works without a missing one", async () => {
    const next = nextCluster(config, await afterReplacing(2));
    adoptNext(dir, { config, proof: new Uint8Array() }, next);
    const folder = new ClusterPaths(dir).earlier(1);
    const file = join(folder, "cluster.json");
    writeFileSync(file, "{");
    expect(() => earlierClusters(dir, next)).to.throw(`${file} is missing or damaged; restore its copy`);
    rmSync(join(folder, "copies"), { recursive: true });
    expect(() => earlierClusters(dir, next))
      .to.throw("it has no intact copy")
      .and.not.match(/--fresh/);
    rmSync(folder, { recursive: true });
    expect(existsSync(folder)).to.equal(false);
    expect(earlierClusters(dir, next)).to.deep.equal([]);
  });
});

describe("a new replica", () => {
  it("does not take the place of one that the order of an interrupted command has just added", async () => {
    const plan = await planChange(dir, config, { kind: "resize", faults: 2 }, { leader: 0, up: [0, 1, 2, 3] });
    const paths = new ClusterPaths(dir);
    for (const key of plan.keys) writeKeyFile(paths.replicaKey(key.principal.id), key);
    const error = await prepareNewcomers(dir, config, plan).catch((reason: unknown) => reason);
    expect(error).to.be.instanceOf(ClusterError).with.property("code", "refused");
    for (const { principal } of plan.keys) {
      expect(existsSync(paths.replicaKey(principal.id))).to.equal(true);
      expect(existsSync(join(paths.replica(principal.id), "record.json"))).to.equal(false);
    }
  });
});

describe("stepsTo: a change never leaves the cluster without a quorum that has the data", () => {
  const steps = (protocol: string, replicas: number, faults: number, to: number) =>
    stepsTo(
      { ...config, protocol, faults, replicas: Array.from({ length: replicas }, () => config.replicas[0]) as never },
      {
        kind: "resize",
        faults: to,
      },
    ).map((step) => (step.kind === "resize" ? [step.faults, step.count ?? "all"] : []));

  it("PBFT grows from 4 to 7 replicas in two steps, and to 10 in three", () => {
    expect(steps("pbft", 4, 1, 2)).to.deep.equal([
      [1, 6],
      [2, "all"],
    ]);
    expect(steps("pbft", 4, 1, 3)).to.deep.equal([
      [1, 6],
      [1, 10],
      [3, "all"],
    ]);
  });

  it("Raft grows from 3 to 5 at once, because the old ones are a majority", () => {
    expect(steps("raft", 3, 1, 2)).to.deep.equal([[2, "all"]]);
  });

  it("a cluster shrinks by one fault at a time", () => {
    expect(steps("pbft", 10, 3, 1)).to.deep.equal([
      [2, "all"],
      [1, "all"],
    ]);
  });
});
