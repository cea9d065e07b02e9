import { ascending, distinct, getOrCreate, range, without } from "@bft/core";
import { DEFAULT_PROTOCOL, isOfUser, protocolNamed } from "@bft/core/protocols";
import { Random } from "@bft/lies";
import type { Pins, Plan } from "@bft/sim";
import { Archive, pickWeighted } from "../../driver/archive.js";
import { type Finding, failing } from "../../driver/finding.js";
import { type Freedom, freedomsIn } from "../../driver/freedoms.js";
import { tuningWithout } from "../../driver/ideas.js";
import type { SampleOptions } from "../../driver/options.js";
import { DELAY_MS_MAX, planFor, TIMERS_MAX, withTimeLimit } from "../../driver/plan.js";
import { Strategy } from "../../driver/strategy.js";
import { FOCUSED, type Tuning } from "../../driver/tuning.js";
import { type Processes, processesOf } from "../../replicas/processes.js";
import { AsynchronousMachineView, type MachineRun } from "./asynchronous.js";
import { MachineCluster } from "./cluster.js";
import { PbftForger } from "./pbft-forger.js";
import { scoreOf, VoteHistory } from "./score.js";
import { playAfterGst } from "./synchronous.js";

/** Two requests of this size don't fit into one message. */
const LARGE_BYTES = 1_000;
/** The seed of a plan chooses when states are saved, and a few settings that repeat every 8 seeds (`settingsOf`). */
const PLAN_SEEDS = 8;

const ONLY_PARTITIONS = { faultRates: [0], lateArrival: 0, retransmission: 0, restart: 0, crash: 0 };

type VariantName = keyof Tuning["machines"]["variants"];

const hasOnlyPartitions = (variant: VariantName) => variant === "partitions" || variant === "larger";

/** A run from the beginning. `name` stands for its cluster, and `seed` chooses the behaviour of the twins. */
interface Schedule {
  readonly name: string;
  readonly processes: Processes;
  readonly seed: number;
  readonly disksToLose: number;
  readonly strategies: readonly Strategy[];
  /** If set, the run goes on after GST. */
  readonly afterGst?: Strategy;
  /** The correct replicas that stop for good when the faults end. */
  readonly down?: readonly number[];
}

/**
 * The search view by view for protocols that are not of one file, such as `pbft` and `raft` (../README.md).
 * The same seed always gives the same search.
 */
export class MachineSearch {
  /** How many views have been played, without those that were only repeated. */
  views = 0;
  /** The most views in one run. */
  deepest = 0;
  /** Runs that looked wrong, but that the ordinary simulator could not repeat. */
  unconfirmed = 0;
  /** The numbers of replicas that the search has tried. */
  sizes: readonly number[];
  readonly used = new Set<Freedom>();
  readonly #pins: Pins;
  /** The same with f one higher. Null if the user has chosen the size, or has a module that might refuse it. */
  readonly #larger: Pins | null;
  readonly #liars: number;
  readonly #crashes: number;
  /** With more than f liars, no protocol promises progress. */
  readonly #checksLiveness: boolean;
  readonly #tuning: Tuning;
  readonly #focused: Tuning;
  readonly #random: Random;
  readonly #clusters = new Map<string, Processes>();
  readonly #archives = new Map<VariantName, Archive<Schedule>>();

  constructor(pins: Pins, { seed, liars, crashes, mayGrow, withoutIdeas }: SampleOptions) {
    const { protocol, faults, replicas } = planFor(pins, []);
    this.sizes = [replicas];
    this.#pins = pins;
    this.#larger = mayGrow === true && !isOfUser(protocol) ? { ...pins, f: faults + 1 } : null;
    this.#liars = liars ?? (protocolNamed(protocol).toleratesLies ? faults : 0);
    this.#crashes = crashes ?? faults;
    this.#checksLiveness = this.#liars <= faults && pins.without?.includes("liveness") !== true;
    this.#tuning = tuningWithout(withoutIdeas);
    this.#focused = tuningWithout(withoutIdeas, FOCUSED);
    this.#random = new Random(seed, "machines view by view");
  }

