import { ascending, distinct, enoughForProgress, firstWith, range, stakeOf, stakeOfOne, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Violation } from "@bft/observe";
import type { Move } from "../plan/moves.ts";
import {
  type Action,
  forgetful,
  type Ids,
  lyingReplicas,
  NO_FAULTS,
  PLAIN_SETTINGS,
  type Plan,
  type Trial,
} from "../plan/plan.ts";
import { renumbered, renumberedMove, withRenumberedWords } from "./renumber.ts";
import { earlierEnd, GROUPINGS, isByRound, lowerHeights } from "./rounds.ts";
import { fewerCarried, plainerCarried } from "./scripted.ts";
import { endsInViews, fewerViews, type viewStartsOf } from "./views.ts";

type Change = Partial<Plan>;
/**
 * Changes that make `best.plan` smaller.
 * If a changed plan still fails, it becomes `best.plan` before the pass continues.
 */
type Pass = Iterable<Change>;

type Best = { readonly plan: Plan };

/** The passes that make the plan easiest to read come first. */
export function* allPasses(best: Best, { checker, at }: Violation, startsOf?: typeof viewStartsOf): Pass {
  yield { actions: best.plan.actions.filter((action) => action.at <= at) };
  const hasRounds = best.plan.actions.some(isByRound);
  if (hasRounds && checker === "liveness" && startsOf !== undefined) {
    // An engine with ticks is busy for as long as its faults last, so these passes make all later runs cheaper.
    yield* endsInViews(best, startsOf);
    yield* fewerViews(best, startsOf);
  }
  if (hasRounds) yield* fewerRounds(best);
  if (startsOf !== undefined) yield* fewerViews(best, startsOf);
  yield* fewerCarried(best);
  yield* fewerMoves(best);
  yield* fewer(best, "actions");
  yield* fewerReplicas(best);
  yield* fewerLiars(best);
  yield* fewerClients(best);
  yield* calmerNetwork(best);
  yield* plainerSettings(best);
  yield* plainerHeal(best);
  // These settings slow the cluster down, which could violate liveness without any bug.
  if (checker !== "liveness") yield* eachSetting(best, ONE_AT_A_TIME);
  yield* plainerActions(best);
  yield* plainerCarried(best);
  yield* shorterTime(best);
}

/**
 * Delta debugging: removes smaller and smaller chunks.
 * Starts at the end, because later items can depend on earlier ones.
 */
function* withoutSome<T>(list: () => readonly T[], changeTo: (items: readonly T[]) => Change, least = 0): Pass {
  for (let size = list().length; size >= 1; size = Math.floor(size / 2)) {
    for (let end = list().length; end > 0; end -= size) {
      const kept = list().filter((_, index) => index < end - size || index >= end);
      if (kept.length >= least) yield changeTo(kept);
    }
  }
}

function* fewerRounds(best: Best): Pass {
  yield* earlierEnd(best);
  for (const groupOf of GROUPINGS) {
    const groups = () => distinct(best.plan.actions.flatMap((action) => groupOf(action) ?? []));
    const keeping = (kept: readonly (string | null)[]) => ({
      actions: best.plan.actions.filter((action) => groupOf(action) === null || kept.includes(groupOf(action))),
    });
    yield* withoutSome(groups, keeping);
    const before = best.plan;
    yield* lowerHeights(best);
    if (best.plan !== before) yield* earlierEnd(best);
  }
}

function* firstOf(best: Best, changes: Pass): Pass {
  const before = best.plan;
  for (const change of changes) {
    yield change;
    if (best.plan !== before) return;
  }
}

function fewer(best: Best, name: "actions" | "liars" | "lyingClients"): Pass {
  const changeTo = (items: readonly unknown[]) => ({ [name]: items });
  return withoutSome(() => best.plan[name], changeTo);
}

function* fewerMoves(best: Best): Pass {
  const moves = () => best.plan.heal.moves ?? [];
  const changeTo = (kept: readonly Move[]) => {
    const { moves: _, ...heal } = best.plan.heal;
    return { heal: kept.length === 0 ? heal : { ...heal, moves: kept } };
  };
  yield* withoutSome(moves, changeTo);
  for (const index of moves().keys())
    for (const name of ["liars", "receivers", "from", "to"] as const) {
      const list = () => (moves()[index] as Partial<Record<typeof name, Ids>>)[name] ?? [];
      yield* withoutSome(list, (ids) => changeTo(moves().with(index, { ...(moves()[index] as Move), [name]: ids })), 1);
    }
}

function* plainerActions(best: Best): Pass {
  for (const index of best.plan.actions.keys()) {
    const action = () => best.plan.actions[index] as Action;
    const changeTo = (fields: object) => ({ actions: best.plan.actions.with(index, { ...action(), ...fields }) });
    for (const name of ["operations", "from", "to", "replicas"] as const) {
      const list = () => (action() as Partial<Record<typeof name, readonly unknown[]>>)[name] ?? [];
      yield* withoutSome(list, (items) => changeTo({ [name]: items }), 1);
    }
    if ("effects" in action()) for (const fields of [{ effects: 0 }, { torn: 0 }, { kind: "crash" }]) yield changeTo(fields);
  }
}

