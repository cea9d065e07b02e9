import { natural, readJson } from "@bft/basics/decode";
import { type Beginning, type Reconfiguration, readReconfiguration, reconfigurationOperation } from "@bft/core";
import { sha256 } from "@bft/net";
import * as v from "valibot";
import { type ClusterConfig, operatorSigning, parseClusterConfig, VERSION_WITH_START } from "../cluster/config.ts";
import { nextClientKeyIn, publicPart } from "../cluster/keys.ts";
import type { ClusterPaths } from "../cluster/paths.ts";

export type MemberAddress = Pick<ClusterConfig["replicas"][number], "host" | "port" | "publicKey">;

/**
 * The field `about` of the operator's order to change the members. `@bft/core` passes this field on without reading it.
 */
const aboutSchema = v.object({
  ends: v.string(),
  replicas: v.array(v.object({ host: v.string(), port: v.number(), publicKey: v.string() })),
  /** New keys for revoked clients. Earlier releases ignore this field. */
  clients: v.optional(v.array(v.object({ id: natural, publicKey: v.string() })), []),
});

export interface NextMembers extends Pick<Reconfiguration, "faults" | "leader"> {
  readonly replicas: readonly MemberAddress[];
  readonly endedClients?: readonly number[];
}

export function orderFor(paths: ClusterPaths, config: ClusterConfig, next: NextMembers): string {
  const sign = operatorSigning(paths, config);
  const { faults, leader, replicas } = next;
  const about: v.InferInput<typeof aboutSchema> = {
    ends: config.clusterId,
    replicas: replicas.map(({ host, port, publicKey }) => ({ host, port, publicKey })),
    clients: next.endedClients?.map((id) => publicPart(nextClientKeyIn(paths, id))),
  };
  const stay = whoStays(config.replicas, replicas);
  return reconfigurationOperation({ replicas: replicas.length, faults, stay, leader, about: JSON.stringify(about) }, sign);
}

export function whoStays(old: readonly MemberAddress[], next: readonly MemberAddress[]): readonly number[] {
  return old.flatMap(({ publicKey }, id) => (next[id]?.publicKey === publicKey ? [id] : []));
}

/** Every replica and client computes the same cluster from the operator's order. */
export function nextCluster(config: ClusterConfig, { seq, stateDigest, order }: Beginning): ClusterConfig {
  const reconfiguration = readReconfiguration(order);
  const about = reconfiguration === null ? null : readJson(aboutSchema, reconfiguration.about);
  if (reconfiguration === null || about === null || about.ends !== config.clusterId)
    throw new TypeError("the operator's order to change the members cannot be read");
  const next = parseClusterConfig({
    ...config,
    version: VERSION_WITH_START,
    clusterId: sha256(Buffer.from(order)).slice(0, 32),
    earlier: [...config.earlier, config.clusterId],
    initial: null,
    start: { seq, stateDigest },
    faults: reconfiguration.faults,
    replicas: about.replicas.map((replica, id) => ({ id, ...replica })),
    clients: config.clients.map((client) => about.clients.find(({ id }) => id === client.id) ?? client),
  });
  if ("problem" in next) throw new TypeError(`the operator's order to change the members is invalid: ${next.problem}`);
  return next;
}
