import { protocolNamed } from "@bft/core/protocols";
import type { Violation } from "../checkers/checker.js";
import { ascending, range } from "../collections.js";
import { type Action, type Heal, lyingReplicas, NO_FAULTS, type Plan, type PlanSettings } from "../plan/plan.js";

export interface ShrinkStep {
  readonly candidate: Plan;
  readonly best: Plan;
  /** Number of runs before this one. */
  readonly runs: number;
}

export interface Shrunk {
  readonly plan: Plan;
  readonly violation: Violation;
  readonly runs: number;
  /** True if no further step makes the plan smaller. False if the search ran out of runs first. */
  readonly minimal: boolean;
}

/**
 * Searches for the smallest plan that still makes the same checker report a violation. The caller runs each candidate plan, and
 * then passes the resulting violation, or null, to `next`.
 */
export function* shrinkSteps(plan: Plan, violation: Violation, runsMax: number): Generator<ShrinkStep, Shrunk, Violation | null> {
  const best = { plan, violation };
  let runs = 0;
  const seen = new Set([JSON.stringify(plan)]);
  // A violation with more than f faulty replicas proves nothing, unless the original plan already has that many.
  const isAllowed = isWithinFaults(plan) ? isWithinFaults : () => true;
  for (;;) {
    const before = best.plan;
    for (const pass of passesFor(best.violation)) {
      for (const candidate of pass(best)) {
        const key = JSON.stringify(candidate);
        // The same plan gives the same result, so no plan runs twice.
        if (seen.has(key) || !isAllowed(candidate)) continue;
        if (runs >= runsMax) return { ...best, runs, minimal: false };
        seen.add(key);
        const found = yield { candidate, best: best.plan, runs };
        runs += 1;
        if (found !== null && isSameViolation(best.violation, found)) {
          best.plan = candidate;
          best.violation = found;
        }
      }
    }
    if (best.plan === before) return { ...best, runs, minimal: true };
  }
}

/** Conflicting certificates can break agreement. So broken agreement, which is easier to understand, also counts if `sought` is about them. */
function isSameViolation(sought: Violation, found: Violation): boolean {
  return found.checker === sought.checker || (sought.checker === "certificates" && found.checker === "agreement");
}

/** Yields smaller plans than `best.plan`. Each one that still fails becomes `best.plan` before the pass continues. */
type Pass = (best: Best) => Iterable<Plan>;

type Best = { readonly plan: Plan };

/** The passes that make the plan easiest to read come first. */
function passesFor({ checker, at }: Violation): readonly Pass[] {
  return [
    // Removes everything after the violation.
    ({ plan }) => [{ ...plan, actions: plan.actions.filter((action) => action.at <= at) }],
    (best) => fewer(best, "actions"),
    fewerReplicas,
    fewerLiars,
    fewerClients,
    calmerNetwork,
    plainerSettings,
    plainerHeal,
    ...(checker === "liveness" ? [] : [oneAtATime]),
    plainerActions,
    shorterTime,
  ];
}

/**
 * Delta debugging: tries to remove large chunks first, and then smaller and smaller ones. Starts at the end of the list, because
 * later items can depend on earlier ones. `list` returns the list in the best plan, and `planWith` returns that plan with another list.
 */
function* withoutSome<T>(list: () => readonly T[], planWith: (items: readonly T[]) => Plan, least = 0): Iterable<Plan> {
  for (let size = list().length; size >= 1; size = Math.floor(size / 2)) {
    for (let end = list().length; end > 0; end -= size) {
      const kept = list().filter((_, index) => index < end - size || index >= end);
      if (kept.length >= least) yield planWith(kept);
    }
  }
}

function* firstOf(best: Best, candidates: Iterable<Plan>): Iterable<Plan> {
  const before = best.plan;
  for (const candidate of candidates) {
    yield candidate;
    if (best.plan !== before) return;
  }
}

