import { capital, groupBy } from "@bft/core";
import {
  type Attack,
  type ClassicRun,
  hasSignatures,
  judge,
  type Passage,
  play,
  SENDER,
  type Told,
  type Value,
} from "@bft/core/classics";
import { GENERALS, type Picture, type PicturePair, passageKey, pictureOfPair, pictureOfRun } from "@bft/observe/picture";
import { lookalikeOf, searchClassic } from "@bft/search/classics";
import { finished } from "@bft/sim/interactive";
import type { Level } from "./levels.js";
import { ATTACK, allAttacks, loyalMessages, movesIn, RETREAT, type Role, saying, truthfulAttack, turnsOf } from "./moves.js";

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
    this.#attack = truthfulAttack({ level, traitor: level.traitor, order: this.order });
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

  get turns(): readonly Passage[] {
    return turnsOf(this.#role);
  }

  /** Has a row for each message that can occur, so that nothing moves under the pointer. */
  get picture(): Picture {
    const passages = [...loyalMessages(this.#role), ...this.turns];
    return pictureOfRun(this.level.classic, this.run, { layout: "arrow", names: GENERALS, passages });
  }

  get outcome(): string {
    const { run } = this;
    const breaches = judge(run);
    const outputOf = (id: number) => run.outputs.find(({ replica }) => replica === id)?.value ?? null;
    const deedOf = (id: number) => `${GENERALS.replica(id)} ${GENERALS.acts(outputOf(id))}`;
    const [disobedient] = breaches.find(({ promise }) => promise === "validity")?.replicas ?? [];
    if (disobedient !== undefined)
      return `The loyal commander orders “${GENERALS.value(this.order)}”, but ${deedOf(disobedient)}.`;
    if (breaches[0] !== undefined) return `${capital(breaches[0].replicas.map(deedOf).join(", but "))}.`;
    const reason = this.traitor === SENDER ? "together" : "as ordered";
    return `The loyal generals ${GENERALS.value(run.outputs[0]?.value ?? null)} ${reason}.`;
  }

  /** Starts again, with a traitor that tells the truth. */
  become(traitor: number, order = this.order): void {
    this.order = order;
    this.#choose(truthfulAttack({ level: this.level, traitor, order }));
  }

  /** Lets the traitor say the next thing that it can say in this turn. */
  change(turn: Passage): void {
    const isHere = (told: Passage) => passageKey(told) === passageKey(turn);
    const valuesOf = (told: readonly Told[]) => told.map(({ message }) => message["value"]).join();
    const { script } = this.#attack;
    const moves = movesIn(this.#role, turn);
    const present = moves.findIndex((move) => valuesOf(move) === valuesOf(script.filter(isHere)));
    const next = moves[(present + 1) % moves.length] ?? [];
    this.#choose({ ...this.#attack, script: [...script.filter((told) => !isHere(told)), ...next] });
  }

  /** Runs the search of `bft test`, with each general as the traitor and with both orders. */
  showMe(): void {
    const { findings, coverage } = finished(searchClassic(this.level.classic, { replicas: this.level.generals, faults: 1 }));
    const attack = findings[0]?.attack;
    if (attack === undefined) {
      const runs = allAttacks(this.level).map((each) => play(this.level.classic, each));
      const wins = runs.filter((run) => judge(run).length > 0).length;
      const others = coverage.isComplete ? "every other message that a traitor could send" : "other messages";
      this.answer = `Tried all ${runs.length} attacks that you can click, and ${wins || "none"} of them won. The search has also tried ${others}, and found no attack.`;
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
    if (!this.isWon || hasSignatures(classic)) return null;
    // Silence counts as "retreat". Only the spoken word could also come from a loyal general.
    const said = groupBy(this.#attack.script, passageKey);
    const script = this.turns.flatMap((turn) => said.get(passageKey(turn)) ?? saying(this.#role, turn, RETREAT));
    const attack = { ...this.#attack, script };
    const second = lookalikeOf(classic, attack);
    return second && pictureOfPair(classic, play(classic, attack), second);
  }

  #choose(attack: Attack): void {
    // The search's attack leaves the screen.
    if (this.showings > 0) this.answer = null;
    this.#attack = attack;
    this.pair = null;
  }

  get #role(): Role {
    return { level: this.level, traitor: this.traitor, order: this.order };
  }
}
