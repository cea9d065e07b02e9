import { ascending, groupBy, isObject, mapFields, range, truthy } from "@bft/core";
import type { Liar } from "../../../byzantine/lie.js";
import { Certificate, type Fields, isHash, listsIn, type Said } from "./said.js";
import type { Speaker } from "./speaker.js";

/** Hides what the liar knows from the next leader: empties the message's lists, and chooses other signers for its certificates. */
export function forgetting(speaker: Speaker, truth: Said): Said {
  const forget = (value: unknown) => {
    if (Array.isArray(value)) return [];
    return value instanceof Certificate ? (speaker.recounted(value) ?? value) : value;
  };
  return { ...truth, fields: mapFields(truth.fields, forget) };
}

/** Finds the latest certificate about the same batch as this message, and returns it as a field for the message. */
export function proofFor(speaker: Speaker, { fields }: Said): Fields {
  const hashes = new Set(Object.values(fields).filter(isHash));
  const proof = speaker.certificates.findLast(
    (each) => each.proof.name in fields && Object.values(each.common).some((value) => isHash(value) && hashes.has(value)),
  );
  return proof === undefined ? {} : { [proof.proof.name]: proof };
}

/**
 * Returns changes that replace each certificate in the message with another known one, or with null.
 * In a chain, block n might always carry the certificate of block n - 1: a `distance` of 1.
 * The changes usually adjust the message's number to keep that distance, so that the message stays plausible.
 */
export function otherProof({ random, protocol }: Liar, speaker: Speaker, said: Said): Fields {
  const { name, fields } = said;
  const declared = protocol.plain?.certificates ?? {};
  const places = Object.keys(fields).filter((place) => place in declared || fields[place] instanceof Certificate);
  const seq = speaker.word("seq");
  const earlier = speaker.heardOf(name);
  const changes: Record<string, unknown> = {};
  for (const list of listsIn(said)) changes[list] = otherProofs(random, speaker, said, list);
  for (const place of places) {
    const distances = earlier.flatMap((each) => {
      const [number, about] = [each.fields[seq], numberIn(each.fields[place], seq)];
      return typeof number === "number" && about !== null ? [number - about] : [];
    });
    const distance = random.chance(0.9) ? distances.at(-1) : undefined;
    const all = speaker.certificates.filter(({ proof }) => proof.name === place);
    const known = distance === 0 ? all.filter(({ common }) => common[seq] === fields[seq]) : all;
    // Rivals have the same sequence number as the message's true certificate, but might be for another batch.
    const rivals = known.filter(({ common }) => common[seq] === numberIn(fields[place], seq));
    const present = fields[place];
    const isReported = present instanceof Certificate && present.proof.payloads.length > 1;
    const recounted = isReported ? [speaker.recounted(present)] : [];
    const chosen = random.pick([known.at(-1), random.pick(known), random.pick(rivals), undefined, ...recounted]) ?? null;
    changes[place] = chosen;
    const about = numberIn(chosen, seq);
    if (distance !== undefined && about !== null) changes[seq] = about + distance;
    // Only the first block has no certificate. So a message without a certificate gets the number of the first block.
    const first = earlier.find((each) => each.fields[place] === null);
    if (distance !== undefined && distance > 0 && chosen === null && first !== undefined) changes[seq] = first.fields[seq];
  }
  return changes;
}

/** Makes a false list of proofs. For each number, the list has a random known certificate, or nothing. */
function otherProofs(random: Liar["random"], speaker: Speaker, { name, fields }: Said, list: string): readonly unknown[] {
  const seq = speaker.word("seq");
  const like = speaker
    .heardOf(name)
    .flatMap((each) => each.fields[list])
    .findLast(isObject);
  const place = Object.keys(like ?? {}).find((field) => like?.[field] instanceof Certificate);
  if (like === undefined || place === undefined || random.chance(0.2)) return [];
  const low = Math.max(0, ...Object.values(fields).map((value) => numberIn(value, seq) ?? 0));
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
  const votes = range(liar.quorums.quorum).map((signer) =>
    isOwn ? { signer, payload: 0, signature: liar.ports.sign(payload) } : proof.votes[signer % (liar.config.faults + 1)],
  );
  return new Certificate({ ...proof, votes: truthy(votes) }, common);
}
