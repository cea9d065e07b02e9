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
  const { service, gets, bulk, batch } = options;
  const drawsRead = () => !isOwnModule(service) && random.chance(gets);
  const one = (isRead = drawsRead()) => operation(options, random, isRead, number, prefix);
  const readOnly = drawsRead();
  const first = one(readOnly);
  if (readOnly) return { operations: [first], readOnly };
  if (bulk > 0 && service === "kv" && random.chance(0.3)) {
    const operations = Array.from({ length: Math.min(bulk, batch) }, (_, key) => `set ${prefix}+${key} ${number}`);
    return { operations, readOnly };
  }
  const more = batch >= 3 && random.chance(0.15) ? [one(), one()] : [];
  return { operations: [first, ...more], readOnly };
}

export function freshWork(service: string, client: number): Work {
  if (isOwnModule(service)) return { operations: examplesOf(service).slice(0, 1), readOnly: false };
  const operation = { bank: `open healed${client} 1`, counter: "add 1" }[service] ?? `set healed${client} yes`;
  return { operations: [operation], readOnly: false };
}

function operation(options: PlanOptions, random: Random, isRead: boolean, number: number, prefix: string): string {
  const { service, keys, values, "value-bytes": valueBytes } = options;
  if (isOwnModule(service)) return random.pick(examplesOf(service));
  if (service === "counter") return isRead ? "get" : `add ${1 + random.below(9)}`;
  if (service === "bank") return isRead ? bankRead(random, keys) : bankWrite(random, keys, number);
  const key = `${prefix}${random.below(keys)}`;
  if (isRead) return `get ${key}`;
  const write = kvWrite(random, key, number, values);
  const isLarge = write.startsWith("set ") && number % 2 === 0;
  return isLarge ? write.padEnd(valueBytes, "x") : write;
}

const bankRead = (random: Random, accounts: number) => (random.chance(0.3) ? "total" : `balance a${random.below(accounts)}`);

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
