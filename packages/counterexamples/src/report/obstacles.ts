import type { RuleCall } from "./evaluations.ts";
import { placeOf } from "./evaluations.ts";

/**
 * What holds one replica back, as of its latest step. Each run of `advance` replaces the one before, which might have
 * got further. A condition in `onMessage` counts until it lets a message through, or the replica's memory changes.
 */
export class ReplicaObstacles {
  #inAdvance: RuleCall[] = [];
  #onMessages: RuleCall[] = [];
  /** The certificates that `onMessage` has asked for in vain. It asks again when the next vote comes. */
  readonly #unformed = new Map<string, RuleCall>();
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
      if (call.did === "lack" || call.did === "fetch") this.#onLack(call);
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
    const latest = new Map(this.#onMessages.map((call) => [keyOf(call), call]));
    const all = [...latest.values(), ...this.#inAdvance].filter(({ did, name }) => did === "skip" && name === kind);
    return all.filter((call) => !this.#repeating.has(keyOf(call)));
  }

  /** What the last run of `advance` has asked for in vain. */
  get lacks(): readonly RuleCall[] {
    return this.#inAdvance.filter(({ did }) => did !== "skip");
  }

  get unformed(): readonly RuleCall[] {
    return [...this.#unformed.values()];
  }

  #onLack(call: RuleCall): void {
    const { needs, fields } = call.shortage ?? {};
    if (this.#isAdvancing) this.#inAdvance.push(call);
    else if (typeof needs === "string") this.#unformed.set(`${needs} ${JSON.stringify(fields)}`, call);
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
    const isPassed = (call: RuleCall) =>
      call.did === "skip" && keyOf(call) === key && call.stack[0]?.subject === condition?.subject;
    this.#inAdvance = this.#inAdvance.filter((call) => !isPassed(call));
  }
}

function keyOf({ name, stack }: RuleCall): string {
  return `${name} ${placeOf(stack[0]?.source())}`;
}
