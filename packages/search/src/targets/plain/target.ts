// The guided search (driver/guided.ts) keeps an archive of states, and makes short *tries* from them. This file
// connects that loop to one-file protocols. They run on *plain nodes*, which are replicas without bytes, signatures or
// disks, so that a state of the cluster is cheap to copy.
//
// For each try, the loop's schedule chooses a *variant* of the cluster (variants.ts), a state and an adversary. The
// target lets that adversary play (adversaries/table.ts). It knows nothing about the protocol.
//
// Most states are *ordinary*: the network isn't timely yet, and the run isn't cut down to one decision. The tries that
// have led to a state are its *route*. A saved finding keeps its route, so that a later search can repeat those tries.
import type { Random } from "@bft/basics/random";
import { invariant, truthy } from "@bft/core";
import type { Pins } from "@bft/sim";
import type { Target, Try, Variant } from "../../driver/contract.ts";
import { FieldCounts } from "../../driver/field-counts.ts";
import type { Finding } from "../../driver/finding.ts";
import { ALL_LINKS_HEAL, type Freedoms, NO_DISKS, ONLY_IN_WHOLE_RUNS } from "../../driver/freedoms.ts";
import type { Allowed } from "../../driver/options.ts";
import type { Survey } from "../../driver/survey.ts";
import type { Shares } from "../../tuning/driver.ts";
import type { Tuning } from "../../tuning/table.ts";
import { type Adversary, isOrdinary } from "./adversaries/adversary.ts";
import { ADVERSARIES } from "./adversaries/table.ts";
import { beginningOf, Cluster, type Snapshot } from "./cluster.ts";
import { inspect as withAllCheckers } from "./confirm.ts";
import { countViews, Judge } from "./judge.ts";
import { offer as offerToArchive } from "./offer.ts";
import type { Roles } from "./setting.ts";
import { SmallSteps } from "./small-steps/small-steps.ts";
import { type Clusters, variantsOf } from "./variants.ts";

