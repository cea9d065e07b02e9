import { expect } from "chai";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { ClusterTrace } from "../../src/collection/cluster-trace.ts";
import { bootId } from "../../src/disk/host-clock.ts";
import { Folders } from "../support/folders.ts";
import { CLUSTER, executed, started, writerIn } from "../trace/support.ts";

describe("the events of a cluster in causal order", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("contain a crash for each replica that is down, even if it was killed before it wrote its trace", async () => {
    const dir = folders.make();
    const writer = writerIn(new ClusterPaths(dir).trace(1), { boot: bootId() });
    writer.add(started());
    writer.add(executed(1));
    await writer.close();
    const cluster = { clusterId: CLUSTER, faults: 1, replicas: [{ id: 0 }, { id: 1 }, { id: 2 }] } as never;
    const events = [...new ClusterTrace(dir, cluster, Number.POSITIVE_INFINITY).causalEvents(new Set([0, 1]))];
    expect(events.flatMap((event) => (event.kind === "crashed" ? event.replica : []))).to.have.members([0, 1]);
  });
});
