import { isOwnModule } from "@bft/core";
import type { Random } from "../random.js";
import type { PlanOptions } from "./option-list.js";
import { examplesOf } from "./service.js";

export type Work = { readonly operations: readonly string[]; readonly readOnly: boolean };

export const OPERATION_BYTES_MAX = 1_024;

/** The largest kv request that a replica accepts. */
export function largestWork(batchBytesMax: number): readonly string[] {
  const count = Math.floor(batchBytesMax / OPERATION_BYTES_MAX);
  return Array.from({ length: count }, (_, key) => `set large${key} `.padEnd(OPERATION_BYTES_MAX, "x"));
}

/** `number` is unique to the request. In kv, all its keys begin with `prefix`. */
export function nextWork(options: PlanOptions, random: Random, number: number, prefix: string): Work {
  const one = () => operation(options, random, number, prefix);
  const first = one();
  if (first.readOnly) return { operations: [first.operation], readOnly: true };
  const { service, bulk, batch } = options;
  if (bulk > 0 && service === "kv" && random.chance(0.3)) {
    const operations = Array.from({ length: Math.min(bulk, batch) }, (_, key) => `set ${prefix}+${key} ${number}`);
    return { operations, readOnly: false };
  }
  const more = batch >= 3 && random.chance(0.15) ? [one(), one()] : [];
  return { operations: [first, ...more].map((each) => each.operation), readOnly: false };
}

export function freshWork(service: string, client: number): Work {
  if (isOwnModule(service)) return { operations: examplesOf(service).slice(0, 1), readOnly: false };
  const operation = { bank: `open healed${client} 1`, counter: "add 1" }[service] ?? `set healed${client} yes`;
  return { operations: [operation], readOnly: false };
}

function operation(options: PlanOptions, random: Random, number: number, prefix: string) {
  const { service, keys, values, gets, "value-bytes": valueBytes } = options;
  if (isOwnModule(service)) return { operation: random.pick(examplesOf(service)), readOnly: false };
  const readOnly = random.chance(gets);
  switch (service) {
    case "bank":
      if (!readOnly) return { operation: bankWrite(random, keys, number), readOnly };
      return { operation: random.chance(0.3) ? "total" : `balance a${random.below(keys)}`, readOnly };
    case "counter":
      return { operation: readOnly ? "get" : `add ${1 + random.below(9)}`, readOnly };
    default: {
      const key = `${prefix}${random.below(keys)}`;
      if (readOnly) return { operation: `get ${key}`, readOnly };
      const write = kvWrite(random, key, number, values);
      const isLarge = write.startsWith("set ") && number % 2 === 0;
      return { operation: isLarge ? write.padEnd(valueBytes, "x") : write, readOnly };
    }
  }
}

function kvWrite(random: Random, key: string, number: number, values: number): string {
  const value = values === 0 ? number : random.below(values);
  if (random.chance(0.1)) return `del ${key}`;
  if (random.chance(0.15)) return `cas ${key} ${random.below(values === 0 ? number + 1 : values)} ${value}`;
  return `set ${key} ${value}`;
}

function bankWrite(random: Random, accounts: number, number: number): string {
  if (random.chance(0.3)) return `open a${random.below(accounts)} ${100 + number}`;
  return `transfer a${random.below(accounts)} a${random.below(accounts)} ${1 + random.below(50)}`;
}
