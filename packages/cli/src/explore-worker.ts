import { setImmediate } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { HarmSearch } from "@bft/search";
import type { HelperNews, HelperOrder } from "./explore/searching.js";
import { UnconfirmedRuns } from "./explore/unconfirmed.js";
import { pinsOf } from "./sim/subject.js";
import { unusedIn } from "./user-code/custom-code.js";

const REPORT_EVERY_MS = 200;

/** A worker thread of `bft sim explore`. It searches until it finds something, or is terminated. */
const { texts, options } = workerData as HelperOrder;
const unconfirmed = new UnconfirmedRuns();
const search = new HarmSearch(await pinsOf(texts), { ...options, onUnconfirmed: unconfirmed.add }, () => performance.now());

let found = null as HelperNews["found"];
while (found === null) {
  const untilMs = performance.now() + REPORT_EVERY_MS;
  while (found === null && performance.now() < untilMs) found = search.step();
  const unused = unusedIn(texts["protocol"]);
  parentPort?.postMessage({
    survey: search.first.survey,
    unused,
    lead: search.lead,
    found,
    unconfirmed: unconfirmed.take(),
  } satisfies HelperNews);
  // Node cleans up the programs that have ended only between two tasks.
  await setImmediate();
}
