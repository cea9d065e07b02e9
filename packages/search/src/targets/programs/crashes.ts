import type { TraceEvent } from "@bft/core";
import { lyingReplicas, type Step, type UntimedAction } from "@bft/sim";
import type { Habits, Journal } from "@bft/sim/program";
import type { Freedom } from "../../driver/freedoms.ts";

/** Watches which kinds of crashes really happen in a run. One that is planned can come too late. */
export class CrashWatch {
  readonly used = new Set<Freedom>();
  readonly #promises: readonly string[];
  readonly #latestSteps = new Map<number, Step["honest"]>();
  /** After how many more effects a process dies. */
  readonly #effectsLeft = new Map<number, number>();

  constructor({ phases, complaints }: Habits) {
    this.#promises = [...phases, ...complaints];
  }

  noteAction(action: UntimedAction): void {
    if (action.kind === "crash" || action.kind === "power-cut") this.#effectsLeft.set(action.replica, action.effects);
  }

  noteEvent({ kind }: TraceEvent): void {
    if (kind === "power-lost") this.used.add("power-failures");
    if (kind === "healed") this.#effectsLeft.clear();
  }

  noteStep({ process, replica, input, honest }: Step, journal: Journal): void {
    const before = this.#latestSteps.get(process);
    const isRestart = input.kind === "start" && before !== undefined;
    // A liar that has failed starts again when the faults end. That tests nothing, because it may forget its votes.
    if (isRestart && !lyingReplicas(journal.run.plan).includes(replica)) {
      this.used.add("restarts");
      const sent = before.flatMap((effect) => (effect.kind === "send" || effect.kind === "broadcast" ? [effect.signed] : []));
      if (sent.some((each) => this.#promises.includes(journal.topicOf(each).type))) this.used.add("restarts-after-promises");
    }
    const left = this.#effectsLeft.get(process) ?? 0;
    const isCutShort = left > 0 && left < honest.length;
    if (isCutShort) this.used.add("crashes-within-steps");
    this.#effectsLeft.set(process, left - honest.length);
    this.#latestSteps.set(process, isCutShort ? honest.slice(0, left) : honest);
  }
}
