import { Random } from "@bft/basics/random";
import { getOrCreate, itemAtStake } from "@bft/core";
import { lyingReplicas, type Plan } from "../plan/plan.js";
import type { Json } from "./lines.js";

/** What a program has decided at one height. `requests` are entries of its pool, and `block` is its own business. */
export type Decision = Readonly<{ height: number; value: string; requests: readonly string[]; block: Json }>;

/**
 * How long a replica stays behind, in status intervals.
 * While few replicas have decided, a block usually comes late, because it would hide that the others can still fork.
 */
const WAITS = { few: [1, 8, 16, 32], many: [0.1, 0.5, 1, 4], healed: 1 } as const;

interface Known {
  readonly decision: Decision;
  /** When each correct replica decided it. */
  readonly times: Map<number, number>;
  readonly waitMs: Readonly<Record<"few" | "many", number>>;
}

/**
 * Stands in for the transfer of blocks, which most engines leave to the node around them.
 * It hands out only what correct replicas have decided, so nobody has to check a proof.
 */
export class Blocks {
  readonly #plan: Plan;
  readonly #liars: readonly number[];
  readonly #known = new Map<number, Known>();
  #highest = -1;

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#liars = lyingReplicas(plan);
  }

  /** The number of heights that correct replicas have decided. */
  get count(): number {
    return this.#known.size;
  }

  add(replica: number, decision: Decision, now: number): void {
    if (this.#liars.includes(replica)) return;
    const { times } = getOrCreate(this.#known, decision.height, () => {
      const random = new Random(this.#plan.seed, `block ${decision.height}`);
      const ms = (waits: readonly number[]) => random.pick(waits) * this.#plan.settings.statusIntervalMs;
      return { decision, times: new Map(), waitMs: { few: ms(WAITS.few), many: ms(WAITS.many) } };
    });
    getOrCreate(times, replica, () => now);
    this.#highest = Math.max(this.#highest, decision.height);
  }

  /** The next decision above `height`, once a replica has been without it for long enough. */
  dueAfter(height: number, now: number): Decision | null {
    if (height >= this.#highest) return null;
    const next = this.#known.has(height + 1) ? height + 1 : Math.min(...[...this.#known.keys()].filter((each) => each > height));
    const { decision, times, waitMs } = this.#known.get(next) as Known;
    const { faults, heal, settings } = this.#plan;
    const [first = now] = times.values();
    const many = itemAtStake(this.#plan, [...times], faults, ([id]) => id)?.[1] ?? Number.POSITIVE_INFINITY;
    const healed = Math.max(first, heal.at) + WAITS.healed * settings.statusIntervalMs;
    return now >= Math.min(first + waitMs.few, many + waitMs.many, healed) ? decision : null;
  }
}
