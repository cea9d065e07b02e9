import { capital, range, without } from "@bft/core";
import {
  type Attack,
  type ClassicMessage,
  type ClassicRun,
  distinctSignatures,
  hasSignatures,
  judge,
  type Passage,
  play,
  roundsOf,
  SENDER,
  type Value,
} from "@bft/core/classics";
import { GENERALS, type Picture, type PicturePair, passageKey, pictureOfPair, pictureOfRun } from "@bft/observe/picture";
import { lookalikeOf, searchClassic } from "@bft/search/classics";
import { finished } from "@bft/sim";
import type { Level } from "./levels.js";

export const [RETREAT, ATTACK] = [0, 1];

/** One level of "Be the traitor". After each choice of the student, the protocol's rules run again from the start. */
export class Game {
  readonly level: Level;
  /** What the commander orders, unless it lies. */
  order: Value = ATTACK;
  /** What the search has answered. */
  answer: string | null = null;
  /** Counts the attacks that the search has shown, so that the page plays each from its start. */
  showings = 0;
  /** Replaces the picture while it is open. */
  pair: PicturePair | null = null;
  #attack: Attack;

  constructor(level: Level) {
    this.level = level;
    this.#attack = this.#truthful(level.traitor);
  }

  get traitor(): number {
    return this.#attack.liars[0] ?? this.level.traitor;
  }

  get run(): ClassicRun {
    return play(this.level.classic, this.#attack);
  }

  get isWon(): boolean {
    return judge(this.run).length > 0;
  }

  /** Where the traitor can speak. A commander can also try to hand out a signed order late. */
  get turns(): readonly Passage[] {
    const { classic, generals } = this.level;
    if (this.traitor !== SENDER || !hasSignatures(classic)) return this.#truthful(this.traitor).script;
    const rounds = range(roundsOf(classic, this.#attack), 1);
    return rounds.flatMap((round) => without(range(generals), SENDER).map((to) => ({ round, from: SENDER, to })));
  }

  /** Has a row for each message that can occur, so that nothing moves under the pointer. */
  get picture(): Picture {
    const passages = [...play(this.level.classic, this.#loyal()).told, ...this.turns];
    return pictureOfRun(this.level.classic, this.run, { layout: "arrow", names: GENERALS, passages });
  }

  get outcome(): string {
    const { run } = this;
    const breaches = judge(run);
    const outputOf = (id: number) => run.outputs.find(({ replica }) => replica === id)?.value ?? null;
    const deedOf = (id: number) => `${GENERALS.replica(id)} ${GENERALS.acts(outputOf(id))}`;
    const [disobedient] = breaches.find(({ promise }) => promise === "validity")?.replicas ?? [];
    if (disobedient !== undefined) return `The loyal commander orders “${GENERALS.value(this.order)}”, but ${deedOf(disobedient)}.`;
    if (breaches[0] !== undefined) return `${capital(breaches[0].replicas.map(deedOf).join(", but "))}.`;
    const reason = this.traitor === SENDER ? "together" : "as ordered";
    return `The loyal generals ${GENERALS.value(run.outputs[0]?.value ?? null)} ${reason}.`;
  }

  /** Starts again, with a traitor that tells the truth. */
  become(traitor: number, order = this.order): void {
    this.order = order;
    this.#choose(this.#truthful(traitor));
  }

  /** Lets the traitor say the next thing that it can say in this turn. */
  change({ round, from, to }: Passage): void {
    const isHere = (told: Passage) => passageKey(told) === passageKey({ round, from, to });
    const choices = [[ATTACK], [RETREAT], ...(hasSignatures(this.level.classic) ? [[ATTACK, RETREAT]] : []), []];
    const { script } = this.#attack;
    const said = script.filter(isHere).map(({ message }) => message["value"]);
    const present = choices.findIndex((values) => values.join() === said.join());
    const values = choices[(present + 1) % choices.length] ?? [];
    const lies = values.map((value) => ({ round, from, to, message: this.#messageFor(value) }));
    this.#choose({ ...this.#attack, script: [...script.filter((told) => !isHere(told)), ...lies] });
  }

  /** Runs the search of `bft test`, with each general as the traitor and with both orders. */
  showMe(): void {
    const { findings, coverage } = finished(searchClassic(this.level.classic, { replicas: this.level.generals, faults: 1 }));
    const attack = findings[0]?.attack;
    if (attack === undefined) {
      const tried = `${coverage.isComplete ? "all " : ""}${coverage.choices} ways to deceive a general`;
      this.answer = `The search has tried ${tried}, with each traitor and both orders. No attack wins.`;
      return;
    }
    this.order = attack.inputs[SENDER] ?? this.order;
    this.#choose(attack);
    this.showings += 1;
    this.answer = `The search has found this attack, with ${GENERALS.replica(this.traitor)} as the traitor.`;
  }

  /** The winning run beside one with another traitor, if a general can't tell them apart. */
  comparison(): PicturePair | null {
    const { classic } = this.level;
    const second = this.isWon && !hasSignatures(classic) ? lookalikeOf(classic, this.#attack) : null;
    return second && pictureOfPair(classic, this.run, second);
  }

  #choose(attack: Attack): void {
    // The search's attack leaves the screen.
    if (this.showings > 0) this.answer = null;
    this.#attack = attack;
    this.pair = null;
  }

  #loyal(): Attack {
    const { generals } = this.level;
    const inputs = range(generals).map((id) => (id === SENDER ? this.order : null));
    return { replicas: generals, faults: 1, liars: [], inputs, script: [], missed: [], coins: [], lastRound: null };
  }

  #truthful(traitor: number): Attack {
    const loyal = this.#loyal();
    const script = play(this.level.classic, loyal).told.filter(({ from }) => from === traitor);
    return { ...loyal, liars: [traitor], inputs: loyal.inputs.with(traitor, null), script };
  }

  /** A loyal commander has signed only its real order. */
  #messageFor(value: Value): ClassicMessage {
    if (!hasSignatures(this.level.classic)) return { kind: "order", value, via: without([SENDER], this.traitor) };
    const signers = value === this.order ? [SENDER, this.traitor] : [this.traitor];
    return { kind: "chain", value, signatures: distinctSignatures(signers.map((from) => ({ from, value }))) };
  }
}