function fewer(best: Best, name: "actions" | "liars" | "lyingClients"): Iterable<Plan> {
  const planWith = (items: readonly unknown[]) => ({ ...best.plan, [name]: items });
  return withoutSome(() => best.plan[name], planWith);
}

function* plainerActions(best: Best): Iterable<Plan> {
  for (const index of best.plan.actions.keys()) {
    const action = () => best.plan.actions[index] as Action;
    const planWith = (change: object): Plan => {
      return { ...best.plan, actions: best.plan.actions.with(index, { ...action(), ...change }) };
    };
    for (const name of ["operations", "from", "to", "replicas"] as const) {
      const list = () => (action() as Partial<Record<typeof name, readonly unknown[]>>)[name] ?? [];
      yield* withoutSome(list, (items) => planWith({ [name]: items }), 1);
    }
    if ("effects" in action()) for (const change of [{ effects: 0 }, { torn: 0 }, { kind: "crash" }]) yield planWith(change);
  }
}

function* calmerNetwork(best: Best): Iterable<Plan> {
  const changes: readonly Partial<Plan["network"]>[] = [
    { ...NO_FAULTS, delayMsMin: 1, delayMsMax: 1 },
    NO_FAULTS,
    { drop: 0 },
    { duplicate: 0 },
    { echo: 0 },
    { late: 0, lateMsMax: 0 },
    { reorder: false },
    { delayMsMin: 1, delayMsMax: 1 },
    { delayMsMax: best.plan.network.delayMsMin },
  ];
  for (const change of changes) yield { ...best.plan, network: { ...best.plan.network, ...change } };
}

function* plainerSettings(best: Best): Iterable<Plan> {
  const clockRates = () => best.plan.settings.clockRates;
  yield withSettings(best, { clockRates: clockRates().map(() => 1) });
  for (const replica of clockRates().keys()) yield withSettings(best, { clockRates: clockRates().with(replica, 1) });
  yield withSettings(best, { reads: "ordered" });
  yield withSettings(best, { compact: true });
  yield withSettings(best, { digestsPerStep: 200 });
  yield withSettings(best, { answerBytesMax: 1 << 20 });
  yield withSettings(best, { batchBytesMax: 8_192 });
  yield withSettings(best, { operationSteps: 0 });
}

function* plainerHeal(best: Best): Iterable<Plan> {
  const withHeal = (heal: Heal): Plan => ({ ...best.plan, heal });
  yield* withoutSome(
    () => best.plan.heal.trials ?? [],
    (trials) => withHeal({ ...best.plan.heal, trials }),
  );
  for (const name of ["clients", "deaf"] as const) {
    const { [name]: dropped, trials = [], ...heal } = best.plan.heal;
    if (dropped !== undefined) yield withHeal({ ...heal, ...(trials.length > 0 && { trials }) });
  }
}

/** Not used for liveness violations, because these settings slow the cluster down, and that alone can violate liveness. */
function* oneAtATime(best: Best): Iterable<Plan> {
  yield withSettings(best, { pipelineDepth: 1 });
  yield withSettings(best, { batchOperationsMax: 1 });
  yield withSettings(best, { clientWindow: 1 });
  yield withSettings(best, { checkpointInterval: 128 });
}

function withSettings({ plan }: Best, some: Partial<PlanSettings>): Plan {
  return { ...plan, settings: { ...plan.settings, ...some } };
}