/** For each fault of the model (driver/freedoms.ts explains them): this target draws it, or why it can't. */
const FREEDOMS: Freedoms = {
  liars: "drawn",
  "stops-for-good": "drawn",
  "one-way-links": ALL_LINKS_HEAL,
  "timely-order": "drawn",
  "liars-together": "drawn",
  "uneven-stakes": "drawn",
  "postponed-timers": "drawn",
  "hurried-views": "drawn",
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

/**
 * After repeating the route of a saved finding, the search makes further tries from the states on that route. Those
 * tries name no adversary, and get one of these at random; `swings` is twice as likely as the others. Saved routes
 * repeat the draw, so the list must stay as it is.
 */
const FOR_UNNAMED_TRIES = ["smallSteps", "swings", "swings", "recovery", "game"];

/** Lets the adversaries play a one-file protocol. */
export class PlainTarget implements Target<Snapshot> {
  readonly freedoms = FREEDOMS;
  readonly variants: readonly Variant<Snapshot>[];
  readonly adversaries: Readonly<Record<string, Shares>>;
  /** These two are for the loop; driver/contract.ts explains them. */
  readonly pauseViews: number;
  readonly burst: number;
  readonly #table: readonly Adversary[];
  readonly #judge = new Judge();
  /** How often each field of the protocol's messages was lied about. */
  readonly #fields = new FieldCounts();
  /** The views that all tries have played. They are the clock of this search. */
  #views = 0;
  #nextInspection: number;

  /**
   * @param pins the options that the user has fixed, such as the protocol and f
   * @param allowed the faults that the user allows
   * @throws RangeError if the protocol is not of one file
   */
  constructor(pins: Pins, allowed: Allowed, tuning: Tuning, factories = ADVERSARIES) {
    const clusters = variantsOf(pins, allowed);
    const arena = { clusters, allowed, tuning, judge: this.#judge, fields: this.#fields };
    this.#table = truthy(factories.map((create) => create(arena)));
    this.adversaries = Object.fromEntries(this.#table.map(({ name, shares }) => [name, shares]));
    this.variants = this.#variantsFor(clusters, tuning);
    this.pauseViews = tuning.tries.pauseViews;
    this.burst = tuning.tries.burst;
    this.#nextInspection = tuning.tries.inspect.after;
  }

  get counts(): Pick<Survey, "fields"> {
    return { fields: this.#fields.rows };
  }

  /** This comes before `play`, so that the route of a finding records who has really played. */
  adversaryFor(from: Snapshot, scheduled: string): string {
    return this.#table.find((adversary) => adversary.claims?.(from, scheduled))?.name ?? scheduled;
  }

  play(from: Snapshot, attempt: Try<Snapshot>): Finding | null {
    const { setting, restarts } = from.roles;
    this.#views = Math.max(this.#views, attempt.views);
    // Hidden state is what a protocol keeps in its own variables, and not in `replica.remember()`. Snapshots lack it,
    // so nodes must then take fewer shortcuts. The variant with restarts exists only for such protocols.
    setting.hasHiddenState = this.#judge.hasHiddenState || restarts === true;

    const isNew = from.history === null && isOrdinary(from);
    if (isNew && setting.decidedBefore > 0) return this.#playAtLaterHeight(from, attempt);
    // Plain nodes notice only forks, crashes and stalls. So now and then, the simulator's checkers see a run.
    if (!isNew && isOrdinary(from) && attempt.views >= this.#nextInspection) {
      this.#nextInspection = attempt.views + attempt.tuning().tries.inspect.every;
      return attempt.inspect(withAllCheckers(from));
    }
    return this.#playAdversary(from, attempt, isNew);
  }

  /** One variant attacks the second height, so its new runs must first decide the first one. */
  #playAtLaterHeight(from: Snapshot, attempt: Try<Snapshot>): Finding | null {
    const steps = new SmallSteps(from, attempt.random, attempt.tuning());
    steps.reachHeight();
    const { ending, used, views } = steps.cluster;
    const start = steps.cluster.snapshot();
    countViews(attempt, start, used, views);
    if (ending !== null) return this.#judge.ending(attempt, ending, start);
    offerToArchive(attempt, start, true);
    return this.#playAdversary(start, attempt, true);
  }

  #playAdversary(from: Snapshot, attempt: Try<Snapshot>, isNew: boolean): Finding | null {
    const isInTable = (name: string) => Object.hasOwn(this.adversaries, name);
    const needsDraw = isOrdinary(from) && !isInTable(attempt.adversary ?? "");
    const name = needsDraw ? attempt.random.pick(FOR_UNNAMED_TRIES.filter(isInTable)) : attempt.adversary;
    const able = this.#table.filter((each) => each.applies(from));
    const adversary = able.find((each) => each.name === name) ?? able[0];
    invariant(adversary !== undefined, "some adversary can play from each state in the archive");
    return adversary.play(from, { ...attempt, isNew });
  }

  #variantsFor(clusters: Clusters, { tries, variants: shares }: Tuning): readonly Variant<Snapshot>[] {
    const sizeOf = ([roles]: readonly Roles[]) => roles?.setting.plan.replicas ?? 0;
    // The first variant is the smallest cluster.
    const fewest = sizeOf([...clusters.values()].flat());
    return [...clusters]
      .filter(([, allRoles]) => allRoles.length > 0)
      .map(([name, allRoles]) => {
        // Larger clusters begin later, so that a finding has as few replicas as possible. And a restart can matter only
        // if the protocol has variables that it would lose.
        const waitsFor = tries.viewsPerReplica * (sizeOf(allRoles) - fewest);
        const isReady = () => (name === "restarting" ? this.#judge.hasHiddenState : this.#views >= waitsFor);
        return {
          name,
          share: () => (isReady() ? shares[name] : 0),
          begin: (random) => beginningOf(drawRoles(allRoles, random, tries.liarFirst)),
        };
      });
  }
}

/** Chooses who lies in a new run. @param liarFirst the probability that the first leader is made a liar */
function drawRoles(allRoles: readonly Roles[], random: Random, liarFirst: number): Roles {
  const roles = random.pick(allRoles);
  if (!random.chance(liarFirst)) return roles;
  const cluster = new Cluster(beginningOf(roles), false);
  const [to = 0] = roles.correct;
  cluster.apply({ kind: "start", to, at: 0 });
  const leader = cluster.node(to).leader ?? -1;
  return random.pick(allRoles.filter(({ setting, liars }) => setting === roles.setting && liars.includes(leader))) ?? roles;
}
