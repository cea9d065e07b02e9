import { range, without } from "@bft/core";
import { at, cut, type Deeds } from "../../plan/deeds.js";
import type { Random } from "../../random.js";
import type { Trouble } from "../worlds.js";

/** A program gets the points if it passes in all worlds. A world is one simulated run. */
export interface StageTest {
  readonly title: string;
  readonly points: number;
  readonly worlds: readonly World[];
  /** In at least one of the worlds, a correct replica must hear a lie. Otherwise, passing the test proves nothing. */
  readonly hasLiars?: true;
  /** Each answer must come within this time. */
  readonly promptMs?: number;
  /** The worlds are random, and can have every kind of fault that programs must tolerate. */
  readonly isRandom?: true;
}

/** A world in which a program fails if it doesn't follow `rule`. docs/course/rules.md lists all rules. */
type World = Readonly<{ rule: string; write: (world: Script) => void }>;

export function test(title: string, about: Omit<StageTest, "title" | "worlds">, all: readonly World[][]): StageTest {
  return { title, ...about, worlds: all.flat() };
}

export function rules<T>(rule: string, cases: readonly T[], story: Trouble | ((world: Script, each: T) => void)): World[] {
  return cases.map((each) => ({ rule, write: (world) => (typeof story === "function" ? story(world, each) : world.has(story)) }));
}

export function rule(text: string, story: Trouble | World["write"]): World[] {
  return rules(text, [undefined], story);
}

/** The measured timing of a program. A world uses it to inject a fault at the decisive moment. */
export interface Pace {
  /** The message delays from a request to its execution. PBFT has four: request, pre-prepare, prepare and commit. */
  readonly steps: (faults: number) => number;
  /** The time from a request until a replica complains that the primary does nothing. */
  readonly patienceMs: () => number;
  /** In a cluster of one replica: how many other actions the program takes before `execute`, in answer to the same line. */
  readonly actionsBeforeExecution: () => number;
  /** When `replica` first executes something in a world with `trouble`. */
  readonly executes: (trouble: Trouble, replica: number) => number;
}

export const FOUR = range(4);
export const SEVEN = range(7);
export const BACKUPS = [1, 2, 3];
/** A replica can lie by running twice with the same key. In a cluster of four, its second copy has this id. */
export const COPY = 4;
/** The speed of a clock that makes its replica lose patience a little earlier than the others. */
export const HASTIER = 1.3;

export const STEP_MS = 10;
export const STEADY = { delayMsMin: STEP_MS, delayMsMax: STEP_MS } as const;
/** Each message takes one step, and the network drops repeated messages. Otherwise, a retransmission would undo a planned loss. */
export const IN_STEPS = { ...STEADY, once: true } as const;

/** Describes a world, one event after the other. Set `faults` first, because the measured times depend on the number of replicas. */
export class Script {
  readonly random: Random;
  readonly pace: Pace;
  trouble: Trouble = {};

  constructor(random: Random, pace: Pace) {
    this.random = random;
    this.pace = pace;
  }

  has(trouble: Trouble): void {
    this.trouble = { ...this.trouble, ...trouble };
  }

  at(time: number, ...deeds: Deeds): void {
    this.has({ happens: [...(this.trouble.happens ?? []), ...at(time, ...deeds)] });
  }

  /** All replicas. If one runs twice, its second copy comes last. */
  get all(): readonly number[] {
    const { faults = 1, twins = [] } = this.trouble;
    return range(3 * faults + 1 + twins.length);
  }

  /** The time from a request to its execution, if each message takes one step. */
  get decisionMs(): number {
    return STEP_MS * this.pace.steps(this.trouble.faults ?? 1);
  }

  get patience(): number {
    return this.pace.patienceMs();
  }

  /** A time by which the replicas have changed the view, however long their timeout is. */
  get viewChanged(): number {
    return Math.max(4_500, 2.2 * this.patience);
  }

  /** When `replica` first executes something, if only the script so far and the actions in `besides` happen. */
  executes(replica: number, besides: Trouble["happens"] = []): number {
    const { endsAt = this.viewChanged, happens = [] } = this.trouble;
    return this.pace.executes({ ...this.trouble, endsAt, happens: [...happens, ...besides] }, replica);
  }

  /** The replicas in `ids` go deaf just before the last two rounds of votes for the execution at time `decided`. */
  missPrepares(decided: number, ids: readonly number[]): void {
    this.at(decided - 2.5 * STEP_MS, this.deafen(ids));
  }

  /** Like `missPrepares`, but the replicas miss only the last round. */
  missCommits(decided: number, ids: readonly number[]): void {
    this.at(decided - 1.5 * STEP_MS, this.deafen(ids));
  }

  /** The replicas in `ids` hear none of the `speakers`, but can still send. */
  deafen(ids: readonly number[], speakers = this.all) {
    return ids.map((id) => cut(without(speakers, id), [id]));
  }
}
