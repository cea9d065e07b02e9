import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkClients } from "@bft/cluster/check/history";
import { checkTrace } from "@bft/cluster/check/trace";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { factsOf } from "@bft/cluster/model/model";
import { newModel } from "@bft/cluster/model/observe";
import { leavesOf } from "@bft/core";
import {
  ClusterPaths,
  ClusterTrace,
  createHostFolders,
  killReplica,
  readBackup,
  replicaProcess,
  startReplica,
  traceNow,
} from "@bft/replica";
import { expect } from "chai";
import { freePorts } from "../../packages/replica/src/ports.ts";
import { Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

const HOSTS = ["a", "b", "c", "d"];
const LIE = `export default (message) => message.kind === "reply" ? { ...message, results: [{ ok: true, value: "false" }] } : undefined;`;

describe("the operator's folder of a cluster on several machines", () => {
  let lab: Lab;
  let operator: string;
  let cluster: Cluster;

  const folderOf = (id: number) => join(lab.dir, "cluster", HOSTS[id] ?? "");
  const start = (id: number) =>
    startReplica({ dir: folderOf(id), id, command: [inProject("packages", "cli", "bundle", "replica-main.cjs")] });
  /** Returns the standard output of a command in the operator's folder. */
  const ok = (...args: readonly string[]) => lab.ok(...args, "--dir", operator);

  before(async () => {
    lab = await Lab.open();
    const ports = await freePorts(HOSTS.length);
    const hosts = ports.map((port, id) => ({ host: "127.0.0.1", port, folder: HOSTS[id] ?? "" }));
    const config = await createHostFolders({ dir: join(lab.dir, "cluster"), service: "kv", hosts });
    operator = join(lab.dir, "cluster", "operator");
    cluster = { dir: operator, config };
    await Promise.all(HOSTS.map((_, id) => start(id)));
    await until("the cluster serves", async () => /serves: 4 of 4 up/.test(await ok("status")));
  });
  after(async () => {
    await Promise.all(HOSTS.map((_, id) => killReplica(folderOf(id), id)));
    await lab.close();
  });

  it("controls the replicas, and tells what nobody there can know", async () => {
    writeFileSync(join(lab.dir, "attack.js"), LIE);
    await ok("byzantine", "3", "./attack.js");
    // A client waits only briefly for the last reply.
    await until("the client sees the lie", async () =>
      /"disagreed":\[\{"replica":3,.*"false/.test(await ok("submit", "set x 1", "--json")),
    );
    await ok("byzantine", "3", "--off");
    await ok("partition", "0");
    await ok("heal");
    for (const command of ["pause", "resume"])
      expect((await lab.run(command, "2", "--dir", operator)).stderr).to.contain(`bft ${command} works only there`);
    for (const folder of [operator, folderOf(2)])
      expect((await lab.run("restart", "2", "--dir", folder)).stderr).to.contain("end it there and start it again");

    expect((await lab.run("down", "--dir", operator)).stderr).to.contain("stop each of them there");

    expect(await ok("kill", "2")).to.match(/^killed replica 2; its host starts it again/);
    // The kernel closes the replica's connections just before its process is gone.
    await until("the process is gone", () => replicaProcess(folderOf(2), 2) === null);
    const status = await ok("status");
    expect(status).to.match(/replica 2 is out of reach: no answer at 127\.0\.0\.1:\d+ \(connection refused/);
    expect(status).to.match(/serves: 3 of 4 up, quorum 3 \(replica 2 out of reach\)\n$/);
    const { notes } = JSON.parse(await ok("explain", "--json"));
    expect(notes.join()).to.include("nothing of replica 2 is in the traces, so this might not show everything");
    await start(2);
    await until("replica 2 is back", async () => /serves: 4 of 4 up/.test(await ok("status")));
  });

  it("shows in the folder of one host that only the operator's folder knows the whole cluster", async () => {
    expect(await lab.ok("status", "--dir", folderOf(1))).to.match(/this folder shows only replica 1; the operator's folder/);
    for (const command of [
      ["kill", "0"],
      ["client", "add", "web1"],
    ])
      expect((await lab.run(...command, "--dir", folderOf(1))).stderr).to.match(/use this command in the operator's folder/);
    const key = new ClusterPaths(folderOf(1)).operatorKey;
    copyFileSync(new ClusterPaths(operator).operatorKey, key);
    // A busy machine can answer too late.
    expect(await lab.ok("status", "--dir", folderOf(1))).to.match(/serves: [34] of 4 up/);
    rmSync(key);
  });

  it("saves a backup of the state, which is on other machines", async () => {
    const file = join(lab.dir, "monday.backup");
    await ok("backup", file);
    expect([...leavesOf(readBackup(file).state)].flatMap(({ keys }) => keys)).to.include("s/x");
    expect(HOSTS.filter((_, id) => existsSync(new ClusterPaths(folderOf(id)).heldState(id)))).to.deep.equal([]);
  });

  it("copies the records of all replicas, and judges them", async () => {
    const { verdict, liars } = JSON.parse(await ok("check", "--json"));
    expect({ verdict, liars }).to.deep.equal({ verdict: "holds", liars: [3] });
    expect(await ok("trace", "--seq", "1")).to.match(/replica 0 +replica 1 +replica 2 +replica 3/);
    expect(JSON.parse(await ok("evidence", "--json")).witnesses).to.deep.equal([0, 1, 2, 3]);
    const replay = JSON.parse(await ok("replay", "2", "--json"));
    expect(replay).to.deep.include({ verdict: "same", signatures: false, running: null });
    expect(replay.lives).to.have.lengthOf(2);
  });

  it("judges traces whose times come from different clocks", () => {
    const paths = new ClusterPaths(operator);
    const judged = () => {
      const trace = new ClusterTrace(operator, cluster.config, traceNow(), { kind: "judged" });
      const { lines, history, order } = checkTrace(trace, cluster, newModel(factsOf(cluster)));
      const all = [...lines, checkClients(cluster, trace, history, order)];
      const unusual = all.filter(({ verdict }) => verdict !== "holds").map(({ name, why }) => [name, why]);
      return { hasOneClock: trace.hasOneClock, looked: all.map(({ looked }) => looked), unusual };
    };
    const before = judged();
    expect(before).to.deep.include({ hasOneClock: true, unusual: [] });

    // Each replica gets a clock of its own, which was measured up to 20 ms wrong.
    for (const [id] of HOSTS.entries()) {
      const aheadMs = 1_000_000 * (id + 1);
      const clock = JSON.parse(readFileSync(paths.clock(id), "utf8"));
      writeFileSync(
        paths.clock(id),
        JSON.stringify({ boot: `boot ${id}`, aheadMs: clock.aheadMs + aheadMs + (id % 2 ? 20 : -20) }),
      );
      for (const name of readdirSync(paths.trace(id))) {
        const file = join(paths.trace(id), name);
        const text = readFileSync(file, "utf8").replaceAll(clock.boot, `boot ${id}`);
        writeFileSync(
          file,
          text.replaceAll(/^\{"at":([\d.]+)/gm, (_, at) => `{"at":${Number(at) + aheadMs}`),
        );
      }
    }
    expect(judged()).to.deep.equal({ ...before, hasOneClock: false });

    // A client on another machine records no history.
    rmSync(paths.history, { recursive: true });
    const [missing, ...others] = judged().unusual;
    expect(missing?.[0]).to.equal("validity");
    expect(missing?.[1]).to.match(/came from clients without a history, so it is not known whether they asked for this/);
    expect(others).to.deep.equal([]);
  });
});
