import type { Random } from "@bft/basics/random";
import { without } from "@bft/core";
import type { Pins } from "@bft/sim";
import type { Target, Try, Variant } from "../../driver/contract.js";
import { FieldCounts } from "../../driver/field-counts.js";
import type { Finding } from "../../driver/finding.js";
import { type Freedoms, NO_DISKS, ONLY_IN_WHOLE_RUNS } from "../../driver/freedoms.js";
import type { Allowed } from "../../driver/options.js";
import type { Survey } from "../../driver/survey.js";
import type { Shares } from "../../tuning/driver.js";
import type { Tuning } from "../../tuning/table.js";
import { countOf } from "./ballots.js";
import { beginningOf, Cluster, type Snapshot } from "./cluster.js";
import { hasHiddenState, inspect } from "./confirm.js";
import { declaredFields } from "./false-fields/paths.js";
import { afterSweep, falseProposals } from "./false-fields/sweep.js";
import { UntriedFields } from "./false-fields/untried.js";
import { countViews, Judge } from "./judge.js";
import { offer } from "./offer.js";
import { ForkTries, LATE_SWINGS } from "./overturn/tries.js";
import type { Roles } from "./setting.js";
import { SmallSteps } from "./small-steps/small-steps.js";
import { StallTries } from "./timely/tries.js";
import { variantsOf } from "./variants.js";

