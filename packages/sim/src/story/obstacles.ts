import { placeOf, type RuleCall } from "./slice.js";

/**
 * What holds one replica back, as of its latest step. Each run of `advance` replaces the one before, which might have
 * got further. A condition in `onMessage` counts until it lets a message through, or the replica's memory changes.
 */
export class Obstacles {
  #inAdvance: RuleCall[] = [];
  #onMessages: RuleCall[] = [];
  #isAdvancing = false;
  /** The timed conditions that have come true since the memory last changed. Such a timer only repeats something. */
  readonly #repeating = new Set<string>();
  readonly #keepsRefusals: boolean;

  /** @param keepsRefusals true if the question is why the replica didn't act on a message when that came */
  constructor(keepsRefusals = false) {
    this.#keepsRefusals = keepsRefusals;
  }

  note(calls: readonly RuleCall[]): void {
    for (const call of calls) {
      if (call.did === "run") this.#onRun(call.name);
      if (call.did === "write") this.#onWrite();
      if (call.did === "pass") this.#onPass(call);
      if (call.did === "skip") (this.#isAdvancing ? this.#inAdvance : this.#onMessages).push(call);
    }
  }

  /** Call this with the step in which the replica gives up. A condition that comes true in it was no obstacle. */
  noteLast(calls: readonly RuleCall[]): void {
    for (const call of calls) {
      if (call.did === "write" || call.did === "tell") return;
      if (call.did === "pass") this.#onPass(call);
    }
  }

  /** The conditions that keep the replica from sending this kind of message. With an empty kind, from going on. */
  skips(kind: string): readonly RuleCall[] {
    const all = [...this.#onMessages, ...this.#inAdvance].filter(({ did, name }) => did === "skip" && name === kind);
    const latest = new Map(all.map((call) => [keyOf(call), call]));
    return [...latest].flatMap(([key, call]) => (this.#repeating.has(key) ? [] : call));
  }

  #onRun(rule: string): void {
    this.#isAdvancing = rule === "advance";
    if (this.#isAdvancing) this.#inAdvance = [];
  }

  #onWrite(): void {
    this.#repeating.clear();
    if (!this.#keepsRefusals) this.#onMessages = [];
  }

  #onPass(pass: RuleCall): void {
    const [key, [condition]] = [keyOf(pass), pass.stack];
    if (condition?.isTimed) this.#repeating.add(key);
    this.#onMessages = this.#onMessages.filter((call) => keyOf(call) !== key);
    // In a loop, the same line can stop one item and let the next one through.
    this.#inAdvance = this.#inAdvance.filter((call) => keyOf(call) !== key || call.stack[0]?.subject !== condition?.subject);
  }
}

function keyOf({ name, stack }: RuleCall): string {
  return `${name} ${placeOf(stack[0]?.source())}`;
}
