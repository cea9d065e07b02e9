import { type Effect, type Machine, type MessageBase, NO_OPERATION, rootDigest, type Snapshot } from "@bft/core";
import { sha256 } from "@bft/net";
import { writeState } from "../disk/state-file.js";

/** A snapshot keeps old values in memory, so it must not be held for long. */
const HELD_MS = 60_000;

/**
 * `bft backup` submits a no-op. Each correct replica holds the state after that no-op for a while, so they all save the same
 * state.
 */
export class HeldState {
  readonly #machine: Machine<MessageBase>;
  #held: { readonly seq: number; readonly root: Snapshot } | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(machine: Machine<MessageBase>) {
    this.#machine = machine;
  }

  /** Call this before the machine's next step. */
  note(effect: Effect<MessageBase>): void {
    if (effect.kind !== "executed" || !effect.requests.some(({ operations }) => operations[0] === NO_OPERATION)) return;
    // A replica that catches up can execute several batches in one step. Its state is then already past the no-op.
    if (this.#machine.inspect().lastExecuted === effect.seq) this.#hold(effect.seq);
  }

  #hold(seq: number): void {
    this.#held = { seq, root: this.#machine.state() };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#held = null;
    }, HELD_MS).unref();
  }

  /** Returns null if the state after `seq` is neither held nor current. */
  digest(seq: number): string | null {
    if (this.#held?.seq !== seq && this.#machine.inspect().lastExecuted === seq) this.#hold(seq);
    return this.#held?.seq === seq ? rootDigest(this.#held.root, sha256) : null;
  }

  async save(seq: number, path: string): Promise<void> {
    if (this.#held?.seq !== seq) throw new RangeError(`this replica does not have the state after ${seq} any more`);
    await writeState(path, this.#held);
  }
}