  /** Plays a few views. Returns a finding that the ordinary simulator has confirmed, or null. */
  next(): Finding | null {
    const random = this.#random;
    const { machines, tries } = this.#tuning;
    const names = Object.keys(machines.variants) as VariantName[];
    const variant = pickWeighted(random, names, (name) => machines.variants[name] * this.#boostOf(name)) as VariantName;
    const archive = getOrCreate(this.#archives, variant, () => new Archive<Schedule>(random, this.#tuning));
    const known = (random.chance(machines.newRun) ? null : archive.pick()) ?? this.#beginning(variant);
    const strategies = [...known.strategies];
    const { run, history } = this.#repeated(known);
    const { cluster } = run;
    for (let count = 0; count < machines.viewsPerTry && strategies.length < tries.depthMax; count++) {
      const strategy = new Strategy(random, undefined, this.#drawTuning(variant, known));
      const depth = strategies.push(strategy);
      new AsynchronousMachineView(run, strategy).play();
      this.views += 1;
      this.deepest = Math.max(this.deepest, depth);
      if (cluster.isSuspicious) break;
      const statuses = cluster.correct.flatMap(({ machine }) => machine?.inspect() ?? []);
      // Without a request that waits, no further view would begin.
      const { protocol, requests } = known.processes;
      if (protocol.toleratesLies && statuses.every(({ lastExecuted }) => lastExecuted >= requests.length)) break;
      const { cell, ...group } = scoreOf(statuses, history, machines.score);
      archive.add({ ...known, strategies: [...strategies] }, { ...group, cell: `${known.name} ${cell}`, depth });
    }
    return this.#judge({ ...known, strategies }, run);
  }

  #boostOf(variant: VariantName): number {
    if (variant === "larger") return Number(this.#larger !== null);
    return variant === "partitions" && this.#liars === 0 ? this.#tuning.machines.partitionsWithoutLiars : 1;
  }

  #drawTuning(variant: VariantName, { processes }: Schedule): Tuning {
    const isFocused = processes.protocol.toleratesLies && this.#random.chance(this.#tuning.machines.focus);
    const tuning = isFocused ? this.#focused : this.#tuning;
    return hasOnlyPartitions(variant) ? { ...tuning, machines: { ...tuning.machines, ...ONLY_PARTITIONS } } : tuning;
  }

  /** Unless a checker has complained already, sometimes looks whether the cluster recovers. */
  #judge(played: Schedule, run: MachineRun): Finding | null {
    const random = this.#random;
    const { synchronous, recovery, longestTimerMs } = this.#tuning.machines;
    const { cluster } = run;
    const goesOn = !cluster.isSuspicious && this.#checksLiveness;
    const isSimulated = goesOn && random.chance(recovery);
    const hasGst = goesOn && !isSimulated && cluster.longestMs <= longestTimerMs && random.chance(synchronous);
    const schedule = {
      ...played,
      ...(isSimulated && { down: this.#stopping(played, run) }),
      ...(hasGst && { afterGst: new Strategy(random, undefined, this.#tuning) }),
    };
    const { plan, isDoubtful } = finished(schedule, run);
    for (const freedom of freedomsIn(plan, cluster.executed)) this.used.add(freedom);
    const found = isDoubtful || isSimulated ? failing(plan) : null;
    if (cluster.isSuspicious && found === null) this.unconfirmed += 1;
    return found && this.#shortened(schedule, found);
  }

  /** Liars, replicas that have lost their disks, and those that stop are at most f together. */
  #stopping({ processes: { plan }, disksToLose }: Schedule, run: MachineRun): readonly number[] {
    const spare = plan.faults - plan.liars.length - (disksToLose - run.disksToLose);
    const stops = this.#random.chance(this.#tuning.tries.stopForGood);
    return stops ? this.#random.sample(plan.heal.core, Math.min(this.#crashes, spare)) : [];
  }

  #beginning(variant: VariantName): Schedule {
    const random = this.#random;
    const { largeRequests, checkpointIntervals, clients: counts, liarLeads } = this.#tuning.machines;
    // A user's own protocol has no rule that lets a replica vote again after it has lost its disk.
    const losesDisks = variant === "lostDisks" && !isOfUser(this.#pins.protocol ?? DEFAULT_PROTOCOL);
    const larger = variant === "larger" ? this.#larger : null;
    const replicas = larger === null ? (this.sizes[0] as number) : planFor(larger, []).replicas;
    const lying = this.#liars + Number(larger !== null && this.#liars > 0);
    this.sizes = distinct([...this.sizes, replicas]);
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
      disksToLose: losesDisks ? Math.min(this.#crashes, processes.plan.faults) : 0,
      strategies: [],
    };
  }

  #repeated({ processes, seed, disksToLose, strategies }: Schedule): { run: MachineRun; history: VoteHistory } {
    const { plan } = processes;
    const cluster = new MachineCluster(processes, new Random(seed), this.#tuning.machines.behaviour);
    const forger = plan.protocol === "pbft" && plan.liars.length > 0 ? new PbftForger(processes, this.#tuning) : null;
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
  const withinMs = ending === "livelock" ? timelyMs : timelyMs + Math.max(script.heal.withinMs, TIMERS_MAX * longestMs);
  const plan = { ...script, heal: { ...script.heal, core: without(script.heal.core, ...down), withinMs } };
  // Longer status intervals save time, but they would change a script during which a status timer has fired.
  const isBrief = (script.actions.at(-1)?.at ?? 0) < script.settings.statusIntervalMs && ending !== "livelock";
  return {
    plan: isBrief ? withTimeLimit(plan, withinMs) : plan,
    isDoubtful: isSuspicious || (ending ?? "answered") !== "answered",
  };
}
