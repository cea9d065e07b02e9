import { type Beginning, readSuccession, type Succession, successionOperation } from "@bft/core";
import { sha256 } from "@bft/net";
import * as v from "valibot";
import { type ClusterConfig, operatorSigning, parseClusterConfig, VERSION_WITH_START } from "../cluster/config.js";
import { publicPart } from "../cluster/files.js";
import type { ClusterPaths } from "../cluster/paths.js";
import { nextClientKeyIn } from "../cluster/replica-keys.js";
import { natural, readJson } from "../text.js";

export type MemberAddress = Pick<ClusterConfig["replicas"][number], "host" | "port" | "publicKey">;

/** What the operator's order tells the hosts. The next cluster takes everything else over from the one that ends. */
const aboutSchema = v.object({
  ends: v.string(),
  replicas: v.array(v.object({ host: v.string(), port: v.number(), publicKey: v.string() })),
  /** New keys for the clients that the change revokes. Only the operator has the secret keys. Earlier releases ignore this field. */
  clients: v.optional(v.array(v.object({ id: natural, publicKey: v.string() })), []),
});

/** Returns the operation that lets the cluster continue with these members. @throws KeyFileError without the operator's key */
export function orderFor(
  paths: ClusterPaths,
  config: ClusterConfig,
  next: Pick<Succession, "faults" | "leader"> &
    Readonly<{ replicas: readonly MemberAddress[]; endedClients?: readonly number[] }>,
): string {
  const sign = operatorSigning(paths, config);
  const about: v.InferInput<typeof aboutSchema> = {
    ends: config.clusterId,
    replicas: next.replicas.map(({ host, port, publicKey }) => ({ host, port, publicKey })),
    clients: next.endedClients?.map((id) => publicPart(nextClientKeyIn(paths, id))),
  };
  const succession = {
    replicas: next.replicas.length,
    faults: next.faults,
    stay: whoStays(config.replicas, next.replicas),
    leader: next.leader,
    about: JSON.stringify(about),
  };
  return successionOperation(succession, sign);
}

/** Returns the ids of the replicas that are in both clusters. They keep their ids. */
export function whoStays(old: readonly MemberAddress[], next: readonly MemberAddress[]): readonly number[] {
  return old.flatMap(({ publicKey }, id) => (next[id]?.publicKey === publicKey ? [id] : []));
}

/**
 * Returns the configuration of the cluster that continues after this order. All hosts compute the same configuration.
 * @throws TypeError if the order is unreadable, or the configuration is invalid
 */
export function nextCluster(config: ClusterConfig, { seq, stateDigest, order }: Beginning): ClusterConfig {
  const succession = readSuccession(order);
  const about = succession === null ? null : readJson(aboutSchema, succession.about);
  if (succession === null || about === null || about.ends !== config.clusterId)
    throw new TypeError("the operator's order to change the members cannot be read");
  const next = parseClusterConfig({
    ...config,
    version: VERSION_WITH_START,
    clusterId: sha256(Buffer.from(order)).slice(0, 32),
    earlier: [...config.earlier, config.clusterId],
    initial: null,
    start: { seq, stateDigest },
    faults: succession.faults,
    replicas: about.replicas.map((replica, id) => ({ id, ...replica })),
    clients: config.clients.map((client) => about.clients.find(({ id }) => id === client.id) ?? client),
  });
  if ("problem" in next) throw new TypeError(`the operator's order to change the members is invalid: ${next.problem}`);
  return next;
}
