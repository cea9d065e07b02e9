import type { Random } from "@bft/basics/random";
import { ascending, stakeOf, without } from "@bft/core";
import { type Pins, sampleLiars, sampleWithin } from "@bft/sim";
import type { Target, Try, Variant } from "../../driver/contract.ts";
import { mergedFields } from "../../driver/field-counts.ts";
import { type Confirmation, type Finding, failing, findingIn } from "../../driver/finding.ts";
import { ALL_LINKS_HEAL, type Freedoms, NO_DISKS, ONLY_IN_WHOLE_RUNS } from "../../driver/freedoms.ts";
import { breaking, favouring, InvariantFindings } from "../../driver/invariants.ts";
import type { Allowed } from "../../driver/options.ts";
import { judged } from "../../driver/referee.ts";
import { Strategy } from "../../driver/strategy.ts";
import type { Survey } from "../../driver/survey.ts";
import { RESTARTING } from "../../tuning/styles.ts";
import type { Tuning } from "../../tuning/table.ts";
import { beginningOf, DagCluster, type Snapshot } from "./cluster.ts";
import { canBeBivalent, Endings, unheardInEndings } from "./endings.ts";
import type { FieldLies } from "./field-lies.ts";
import { isolating, mixtureIn, type Obstacles, outcastIn } from "./network.ts";
import { Round } from "./round.ts";
import { fingerprintOf, forkScoreOf } from "./score.ts";
import { scriptOf, timelyScriptOf } from "./script.ts";
import { type DagVariant, variantsOf } from "./setting.ts";

const NO_VIEWS = { never: "a DAG has no view that a liar could keep or end" };

const FREEDOMS: Freedoms = {
  liars: "drawn",
  "stops-for-good": "drawn",
  "one-way-links": ALL_LINKS_HEAL,
  "timely-order": "drawn",
  "liars-together": "drawn",
  "uneven-stakes": "drawn",
  "postponed-timers": NO_VIEWS,
  "hurried-views": NO_VIEWS,
  "reused-values": "drawn",
  restarts: "drawn",
  "restarts-after-promises": "drawn",
  "crashes-within-steps": NO_DISKS,
  "power-failures": NO_DISKS,
  "lost-disks": NO_DISKS,
  "more-requests": "drawn",
  checkpoints: NO_DISKS,
  "lying-clients": ONLY_IN_WHOLE_RUNS,
  "new-members": ONLY_IN_WHOLE_RUNS,
};

/** A snapshot, and the strategy of the round that has led to it. */
export type Reached = Readonly<{ snapshot: Snapshot; strategy?: Strategy }>;

type Checked = Readonly<{ snapshot: Snapshot; found: Finding | null; goesOn: boolean }>;

/** Plays protocols with links round by round, around the runtime's own `Dag`. */
export class DagTarget implements Target<Reached> {
  readonly freedoms = FREEDOMS;
  readonly variants: readonly Variant<Reached>[];
  readonly pauseViews: number;
  readonly word = "round";
  readonly #allowed: Allowed;
  readonly #fieldLies: ReadonlySet<FieldLies>;
  readonly #invariants = new InvariantFindings();
  /** Whether the protocol seems to keep something outside of `remember()`. */
  #hasHiddenState = false;