/** Shortens the run, but not the time allowed after the heal. Even a cluster without faults might need that time. */
function* shorterTime(best: Best): Iterable<Plan> {
  const { actions, heal } = best.plan;
  const last = actions.at(-1)?.at ?? 0;
  const earlierHeals = [0, 0.125, 0.25, 0.5].map((part) => {
    const at = Math.min(heal.at, last + Math.ceil((heal.at - last) * part));
    return { ...best.plan, heal: { ...heal, at } };
  });
  yield* firstOf(best, earlierHeals);
  for (let before: Plan | null = null; before !== best.plan; ) {
    before = best.plan;
    yield atTimes(before, (at) => Math.floor(at / 2));
  }
  // Moves each action to the time of the previous one, and everything after it earlier by the same amount.
  for (const first of actions.keys()) {
    const [before, after] = [best.plan.actions[first - 1]?.at ?? 0, best.plan.actions[first]?.at ?? 0];
    yield atTimes(best.plan, (at, index) => (index < first ? at : at - (after - before)));
  }
  const rounded = [1000, 100, 10, 1].map((unit) => atTimes(best.plan, (at) => Math.floor(at / unit) * unit));
  yield* firstOf(best, rounded);
}

/** `time` must preserve the order of the actions. Its `index` is the action's index, or the number of actions for the heal. */
function atTimes(plan: Plan, time: (at: number, index: number) => number): Plan {
  return {
    ...plan,
    actions: plan.actions.map((action, index) => ({ ...action, at: time(action.at, index) })),
    heal: { ...plan.heal, at: time(plan.heal.at, plan.actions.length) },
  };
}

function* fewerLiars(best: Best): Iterable<Plan> {
  yield* fewer(best, "liars");
  for (const copy of [...best.plan.twins.keys()].reverse()) yield without(best.plan, [best.plan.replicas + copy]);
  yield* fewer(best, "lyingClients");
  // A silent liar is the easiest one to understand.
  for (const [index, { replica }] of best.plan.liars.entries())
    yield { ...best.plan, liars: best.plan.liars.with(index, { replica, behaviour: "silent" }) };
}

function* fewerClients(best: Best): Iterable<Plan> {
  for (let client = best.plan.clients - 1; client >= 0; client--)
    if (best.plan.clients > 1) yield withoutClient(best.plan, client);
}

/** First reduces f together with the number of replicas. Then removes other replicas that the protocol does not need. */
function* fewerReplicas(best: Best): Iterable<Plan> {
  for (let before: Plan | null = null; before !== best.plan && best.plan.faults > 1; ) {
    before = best.plan;
    yield* firstOf(best, withoutOneFault(before));
  }
  const { replicasFor } = protocolNamed(best.plan.protocol);
  for (let replica = best.plan.replicas - 1; replica >= 0; replica--)
    if (best.plan.replicas > replicasFor(best.plan.faults)) yield withoutReplicas(best.plan, [replica]);
}

/** Returns candidates in which f is one lower. They differ in which replica is the next primary, and in how many liars remain. */
function withoutOneFault(plan: Plan): Plan[] {
  const goes = Math.floor((plan.replicas - 1) / plan.faults);
  const liars = lyingReplicas(plan);
  const honest = range(plan.replicas).filter((replica) => !liars.includes(replica));
  const ends = (ids: readonly number[], count: number) => [ids.slice(ids.length - count), ids.slice(0, count)];
  return [1, 0, 2, 3]
    .filter((lying) => lying <= liars.length && lying <= goes && goes - lying <= honest.length)
    .flatMap((lying) => ends(liars, lying).flatMap((some) => ends(honest, goes - lying).map((others) => [...some, ...others])))
    .map((gone) => withoutReplicas({ ...plan, faults: plan.faults - 1 }, gone));
}

function isWithinFaults(plan: Plan): boolean {
  const { core, trials = [] } = plan.heal;
  const faulty = new Set([...lyingReplicas(plan), ...forgetful(plan)]);
  if (faulty.size > plan.faults) return false;
  // After a `shrink` action, the smaller cluster must also tolerate the faulty replicas that remain in it.
  const { replicasFor } = protocolNamed(plan.protocol);
  const isTooSmall = (action: Action) =>
    action.kind === "shrink" && [...faulty].filter((id) => id < replicasFor(action.faults)).length > action.faults;
  if (plan.actions.some(isTooSmall)) return false;
  if (trials.length === 0) return true;
  // In each trial, one more replica of the core is down or has lost its disk.
  const stillFaulty = [...faulty].filter((id) => !core.includes(id)).length;
  return stillFaulty < plan.faults && core.length > protocolNamed(plan.protocol).quorums(plan.replicas, plan.faults).quorum;
}

