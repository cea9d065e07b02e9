import type { Random } from "@bft/basics/random";
import { faultyStake, mostFaulty, range, stakeOf, without } from "@bft/core";
import {
  type Action,
  ANY,
  ask,
  at,
  cutClient,
  HEAL_LINKS,
  type Ids,
  lie,
  type Pins,
  type Plan,
  sampleLiars,
  sampleWithin,
  unevenStakes,
} from "@bft/sim";
import { type Habits, INVENTED, ON_CUE, type ProgramProtocol, TWIN, UNFIT, worldOf } from "@bft/sim/program";
import type { SampleOptions } from "../../driver/options.ts";
import { LOCKSTEP } from "../../tuning/course.ts";
import type { Tuning } from "../../tuning/table.ts";
import { drawTemptation, type Temptation } from "./promises.ts";

/** The adversary of an engine: that of adversary.ts, of chains/, or in two ways that of field-fuzzer.ts. */
export type ProgramAttack = "rounds" | "chain" | "fields" | "lasting-lie";

/** What the search for programs is told. */
export interface ProgramOptions extends SampleOptions {
  readonly attack?: ProgramAttack;
  /** The probabilities of a restart and of a lie in each round. By default, each run draws them. */
  readonly lies?: number;
  readonly restarts?: number;
  /** The share of the runs with restarts in which these aim at promises. */
  readonly aimedRestarts?: number;
  /** The share of runs in lockstep, for a program of the course. */
  readonly lockstep?: number;
  /** The share of those with a split view, if they have twins and restarts. */
  readonly splits?: number;
  /** Then each quorum needs all correct replicas, and no vote of a liar hides that one of theirs is lost. */
  readonly areLiarsSilent?: boolean;
  /** If true, a stall counts only if no message was lost, because the program need not send anything again. */
  readonly needsReliableLinks?: boolean;
}

/** What stays the same in one run, and in all runs that go back to one of its situations. */
export interface Setting {
  /** The cluster and its clients, without faults. */
  readonly plan: Plan;
  readonly tuning: Tuning;
  readonly habits: Habits;
  /** A program of the course declares nothing. */
  readonly kind: "engine" | "course";
  readonly attack: ProgramAttack;
  /** True if the adversary is that of lockstep.ts. */
  readonly isLockstep: boolean;
  /** Set if its plot is that of split-view.ts. */
  readonly temptation: Temptation | null;
  /** True if replicas restart just after the promises that quorums need, and not at any step. */
  readonly aimsRestarts: boolean;
  readonly correct: Ids;
  /** The correct replicas that can stop for good when the faults end. */
  readonly dispensable: Ids;
  /** The processes of each liar. There are two, unless the attack is on fields. */
  readonly twins: readonly Ids[];
  /** The processes that an attack on a chain keeps in the dark. */
  readonly dark: Ids;
  readonly quorum: number;
  /** How strongly each round prefers its likeliest choices. */
  readonly focus: number;
  readonly calmDecisions: number;
  /** The lies that the program tells on request, and those for which bft edits its messages. */
  readonly lies: Readonly<Record<"offered" | "edited", readonly string[]> & { areInvented: boolean }>;
  /** Probabilities for each round. */
  readonly rates: Readonly<Record<"lies" | "restarts" | "noise" | "late" | "discretion", number>>;
}

/** Each message takes this long. The adversary acts within a millisecond, so it can get ahead of any message. */
export const HOP_MS = 2;
/** Some engines make a block only if a request waits. */
const REQUESTS_PER_CLIENT = { engine: 3, course: 2 };

