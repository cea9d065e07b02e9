import { Random } from "@bft/basics/random";
import { ascending, getOrCreate, range, without } from "@bft/core";
import { isOfUser } from "@bft/core/protocols";
import { type Pins, type Plan, unlessCut } from "@bft/sim";
import type { Target, Try, Variant } from "../../driver/contract.ts";
import { type Finding, failing } from "../../driver/finding.ts";
import { ALL_LINKS_HEAL, type Freedoms, freedomsIn, NO_COPIES, ONLY_IN_WHOLE_RUNS } from "../../driver/freedoms.ts";
import type { Allowed } from "../../driver/options.ts";
import { DELAY_MS_MAX, planFor, TIMERS_MAX, withTimeLimit } from "../../driver/plan.ts";
import { Strategy } from "../../driver/strategy.ts";
import { type Processes, processesOf } from "../../replicas/processes.ts";
import { FOCUSED_PARTITIONS, FOCUSED_WITH_RESTARTS, ONLY_PARTITIONS } from "../../tuning/styles.ts";
import type { Changes, Tuning } from "../../tuning/table.ts";
import { AsynchronousMachineView, type MachineRun } from "./asynchronous.ts";
import { MachineCluster } from "./cluster.ts";
import { PbftForger } from "./pbft-forger.ts";
import { scoreOf, VoteHistory } from "./score.ts";
import { playAfterGst } from "./synchronous.ts";

function freedomsOf(protocol: string): Freedoms {
  return {
    liars: "drawn",
    "stops-for-good": "drawn",
    "one-way-links": ALL_LINKS_HEAL,
    "timely-order": "drawn",
    "liars-together": "drawn",
    "uneven-stakes": { never: "the protocol accepts no stakes" },
    "postponed-timers": NO_COPIES,
    "hurried-views": NO_COPIES,
    "reused-values": protocol === "pbft" ? "drawn" : { never: "the protocol declares no certificates" },
    restarts: "drawn",
    "restarts-after-promises": "drawn",
    "crashes-within-steps": "drawn",
    "power-failures": "drawn",
    "lost-disks": isOfUser(protocol) ? { never: "the protocol has no rule for a replica without its disk" } : "drawn",
    "more-requests": "drawn",
    checkpoints: "drawn",
    "lying-clients": ONLY_IN_WHOLE_RUNS,
    "new-members": ONLY_IN_WHOLE_RUNS,
  };
}

/** Two requests of this size don't fit into one message. */
const LARGE_BYTES = 1_000;
/** The seed of a plan chooses when states are saved, and a few settings that repeat every 8 seeds (`settingsOf`). */
const PLAN_SEEDS = 8;

type VariantName = keyof Tuning["machines"]["variants"];

const hasOnlyPartitions = (variant: string) => variant === "partitions" || variant === "larger";

/** A run from the beginning. `name` stands for its cluster, and `seed` chooses the behaviour of the twins. */
export interface Schedule {
  readonly name: string;
  readonly processes: Processes;
  readonly seed: number;
  readonly tuning: Tuning;
  readonly disksToLose: number;
  readonly strategies: readonly Strategy[];
  /** If set, the run goes on after GST. */
  readonly afterGst?: Strategy;
  /** The correct replicas that stop for good when the faults end. */
  readonly down?: readonly number[];
}

/** Plays protocols that are not of one file, such as `pbft` and `raft`, in the simulator's own world. */
export class MachineTarget implements Target<Schedule> {
  readonly freedoms: Freedoms;
  readonly variants: readonly Variant<Schedule>[];
  readonly pauseViews = 0;
  readonly #pins: Pins;
  /** The same with f one higher. Null if the user has chosen the size, or has a module that might refuse it. */
  readonly #larger: Pins | null;
  readonly #replicas: number;
  readonly #allowed: Allowed;
  readonly #clusters = new Map<string, Processes>();

