import { Random } from "@bft/basics/random";
import { getOrCreate, itemAtStake } from "@bft/core";
import { lyingReplicas, type Plan } from "../plan/plan.ts";
import type { Json } from "./lines.ts";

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

  /** By height: the first decision of a correct replica, and when each has decided. */
  get decided(): ReadonlyMap<number, Pick<Known, "decision" | "times">> {
    return this.#known;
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
    const next = this.#nextAfter(height);
    if (next === undefined) return null;
    const { heal, settings } = this.#plan;
    const { first, many } = this.#timesOf(next);
    const healed = Math.max(first, heal.at) + WAITS.healed * settings.statusIntervalMs;
    return now >= Math.min(first + next.waitMs.few, many + next.waitMs.many, healed) ? next.decision : null;
  }

  /**
   * The decisions above `height` that a replica gets if it asks, up to the first one that no reachable replica has.
   * During the faults, the answers of a few replicas can get lost for a while, for the same reason as in `WAITS`.
   */
  fetchedAfter(height: number, now: number, isReachable: (holder: number) => boolean): readonly Decision[] {
    const fetched: Decision[] = [];
    for (let next = this.#nextAfter(height); next !== undefined; next = this.#nextAfter(next.decision.height)) {
      const { first, many } = this.#timesOf(next);
      const isLost = now < Math.min(first + next.waitMs.few, many, this.#plan.heal.at);
      if (isLost || ![...next.times.keys()].some(isReachable)) break;
      fetched.push(next.decision);
    }
    return fetched;
  }

  #nextAfter(height: number): Known | undefined {
    if (height >= this.#highest) return undefined;
    return this.#known.get(height + 1) ?? this.#known.get(Math.min(...[...this.#known.keys()].filter((each) => each > height)));
  }

  /** When the first correct replica had the block, and when more than f had it. */
  #timesOf({ times }: Known): Readonly<Record<"first" | "many", number>> {
    const [first = 0] = times.values();
    const many = itemAtStake(this.#plan, [...times], this.#plan.faults, ([id]) => id)?.[1];
    return { first, many: many ?? Number.POSITIVE_INFINITY };
  }
}
