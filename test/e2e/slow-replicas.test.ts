import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { ClusterPaths, stopReplica } from "@bft/replica";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

/** Longer than a client waits for its links. */
const HANDSHAKE_DELAY_MS = 500;

describe("a cluster with a slow replica", () => {
  let lab: Lab;
  const servers: Server[] = [];

  /** Both remaining replicas are needed for a quorum. */
  before(async () => {
    lab = await Lab.open();
    await lab.up({ protocol: "raft" });
    await stopReplica(lab.cluster, 2);
    await lab.submit("set x 1");
  });
  after(async () => {
    for (const server of servers) server.close();
    await lab.close();
  });

  /** Returns a server that connects a socket to `to` when `decide` calls `forward`. */
  function proxy(to: NetConnectOpts, decide: (forward: () => void) => void): Server {
    const server = createServer((socket) => {
      const ignoreErrors = (each: Socket) => each.on("error", () => socket.destroy()).unref();
      ignoreErrors(socket);
      decide(() => socket.pipe(ignoreErrors(connect(to))).pipe(socket));
    });
    servers.push(server);
    return server;
  }

  it("a copy of its folder does not start, even if the handshakes are late", async () => {
    const copy = join(lab.dir, "copy");
    execFileSync("cp", ["-a", lab.cluster, copy]);
    const config = JSON.parse(readFileSync(join(copy, "cluster.json"), "utf8"));
    for (const replica of config.replicas.slice(0, 2)) {
      const late = proxy({ host: replica.host, port: replica.port }, (forward) => setTimeout(forward, HANDSHAKE_DELAY_MS));
      await once(late.listen(0, replica.host), "listening");
      replica.port = (late.address() as AddressInfo).port;
    }
    writeFileSync(join(copy, "cluster.json"), JSON.stringify(config));
    // On a very busy machine, a handshake can take longer than bft waits.
    await until("the copy is refused", async () => {
      const { stderr } = await lab.run("restart", "2", "--dir", copy);
      await lab.ok("down", "--dir", copy);
      return /^error: .*copy is a copy of a cluster that is running/m.test(stderr);
    });
  });

  it("bft check waits until a busy replica answers", async () => {
    const path = new ClusterPaths(lab.cluster).adminSocket(1);
    renameSync(path, `${path}2`);
    let connections = 0;
    const busy = proxy({ path: `${path}2` }, (forward) => ++connections > 2 && forward());
    await once(busy.listen(path), "listening");
    expect(await lab.ok("check", "--all", "--within", "1m")).to.match(/^ +liveness +holds .*\n +2 of 3 replicas/m);
    expect(connections).to.be.above(2);
  });

  it("bft replace waits for a busy replica that it needs, even if others answer", async () => {
    await lab.restart(2);
    const path = new ClusterPaths(lab.cluster).adminSocket(0);
    renameSync(path, `${path}2`);
    let connections = 0;
    const busy = proxy({ path: `${path}2` }, (forward) => ++connections > 1 && forward());
    await once(busy.listen(path), "listening");
    await lab.ok("replace", "2");
    expect(await lab.value("get x")).to.equal("1");
  });
});
