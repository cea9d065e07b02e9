import { affectsKind, type LinkImpairment, SOUND } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { Holds, type Place } from "../plan/holds.ts";
import { type Ids, type NetworkPlan, NO_FAULTS } from "../plan/plan.ts";
import { Passages } from "./passages.ts";
import type { Scheduler } from "./scheduler.ts";

/** When a message's first copy arrives (infinity if the link is clogged), or why the message is lost. */
export type Fate = number | string;

interface Lost {
  readonly kind: string;
  readonly view: number | undefined;
  /** The ids of lost messages about `view`. If such a message is sent again, it arrives. */
  readonly known: Set<string>;
}

interface About {
  readonly place?: Place;
  readonly name: string;
  readonly id: () => string;
  readonly view: () => unknown;
  /** The size of the message, and how many bytes can wait on its link. */
  readonly bytes?: number;
  readonly queueBytesMax?: number;
}

/** A `lose` action can name this instead of a kind of message. The link then loses every message about one view. */
export const ANY_MESSAGE = "message";

type Schedule = (due: number) => void;

interface Link {
  readonly random: Random;
  /** The share of the usual delay that a message takes. */
  readonly pace: number;
  cut: boolean;
  parted: boolean;
  lost: readonly Lost[];
  clogged: Schedule[] | null;
  impairment: LinkImpairment;
  /** The ids of all sent messages, if the plan has `once`. */
  readonly seen: Set<string>;
  /** To keep the order, the next message must not arrive before this time. */
  lastDue: number;
  /** The same for the kinds of message that the impairment singles out. Other kinds overtake it. */
  lastDueOfKind: number;
  /** The bytes that were sent and have not arrived. A real replica keeps them in the queue of the link. */
  queued: number;
}

const WORKING = { cut: false, parted: false, lost: [], clogged: null, impairment: SOUND };
const ECHO_MS_MAX = 10_000;
const OVERTAKEN_MS = 20;
/** A message to a fast process and its answer take less time than one other message. */
const FAST_PACE = 1 / 4;

const happens = ({ random }: Link, probability: number) => probability > 0 && random.chance(probability);

/** What a fault has done to a message. An `impaired` message has met the fault of a `link` order. */
export type MessageEffect = "cut" | "clogs" | "losses" | "drop" | "duplicate" | "echo" | "late" | "impaired";

/** The links between all simulated processes, and their faults. */
export interface Network {
  /**
   * Maps a sequence number to a time in ms. The first replica that executes this number is isolated for that time.
   */
  readonly isolations: Map<number, number>;
  readonly holds: Holds;
  readonly passages: Passages;
  /** Hears of each message that a fault affects. */
  onEffect?: (effect: MessageEffect, from: number, to: number, kind: string) => void;
  /** Calls `arrive` once for each copy that gets through. */
  send(from: number, to: number, kind: string, arrive: () => void, about?: About): Fate;
  /** The message takes `ms`. Later ones on its link wait for it. */
  sendSlowly(from: number, to: number, ms: number, arrive: () => void): number;
  cut(from: Ids, to: Ids, isPartition?: boolean): void;
  rejoin(from: Ids, to: Ids): void;
  /** For `ms`, no message from or to the process arrives, even if the message is already in transit. */
  isolate(process: number, ms: number): void;
  isIsolated(process: number): boolean;
  /** False if the link lets no message through at present. */
  isOpen(from: number, to: number): boolean;
  clog(from: Ids, to: Ids): void;
  lose(kind: string, from: Ids, to: Ids, view?: number): void;
  impair(from: Ids, to: Ids, impairment: LinkImpairment | null): void;
  healLinks(): void;
  heal(): void;
}

/**
 * Each link has its own random sequence. So if the shrinker removes a fault of one link, no other link changes.
 * @param fast the processes whose links are faster than the others, even after the faults
 */