export function drawSetting(
  program: ProgramProtocol,
  pins: Pins,
  options: ProgramOptions,
  random: Random,
  numbers: Tuning,
): Setting {
  const tuning = numbers.programs.setting;
  const { core, declared } = program;
  const habits = program.habits();
  const kind = declared === null ? "course" : "engine";
  const { faults, replicas, stakes, liars: anyLiars } = drawCluster(program, pins, options, random, numbers);
  const lies = liesOf(program, pins);
  const focus = random.pick(tuning.focus);
  const restarts = declared?.restarts === false || options.crashes === 0 ? 0 : (options.restarts ?? random.pick(tuning.restarts));
  const aimsRestarts = restarts > 0 && random.chance(options.aimedRestarts ?? tuning.aimedRestarts);
  const isUndisturbed = aimsRestarts || (focus > 1 && random.chance(tuning.undisturbed));
  const rates = {
    lies: options.lies ?? random.pick(tuning.lies.filter((rate) => rate > 0 || (pins.behaviour ?? ANY) === ANY)),
    restarts,
    noise: isUndisturbed ? 0 : random.pick(tuning.noise),
    late: isUndisturbed ? 0 : random.pick(tuning.late),
    discretion: random.pick(tuning.discretion[kind]),
  };
  const isLockstep = kind === "course" && (pins.behaviour ?? ANY) === ANY && random.chance(options.lockstep ?? tuning.lockstep);
  const canSplit = isLockstep && rates.restarts > 0 && stakes === undefined && faults > 0 && anyLiars.length === faults;
  const temptation = canSplit && random.chance(options.splits ?? tuning.splits) ? drawTemptation(replicas, faults, random) : null;
  const liars = temptation?.liars ?? anyLiars;
  const { attack = "rounds" } = options;
  const doubled = attack === "rounds" || attack === "chain" ? liars : [];
  const twins = liars.map((id, index) => (doubled.includes(id) ? [id, replicas + index] : [id]));
  const audience = random.pick<Audience>(isLockstep ? audiencesInLockstep(temptation, rates.restarts) : tuning.clients[kind]);
  const deaf = deafToClients(audience, range(replicas + doubled.length), twins, random);
  const isOnce = kind === "course" && !isLockstep && random.chance(tuning.once);
  const hasCues = isLockstep ? rates.lies > 0 : options.lies !== 0 && (lies.offered.length > 0 || lies.areInvented);
  const plan = worldOf(core.name, random.below(2 ** 31), {
    replicas,
    twins: doubled,
    liars: hasCues ? liars.map((replica) => ({ replica, behaviour: ON_CUE })) : [],
    clients: isLockstep && rates.restarts > 0 ? LOCKSTEP.clientsMax : deaf.length,
    happens: [
      ...at(0, options.areLiarsSilent || pins.behaviour === "silent" ? twins.flat().map((copy) => lie(copy, "silent")) : []),
      ...deaf.flatMap((processes, client) => requestsOf(client, processes, audience === "all" ? REQUESTS_PER_CLIENT[kind] : 1)),
      // While a client that has missed its answer waits to ask again, an engine can make hundreds of empty blocks.
      ...(kind === "engine" && audience !== "all" ? at(HOP_MS, HEAL_LINKS) : []),
    ],
    network: {
      delayMsMin: HOP_MS,
      delayMsMax: HOP_MS,
      duplicate: Number(random.chance(tuning.duplicates)),
      ...(doubled.length < liars.length && random.chance(numbers.programs.fuzzer.fastLiars) && { fastLiars: true }),
      ...(isOnce && { once: true }),
    },
    ...(isLockstep && rates.restarts > 0 && { retryMs: LOCKSTEP.retry.firstMs }),
    ...(declared !== null && { retryMs: 2 * habits.timeoutMs }),
  });
  const blockTimeouts =
    aimsRestarts || attack === "chain" ? Math.max(...tuning.blockTimeouts) : random.pick(tuning.blockTimeouts);
  const settings = { ...plan.settings, statusIntervalMs: blockTimeouts * habits.timeoutMs };
  const cluster = { ...plan, faults, settings, ...(stakes && { stakes }) };
  const correct = without(range(replicas), ...liars);
  const hasDark = attack === "chain" && random.chance(numbers.programs.chains.dark);
  return {
    attack,
    dark: hasDark ? [...sampleWithin(random, cluster, correct, faults, replicas), ...twins.flatMap((ids) => ids.slice(1))] : [],
    plan: { ...cluster, ...(pins.without && { without: pins.without }) },
    tuning: numbers,
    habits,
    kind,
    isLockstep,
    temptation,
    aimsRestarts,
    correct,
    dispensable: sampleWithin(
      random,
      cluster,
      correct,
      Math.max(0, faults - stakeOf(cluster, liars)),
      options.crashes ?? replicas,
    ),
    twins,
    quorum: core.quorums(replicas, faults, stakes).quorum,
    focus,
    calmDecisions: audience === "all" && (attack === "rounds" || attack === "fields") ? random.pick(tuning.calmDecisions) : 0,
    lies,
    rates,
  };
}