function* calmerNetwork(best: Best): Pass {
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
  for (const change of changes) yield { network: { ...best.plan.network, ...change } };
}

const ONE_AT_A_TIME = { pipelineDepth: 1, batchOperationsMax: 1, clientWindow: 1, checkpointInterval: 128 };

function* plainerSettings(best: Best): Pass {
  const clockRates = () => best.plan.settings.clockRates;
  yield* eachSetting(best, { clockRates: clockRates().map(() => 1) });
  for (const replica of clockRates().keys()) yield* eachSetting(best, { clockRates: clockRates().with(replica, 1) });
  yield* eachSetting(best, PLAIN_SETTINGS);
}

function* eachSetting(best: Best, some: Partial<Plan["settings"]>): Pass {
  for (const [name, value] of Object.entries(some)) yield { settings: { ...best.plan.settings, [name]: value } };
}

function* plainerHeal(best: Best): Pass {
  const withTrials = (trials: readonly Trial[]) => ({ heal: { ...best.plan.heal, trials } });
  yield* withoutSome(() => best.plan.heal.trials ?? [], withTrials);
  for (const name of ["clients", "deaf", "mute", "resends"] as const) {
    const { [name]: dropped, trials = [], ...heal } = best.plan.heal;
    if (dropped !== undefined) yield { heal: { ...heal, ...(trials.length > 0 && { trials }) } };
  }
}

