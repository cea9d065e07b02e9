import type { Signed } from "../../machine.js";
import type { Message } from "../interface.js";
import type { Own } from "./messages.js";

/** A message that the protocol has sent. The host resends it to replicas that make no progress. */
export interface Told {
  /** Null means all replicas. */
  readonly to: number | null;
  readonly message: Message;
  /** With `window`: the sequence number of a proposal or vote. */
  readonly seq?: number | undefined;
}

export interface SignedTold extends Told {
  readonly signed: Signed<Own>;
}

/** A message replaces the earlier one with the same key. */
export function toldKey({ message, to, seq }: Told): string {
  return `${to ?? "all"} ${message.kind} ${seq ?? ""}`;
}

/** Moves the message to the end of `told`, so that messages are resent in their original order. */
export function noteTold<T extends Told>(told: Map<string, T>, latest: T, key = toldKey(latest)): void {
  told.delete(key);
  told.set(key, latest);
}

/** Fast, but shallow: equal messages can count as different. */
export function hasSameFields(a: Message, b: Message): boolean {
  const names = Object.keys(a);
  return names.every((name) => a[name] === b[name]) && names.length === Object.keys(b).length;
}

export function isSame(a: Own, b: Own): boolean {
  return a.body === b.body && a.certificates.every((each, i) => each === b.certificates[i]);
}
