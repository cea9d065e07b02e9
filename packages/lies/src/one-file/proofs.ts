import type { Random } from "@bft/basics/random";
import { ascending, groupBy, isObject, mapFields, mostFaulty, mostVoters, range, truthy } from "@bft/core";
import type { Liar } from "../lie.ts";
import { Certificate, certificatesIn, type Fields, fieldsWith, isHash, listsIn, type Said } from "./said.ts";
import type { Speaker } from "./speaker.ts";

/**
 * Hides what the liar knows from the next leader: empties the message's lists, and chooses other signers for its
 * certificates.
 */
export function forgetting(speaker: Speaker, truth: Said): Said {
  const forget = (value: unknown) => {
    if (Array.isArray(value)) return [];
    return value instanceof Certificate ? (speaker.recounted(value) ?? value) : value;
  };
  return mapFields(truth, forget) as Said;
}

/** The latest certificate about the message's batch, as a field for the message. */
export function proofFor(speaker: Speaker, said: Said): Fields {
  const hashes = new Set<unknown>(Object.values(said).filter(isHash));
  const proof = speaker.certificates.findLast(
    ({ proof, common }) => proof.name in said && Object.values(common).some((value) => hashes.has(value)),
  );
  return proof === undefined ? {} : { [proof.proof.name]: proof };
}

/**
 * Returns changes that replace each certificate in the message with another known one, or with null.
 * In a chain, block n might always carry the certificate of block n - 1: a `distance` of 1.
 * The changes usually adjust the message's number to keep that distance, so that the message stays plausible.
 */
export function otherProof(random: Random, speaker: Speaker, said: Said): Fields {
  const places = fieldsWith(said, (value, place) => place in speaker.rules || value instanceof Certificate);
  const seq = speaker.word("seq");
  const earlier = speaker.heardOf(said.kind);
  const changes: Record<string, unknown> = {};
  for (const list of listsIn(said)) changes[list] = otherProofs(random, speaker, said, list);
  for (const place of places) {
    const present = said[place];
    const distances = earlier.flatMap((each) => {
      const [number, about] = [each[seq], numberIn(each[place], seq)];
      return typeof number === "number" && about !== null ? [number - about] : [];
    });
    const distance = random.chance(0.9) ? distances.at(-1) : undefined;
    const all = speaker.certificates.filter(({ proof }) => proof.name === place);
    const known = distance === 0 ? all.filter(({ common }) => common[seq] === said[seq]) : all;
    // Rivals have the same sequence number as the message's true certificate, but might be for another batch.
    const rivals = known.filter(({ common }) => common[seq] === numberIn(present, seq));
    const isReported = present instanceof Certificate && present.proof.payloads.length > 1;
    const recounted = isReported ? [speaker.recounted(present)] : [];
    const chosen = random.pick([known.at(-1), random.pick(known), random.pick(rivals), undefined, ...recounted]) ?? null;
    changes[place] = chosen;
    const about = numberIn(chosen, seq);
    if (distance !== undefined && about !== null) changes[seq] = about + distance;
    // Only the first block has no certificate. So a message without a certificate gets the number of the first block.
    const first = earlier.find((each) => each[place] === null);
    if (distance !== undefined && distance > 0 && chosen === null && first !== undefined) changes[seq] = first[seq];
  }
  return changes;
}

/** For each number, the false list has a random known certificate, or nothing. */
function otherProofs(random: Random, speaker: Speaker, said: Said, list: string): readonly unknown[] {
  const seq = speaker.word("seq");
  const entries = speaker.heardOf(said.kind).flatMap((each) => each[list]);
  const like = entries.findLast(isObject) ?? {};
  const [place] = certificatesIn(like);
  if (place === undefined || random.chance(0.2)) return [];
  const low = Math.max(0, ...Object.values(said).map((value) => numberIn(value, seq) ?? 0));
  const above = speaker.certificates.filter((each) => each.proof.name === place && (numberIn(each, seq) ?? 0) > low);
  const known = groupBy(above, (each) => numberIn(each, seq) ?? 0);
  const share = random.pick([0.5, 1, 1]);
  const numbers = ascending([...known.keys()].filter(() => random.chance(share)));
  const hasBatches = random.chance(0.8);
  const areTrue = random.chance(0.7);
  return numbers.map((number) => {
    const proof = random.pick<Certificate>(known.get(number) ?? []);
    const batch = hasBatches ? speaker.batchIn(proof) : null;
    return { ...like, [place]: proof, ...("batch" in like && { batch: areTrue ? batch : speaker.otherBatch(batch) }) };
  });
}

function numberIn(certificate: unknown, seq: string): number | null {
  const number = certificate instanceof Certificate ? certificate.common[seq] : null;
  return typeof number === "number" ? number : null;
}

export function withPadding(liar: Liar, { proof, common }: Certificate): Certificate {
  const [payload] = proof.payloads;
  const isOwn = payload !== undefined && liar.random.chance(0.5);
  const votes = range(mostVoters(liar.quorums, liar.quorums.quorum)).map((signer) =>
    isOwn ? { signer, payload: 0, signature: liar.ports.sign(payload) } : proof.votes[signer % (mostFaulty(liar.config) + 1)],
  );
  return new Certificate({ ...proof, votes: truthy(votes) }, common);
}
