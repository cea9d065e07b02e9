import { Random } from "@bft/basics/random";
import { getOrCreate, range, type TraceEvent, truthy } from "@bft/core";
import { DEFAULT_PROTOCOL, isOfUser, protocolNamed } from "@bft/core/protocols";
import {
  type Action,
  ask,
  at,
  CALM,
  drawPlan,
  kill,
  PARTS,
  type Pins,
  type Plan,
  powerCut,
  restart,
  type UntimedAction,
} from "@bft/sim";
import { type Freedom, freedomsIn } from "../driver/freedoms.ts";
import type { SampleOptions } from "../driver/options.ts";
import { judging } from "../driver/referee.ts";
import type { Survey } from "../driver/survey.ts";
import { SWARM_SIZE, Swarm } from "../tuning/swarm.ts";
import type { Tuning } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

/** After these events, a disk is between two states, or a client relies on what might not be on it yet. */
const MOMENTS: readonly TraceEvent["kind"][] = [
  "executed",
  "answered",
  "checkpoint-stable",
  "state-installed",
  "view-change-started",
  "view-entered",
  "cluster-entered",
];

const CLIENTS = 3;
const TIMES = { "delay-ms": 10, "timeout-ms": 200, "retry-ms": 100, trouble: 1_000 };
/** More than any log of these runs has. */
const ALL_RECORDS = 1_000;

/**
 * Crashes at chosen moments. It watches a short run without crashes, and then repeats that run many times, each with a
 * crash just after one of its events. Then the clients read. Crashes at random times rarely hit such a moment.
 */
export class CrashPoints extends Sampler {
  runs = 0;
  readonly used = new Set<Freedom>();
  readonly #pins: Pins;
  readonly #random: Random;
  readonly #swarm: Swarm;
  /** A user's protocol has no rules for new members, or for a replica that has lost its votes. */
  readonly #hasOperator: boolean;
  readonly #losesFiles: boolean;
  /** The repetitions of the latest run that are still to be tried. */
  #waiting: Plan[] = [];

  constructor(pins: Pins, { seed, crashes, withoutIdeas }: SampleOptions) {
    super(pins.protocol);
    this.#pins = pins;
    this.#random = new Random(seed, "crash points");
    this.#swarm = new Swarm(seed, withoutIdeas);
    this.#hasOperator = !isOfUser(pins.protocol ?? DEFAULT_PROTOCOL) && pins.stakes === undefined;
    this.#losesFiles = this.#hasOperator && crashes !== 0;
  }

  get counts(): Partial<Survey> {
    return { crashRuns: this.runs, used: [...this.used] };
  }

  protected *run(): Run {
    const repeated = this.#waiting.pop();
    const plan = repeated ?? this.#withoutCrashes();
    const events: TraceEvent[] = [];
    const { violation, stats } = yield* judging(plan, repeated === undefined ? (event) => events.push(event) : null);
    if (repeated === undefined) this.#waiting = this.#withCrashes(plan, events);
    this.runs += 1;
    for (const freedom of freedomsIn(plan, stats.executed)) this.used.add(freedom);
    return violation && { plan, violation };
  }

  get #tuning(): Tuning["crashPoints"] {
    return this.#swarm.tuningOf(this.runs % SWARM_SIZE).crashPoints;
  }

  #withoutCrashes(): Plan {
    const random = this.#random;
    const { requests, checkpointIntervals, linkFaults, replace } = this.#tuning;
    const { hasFastReads } = protocolNamed(this.#pins.protocol ?? DEFAULT_PROTOCOL);
    const faults = { losses: random.pick(linkFaults), clogs: random.pick(linkFaults) };
    const cluster = { checkpoint: random.pick(checkpointIntervals), compact: true, steps: 0, began: "now" } as const;
    const load = {
      service: "kv",
      clients: CLIENTS,
      requests: 0,
      healed: "idle",
      reads: hasFastReads ? "fast" : "ordered",
    } as const;
    const fixed = { ...CALM, ...TIMES, ...faults, ...cluster, ...this.#pins, ...load };
    const plan = drawPlan(1 + random.below(2 ** 30), { ...fixed, mode: "random", scene: "none" });
    const anyTime = () => random.below(TIMES.trouble / 2);
    const writes = range(random.pick(requests)).flatMap((i) => at(anyTime(), ask(i % CLIENTS, `set x ${i}`)));
    const change = { kind: "replace", replica: random.below(plan.replicas) } as const;
    // A replica that loses files is faulty, so no other one may stop for good.
    const heal = { ...plan.heal, core: range(plan.replicas), deaf: [], mute: [] };
    return withActions({ ...plan, heal }, [
      ...writes,
      ...(this.#hasOperator && random.chance(replace) ? at(anyTime(), change) : []),
    ]);
  }

  /** Each kind of event gets the same number of crashes, however rare it is. */
  #withCrashes(plan: Plan, events: readonly TraceEvent[]): Plan[] {
    const byKind = new Map<string, TraceEvent[]>();
    for (const event of events)
      if (MOMENTS.includes(event.kind) && event.at + 2 < plan.heal.at) getOrCreate(byKind, event.kind, () => []).push(event);
    // A new member that starts late counts as faulty, so no other replica may lose files.
    const losesFiles = this.#losesFiles && plan.faults > 0 && events.every(({ kind }) => kind !== "disk-lost");
    const chosen = [...byKind.values()].flatMap((all) => this.#random.sample(all, this.#tuning.perKind));
    return chosen.map((event) => {
      const replica = "replica" in event ? event.replica : this.#random.below(plan.replicas);
      const stops = this.#stopsFor(plan, replica, losesFiles);
      const reads = range(CLIENTS).map(
        (client): UntimedAction => ({ kind: "submit", client, operations: ["get x"], readOnly: true }),
      );
      return withActions(plan, at(Math.floor(event.at) + 1, stops, range(plan.replicas).map(restart), reads));
    });
  }

  /** Most faults hit all replicas, because a single survivor can repair the others. */
  #stopsFor({ replicas }: Plan, replica: number, losesFiles: boolean): readonly UntimedAction[] {
    const random = this.#random;
    const { hitsAll, powerFailure, lostFiles } = this.#tuning;
    const stop = random.chance(powerFailure) ? powerCut : kill;
    const stops = (random.chance(hitsAll) ? range(replicas) : [replica]).map((id) => stop(id, 0, ALL_RECORDS));
    const loss = { kind: "damage", replica, part: random.pick(PARTS) } as const;
    return truthy([...stops, losesFiles && random.chance(lostFiles) && loss]);
  }
}

function withActions(plan: Plan, actions: readonly Action[]): Plan {
  return { ...plan, actions: [...plan.actions, ...actions].sort((a, b) => a.at - b.at) };
}
