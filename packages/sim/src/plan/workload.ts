import type { Random } from "@bft/basics/random";
import { isCustomModule, range } from "@bft/core";
import type { PlanOptions } from "./option-list.ts";
import { examplesOf } from "./service.ts";

export type Work = { readonly operations: readonly string[]; readonly readOnly: boolean };

export const OPERATION_BYTES_MAX = 1_024;

/** The largest kv request that a replica accepts. */
export function largestWork(batchBytesMax: number): readonly string[] {
  const count = Math.floor(batchBytesMax / OPERATION_BYTES_MAX);
  return range(count).map((key) => `set large${key} `.padEnd(OPERATION_BYTES_MAX, "x"));
}

/** `number` is unique to the request. In kv, all its keys begin with `prefix`. */
export function nextWork(options: PlanOptions, random: Random, number: number, prefix: string): Work {
  const { service, gets, bulk, batch, keys, values, "value-bytes": valueBytes } = options;
  const drawsRead = () => !isCustomModule(service) && random.chance(gets);

  function one(isRead = drawsRead()): string {
    if (isCustomModule(service)) return random.pick(examplesOf(service));
    if (service === "counter") return isRead ? "get" : `add ${1 + random.below(9)}`;
    return service === "bank" ? inBank(isRead) : inKv(isRead);
  }

  function inBank(isRead: boolean): string {
    const account = () => `a${random.below(keys)}`;
    if (isRead) return random.chance(0.3) ? "total" : `balance ${account()}`;
    if (random.chance(0.3)) return `open ${account()} ${100 + number}`;
    return `transfer ${account()} ${account()} ${1 + random.below(50)}`;
  }

  function inKv(isRead: boolean): string {
    const key = `${prefix}${random.below(keys)}`;
    if (isRead) return `get ${key}`;
    const value = values === 0 ? number : random.below(values);
    if (random.chance(0.1)) return `del ${key}`;
    if (random.chance(0.15)) return `cas ${key} ${random.below(values === 0 ? number + 1 : values)} ${value}`;
    return `set ${key} ${value}`.padEnd(number % 2 === 0 ? valueBytes : 0, "x");
  }

  const readOnly = drawsRead();
  const first = one(readOnly);
  if (readOnly) return { operations: [first], readOnly };
  if (bulk > 0 && service === "kv" && random.chance(0.3)) {
    const operations = range(Math.min(bulk, batch)).map((key) => `set ${prefix}+${key} ${number}`);
    return { operations, readOnly };
  }
  const more = batch >= 3 && random.chance(0.15) ? [one(), one()] : [];
  return { operations: [first, ...more], readOnly };
}

export function freshWork(service: string, client: number): Work {
  if (isCustomModule(service)) return { operations: examplesOf(service).slice(0, 1), readOnly: false };
  const operation = { bank: `open healed${client} 1`, counter: "add 1" }[service] ?? `set healed${client} yes`;
  return { operations: [operation], readOnly: false };
}
