import { Random } from "@bft/basics/random";
import { getOrCreate, mapFields, type Tally } from "@bft/core";
import type { Tuning } from "../../tuning/table.ts";
import { Certificate, isPlain } from "./envelopes.ts";
import type { Certificates } from "./forgery/certificates.ts";
import type { FalseMemory } from "./node.ts";

/** What a false memory is drawn from. */
export interface Delusions {
  readonly rates: Tuning["liars"]["misreads"];
  readonly certificates: Certificates;
  /** Whether the liars would rather not know this value, such as a lock on the batch that they oppose. */
  isUnwelcome(value: unknown): boolean;
}

/**
 * A twin that misreads a few fields of its memory. The protocol's own code then builds the lie, so its hashes, its
 * nested certificates and the messages that follow from it all fit.
 */
export function drawFalseMemory(seeds: Random, { rates, certificates, isUnwelcome }: Delusions): FalseMemory {
  const seed = seeds.below(2 ** 32);
  const substitutes = new Map<Tally, Certificate | null>();
  const substituteFor = (tally: Tally) => getOrCreate(substitutes, tally, () => certificates.named(tally.name));

  function distorted(value: unknown, initial: unknown, random: Random): unknown {
    if (typeof value === "boolean") return !value;
    if (typeof value === "number") return random.pick([initial ?? 0, value - 1, value + 1]);
    if (Array.isArray(value)) return value.filter((item) => !isUnwelcome(item));
    if (random.pick([true, false])) return initial;
    if (value instanceof Certificate) return substituteFor(Certificate.tallyOf(value));
    return isPlain(value) ? mapFields(value, (part) => misread(part, null, random)) : initial;
  }

  function misread(value: unknown, initial: unknown, random: Random): unknown {
    return random.chance(isUnwelcome(value) ? rates.unwelcome : rates.other) ? distorted(value, initial, random) : value;
  }

  return {
    misread: (field, value, initial) => misread(value, initial, new Random(seed, field)),
    certificate: (tally, truth) => (new Random(seed, tally.name).chance(rates.certificate) ? substituteFor(tally) : truth),
  };
}
