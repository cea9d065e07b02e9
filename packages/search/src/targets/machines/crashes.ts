import type { Random } from "@bft/basics/random";
import type { Effect } from "@bft/core";
import { kill, kindOf, MOMENTS, powerCut, restart, type UntimedAction } from "@bft/sim";
import { Restarts } from "../../driver/restarts.ts";
import type { Strategy } from "../../driver/strategy.ts";
import type { Cause } from "../../replicas/processes.ts";
import type { MachineCluster, MachineNode } from "./cluster.ts";

/** The effects after which a replica has the most to lose. */
const VULNERABLE = ["persist", "executed", "checkpoint-stable", "view-change-started", "view-entered"] as const;

/** Each of the `victims` crashes once it has had an effect of this kind `skipped` + 1 times in the view. */
interface CrashPoint {
  readonly moment: Effect["kind"];
  readonly skipped: Map<MachineNode, number>;
}

/** Crashes, power failures and lost disks in one view on whole replicas. Replicas restart at once. */
export class Crashes {
  readonly #cluster: MachineCluster;
  readonly #strategy: Strategy;
  readonly #present: readonly MachineNode[];
  readonly #random: Random;
  readonly #restarts: Restarts;
  #point: CrashPoint | null = null;

  constructor(cluster: MachineCluster, strategy: Strategy, present: readonly MachineNode[]) {
    this.#cluster = cluster;
    this.#strategy = strategy;
    this.#present = present;
    this.#restarts = new Restarts(
      strategy,
      present.map(({ id }) => id),
    );
    this.#random = strategy.choice("kinds of crashes");
  }

  /** Some replicas restart between two views. */
  restartSome(): void {
    const { restart: rate, restartEach } = this.#strategy.tuning.machines;
    const random = this.#strategy.choice("restarts");
    if (!random.chance(rate)) return;
    for (const node of this.#cluster.correct) if (random.chance(restartEach)) this.#cluster.carryOut(this.#crashOf(node, 0));
    this.#restartAll();
  }

  /** Returns whether a replica has lost its disk. */
  loseDisk(): boolean {
    const random = this.#strategy.choice("lost disk");
    if (!random.chance(this.#strategy.tuning.machines.loseDisk)) return false;
    this.#cluster.carryOut({ kind: "wipe", replica: random.pick(this.#present).id });
    this.#restartAll();
    return true;
  }

  /** Sometimes arranges a crash in this view: after a step, between two effects, or between two changes to a disk. */
  arm(): void {
    const { crash, crashPoints, crashAfter, tornRecords } = this.#strategy.tuning.machines;
    const random = this.#strategy.choice("crash");
    if (!random.chance(crash)) return;
    const victims = random.chance(this.#strategy.tuning.restarts.all) ? this.#present : [random.pick(this.#present)];
    const where = random.pick(crashPoints);
    if (where === "step") {
      const moment = random.pick(VULNERABLE);
      const skipped = moment === "persist" ? random.below(crashAfter.writes) : 0;
      this.#point = { moment, skipped: new Map(victims.map((node) => [node, skipped])) };
      return;
    }
    for (const node of victims) {
      const [moment, changes, torn] = [random.pick(MOMENTS), random.below(crashAfter.writes), random.pick(tornRecords)];
      const ambush = { kind: "ambush", moment, changes, torn, ms: 1 } as const;
      this.#cluster.carryOut(where === "disk" ? ambush : this.#crashOf(node, 1 + random.below(crashAfter.effects)));
    }
  }

  /** Call this after each input of a correct replica. Returns whether it should now get its lost messages. */
  afterStep(node: MachineNode, cause: Cause, effects: readonly Effect[]): boolean {
    const point = this.#point;
    const skipped = point?.skipped.get(node) ?? -1;
    if (point !== null && skipped >= 0 && effects.some(({ kind }) => kind === point.moment)) {
      point.skipped.set(node, skipped - 1);
      if (skipped === 0) this.#cluster.carryOut(this.#crashOf(node, 0));
    }
    const said = effects.flatMap((effect) =>
      effect.kind === "send" || effect.kind === "broadcast" ? kindOf(effect.signed) : [],
    );
    const isDue = this.#cluster.isUp(node) && this.#restarts.isDue(node.id, cause.kind === "timer-fired", said);
    if (isDue) this.#cluster.carryOut(this.#crashOf(node, 0));
    const hasVoted = this.#cluster.processes.protocol.words.phases.some(({ name }) => said.includes(name));
    const hasPromised = hasVoted || effects.some(({ kind }) => kind === "view-change-started");
    if (isDue && hasPromised) this.#cluster.used.add("restarts-after-promises");
    this.#restartAll();
    return isDue && this.#restarts.tempts;
  }

  #crashOf({ id }: MachineNode, effects: number): UntimedAction {
    const { powerFailure, tornRecords } = this.#strategy.tuning.machines;
    const stop = this.#random.chance(powerFailure) ? powerCut : kill;
    return stop(id, effects, this.#random.pick(tornRecords));
  }

  #restartAll(): void {
    const cluster = this.#cluster;
    for (const node of cluster.correct) if (!cluster.isUp(node) && !cluster.isSuspicious) cluster.carryOut(restart(node.id));
  }
}
