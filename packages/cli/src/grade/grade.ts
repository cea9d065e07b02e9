import { setImmediate } from "node:timers/promises";
import type { TraceEvent } from "@bft/core";
import { lyingReplicas, type Plan } from "@bft/sim";
import type { Judgement, Line, Program, ProgramProtocol, StageTest } from "@bft/sim/program";
import { addSimProtocol, judge, planOf, programProtocol, STAGES, smallestWorld } from "@bft/sim/program";
import { counted } from "../terminal/text.js";
import { LIMITS } from "./limits.js";
import type { Programs } from "./programs.js";

/** Selects tests by their numbers, which count from 1. Null selects all. */
export type Choice = Readonly<{ stage: number | null; test: number | null; world: number | null; seed: number }>;

export interface TestResult {
  readonly stage: number;
  readonly test: number;
  readonly title: string;
  readonly points: number;
  readonly maximum: number;
  /** `world` is the first one that failed. It is null if the program passed every world but did too little, or if time ran out. */
  readonly failed: { readonly world: number | null; readonly because: string; readonly isUnfinished?: true } | null;
}

export type Print = Readonly<{ at: number; replica: number; text: string }>;

export function ungraded({ stage: onlyStage, test: onlyTest, world }: Choice, because: string): readonly TestResult[] {
  return STAGES.flatMap(({ tests }, index) =>
    tests.flatMap(({ title, points }, place) => {
      const [stage, test] = [index + 1, place + 1];
      const isChosen = onlyStage === null ? points > 0 : onlyStage === stage;
      if (!isChosen || (onlyTest ?? test) !== test) return [];
      // A test gives no points if the user runs only a part of it, with --world.
      const maximum = world === null ? points : 0;
      return [{ stage, test, title, points: 0, maximum, failed: { world: null, because } }];
    }),
  );
}

function testOf({ stage, test }: Pick<TestResult, "stage" | "test">): StageTest {
  return STAGES[stage - 1]?.tests[test - 1] as StageTest;
}

const NOT_LIED_TO = "No correct replica heard a lie, because the replicas say too little to each other.";
const NOT_ANSWERED = "No client got an answer";
const UNTESTED = { world: null, because: "The time was over before this test.", isUnfinished: true } as const;
const SHRINK_MS_MAX = 15_000;

export class Grader {
  readonly #protocol: ProgramProtocol;
  readonly #choice: Choice;
  readonly #programs: Programs;
  #hasHung = false;
  #onPrint: ((replica: number, text: string) => void) | null = null;

  constructor(name: string, command: string, programs: Programs, choice: Choice) {
    this.#protocol = programProtocol(name, () => this.#recorded(programs.start(command)));
    this.#choice = choice;
    this.#programs = programs;
    addSimProtocol(this.#protocol);
  }

  /** A program that tolerates only crashes gets no tests with liars. */
  ungraded(because: string): readonly TestResult[] {
    const { toleratesLies } = this.#protocol.core;
    return ungraded(this.#choice, because).filter((result) => toleratesLies || testOf(result).hasLiars !== true);
  }

  async *results(): AsyncGenerator<TestResult> {
    let isTimeUp = false;
    for (const result of this.ungraded("")) {
      const failed: TestResult["failed"] = isTimeUp ? UNTESTED : await this.#firstFailure(testOf(result));
      isTimeUp = failed?.isUnfinished === true;
      yield { ...result, points: failed === null ? result.maximum : 0, failed };
    }
  }

  async #firstFailure(test: StageTest): Promise<TestResult["failed"]> {
    const { world: only, seed } = this.#choice;
    let [lies, answered, passed] = [0, 0, 0];
    for (let world = 1; world <= test.worlds.length; world++) {
      if ((only ?? world) !== world) continue;
      // A world blocks the event loop. So pause between worlds, to let Node clean up the programs that have ended.
      await setImmediate();
      const plan = planOf(this.#protocol, test, world - 1, seed);
      const { failure, wasLiedTo, answered: count } = this.#judge(plan, test);
      if (failure !== null && this.#programs.isTimeUp) return this.#unfinished(passed, only === null ? test.worlds.length : 1);
      // Repeat a failed world to see whether the program is deterministic. Skip that if the program hung, because it would take long.
      const difference = failure === null || this.#hasHung ? null : this.#protocol.whyDifferent(() => this.#judge(plan, test));
      if (failure !== null) return { world, because: difference ?? failure.because };
      lies += Number(wasLiedTo);
      answered += count;
      passed += 1;
    }
    if (only !== null) return null;
    if (answered === 0) return { world: null, because: `${NOT_ANSWERED} in any of the worlds.` };
    return test.hasLiars === true && lies === 0 ? { world: null, because: NOT_LIED_TO } : null;
  }

  /** Doesn't blame the program, because the machine might be busy. */
  #unfinished(passed: number, worlds: number): TestResult["failed"] {
    const progress = `after ${passed} of ${counted(worlds, "world")}, which the program had passed`;
    const when = passed === 0 ? "before this test had ended" : progress;
    const alternative = this.#choice.stage === null ? ", or grade one --stage at a time" : "";
    return { ...UNTESTED, because: `The time was over ${when}. Allow more with --budget${alternative}.` };
  }

  #judge(plan: Plan, test: StageTest, onEvent?: (event: TraceEvent) => void): Judgement {
    this.#hasHung = false;
    return judge(this.#protocol, plan, test, onEvent);
  }

  #recorded(program: Program): Program {
    let replica = 0;
    const ask = (line: string) => {
      const began = Date.now();
      const about: Partial<Line> = this.#onPrint === null ? {} : JSON.parse(line);
      if (about.type === "init") replica = about.id ?? 0;
      try {
        return program.ask(line);
      } catch (error) {
        this.#hasHung ||= Date.now() - began >= LIMITS.answerMs;
        throw error;
      } finally {
        this.#onPrint?.(replica, program.notes?.() ?? "");
      }
    };
    return { ask, end: () => program.end() };
  }

  /**
   * Runs a world again, and returns all events. If the program fails there, uses the smallest failing world that can be found.
   * If the program passes, `missing` says what never happened, such as an answer to a client.
   */
  story(stage: number, test: number, world: number) {
    const about = testOf({ stage, test });
    const whole = planOf(this.#protocol, about, world - 1, this.#choice.seed);
    const run = (plan: Plan) => this.#judge(plan, about).failure?.violation ?? null;
    const violation = run(whole);
    const end = Date.now() + SHRINK_MS_MAX;
    const plan = violation === null ? whole : smallestWorld(whole, violation, run, () => Date.now() > end);
    const events: TraceEvent[] = [];
    const prints: Print[] = [];
    const liars = lyingReplicas(plan);
    this.#onPrint = (replica, text) => {
      const lines = liars.includes(replica) ? [] : text.split("\n").filter((line) => line.trim() !== "");
      prints.push(...lines.map((line) => ({ at: events.at(-1)?.at ?? 0, replica, text: line })));
    };
    try {
      const { failure, answered, wasLiedTo } = this.#judge(plan, about, (event) => events.push(event));
      const missing: string[] = [];
      if (failure === null && answered === 0) missing.push(`${NOT_ANSWERED}.`);
      if (failure === null && about.hasLiars && !wasLiedTo) missing.push(NOT_LIED_TO);
      return { plan, failure, events, prints, missing };
    } finally {
      this.#onPrint = null;
    }
  }
}
