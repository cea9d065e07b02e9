import { throwIfCut } from "@bft/sim/work";

/** Gets an error that has ended one `part` of the search. It can throw that error again, to end all parts. */
export type ErrorListener = (part: string, error: unknown) => void;

/** The result of `work`, or null after an error that the listener has taken. Without a listener, errors are thrown. */
export function unlessBroken<T>(part: string, onError: ErrorListener | undefined, work: () => T): Readonly<{ value: T }> | null {
  try {
    return { value: work() };
  } catch (error) {
    throwIfCut();
    if (onError === undefined) throw error;
    onError(part, error);
    return null;
  }
}
