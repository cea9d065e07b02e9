import { getOrCreate, groupBy, type ReplicaState, replicaList } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { INVARIANT, invariantIn, short, type Violation } from "@bft/observe";
import { valueText } from "../base/value-text.ts";
import { lyingReplicas, type Plan } from "../plan/plan.ts";
import type { World } from "../world/world.ts";

// The invariants in a user's protocol. They judge memory, which no trace has, so they are no ordinary checkers.

/** A user's invariant. `whyBroken` returns null if it holds. Otherwise it returns the reason, which can be empty. */
export interface Invariant {
  readonly checker: string;
  whyBroken(replicas: readonly ReplicaState[]): string | null;
}

const REASON_MAX = 300;
/** A finding shows so many values of a replica: those that the invariant has read last. */
const VALUES_MAX = 8;

/** The invariants of the protocol, except those that are left out. */
export function invariantsOf({ protocol, without = [] }: Pick<Plan, "protocol" | "without">): readonly Invariant[] {
  return Object.entries(protocolNamed(protocol).plain?.module.invariants ?? {}).flatMap(([name, holds]) => {
    const checker = INVARIANT + name;
    if (typeof holds !== "function" || without.includes(checker)) return [];
    return { checker, whyBroken: (replicas) => reasonFrom(() => holds([...replicas])) };
  });
}

/** Only `true` passes, so a forgotten `return` or an error can't hide anything. */
function reasonFrom(holds: () => unknown): string | null {
  try {
    const result = holds();
    if (typeof result === "boolean") return result ? null : "";
    return typeof result === "string" ? result : `it must return true, false or a string, but returns ${textOf(result)}`;
  } catch (error) {
    return `it throws ${String(error)}`;
  }
}

/**
 * Ends the run at the first step of a correct replica after which an invariant is broken. A protocol begins anew in
 * each epoch, so each has its own states. A replica that is down, or has moved on, counts with its last state.
 */
export function watchInvariants(world: World): void {
  const invariants = invariantsOf(world.plan);
  if (invariants.length === 0) return;
  const liars = lyingReplicas(world.plan);
  const epochs = new Map<number, Map<number, ReplicaState>>();
  const { onStep } = world;
  world.onStep = (step) => {
    onStep?.(step);
    const now = liars.includes(step.replica) || world.breach !== null ? undefined : step.machine.forInvariants?.();
    if (now === undefined) return;
    const states = getOrCreate(epochs, now.epoch, () => new Map()).set(step.replica, now.state);
    const inOrder = [...states].sort(([, a], [, b]) => a.id - b.id);
    const broken = invariants.find(({ whyBroken }) => whyBroken(inOrder.map(([, state]) => state)) !== null);
    if (broken === undefined) return;
    world.breach = { ...described(broken, inOrder), at: world.scheduler.now, replicas: [step.replica], seq: null };
    world.end();
  };
}

/** Runs the invariant once more, to see which values it reads. */
function described(
  { checker, whyBroken }: Invariant,
  states: readonly (readonly [number, ReplicaState])[],
): Pick<Violation, "checker" | "what"> {
  const all = states.map(([replica, state]) => ({ replica, ...noting(state) }));
  const reason = (whyBroken(all.map(({ state }) => state)) ?? "").replace(/\s+/g, " ").slice(0, REASON_MAX);
  const alike = groupBy(
    all.filter(({ read }) => read.size > 0),
    ({ read }) => [...read].slice(-VALUES_MAX).join(", "),
  );
  const values = [...alike].map(([text, some]) => ` At ${replicaList(some.map(({ replica }) => replica))}: ${text}.`);
  return { checker, what: `the invariant ${invariantIn(checker)} is broken${reason && `: ${reason}`}.${values.join("")}` };
}

/** A copy of the state that notes each value that is read, such as `round = 2`. */
function noting(original: ReplicaState): Readonly<{ state: ReplicaState; read: ReadonlySet<string> }> {
  const read = new Set<string>();
  const watched = <T extends object>(object: T, path: string, fields = Object.keys(object)) =>
    new Proxy(object, {
      get(target, field) {
        const value: unknown = Reflect.get(target, field);
        if (typeof field === "string" && fields.includes(field)) read.add(`${path}${field} = ${textOf(value)}`);
        return typeof value === "function" ? value.bind(target) : value;
      },
    });
  const parts = {
    memory: watched(original.memory, ""),
    slots: new Map([...original.slots].map(([seq, slot]) => [seq, watched(slot, `slots[${seq}].`)])),
    ...("dag" in original && { dag: watched(original.dag as object, "dag.", ["top", "committed"]) }),
  };
  return { state: watched({ ...original, ...parts }, "", ["view", "executed"]), read };
}

function textOf(value: unknown): string {
  return valueText(value, (part) => (typeof part === "string" && /^[0-9a-f]{32,}$/.test(part) ? short(part) : null));
}