function forgetful(plan: Plan): number[] {
  return plan.actions.flatMap((action) => (action.kind === "wipe" || action.kind === "damage" ? [action.replica] : []));
}

/** Removes these replicas and their second copies. `plan.faults` must already have its new value. */
function withoutReplicas(plan: Plan, gone: readonly number[]): Plan {
  const copies = plan.twins.flatMap((twin, index) => (gone.includes(twin) ? [plan.replicas + index] : []));
  return without(plan, [...gone, ...copies]);
}

/** Removes these processes, and renumbers the others. The second copy of a twin is a process of its own. */
function without(plan: Plan, gone: readonly number[]): Plan {
  const stay = range(plan.replicas + plan.twins.length).filter((process) => !gone.includes(process));
  const move = (ids: readonly number[]) => ids.map((id) => stay.indexOf(id)).filter((id) => id !== -1);
  const replicas = stay.filter((process) => process < plan.replicas);
  const { core, deaf, trials, ...heal } = plan.heal;
  const smaller: Plan = {
    ...plan,
    replicas: replicas.length,
    settings: { ...plan.settings, clockRates: replicas.map((replica) => plan.settings.clockRates[replica] ?? 1) },
    liars: moved(plan.liars, move),
    twins: move(plan.twins.filter((_, index) => stay.includes(plan.replicas + index))),
    actions: moved(plan.actions, move),
    heal: { ...heal, core: move(core), ...(deaf && { deaf: move(deaf) }), ...(trials && { trials: moved(trials, move) }) },
  };
  // If the core is empty, the cluster does not have to make progress after the heal. A smaller plan must not change this.
  return core.length === 0 ? smaller : { ...smaller, heal: { ...smaller.heal, core: coreOf(smaller) } };
}

/** Renumbers the replicas in actions, trials or liars. Leaves out the items whose replicas are all gone. */
function moved<T extends object>(items: readonly T[], move: (ids: readonly number[]) => number[]): T[] {
  return items.flatMap((item) => {
    const changed = Object.fromEntries(Object.entries(item));
    for (const [name, value] of Object.entries(item)) {
      if (!["replica", "from", "to", "replicas", "accomplices"].includes(name)) continue;
      const ids = move([value].flat());
      if (ids.length === 0 && name !== "accomplices") return [];
      changed[name] = name === "replica" ? ids[0] : ids;
    }
    return changed as T;
  });
}

/** Adds replicas to the remaining core until it is a quorum. Adds honest replicas first. */
function coreOf(plan: Plan): number[] {
  const { core } = plan.heal;
  const { quorums, toleratesLies } = protocolNamed(plan.protocol);
  const liars = lyingReplicas(plan);
  // If the protocol doesn't tolerate lies, never add a replica that lost its disk. In a user's own protocol, it never votes again.
  const lost = toleratesLies ? [] : forgetful(plan);
  const others = range(plan.replicas)
    .filter((id) => !core.includes(id) && !lost.includes(id))
    .sort((a, b) => Number(liars.includes(a)) - Number(liars.includes(b)));
  const missing = Math.max(0, quorums(plan.replicas, plan.faults).quorum - core.length);
  return ascending([...core, ...others.slice(0, missing)]);
}

function withoutClient(plan: Plan, gone: number): Plan {
  const others = <T extends object>(items: readonly T[]): T[] =>
    items.flatMap((item) => {
      if (!("client" in item) || Number(item.client) < gone) return [item];
      return item.client === gone ? [] : [{ ...item, client: Number(item.client) - 1 }];
    });
  return { ...plan, clients: plan.clients - 1, lyingClients: others(plan.lyingClients), actions: others(plan.actions) };
}
