import type { Snapshot } from "@bft/core/classics";

/** A user's module whose loader can look into the variables that it keeps outside of `remember()`. */
export interface HasVariables {
  /** `begin` starts one replica. Returns a function that reads that replica's variables. */
  inspecting(begin: () => void): () => Snapshot;
  /** A use of state that no snapshot shows, such as `Math.random (mine.js:3:7)`. */
  stateOutside(): string | null;
}

/** The search knows a replica by its disk. That is no proof if a step leaves a variable unlike a restart does. */
export class Variables {
  readonly #module: Partial<HasVariables>;
  readonly #readers = new WeakMap<object, () => Snapshot>();
  #lost: string | null = null;

  constructor(module: object | undefined) {
    this.#module = module ?? {};
  }

  /** Where the file has kept state that the search can't see, as far as it has run. */
  get hidden(): string | null {
    return this.#lost ?? this.#module.stateOutside?.() ?? null;
  }

  /** Watches the variables of the replica that `begin` starts and returns. */
  watch<Replica extends object>(begin: () => Replica): Replica {
    if (this.#lost !== null || this.#module.inspecting === undefined) return begin();
    let replica!: Replica;
    const read = this.#module.inspecting(() => {
      replica = begin();
    });
    this.#readers.set(replica, read);
    return replica;
  }

  of(replica: object): Snapshot | undefined {
    return this.#readers.get(replica)?.();
  }

  compare(one: Snapshot | undefined, other: Snapshot | undefined): void {
    if (one === undefined || other === undefined) return;
    this.#lost ??= one.names.find((_, index) => one.contents[index] !== other.contents[index]) ?? null;
  }
}
