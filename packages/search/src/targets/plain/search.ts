import { ascending, mostFaulty, stakeOf } from "@bft/core";
import { Random } from "@bft/lies";
import { type Pins, sampleWithin } from "@bft/sim";
import { Archive, pickWeighted } from "../../driver/archive.js";
import type { Finding } from "../../driver/finding.js";
import type { Freedom } from "../../driver/freedoms.js";
import { tuningWithout } from "../../driver/ideas.js";
import type { SampleOptions } from "../../driver/options.js";
import { Strategy } from "../../driver/strategy.js";
import { FOCUSED, LIVELOCKS, type Tuning, UNDISTURBED } from "../../driver/tuning.js";
import { AsynchronousView } from "./asynchronous.js";
import { beginningOf, leaderIn, type Snapshot } from "./cluster.js";
import {
  confirmEnding,
  confirmLivelock,
  confirmStall,
  hasHiddenState,
  inspect,
  isOpen,
  runWithoutFaults,
  stallViews,
} from "./confirm.js";
import { cellOf, fingerprintOf } from "./fingerprint.js";
import { scoreOf } from "./score.js";
import { type Roles, Setting } from "./setting.js";
import { Stalls } from "./stalls.js";
import { afterGst, awaitsTimer, SynchronousView, type TimerAttack } from "./synchronous.js";
import { type VariantName, variantsOf } from "./variants.js";

const FREEDOM_OF: Readonly<Record<TimerAttack, Freedom>> = { postpone: "postponed-timers", hurry: "hurried-views" };

/** Clusters of one kind, such as those without liars. `share` is their part of the tries. */
type Variant = Readonly<{
  allRoles: readonly Roles[];
  share: number;
  tries: Tuning["tries"];
  archive: Archive<Snapshot>;
  stalls: Stalls;
}>;

/**
 * The search view by view for protocols of one file (../README.md). It knows nothing about the protocol.
 * The same seed always gives the same search.
 */
export class ViewSearch {
  /** How many views have been played. */
  views = 0;
  /** The most views in one run. */
  deepest = 0;
  /** Runs that looked wrong, but that the ordinary simulator could not repeat. */
  unconfirmed = 0;
  /** The numbers of replicas that the search has begun to try. */
  sizes: readonly number[] = [];
  readonly used = new Set<Freedom>();
  readonly #tuning: Tuning;
  readonly #focused: Tuning;
  readonly #undisturbed: Tuning;
  readonly #forLivelocks: Tuning;
  readonly #random: Random;
  readonly #checksLiveness: boolean;
  readonly #crashes: number;
  readonly #variants: Variant[] = [];
  /** The variants that have not begun yet. */
  readonly #waiting: Map<VariantName, () => readonly Roles[]>;
  readonly #pauses = new Map<string, { readonly until: number; readonly refuted: number }>();
  #nextInspection: number;

  /** @throws RangeError if the protocol is not of one file */
  constructor(pins: Pins, { seed, liars, crashes, mayGrow = false, withoutIdeas }: SampleOptions) {
    const usual = new Setting(pins);
    const faults = mostFaulty(usual.plan);
    const lying = liars ?? (usual.protocol.toleratesLies ? faults : 0);
    this.#tuning = tuningWithout(withoutIdeas);
    this.#focused = tuningWithout(withoutIdeas, FOCUSED);
    this.#undisturbed = tuningWithout(withoutIdeas, UNDISTURBED);
    this.#forLivelocks = tuningWithout(withoutIdeas, LIVELOCKS);
    this.#random = new Random(seed, "view by view");
    // With more than f liars, no protocol promises progress.
    this.#checksLiveness = lying <= faults && pins.without?.includes("liveness") !== true;
    this.#crashes = crashes ?? Number.POSITIVE_INFINITY;
    this.#nextInspection = this.#tuning.tries.inspect.after;
    this.#waiting = variantsOf(usual, pins, lying, mayGrow);
    this.#beginVariants();
  }

