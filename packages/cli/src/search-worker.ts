import { serveThread } from "@bft/testing/runner/threads";
import { startInWorker } from "@bft/testing/simulated/searches";

/** A worker thread of `bft test` or `bft sim explore`. */
await serveThread(startInWorker);
