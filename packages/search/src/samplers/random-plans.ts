import { Random } from "@bft/basics/random";
import { drawPlan, isStallOfProgram, type Pins, type Plan, Steering, withShortLimit } from "@bft/sim";
import { type Freedom, freedomsIn } from "../driver/freedoms.ts";
import type { SampleOptions } from "../driver/options.ts";
import { withoutRecovery } from "../driver/plan.ts";
import { judging } from "../driver/referee.ts";
import type { Survey } from "../driver/survey.ts";
import { TUNING } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

/** Each seed of the search has its own range of plans. */
const PLANS_PER_SEED = 1_000;

/** The runs of `bft sim run`: many requests, lying clients, and all of a protocol's behaviours. */
export class RandomPlans extends Sampler {
  runs = 0;
  readonly used = new Set<Freedom>();
  readonly #pins: Pins;
  readonly #hasStops: boolean;
  readonly #steering: Steering;
  readonly #stalls: SampleOptions["stalls"];
  #seed: number;
  #excusedWaits = 0;

  constructor(pins: Pins, { seed, liars, crashes, mayGrow, stalls }: SampleOptions) {
    super(pins.protocol);
    const { f: _, ...anySize } = pins;
    const lies = liars === undefined ? {} : { liars, ...(liars === 0 && { "lying-clients": 0 }) };
    const disks = crashes === 0 ? { wipes: 0, mishaps: 0, trials: 0 } : {};
    this.#pins = { ...(mayGrow === true ? anySize : pins), ...lies, ...disks };
    this.#stalls = stalls;
    this.#hasStops = crashes !== 0;
    this.#seed = 1 + (seed - 1) * PLANS_PER_SEED;
    this.#steering = new Steering(this.#seed, true);
  }

  get counts(): Partial<Survey> {
    return { randomPlans: this.runs, excusedWaits: this.#excusedWaits, used: [...this.used] };
  }

  protected *run(): Run {
    const seed = this.#seed++;
    const plan = this.#draw(seed);
    const report = plan && (yield* judging(this.#withAffordableWait(plan)));
    this.#steering.learn(seed, report?.situations ?? []);
    if (report === null) return null;
    this.runs += 1;
    if (report.hasExcusedWait) this.#excusedWaits += 1;
    for (const freedom of freedomsIn(report.plan, report.stats.executed)) this.used.add(freedom);
    return report.violation && { plan: report.plan, violation: report.violation };
  }

  #withAffordableWait(plan: Plan): Plan {
    if (this.#stalls?.allowsWaiting === false) return withoutRecovery(plan);
    const ignoresStall = plan.without?.includes("liveness") === true && isStallOfProgram(plan, { checker: "liveness" });
    return ignoresStall ? withShortLimit(plan) : plan;
  }

  /** Null if the protocol refuses the cluster of this seed, or if the user has excluded its faults. */
  #draw(seed: number): Plan | null {
    const like = this.#steering.choose(seed);
    const size = new Random(seed, "size").chance(TUNING.portfolio.smallPlan) ? "small" : "full";
    try {
      const plan = drawPlan(seed, { ...this.#pins, size, ...(like !== null && { like }) });
      const losesReplica = freedomsIn(plan, 0).some((fault) => fault === "stops-for-good" || fault === "one-way-links");
      return this.#hasStops || !losesReplica ? plan : null;
    } catch (error) {
      if (error instanceof RangeError) return null;
      throw error;
    }
  }
}
