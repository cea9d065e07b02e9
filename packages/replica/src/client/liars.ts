import { type ReplicaId, replicaId } from "@bft/core";
import { AdminClient } from "../admin/client.ts";

const ANSWER_MS = 2_000;

/** Those of the replicas that say that they are set to lie. Never throws. */
export async function liarsAmong(dir: string, replicas: readonly number[]): Promise<readonly ReplicaId[]> {
  const isLying = async (admin: AdminClient) => (await admin.status()).status.behaviour !== null;
  const answers = await Promise.all(replicas.map((id) => AdminClient.use(dir, id, isLying, ANSWER_MS).catch(() => false)));
  return replicas.filter((_, index) => answers[index]).map(replicaId);
}
