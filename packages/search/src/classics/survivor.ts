import { type Classic, type ClassicReplica, copyOf, type InspectedRules, isInspectable } from "@bft/core/classics";

/** The rules of one replica, started only once. So they keep all their variables from step to step. */
export class Survivor {
  readonly #classic: Classic;
  readonly #memory = {};
  #started: (Pick<InspectedRules, "rules"> & Partial<InspectedRules>) | null = null;
  /** That of the current step. */
  #replica!: ClassicReplica;

  constructor(classic: Classic) {
    this.#classic = classic;
  }

  /** Identifies the state of its variables. */
  get fingerprint(): string {
    return JSON.stringify(this.#started?.snapshot?.(this.#memory).contents);
  }

  /** Takes the place of the protocol's `start`. */
  readonly start: Classic["start"] = (replica) => {
    this.#replica = replica;
    this.#started ??= this.#startOnce();
    replica.remember({ memory: {} }).memory = this.#memory;
    return this.#started.rules;
  };

  #startOnce() {
    const lasting: ClassicReplica = {
      ...this.#replica,
      remember: (initial) => Object.assign(this.#memory, copyOf(initial)),
      tell: (message, to) => this.#replica.tell(message, to),
      heard: (fields) => this.#replica.heard(fields),
      heardAll: (fields) => this.#replica.heardAll(fields),
      coin: () => this.#replica.coin(),
      output: (value) => this.#replica.output(value),
      stop: () => this.#replica.stop(),
    };
    return isInspectable(this.#classic) ? this.#classic.startInspected(lasting) : { rules: this.#classic.start(lasting) };
  }
}
