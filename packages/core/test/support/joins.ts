import { joinerId, type ReplicaId, type Request, replicaPrincipal, type Signed } from "@bft/core";
import { requestOf, signAs } from "./forge.ts";

/** A replica's request to join, with this timestamp. */
export function joinBy(replica: number, timestamp: number, session = 1, after = timestamp - 1): Signed<Request> {
  const place = { client: joinerId(replica as ReplicaId), session, after, timestamp, oldest: timestamp };
  return signAs(replicaPrincipal(replica as ReplicaId), { ...requestOf("join").message, ...place } as Request);
}
