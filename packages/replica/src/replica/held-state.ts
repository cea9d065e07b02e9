import { type Effect, type Machine, type MessageBase, NO_OPERATION, rootDigest, type Snapshot } from "@bft/core";
import { sha256 } from "@bft/net";
import { writeState } from "../disk/state-file.js";

/** A state is held only this long, because a snapshot keeps every old value in memory that has changed since. */
const HELD_MS = 60_000;

/**
 * `bft backup` submits a request that changes nothing. All correct replicas have the same state after that request, and hold that state for
 * a while.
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
    // A replica that catches up can execute several batches in one step. Its state is then already a later one.
    if (this.#machine.inspect().lastExecuted === effect.seq) this.#hold(effect.seq);
  }

  #hold(seq: number): void {
    this.#held = { seq, root: this.#machine.state() };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#held = null;
    }, HELD_MS).unref();
  }

  /** Returns the digest of the state after `seq`, or null if that state is neither held nor current. If it is current, starts to hold it. */
  digest(seq: number): string | null {
    if (this.#held?.seq !== seq && this.#machine.inspect().lastExecuted === seq) this.#hold(seq);
    return this.#held?.seq === seq ? rootDigest(this.#held.root, sha256) : null;
  }

  /** @throws RangeError if this replica doesn't hold the state after `seq`, or a system error */
  async save(seq: number, path: string): Promise<void> {
    if (this.#held?.seq !== seq) throw new RangeError(`this replica does not have the state after ${seq} any more`);
    await writeState(path, this.#held);
  }
}
