import { distinct, messageIdOf, principalName } from "@bft/core";
import type { Violation } from "@bft/observe";
import type { Plan } from "../plan/plan.ts";
import { ON_CUE } from "../program/lie-effects.ts";
import type { Watcher } from "../run/simulate.ts";
import type { Step } from "../world/environment.ts";
import { kindOf } from "../world/limits.ts";
import type { World } from "../world/world.ts";
import { readNumber, refuse } from "./text.ts";

/** The checksum of the first `inputs` inputs of all replicas, which have come until the time `at`. */
export type Mark = Readonly<{ at: number; inputs: number; checksum: string }>;

/** The duration of a timer. The checksum covers its name, and all inputs until its start. */
export type Timeout = Readonly<{ ms: number; checksum: string }>;

/**
 * What an attack did to the replicas: which kinds of messages and timeouts they got, and when.
 * A line such as `kill 2` can always be carried out, so only this shows whether it still hits the same situation.
 */
export interface Course {
  readonly marks: readonly Mark[];
  readonly timeouts: readonly Timeout[];
}

const MARKS_MAX = 24;
const TIMEOUTS_MAX = 16;

export function endOfScript({ actions, heal }: Plan): number {
  return Math.max(heal.at, actions.at(-1)?.at ?? 0);
}

/** The liars that choose their lies by the seed. A new field can make them choose others. */
function randomLiars({ liars, actions }: Plan): readonly number[] {
  const all = [...liars, ...actions.filter((action) => action.kind === "behave")];
  return all.filter(({ behaviour }) => ![null, "silent", ON_CUE].includes(behaviour)).map(({ replica }) => replica);
}

/** A stall is judged by the recovery after the script, unless further lies or faults have a part in it. */
export function endOfAttack(plan: Plan, { at, checker }: Violation): number {
  const goesOn = [randomLiars(plan), plan.lyingClients, plan.heal.trials ?? []].some(({ length }) => length > 0);
  return checker === "liveness" && !goesOn ? Math.min(at, endOfScript(plan)) : at;
}

const rounded = (ms: number) => Math.round(ms * 1_000) / 1_000;

/** FNV-1a, continued from an earlier checksum. Transcripts contain the results, so the texts must not change. */
function extended(checksum: string, text: string): string {
  let sum = Number.parseInt(checksum, 16);
  for (let i = 0; i < text.length; i++) sum = Math.imul(sum ^ text.charCodeAt(i), 0x01000193);
  return (sum >>> 0).toString(16).padStart(8, "0");
}

