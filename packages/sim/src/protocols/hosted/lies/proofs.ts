import { ascending, getOrCreate, isObject, mapFields } from "@bft/core";
import type { Liar } from "../../../byzantine/lie.js";
import { Certificate, type Fields, isHash, listsIn, type Said } from "./said.js";
import type { Speaker } from "./speaker.js";

/** The report of a replica that knows less: with empty lists, and with certificates from other signers. */
export function forgetting(speaker: Speaker, truth: Said): Said {
  const forget = (value: unknown) => {
    if (Array.isArray(value)) return [];
    return value instanceof Certificate ? (speaker.recounted(value) ?? value) : value;
  };
  return { ...truth, fields: mapFields(truth.fields, forget) };
}

/** The latest certificate that is about the same batch as this message. */
export function proofFor(speaker: Speaker, { fields }: Said): Fields {
  const hashes = new Set(Object.values(fields).filter(isHash));
  const proof = speaker.certificates.findLast(
    (each) => each.proof.name in fields && Object.values(each.common).some((value) => isHash(value) && hashes.has(value)),
  );
  return proof === undefined ? {} : { [proof.proof.name]: proof };
}

/**
 * Chooses other known certificates for a message, or none. In a chain of blocks, the height follows from the certificate.
 * So the message's number usually keeps its distance from the certificate's number, to stay plausible.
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
    // These can contradict the present certificate.
    const rivals = known.filter(({ common }) => common[seq] === numberIn(fields[place], seq));
    const present = fields[place];
    const isReported = present instanceof Certificate && present.proof.payloads.length > 1;
    const recounted = isReported ? [speaker.recounted(present)] : [];
    const chosen = random.pick([known.at(-1), random.pick(known), random.pick(rivals), undefined, ...recounted]) ?? null;
    changes[place] = chosen;
    const about = numberIn(chosen, seq);
    if (distance !== undefined && about !== null) changes[seq] = about + distance;
    // The first block has no certificate.
    const first = earlier.find((each) => each.fields[place] === null);
    if (distance !== undefined && distance > 0 && chosen === null && first !== undefined) changes[seq] = first.fields[seq];
  }
  return changes;
}

/** A false list of proofs, as if the liar had heard less: for each number, any known certificate, or none. */
function otherProofs(random: Liar["random"], speaker: Speaker, { name, fields }: Said, list: string): readonly unknown[] {
  const seq = speaker.word("seq");
  const like = speaker
    .heardOf(name)
    .flatMap((each) => each.fields[list])
    .findLast(isObject);
  const place = Object.keys(like ?? {}).find((field) => like?.[field] instanceof Certificate);
  if (like === undefined || place === undefined || random.chance(0.2)) return [];
  const low = Math.max(0, ...Object.values(fields).map((value) => numberIn(value, seq) ?? 0));
  const known = new Map<number, Certificate[]>();
  for (const each of speaker.certificates) {
    const number = each.proof.name === place ? numberIn(each, seq) : null;
    if (number !== null && number > low) getOrCreate(known, number, () => []).push(each);
  }
  const share = random.pick([0.5, 1, 1]);
  const numbers = ascending([...known.keys()].filter(() => random.chance(share)));
  const [hasBatches, areTrue] = [random.chance(0.8), random.chance(0.7)];
  return numbers.map((number) => {
    const proof = random.pick(known.get(number) ?? []);
    const batch = hasBatches ? speaker.batchIn(proof) : null;
    return { ...like, [place]: proof, ...("batch" in like && { batch: areTrue ? batch : speaker.otherBatch(batch) }) };
  });
}

function numberIn(certificate: unknown, seq: string): number | null {
  const number = certificate instanceof Certificate ? certificate.common[seq] : null;
  return typeof number === "number" ? number : null;
}

export function withPadding(liar: Liar, { proof, common }: Certificate): Certificate {
  const { quorum } = liar.quorums;
  const [payload] = proof.payloads;
  const isOwn = payload !== undefined && liar.random.chance(0.5);
  const votes = Array.from({ length: quorum }, (_, signer) =>
    isOwn ? { signer, payload: 0, signature: liar.ports.sign(payload) } : proof.votes[signer % (liar.config.faults + 1)],
  );
  return new Certificate({ ...proof, votes: votes.filter((vote) => vote !== undefined) }, common);
}
