import { distinct, range, without } from "../../base/collections.ts";
import { MAX_ROUNDS, timingOf } from "./check.ts";
import type { Classic, Value } from "./interface.ts";
import { advance, awaitedBy, begin, endRound, fingerprintOf, newlyTold, othersAwaited } from "./interpreter.ts";
import { inboxOf, matches, readMessage, signaturesOfLiars } from "./messages.ts";
import type { Attack, ClassicRun, Loop, Opening, Output, Passage, Told, Toss } from "./run.ts";
import { includesSignature, scopeText, signaturesIn } from "./signatures.ts";
import type { ClassicState, Seat } from "./step.ts";

/** A script with a lie that is malformed, or that needs a signature which the liars don't have. */
export class ImpossibleLie extends RangeError {}

/** The seats of the correct replicas. */
export function seatsOf(classic: Classic, { replicas, faults, liars, inputs }: Opening): readonly Seat[] {
  return without(range(replicas), ...liars).map((id) => ({ classic, replicas, faults, id, input: inputs[id] ?? null }));
}

/** Runs the rules of all correct replicas against an attack. @throws ImpossibleLie, or what the interpreter throws */
export function play(classic: Classic, attack: Attack): ClassicRun {
  return new Play(classic, attack).finish();
}

interface Player {
  readonly seat: Seat;
  state: ClassicState;
}

class Play {
  readonly #classic: Classic;
  readonly #attack: Attack;
  readonly #players: readonly Player[];
  /** All that correct replicas have told. */
  readonly #sent: Told[] = [];
  readonly #told: Told[] = [];
  readonly #missed: Passage[] = [];
  readonly #coins: Toss[] = [];
  readonly #outputs: Output[] = [];

  constructor(classic: Classic, attack: Attack) {
    this.#classic = classic;
    this.#attack = attack;
    this.#players = seatsOf(classic, attack).map((seat) => {
      const state = begin(seat, () => this.#toss(seat.id, 0));
      return { seat, state: this.#noted(seat, null, state) };
    });
  }