/** Watches one run, to write down its course, or to compare it with an earlier one. */
export class CourseWatcher implements Watcher {
  world: World | null = null;
  readonly #plan: Plan;
  readonly #randomLiars: readonly number[];
  /** Some crashes come after a number of effects, so that one more effect moves them. */
  readonly #countsEffects: boolean;
  readonly #lastEffects = new Map<number, string>();
  /** One for each number of inputs. */
  readonly #marks: Mark[] = [{ at: 0, inputs: 0, checksum: "811c9dc5" }];
  readonly #timeouts = new Map<string, number>();

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#randomLiars = randomLiars(plan);
    this.#countsEffects = plan.actions.some(
      (each) => each.kind === "ambush" || ("effects" in each && each.effects + each.torn > 0),
    );
  }

  readonly onWorld = (world: World): void => {
    this.world = world;
  };

  readonly onStep = (step: Step): void => {
    const { process, replica, honest } = step;
    const world = this.world as World;
    const at = rounded(world.scheduler.now);
    const last = this.#marks.at(-1) as Mark;
    const checksum = extended(last.checksum, `${at} ${process} ${this.#inputText(world, step)};`);
    this.#marks.push({ at, inputs: last.inputs + 1, checksum });
    if (this.#countsEffects) this.#lastEffects.set(process, honest.map(({ kind }) => kind).join());
    const rate = this.#plan.settings.clockRates[replica] ?? 1;
    for (const effect of honest)
      if (effect.kind === "start-timer") this.#timeouts.set(extended(checksum, effect.timer), rounded(effect.delayMs / rate));
  };

  #inputText({ protocol, programRun }: World, { process, machine, input }: Step): string {
    // With another leader, the same faults hit another role, even if no message shows that.
    if (input.kind === "start") return `start ${machine.inspect().primary} ${this.#lastEffects.get(process) ?? ""}`;
    if (input.kind === "timer-fired") return "timer";
    const { signed, via } = input;
    const id = messageIdOf(signed);
    if (via.role === "replica" && this.#randomLiars.includes(via.id)) return id;
    const sender = principalName(signed.signer);
    const topic = programRun?.journal.topicOf(signed);
    if (topic !== undefined) return [sender, topic.type, topic.height, topic.round, programRun?.lieIn(id)].join();
    const { plain, words } = protocol.core;
    const fields: Record<string, unknown> = { ...(plain?.read(signed.message) ?? signed.message) };
    const place = [fields[words.seq] ?? fields["seq"], fields[words.view] ?? fields["view"]];
    return [sender, kindOf(signed), ...place.filter(Number.isInteger)].join();
  }

  courseTo(violation: Violation): Course {
    const end = rounded(endOfAttack(this.#plan, violation));
    const times = distinct([...this.#plan.actions.map(({ at }) => rounded(at)).filter((at) => at < end), end]);
    const stride = Math.ceil(times.length / MARKS_MAX);
    const chosen = times.filter((_, index) => (times.length - 1 - index) % stride === 0);
    const marks = chosen.map((at) => ({ ...(this.#marks.findLast((mark) => mark.at <= at) as Mark), at }));
    const timeouts: Timeout[] = [];
    for (const [checksum, ms] of this.#timeouts)
      if (timeouts.length < TIMEOUTS_MAX && Number.isFinite(ms) && timeouts.every((each) => each.ms !== ms))
        timeouts.push({ ms, checksum });
    return { marks, timeouts };
  }

  /** More inputs can follow at the very time of the mark, because a violation has cut the earlier run short. */
  hasPassed({ at, inputs, checksum }: Mark): boolean {
    const nextAt = this.#marks[inputs + 1]?.at ?? at;
    return this.#marks[inputs]?.checksum === checksum && nextAt >= at;
  }

  /** The first timer that has started after the same inputs as in `course`, but with another duration. */
  changedTimeout({ timeouts }: Course): Readonly<{ beforeMs: number; nowMs: number }> | null {
    const all = timeouts.map(({ ms, checksum }) => ({ beforeMs: ms, nowMs: this.#timeouts.get(checksum) ?? ms }));
    return all.find(({ beforeMs, nowMs }) => beforeMs !== nowMs) ?? null;
  }
}

export function writeCourse({ marks, timeouts }: Course): string {
  const marked = marks.map(({ at, inputs, checksum }) => `${at}/${inputs}/${checksum}`);
  return [...marked, ...timeouts.map(({ ms, checksum }) => `timer/${ms}/${checksum}`), "end"].join(" ");
}

export function readCourse(text: string): Course {
  const damaged = (part: string) => refuse("the course is damaged; restore this line, or remove it", part);
  const marks: Mark[] = [];
  const timeouts: Timeout[] = [];
  const words = text.trim().split(/ +/);
  // A line that was cut off would look like a shorter attack.
  if (words.pop() !== "end") damaged(text);
  for (const word of words) {
    const [, first = "", second = "", checksum = ""] = /^([^/]+)\/([^/]+)\/([0-9a-f]{8})$/.exec(word) ?? damaged(word);
    if (first === "timer") timeouts.push({ ms: readNumber(second, "a timeout"), checksum });
    else marks.push({ at: readNumber(first, "a time"), inputs: readNumber(second, "a count"), checksum });
  }
  return marks.length === 0 ? damaged(text) : { marks, timeouts };
}
