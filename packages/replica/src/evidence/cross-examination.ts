import { ascending, type ReplicaId, replicaPrincipal } from "@bft/core";
import { bindingOf, claimsIn, EvidenceBook } from "@bft/core/evidence";
import { protocolNamed } from "@bft/core/protocols";
import { type ClusterConfig, publicKeysOf } from "../cluster/config.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { recordedMessages } from "../recording/recording.ts";
import { mergedByTime } from "../trace/merge.ts";
import type { FoundProof } from "./proofs.ts";

/**
 * Compares the messages in all recordings, because a liar can send a different message to each replica. The order is
 * chronological, because `EvidenceBook` remembers only recent messages.
 */
export function crossExamine(dir: string, config: ClusterConfig) {
  const paths = new ClusterPaths(dir);
  const protocol = protocolNamed(config.protocol);
  const keys = publicKeysOf(config);
  const replicas = config.replicas.length;
  const book = new EvidenceBook<FoundProof["first"]>(({ signer, tag }) =>
    keys.verifyMessage(replicaPrincipal(signer as ReplicaId), tag.payload, tag.signature),
  );
  const proofs: FoundProof[] = [];
  const witnesses = new Set<number>();
  /** This count includes messages that are quoted in other messages. */
  let messages = 0;
  const recordings = config.replicas.map(function* ({ id }) {
    const recording = { folder: paths.recording(id), clusterId: config.clusterId, replica: id };
    for (const message of recordedMessages(recording)) yield { ...message, witness: id };
  });
  for (const { witness, payload, signature, signer } of mergedByTime(recordings)) {
    witnesses.add(witness);
    if (signer.role !== "replica" || signer.id >= replicas) continue;
    const decoded = protocol.codec.decode(payload);
    if (!decoded.ok) continue;
    const received = { signerId: signer.id, message: decoded.message, payload, signature };
    for (const { signerId, message, payload, signature } of [received, ...claimsIn(decoded.message)]) {
      if (signerId >= replicas) continue;
      messages += 1;
      const binding = bindingOf(message, signerId, protocol, replicas);
      const finding = book.add({ signer: signerId, ...binding, payload, tag: { kind: message.kind, payload, signature } });
      if (finding !== null) proofs.push(finding);
    }
  }
  return { messages, witnesses: ascending(witnesses), proofs };
}
