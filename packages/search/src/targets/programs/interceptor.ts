import { getOrCreate } from "@bft/core";
import type { Crossing } from "@bft/sim";
import { isCueFor, type LieCue, type LieDraft, type Topic } from "@bft/sim/program";
import type { Strategy } from "../../driver/strategy.ts";
import { lineFor } from "./script.ts";
import { powerOf } from "./setting.ts";
import type { Message } from "./sight.ts";
import type { ReactiveOpponent, Stage } from "./stage.ts";

/** One message on one link. `strategy` is that of its round, or for a lie that of the true message's round. */
export type Intercepted = Message & Readonly<{ to: number; crossing: Crossing; strategy: Strategy }>;

/** The bookkeeping of an adversary that judges each message by itself: rounds, stopped messages and cues. */
export abstract class Interceptor implements ReactiveOpponent {
  protected readonly stage: Stage;
  protected readonly cues: LieCue[] = [];
  readonly #held = new Set<Intercepted>();
  readonly #speakers = new Map<string, Set<number>>();
  readonly #answers = new Map<string, readonly string[]>();
  readonly #spokenTypes = new Set<string>();
  #isOver = false;

  constructor(stage: Stage) {
    this.stage = stage;
  }

  protected abstract holds(message: Intercepted): boolean;

  /** Is called once for each liar and topic. */
  protected abstract liesAbout(topic: Topic, draft: LieDraft, strategy: Strategy): readonly string[];

  get stopped(): readonly Crossing[] {
    return [...this.#held].map(({ crossing }) => crossing);
  }

  get #isCalm(): boolean {
    return this.#isOver || this.stage.sight.decisions < this.stage.setting.calmDecisions;
  }

  stops(crossing: Crossing): boolean {
    if (this.#isCalm) return false;
    const round = this.#roundOf(crossing.topic);
    const message = { ...this.stage.sight.read(crossing), to: crossing.to, crossing, strategy: this.stage.strategyFor(round) };
    if (this.holds(message)) this.#held.add(message);
    this.#noteSpeaker(message, round);
    return this.#held.has(message);
  }

  #roundOf({ height, round }: Crossing["topic"]): string {
    return this.stage.setting.habits.hasRoundsPerHeight ? `${height}/${round}` : `${round}`;
  }

  #noteSpeaker({ from, phase, type }: Message, round: string): void {
    const { setting } = this.stage;
    const speakers = getOrCreate(this.#speakers, round, () => new Set());
    const isStep = phase >= 0 || setting.habits.complaints.includes(type);
    if (!isStep || !setting.correct.includes(from) || speakers.has(from)) return;
    const isEntered = () => powerOf(setting, speakers) > setting.plan.faults;
    const wasEntered = isEntered();
    speakers.add(from);
    this.stage.onProgress();
    if (isEntered() && !wasEntered) this.stage.onRound(round);
  }

  cuesFor(replica: number, topic: Topic, draft?: LieDraft): readonly string[] {
    const { type: message, height, round } = topic;
    const { setting, script } = this.stage;
    return getOrCreate(this.#answers, `${replica} ${height} ${round} ${message}`, () => {
      const isLasting = setting.attack === "lasting-lie";
      // A lasting lie begins with the first message of its type. Otherwise, it might cover one that was already sent.
      const isTooLate = isLasting && this.#spokenTypes.has(`${replica} ${message}`);
      this.#spokenTypes.add(`${replica} ${message}`);
      const mayLie = !this.#isCalm && !isTooLate && draft !== undefined && setting.lies.areInvented;
      for (const behaviour of mayLie ? this.liesAbout(topic, draft, this.stage.strategyFor(this.#roundOf(topic))) : []) {
        const cue: LieCue = { kind: "cue", replica, behaviour, message, height, round, ...(isLasting && { onward: true }) };
        this.cues.push(cue);
        script.note(cue);
      }
      return this.cues.filter((cue) => isCueFor(cue, replica, topic)).map(({ behaviour }) => behaviour);
    });
  }

  /** Messages outside the phases reveal least, and the latest ones are those that the replicas wait for. */
  relent(): boolean {
    const latest = [...this.#held].findLast(({ phase, isLie }) => phase < 0 && !isLie);
    if (latest === undefined) return this.deliver(({ isLie }) => !isLie);
    return this.deliver(({ phase, isLie, round }) => phase < 0 && !isLie && round >= latest.round);
  }

  end(deliversRest: boolean): void {
    if (deliversRest) this.deliver(({ from }) => this.stage.setting.correct.includes(from));
    this.#isOver = true;
  }

  /** True if there was such a message. */
  protected deliver(isDue: (message: Intercepted) => boolean): boolean {
    const due = this.#isOver ? [] : [...this.#held].filter(isDue);
    for (const message of due) {
      this.#held.delete(message);
      this.stage.script.carryOut(lineFor("arrive", message.crossing));
    }
    return due.length > 0;
  }
}
