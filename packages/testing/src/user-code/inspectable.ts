import { mapFields } from "@bft/core";
import type { Classic, ClassicReplica, Inspectable } from "@bft/core/classics";
import type { CustomProtocol } from "@bft/core/protocols";
import { type BuiltIns, Roots } from "@bft/modules";
import { UnsavedChanges } from "./unsaved.ts";
import type { CallWatch } from "./watch.ts";

/** What lies outside the copies of a module: the first use that its code shows, and the built-in objects. */
export type OutsideState = Readonly<{ use: string | null; builtIns: BuiltIns }>;

/** Lets the search look into the variables of a single-shot protocol whose code comes from `exposed`. */
export function inspectable(classic: Classic, watch: CallWatch, { use, builtIns }: OutsideState): Inspectable {
  const startInspected: Inspectable["startInspected"] = (replica: ClassicReplica) => {
    const roots = new Roots(builtIns, replica);
    watch.roots = roots;
    try {
      const rules = classic.start(replica);
      roots.seal();
      return { rules, snapshot: (memory) => roots.snapshot(memory) };
    } finally {
      watch.roots = null;
    }
  };
  const added: Record<string, unknown> = { startInspected, outsideUse: use, changedBuiltIn: () => builtIns.changed() };
  // They are not enumerable, because a single-shot protocol must have no unknown fields.
  return Object.create(
    classic,
    mapFields(added, (value) => ({ value })),
  );
}

/** Starts a protocol with a log, whose code comes from `exposed`. The roots leave out what it remembers. */
export function startWithRoots(
  protocol: CustomProtocol,
  replica: Parameters<CustomProtocol["start"]>[0],
  watch: CallWatch,
  roots: Roots,
): Readonly<{ rules: ReturnType<CustomProtocol["start"]>; unsaved: UnsavedChanges }> {
  const { remember, rememberEach } = roots.leaveOut(replica);
  replica.remember = ((initial: object) => roots.leaveOut(unsaved.add(remember.call(replica, initial)))) as typeof remember;
  replica.rememberEach = ((initial: object) => {
    const slotOf = rememberEach.call(replica, initial);
    return (seq: number) => unsaved.add(slotOf(seq));
  }) as typeof rememberEach;
  const unsaved = new UnsavedChanges(replica);
  watch.roots = roots;
  try {
    const rules = protocol.start(replica);
    roots.seal();
    return { rules, unsaved };
  } finally {
    watch.roots = null;
  }
}
