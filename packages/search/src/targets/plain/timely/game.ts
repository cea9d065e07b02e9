import { mapFields, range } from "@bft/core";
import type { Try } from "../../../driver/contract.ts";
import { leaderIn, type Snapshot } from "../cluster.ts";
import { countViews } from "../judge.ts";
import { PlainNode } from "../node.ts";
import { INITIAL_STATE } from "../node-state.ts";
import type { Setting } from "../setting.ts";
import { type TimelyEnding, TimelyNetwork } from "./network.ts";
import { type Daring, NO_DARING, Spoiler } from "./spoiler.ts";
import { hasWayIn, type Play, runningIn, type Synchrony } from "./synchrony.ts";
import { sameAs, type Tactic, turned, varied } from "./tactic.ts";
import { votesBlindly } from "./withholder.ts";

/** One view of the game. */
export type Played = Readonly<{ next: Snapshot; ending: TimelyEnding }>;

/** A period of the leaders is looked for among so many turns of them. */
const TURNS_SEEN = 8;

/**
 * A timely view as a game. The adversary wins if the view ends without an execution, and takes back all other plays.
 * It first repeats what has won before, because a livelock needs the same moves again and again.
 */
export class Game {
  readonly #attempt: Try<Snapshot>;
  /** After so many views, the same replicas lead again. If their order has no period, it is the number of replicas. */
  readonly period: number;

  constructor(attempt: Try<Snapshot>, from: Snapshot) {
    this.#attempt = attempt;
    this.period = periodOfLeaders(from);
  }

  /** Tries new moves, alone or on top of a tactic that has won. Null if it loses each time. */
  explore(from: Snapshot): Played | null {
    const { random } = this.#attempt;
    const { timely } = this.#attempt.tuning();
    const { plays } = from.synchrony as Synchrony;
    const isOpening = plays.length === 0 && !hasWayIn(from) && timely.openings.length > 0;
    for (let count = 0; count < timely.plays; count++) {
      const last = plays.at(-1);
      // Another way to win the view before can leave the replicas in a worse state.
      const isRedone = last !== undefined && random.chance(timely.redo);
      const start = isRedone ? last.from : from;
      const known = isRedone ? sameAs(last) : random.chance(timely.reuse) ? this.#anyTactic(from) : null;
      const tactic = known && random.chance(timely.vary) ? varied(known, random, runningIn(from)) : known;
      const all = isOpening && count > 0 ? timely.openings : timely.darings;
      const darings = all.filter((each) => isPossible(each, from.roles.setting));
      const daring = { ...NO_DARING, ...mapFields(random.pick(darings), (rates) => random.pick(rates)) };
      const played = this.#play(start, tactic, daring);
      if (isWon(played)) return played;
    }
    return null;
  }

  /** Tries what has won at the same place in the order of leaders, and then what has won lately. */
  repeat(from: Snapshot): Played | null {
    const { plays } = from.synchrony as Synchrony;
    const hasMoves = ({ told, slowed }: Play) => told.length + slowed.length > 0;
    const inPlace = plays
      .filter(({ view }) => (from.view - view) % this.period === 0)
      .slice(-2)
      .reverse();
    const lately = plays
      .filter((play) => hasMoves(play) && !inPlace.includes(play))
      .slice(-2)
      .reverse();
    const isLedByLiar = !runningIn(from).includes(leaderIn(from));
    // A silent leader wins its view, too, so this lie would otherwise wait for a try that begins in such a view.
    if (isLedByLiar && lately.length === 0 && votesBlindly(from.roles.setting)) {
      const played = this.#play(from, null, { ...NO_DARING, withholds: 1 });
      if (isWon(played)) return played;
    }
    const tactics = [
      ...inPlace.map(sameAs),
      ...lately.slice(0, 1).map(sameAs),
      ...lately.map((play) => turned(play, leaderIn(from), runningIn(from), from.roles)),
      ...(isLedByLiar || lately.length === 0 ? [null] : []),
    ];
    for (const tactic of tactics) {
      const played = this.#play(from, tactic, NO_DARING);
      if (isWon(played)) return played;
    }
    return null;
  }

  #anyTactic(from: Snapshot): Tactic | null {
    const { random } = this.#attempt;
    const play = random.pick((from.synchrony as Synchrony).plays.filter(({ told, slowed }) => told.length + slowed.length > 0));
    if (play === undefined) return null;
    return random.pick([true, true, false]) ? turned(play, leaderIn(from), runningIn(from), from.roles) : sameAs(play);
  }

  #play(from: Snapshot, tactic: Tactic | null, daring: Daring): Played {
    const attempt = this.#attempt;
    const network = new TimelyNetwork(from, true);
    const played = network.play(new Spoiler(network, attempt.random, attempt.tuning(), tactic, daring));
    const told = played.next.synchrony?.plays.at(-1)?.told ?? [];
    countViews(attempt, played.next, network.cluster.used);
    attempt.used([
      "timely-order",
      told.some(({ cue }) => cue.kind === "before-timer") && "postponed-timers",
      told.some(({ cue }) => cue.kind === "enters") && "hurried-views",
    ]);
    return played;
  }
}

function isPossible(daring: object, setting: Setting): boolean {
  if ("boasts" in daring) return setting.hasEvidence;
  return !("withholds" in daring) || votesBlindly(setting);
}

const periods = new WeakMap<Setting, number>();

function periodOfLeaders({ roles: { setting } }: Snapshot): number {
  const period = periods.get(setting) ?? periodIn(setting);
  periods.set(setting, period);
  return period;
}

function periodIn(setting: Setting): number {
  const { replicas } = setting.plan;
  const node = new PlainNode(setting, 0, INITIAL_STATE);
  const leaders = range(TURNS_SEEN * replicas, 1).map((view) => node.leaderOf(view, 1));
  const isPeriod = (views: number) => leaders.slice(views).every((leader, i) => leader !== null && leader === leaders[i]);
  return range(leaders.length >> 1, 1).find(isPeriod) ?? replicas;
}

function isWon({ ending, next }: Played): boolean {
  return next.brokenInvariants.length > 0 || (ending !== "executed" && ending !== "undone" && ending !== "finished");
}
