import { ascending, distinct, range } from "@bft/core";
import { Random } from "@bft/lies";
import { type Pins, sampleLiars, simulate } from "@bft/sim";
import { Archive, pickWeighted, type Score } from "../../driver/archive.js";
import { type Finding, failing } from "../../driver/finding.js";
import type { Freedom } from "../../driver/freedoms.js";
import type { SampleOptions } from "../../driver/options.js";
import { Strategy } from "../../driver/strategy.js";
import { TUNING } from "../../driver/tuning.js";
import { beginningOf, DagCluster, type Snapshot } from "./cluster.js";
import { Round } from "./round.js";
import { scriptOf, timelyScriptOf } from "./script.js";
import { type Variant, variantsOf } from "./setting.js";
import { ROUND_TUNING } from "./tuning.js";

const { tries: TRIES, score: SCORE, timely: TIMELY } = ROUND_TUNING;

/** A snapshot, and the strategy of the round that has led to it. */
type Reached = Readonly<{ snapshot: Snapshot; strategy?: Strategy }>;
type Searched = Variant & Readonly<{ forks: Archive<Reached>; livelocks: Archive<Reached> }>;

/** The search for protocols with links (../README.md). It only suspects, and lets the ordinary simulator decide. */
export class RoundSearch {
  /** The rounds played, and the most in one run. */
  views = 0;
  deepest = 0;
  /** The numbers of replicas that it has tried. */
  sizes: readonly number[] = [];
  /** The forks and livelocks that the simulator could not repeat. */
  unconfirmed = 0;
  readonly used = new Set<Freedom>();
  readonly #random: Random;
  readonly #variants: readonly Searched[];
  #suspicions = 0;