export function networkOf(seed: number, processes: number, planned: NetworkPlan, scheduler: Scheduler, fast: Ids = []): Network {
  const links: (Link | undefined)[] = [];
  const isolated = new Map<number, number>();
  const holds = new Holds();
  const passages = new Passages();
  let plan = planned;

  function linkOf(from: number, to: number): Link {
    const index = from * processes + to;
    links[index] ??= {
      ...WORKING,
      pace: fast.includes(from) || fast.includes(to) ? FAST_PACE : 1,
      lastDue: 0,
      lastDueOfKind: 0,
      queued: 0,
      seen: new Set(),
      random: new Random(seed, `link ${from} ${to}`),
    };
    return links[index];
  }

  function between(from: Ids, to: Ids): readonly Link[] {
    return from.flatMap((a) => to.filter((b) => a !== b).map((b) => linkOf(a, b)));
  }

  /** Schedules one copy of a message. */
  function carry(link: Link, schedule: Schedule, impairment = SOUND, note?: (effect: MessageEffect) => void): number {
    if (link.clogged !== null) {
      note?.("clogs");
      link.clogged.push(schedule);
      return Number.POSITIVE_INFINITY;
    }
    const { delayMsMin, delayMsMax, late, lateMsMax, reorder } = plan;
    const { random } = link;
    const isLate = happens(link, late);
    if (isLate) note?.("late");
    const delay = isLate ? random.next() * lateMsMax : delayMsMin + random.next() * (delayMsMax - delayMsMin);
    const { delayMs, jitterMs, reorder: overtaken } = impairment;
    const extraMs = delayMs + (jitterMs > 0 ? random.next() * jitterMs : 0);
    const due = scheduler.now + link.pace * delay + extraMs;
    const isOvertaken = happens(link, overtaken);
    if (extraMs > 0 || isOvertaken) note?.("impaired");
    if (isOvertaken) {
      schedule(due + OVERTAKEN_MS);
      return due + OVERTAKEN_MS;
    }
    const last = impairment.kind === undefined ? "lastDue" : "lastDueOfKind";
    link[last] = reorder ? due : Math.max(due, link.lastDue, link[last]);
    schedule(link[last]);
    return link[last];
  }

  function healLinks(): void {
    isolated.clear();
    holds.clear();
    for (const link of links) {
      if (link === undefined) continue;
      const waiting = link.clogged ?? [];
      Object.assign(link, WORKING);
      for (const schedule of waiting) carry(link, schedule);
    }
  }

  return {
    isolations: new Map<number, number>(),
    holds,
    passages,
    sendSlowly(from, to, ms, arrive) {
      const link = linkOf(from, to);
      link.lastDue = Math.max(scheduler.now + ms, link.lastDue);
      scheduler.at(link.lastDue, arrive);
      return link.lastDue;
    },
    send(from: number, to: number, kind: string, arrive: () => void, about?: About): Fate {
      const name = about?.name ?? kind;
      const link = linkOf(from, to);
      const passage = passages.areCounted ? passages.next(from, to, name, about?.view()) : null;
      if (plan.once && about !== undefined && kind !== "request") {
        if (link.seen.has(about.id())) return "repeated";
        link.seen.add(about.id());
      }
      const note = (effect: MessageEffect) => this.onEffect?.(effect, from, to, name);
      const lose = (effect: MessageEffect, why: string) => {
        note(effect);
        return why;
      };
      if (link.cut || link.parted) return lose("cut", "the link is cut");
      const heldMs = about?.place === undefined ? 0 : holds.msFor(from, to, about.place);
      if (heldMs === Number.POSITIVE_INFINITY) return "the link loses it in this round";
      if (heldMs > 0) {
        scheduler.after(heldMs, arrive);
        return scheduler.now + heldMs;
      }
      const isLost = ({ kind: lost, view, known }: Lost) => {
        if (view === undefined) return lost === kind || lost === name;
        if ((lost !== ANY_MESSAGE && lost !== name) || about?.view() !== view || known.has(about.id())) return false;
        known.add(about.id());
        return true;
      };
      if (link.lost.some(isLost)) return lose("losses", `the link loses every ${name}`);
      const scripted = passage && passages.scripted(passage);
      const sentAt = scheduler.now;
      if (scripted) {
        for (const ms of scripted) scheduler.after(ms, arrive);
        return scripted.length === 0 ? "the script loses it" : sentAt + Math.min(...scripted);
      }
      const delays = passage && passages.note(passage, sentAt);
      const copy = (run: () => void) => (due: number) => {
        delays?.push(due - sentAt);
        scheduler.at(due, run);
      };
      const impairment = affectsKind(link.impairment, name) ? link.impairment : SOUND;
      if (happens(link, plan.drop)) return lose("drop", "dropped");
      if (happens(link, impairment.drop)) return lose("impaired", "dropped");
      const { bytes = 0, queueBytesMax = Number.POSITIVE_INFINITY } = about ?? {};
      if (link.queued + bytes > queueBytesMax) return "the link's queue is full";
      link.queued += bytes;
      const first = copy(() => {
        link.queued -= bytes;
        arrive();
      });
      const arrival = carry(link, first, impairment, note);
      const repeats = (effect: MessageEffect, probability: number) => {
        const isRepeated = happens(link, probability);
        if (isRepeated) note(effect);
        return isRepeated;
      };
      if (repeats("duplicate", plan.duplicate)) carry(link, copy(arrive), impairment);
      if (repeats("echo", plan.echo)) copy(arrive)(sentAt + link.random.next() * ECHO_MS_MAX);
      if (repeats("impaired", impairment.duplicate)) carry(link, copy(arrive), impairment);
      return arrival;
    },
    cut(from: Ids, to: Ids, isPartition = false): void {
      for (const link of between(from, to)) link[isPartition ? "parted" : "cut"] = true;
    },
    rejoin(from: Ids, to: Ids): void {
      for (const link of between(from, to)) link.parted = false;
    },
    isolate(process: number, ms: number): void {
      isolated.set(process, scheduler.now + ms);
    },
    isIsolated: (process: number): boolean => isolated.size > 0 && (isolated.get(process) ?? 0) > scheduler.now,
    isOpen(from, to) {
      const { cut, parted, clogged, impairment, lost } = linkOf(from, to);
      const losesAnyKind = lost.some(({ kind, view }) => kind === ANY_MESSAGE && view === undefined);
      const losesAll = losesAnyKind || plan.drop === 1 || (impairment.drop === 1 && impairment.kind === undefined);
      const isBlocked = cut || parted || clogged !== null || losesAll;
      return !isBlocked && !this.isIsolated(from) && !this.isIsolated(to);
    },
    clog(from: Ids, to: Ids): void {
      for (const link of between(from, to)) link.clogged ??= [];
    },
    lose(kind: string, from: Ids, to: Ids, view?: number): void {
      for (const link of between(from, to)) link.lost = [...link.lost, { kind, view, known: new Set() }];
    },
    impair(from: Ids, to: Ids, impairment: LinkImpairment | null): void {
      for (const link of between(from, to)) {
        if (impairment?.kind !== link.impairment.kind) link.lastDueOfKind = 0;
        link.impairment = impairment ?? SOUND;
        link.cut = false;
        if (impairment === null) Object.assign(link, { parted: false, lost: [] });
      }
    },
    healLinks,
    heal(): void {
      this.isolations.clear();
      passages.heal();
      plan = { delayMsMin: plan.delayMsMin, delayMsMax: plan.delayMsMax, ...NO_FAULTS };
      healLinks();
    },
  };
}
