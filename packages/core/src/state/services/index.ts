import { metered, type Service } from "../service.ts";
import { bank } from "./bank.ts";
import { counter } from "./counter.ts";
import { kv } from "./kv/kv.ts";
import { withWatches } from "./kv/watches.ts";

/**
 * Increase this if your change makes an operation behave differently than in the latest release.
 * Replicas with different numbers can't run together, because their states would differ.
 */
export const EXECUTION_VERSION = 3;

export const SERVICES: ReadonlyMap<string, Service> = new Map(
  [withWatches(metered(kv)), metered(bank), metered(counter)].map((service) => [service.name, service]),
);
