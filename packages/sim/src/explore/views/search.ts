import { range, without } from "@bft/core";
import { Random } from "../../base/random.js";
import type { Pins } from "../../plan/option-list.js";
import { Archive, pickWeighted } from "../archive.js";
import type { Finding } from "../finding.js";
import { Tactic } from "../tactic.js";
import { awaitsTimer, CalmView, calmed } from "./calm.js";
import {
  confirmAlarm,
  confirmEnding,
  confirmLivelock,
  confirmStall,
  hasHiddenState,
  inspect,
  isOpen,
  leftAlone,
  stallViews,
} from "./confirm.js";
import { cellOf, portraitOf } from "./likeness.js";
import { RoughView } from "./rough.js";
import { beginningOf, type Situation } from "./scene.js";
import { type Cast, Setting } from "./setting.js";
import { Stalls } from "./stalls.js";
import { tensionOf } from "./tension.js";

/** The most views before the network becomes timely. */
const ROUGH_VIEWS_MAX = 14;
/** The share of the tries in which an adversary delays a timely cluster. */
const FOR_LIVELOCKS = 0.3;
/** The share of the other tries that play the last view of a situation again, with a few changes. */
const VARIED = 0.35;
/** The checkers see one run after this many views, but none in the beginning, when a fork would tell more. */
const INSPECTED = { every: 1_500, after: 15_000 };
/** After each suspicion that the simulator refutes, it gets no further one of that kind for this many more views. */
const PAUSE_VIEWS = 300;
/** This suspicion is only a guess, because the search does not know which votes decide. It is often wrong. */
const ALARMING = "alarming";

export interface ViewOptions {
  readonly seed: number;
  /** By default f, or none if the protocol tolerates only crashes. Some runs have no liars anyway. */
  readonly liars?: number | undefined;
  /** The most correct replicas that stop for good. By default, so many that f replicas are faulty. */
  readonly crashes?: number | undefined;
}

/** A situation, and the view that has led to it. */
type Reached = Readonly<{ situation: Situation; from: Situation; tactic: Tactic }>;

/** Clusters of one size and with one number of liars. `share` is their part of the time. */
type Front = Readonly<{ casts: readonly Cast[]; share: number; archive: Archive<Reached>; stalls: Stalls }>;

/**
 * A search in which one step is a whole view (docs/explore.md). It knows nothing about the protocol.
 * The same seed always gives the same search.
 */
export class ViewSearch {
  /** How many views have been played. */
  views = 0;
  /** The most views in one run. */
  deepest = 0;
  /** Runs that looked wrong, but that the ordinary simulator could not repeat. */
  unconfirmed = 0;
  /** The numbers of replicas that the search tries. */
  readonly sizes: readonly number[];
  readonly #random: Random;
  readonly #checksLiveness: boolean;
  readonly #crashes: number;
  readonly #fronts: Front[];
  readonly #pauses = new Map<string, { readonly until: number; readonly refuted: number }>();
  #nextInspection = INSPECTED.after;

  /** @throws RangeError if the protocol has no certificates */
  constructor(pins: Pins, { seed, liars, crashes }: ViewOptions) {
    const random = new Random(seed, "view by view");
    const usual = new Setting(pins);
    const { replicas, faults } = usual.plan;
    const lying = liars ?? (usual.protocol.toleratesLies ? faults : 0);
    const front = (settings: readonly Setting[], count: number, share: number) => {
      const casts = settings.flatMap((setting) => castsOf(setting, count));
      return frontOf(casts, share, random);
    };
    // A wrong quorum can be right for the smallest cluster.
    const larger = pins.replicas === undefined ? [1, 2].flatMap((more) => possible({ ...pins, replicas: replicas + more })) : [];
    const pipelined = usual.module.window === true ? possible({ ...pins, pipeline: 2 }) : [];
    const fronts = [
      front([usual], lying, 0.6),
      front(lying > 0 ? [usual] : [], 0, 0.25),
      front(larger, lying, 0.15),
      front(pipelined, lying, 0.2),
    ];
    this.#fronts = fronts.filter(({ casts }) => casts.length > 0);
    this.sizes = [usual, ...larger].map(({ plan }) => plan.replicas);
    this.#random = random;
    // With more than f liars, no protocol promises progress.
    this.#checksLiveness = lying <= faults && pins.without?.includes("liveness") !== true;
    this.#crashes = crashes ?? faults;
  }

