import { type Fault, type NodePart, SOUND } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { ascending, fittingIn, groupBy, mostMissing, type QuorumSystem, range, sum, without } from "@bft/core";
import type { Turn } from "@bft/nodes";
import { type FaultName, RATES, type Span, WEIGHTS } from "./rates.ts";
import type { AimedKill, Episode, Move, Plan, Step } from "./steps.ts";

type Start = Omit<Extract<Fault, { kind: "restart" }>, "kind" | "replicas">;

/** What the replicas run after an upgrade. */
export type Upgrade = Pick<Start, "program" | "app">;

/** What can be drawn for a cluster. */
export interface Choices {
  readonly system: QuorumSystem;
  readonly faults: readonly FaultName[];
  readonly lies: readonly string[];
  readonly upgrade: Upgrade;
}

/** What one move is drawn from. */
interface Draw extends Choices {
  readonly random: Random;
  /** The replicas that this episode can hit. */
  readonly victims: readonly number[];
  readonly replica: number;
}

/** A replica that has lied, or lost its data, can be faulty for the rest of the run. */
export const LASTING: readonly FaultName[] = ["wipe", "state-sync", "lie", "app-lie"];
/** These need a cluster that works. The higher its rank, the earlier a fault comes in a sorted episode. */
const NEED_BLOCKS: readonly FaultName[] = [
  "wipe",
  "state-sync",
  "power-failure",
  "slow-disk",
  "kill-at-log",
  "kill-at-height",
  "kill-at-write",
  "kill-app",
  "kill-engine",
  "outage",
];
const rankOf = (name: FaultName) => NEED_BLOCKS.indexOf(name);
const TURN_SEEDS = 2 ** 31;
const LOAD_SEEDS = 1_000_000;

export function drawPlan(seed: number, choices: Choices, notTried = choices.faults, episodes: Span = RATES.episodesPerRun): Plan {
  const random = new Random(seed, "plan");
  const { system, faults } = choices;
  const all = range(system.replicas);
  const withinF = () => ascending(fittingIn(system, random.sample(all, all.length), system.faults));
  /** Adds the replicas that can be down besides, if the protocol has a budget for crashes. */
  function withCrashed(ids: readonly number[]): readonly number[] {
    if (!system.crashes) return ids;
    const others = without(all, ...ids);
    return ascending(fittingIn(system, [...ids, ...random.sample(others, others.length)], mostMissing(system)));
  }
  // Only these get lasting faults. From the first such fault on, no other replica stays down, apart from c.
  const faulty = withinF();
  let hasLasting = false;
  const untried = new Set(notTried);

  function drawFault(): FaultName {
    const name = weighted(random, faults, (each) => WEIGHTS[each] * (untried.has(each) ? RATES.untried : 1));
    untried.delete(name);
    return name;
  }

  function drawEpisode(): Episode {
    const drawn = range(between(random, RATES.movesPerEpisode)).map(drawFault);
    if (random.chance(RATES.sorted)) drawn.sort((a, b) => rankOf(b) - rankOf(a));
    // A lie comes first, because a twin needs a cluster that works.
    const names = drawn.includes("lie") ? ["lie" as const, ...without(drawn, "lie")] : drawn;
    hasLasting ||= names.some((name) => LASTING.includes(name));
    const few = withCrashed(hasLasting ? faulty : withinF());
    const victims = few.length === 0 || random.chance(RATES.beyondF) ? all : few;
    const drawFor = (name: FaultName) => ({
      ...choices,
      random,
      victims,
      replica: random.pick(LASTING.includes(name) ? faulty : victims),
    });
    const moves = without(names, "app-lie").map((name): Move => [...MOVES[name](drawFor(name)), wait(random, RATES.gapMs)]);
    if (names.includes("app-lie")) moves.unshift(...seriesOfLies(drawFor("app-lie"), names.includes("lie")));
    // Most lies need transactions.
    if (!names.includes("app-lie") && random.chance(RATES.idle))
      moves.unshift([{ kind: "load", seed: null }, wait(random, RATES.holdMs)]);
    return { moves, stayDown: faults.includes("kill") && random.chance(RATES.stayDown) ? few : [] };
  }
  return { loadSeed: random.below(LOAD_SEEDS), episodes: range(between(random, episodes)).map(drawEpisode) };
}

