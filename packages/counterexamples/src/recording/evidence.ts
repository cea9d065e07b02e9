import { EMPTY_DIGEST, evidenceKind, groupBy } from "@bft/core";
import { NIL, type Saying } from "./reading.ts";

// A message with attached fields travels as two. The rules see one message, and so does a story.

type Sent = Saying & Readonly<{ from: number }>;

/**
 * Finds the message to which each evidence belongs. A liar can send evidence alone, or several for one message. Those
 * belong to none, so that a report shows who has got which.
 */
export function ownersOf<Message extends Sent>(
  messages: readonly Message[],
  addedKinds: readonly string[],
): ReadonlyMap<Message, Message> {
  const owners = new Map<Message, Message>();
  const keyOf = ({ from, view, seq }: Message, kind: string) => `${from} ${view} ${seq} ${kind}`;
  const added = messages.filter(({ kind }) => addedKinds.includes(kind));
  const byKey = groupBy(added, (each) => keyOf(each, each.kind));
  for (const message of added.length === 0 ? [] : messages) {
    const candidates = byKey.get(keyOf(message, evidenceKind(message.kind))) ?? [];
    const [only, other] = candidates.filter((each) => hasFieldsOf(message, each));
    if (only !== undefined && other === undefined) owners.set(only, message);
  }
  return owners;
}

function hasFieldsOf(message: Saying, evidence: Saying): boolean {
  const isEqual = ([name, value]: readonly [string, unknown]) => JSON.stringify(value) === JSON.stringify(evidence.details[name]);
  // Evidence is no phase, so its digest of null reads neither as nil nor as an empty batch.
  const isBlank = evidence.digest === null && (message.digest === NIL || message.digest === EMPTY_DIGEST);
  return (isBlank || message.digest === evidence.digest) && Object.entries(message.details).every(isEqual);
}
