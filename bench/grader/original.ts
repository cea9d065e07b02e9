import { isDeepStrictEqual } from "node:util";
import { planOf, type StageTest } from "@bft/grader";
import { addSimProtocol, judge, type Program, programProtocol } from "@bft/sim/program";
import type { Runner, Transcript } from "./runner.ts";

type Plan = ReturnType<typeof planOf>;
export type TestWorld = Readonly<{ test: StageTest; world: number }>;

/** Remembers what the program without a mistake does in each world. A variant that does the same need not run there. */
export class Original<World extends TestWorld> {
  readonly #protocol;
  readonly #plans: ReadonlyMap<World, Plan>;
  /** Before the first world, the program's times are measured. */
  readonly #measuring: readonly Transcript[];
  readonly #worlds = new Map<World, readonly Transcript[]>();
  #copies: Transcript[] = [];

  /** @param name the same as that of the variants, because it is part of the plans */
  constructor(name: string, start: () => Program, worlds: readonly World[]) {
    this.#protocol = programProtocol(name, () => {
      const program = start();
      const copy: Transcript[number][] = [];
      this.#copies.push(copy);
      const ask = (line: string) => {
        const answer = program.ask(line);
        copy.push({ line, answer });
        return answer;
      };
      return { ask, end: () => program.end() };
    });
    addSimProtocol(this.#protocol);
    // The search makes its worlds anew for each variant.
    const written = worlds.filter(({ test, world }) => test.worlds[world]?.search === undefined);
    this.#plans = new Map(written.map((each) => [each, planOf(this.#protocol, each.test, each.world, 1)]));
    this.#measuring = this.#taken();
  }

  /** Whether this program has the same times, so that its worlds have the same plans. */
  hasTimesOf(variant: Runner): boolean {
    return answersLike(this.#measuring, variant);
  }

  planFor(world: World): Plan | undefined {
    return this.#plans.get(world);
  }

  /** Whether this program does the same in this world. */
  isLike(variant: Runner, world: World, plan: Plan): boolean {
    return isDeepStrictEqual(plan, this.planFor(world)) && answersLike(this.#copiesIn(world, plan), variant);
  }

  #copiesIn(world: World, plan: Plan): readonly Transcript[] {
    const known = this.#worlds.get(world);
    if (known !== undefined) return known;
    addSimProtocol(this.#protocol);
    judge(plan, world.test);
    const copies = this.#taken();
    this.#worlds.set(world, copies);
    return copies;
  }

  #taken(): readonly Transcript[] {
    const copies = this.#copies;
    this.#copies = [];
    return copies;
  }
}

function answersLike(copies: readonly Transcript[], variant: Runner): boolean {
  try {
    return copies.every(variant.repeats);
  } catch {
    return false;
  }
}