export function drawTurn(random: Random, client: number, count: number): Turn {
  const seed = random.below(TURN_SEEDS);
  const key = `k${random.below(random.chance(RATES.hotKey) ? RATES.hotKeys : RATES.coldKeys)}`;
  return { client, count, seed, key, value: drawValue(random, seed) };
}

function drawValue(random: Random, seed: number): string {
  if (random.chance(RATES.emptyValue)) return "";
  if (random.chance(RATES.smallValue)) return `${seed}`.slice(-1);
  return random.chance(RATES.longValue) ? `${seed}`.padEnd(between(random, RATES.longValueLength), "x") : `${seed}`;
}

/** Picks a folder first, so that an application with one file is hit as often as a node with many. */
export function pickPoint<Point extends { text: string }>(points: readonly Point[], choice: number): Point | undefined {
  const folders = [...groupBy(points, ({ text }) => /^[^/]*\//.exec(text)?.[0]).values()];
  const position = choice * folders.length;
  const inFolder = folders[Math.floor(position)] ?? [];
  return inFolder[Math.floor((position % 1) * inFolder.length)];
}

/** A move with this fault, by which a cluster can tell whether it can have it. */
export function exampleOf(name: FaultName, choices: Choices): Move {
  return MOVES[name]({ ...choices, faults: [], random: new Random(0), victims: [0], replica: 0 });
}

const MOVES: Readonly<Record<FaultName, (draw: Draw) => Move>> = {
  kill: (draw) => [kill(draw), ...perhapsRepaired(draw, start(draw))],
  "kill-all"({ system }) {
    const replicas = range(system.replicas);
    return [
      { kind: "kill", replicas },
      { kind: "restart", replicas, noWait: true },
    ];
  },
  "kill-at-height"(draw) {
    const at = { kind: "height", height: 1, isRelative: true } as const;
    return [{ ...kill(draw), at, withinMs: RATES.momentMs, anyway: true }, ...start(draw)];
  },
  "kill-at-log": (draw) => [aim(draw, "log"), ...start(draw)],
  "kill-at-write"(draw) {
    const kills = range(between(draw.random, RATES.killsAtWrites)).flatMap(() => [slowDisk(draw), aim(draw, "write")]);
    return [...kills, ...start(draw)];
  },
  restart: (draw) => start(draw),
  pause(draw) {
    const replicas = [draw.replica];
    return [{ kind: "pause", replicas }, ...perhapsRepaired(draw, [{ kind: "resume", replicas }])];
  },
  partition(draw) {
    const { random, system, victims, replica } = draw;
    const group = random.chance(RATES.isolation) ? [replica] : ascending(random.sample(victims, system.replicas >> 1));
    const groups = random.sample([group, without(range(system.replicas), ...group)], 2);
    return [{ kind: "partition", groups, oneWay: random.chance(RATES.oneWay) }, ...perhapsRepaired(draw, [{ kind: "heal" }])];
  },
  "slow-link"(draw) {
    const [delayMs, jitterMs] = [between(draw.random, RATES.linkDelayMs), between(draw.random, RATES.linkDelayMs)];
    return link(draw, { ...SOUND, delayMs, jitterMs });
  },
  "lossy-link": (draw) => link(draw, { ...SOUND, drop: RATES.loss, duplicate: RATES.loss, reorder: RATES.loss }),
  "slow-disk": (draw) => [slowDisk(draw), wait(draw.random, RATES.holdMs)],
  "power-failure"({ random, system, replica }) {
    const replicas = random.chance(RATES.blackout) ? range(system.replicas) : [replica];
    const plain = { kind: "restart", replicas, noWait: true } as const;
    return [
      { ...plain, tracksWrites: true },
      // Only what a replica writes after this start can be lost.
      { kind: "joined", replica },
      { kind: "served" },
      wait(random, RATES.trackedMs),
      { kind: "kill", replicas, powerFailure: true },
      plain,
    ];
  },
  wipe: (draw) => start(draw, { wipe: true }),
  "state-sync": (draw) => start(draw, { wipe: true, stateSync: true }),
  upgrade: (draw) => start(draw, draw.upgrade),
  lie: ({ random, replica, lies }) => [{ kind: "byzantine", replicas: [replica], behaviour: random.pick(lies) }],
  "app-lie": ({ random, replica }) => [{ kind: "any-lie", replica, choice: random.below(TURN_SEEDS) }],
  "kill-engine": (draw) => killPart(draw, "engine"),
  "kill-app": (draw) => killPart(draw, "app"),
  outage: (draw) => [kill(draw), { kind: "blocks", count: between(draw.random, RATES.outageBlocks) }, ...start(draw)],
};

/**
 * Each lie is a move of its own, so that shrinking finds the one that matters. The series comes before the other
 * faults, because it needs blocks. A wipe then lets the checks judge the liar again, unless it is about to get a twin.
 */
function seriesOfLies(draw: Draw, getsTwin: boolean): readonly Move[] {
  const lies = range(between(draw.random, RATES.liesPerEpisode)).map(() => MOVES["app-lie"](draw));
  return draw.faults.includes("wipe") && !getsTwin ? [...lies, MOVES.wipe(draw)] : lies;
}

function killPart(draw: Draw, only: NodePart): Move {
  const { random, faults, replica } = draw;
  const again = { kind: "restart", replicas: [replica], only, noWait: true } as const;
  // A kill of the whole node before that would erase what the other part has kept.
  const joined = { kind: "joined", replica } as const;
  if (!faults.includes("slow-disk") || !random.chance(RATES.aimedAtPart)) return [{ ...kill(draw), only }, again, joined];
  const kills = range(between(random, RATES.killsAtWrites)).map(() =>
    aim(draw, random.chance(RATES.partAtLine) ? "log" : "write"),
  );
  return [slowDisk(draw), ...kills.flatMap((each) => [{ ...each, only }, again]), joined];
}

function kill({ replica }: Draw) {
  return { kind: "kill", replicas: [replica] } as const;
}

function aim({ random, replica }: Draw, at: AimedKill["at"]): AimedKill {
  return { kind: "aim", replica, at, choice: random.next(), skip: random.below(RATES.skips[at]), withinMs: RATES.momentMs };
}

/** Doesn't wait for the replica, so that the next fault can hit its recovery. */
function start(draw: Draw, options: Start = {}): Move {
  const plain = { kind: "restart", replicas: [draw.replica], noWait: true } as const;
  const isInterrupted = draw.random.chance(options.stateSync ? RATES.killInJoin : RATES.killInRecovery);
  if (!isInterrupted || !draw.faults.includes("kill-at-log")) return [{ ...plain, ...options }];
  const withinMs = options.stateSync ? RATES.momentInJoinMs : RATES.momentMs;
  // The lines of a state sync are known only after a whole one.
  const whole = options.stateSync ? [{ ...plain, ...options, noWait: false }] : [];
  return [...whole, { ...plain, ...options }, { ...aim(draw, "log"), skip: 0, withinMs }, plain];
}

/** On such a disk, a replica might never catch up. */
function slowDisk({ random, replica }: Draw): Step {
  return { kind: "restart", replicas: [replica], noWait: true, slowDiskMs: between(random, RATES.diskDelayMs) };
}

function link(draw: Draw, impairment: typeof SOUND): Move {
  const to = without(range(draw.system.replicas), draw.replica);
  return [{ kind: "link", from: [draw.replica], to, impairment }, ...perhapsRepaired(draw, [{ kind: "heal" }])];
}

function perhapsRepaired({ random }: Draw, repair: Move): Move {
  return random.chance(RATES.overlap) ? [] : [wait(random, RATES.holdMs), ...repair];
}

function wait(random: Random, span: Span): Step {
  return { kind: "wait", ms: Math.max(1, between(random, span)) };
}

export function between(random: Random, [least, greatest]: Span): number {
  return least + Math.floor(random.next() ** 2 * (greatest - least + 1));
}

function weighted(random: Random, names: readonly FaultName[], weightOf: (name: FaultName) => number): FaultName {
  let rest = random.next() * sum(names, weightOf);
  for (const name of names) {
    rest -= weightOf(name);
    if (rest < 0) return name;
  }
  throw new RangeError("expected at least one fault to draw from");
}
