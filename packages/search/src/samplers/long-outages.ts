import { Random } from "@bft/basics/random";
import { ascending, mostMissing, quorumsIn, range, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Action, at, cutClient, HEAL_LINKS, kill, type Plan, sampleWithin } from "@bft/sim";
import type { SampleOptions } from "../driver/options.ts";
import { judging } from "../driver/referee.ts";
import { TUNING } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

const { views: VIEWS_WANTED, timeouts: TIMEOUTS, timeoutMs: TIMEOUT_MS, messagesMax: MESSAGES_MAX } = TUNING.longOutages;

/** However long an outage is, it has this many status intervals. More would only make the simulator slow. */
const INTERVALS = 10;

/** `behind` are cut off during the outage, and `stopped` stop at its end. */
export type Outage = Readonly<{ behind: readonly number[]; stopped: readonly number[]; timeouts: number }>;

/** The first of the `phases`, or else the first kind of message with a batch. Null if the file declares neither. */
function proposalKindOf(protocol: string): string | null {
  const { plain } = protocolNamed(protocol);
  const withBatch = [...(plain?.table ?? [])].find(([, { fields }]) => fields.has("batch"));
  return plain?.module.phases?.[0] ?? withBatch?.[0] ?? null;
}

/**
 * A run in which some replicas are cut off while the others lose all proposals, and so go through one view after the
 * other. Afterwards, some of the others stop, so that the cluster needs the replicas that are behind.
 */
export function withOutage(plan: Plan, { behind, stopped, timeouts }: Outage): Plan {
  const all = range(plan.replicas);
  const ahead = without(all, ...behind);
  const proposal = proposalKindOf(plan.protocol);
  const outageMs = timeouts * TIMEOUT_MS;
  const intervalMs = Math.ceil(outageMs / INTERVALS);
  const faults: readonly Action[] = at(
    0,
    { kind: "cut", from: behind, to: ahead },
    { kind: "cut", from: ahead, to: behind },
    range(plan.clients).map((client) => cutClient(client, ...behind)),
    proposal === null ? [] : [{ kind: "lose", message: proposal, from: ahead, to: ahead }],
  );
  const end = at(
    outageMs,
    HEAL_LINKS,
    stopped.map((id) => kill(id)),
  );
  return {
    ...plan,
    settings: { ...plan.settings, viewChangeTimeoutMs: TIMEOUT_MS, statusIntervalMs: intervalMs, clientRetryMs: intervalMs },
    network: { ...plan.network, drop: 0 },
    actions: [...faults, ...plan.actions, ...end],
    heal: { ...plan.heal, at: outageMs, core: without(all, ...stopped) },
  };
}

/**
 * Leaves replicas behind by more views than a buffer holds, and checks that the cluster recovers. Nobody knows how long
 * a protocol's views take, so each outage is repeated with a longer time until enough views have passed. If timeouts
 * double without a limit, that never happens, and the sampler gives up at the longest time.
 */
export class LongOutages extends Sampler {
  readonly counts = { randomPlans: 0 };
  readonly #plan: Plan;
  readonly #random: Random;
  /** How many replicas are cut off in the outages that are still to come. The largest minority comes first. */
  #sizes: number[];
  #timeouts: number = TIMEOUTS.first;

  constructor(plan: Plan, { seed }: SampleOptions) {
    super(plan.protocol);
    this.#plan = plan;
    this.#random = new Random(seed, "long outages");
    this.#sizes = range(Math.floor((plan.replicas - 1) / 2), 1).reverse();
  }

  get isOver(): boolean {
    return this.#sizes.length === 0;
  }

  protected *run(): Run {
    const plan = withOutage(this.#plan, this.#draw());
    const { violation, stats } = yield* judging(plan);
    this.counts.randomPlans += 1;
    if (violation !== null || stats.view >= VIEWS_WANTED) this.#sizes = [];
    else this.#prepareNext(stats);
    return violation && { plan, violation };
  }

  /** If no more views can be expected from a longer outage, fewer replicas are cut off. */
  #prepareNext({ view: views, delivered }: Readonly<{ view: number; delivered: number }>): void {
    const affordable = MESSAGES_MAX / delivered;
    const growth = Math.min(TIMEOUTS.growthMax, (TIMEOUTS.surplus * VIEWS_WANTED) / views, affordable);
    if (views > this.#plan.replicas && this.#timeouts < TIMEOUTS.most && growth >= TIMEOUTS.surplus) {
      this.#timeouts = Math.min(TIMEOUTS.most, Math.ceil(growth * this.#timeouts));
      return;
    }
    this.#timeouts = TIMEOUTS.first;
    this.#sizes.shift();
  }

  #draw(): Outage {
    const plan = this.#plan;
    const all = range(plan.replicas);
    const behind = ascending(this.#random.sample(all, this.#sizes[0] as number));
    const tolerated = mostMissing(quorumsIn(protocolNamed(plan.protocol), plan));
    const stopped = sampleWithin(this.#random, plan, without(all, ...behind), tolerated);
    return { behind, stopped, timeouts: this.#timeouts };
  }
}
