import { objectOf } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import type { Cluster } from "../cluster.ts";
import { type Envelope, type Message, partsIn } from "../envelopes.ts";
import { preimageOf, replaced } from "../forgery/hashes.ts";

/**
 * The accepted messages in which another batch poses as this one, under its digest or under the id of its block. They
 * include kinds that nobody has sent yet, such as the answer to a request for that block.
 */
export function impostorsOf(cluster: Cluster, batch: Batch): readonly Envelope[] {
  const { setting, liars } = cluster.roles;
  const other = setting.batches.find((each) => each !== batch) as Batch;
  const lies = new Map<string, Envelope>();
  for (const { message, view, parts } of cluster.log.map(({ envelope }) => envelope)) {
    if (!parts.includes(batch)) continue;
    const underDigest = replaced(message, batch, other) as Message;
    const hasId = Object.values(message).some((value) => preimageOf(setting, value) !== undefined);
    const models = hasId ? [underDigest, replaced(underDigest, batch.digest, other.digest) as Message] : [underDigest];
    for (const [kind, { fields }] of setting.table)
      for (const model of models) {
        const lie = { ...objectOf([...fields.keys()], (field) => model[field] ?? null), kind };
        if (!partsIn(lie).includes(other)) continue;
        for (const signed of liars.map((liar) => setting.envelope(liar, lie, view))) lies.set(signed.content, signed);
      }
  }
  return [...lies.values()].filter((lie) => cluster.isAccepted(lie));
}
