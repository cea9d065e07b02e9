import type { QuorumSystem } from "@bft/core";

/** Calls `work` while these fields of `object` have other values. */
export function during<T extends object, Result>(object: T, values: Partial<T>, work: () => Result): Result {
  const before = Object.fromEntries(Object.keys(values).map((key) => [key, object[key as keyof T]]));
  Object.assign(object, values);
  try {
    return work();
  } finally {
    Object.assign(object, before);
  }
}

/** Calls `work` while the replica uses quorums of this size. */
export function withQuorum<Result>(r: { readonly system: QuorumSystem }, quorum: number, work: () => Result): Result {
  return during(r, { system: { ...r.system, quorum } }, work);
}

interface Emitter<Effect> {
  takeEffects(): readonly Effect[];
  emit(effect: Effect): void;
}

/** Calls `work`, and changes the list of effects that it causes, such as records to save and messages to send. */
export function withEffects<Effect, Result>(
  r: Emitter<Effect>,
  change: (effects: readonly Effect[]) => readonly Effect[],
  work: () => Result,
): Result {
  const before = r.takeEffects();
  const result = work();
  const caused = r.takeEffects();
  for (const effect of [...before, ...change(caused)]) r.emit(effect);
  return result;
}

/** For `withEffects`: if a message follows a record, the message leaves before the record is on disk. */
export function sendFirst<Effect extends { readonly kind: string }>(effects: readonly Effect[]): readonly Effect[] {
  const changed = [...effects];
  for (const [i, effect] of effects.entries()) {
    const next = effects[i + 1];
    if (effect.kind === "persist" && (next?.kind === "send" || next?.kind === "broadcast")) changed.splice(i, 2, next, effect);
  }
  return changed;
}

/** Breaks a function that returns the reason to drop a message: this reason no longer counts. */
export function accepting<Args extends unknown[], Reason extends string>(
  reason: NoInfer<Reason>,
): (original: (...args: Args) => Reason | null) => (...args: Args) => Reason | null {
  return (original) =>
    (...args) => {
      const found = original(...args);
      return found === reason ? null : found;
    };
}
