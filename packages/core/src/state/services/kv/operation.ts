import { type OperationContext, type OperationResult, refused } from "../../service.ts";
import type { Store } from "../../store/store.ts";

export interface Operation {
  readonly usage: string;
  /** `rest` is the operation's text after its first word. `given` is the text that error messages quote. */
  run(store: Store, rest: string, context: OperationContext, given: string): OperationResult;
}

/**
 * Parameters are single words, except a final `<value>`. `run` must not fail after a write: `multi` would not undo it.
 */
export function operation(usage: string, run: (store: Store, ...args: string[]) => OperationResult): Operation {
  const count = usage.split(" ").length - 1;
  return {
    usage,
    run(store, rest, _, given) {
      const args = words(rest, count, usage.endsWith("<value>"));
      return args === null ? wrongUse(usage, given) : run(store, ...args);
    },
  };
}

function words(text: string, count: number, endsWithValue: boolean): readonly string[] | null {
  const parts = text.split(" ", count + 1);
  if (parts.length < count) return null;
  if (!endsWithValue) return parts.length > count || parts.includes("") ? null : parts;
  const before = parts.slice(0, count - 1);
  return before.includes("") ? null : [...before, text.slice(before.join(" ").length + 1)];
}

export function wrongUse(expected: string, given: string): OperationResult {
  return refused(`expected "${expected}", got "${given.slice(0, 80)}"`);
}