  /** Plays a few views. Returns a finding that the ordinary simulator has confirmed, or null. */
  next(): Finding | null {
    const random = this.#random;
    for (const front of this.#fronts) {
      const stall = front.stalls.promising();
      if (stall !== null) return this.#playCalm(front, stall);
    }
    const front = pickWeighted(random, this.#fronts, ({ share }) => share) as Front;
    const known = random.chance(this.views < 10_000 ? 0.15 : 0.05) ? null : front.archive.pick();
    if (known === null) return this.#playRough(front, beginningOf(random.pick(front.casts)));
    const { situation } = known;
    if (this.views >= this.#nextInspection) {
      this.#nextInspection = this.views + INSPECTED.every;
      return inspect(situation);
    }
    if (!this.#checksLiveness || !random.chance(FOR_LIVELOCKS))
      return random.chance(VARIED) ? this.#playRough(front, known.from, known.tactic) : this.#playRough(front, situation);
    const stall = front.stalls.pick();
    if (stall !== null) return this.#playCalm(front, stall);
    return isOpen(situation) ? this.#playCalm(front, calmed(situation, this.#crashed(situation.cast))) : null;
  }

  #playRough({ archive }: Front, from: Situation, like?: Tactic): Finding | null {
    const tactic = new Tactic(this.#random, like);
    const { next, ending } = new RoughView(from, tactic).play();
    this.#count(next);
    if (ending === "spoiled") return null;
    if (ending !== null) return this.#suspect(ending, next, () => confirmEnding(next, ending));
    const isOver = next.cast.correct.every((id) => (next.actors[id]?.executed.length ?? 0) >= 3 || hasAnswered(next, id));
    const depth = next.trail?.depth ?? 0;
    if (isOver || depth > ROUGH_VIEWS_MAX) return null;
    const tension = tensionOf(next);
    const isNew = archive.add({ situation: next, from, tactic }, { ...tension, depth, cell: cellOf(portraitOf(next)) });
    if (isNew && tension.isAlarming) return this.#suspect(ALARMING, next, () => confirmAlarm(next));
    return this.#random.chance(isNew ? 0.4 : 0.03) ? this.#leaveAlone(next, this.#crashed(next.cast)) : null;
  }

  #playCalm({ stalls }: Front, from: Situation): Finding | null {
    const random = this.#random;
    const tactic = new Tactic(random, random.chance(0.6) ? random.pick(from.calm?.tactics ?? []) : undefined);
    const { next, ending } = new CalmView(from, { tactic, random }).play();
    const { ends = [], down = [] } = next.calm ?? {};
    this.#count(next);
    if (ending === "fork" || ending === "broke") return this.#suspect(ending, next, () => confirmEnding(next, ending));
    if (ending === "stuck") return this.#leaveAlone(next, down);
    if (ending !== "stalled" || awaitsTimer(next)) return null;
    if (ends.length >= stallViews(next.cast))
      return this.#leaveAlone(next, down) ?? this.#suspect("livelock", next, () => confirmLivelock(next));
    stalls.add(next, cellOf(portraitOf(next)));
    return null;
  }

  #leaveAlone(from: Situation, down: readonly number[]): Finding | null {
    if (!this.#checksLiveness || !isOpen(from)) return null;
    const { stalled, views } = leftAlone(from, down);
    this.views += views;
    return stalled && this.#suspect("stall", from, () => confirmStall(from, down));
  }

  /** Liars and crashed replicas together are at most f. */
  #crashed({ setting, liars, correct }: Cast): readonly number[] {
    return this.#random.chance(0.5)
      ? this.#random.sample(correct, Math.min(this.#crashes, setting.plan.faults - liars.length))
      : [];
  }

  #count({ trail }: Situation): void {
    this.views += 1;
    this.deepest = Math.max(this.deepest, trail?.depth ?? 0);
  }

  #suspect(kind: string, situation: Situation, confirm: () => Finding | null): Finding | null {
    const pause = `${kind} ${situation.cast.restarts}`;
    const { until, refuted } = this.#pauses.get(pause) ?? { until: 0, refuted: 0 };
    if (this.views < until) return null;
    const found = confirm();
    if (found !== null) return found;
    if (kind !== ALARMING) this.unconfirmed += 1;
    this.#pauses.set(pause, { until: this.views + refuted * PAUSE_VIEWS, refuted: refuted + 1 });
    if (!this.#fronts.some(({ casts }) => casts[0]?.restarts) && hasHiddenState(situation)) this.#addRestarts();
    return null;
  }

  /** What the search forgets between two views, a real replica forgets in a restart. So such runs can be repeated. */
  #addRestarts(): void {
    const casts = this.#fronts[0]?.casts.map((cast) => ({ ...cast, restarts: true })) ?? [];
    this.#fronts.push(frontOf(casts, 1, this.#random));
  }
}

function frontOf(casts: readonly Cast[], share: number, random: Random): Front {
  return { casts, share, archive: new Archive<Reached>(random), stalls: new Stalls(random) };
}

function hasAnswered({ cast: { setting }, actors }: Situation, id: number): boolean {
  return setting.requests.every((_, i) => actors[id]?.executed.some((batch) => batch === setting.batches[i]));
}

/** No setting if the protocol refuses these options. */
function possible(pins: Pins): readonly Setting[] {
  try {
    return [new Setting(pins)];
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
}

function castsOf(setting: Setting, count: number): readonly Cast[] {
  const ids = range(setting.plan.replicas);
  const choices = range(2 ** ids.length).map((bits) => ids.filter((id) => (bits >> id) & 1));
  return choices.filter(({ length }) => length === count).map((liars) => ({ setting, liars, correct: without(ids, ...liars) }));
}
