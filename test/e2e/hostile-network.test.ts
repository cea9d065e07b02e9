import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { ClusterClient, loadCluster } from "@bft/replica";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

/** Sends bytes to a replica's port, and resolves after the replica has closed the connection. */
function sendBytes(port: number, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => socket.write(bytes));
    socket.on("error", () => socket.destroy());
    socket.on("close", () => resolve());
    socket.resume();
  });
}

describe("hostile connections", () => {
  let lab: Lab;
  let port: number;

  before(async () => {
    lab = await Lab.open();
    await lab.up();
    port = (await loadCluster(lab.cluster)).replicas[0]?.port ?? 0;
  });
  after(() => lab.close());

  afterEach(async () => {
    expect(await lab.value("set still works")).to.equal("ok");
    expect((await lab.status(0)).machine.lastExecuted).to.be.greaterThan(0);
  });

  async function expectRefused(reason: RegExp): Promise<void> {
    await until(`replica 0 counts ${reason}`, async () =>
      Object.keys((await lab.status(0)).refused).some((each) => reason.test(each)),
    );
    expect(await lab.ok("status")).to.match(reason);
  }

  /** Expects that replica 0 refuses a client with the configuration in `dir`, and that its request has no effect. */
  async function expectNoAnswer(dir: string, reason: RegExp): Promise<void> {
    const client = await ClusterClient.open(dir);
    const outcome = client.submit(["set x stolen"], { timeoutMs: PATIENCE_MS }).catch((error: unknown) => error);
    await expectRefused(reason).finally(() => client.close());
    expect(await outcome).to.be.instanceOf(ClusterError);
    expect(await lab.value("get x")).to.equal(null);
  }

  it("a replica rejects a frame that claims to be 4 GB long", async () => {
    await sendBytes(port, Uint8Array.of(0xff, 0xff, 0xff, 0xff, 1, 2, 3));
    await expectRefused(/frame-too-large/);
  });

  it("a replica rejects a malformed handshake", async () => {
    const body = Uint8Array.from({ length: 60 }, (_, i) => (i * 37) & 0xff);
    await sendBytes(port, Uint8Array.of(0, 0, 0, body.length, ...body));
    await expectRefused(/handshake-malformed/);
  });

  it("a replica rejects a client from another cluster", async () => {
    const other = await Lab.open();
    try {
      await other.create();
      const config = JSON.parse(readFileSync(join(other.cluster, "cluster.json"), "utf8")) as { replicas: { port: number }[] };
      for (const replica of config.replicas) replica.port = port;
      writeFileSync(join(other.cluster, "cluster.json"), JSON.stringify(config));
      await expectNoAnswer(other.cluster, /handshake-cluster/);
    } finally {
      await other.close();
    }
  });

  it("a replica rejects a client with the wrong key", async () => {
    const stranger = await Lab.open();
    try {
      await stranger.create();
      const ours = JSON.parse(readFileSync(join(lab.cluster, "cluster.json"), "utf8")) as { clients: object[] };
      const theirs = JSON.parse(readFileSync(join(stranger.cluster, "cluster.json"), "utf8")) as { clients: object[] };
      writeFileSync(join(stranger.cluster, "cluster.json"), JSON.stringify({ ...ours, clients: theirs.clients }));
      await expectNoAnswer(stranger.cluster, /handshake-signature/);
    } finally {
      // The stranger's folder now lists the replicas of the first cluster. Closing the stranger must not stop them.
      writeFileSync(join(stranger.cluster, "cluster.json"), "{}");
      await stranger.close();
    }
  });
});