const FREEDOMS: Freedoms = {
  liars: "drawn",
  "stops-for-good": "drawn",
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

/** Plays protocols of one file on plain nodes. It knows nothing about the protocol. */
export class PlainTarget implements Target<Snapshot> {
  readonly freedoms = FREEDOMS;
  readonly variants: readonly Variant<Snapshot>[];
  readonly adversaries: Readonly<Record<string, Shares>>;
  readonly pauseViews: number;
  readonly burst: number;
  readonly #judge = new Judge();
  readonly #fields = new FieldCounts();
  readonly #untried: UntriedFields;
  readonly #stalls: StallTries;
  readonly #forks: ForkTries;
  /** The sets of liars with stakes whose silence is still to be tried. Chance would take long to draw each. */
  readonly #unsilenced: Roles[];
  #nextInspection: number;
  #views = 0;
  #swingsWithRestarts = 0;
  /** The checkers see the first such run at once, because the way from there to a fork can be long. */
  #hasShownDoubleVote = false;

  /** @throws RangeError if the protocol is not of one file */
  constructor(pins: Pins, allowed: Allowed, { tries, variants, adversaries, falseFields: { extraSweeps } }: Tuning) {
    this.pauseViews = tries.pauseViews;
    this.burst = tries.burst;
    this.#stalls = new StallTries(allowed, this.#judge);
    this.#forks = new ForkTries(this.#judge);
    this.#nextInspection = tries.inspect.after;
    const clusters = variantsOf(pins, allowed);
    const setting = [...clusters.values()].flat().find(canFalsifyFields)?.setting;
    const fields = setting === undefined ? [] : declaredFields(setting.table, setting.forgeable);
    this.#fields.declare(fields);
    this.#untried = new UntriedFields(fields, this.#fields, extraSweeps);
    const { recovery, game, falseFields, ...forForks } = adversaries;
    this.adversaries = { ...forForks, ...(allowed.checksLiveness && { recovery, game }), ...(setting && { falseFields }) };
    this.#unsilenced = [...(clusters.get("unevenStakes") ?? [])];
    const sizeOf = ([roles]: readonly Roles[]) => roles?.setting.plan.replicas ?? 0;
    const fewest = sizeOf([...clusters.values()].flat());
    this.variants = [...clusters]
      .filter(([, allRoles]) => allRoles.length > 0)
      .map(([name, allRoles]) => {
        const waitsFor = tries.viewsPerReplica * (sizeOf(allRoles) - fewest);
        const isReady = () => (name === "restarting" ? this.#judge.hasHiddenState : this.#views >= waitsFor);
        return {
          name,
          share: () => (isReady() ? variants[name] : 0),
          begin: (random) => beginningOf(drawRoles(allRoles, random, tries.liarFirst)),
        };
      });
  }

  get counts(): Pick<Survey, "fields"> {
    return { fields: this.#fields.rows };
  }

  adversaryFor(from: Snapshot, scheduled: string | undefined): string | undefined {
    if (scheduled === "swings" && from.roles.restarts === true) {
      this.#swingsWithRestarts += 1;
      return this.#swingsWithRestarts % 2 === 0 ? LATE_SWINGS : scheduled;
    }
    // A sweep goes on with small steps, so those lose little if it takes their try.
    const canSweep = scheduled === "smallSteps" && from.isRewound !== true && canFalsifyFields(from.roles);
    return canSweep && this.#untried.claim(from) ? "falseFields" : scheduled;
  }

  play(from: Snapshot, attempt: Try<Snapshot>): Finding | null {
    this.#views = Math.max(this.#views, attempt.views);
    from.roles.setting.hasHiddenState = this.#judge.hasHiddenState || from.roles.restarts === true;
    if (from.synchrony !== null) return this.#stalls.spoil(attempt, from);
    if (from.isRewound === true) return this.#overturn(attempt, from);
    if (from.history !== null && attempt.views >= this.#nextInspection) {
      this.#nextInspection = attempt.views + attempt.tuning().tries.inspect.every;
      return attempt.inspect(inspect(from));
    }
    const isNew = from.history === null;
    if (!isNew || from.roles.setting.decidedBefore === 0) return this.#playAdversary(attempt, from, isNew);
    const steps = new SmallSteps(from, attempt.random, attempt.tuning());
    steps.reachHeight();
    const { ending, used, views } = steps.cluster;
    const start = steps.cluster.snapshot();
    countViews(attempt, start, used, views);
    if (ending !== null) return this.#judge.ending(attempt, ending, start);
    offer(attempt, start, true);
    return this.#playAdversary(attempt, start, isNew);
  }

  /** @param isNew whether nothing has happened yet at the height that the variant is about */
  #playAdversary(attempt: Try<Snapshot>, from: Snapshot, isNew: boolean): Finding | null {
    if (attempt.adversary === LATE_SWINGS) return this.#forks.begin(attempt, from, isNew);
    const names = Object.keys(this.adversaries);
    // A route that names no adversary is older than `falseFields`, and must draw what it drew then.
    const name = names.find((each) => each === attempt.adversary) ?? attempt.random.pick(without(names, "falseFields"));
    switch (name as keyof Tuning["adversaries"]) {
      case "smallSteps":
        return this.#takeSmallSteps(attempt, from);
      case "swings":
      case "overturn":
        return this.#forks.begin(attempt, from, isNew);
      case "falseFields":
        return this.#sweep(attempt, from);
      case "recovery":
        return this.#checkRecovery(attempt, from);
      case "game":
        return from.history === null ? this.#stalls.spoilFromStart(attempt, from) : this.#stalls.spoil(attempt, from);
    }
  }

  #overturn(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    if (attempt.adversary !== "falseFields" || !canFalsifyFields(from.roles)) return this.#forks.overturn(attempt, from);
    return this.#forks.overturn(attempt, from, falseProposals(attempt.random, attempt.tuning(), this.#fields));
  }

  /** Small steps show what follows from the lie. */
  #sweep(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    const cluster = canFalsifyFields(from.roles) ? afterSweep(from, attempt.random, attempt.tuning(), this.#fields) : null;
    if (cluster === null) return this.#takeSmallSteps(attempt, from);
    const deceived = cluster.snapshot();
    if (cluster.ending === null) return this.#takeSmallSteps(attempt, deceived);
    countViews(attempt, deceived, cluster.used);
    return this.#judge.ending(attempt, cluster.ending, deceived);
  }

  #checkRecovery(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    if (from.history === null) return this.#stalls.checkSilence(attempt, from.roles);
    // A recalled try has no views, and must play its own route.
    const silent = attempt.views > 0 ? this.#unsilenced.pop() : undefined;
    return (
      this.#stalls.checkRecovery(attempt, from) ?? (silent === undefined ? null : this.#stalls.checkSilence(attempt, silent))
    );
  }

  #takeSmallSteps(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    const { random } = attempt;
    const tuning = attempt.tuning();
    const steps = new SmallSteps(from, random, tuning);
    const { cluster } = steps;
    const states = [...steps.play()];
    for (const state of states) offer(attempt, state, state === states.at(-1));
    const end = cluster.snapshot();
    countViews(attempt, end, cluster.used, cluster.views);
    if (cluster.ending !== null) return this.#judge.ending(attempt, cluster.ending, end);

    const keepsDecision = random.chance(tuning.overturn.rewoundViews / (end.history?.depth ?? 1));
    if (keepsDecision && end.decision !== from.decision) this.#forks.keepDecision(attempt, end);
    const [sampled, replays] = [cluster.node(random.pick(from.roles.correct)), random.chance(tuning.tries.probe)];
    this.#judge.hasHiddenState ||= sampled.reliesOnVariables() || (replays && hasHiddenState(end));
    if (!this.#hasShownDoubleVote && cluster.used.has("restarts") && countOf(end).hasDoubleVote) {
      this.#hasShownDoubleVote = true;
      return attempt.inspect(inspect(end));
    }
    return this.#judge.invariants(attempt, end);
  }
}

/** An inferred table grows during the search, so it can't say which fields exist. */
function canFalsifyFields({ liars, setting }: Roles): boolean {
  return liars.length > 0 && setting.observed === null;
}

function drawRoles(allRoles: readonly Roles[], random: Random, liarFirst: number): Roles {
  const roles = random.pick(allRoles);
  if (!random.chance(liarFirst)) return roles;
  const cluster = new Cluster(beginningOf(roles), false);
  const [to = 0] = roles.correct;
  cluster.apply({ kind: "start", to, at: 0 });
  const leader = cluster.node(to).leader ?? -1;
  return random.pick(allRoles.filter(({ setting, liars }) => setting === roles.setting && liars.includes(leader))) ?? roles;
}
