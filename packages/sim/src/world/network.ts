import { type LinkImpairment, SOUND } from "../faults.js";
import { type NetworkPlan, NO_FAULTS } from "../plan/plan.js";
import { Random } from "../random.js";
import type { Scheduler } from "./scheduler.js";

/** The time at which a message's first copy arrives (infinity if the link is clogged), or the reason why it is lost. */
export type Fate = number | string;

/** The messages that a link loses: those of one kind, or only those about one view. */
interface Lost {
  readonly kind: string;
  readonly view: number | undefined;
  /** The messages about this view that the link has lost. If they are sent again, they arrive. */
  readonly known: Set<string>;
}

/** A message's name, id and view, in the terms of the protocol's author. */
interface About {
  readonly name: string;
  readonly id: () => string;
  readonly view: () => unknown;
}

/** Stands for all kinds, if a link loses the messages about one view. */
export const ANY_MESSAGE = "message";

interface Link {
  readonly random: Random;
  cut: boolean;
  parted: boolean;
  lost: readonly Lost[];
  /** The waiting messages, or null if the link isn't clogged. */
  clogged: (() => void)[] | null;
  impairment: LinkImpairment;
  /** The ids of all messages that were sent on this link. Used only if the plan has `once`. */
  readonly seen: Set<string>;
  /** The arrival time of the most recently sent message that was not held back. */
  lastDue: number;
}

const WORKING = { cut: false, parted: false, lost: [], clogged: null, impairment: SOUND, lastDue: 0 };
/** The longest time after which an old copy of a message arrives. */
const ECHO_MS_MAX = 10_000;
/** How long a message is held back so that later ones can overtake it. */
const OVERTAKEN_MS = 20;

export const WHOLE: NetworkPlan = { delayMsMin: 1, delayMsMax: 5, ...NO_FAULTS };

export type Network = ReturnType<typeof networkOf>;

/** Each link has its own random sequence, so removing part of the plan changes only the links affected by that part. */
export function networkOf(seed: number, processes: number, planned: NetworkPlan, scheduler: Scheduler) {
  const links: (Link | undefined)[] = [];
  const isolated = new Map<number, number>();
  let plan = planned;

  function linkOf(from: number, to: number): Link {
    const index = from * processes + to;
    links[index] ??= { ...WORKING, seen: new Set(), random: new Random(seed, `link ${from} ${to}`) };
    return links[index];
  }

  function between(from: readonly number[], to: readonly number[]): readonly Link[] {
    return from.flatMap((a) => to.filter((b) => a !== b).map((b) => linkOf(a, b)));
  }

  function carry(link: Link, arrive: () => void): number {
    if (link.clogged !== null) {
      link.clogged.push(arrive);
      return Number.POSITIVE_INFINITY;
    }
    const { delayMsMin, delayMsMax, late, lateMsMax, reorder } = plan;
    const { random } = link;
    const delay =
      late > 0 && random.chance(late) ? random.next() * lateMsMax : delayMsMin + random.next() * (delayMsMax - delayMsMin);
    const { delayMs, jitterMs, reorder: overtaken } = link.impairment;
    const extraMs = delayMs + (jitterMs > 0 ? random.next() * jitterMs : 0);
    const due = scheduler.now + delay + extraMs;
    if (overtaken > 0 && random.chance(overtaken)) {
      scheduler.at(due + OVERTAKEN_MS, arrive);
      return due + OVERTAKEN_MS;
    }
    link.lastDue = reorder ? due : Math.max(due, link.lastDue);
    scheduler.at(link.lastDue, arrive);
    return link.lastDue;
  }

  function mend(): void {
    isolated.clear();
    for (const link of links) {
      if (link === undefined) continue;
      link.cut = link.parted = false;
      link.lost = [];
      link.impairment = SOUND;
      const waiting = link.clogged ?? [];
      link.clogged = null;
      for (const arrive of waiting) carry(link, arrive);
    }
  }

  return {
    /** For how long the first replica that executes a batch will be isolated, by the number of the batch. */
    isolations: new Map<number, number>(),
    /**
     * Sends one message, and calls `arrive` once for each copy that gets through.
     */
    send(from: number, to: number, kind: string, arrive: () => void, about?: About): Fate {
      const name = about?.name ?? kind;
      const link = linkOf(from, to);
      if (plan.once && about !== undefined && kind !== "request") {
        if (link.seen.has(about.id())) return "repeated";
        link.seen.add(about.id());
      }
      if (link.cut || link.parted) return "the link is cut";
      const isLost = ({ kind: lost, view, known }: Lost) => {
        if (view === undefined) return lost === kind || lost === name;
        if ((lost !== ANY_MESSAGE && lost !== name) || about?.view() !== view || known.has(about.id())) return false;
        known.add(about.id());
        return true;
      };
      if (link.lost.some(isLost)) return `the link loses every ${name}`;
      const { drop, duplicate, echo } = plan;
      const { random, impairment } = link;
      if (drop > 0 && random.chance(drop)) return "dropped";
      if (impairment.drop > 0 && random.chance(impairment.drop)) return "dropped";
      const arrival = carry(link, arrive);
      if (duplicate > 0 && random.chance(duplicate)) carry(link, arrive);
      if (echo > 0 && random.chance(echo)) scheduler.at(scheduler.now + random.next() * ECHO_MS_MAX, arrive);
      if (impairment.duplicate > 0 && random.chance(impairment.duplicate)) carry(link, arrive);
      return arrival;
    },
    cut(from: readonly number[], to: readonly number[], isPartition = false): void {
      for (const link of between(from, to)) link[isPartition ? "parted" : "cut"] = true;
    },
    /** For `ms`, the process neither gets nor sends anything. Its messages that are still in transit are lost, too. */
    isolate(process: number, ms: number): void {
      isolated.set(process, scheduler.now + ms);
    },
    isIsolated: (process: number): boolean => isolated.size > 0 && (isolated.get(process) ?? 0) > scheduler.now,
    clog(from: readonly number[], to: readonly number[]): void {
      for (const link of between(from, to)) link.clogged ??= [];
    },
    lose(kind: string, from: readonly number[], to: readonly number[], view?: number): void {
      for (const link of between(from, to)) link.lost = [...link.lost, { kind, view, known: new Set() }];
    },
    impair(from: readonly number[], to: readonly number[], impairment: LinkImpairment | null): void {
      for (const link of between(from, to)) {
        link.impairment = impairment ?? SOUND;
        link.cut = false;
        if (impairment === null) Object.assign(link, { parted: false, lost: [] });
      }
    },
    mend,
    /** From now on, no message is lost, duplicated or late. The usual delays stay the same. */
    heal(): void {
      this.isolations.clear();
      plan = { ...WHOLE, delayMsMin: plan.delayMsMin, delayMsMax: plan.delayMsMax };
      mend();
    },
  };
}
