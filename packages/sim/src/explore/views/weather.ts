import { getOrCreate } from "@bft/core";
import type { Tactic } from "../tactic.js";
import type { Envelope } from "./envelopes.js";
import type { Scene } from "./scene.js";

/** `delayed`: until the receiver's next timer has fired. A `lost` message can still arrive in a later view. */
export type Fate = "arrives" | "delayed" | "lost";

/** What happens to one kind of message on the links that the trouble `hits`. */
type Trouble = Readonly<{ hits: (from: number, to: number) => boolean; fate: Fate }>;

const NO_TROUBLE: Trouble = { hits: () => false, fate: "arrives" };

/**
 * What the network does to the correct replicas in one view.
 * Choices are drawn for whole kinds of messages, because single lost messages rarely change anything.
 */
export class Weather {
  /** If the cluster is split, the side of each actor. */
  readonly sides: readonly number[] | null;
  /** The replicas that are cut off. */
  readonly absent: readonly number[];
  /** The replicas whose timers don't fire. */
  readonly sleepers: readonly number[];
  /** What is lost as soon as one replica has executed more than all others. */
  readonly lostAfterDecision: "nothing" | "that kind" | "everything";
  /** This replica gets each message before the others, which then know as little as possible when it decides. */
  readonly favourite: number | null;
  /** The replicas that restart when the view begins. */
  readonly restarting: readonly number[];
  readonly #tactic: Tactic;
  /** In the order of their distance from the leader. */
  readonly #correct: readonly number[];
  /** The probability that a kind of message has trouble. */
  readonly #roughness: number;
  /** The replica that most troubles single out. */
  readonly #special: number;
  readonly #troubles = new Map<string, Trouble>();
  readonly #lateKinds = new Map<string, boolean>();

  constructor(scene: Scene, tactic: Tactic, isFirstView: boolean) {
    const { plan, protocol } = scene.cast.setting;
    const { replicas, faults } = plan;
    const { fromLeader, ahead } = scene;
    const correct = fromLeader.filter((id) => scene.isCorrect(id));
    const cuts = tactic.choice("cuts");
    // In a fork, the others decide without the replica that has executed the batch.
    const shunsAhead = cuts.chance(0.7) && ahead.length > 0 && ahead.length <= Math.max(1, faults);
    const isSplit = cuts.chance(isFirstView ? 0.35 : 0.15) && !shunsAhead;
    const cutOff = !isSplit && cuts.chance(0.4) ? cuts.sample(correct, 1 + cuts.below(Math.max(1, faults))) : [];
    const half = cuts.sample(correct, (correct.length + cuts.below(2)) >> 1);
    const sleep = tactic.choice("sleep");
    this.#tactic = tactic;
    this.#correct = correct;
    this.#roughness = tactic.choice("roughness").pick(isSplit || shunsAhead ? [0, 0, 0.3] : [0, 0.15, 0.3, 0.45, 0.6]);
    this.#special = tactic.choice("special").pick(correct);
    this.sides = isSplit ? scene.actors.map((_, index) => Number(half.includes(index) || index >= replicas)) : null;
    this.absent = shunsAhead ? ahead : cutOff;
    // Without liars, one replica can usually begin a view. If all did, only the latest of their views would count.
    if (sleep.chance(protocol.toleratesLies ? 0.05 : 0.6)) this.sleepers = sleep.sample(correct, correct.length - 1);
    else this.sleepers = sleep.chance(0.15) ? [this.absent[0] ?? this.#special] : [];
    this.restarting = !isFirstView && (scene.cast.restarts === true || tactic.choice("power").chance(0.04)) ? correct : [];
    this.lostAfterDecision = tactic.choice("end").pick(["nothing", "that kind", "that kind", "everything"]);
    this.favourite = tactic.choice("favourite").chance(0.35) ? this.#special : null;
  }

  get isMild(): boolean {
    return this.#roughness < 0.2;
  }

  /** @param isOld whether the message is from an earlier view */
  fateOf({ from, view, message: { kind } }: Envelope, to: number, isOld: boolean): Fate {
    const { absent, sides } = this;
    if (absent.includes(from) || absent.includes(to) || sides?.[from] !== sides?.[to]) return "lost";
    if (isOld && !this.#arrivesLate(`late ${kind} ${view} ${to}`)) return "lost";
    const { hits, fate } = getOrCreate(this.#troubles, kind, () => this.#drawTrouble(kind));
    return hits(from, to) ? fate : "arrives";
  }

  #arrivesLate(name: string): boolean {
    return getOrCreate(this.#lateKinds, name, () => this.#tactic.choice(name).chance(0.1));
  }

  #drawTrouble(kind: string): Trouble {
    const random = this.#tactic.choice(`trouble with ${kind}`);
    if (!random.chance(this.#roughness)) return NO_TROUBLE;
    const one = random.chance(0.6) ? this.#special : random.pick(this.#correct);
    const bits = random.below(2 ** 30);
    const hits = random.pick<Trouble["hits"]>([
      (_, to) => to !== one,
      (_, to) => to !== one,
      (_, to) => to === one,
      (from) => from === one,
      () => true,
      (_, to) => ((bits >> to) & 1) === 1,
      (from, to) => ((bits >> ((from * 7 + to) % 30)) & 1) === 1,
    ]);
    return { hits, fate: random.chance(0.25) ? "delayed" : "lost" };
  }
}