  /** Plays a few views. Returns a finding that the ordinary simulator has confirmed, or null. */
  next(): Finding | null {
    const random = this.#random;
    const { newRun, inspect: inspection } = this.#tuning.tries;
    this.#beginVariants();
    for (const variant of this.#variants) {
      const stall = variant.stalls.promising();
      if (stall !== null) return this.#playSynchronous(variant, stall);
    }
    const variant = pickWeighted(random, this.#variants, ({ share }) => share) as Variant;
    const snapshot = random.chance(this.views < newRun.earlyViews ? newRun.early : newRun.late) ? null : variant.archive.pick();
    if (snapshot === null) return this.#playAsynchronous(variant, beginningOf(random.pick(variant.allRoles)));
    if (this.views >= this.#nextInspection) {
      this.#nextInspection = this.views + inspection.every;
      return inspect(snapshot);
    }
    if (!this.#checksLiveness || !random.chance(variant.tries.synchronous)) return this.#playAsynchronous(variant, snapshot);
    const stall = variant.stalls.pick();
    if (stall !== null) return this.#playSynchronous(variant, stall);
    return isOpen(snapshot) ? this.#playSynchronous(variant, afterGst(snapshot, this.#crashed(snapshot.roles))) : null;
  }

  #beginVariants(): void {
    for (const [name, allRoles] of this.#waiting) {
      if (this.views < this.#tuning.variants[name].from) continue;
      this.#waiting.delete(name);
      this.#addVariant(name, allRoles());
    }
  }

  #addVariant(name: VariantName, allRoles: readonly Roles[]): void {
    const { share } = this.#tuning.variants[name];
    if (share === 0 || allRoles.length === 0) return;
    const [archive, stalls] = [new Archive<Snapshot>(this.#random, this.#tuning), new Stalls(this.#random, this.#tuning)];
    const { tries } = name === "livelocks" ? this.#forLivelocks : this.#tuning;
    this.#variants.push({ allRoles, share, tries, archive, stalls });
    this.sizes = ascending(new Set([...this.sizes, ...allRoles.map(({ setting }) => setting.plan.replicas)]));
  }

  /** @param rollout how many undisturbed views are still to be played, with this one */
  #playAsynchronous(variant: Variant, from: Snapshot, rollout = 0): Finding | null {
    const random = this.#random;
    const { depthMax, rollouts } = variant.tries;
    const tuning = rollout > 0 ? this.#undisturbed : this.#drawTuning(variant, from);
    const view = new AsynchronousView(from, new Strategy(random, undefined, tuning));
    const { next, ending } = view.play();
    this.#count(next);
    if (ending === "undone") return null;
    if (ending !== null) return this.#suspect(ending, next, () => confirmEnding(next, ending));
    const depth = next.history?.depth ?? 0;
    if (depth > depthMax || next.roles.correct.every((id) => isDone(next, id))) return null;
    const score = scoreOf(next, this.#tuning.score);
    const isNew = variant.archive.add(next, { ...score, depth, cell: cellOf(fingerprintOf(next)) });
    if (rollout > 1) return this.#playAsynchronous(variant, next, rollout - 1);
    if (rollout === 0 && isNew && view.hasCollision && random.chance(rollouts.rate))
      return this.#playAsynchronous(variant, next, rollouts.views);
    return this.#lookForStall(variant, next, isNew);
  }

  #drawTuning({ tries }: Variant, { roles, nodes }: Snapshot): Tuning {
    const isEarly = roles.correct.some((id) => (nodes[id]?.executed.length ?? 0) < roles.setting.decidedBefore);
    if (isEarly && this.#random.chance(tries.undisturbed)) return this.#undisturbed;
    return this.#random.chance(tries.focus) ? this.#focused : this.#tuning;
  }

  /** Sometimes declares GST, with liars that attack the timers or are silent. */
  #lookForStall(variant: Variant, from: Snapshot, isNew: boolean): Finding | null {
    if (!this.#checksLiveness || !isOpen(from)) return null;
    const { tries } = this.#tuning;
    const { liars } = from.roles;
    const attack = liars.includes(leaderIn(from)) ? "postpone" : "hurry";
    if (isNew && liars.length > 0 && this.#random.chance(tries[attack]))
      return this.#playSynchronous(variant, afterGst(from, []), attack);
    const isChecked = this.#random.chance(isNew ? tries.recovery.ofNew : tries.recovery.ofKnown);
    return isChecked ? this.#checkRecovery(from, this.#crashed(from.roles)) : null;
  }

  #playSynchronous(variant: Variant, from: Snapshot, attack?: TimerAttack): Finding | null {
    const random = this.#random;
    const like = random.chance(this.#tuning.tries.reuseStall) ? random.pick(from.synchrony?.strategies ?? []) : undefined;
    const view = new SynchronousView(from, { strategy: new Strategy(random, like, this.#tuning), random, attack });
    const { next, ending } = view.play();
    const { ends = [], down = [], hurry = null } = next.synchrony ?? {};
    this.#count(next);
    this.used.add(attack === undefined ? "timely-order" : FREEDOM_OF[attack]);
    if (ending === "fork" || ending === "broke") return this.#suspect(ending, next, () => confirmEnding(next, ending));
    if (ending === "stuck") return this.#checkRecovery(next, down);
    // Hurried views are so short that two fit into one that is played.
    const failedViews =
      hurry === null ? ends.length : Math.max(ends.length, Math.min(2 * ends.length, next.view - hurry.ended - 1));
    const isLivelock = ending === "stalled" && failedViews >= stallViews(next.roles);
    if (ending !== "postponed" && (ending !== "stalled" || awaitsTimer(next))) return null;
    if (ending === "postponed" || isLivelock)
      return this.#checkRecovery(next, down) ?? this.#suspect("livelock", next, () => confirmLivelock(next));
    if (attack !== undefined) return hurry && this.#playSynchronous(variant, next, attack);
    variant.stalls.add(next, cellOf(fingerprintOf(next)));
    return null;
  }

  #checkRecovery(from: Snapshot, down: readonly number[]): Finding | null {
    if (!this.#checksLiveness || !isOpen(from)) return null;
    const { stalled, views } = runWithoutFaults(from, down);
    this.views += views;
    return stalled && this.#suspect("stall", from, () => confirmStall(from, down));
  }

  /** Liars and crashed replicas together are at most f. */
  #crashed({ setting, liars, correct }: Roles): readonly number[] {
    if (!this.#random.chance(this.#tuning.tries.stopForGood)) return [];
    const { plan } = setting;
    const down = sampleWithin(this.#random, plan, correct, plan.faults - stakeOf(plan, liars), this.#crashes);
    if (down.length > 0) this.used.add("stops-for-good");
    return down;
  }

  #count({ history, roles: { liars, setting } }: Snapshot): void {
    const { used } = this;
    this.views += 1;
    this.deepest = Math.max(this.deepest, history?.depth ?? 0);
    if (liars.length > 0) used.add("liars");
    if (liars.length > 1) used.add("liars-together");
    if (setting.plan.stakes !== undefined) used.add("uneven-stakes");
    if (setting.requests.length > 2) used.add("more-requests");
    if (!used.has("restarts") && history?.steps.some(({ kind }) => kind === "restart")) used.add("restarts");
  }

  #suspect(kind: string, snapshot: Snapshot, confirm: () => Finding | null): Finding | null {
    const pause = `${kind} ${snapshot.roles.restarts}`;
    const { until, refuted } = this.#pauses.get(pause) ?? { until: 0, refuted: 0 };
    if (this.views < until) return null;
    const found = confirm();
    if (found !== null) return found;
    this.unconfirmed += 1;
    this.#pauses.set(pause, { until: this.views + refuted * this.#tuning.tries.pauseViews, refuted: refuted + 1 });
    if (!this.#variants.some(({ allRoles }) => allRoles[0]?.restarts) && hasHiddenState(snapshot)) this.#addRestarts();
    return null;
  }

  /** What the search forgets between two views, a real replica forgets in a restart. So such runs can be repeated. */
  #addRestarts(): void {
    const allRoles = this.#variants[0]?.allRoles.map((roles) => ({ ...roles, restarts: true })) ?? [];
    this.#addVariant("restarting", allRoles);
  }
}

/** Whether the replica has executed all requests, or more batches than that should take. */
function isDone({ roles: { setting }, nodes }: Snapshot, id: number): boolean {
  const { executed = [] } = nodes[id] ?? {};
  const { requests, batches } = setting;
  return executed.length > requests.length || requests.every((_, i) => executed.some((batch) => batch === batches[i]));
}