/** Never shortens `heal.withinMs`, because even a cluster without a bug could then miss that limit. */
function* shorterTime(best: Best): Pass {
  const { actions, heal } = best.plan;
  const last = actions.at(-1)?.at ?? 0;
  // After the faults, the times of a script must fit the timers and the time limit.
  if (last > heal.at) return;
  const earlierHeals = [0, 0.125, 0.25, 0.5].map((part) => {
    const at = Math.min(heal.at, last + Math.ceil((heal.at - last) * part));
    return { heal: { ...heal, at } };
  });
  yield* firstOf(best, earlierHeals);
  for (let before: Plan | null = null; before !== best.plan;) {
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

/** `time` must keep the actions in order. It is also called for `heal.at`, with an `index` after the last action. */
function atTimes(plan: Plan, time: (at: number, index: number) => number): Change {
  return {
    actions: plan.actions.map((action, index) => ({ ...action, at: time(action.at, index) })),
    heal: { ...plan.heal, at: time(plan.heal.at, plan.actions.length) },
  };
}

function* fewerLiars(best: Best): Pass {
  const isNeeded = (replica: number) => best.plan.heal.moves?.some((move) => move.kind === "lie" && move.liars.includes(replica));
  for (const change of fewer(best, "liars"))
    if (best.plan.liars.every((liar) => change.liars?.includes(liar) || !isNeeded(liar.replica))) yield change;
  for (const copy of [...best.plan.twins.keys()].reverse()) yield withoutProcesses(best.plan, [best.plan.replicas + copy]);
  yield* fewer(best, "lyingClients");
  for (const [index, { replica }] of best.plan.liars.entries())
    yield { liars: best.plan.liars.with(index, { replica, behaviour: "silent" }) };
}

function* fewerClients(best: Best): Pass {
  for (let gone = best.plan.clients - 1; gone >= 0 && best.plan.clients > 1; gone--) {
    const stay = without(range(best.plan.clients), gone);
    const lyingClients = renumberedIn(best.plan.lyingClients, ["client"], stay);
    yield { clients: stay.length, lyingClients, actions: renumberedIn(best.plan.actions, ["client"], stay) };
  }
}

function* fewerReplicas(best: Best): Pass {
  if (!canLoseReplicas(best.plan)) return;
  for (let before: Plan | null = null; before !== best.plan && best.plan.faults > 1;) {
    before = best.plan;
    yield* firstOf(best, withoutOneFault(before));
  }
  const { replicasFor } = protocolNamed(best.plan.protocol);
  for (let replica = best.plan.replicas - 1; replica >= 0; replica--)
    if (best.plan.replicas > replicasFor(best.plan.faults)) yield withoutProcesses(best.plan, [replica]);
}

/** Without one of its stakes, the cluster would have other quorums. A loop depends on the order of the leaders. */
function canLoseReplicas({ stakes, heal: { moves = [] } }: Plan): boolean {
  return stakes === undefined && !moves.some(({ repeats }) => repeats);
}

/** The same attack on clusters that tolerate one fault fewer. Its script must be in words. */
export function smallerClustersOf(plan: Plan): readonly Plan[] {
  if (plan.faults < 2 || !canLoseReplicas(plan)) return [];
  const plans = new Map([...withoutOneFault(plan)].map((each) => [JSON.stringify(each), each]));
  return [...plans.values()].filter(isWithinFaults);
}

/** The plans differ in which replica is the next primary, and in how many liars remain. */
function* withoutOneFault(plan: Plan): Iterable<Plan> {
  // With n = 3f+2c+1, not all replicas are there for f.
  const spare = plan.replicas - protocolNamed(plan.protocol).replicasFor(plan.faults - 1);
  const goes = Math.min(spare, Math.floor((plan.replicas - 1) / plan.faults));
  const liars = lyingReplicas(plan);
  const honest = without(range(plan.replicas), ...liars);
  const lastAndFirst = (ids: Ids, count: number) => [ids.slice(ids.length - count), ids.slice(0, count)];
  for (const lying of [1, 0, 2, 3]) {
    if (lying > liars.length || lying > goes || goes - lying > honest.length) continue;
    for (const some of lastAndFirst(liars, lying))
      for (const others of lastAndFirst(honest, goes - lying))
        yield withoutProcesses({ ...plan, faults: plan.faults - 1 }, [...some, ...others]);
  }
}

export function isWithinFaults(plan: Plan): boolean {
  const { core, trials = [] } = plan.heal;
  const faulty = new Set([...lyingReplicas(plan), ...forgetful(plan)]);
  if (stakeOf(plan, faulty) > plan.faults) return false;
  // After a `shrink` action, the smaller cluster must also tolerate the faulty replicas that remain in it.
  const { replicasFor, quorums } = protocolNamed(plan.protocol);
  const isTooSmall = (action: Action) =>
    action.kind === "shrink" && [...faulty].filter((id) => id < replicasFor(action.faults)).length > action.faults;
  if (plan.actions.some(isTooSmall)) return false;
  if (trials.length === 0) return true;
  // In each trial, one more replica of the core is down or has lost its disk.
  const stillFaulty = [...faulty].filter((id) => !core.includes(id));
  const tried = Math.max(...trials.map((trial) => ("replica" in trial ? stakeOfOne(plan, trial.replica) : 1)));
  const { quorum } = quorums(plan.replicas, plan.faults, plan.stakes);
  return stakeOf(plan, stillFaulty) + tried <= plan.faults && stakeOf(plan, core) - tried >= quorum;
}

/** Also removes the second copies of twins that are `gone`. `plan.faults` must already have its new value. */
function withoutProcesses(plan: Plan, gone: Ids): Plan {
  const copies = plan.twins.flatMap((twin, index) => (gone.includes(twin) ? [plan.replicas + index] : []));
  const stay = without(range(plan.replicas + plan.twins.length), ...gone, ...copies);
  const move = (ids: Ids) => renumbered(ids, stay);
  const moved = <T extends object>(items: readonly T[]) => renumberedIn(items, REPLICA_FIELDS, stay);
  const replicas = stay.filter((process) => process < plan.replicas);
  const { core, deaf, mute, trials, moves: allMoves = [], ...heal } = plan.heal;
  const moves = allMoves.flatMap((each) => renumberedMove(each, stay) ?? []);
  const smaller: Plan = {
    ...plan,
    replicas: replicas.length,
    settings: { ...plan.settings, clockRates: replicas.map((replica) => plan.settings.clockRates[replica] ?? 1) },
    liars: moved(plan.liars),
    twins: move(plan.twins.filter((_, index) => stay.includes(plan.replicas + index))),
    actions: moved(plan.actions).flatMap((action) => withRenumberedWords(action, stay) ?? []),
    heal: {
      ...heal,
      core: move(core),
      ...(deaf && { deaf: move(deaf) }),
      ...(mute && { mute: move(mute) }),
      ...(trials && { trials: moved(trials) }),
      ...(moves.length > 0 && { moves }),
    },
  };
  // An empty core means that the cluster need not make progress. A smaller plan must not change that.
  return core.length === 0 ? smaller : { ...smaller, heal: { ...smaller.heal, core: coreOf(smaller) } };
}

const REPLICA_FIELDS = ["replica", "receiver", "from", "to", "replicas", "accomplices"];

/**
 * Replaces each id in `fields` with its position in `stay`.
 * Drops an item if a field other than `accomplices` becomes empty.
 */
function renumberedIn<T extends object>(items: readonly T[], fields: readonly string[], stay: Ids): T[] {
  return items.flatMap((item) => {
    const changed = Object.fromEntries(Object.entries(item));
    for (const name of fields.filter((each) => each in item)) {
      const ids = renumbered([changed[name]].flat(), stay);
      if (ids.length === 0 && name !== "accomplices") return [];
      changed[name] = Array.isArray(changed[name]) ? ids : ids[0];
    }
    return changed as T;
  });
}

/** Adds replicas to `Heal.core` until it must make progress, honest ones first. */
function coreOf(plan: Plan): number[] {
  const { core } = plan.heal;
  const { quorums, toleratesLies } = protocolNamed(plan.protocol);
  const liars = lyingReplicas(plan);
  // In a user's own protocol that doesn't tolerate lies, a replica that lost its disk never votes again.
  const lost = toleratesLies ? [] : forgetful(plan);
  const others = without(range(plan.replicas), ...core, ...lost);
  others.sort((a, b) => Number(liars.includes(a)) - Number(liars.includes(b)));
  const missing = enoughForProgress(quorums(plan.replicas, plan.faults, plan.stakes)) - stakeOf(plan, core);
  return ascending([...core, ...firstWith(plan, others, missing)]);
}
