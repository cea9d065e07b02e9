import type { Random } from "@bft/basics/random";
import { getOrCreate, sum } from "@bft/core";
import type { DescMessage } from "@bufbuild/protobuf";
import { oneLine } from "../answers.ts";
import type { TxOutcome } from "./client.ts";
import { signerFieldsOf } from "./forms.ts";
import { LOAD_RATES } from "./rates.ts";
import { isOwnModule, moduleOf } from "./schema.ts";
import { type ChainMessage, factsIn, withTexts } from "./sites.ts";
import { lookOf } from "./values.ts";
import { withoutValues } from "./wording.ts";

const ERRORS_MAX = 64;
const ONLY_SIMULATED = "it has worked in a simulation, but in no block that all nodes have finished";

/** A message with its signer. `fresh` has the paths of the keys that the chain had never shown, such as a new name. */
export type Attempt = Readonly<{ message: ChainMessage; account: number; fresh: readonly string[] }>;

/** The error is empty if it has succeeded. */
export type Specimen = Attempt & Readonly<{ error: string }>;

/** What a report says about one kind of message. Its `error` was the most frequent one, with `failures`. */
export type KindCount = Readonly<{ succeeded: number; isReserved: boolean; error: string; failures: number }>;

export function weighted<Item>(random: Random, items: readonly Item[], weightOf: (item: Item) => number): Item | undefined {
  const weights = items.map(weightOf);
  let rest = random.next() * sum(weights, Number);
  return items.find((_, index) => {
    rest -= weights[index] ?? 0;
    return rest < 0;
  });
}

function sizesIn(message: ChainMessage): readonly (readonly [name: string, size: number])[] {
  return factsIn(message).flatMap(([name, value]) =>
    /^-?[\d.]+s?$/.test(value) ? [[name, Math.abs(Number.parseFloat(value))]] : [],
  );
}

/** All that the load has learnt about one kind of message. It outlasts a chain. */
export class KindCorpus {
  readonly type: DescMessage;
  readonly module: string;
  /** How often it has succeeded in a block. */
  succeeded = 0;
  /** Whether a finding has needed it. */
  isBlamed = false;
  /** Whether one of its simulations has not ended. */
  isEndless = false;
  /** By field, the largest number with which a simulation has succeeded. */
  readonly #largest = new Map<string, number>();
  /** One valid message for each shape. Otherwise, the emptiest ones would soon be all, because they seldom fail. */
  readonly #valid = new Map<string, Specimen>();
  /** By error without its values. The gas of a failure shows how far it has got. */
  readonly #failures = new Map<string, { count: number; gas: number; latest: Specimen }>();
  readonly #extremes = new Map<string, { refused: number; accepted: number; breaks: number }>();
  #triesSinceNews = 0;
  readonly #governance: string | undefined;
  readonly #hasAuthority: boolean;
  #isRefusedForSigner = false;

  /** @param governance the address of that module's account */
  constructor(type: DescMessage, governance?: string) {
    this.#governance = governance;
    this.type = type;
    this.module = moduleOf(type.typeName);
    this.#hasAuthority = signerFieldsOf(type).some(({ name }) => name === "authority");
  }

  get isValid(): boolean {
    return this.#valid.size > 0;
  }

  /** Whether its signer seems to be an authority such as governance, by the name of that field or by an error. */
  get isReserved(): boolean {
    return !this.isValid && (this.#hasAuthority || this.#isRefusedForSigner);
  }

  get wasTried(): boolean {
    return this.isValid || this.#failures.size > 0;
  }

  /** A kind without a success gets less weight with each failure that is nothing new. */
  get hope(): number {
    const { own, library, reserved, halvedAfter } = LOAD_RATES.hope;
    if (this.isValid || !this.wasTried) return 1;
    // A module can also call its users authorities.
    if (this.isReserved) return isOwnModule(this.module) && !this.#isRefusedForSigner ? own / 4 : reserved;
    return Math.max(isOwnModule(this.module) ? own : library, 1 / (1 + this.#triesSinceNews / halvedAfter));
  }

  get count(): KindCount {
    const [most] = [...this.#failures.values()].sort((a, b) => b.count - a.count);
    const { succeeded, isReserved } = this;
    const error = this.isValid && succeeded === 0 ? ONLY_SIMULATED : oneLine(most?.latest.error ?? "").replace(/^: /, "");
    return { succeeded, isReserved, error, failures: most?.count ?? 0 };
  }

  /** For a message without an extreme value. */
  note(attempt: Attempt, { error, gas }: Pick<TxOutcome, "error" | "gas">): void {
    const { message } = attempt;
    const specimen = { ...attempt, error: error ?? "" };
    if (error === null) {
      for (const [name, size] of sizesIn(message)) this.#largest.set(name, Math.max(size, this.#largest.get(name) ?? 0));
      const shape = JSON.stringify(withTexts(message, (text, name) => (name === "@type" ? text : lookOf(text)))).replace(
        /\d+/g,
        "",
      );
      this.#valid.delete(shape);
      this.#valid.set(shape, specimen);
      if (this.#valid.size > LOAD_RATES.copy.kept) this.#valid.delete(this.#valid.keys().next().value ?? "");
      return;
    }
    const governance = this.#governance;
    const asksForGovernance = governance !== undefined && error.includes(governance);
    // The error can be about the address in a field, or about a message within this one.
    const { "@type": _, ...fields } = message;
    this.#isRefusedForSigner ||= asksForGovernance && !new RegExp(`${governance}|"@type"`).test(JSON.stringify(fields));
    const key = withoutValues(error, []);
    const known = this.#failures.get(key);
    this.#triesSinceNews = known === undefined ? 0 : this.#triesSinceNews + 1;
    if (known === undefined && this.#failures.size >= ERRORS_MAX) return;
    this.#failures.set(key, { count: (known?.count ?? 0) + 1, gas, latest: specimen });
  }

  /** Whether the message has a number that might be the count of an endless loop. Only a block can then try it. */
  isRisky(message: ChainMessage): boolean {
    const { least, growth } = LOAD_RATES.risky;
    return (
      this.isEndless && sizesIn(message).some(([name, size]) => size > Math.max(least, growth * (this.#largest.get(name) ?? 0)))
    );
  }

  drawValid(random: Random): Specimen | undefined {
    return random.pick([...this.#valid.values()]);
  }

  /** Prefers a rare error, and one that has come after the checks which need no state. */
  drawFailed(random: Random): Specimen | undefined {
    const all = [...this.#failures.values()];
    const most = Math.max(1, ...all.map(({ gas }) => gas));
    return weighted(random, all, ({ count, gas }) => (0.1 + gas / most) / Math.sqrt(count))?.latest;
  }

  /** @param name the path of a field, and the name of an extreme value */
  weightOfExtreme(name: string, isWord: boolean): number {
    const { untried, refusedOnce } = LOAD_RATES.extremeWeight;
    const accepted = LOAD_RATES.extremeWeight[isWord ? "acceptedWord" : "accepted"];
    const known = this.#extremes.get(name);
    if (known === undefined) return untried;
    return known.accepted > 0 ? accepted / (1 + known.breaks) ** 2 : refusedOnce / Math.max(1, known.refused);
  }

  /** It `breaks` if a chain has ended with a finding after it was accepted. It might then hide other bugs. */
  noteExtreme(name: string, fate: "refused" | "accepted" | "breaks"): void {
    getOrCreate(this.#extremes, name, () => ({ refused: 0, accepted: 0, breaks: 0 }))[fate] += 1;
  }
}
