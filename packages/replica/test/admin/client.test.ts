import { createServer, type Server } from "node:net";
import { expect } from "chai";
import { AdminClient } from "../../src/admin/client.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { LocalProcessFile } from "../../src/processes/process-file.ts";
import { Folders } from "../support/folders.ts";

describe("a replica that does not answer", () => {
  const folders = new Folders();
  let dir: string;
  let paths: ClusterPaths;
  let server: Server | null;

  beforeEach(() => {
    dir = folders.make();
    paths = new ClusterPaths(dir);
    server = null;
  });
  afterEach(async () => {
    if (server !== null) await new Promise((resolve) => server?.close(resolve));
    folders.remove();
  });

  const error = async (): Promise<string> => {
    const admin = await AdminClient.connect(dir, 2, 100);
    return admin
      .status()
      .then(() => "it answered")
      .finally(() => admin.close());
  };
  const refusal = () => error().catch((each: Error) => each.message);

  it("is reported as not running if it has no process", async () => {
    expect(await refusal()).to.equal(`replica 2 is not running; start it with: bft restart 2 --dir ${dir}`);
  });

  it("is reported as still starting if its process is not ready", async () => {
    new LocalProcessFile(paths.process(2));
    expect(await refusal()).to.equal(`replica 2 is still starting; check its progress with: bft status --dir ${dir}`);
  });

  it("is reported as busy if it accepts the connection", async () => {
    new LocalProcessFile(paths.process(2)).serves();
    server = createServer((socket) => socket.on("error", () => socket.destroy()).resume());
    await new Promise<void>((resolve) => server?.listen(paths.adminSocket(2), resolve));
    expect(await refusal()).to.equal("replica 2 is busy and did not answer within 0.1 s; try again");
  });
});
