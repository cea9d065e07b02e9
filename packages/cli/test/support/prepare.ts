import * as lifecycle from "@bft/cluster/lifecycle/prepare";
import type { UpRequest } from "@bft/cluster/lifecycle/settings";
import { inspectProtocol, serviceToReplicate } from "@bft/testing/user-code/differences";

/** Prepares the folder as `bft up` does, and starts nothing. */
export async function prepareCluster(request: UpRequest) {
  const { cluster, created } = await lifecycle.prepareCluster(request, { serviceToReplicate, inspectProtocol, onNote() {} });
  return { config: cluster.config, created };
}