  finish(): ClassicRun {
    const { replicas, faults, liars, inputs } = this.#attack;
    const timing = timingOf(this.#classic);
    const ending = timing === "no rounds" ? this.#deliverAll() : this.#playRounds();
    const events = { told: this.#told, missed: this.#missed, coins: this.#coins, outputs: this.#outputs };
    return { problem: this.#classic.problem, timing, replicas, faults, liars, inputs, ...events, ...ending };
  }

  /** Skips a correct replica's message in the script if that replica has not sent it. */
  #deliverAll() {
    const { script, liars } = this.#attack;
    for (const told of script) {
      if (liars.includes(told.from)) this.#deliver(this.#checkedLie(told));
      else this.#deliver(this.#sent.find((sent) => isSameTold(sent, told)));
    }
    // The list grows during the loop.
    for (const told of this.#sent) this.#deliver(told);
    return { isOver: true, loop: null };
  }

  #deliver(told: Told | undefined): void {
    if (told === undefined || this.#told.some((earlier) => isSameTold(earlier, told))) return;
    this.#told.push(told);
    const player = this.#players.find(({ seat }) => seat.id === told.to);
    if (player === undefined) return;
    const { seat, state } = player;
    const inbox = inboxOf(this.#told.filter(({ to }) => to === seat.id));
    player.state = this.#noted(seat, state, advance(seat, state, inbox));
  }

  #playRounds(): { isOver: boolean; loop: Loop | null } {
    const { script, liars, lastRound } = this.#attack;
    const isAsynchronous = timingOf(this.#classic) === "asynchronous rounds";
    /** The round that began with each situation, since the latest toss of a coin. */
    const situations = new Map<string, number>();
    for (let round = 1; ; round++) {
      if (isAsynchronous && round > MAX_ROUNDS) return { isOver: false, loop: null };
      const truths = this.#sent.filter((told) => told.round === round);
      const active = this.#players.filter(({ state }) => !state.isStopped);
      if (active.length === 0 && truths.length === 0) return { isOver: true, loop: null };
      if (isAsynchronous && active.length > 0) {
        if (this.#coins.at(-1)?.round === round - 1) situations.clear();
        const situation = `${truths.length} ${this.#players.map(({ seat, state }) => fingerprintOf(seat, state)).join()}`;
        const first = situations.get(situation);
        const loop = first === undefined ? null : { first, last: round - 1 };
        if (lastRound === null ? loop !== null : round > lastRound) return { isOver: false, loop };
        situations.set(situation, round);
      }
      const lies = script.filter((told) => told.round === round && liars.includes(told.from));
      const told = [...truths, ...lies.map((lie) => this.#checkedLie(lie))].sort((a, b) => a.from - b.from || a.to - b.to);
      for (const each of told) this.#told.push(each);
      for (const player of active) {
        const arriving = told.filter(({ to }) => to === player.seat.id);
        this.#endRound(player, isAsynchronous ? this.#firstToArrive(player, arriving) : this.#inTime(arriving));
      }
    }
  }

  /** A replica that hears too few others waits forever, which is as if it had stopped. */
  #endRound(player: Player, heard: readonly Told[] | null): void {
    const { seat, state } = player;
    const coin = () => this.#toss(seat.id, state.round);
    const after = heard === null ? halted(state) : endRound(seat, state, inboxOf(heard), coin);
    player.state = this.#noted(seat, state, after);
  }

  /** With synchronous rounds, a message that misses its round is never heard. */
  #inTime(arriving: readonly Told[]): readonly Told[] {
    const late = this.#attack.missed.filter((passage) => arriving.some((told) => isSamePassage(told, passage)));
    this.#missed.push(...late);
    return arriving.filter((told) => !late.some((passage) => isSamePassage(told, passage)));
  }

  /** Lies arrive first, and what the attack has `missed` last. Null if too few replicas speak. */
  #firstToArrive({ seat, state }: Player, arriving: readonly Told[]): readonly Told[] | null {
    const { liars, missed } = this.#attack;
    const passageOf = (from: number) => ({ round: state.round, from, to: seat.id });
    const delayOf = (from: number) => {
      if (liars.includes(from)) return 0;
      return missed.some((each) => isSamePassage(each, passageOf(from))) ? 2 : 1;
    };
    const senders = distinct(arriving.map(({ from }) => from)).sort((a, b) => delayOf(a) - delayOf(b));
    const awaited = othersAwaited(seat, state);
    const isAwaited = awaitedBy(seat, state);
    const counting = senders.filter((id) => arriving.some(({ from, message }) => from === id && isAwaited(message)));
    if (counting.length < awaited) return null;
    const late = without(senders, ...counting.slice(0, awaited));
    this.#missed.push(...late.map(passageOf));
    return arriving.filter(({ from }) => !late.includes(from));
  }

  #checkedLie(lie: Told): Told {
    const message = readMessage(this.#classic, this.#attack.replicas, lie.message);
    if (typeof message === "string") throw new ImpossibleLie(`liar ${lie.from} can't tell that: ${message}`);
    const known = signaturesOfLiars(this.#classic, this.#attack, this.#sent);
    const forged = signaturesIn(message).find((each) => !includesSignature(known, each));
    if (forged === undefined) return { ...lie, message };
    throw new ImpossibleLie(`liar ${lie.from} has no signature of replica ${forged.from} on ${forged.value}${scopeText(forged)}`);
  }

  #toss(replica: number, round: number): Value {
    const isHere = (toss: Toss) => toss.replica === replica && toss.round === round;
    const planned = this.#attack.coins.filter(isHere)[this.#coins.filter(isHere).length];
    const value = planned?.value ?? (this.#classic.values[0] as Value);
    this.#coins.push({ round, replica, value });
    return value;
  }

  #noted(seat: Seat, before: ClassicState | null, after: ClassicState): ClassicState {
    this.#sent.push(...newlyTold(seat, before, after));
    for (const value of after.outputs.slice(before?.outputs.length ?? 0))
      this.#outputs.push({ round: before?.round ?? 0, replica: seat.id, value });
    return after;
  }
}

/** The state of a replica that takes no further step, and tells nothing more. */
export function halted(state: ClassicState): ClassicState {
  return { ...state, memory: null, signatures: [], told: [], isStopped: true };
}

function isSamePassage(a: Passage, b: Passage): boolean {
  return a.round === b.round && a.from === b.from && a.to === b.to;
}

export function isSameTold(a: Told, b: Told): boolean {
  return isSamePassage(a, b) && matches(a.message, b.message);
}
