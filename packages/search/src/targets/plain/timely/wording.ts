import { groupBy, mapFields } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { batchText, HASH, NAME, type Wording } from "@bft/sim";
import type { Snapshot } from "../cluster.ts";
import { Certificate, type Envelope, type Fields, isPlain } from "../envelopes.ts";
import { preimageOf } from "../forgery/hashes.ts";
import { isPublic } from "../overheard.ts";

/**
 * Puts a lie into the words of a transcript (docs/testing/write-a-transcript.md). `known` has the messages that
 * came before it.
 */
export function wordingOf({ message: { kind, ...fields } }: Envelope, { roles, log }: Snapshot, known: number): Wording {
  const { setting, correct } = roles;

  function worded(value: unknown): unknown {
    if (value instanceof Batch) return { [NAME]: `batch of ${batchText(value)}` };
    if (value instanceof Certificate) return { $votes: votesOf(value) };
    if (typeof value === "string") return nameOf(value);
    if (Array.isArray(value)) return value.map(worded);
    return isPlain(value) ? mapFields(value, worded) : value;
  }

  function nameOf(text: string): unknown {
    const batch = setting.batches.find(({ digest }) => digest === text);
    if (batch !== undefined) return { [NAME]: `digest of ${batchText(batch)}` };
    const preimage = preimageOf(setting, text);
    if (preimage === undefined) return text;
    const names = (fields: Fields) => Object.keys(fields).find((field) => fields[field] === text);
    const source = log
      .slice(0, known)
      .find(
        (post) =>
          correct.includes(post.author) &&
          isPublic(post) &&
          typeof post.envelope.namedView === "number" &&
          names(post.envelope.message),
      );
    if (source === undefined) return { [HASH]: worded(preimage) };
    const { message, view, from } = source.envelope;
    return { [NAME]: `${names(message)} in ${message.kind} ${setting.viewField} ${view} from ${from}` };
  }

  /** A correct replica's vote only has to be recognised, unless the liars have signed the same. */
  function votesOf({ votes }: Certificate): readonly unknown[] {
    const isSimple = (part: unknown) => typeof part !== "object" || part === null;
    const wordsOf = ({ from, message: { kind: $kind, ...all } }: Envelope) => {
      const shown = correct.includes(from) ? Object.fromEntries(Object.entries(all).filter(([, part]) => isSimple(part))) : all;
      return { $kind, $from: from, ...mapFields(shown, worded) };
    };
    const alike = groupBy(votes.map(wordsOf), (vote) => JSON.stringify({ ...vote, $from: null }));
    return [...alike.values()].map((same) =>
      same.length === 1 ? same[0] : { ...same[0], $from: same.map(({ $from }) => $from) },
    );
  }

  return { kind, fields: mapFields(fields, worded) };
}
