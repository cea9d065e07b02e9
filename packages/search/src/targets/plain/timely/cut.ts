import type { Random } from "@bft/basics/random";
import { groupBy } from "@bft/core";
import { type Snapshot, type Step, stepsOf } from "../cluster.js";
import type { Envelope, Post } from "../envelopes.js";
import { cutDownTo } from "../overturn/rewind.js";

/** One message of each correct replica, after which it stops, and a name that similar cuts share. */
export type Cut = Readonly<{ lasts: readonly Envelope[]; name: string }>;

/**
 * Views end with all replicas in about the same place, but dead ends begin where they are apart. So this stops each
 * replica just after one of the messages that it has sent since `from`.
 */
export function drawCut(from: Snapshot, end: Snapshot, random: Random): Cut {
  const { correct } = end.roles;
  const said = end.log.slice(from.log.length).filter(({ author, to }) => correct.includes(author) && (to ?? 0) >= 0);
  const byAuthor = groupBy(said, ({ author }) => author);
  const until = random.below(said.length) + 1;
  const lastUntil = (id: number) => said.slice(0, until).findLast(({ author }) => author === id);
  const isAtOnce = random.pick([true, false]);
  const posts = correct.flatMap(
    (id): Post | readonly Post[] => (isAtOnce ? lastUntil(id) : random.pick(byAuthor.get(id) ?? [])) ?? [],
  );
  const lasts = posts.map(({ envelope }) => envelope);
  return { lasts, name: nameOf(lasts) };
}

/** Stops each replica after its last message before the run's latest decision. */
export function cutBeforeDecision(from: Snapshot, end: Snapshot): Cut {
  const steps = stepsOf(end.history, from.history);
  const earlier = new Set<object | null>(
    steps.slice(0, end.decision === from.decision ? undefined : steps.indexOf(end.decision as Step)),
  );
  const lasts = end.roles.correct.flatMap(
    (id) => end.log.findLast(({ author, envelope }) => author === id && earlier.has(envelope.cause))?.envelope ?? [],
  );
  return { lasts, name: nameOf(lasts) };
}

/** How many replicas have stopped after each kind of message, with which views and batches. */
function nameOf(lasts: readonly Envelope[]): string {
  const lowest = Math.min(...lasts.map(({ view }) => view));
  const camps = [...groupBy(lasts, ({ message }) => message["digest"]).entries()].map(([digest, same]) => {
    const places = same.map(({ message, view }) => `${message.kind} ${Math.min(2, view - lowest)}`);
    return `${typeof digest === "string" ? "batch" : digest}: ${places.sort()}`;
  });
  return `${Math.min(1, lowest)} ${camps.sort()}`;
}

/** The run with only the causes of the cut's messages, and all that came before `from`. */
export function cutOf(from: Snapshot, end: Snapshot, { lasts }: Cut): Snapshot | null {
  const lastSteps = end.roles.correct.map((id) => stepsOf(from.history).findLast(({ to }) => to === id) ?? null);
  return cutDownTo(end, [...lastSteps, ...lasts.map(({ cause }) => cause)]);
}
