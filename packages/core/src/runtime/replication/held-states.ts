import type { ClientId } from "../../base/ids.ts";
import type { Snapshot } from "../../state/store/trie.ts";

/** Who has asked for a state: a client with a no-op, or the operator directly. */
type Holder = ClientId | "operator";

/**
 * `bft backup` submits a no-op. Each replica holds the state after that no-op for a while, so they all save the same
 * state. Any client can send no-ops, so each has a place of its own, and can displace only its own state.
 */
export class HeldStates {
  readonly #held = new Map<Holder, { readonly seq: number; readonly root: Snapshot; isOld: boolean }>();

  hold(holder: Holder, seq: number, root: Snapshot): void {
    this.#held.set(holder, { seq, root, isOld: false });
  }

  /** The state after batch `seq`. Null if it is not held. */
  after(seq: number): Readonly<{ seq: number; root: Snapshot }> | null {
    return [...this.#held.values()].find((each) => each.seq === seq) ?? null;
  }

  /** A snapshot keeps old values in memory. So the driver calls this regularly, and the second call drops a state. */
  age(): void {
    for (const [holder, held] of this.#held) {
      if (held.isOld) this.#held.delete(holder);
      held.isOld = true;
    }
  }
}
