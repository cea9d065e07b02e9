import { setImmediate } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { pinsOf } from "./sim/subject.js";
import { Hunt, type HuntOrder } from "./test/hunt.js";

const REPORT_EVERY_MS = 500;

/** A worker thread of `bft test`. It searches until it is terminated. */
const order = workerData as HuntOrder;
const hunt = new Hunt(await pinsOf(order.texts), order);

for (;;) {
  hunt.work(REPORT_EVERY_MS, (sighting) => parentPort?.postMessage(sighting));
  parentPort?.postMessage(hunt.news);
  // Node cleans up the programs that have ended only between two tasks.
  await setImmediate();
}