  constructor(pins: Pins, allowed: Allowed, { machines }: Tuning) {
    const { protocol, faults, replicas } = planFor(pins, []);
    this.freedoms = freedomsOf(protocol);
    this.#pins = pins;
    this.#larger = allowed.mayGrow && !isOfUser(protocol) ? { ...pins, f: faults + 1 } : null;
    this.#replicas = replicas;
    this.#allowed = allowed;
    const shares = { ...machines.variants };
    if (this.#larger === null) shares.larger = 0;
    if (allowed.liars === 0) shares.partitions *= machines.partitionsWithoutLiars;
    this.variants = (Object.keys(shares) as VariantName[]).map((name) => ({
      name,
      share: () => shares[name],
      newRun: machines.newRun,
      // A run can't be resumed after GST. Instead, `#judge` lets some runs go on with one strategy for all views.
      livelocks: 0,
      begin: (random, tuning) => this.#beginning(name, random, tuning),
    }));
  }

  play(known: Schedule, attempt: Try<Schedule>): Finding | null {
    const { random } = attempt;
    const { machines, tries } = attempt.tuning();
    const strategies = [...known.strategies];
    const { run, history } = this.#repeated(known);
    const { cluster } = run;
    for (let count = 0; count < machines.viewsPerTry && strategies.length < tries.depthMax; count++) {
      const strategy = new Strategy(random, undefined, attempt.tuning(drawStyle(attempt, known)));
      const depth = strategies.push(strategy);
      new AsynchronousMachineView(run, strategy).play();
      attempt.played(1, { depth, replicas: known.processes.plan.replicas });
      if (cluster.isSuspicious) break;
      const statuses = cluster.correct.flatMap(({ machine }) => machine?.inspect() ?? []);
      // Without a request that waits, no further view would begin.
      const { protocol, requests } = known.processes;
      if (protocol.toleratesLies && statuses.every(({ lastExecuted }) => lastExecuted >= requests.length)) break;
      const { cell, ...group } = scoreOf(statuses, history, machines.score);
      attempt.reached({ ...known, strategies: [...strategies] }, { ...group, cell: `${known.name} ${cell}`, depth });
    }
    return this.#judge(attempt, { ...known, strategies }, run);
  }

  /** Unless a checker has complained already, sometimes looks whether the cluster recovers. */
  #judge(attempt: Try<Schedule>, played: Schedule, run: MachineRun): Finding | null {
    const { random } = attempt;
    const { synchronous, recovery, longestTimerMs } = attempt.tuning().machines;
    const { cluster } = run;
    const goesOn = !cluster.isSuspicious && this.#allowed.checksLiveness;
    const isSimulated = goesOn && random.chance(recovery);
    const hasGst = goesOn && !isSimulated && cluster.longestMs <= longestTimerMs && random.chance(synchronous);
    const schedule = {
      ...played,
      ...(isSimulated && { down: this.#stopping(attempt, played, run) }),
      ...(hasGst && { afterGst: new Strategy(random, undefined, attempt.tuning()) }),
    };
    const { plan, isDoubtful } = finished(schedule, run);
    attempt.used([...freedomsIn(plan, cluster.executed), ...cluster.used]);
    if (!isDoubtful && !isSimulated) return null;
    const judge = cluster.isSuspicious ? attempt.suspect : attempt.doubt;
    const found = judge("run", () => failing(plan), { script: () => plan });
    return found && (unlessCut(() => this.#shortened(schedule, found)) ?? found);
  }

  /** Liars, replicas that have lost their disks, and those that stop are at most f together. */
  #stopping(attempt: Try<Schedule>, { processes: { plan }, disksToLose }: Schedule, run: MachineRun): readonly number[] {
    const spare = plan.faults - plan.liars.length - (disksToLose - run.disksToLose);
    const stops = attempt.random.chance(attempt.tuning().tries.stopForGood);
    return stops ? attempt.random.sample(plan.heal.core, Math.min(this.#allowed.crashes, spare)) : [];
  }

  #beginning(variant: VariantName, random: Random, tuning: Tuning): Schedule {
    const { largeRequests, checkpointIntervals, clients: counts, liarLeads } = tuning.machines;
    const losesDisks = variant === "lostDisks" && this.freedoms["lost-disks"] === "drawn";
    const larger = variant === "larger" ? this.#larger : null;
    const replicas = larger === null ? this.#replicas : planFor(larger, []).replicas;
    const lying = this.#allowed.liars + Number(larger !== null && this.#allowed.liars > 0);
    const shuffled = random.sample(range(replicas), replicas);
    const seats = random.chance(liarLeads) ? [0, ...without(shuffled, 0)] : shuffled;
    const liars = ascending(seats.slice(0, variant === "lostDisks" ? 0 : lying));
    const sizes = random.chance(largeRequests) ? { pipeline: 2, "value-bytes": LARGE_BYTES } : { pipeline: random.pick([1, 2]) };
    const hasCheckpoints = variant === "checkpoints" || variant === "lostDisks";
    const options = hasCheckpoints ? { pipeline: 2, checkpoint: random.pick(checkpointIntervals), compact: true } : sizes;
    const clients = hasOnlyPartitions(variant) ? 2 : random.pick(counts);
    const name = JSON.stringify([replicas, liars, options, clients]);
    const seed = 1 + random.below(PLAN_SEEDS);
    const processes = getOrCreate(this.#clusters, `${name} ${seed}`, () => {
      const plan = planFor({ ...options, ...(larger ?? this.#pins) }, liars, clients);
      return processesOf({ ...plan, seed, network: { ...plan.network, delayMsMin: DELAY_MS_MAX, delayMsMax: DELAY_MS_MAX } });
    });
    return {
      name,
      processes,
      seed: random.below(2 ** 32),
      disksToLose: losesDisks ? Math.min(this.#allowed.crashes, processes.plan.faults) : 0,
      tuning,
      strategies: [],
    };
  }

  #repeated({ processes, seed, tuning, disksToLose, strategies }: Schedule): { run: MachineRun; history: VoteHistory } {
    const { plan } = processes;
    const cluster = new MachineCluster(processes, new Random(seed), tuning.machines.behaviour);
    const forger = plan.protocol === "pbft" && plan.liars.length > 0 ? new PbftForger(processes, tuning) : null;
    const run = { cluster, forger, lost: [], disksToLose, views: 0 };
    const history = new VoteHistory(plan);
    cluster.onEvent = (event) => history.observe(event);
    for (const strategy of strategies) new AsynchronousMachineView(run, strategy).play();
    return { run, history };
  }

  /** Leaves out each view without which the same rule breaks. */
  #shortened(whole: Schedule, found: Finding): Finding {
    let [best, finding] = [whole, found];
    for (const strategy of whole.strategies.toReversed()) {
      if (best.strategies.length === 1) break;
      const schedule = { ...best, strategies: without(best.strategies, strategy) };
      const shorter = failing(finished(schedule, this.#repeated(schedule).run).plan);
      if (shorter?.violation.checker === found.violation.checker) [best, finding] = [schedule, shorter];
    }
    return finding;
  }
}

/** Ends the run, and returns it as a plan for the ordinary simulator. */
function finished({ afterGst, down = [] }: Schedule, run: MachineRun): { plan: Plan; isDoubtful: boolean } {
  const { cluster } = run;
  const ending = afterGst === undefined ? null : playAfterGst(run, afterGst);
  cluster.close();
  const { script, nowMs, longestMs, isSuspicious } = cluster;
  const timelyMs = Math.max(0, Math.ceil(nowMs - script.heal.at));
  // A livelock lasts as long as its script. All else must also outlast the timers that run at the end.
  const withinMs = ending === "livelock" ? timelyMs : timelyMs + Math.max(script.heal.withinMs ?? 0, TIMERS_MAX * longestMs);
  const plan = { ...script, heal: { ...script.heal, core: without(script.heal.core, ...down), withinMs } };
  // Longer status intervals save time, but they would change a script during which a status timer has fired.
  const isBrief = (script.actions.at(-1)?.at ?? 0) < script.settings.statusIntervalMs && ending !== "livelock";
  return {
    plan: isBrief ? withTimeLimit(plan, withinMs) : plan,
    isDoubtful: isSuspicious || (ending ?? "answered") !== "answered",
  };
}

function drawStyle({ random, tuning, variant }: Try<Schedule>, { processes }: Schedule): Changes | undefined {
  const isFocused = processes.protocol.toleratesLies && random.chance(tuning().machines.focus);
  if (hasOnlyPartitions(variant)) return isFocused ? FOCUSED_PARTITIONS : ONLY_PARTITIONS;
  return isFocused ? FOCUSED_WITH_RESTARTS : undefined;
}