  /** @throws RangeError if the options are invalid */
  constructor(pins: Pins, { seed, liars, mayGrow = false }: SampleOptions) {
    this.#random = new Random(seed, "rounds");
    const archive = () => new Archive<Reached>(this.#random, TUNING);
    this.#variants = variantsOf(pins, liars, mayGrow).map((each) => ({ ...each, forks: archive(), livelocks: archive() }));
  }

  /** Plays a few rounds. */
  next(): Finding | null {
    const random = this.#random;
    const variant = pickWeighted(random, this.#variants, ({ share }) => share) as Searched;
    const isTimely = random.chance(TRIES.timely);
    const archive = isTimely ? variant.livelocks : variant.forks;
    let { snapshot, strategy } = (random.chance(TRIES.fresh) ? null : archive.pick()) ?? this.#beginning(variant, isTimely);
    if (!isTimely && random.chance(TRIES.inspect)) return failing(scriptOf(snapshot));
    const cluster = new DagCluster(snapshot);
    const steady = !isTimely && random.chance(TRIES.steady) ? new Strategy(random) : null;
    const rounds = steady === null ? TRIES.rounds : TRIES.steadyRounds;
    // A lone commit is rare, so the try goes on until the others have decided, too.
    for (let played = 0; played < rounds || (cluster.outcast !== null && cluster.loneCommitters.length > 0); played++) {
      // The requests arrive in the first round.
      if (isTimely && cluster.round > 0) cluster.gst ??= { at: cluster.now + 1, round: cluster.round };
      strategy = steady ?? new Strategy(random, random.chance(TRIES.sameStrategy) ? strategy : undefined);
      const hasMoved = new Round(cluster, strategy).play();
      const { round, gst } = cluster;
      snapshot = cluster.snapshot();
      this.#count(snapshot, round);
      if (gst !== null && hasCommitted(snapshot)) return null;
      if (cluster.hasFork) return this.#counted(failing(scriptOf(snapshot)));
      const suspected = gst === null && (cluster.isSuspicious || !hasMoved) ? this.#suspect(snapshot) : null;
      if (suspected !== null || !hasMoved || (gst === null && round >= TRIES.roundsMax)) return suspected;
      const timelyRounds = round - (gst?.round ?? round);
      if (gst !== null && timelyRounds >= TIMELY.turns * variant.setting.plan.replicas)
        return this.#counted(livelockIn(snapshot, gst.at, timelyRounds));
      const score = isTimely
        ? { depth: 0, name: `${timelyRounds}`, weight: TIMELY.growth ** timelyRounds }
        : forkScoreOf(cluster);
      archive.add({ snapshot, strategy }, { ...score, cell: fingerprintOf(cluster) });
    }
    return null;
  }

  /** A timely run can begin with the disorder that an asynchronous one has left. */
  #beginning({ setting, liars, forks }: Searched, isTimely: boolean): Reached {
    const earlier = isTimely ? forks.pick() : null;
    if (earlier !== null && !hasCommitted(earlier.snapshot)) return earlier;
    // With stakes, one heavy liar can do what several light ones can't.
    const count = setting.plan.stakes === undefined || liars === 0 ? liars : 1 + this.#random.below(liars);
    this.sizes = ascending(distinct([...this.sizes, setting.plan.replicas]));
    return { snapshot: beginningOf(setting, ascending(sampleLiars(this.#random, setting.plan, count))) };
  }

  /** A real replica often recovers, because it resends. So the simulator sees fewer and fewer of these runs. */
  #suspect(snapshot: Snapshot): Finding | null {
    return Number.isInteger(Math.sqrt(this.#suspicions++)) ? failing(scriptOf(snapshot)) : null;
  }

  #counted(found: Finding | null): Finding | null {
    if (found === null) this.unconfirmed += 1;
    return found;
  }

  #count({ liars, gst, steps, setting }: Snapshot, round: number): void {
    this.views += 1;
    this.deepest = Math.max(this.deepest, round);
    this.used.add("more-requests");
    if (liars.length > 0) this.used.add("liars");
    if (liars.length > 1) this.used.add("liars-together");
    if (setting.plan.stakes !== undefined) this.used.add("uneven-stakes");
    if (gst !== null) this.used.add("timely-order");
    if (steps.at(-1)?.[0]?.kind === "restart") this.used.add("restarts");
  }
}

function hasCommitted({ nodes, liars }: Snapshot): boolean {
  return nodes.some(({ id, dag }) => dag.committed > 0 && !liars.includes(id));
}

/** The time limit ends with the script. It proves nothing unless the real replicas have gone through these rounds. */
function livelockIn(end: Snapshot, gstMs: number, rounds: number): Finding | null {
  let hasExecuted = false;
  const { plan, violation, fruitlessViews } = simulate(timelyScriptOf(end, gstMs), (event) => {
    hasExecuted ||= event.kind === "executed" && !end.liars.includes(event.replica);
  });
  return violation !== null && !hasExecuted && fruitlessViews >= rounds - 1 ? { plan, violation, cycle: null } : null;
}

/** A fork needs a replica that commits a leader, and another one that decides about it later, and in another way. */
function forkScoreOf({ correct, round, liars, outcast }: DagCluster): Omit<Score, "cell"> {
  const committed = correct.map(({ dag }) => dag.committed);
  const most = Math.max(...committed);
  // A replica that has only slept has not decided in another way.
  const behind = correct.filter(({ dag }) => dag.committed < most).map(({ dag }) => dag.top - dag.committed);
  const undecided = Math.min(SCORE.undecidedMax, behind.length > 0 ? Math.max(...behind) : round - most);
  const weight = (1 + undecided) * (behind.length > 0 ? SCORE.loneCommit : 1);
  // Rare situations get a group of their own: a lone commit that has skipped a leader, and a liar as a later leader.
  const hasSkipped = correct.some(({ state }) => state.skipped > Math.min(...committed));
  const liarsTurn = range(SCORE.leadersAhead, most + 1).findIndex((each) => liars.includes(correct[0]?.leaderOf(each) ?? -1));
  const isAlone = behind.length > correct.length / 2;
  return {
    depth: round,
    name: `${outcast === null} ${behind.length} ${undecided} ${isAlone && [hasSkipped, liarsTurn]}`,
    weight,
  };
}

/** Who links to whom in the rounds that are not committed, as a hash. */
function fingerprintOf({ correct, liars }: DagCluster): number {
  let hash = liars[0] ?? -1;
  for (const { dag } of correct) {
    hash = Math.imul(hash, 31) + dag.committed;
    for (const { round, from, links } of dag.blocks.values()) {
      if (round <= dag.committed) continue;
      const shape = links.reduce((bits, link) => bits | (1 << link.from), 0) * 4099 + round * 67 + from;
      hash = (hash + Math.imul(shape, Math.imul(shape, 0x9e3779b1) >>> 7)) | 0;
    }
  }
  return hash;
}
