import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { ClusterClient, ClusterError, loadCluster } from "@bft/replica";
import { expect } from "chai";
import { Lab, until } from "../support/lab.js";

/** Sends bytes to a replica's port, and resolves after the replica has closed the connection. */
function sendBytes(port: number, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => socket.write(bytes));
    socket.on("error", () => socket.destroy());
    socket.on("close", () => resolve());
    socket.resume();
  });
}

/** Expects that a client with the configuration in `dir` gets no answer. */
async function expectNoAnswer(dir: string): Promise<void> {
  const client = await ClusterClient.open(dir);
  const failed = await client.submit(["set x stolen"], { timeoutMs: 300 }).then(
    () => null,
    (error: unknown) => error,
  );
  await client.close();
  expect(failed).to.be.instanceOf(ClusterError);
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
      await other.ok("up", "--detach", "--dir", other.cluster);
      await other.down();
      const config = JSON.parse(readFileSync(join(other.cluster, "cluster.json"), "utf8")) as { replicas: { port: number }[] };
      for (const replica of config.replicas) replica.port = port;
      writeFileSync(join(other.cluster, "cluster.json"), JSON.stringify(config));
      await expectNoAnswer(other.cluster);
    } finally {
      await other.close();
    }
    await expectRefused(/handshake-cluster/);
  });

  it("a replica rejects a client with the wrong key", async () => {
    const stranger = await Lab.open();
    try {
      await stranger.up();
      await stranger.down();
      const ours = JSON.parse(readFileSync(join(lab.cluster, "cluster.json"), "utf8")) as { clients: object[] };
      const theirs = JSON.parse(readFileSync(join(stranger.cluster, "cluster.json"), "utf8")) as { clients: object[] };
      writeFileSync(join(stranger.cluster, "cluster.json"), JSON.stringify({ ...ours, clients: theirs.clients }));
      await expectNoAnswer(stranger.cluster);
    } finally {
      // The stranger's folder now lists the replicas of the first cluster. Closing the stranger must not stop them.
      writeFileSync(join(stranger.cluster, "cluster.json"), "{}");
      await stranger.close();
    }
    await expectRefused(/handshake-signature/);
  });
});
