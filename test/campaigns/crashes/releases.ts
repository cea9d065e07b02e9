import { join } from "node:path";
import { onFreePorts, unpack } from "../../support/releases.ts";
import { restart } from "./here.ts";
import type { Scene } from "./scene.ts";
import type { Step } from "./step.ts";

/** Clusters of earlier releases (test/releases), which this release opens for the first time. */
const CLUSTERS: Readonly<Record<string, Step["data"]>> = {
  "2/pbft-kv": { "get key-1": "value-1", "get key-160": "value-160" },
  "2/raft-kv": { "get key-1": "value-1", "get key-160": "value-160" },
  "3/pbft-joined": { "get k1": "v1", "get k20": "v20" },
  "3/pbft-members": { "get k1": "v1", "get k200": "v200", "get after-replace": "1", "get after-grow": "1" },
  "3/multipaxos-kv": { "get k1": "v1", "get k200": "v200" },
  "3/raft-joined": { "get k1": "v1", "get k20": "v20" },
  "3/hotstuff-kv": { "get k1": "v1", "get k200": "v200" },
  "3/e946-tendermint-kv": { "get k1": "v1", "get k200": "v200" },
  "3/74cc-stakes": { "get k1": "v1", "get k200": "v200" },
  "3/74cc-mysticeti-kv": { "get k1": "v1", "get k200": "v200" },
  "3/115a-hotstuff-gateway": { "get x": "watched", "get paid": "1" },
  "3/f8cd-stakes": { "get k1": "v1", "get k200": "v200" },
};

const opening = (name: string, data: Step["data"]): Step => ({
  begin: async (scene: Scene) => {
    unpack(scene.home, name);
    await onFreePorts(join(scene.dir, "cluster.json"));
  },
  change: (scene) => scene.try(["up", "--detach"]),
  restart,
  data,
  alone: ["n\\d+"],
});

export const STEPS_OF_RELEASES: Readonly<Record<string, Step>> = Object.fromEntries(
  Object.entries(CLUSTERS).map(([name, data]) => [name, opening(name, data)]),
);
