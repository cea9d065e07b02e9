import type { Random } from "@bft/basics/random";
import { getOrCreate } from "@bft/core";
import {
  type Attack,
  type ClassicMessage,
  hasSignatures,
  inboxOf,
  isSameTold,
  newlyTold,
  type Opening,
  roundsOf,
  seatsOf,
  signaturesIn,
  signaturesOfLiars,
  type Told,
  timingOf,
  type Value,
} from "@bft/core/classics";
import { Vocabulary } from "./liar.ts";
import { type CorrectReplica, harmsOf, hasCrashed, replicaAfter, type Task, type Work } from "./task.ts";
import { attackOf, firstTurn, nextTurn, senderGroupsOf, type Turn } from "./turn.ts";

/** Each sample draws one chance from each list. Lies that are drawn one by one would cancel each other out. */
const CHANCES = {
  /** That the liars say nothing before a certain round. A late lie leaves no time to pass it on. */
  waits: [0, 1],
  /** That they change, from round to round, which value they tell a replica. */
  wavers: [0, 1],
  /** That they tell a replica nothing in a round, or without rounds, nothing of one kind. */
  shuns: [0, 0.3, 0.7],
  /** That a lie ignores all this. */
  strays: [0, 0, 0.1, 1],
};

/** One random run, in which the liars act together. */
export class Sample {
  readonly #task: Task;
  readonly #opening: Opening;
  readonly #random: Random;
  readonly #firstLoudRound: number;
  readonly #wavers: boolean;
  readonly #shuns: number;
  readonly #strays: number;
  readonly #favourites = new Map<string, Value>();
  readonly #shunned = new Map<string, boolean>();
  readonly #sent: Told[] = [];
  #vocabulary: Vocabulary;
  readonly #choose = (count: number) => this.#random.below(count);

  constructor(task: Task, opening: Opening, random: Random) {
    this.#task = task;
    this.#opening = opening;
    this.#random = random;
    this.#firstLoudRound = random.chance(random.pick(CHANCES.waits)) ? random.below(roundsOf(task.classic, opening) + 1) : 0;
    this.#wavers = random.chance(random.pick(CHANCES.wavers));
    this.#shuns = random.pick(CHANCES.shuns);
    this.#strays = random.pick(CHANCES.strays);
    this.#vocabulary = new Vocabulary(task.classic, opening.replicas, []);
  }

  /** Reports what the run breaks, and returns its attack. */
  *run(): Work<Attack> {
    const task = this.#task;
    const starts = seatsOf(task.classic, this.#opening).map((seat) => firstTurn(task, seat, this.#choose));
    const { attack, all, isOver } = yield* timingOf(task.classic) === "no rounds"
      ? this.#deliver(starts)
      : this.#playRounds(starts);
    for (const harm of harmsOf(task, this.#opening, all, isOver)) task.suspect(harm, () => attack);
    return attack;
  }

  *#playRounds(starts: readonly Turn[]) {
    const { liars } = this.#opening;
    const rounds = [starts];
    for (let round = 1; ; round++) {
      const all = rounds[round - 1]?.map(({ after }) => after) ?? [];
      const isOver = all.every(({ state }) => state.isStopped);
      if (isOver || hasCrashed(all) || round > (this.#task.lastRound ?? round))
        return { attack: attackOf(this.#task, this.#opening, rounds), all, isOver };
      const told = this.#overheard(all.flatMap(({ seat, state }) => newlyTold(seat, null, state)));
      const turns: Turn[] = [];
      for (const replica of all) {
        const { id } = replica.seat;
        const truths = told.filter(({ to }) => to === id);
        const pick = (open: readonly ClassicMessage[]) => (round < this.#firstLoudRound ? undefined : this.#lie(open, id, round));
        const adversary = { liars, vocabulary: this.#vocabulary, choose: this.#choose, pick };
        const senderGroups = senderGroupsOf(replica, truths, liars);
        // The first group needs no liar to speak.
        const turn =
          nextTurn(this.#task, replica, truths, this.#random.pick(senderGroups), adversary) ??
          nextTurn(this.#task, replica, truths, senderGroups[0] ?? null, adversary);
        turns.push(turn as Turn);
        yield;
      }
      rounds.push(turns);
    }
  }

  /** Each liar gets two chances for each receiver and kind of message, at random moments. */
  *#deliver(starts: readonly Turn[]) {
    const all = starts.map(({ after }) => after);
    const kinds = Object.keys(this.#task.classic.messages);
    const chances = this.#opening.liars.flatMap((from) =>
      all.flatMap(({ seat }) => kinds.map((kind) => ({ from, to: seat.id, kind }))),
    );
    const waiting = [...chances, ...chances, ...this.#overheard(all.flatMap(({ seat, state }) => newlyTold(seat, null, state)))];
    const script: Told[] = [];
    while (waiting.length > 0 && !hasCrashed(all)) {
      const next = waiting.splice(this.#choose(waiting.length), 1)[0] as (typeof waiting)[number];
      const { from, to } = next;
      const message = "message" in next ? next.message : this.#lie(this.#vocabulary.matching({ kind: next.kind }), to, next.kind);
      const index = all.findIndex(({ seat }) => seat.id === to);
      const told = message && { round: 0, from, to, message };
      if (told === undefined || index < 0 || script.some((earlier) => isSameTold(earlier, told))) continue;
      script.push(told);
      const { seat, state } = all[index] as CorrectReplica;
      const after = replicaAfter(seat, () =>
        this.#task.interpreter.advance(seat, state, inboxOf(script.filter((each) => each.to === to))),
      );
      all[index] = after;
      waiting.push(...this.#overheard(newlyTold(seat, state, after.state)));
      yield;
    }
    return { attack: { ...this.#opening, script, missed: [], coins: [], lastRound: null }, all, isOver: true };
  }

  #overheard(told: readonly Told[]): readonly Told[] {
    const { classic } = this.#task;
    if (!hasSignatures(classic)) return told;
    this.#sent.push(...told);
    const signatures = signaturesOfLiars(classic, this.#opening, this.#sent);
    if (signatures.length > this.#vocabulary.signatures.length)
      this.#vocabulary = new Vocabulary(classic, this.#opening.replicas, signatures);
    return told;
  }

  /** Usually a message with the value that the liars want this replica to believe, and with all their signatures. */
  #lie(open: readonly ClassicMessage[], to: number, occasion: number | string): ClassicMessage | undefined {
    const random = this.#random;
    if (random.chance(this.#strays)) return random.pick([undefined, ...open]);
    const here = `${to} ${occasion}`;
    if (getOrCreate(this.#shunned, here, () => random.chance(this.#shuns))) return undefined;
    const favourite = getOrCreate(this.#favourites, this.#wavers ? here : `${to}`, () => random.pick(this.#task.classic.values));
    const fitting = open.filter((message) => isAbout(this.#task, message, favourite));
    const most = Math.max(...fitting.map((message) => signaturesIn(message).length));
    return fitting.length === 0 ? undefined : random.pick(fitting.filter((message) => signaturesIn(message).length === most));
  }
}

function isAbout({ classic }: Task, message: ClassicMessage, value: Value): boolean {
  const fields = Object.entries(classic.messages[message.kind] ?? {});
  return fields.every(([name, type]) => !type.startsWith("value") || message[name] === value);
}
