import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { finished, type Pausable, type Plan, type SimulationPause, simProtocolNamed } from "@bft/sim";
import { isProgramProtocol } from "@bft/sim/program";
import { doing } from "../driver/activity.ts";
import type { Search } from "../driver/contract.ts";
import type { Finding } from "../driver/finding.ts";
import type { Survey } from "../driver/survey.ts";

/** A run that can be paused. It pauses with null where it doesn't check liveness. */
export type Run<Result = Finding | null> = Pausable<Result, SimulationPause | null>;

/**
 * A search that plays one whole run after the other. A run of a talkative protocol can take a minute, so `next` plays
 * only a part of it. The other searches then keep their shares, and no run is cut short.
 */
export abstract class Sampler implements Search {
  abstract readonly counts: Partial<Survey>;
  stalling: Plan | null = null;
  /** All runs of a program share its processes, so only one can be under way. */
  readonly #canPause: boolean;
  #run: Run | null = null;

  constructor(protocol: string = DEFAULT_PROTOCOL) {
    this.#canPause = !isProgramProtocol(simProtocolNamed(protocol));
  }

  protected abstract run(): Run;

  next(): Finding | null {
    if (!this.#canPause) return doing("random-run", () => finished(this.run()));
    const run = this.#run ?? this.run();
    this.#run = null;
    this.stalling = null;
    const { done, value } = run.next();
    if (done === true) return value;
    this.#run = run;
    if (value?.isStalling === true) this.stalling = value.plan;
    return null;
  }
}
