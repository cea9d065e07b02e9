import { protocolNamed } from "@bft/core/protocols";
import { CrashCluster } from "../support/crash-cluster.ts";
import { PAGE } from "../support/page.ts";

describe("messages that a replica has missed without knowing it", () => {
  for (const name of [PAGE, "hotstuff", "tendermint"])
    it(`reach it if the others need it (${name})`, () => {
      const cluster = new CrashCluster(protocolNamed(name));
      cluster.kill(2);
      // Only replicas 0 and 3 know the request, and what they say does not reach replica 1.
      cluster.cut = (from, to) => to.role === "replica" && (from.role === "replica" || to.id === 1);
      cluster.submit("set x 1");
      cluster.run(5_000);
      cluster.cut = (from, to) => from.role === "client" && to.id === 1;
      cluster.runUntil(() => cluster.answered() === 1);
    });
});