function drawCluster({ core, declared }: ProgramProtocol, pins: Pins, options: ProgramOptions, random: Random, numbers: Tuning) {
  const tuning = numbers.programs.setting;
  const isFree = options.mayGrow === true && pins.stakes === undefined;
  const f = (pins.f ?? 1) + Number(isFree && random.chance(tuning.larger));
  const replicas = pins.stakes?.length ?? pins.replicas ?? core.replicasFor(f);
  const isUneven = isFree && declared?.stakes === true && random.chance(tuning.stakes);
  const stakes = isUneven ? random.pick(unevenStakes(replicas)) : pins.stakes;
  const cluster = { replicas, faults: stakes ? faultyStake(stakes) : f, ...(stakes && { stakes }) };
  const most = Math.min(replicas - 1, isFree ? mostFaulty(cluster) : (options.liars ?? mostFaulty(cluster)));
  // One heavy liar can do other things than two light ones.
  const count = stakes === undefined || most === 0 ? most : 1 + random.below(most);
  return {
    ...cluster,
    liars: sampleLiars(random, cluster, options.splits !== 1 && random.chance(tuning.withoutLiars) ? 0 : count),
  };
}

export function liesOf({ declared, lies }: ProgramProtocol, { behaviour = ANY }: Pins): Setting["lies"] {
  const offered = Object.keys(declared?.lies ?? {});
  const none = { offered: [], edited: [], areInvented: false };
  const areInvented = declared?.fields === true;
  if (behaviour === TWIN) return none;
  if (behaviour === INVENTED && areInvented) return { ...none, areInvented };
  if (behaviour !== ANY) return { ...none, [offered.includes(behaviour) ? "offered" : "edited"]: [behaviour] };
  const fitting = lies.filter(({ name, group }) => group !== UNFIT && name !== TWIN).map(({ name }) => name);
  // What remains for a program that signs only drops and delays messages, as the adversary does anyway.
  return { offered, edited: declared?.signs === true || offered.length > 0 || areInvented ? [] : fitting, areInvented };
}

type Audience = "all" | "own" | "some" | "leaders" | "single";

function audiencesInLockstep(temptation: Temptation | null, restarts: number): readonly Audience[] {
  if (temptation === null) return LOCKSTEP.audiences[restarts > 0 ? "withRestarts" : "otherwise"];
  // A new leader with a request of its own would propose that at once, and save the beginning of its view with it.
  return [temptation.role === "leader" && temptation.inherits ? "single" : "leaders"];
}

/** For each client, the processes that don't hear it. The copies of a twin always know different requests. */
function deafToClients(audience: Audience, processes: Ids, twins: readonly Ids[], random: Random): readonly Ids[] {
  if (audience === "all") return [0, 1].map((copy) => twins.flatMap((copies) => copies[copy] ?? []));
  if (audience === "single") return [[]];
  if (audience === "leaders") {
    const { clients, furtherRequests } = LOCKSTEP;
    const first = twins.find(([id]) => id === 0) ?? [0];
    const own = range(Math.min(clients, processes.length)).map((client) => processes.filter((id) => id % clients !== client));
    return [...own, ...range(random.pick(furtherRequests)).map(() => without(processes, ...first))];
  }
  const others = processes.map((own) => without(processes, own));
  return audience === "own" ? others : others.map((ids) => random.sample(ids, ids.length - 1));
}

function requestsOf(client: number, deaf: Ids, count: number): readonly Action[] {
  const requests = range(count).map((index) => ask(client, `set x ${10 * index + client}`));
  return [...(deaf.length > 0 ? at(0, cutClient(client, ...deaf)) : []), ...at(1, requests)];
}

/** Two groups of processes. With equal stakes and f liars, each lacks only one replica for a quorum. */
export type Sides = readonly [first: Ids, second: Ids];

/** Each side gets one copy of each twin, and half of the correct replicas other than the pivot. */
export function sidesAround({ correct, twins }: Setting, pivot: number, ranked: (ids: Ids) => Ids): Sides {
  const groups = [without(correct, pivot), ...twins].map(ranked);
  return [groups.flatMap((ids) => ids.slice(0, ids.length / 2)), groups.flatMap((ids) => ids.slice(ids.length / 2))];
}

/** The id under which a process signs. */
export function replicaOf({ plan }: Setting, process: number): number {
  return process < plan.replicas ? process : (plan.twins[process - plan.replicas] as number);
}

/** The voting power of these processes. The copies of a twin count once. */
export function powerOf(setting: Setting, processes: Iterable<number>): number {
  return stakeOf(
    setting.plan,
    [...processes].map((process) => replicaOf(setting, process)),
  );
}