  /** @throws RangeError if the options are invalid */
  constructor(pins: Pins, allowed: Allowed, { dag: { tries, aims, variants: shares } }: Tuning) {
    const clusters = variantsOf(pins, allowed, shares);
    const variantsFor = (aim: keyof typeof aims): Variant<Reached>[] =>
      clusters.map((cluster) => ({
        name: aim,
        share: () => aims[aim] * cluster.share,
        newRun: tries.fresh,
        // A commit can be inevitable some rounds before it happens. Unlike stalls.ts, the archive leaves such runs.
        livelocks: 0,
        begin: (random) => beginningIn(cluster, random),
      }));
    const disorder = variantsFor("disorder");
    // A snapshot lacks the variables of the rules, so these runs are played in one piece.
    const restarting = { name: "restarting", share: () => (this.#hasHiddenState ? shares.smallest : 0), newRun: 1 };
    this.variants = [
      ...disorder,
      ...variantsFor("bivalence"),
      ...(allowed.checksLiveness ? variantsFor("livelock") : []),
      { ...(disorder[0] as Variant<Reached>), ...restarting },
    ];
    this.pauseViews = tries.pauseRounds;
    this.#allowed = allowed;
    this.#fieldLies = new Set(clusters.flatMap(({ setting, liars }) => (liars > 0 ? setting.fieldLies : [])));
  }

  get counts(): Pick<Survey, "fields"> {
    return { fields: mergedFields([...this.#fieldLies].flatMap(({ counts }) => counts.rows)) };
  }

  play(from: Reached, attempt: Try<Reached>): Finding | null {
    const { snapshot } = from;
    if (attempt.variant === "bivalence") return this.#playWithEndings(snapshot, attempt);
    if (attempt.variant === "livelock") return this.#playTimely(from, attempt);
    if (attempt.random.chance(attempt.tuning().dag.tries.inspect)) return attempt.inspect(this.#checkRecovery(snapshot, attempt));
    return this.#playAsynchronous(from, attempt);
  }

  #playAsynchronous(from: Reached, attempt: Try<Reached>): Finding | null {
    const { random } = attempt;
    const isRestarting = attempt.variant === "restarting";
    const tuning = attempt.tuning(isRestarting ? RESTARTING : undefined);
    const { tries, score } = tuning.dag;
    const cluster = new DagCluster(from.snapshot);
    const steady = random.chance(tries.steady) ? new Strategy(random, undefined, tuning) : null;
    const usualRounds = steady === null ? tries.rounds : tries.steadyRounds;
    const rounds = isRestarting ? tries.roundsMax : usualRounds;
    let { strategy } = from;
    for (let played = 0; played < rounds; played++) {
      strategy = steady ?? strategyAfter(strategy, random, tuning);
      const { snapshot, found, goesOn } = this.#playChecked(cluster, strategy, attempt, mixtureIn(cluster, strategy));
      if (!goesOn || cluster.round >= tries.roundsMax) return found;
      attempt.reached(
        { snapshot, strategy },
        favouring(snapshot.brokenInvariants, { ...forkScoreOf(cluster, score), cell: fingerprintOf(cluster) }),
      );
      if (found !== null) return found;
    }
    return null;
  }

  /** Plays one round. If the state is new, its endings show whether it is bivalent (endings.ts). */
  #playWithEndings(from: Snapshot, attempt: Try<Reached>): Finding | null {
    const { random } = attempt;
    const tuning = attempt.tuning();
    const { outcast, most, roundsMax } = tuning.dag.endings;
    const cluster = new DagCluster(from);
    const strategy = new Strategy(random, undefined, tuning);
    const obstaclesIn = random.chance(outcast) ? outcastIn : mixtureIn;
    const { snapshot, found, goesOn } = this.#playChecked(cluster, strategy, attempt, obstaclesIn(cluster, strategy));
    if (!goesOn || cluster.round >= tuning.dag.tries.roundsMax) return found;
    const place = { depth: cluster.round, cell: fingerprintOf(cluster) };
    const keep = (name: string, weight: number) =>
      attempt.reached({ snapshot }, favouring(snapshot.brokenInvariants, { ...place, name, weight }));
    const isNew = keep("any", 1);
    if (found !== null || !isNew || !canBeBivalent(cluster)) return found;

    const endings = new Endings(cluster);
    for (const unheard of unheardInEndings(snapshot, random, most)) {
      const ending = new DagCluster(snapshot);
      for (let played = 0; played < roundsMax; played++) {
        const end = this.#playChecked(ending, new Strategy(random, undefined, tuning), attempt, isolating(unheard));
        if (end.found !== null) return end.found;
        if (!end.goesOn || endings.isOver(ending, unheard)) break;
      }
    }
    const rounds = endings.bivalentRounds;
    // The square makes up for the archive's preference for short runs.
    if (rounds > 0) keep(`bivalent ${rounds}`, (1 + rounds) ** 2);
    return null;
  }

  /** Plays a round before GST. A run can go on after a contradiction or a broken invariant, but not after a fork. */
  #playChecked(cluster: DagCluster, strategy: Strategy, attempt: Try<Reached>, obstacles: Obstacles): Checked {
    const { snapshot, hasMoved } = playRound(cluster, strategy, attempt, obstacles);
    const confirm = () => this.#confirm(snapshot);
    if (cluster.hasFork)
      return {
        snapshot,
        found: attempt.suspect(`fork (${attempt.variant})`, confirm, { script: () => scriptOf(snapshot) }),
        goesOn: false,
      };
    let found = cluster.isSuspicious ? attempt.doubt(`contradiction ${attempt.variant}`, confirm) : null;
    cluster.isSuspicious = false;
    if (!hasMoved) found ??= attempt.doubt("stuck", () => this.#checkRecovery(snapshot, attempt));
    return { snapshot, found: found ?? this.#checkInvariants(attempt, snapshot), goesOn: hasMoved };
  }

  #playTimely(from: Reached, attempt: Try<Reached>): Finding | null {
    const tuning = attempt.tuning();
    const cluster = new DagCluster(from.snapshot);
    let { strategy } = from;
    const { tries, timely } = tuning.dag;
    // The requests arrive in the first round. Further rounds before GST leave more disorder.
    const roundsBeforeGst = cluster.gst === null ? 1 + attempt.random.below(tries.steadyRounds) : 0;
    for (let played = 0; played < roundsBeforeGst + tries.rounds; played++) {
      if (played === roundsBeforeGst) cluster.gst ??= { at: cluster.now + 1, round: cluster.round };
      strategy = strategyAfter(strategy, attempt.random, tuning);
      const { snapshot, hasMoved } = playRound(cluster, strategy, attempt, mixtureIn(cluster, strategy));
      const { round, gst } = cluster;
      const script = () => timelyScriptOf(snapshot, gst?.at ?? 0);
      if (gst !== null && cluster.hasFork)
        return attempt.suspect("timely fork", () => timelyForkIn(snapshot, gst.at), { script });
      const broken = this.#checkInvariants(attempt, snapshot);
      if (broken !== null) return broken;
      if (hasCommitted(snapshot)) return null;
      if (!hasMoved) return attempt.doubt("stuck after GST", () => this.#checkRecovery(snapshot, attempt));
      if (gst === null) continue;
      const length = round - gst.round;
      if (length >= timely.turns * snapshot.setting.plan.replicas)
        return attempt.suspect("livelock", () => livelockIn(snapshot, gst.at, length), { script });
      attempt.reached(
        { snapshot, strategy },
        { depth: 0, cell: fingerprintOf(cluster), name: `${length}`, weight: timely.growth ** length },
      );
    }
    return null;
  }

  #checkInvariants(attempt: Try<Reached>, end: Snapshot): Finding | null {
    const script = () => (end.gst === null ? scriptOf(end) : timelyScriptOf(end, end.gst.at));
    return this.#invariants.first(end.brokenInvariants, attempt, (checker) => breaking(script(), checker), script);
  }

  #confirm(snapshot: Snapshot): Finding | null {
    const found = failing(scriptOf(snapshot));
    this.#hasHiddenState ||= found === null;
    return found;
  }

  /** Liars and replicas that stop for good together have at most f+c. */
  #checkRecovery(snapshot: Snapshot, { random, tuning, used }: Try<Reached>): Confirmation {
    const plan = scriptOf(snapshot);
    const spare = plan.faults + snapshot.setting.crashes - stakeOf(plan, snapshot.liars);
    const stops = spare > 0 && random.chance(tuning().tries.stopForGood);
    const down = stops ? sampleWithin(random, plan, plan.heal.core, spare, this.#allowed.crashes) : [];
    used([down.length > 0 && "stops-for-good"]);
    return findingIn({ ...plan, heal: { ...plan.heal, core: without(plan.heal.core, ...down) } });
  }
}

function beginningIn({ setting, liars }: DagVariant, random: Random): Reached {
  // With stakes, one heavy liar can do what several light ones can't.
  const count = setting.plan.stakes === undefined || liars === 0 ? liars : 1 + random.below(liars);
  return { snapshot: beginningOf(setting, ascending(sampleLiars(random, setting.plan, count))) };
}

function strategyAfter(last: Strategy | undefined, random: Random, tuning: Tuning): Strategy {
  return new Strategy(random, random.chance(tuning.dag.tries.sameStrategy) ? last : undefined, tuning);
}

function playRound(cluster: DagCluster, strategy: Strategy, attempt: Try<Reached>, obstacles: Obstacles) {
  const hasMoved = new Round(cluster, strategy).play(obstacles);
  const { liars, gst, setting, round, used } = cluster;
  attempt.played(1, { depth: round, replicas: setting.plan.replicas });
  attempt.used([
    ...used,
    "more-requests",
    liars.length > 0 && "liars",
    liars.length > 1 && "liars-together",
    new Set(setting.plan.stakes).size > 1 && "uneven-stakes",
    gst !== null && "timely-order",
  ]);
  return { snapshot: cluster.snapshot(), hasMoved };
}

function hasCommitted({ nodes, liars }: Snapshot): boolean {
  return nodes.some(({ id, dag }) => dag.committed > 0 && !liars.includes(id));
}

/** The time limit ends with the script. It proves nothing unless the real replicas have gone through these rounds. */
function livelockIn(end: Snapshot, gstMs: number, rounds: number): Finding | null {
  let hasExecuted = false;
  const { plan, violation, fruitlessViews } = judged(timelyScriptOf(end, gstMs), (event) => {
    hasExecuted ||= event.kind === "executed" && !end.liars.includes(event.replica);
  });
  return violation !== null && !hasExecuted && fruitlessViews >= rounds - 1 ? { plan, violation } : null;
}

/** The time limit ends with the script, so no replica has to answer within it. */
function timelyForkIn(end: Snapshot, gstMs: number): Finding | null {
  const plan = timelyScriptOf(end, gstMs);
  return failing({ ...plan, without: [...(plan.without ?? []), "liveness"] });
}
